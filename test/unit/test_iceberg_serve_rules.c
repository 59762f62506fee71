/* What clients of the REST catalog may choose, and the pages and keys that they get. */
#include "iceberg/serve/rules.h"

#include "iceberg/outside/forbidden.h"
#include "iceberg/serve/credentials.h"
#include "iceberg/serve/pages.h"
#include "iceberg/table/private.h"
#include "unit/lib/runner.h"

TEST(iceberg_serve_places)
{
	static const struct
	{
		const char *dir;
		bool is_place;
	} cases[] = {{"s3://b/w/ns/t", true},
				 {"s3://b/w/ns", false},
				 {"s3://b/w/ns/t/x", false},
				 {"s3://b/w2/ns/t", false},
				 {"s3://b/w/offload/t", false}};
	const BfIceServerDirs server = {"s3a://b/w", "s3://b/w/offload", "/data/live", "/data"};
	const BfIceServerDirs embedded = {"/data/lake", NULL, "/data/live", "/data"};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT_EQ(bf_ice_serve_is_table_place(test_arena(), &server, cases[i].dir),
				  cases[i].is_place);
	EXPECT(bf_ice_serve_is_table_place(test_arena(), &embedded, "/data/lake/t"));
	EXPECT(bf_ice_serve_is_plain("s3a://b/t..", "s3://b/t.."));
	EXPECT(!bf_ice_serve_is_plain("/a/..", "/a/..") && !bf_ice_serve_is_plain("/a//b", "/a/b"));
}

TEST(iceberg_serve_overlap)
{
	static const struct
	{
		const char *dir;
		bool overlaps;
	} cases[] = {{"/w", true},	  {"/w/tt", true},	 {"/w/tt/data", true},
				 {"/w/t", false}, {"/w/ttt", false}, {"/w/uu", false}};

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		EXPECT_EQ(bf_ice_serve_overlaps_table(cases[i].dir, "/w/tt/metadata/1.json"),
				  cases[i].overlaps);
		EXPECT_EQ(bf_ice_serve_overlaps_table(cases[i].dir, "/w/tt/1.json"), cases[i].overlaps);
	}
}

TEST(iceberg_serve_forbidden)
{
	const char *keys[] = {"comment", "write.data.path", BF_ICE_PRIVATE_BRANCH};
	const char *values[] = {"a", "b", "c"};
	const BfIceMetadata next = {.properties = {3, keys, values}};
	const char *key;

	EXPECT_EQ(bf_ice_find_forbidden(&next, &next, false, &key), BF_ICE_ALL_ALLOWED);
	EXPECT_EQ(bf_ice_find_forbidden(NULL, &next, false, &key), BF_ICE_PATH_PROPERTY);
	EXPECT_EQ(bf_ice_find_forbidden(NULL, &next, true, &key), BF_ICE_OUR_PROPERTY);
	EXPECT_STR(key, BF_ICE_PRIVATE_BRANCH);
}

TEST(iceberg_serve_pages)
{
	const char *token = "";
	const char *seen = "";

	for (int page = 0; page < 3 && token != NULL; page++)
	{
		BfNames names = {(const char *[]){"c", "a", "b", "a", "b", "d"}, 6, 6};

		EXPECT_FAIL(
			bf_ice_serve_page(test_arena(), &names, "x", 2, &(const char *){NULL}, &test_err),
			BF_ERR_VALUE, -1);
		REQUIRE_OK(bf_ice_serve_page(test_arena(), &names, token, 2, &token, &test_err));
		REQUIRE(names.n == 2);
		seen = bf_arena_printf(test_arena(), "%s%s%s;", seen, names.all[0], names.all[1]);
	}
	EXPECT_STR(seen, "ab;cd;");
}

TEST(iceberg_serve_credentials)
{
	const BfS3Vended keys = {.access_key_id = "id", .expires_us = 5000};
	const BfStoreSettings settings = {.s3_endpoint = "http://h", .s3_sse = "AES256"};
	const char *text;

	REQUIRE_OK(bf_ice_serve_credentials(test_arena(), &keys, &settings, NULL, &text, &test_err));
	EXPECT_STR(
		text,
		"{\"s3.access-key-id\":\"id\",\"s3.session-token-expires-at-ms\":\"5\","
		"\"s3.endpoint\":\"http://h/\",\"s3.path-style-access\":\"false\",\"s3.sse.type\":\"s3\"}");
}
