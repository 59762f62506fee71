/* What is known of tables in a store: listings, the cache of loaded tables, and groups of rows. */
#include "iceberg/commit/commit.h"
#include "iceberg/plan/table_cache.h"
#include "log/ledger/recent.h"
#include "store/driver.h"
#include "store/listing.h"
#include "options/store_config.h"
#include "unit/lib/runner.h"
#include "lake/write/file_names.h"
#include "lake/write/partition_groups.h"

#define BUCKET "bifang-test://bucket"

static BfField fields[] = {{.id = 1, .name = "id", .type = {.kind = BF_KIND_INT64}}};
static const BfSchema schema = {.n_fields = 1, .fields = fields};

static BfStatus
put(BfStore *store, const char *uri)
{
	BfStoreWriter *w;

	BF_TRY(bf_store_create(test_arena(), store, uri, BF_STORE_REPLACE, &w, &test_err));
	BF_TRY(bf_store_write(w, "abc", 3, &test_err));
	return bf_store_finish(w, &test_err);
}

TEST(stored_listing)
{
	BfStoreHost host = {.schemes = bf_store_schemes, .test_dir = test_dir()};
	BfStore store = {.host = &host, .config.principal = "test"};
	const BfListed *dir;
	BfPathInfo info;
	BfListing *l;

	REQUIRE_OK(put(&store, BUCKET "/t/d/a.csv"));
	REQUIRE_OK(put(&store, BUCKET "/u.csv"));
	REQUIRE_OK(bf_listing_new(test_arena(), &store, &l, &test_err));
	REQUIRE_OK(bf_listing_stat(l, BUCKET "/t", &info, &test_err));
	EXPECT_EQ(info.kind, BF_PATH_DIR);
	REQUIRE(bf_listing_find(l, BUCKET "/t/d/a.csv") != NULL);
	EXPECT(bf_listing_find(l, BUCKET "/u.csv") == NULL);
	REQUIRE_OK(bf_listing_stat(l, BUCKET "/u.csv", &info, &test_err));
	EXPECT(info.kind == BF_PATH_FILE && info.size == 3);

	/* What was listed is not asked for again. */
	REQUIRE_OK(put(&store, BUCKET "/t/d/b.csv"));
	REQUIRE_OK(bf_listing_stat(l, BUCKET "/t/d/b.csv", &info, &test_err));
	EXPECT_EQ(info.kind, BF_PATH_MISSING);
	REQUIRE_OK(bf_listing_read(l, BUCKET "/t/d", false, &dir, &test_err));
	EXPECT(strcmp(dir->first->path, BUCKET "/t/d/a.csv") == 0 && dir->first->next == NULL);
}

TEST(stored_table_cache)
{
	static BfLru cache;
	BfIceCachedTable *e, *again;
	const char *path;

	bf_lru_init(&cache, test_host(), 1 << 20, NULL);
	REQUIRE_OK(bf_ice_create(test_arena(), NULL, test_path("t"), NULL, &schema, NULL, NULL, NULL, 0,
							 &path, &test_err));
	EXPECT(bf_ice_cached_find(&cache, path, "") == NULL);
	REQUIRE_OK(bf_ice_cached_open(&cache, NULL, path, "", true, &e, &test_err));
	REQUIRE_OK(bf_ice_cached_open(&cache, NULL, path, "", true, &again, &test_err));
	EXPECT(again == e && bf_ice_cached_find(&cache, path, "") == e);
	EXPECT(bf_ice_cached_entry(&cache, e->table) == e);
	EXPECT(bf_ice_cached_find(&cache, path, "s3://b=/x") == NULL);
	bf_lru_pin(&e->item);
	REQUIRE_OK(bf_ice_cached_plan(&cache, e, e->table, NULL, &test_err));
	EXPECT(e->plan != NULL);
	bf_lru_unpin(&e->item);
	EXPECT_EQ(bf_ice_cached_open(&cache, NULL, test_path("none.json"), "", true, &e, &test_err),
			  BF_ERR_NOTFOUND);
	EXPECT_EQ(cache.n, 1);
	bf_lru_clear(&cache);
}

