/* The storage interface on the local and the test driver, and the names that it refuses. */
#include "unit/lib/runner.h"

#include <stdlib.h>

#include "iceberg/spec/location.h"
#include "store/driver.h"

static BfStore *
new_store(const char *allowed_locations)
{
	BfArena *a = test_arena();
	BfStoreHost *host = bf_arena_alloc(a, sizeof *host);
	BfStore *store = bf_arena_alloc(a, sizeof *store);

	*host = (BfStoreHost){.schemes = bf_store_schemes, .test_dir = test_dir()};
	*store = (BfStore){.host = host, .config.principal = "test"};
	store->config.settings.allowed_locations = allowed_locations;
	return store;
}

static BfStatus
put(BfStore *store, const char *uri, BfStoreCreate how, const char *text)
{
	BfStoreWriter *w;

	BF_TRY(bf_store_create(test_arena(), store, uri, how, &w, &test_err));
	BF_TRY(bf_store_write(w, text, strlen(text), &test_err));
	return bf_store_finish(w, &test_err);
}

/* -1 if the file is missing. */
static int64_t
size_of(BfStore *store, const char *uri)
{
	BfStoreInfo info;

	if (bf_store_stat(test_arena(), store, uri, &info, &test_err) != BF_OK)
		abort();
	return info.file.kind == BF_PATH_FILE ? info.file.size : -1;
}

static BfStatus
count_entry(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	(void) name;
	(void) err;
	*(int *) arg += info->file.kind == BF_PATH_FILE;
	return BF_OK;
}

static void
check_life_of_a_file(BfStore *store, const char *prefix)
{
	BfArena *a = test_arena();
	const char *uri = bf_arena_printf(a, "%s/d/x=10%%3A00", prefix);
	BfStoreFile *f;
	char text[4] = "";
	int n = 0;

	REQUIRE_OK(put(store, uri, BF_STORE_IF_ABSENT, "first"));
	EXPECT_FAIL(put(store, uri, BF_STORE_IF_ABSENT, "second"), BF_ERR_CONFLICT, -1);
	EXPECT(size_of(store, uri) == 5);
	REQUIRE_OK(put(store, uri, BF_STORE_REPLACE, "replaced"));
	REQUIRE_OK(bf_store_open(a, bf_file_ref(store, uri), &f, &test_err));
	REQUIRE_OK(bf_store_read(f, 2, text, 3, &test_err));
	EXPECT_STR(text, "pla");

	REQUIRE_OK(bf_store_list(a, store, prefix, false, count_entry, &n, &test_err));
	EXPECT(n == 0);
	REQUIRE_OK(bf_store_list(a, store, prefix, true, count_entry, &n, &test_err));
	EXPECT(n == 1);

	REQUIRE_OK(bf_store_remove(a, store, &uri, 1, &test_err));
	REQUIRE_OK(bf_store_remove(a, store, &uri, 1, &test_err));
	EXPECT(size_of(store, uri) == -1);
}

TEST(store_local_and_test_drivers_agree)
{
	BfStore *store = new_store(NULL);

	check_life_of_a_file(store, test_path("local"));
	check_life_of_a_file(store, "bifang-test://bucket/t");
}

TEST(store_allowed_locations)
{
	static const struct
	{
		const char *uri;
		BfStatus want;
	} cases[] = {
		{"s3://b/wh", BF_OK},
		{"s3://b/wh/t/x", BF_OK},
		{"S3A://b/wh/t/x", BF_OK},
		{"gs://other/x", BF_OK},
		{"s3://b/wh2/x", BF_ERR_AUTH},
		{"s3://b/w", BF_ERR_AUTH},
		{"s3://bb/wh/x", BF_ERR_AUTH},
		{"gs://b/wh/x", BF_ERR_AUTH},
		{"gs://other2/x", BF_ERR_AUTH},
		{"s3://b/wh/../x", BF_ERR_VALUE},
		{"s3://b/wh/./x", BF_ERR_VALUE},
		{"s3://b/wh/..x", BF_OK},
		{"ftp://b/wh/x", BF_ERR_UNSUPPORTED},
	};
	BfStore *store = new_store("s3://b/wh/ , gs://other");

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
		EXPECT(bf_store_check(test_arena(), store, cases[i].uri, &test_err) == cases[i].want);
	EXPECT(bf_store_check(test_arena(), NULL, "s3://b/wh", &test_err) == BF_ERR_UNSUPPORTED);
}

TEST(store_metadata_names_only_allowed_places)
{
	BfArena *a = test_arena();
	BfLocation l;
	const char *uri;

	REQUIRE_OK(
		bf_location_new(a, "s3a://b/t", "s3://b/t/metadata/v1.metadata.json", &l, &test_err));
	l.store = new_store(NULL);
	REQUIRE_OK(bf_location_resolve(a, &l, "s3a://b/t/data/x", &uri, &test_err));
	EXPECT_STR(uri, "s3://b/t/data/x");
	EXPECT_FAIL(bf_location_resolve(a, &l, "s3://b/u/x", &uri, &test_err), BF_ERR_UNSUPPORTED, -1);

	l.store = new_store("s3://b/t,s3://b/u");
	REQUIRE_OK(bf_location_resolve(a, &l, "s3://b/u/x", &uri, &test_err));
	EXPECT_STR(uri, "s3://b/u/x");
	EXPECT_FAIL(bf_location_resolve(a, &l, "s3://b/v/x", &uri, &test_err), BF_ERR_UNSUPPORTED, -1);
	EXPECT_FAIL(bf_location_resolve(a, &l, "/srv/x", &uri, &test_err), BF_ERR_UNSUPPORTED, -1);
}
