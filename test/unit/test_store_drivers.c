/*
 * The contract of store/driver.h for each driver: on the scripted peer, and on the real server that
 * test/stores/run.sh names in the environment.
 */
#include <stdlib.h>

#include "io/source.h"
#include "store/driver.h"
#include "unit/test_store_peer.h"

#define AZURE "abfss://lake@account.dfs.core.windows.net"
#define LARGE_BYTES (8 * MIB + 1000)

static const char *
below(const char *prefix, const char *name)
{
	return bf_arena_printf(test_arena(), "%s/%s", prefix, name);
}

static BfStatus
keep_info(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	(void) name, (void) err;
	*(BfStoreInfo *) arg = *info;
	return BF_OK;
}

static void
check_versions(BfStore *store, const char *prefix)
{
	const char *uri = below(prefix, "v/file");
	BfView first = some_bytes(300 * KIB, 1);
	BfView second = some_bytes(300 * KIB, 2);
	BfStoreInfo listed = {0};
	BfStoreInfo info;

	REQUIRE_OK(bf_store_stat(test_arena(), store, uri, &info, &test_err));
	EXPECT_EQ(info.file.kind, BF_PATH_MISSING);
	EXPECT_FAIL(expect_file(bf_file_ref(store, uri), first), BF_ERR_NOTFOUND, -1);
	EXPECT_FAIL(expect_file(bf_file_ref_immutable(store, uri, 9), first), BF_ERR_NOTFOUND, -1);
	REQUIRE_OK(put_file(store, uri, BF_STORE_IF_ABSENT, first));
	EXPECT_FAIL(put_file(store, uri, BF_STORE_IF_ABSENT, second), BF_ERR_CONFLICT, -1);
	REQUIRE_OK(bf_store_stat(test_arena(), store, uri, &info, &test_err));
	REQUIRE_OK(bf_store_list(test_arena(), store, below(prefix, "v"), true, keep_info, &listed,
							 &test_err));
	EXPECT(info.file.size == first.len && info.file.mtime_us > 0);
	EXPECT(bf_same_file(&info.file, &listed.file));
	REQUIRE_OK(expect_file(bf_file_ref_listed(store, uri, &listed), first));
	REQUIRE_OK(put_file(store, uri, BF_STORE_REPLACE, second));
	REQUIRE_OK(expect_file(bf_file_ref(store, uri), second));
	REQUIRE_OK(bf_store_stat(test_arena(), store, uri, &info, &test_err));
	EXPECT(!bf_same_file(&info.file, &listed.file));
	REQUIRE_OK(bf_store_stat(test_arena(), store, below(prefix, "v"), &info, &test_err));
	EXPECT_EQ(info.file.kind, BF_PATH_MISSING);
}

/* HDFS has no colon in its names. */
static void
check_names(BfStore *store, const char *prefix)
{
	const char *colon = strstr(prefix, "hdfs") == NULL ? "c:d" : "c_d";
	const char *names[] = {"a b+c", "b?x=1&y#z", colon, "d/ts=10%3A00/\xc3\xa4<'~", "d/z", "empty"};
	const char *uris[sizeof names / sizeof *names + 1];
	const char *dir = below(prefix, "n=1 +");
	int32_t n = sizeof names / sizeof *names;
	BfStoreInfo info;

	for (int32_t i = 0; i < n; i++)
	{
		BfView bytes = some_bytes(n - 1 - i, (uint64_t) i);

		uris[i] = below(dir, names[i]);
		REQUIRE_OK(put_file(store, uris[i], BF_STORE_IF_ABSENT, bytes));
		REQUIRE_OK(expect_file(bf_file_ref(store, uris[i]), bytes));
	}
	REQUIRE_OK(bf_store_stat(test_arena(), store, uris[n - 1], &info, &test_err));
	EXPECT(info.file.kind == BF_PATH_FILE && info.file.size == 0 && info.file.mtime_us > 0);
	EXPECT_STR(listing_of(store, dir, false),
			   bf_arena_printf(test_arena(), "%s %s %s d/ empty", names[0], names[1], colon));
	EXPECT_STR(listing_of(store, dir, true), bf_arena_printf(test_arena(), "%s %s %s %s d/z empty",
															 names[0], names[1], colon, names[3]));
	EXPECT_STR(listing_of(store, below(prefix, "n"), true), "");
	uris[n] = below(dir, "never written");
	REQUIRE_OK(bf_store_remove(test_arena(), store, uris, n + 1, &test_err));
	EXPECT_STR(listing_of(store, dir, true), "");
}