TEST(stored_partition_groups)
{
	BfIcePartitionField field = {.source_id = 1, .transform = {.kind = BF_TRANSFORM_IDENTITY}};
	const BfIceSpec spec = {.n_fields = 1, .fields = &field};
	int64_t ids[] = {7, 7, 5, 7, 9, 5};
	BfPartitionGroups *g;
	const int32_t *rows;
	int32_t n_groups, n;
	BfBatch *b;

	REQUIRE_OK(bf_batch_new(test_arena(), fields, 1, &b, &test_err));
	b->cols[0].form = BF_VEC_FLAT;
	b->cols[0].data.i64 = ids;
	b->n_rows = b->cols[0].n = 6;
	REQUIRE_OK(bf_partition_groups_new(test_arena(), &spec, &schema, &g, &test_err));
	REQUIRE_OK(bf_partition_groups_split(g, b, &n_groups, &test_err));
	REQUIRE(n_groups == 3);
	rows = bf_partition_group(g, 1, &n);
	EXPECT(n == 2 && rows[0] == 2 && rows[1] == 5);
	b->n_rows = 2;
	REQUIRE_OK(bf_partition_groups_split(g, b, &n_groups, &test_err));
	EXPECT(n_groups == 1 && bf_partition_group(g, 0, &n) == NULL && n == 2);
}

TEST(stored_file_names)
{
	const char *path;

	REQUIRE_OK(bf_new_data_path(test_arena(), (BfDataPlace){"/d", true, true}, BF_DATA_FILE_SUFFIX,
								&path, &test_err));
	EXPECT(strncmp(path + strlen("/d/0000/0000/0000"), "/_bifang-", 9) == 0);
	EXPECT(bf_is_data_file(strrchr(path, '/') + 1) && !bf_is_data_file("bifang-1.parquet"));
	EXPECT(bf_is_table_file("v1.metadata.json.tmp.0123456789abcdef") &&
		   !bf_is_table_file("notes.txt"));
	EXPECT(bf_is_ledger_file("00000000000000000000.log") && bf_is_ledger_file(BF_OWNER_FILE));
	EXPECT(!bf_is_ledger_file("00000000000000000000.log.old") && !bf_is_ledger_file("a.log"));
}

TEST(stored_recent_ledgers)
{
	BfRecentLedgers all = {0};

	for (int64_t table = 1; table <= BF_RECENT_TABLES_MAX + 1; table++)
		bf_recent_record_end(&all, (BfRecentLedger){table, 100 + table, 0, 0});
	bf_recent_record_end(&all, (BfRecentLedger){2, 7, 0, 0});
	EXPECT_EQ(bf_recent_ledger(&all, 1).ledger_id, 0);
	EXPECT_EQ(bf_recent_ledger(&all, 2).ledger_id, 7);
	EXPECT_EQ(bf_recent_ledger(&all, 3).ledger_id, 103);
}

TEST(stored_store_options)
{
	static const char expected[] = "store_timeout=5\ns3_region=2:eu\nhdfs_user=1:u\n";
	const BfTableOptions o = {.s3_region = "eu", .store_timeout = 5};
	const BfLoginOptions login = {.hdfs_user = "u"};
	BfStoreConfig c = {0};
	BfBuffer *b;

	REQUIRE_OK(bf_buffer_new(test_arena(), 1000, &b, &test_err));
	REQUIRE_OK(bf_store_options_describe(&o, &login, b, &test_err));
	EXPECT(b->len == strlen(expected) && memcmp(b->data, expected, b->len) == 0);
	REQUIRE_OK(bf_store_options_copy(test_arena(), &o, &login, &c, &test_err));
	EXPECT(c.settings.store_timeout == 5 && c.settings.s3_region != o.s3_region);
	EXPECT_STR(c.credentials.hdfs_user, "u");
}

TEST(recent_ledger_is_as_left)
{
	const BfLedgerRow l = {.id = 7, .table_id = 2, .end_entry = 30, .files_entry = 20};
	const BfRecentLedger others[] = {{2, 8, 30, 20}, {2, 7, 31, 20}, {2, 7, 30, 21}};
	BfRecentLedgers all = {0};

	EXPECT(!bf_recent_is_as_left(&all, &l));
	for (int i = 0; i < 3; i++)
	{
		bf_recent_record_end(&all, others[i]);
		EXPECT(!bf_recent_is_as_left(&all, &l));
	}
	bf_recent_record_end(&all, (BfRecentLedger){2, 7, 30, 20});
	EXPECT(bf_recent_is_as_left(&all, &l));
}
