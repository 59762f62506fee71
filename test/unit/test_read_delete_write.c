/* Delete files that we write, read again; deletes of entries. */
#include "unit/lib/runner.h"

#include "read/delete/load.h"
#include "read/delete/write.h"

static BfStatus
as_it_is(void *arg, BfArena *a, const char *path, const char **out, BfError *err)
{
	(void) arg;
	BF_TRY_PTR(a, *out, bf_arena_strdup(a, path), err);
	return BF_OK;
}

static BfStatus
no_column(void *arg, BfArena *a, int32_t id, const BfField **out, BfError *err)
{
	(void) arg, (void) a, (void) id, (void) err;
	*out = NULL;
	return BF_OK;
}

static void
there_and_back(BfDeleteKind kind, const BfRows *rows)
{
	const char *data = "/a \"b\"\\\n.parquet";
	BfArena *a = test_arena();
	BfDeleteOptions options = {.resolve = as_it_is, .column_of = no_column, .bytes_max = 1 << 28};
	BfDeleteSource source = {.kind = kind,
							 .path = bf_arena_printf(a, "%s/%d", test_dir(), kind),
							 .offset = BF_DELETE_VECTOR_OFFSET};
	BfDeleteWritten is;
	BfDeleteCache *cache;
	BfDeletes *d;
	BfRows again;

	REQUIRE_OK((kind == BF_DELETE_VECTOR ? bf_delete_write_vector : bf_delete_write_positions)(
		a, NULL, source.path, data, rows, &is, &test_err));
	source.length = is.vector_length;
	source.record_count = is.rows;
	REQUIRE_OK(bf_delete_cache_new(a, &options, &cache, &test_err));
	REQUIRE_OK(bf_deletes_load(a, cache, data, 0, &source, 1, &d, &test_err));
	REQUIRE(d != NULL);
	bf_rows_init(&again, a);
	REQUIRE_OK(bf_deletes_rows(d, &again, &test_err));
	EXPECT(bf_rows_cardinality(&again) == bf_rows_cardinality(rows));
	REQUIRE_OK(bf_rows_add_all(&again, rows, &test_err));
	EXPECT(bf_rows_cardinality(&again) == bf_rows_cardinality(rows));
}

/* The largest array, the smallest and the fullest bitset, rows beyond 32 bits. */
TEST(exec_delete_write_and_read)
{
	static const uint64_t ranges[][2] = {{0, 4096},
										 {2 * 65536 - 4097, 3 * 65536},
										 {UINT32_MAX, UINT32_MAX + UINT64_C(2)},
										 {INT64_MAX - 1, INT64_MAX}};
	BfRows rows;

	bf_rows_init(&rows, test_arena());
	for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++)
		REQUIRE_OK(bf_rows_add_range(&rows, ranges[i][0], ranges[i][1], &test_err));
	there_and_back(BF_DELETE_VECTOR, &rows);
	there_and_back(BF_DELETE_POSITION, &rows);
}

TEST(exec_delete_entries_between_two_states)
{
	static const int64_t entries[] = {3, 5, 6, 9, 20};
	BfArena *a = test_arena();
	uint64_t bits[BF_VALIDITY_WORDS] = {0x1f};
	BfRows rows[2];
	BfDeletes *d[2];

	for (int i = 0; i < 2; i++)
	{
		bf_rows_init(&rows[i], a);
		REQUIRE_OK(bf_rows_add_range(&rows[i], 4, i == 0 ? 6 : 10, &test_err));
		REQUIRE_OK(bf_deletes_of_entries(a, &d[i], &test_err));
		REQUIRE_OK(bf_deletes_add_rows(a, d[i], &rows[i], &test_err));
	}
	REQUIRE_OK(bf_deletes_apply_entries(d[0], entries, 5, bits, &test_err));
	EXPECT(bits[0] == 0x1d);
	bits[0] = 0x1f;
	REQUIRE_OK(bf_deletes_until(a, d[0], d[1], &test_err));
	REQUIRE_OK(bf_deletes_apply_entries(d[0], entries, 5, bits, &test_err));
	EXPECT(bits[0] == 0x0c);
}