/* Real manifests have wrong sizes, which a reader of local files never notices. */
static void
check_wrong_sizes(BfStore *store, const char *prefix)
{
	const char *uri = below(prefix, "sized/file");
	BfView bytes = some_bytes(200 * KIB, 5);
	BfSource *source;
	BfView got;

	REQUIRE_OK(put_file(store, uri, BF_STORE_IF_ABSENT, bytes));
	for (int64_t size = 100 * KIB; size <= 300 * KIB; size += 50 * KIB)
	{
		BfFileRef ref = bf_file_ref_immutable(store, uri, size);

		REQUIRE_OK(bf_source_read_file(test_arena(), ref, MIB, NULL, &got, &test_err));
		EXPECT(bf_view_equal(got, bytes));
		REQUIRE_OK(bf_source_open_file(test_arena(), ref, NULL, &source, &test_err));
		REQUIRE_OK(bf_source_confirm_size(source, (BfStoreRange){size - 10, 10}, &test_err));
		EXPECT_EQ(bf_source_size(source), bytes.len);
	}
}

static void
check_large(BfStore *store, const char *prefix, int64_t n)
{
	const char *uri = below(prefix, "large/file");
	BfView bytes = some_bytes(n, 3);

	REQUIRE_OK(put_file(store, uri, BF_STORE_IF_ABSENT, bytes));
	EXPECT_FAIL(put_file(store, uri, BF_STORE_IF_ABSENT, some_bytes(LARGE_BYTES, 4)),
				BF_ERR_CONFLICT, -1);
	REQUIRE_OK(expect_file(bf_file_ref(store, uri), bytes));
	EXPECT_STR(listing_of(store, below(prefix, "large"), true), "file");
}

static void
check_on_peer(const char *prefix)
{
	BfStore *store = peer_start();

	peer_script("set page 2");
	check_versions(store, prefix);
	check_names(store, prefix);
	check_wrong_sizes(store, prefix);
	check_large(store, prefix, LARGE_BYTES);
}

TEST(store_s3_keeps_the_contract)
{
	check_on_peer("s3a://lake/p");
}

TEST(store_gcs_keeps_the_contract)
{
	check_on_peer("gs://lake/p");
}

TEST(store_azure_keeps_the_contract)
{
	check_on_peer(AZURE "/p");
}

TEST(store_webhdfs_keeps_the_contract)
{
	check_on_peer("hdfs://cluster/p");
}

TEST(store_lost_answers_are_harmless)
{
	static const char *const cases[][2] = {
		{"s3://lake", "on 1 ^PUT lose"},
		{"s3://lake", "on 1 ^PUT after 503"},
		{"gs://lake", "on 1 ^PUT after 503"},
		{AZURE, "on 1 ^PUT after 503"},
		{"hdfs://cluster", "on 1 datanode.*CREATE after 503\non 1 ^PUT./webhdfs.*RENAME lose"},
	};
	BfStore *store = peer_start();
	BfView bytes = some_bytes(100, 1);

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const char *uri = below(cases[i][0], "d/file");

		peer_script(cases[i][1]);
		REQUIRE_OK(put_file(store, uri, BF_STORE_IF_ABSENT, bytes));
		REQUIRE_OK(expect_file(bf_file_ref(store, uri), bytes));
		peer_script("on 1 ^DELETE after 503");
		REQUIRE_OK(bf_store_remove(test_arena(), store, &uri, 1, &test_err));
		EXPECT_STR(listing_of(store, below(cases[i][0], "d"), true), "");
	}
}

TEST(store_webhdfs_does_not_append_twice)
{
	BfStore *store = peer_start();

	peer_script("on 1 datanode.*APPEND lose");
	EXPECT_FAIL(put_file(store, "hdfs://c/d/f", BF_STORE_IF_ABSENT, some_bytes(LARGE_BYTES, 1)),
				BF_ERR_IO, -1);
	EXPECT_EQ(count_of(peer_log(), "POST /datanode"), 1);
	EXPECT_STR(listing_of(store, "hdfs://c/d", true), "");
}

TEST(store_webhdfs_remembers_the_active_namenode)
{
	BfStore *store = peer_start();

	EXPECT_STR(listing_of(store, "hdfs://c/a", true), "");
	EXPECT_STR(listing_of(store, "hdfs://c/b", true), "");
	EXPECT_EQ(count_of(peer_log(), "GET /standby"), 1);
}

TEST(store_tokens_are_taken_and_checked)
{
	static const char *const prefixes[] = {"gs://lake/p", AZURE "/p", AZURE "/p", "hdfs://c/p"};
	static const BfStoreCredentials tokens[][2] = {
		{{.gcs_token = "gcs-token"}, {.gcs_token = "wrong"}},
		{{.azure_token = "azure-token"}, {.azure_account_key = "d3Jvbmc="}},
		{{.azure_sas_token = "?sv=1&sig=a%2Fb%2Bc%3D"}, {.azure_sas_token = "sig=wrong"}},
		{{.hdfs_delegation_token = "hdfs-token"}, {.hdfs_delegation_token = "wrong"}},
	};
	BfStore *store = peer_start();

	for (size_t i = 0; i < sizeof prefixes / sizeof *prefixes; i++)
	{
		const char *uri = below(prefixes[i], "file");

		store->config.credentials = tokens[i][0];
		REQUIRE_OK(put_file(store, uri, BF_STORE_REPLACE, some_bytes(10, i)));
		EXPECT_STR(listing_of(store, prefixes[i], true), "file");
		store->config.credentials = tokens[i][1];
		EXPECT_FAIL(expect_file(bf_file_ref(store, uri), some_bytes(10, i)), BF_ERR_AUTH, -1);
	}
}

/* The peer is also the proxy, so a request that escaped these checks would stay on loopback. */
TEST(store_tokens_go_to_no_host_that_a_uri_names)
{
	BfStore *store = peer_start();
	BfView none = {0};

	store->config.settings = (BfStoreSettings){.store_proxy = peer_url()};
	store->config.credentials =
		(BfStoreCredentials){.azure_token = "token", .hdfs_delegation_token = "token"};
	EXPECT_FAIL(expect_file(bf_file_ref(store, "abfss://c@a.dfs.store.invalid/f"), none),
				BF_ERR_VALUE, -1);
	EXPECT_FAIL(expect_file(bf_file_ref(store, "webhdfs://store.invalid/f"), none), BF_ERR_VALUE,
				-1);
	EXPECT_FAIL(expect_file(bf_file_ref(store, "hdfs://store.invalid/f"), none), BF_ERR_VALUE, -1);
	EXPECT_STR(peer_log(), "");
}

TEST(store_web_servers_may_ignore_ranges_and_lengths)
{
	BfStore *store = peer_start();
	BfView bytes = some_bytes(2 * MIB + 100, 1);
	const char *uri = below(peer_url(), "web/a%20b?v=1");
	const char *moved = below(peer_url(), "web/moved");

	REQUIRE_OK(put_file(store, "s3://web/a b", BF_STORE_REPLACE, bytes));
	REQUIRE_OK(expect_file(bf_file_ref(store, uri), bytes));
	peer_script("set ranges 0");
	REQUIRE_OK(expect_file(bf_file_ref(store, uri), bytes));
	peer_script(bf_arena_printf(test_arena(), "set lengths 0\non 9 moved redirect %s", uri));
	REQUIRE_OK(expect_file(bf_file_ref(store, moved), bytes));
	EXPECT_FAIL(expect_file(bf_file_ref(store, below(peer_url(), "web/%2e%2E/x")), bytes),
				BF_ERR_VALUE, -1);
	EXPECT_FAIL(put_file(store, uri, BF_STORE_REPLACE, bytes), BF_ERR_UNSUPPORTED, -1);
}

TEST(store_real_server_keeps_the_contract)
{
	const char *prefix = getenv("BIFANG_STORE_PREFIX");
	const char *endpoint = getenv("BIFANG_STORE_ENDPOINT");
	BfStore *store;

	if (prefix == NULL || endpoint == NULL)
	{
		test_skip("make test-stores runs it");
		return;
	}
	store = peer_start();
	store->config.settings = (BfStoreSettings){
		.s3_endpoint = endpoint, .azure_endpoint = endpoint, .hdfs_namenodes = endpoint};
	store->config.credentials.s3_access_key_id = getenv("BIFANG_STORE_KEY");
	store->config.credentials.s3_secret_access_key = getenv("BIFANG_STORE_SECRET");
	store->config.credentials.s3_role_arn = getenv("BIFANG_STORE_ROLE");
	if (store->config.credentials.s3_role_arn != NULL)
		store->config.settings.s3_region = getenv("BIFANG_STORE_REGION");
	check_versions(store, prefix);
	check_names(store, prefix);
	check_wrong_sizes(store, prefix);
	check_large(store, prefix, 41 * MIB);
}
