/*
 * Of a lake table: the changes since a position, the keys of cached results, and the primary keys
 * that a predicate names.
 */
#include <string.h>

#include "read/key_index/pred_values.h"
#include "scan/cache_key.h"
#include "scan/change_feed.h"

#include "unit/lib/runner.h"
#include "unit/test_iceberg_make.h"

#define SCHEMAS                                                                                 \
	"[{\"type\":\"struct\",\"schema-id\":0,\"fields\":[{\"id\":1,\"name\":\"id\",\"required\":" \
	"false,\"type\":\"long\"}]}]"

/* Snapshot 1 has the file "a", and snapshot 2 overwrites it with "b". */
static const BfIceTable *
overwritten_table(void)
{
	const MakeFile files[] = {
		{.status = BF_ICE_ADDED, .path = test_path("a"), .sequence = -1, .rows = 3, .size = 100},
		{.status = BF_ICE_ADDED, .path = test_path("b"), .sequence = -1, .rows = 5, .size = 100}};
	MakeManifest m1 = {.name = "m1", .sequence = 1, .snapshot_id = 1, .n_files = 1, .files = files};
	MakeManifest m2 = {
		.name = "m2", .sequence = 2, .snapshot_id = 2, .n_files = 1, .files = files + 1};
	const MakeSnapshot snapshots[] = {{1, 0, 1, 5, 0, NULL, 1, (MakeManifest *[]){&m1}},
									  {2, 1, 2, 6, 0, NULL, 1, (MakeManifest *[]){&m2}}};

	return make_table(&(MakeTable){.version = 2,
								   .schemas = SCHEMAS,
								   .specs = "[{\"spec-id\":0,\"fields\":[]}]",
								   .current = 2,
								   .n_snapshots = 2,
								   .snapshots = snapshots,
								   .operation = "overwrite"});
}

TEST(scan_feed_has_both_sides_of_an_overwrite)
{
	const BfPosition since = {.main_id = 1, .main_sequence = 1, .branch_id = -1};
	BfChangeFeed f = {
		.arena = test_arena(), .table = overwritten_table(), .since = &since, .has_deletes = true};
	BfScanList l = {.tiers = bf_scan_lake_tiers, .arena = test_arena()};

	REQUIRE(f.table != NULL);
	REQUIRE_OK(bf_change_feed_begin(&f, &test_err));
	REQUIRE_OK(bf_change_feed_add_new_entries(&f, &(BfScanLedger){.id = 7}, NULL, 0, &test_err));
	REQUIRE_OK(bf_change_feed_plan(&f, &l, &test_err));
	REQUIRE(l.n_units == 2);
	EXPECT(l.units[0].rows == 5 && l.units[0].part->change == BF_CHANGE_INSERT);
	EXPECT(l.units[1].rows == 3 && l.units[1].part->change == BF_CHANGE_DELETE);
}

TEST(scan_feed_refuses_a_position_of_another_history)
{
	const BfPosition since = {.main_id = 9, .main_sequence = 1, .branch_id = -1};
	BfChangeFeed f = {.arena = test_arena(), .table = overwritten_table(), .since = &since};

	REQUIRE(f.table != NULL);
	EXPECT(bf_change_feed_begin(&f, &test_err) != BF_OK && f.is_unknown);
	EXPECT_STR(test_err.text, "Branch main has not come from snapshot 9.");
}

static bool
same_key(const BfScanUnit *x, const BfScanUnit *y)
{
	const BfScanUnit *units[] = {x, y};
	BfBuffer *keys[2];

	for (int i = 0; i < 2; i++)
		if (bf_buffer_new(test_arena(), 1 << 20, &keys[i], &test_err) != BF_OK ||
			bf_scan_key_of_unit(units[i], keys[i], &test_err) != BF_OK)
			return false;
	return keys[0]->len == keys[1]->len && memcmp(keys[0]->data, keys[1]->data, keys[0]->len) == 0;
}

TEST(scan_cache_keys_tell_files_and_sections_apart)
{
	const BfIceDataFile file = {.path = "a", .record_count = 3};
	const BfScanUnit whole = {.file = &file}, section = {.file = &file, .n_groups = 1};

	EXPECT(same_key(&whole, &whole) && !same_key(&whole, &section));
	EXPECT(
		!same_key(&whole, &(BfScanUnit){.file = &(BfIceDataFile){.path = "a", .record_count = 4}}));
	EXPECT(!same_key(&section, &(BfScanUnit){.file = &file, .n_groups = 1, .digest = {1, 0}}));
}

TEST(scan_keys_come_from_the_narrowest_condition)
{
	BfValue values[] = {*make_i64(1), *make_i64(2), *make_i64(3)};
	BfPred in = {.kind = BF_PRED_IN, .n_values = 2, .values = values};
	BfPred equal = {.kind = BF_PRED_EQ, .n_values = 1, .values = values + 2};
	BfPred other = {.kind = BF_PRED_EQ, .field = 1, .n_values = 1, .values = values};
	BfPred both = {.kind = BF_PRED_AND,
				   .field = -1,
				   .n_children = 3,
				   .children = (BfPred *[]){&in, &equal, &other}};
	BfPred either = {.kind = BF_PRED_OR,
					 .field = -1,
					 .n_children = 3,
					 .children = (BfPred *[]){&in, &both, &other}};
	BfPkValues column = {.type = BF_TYPE(INT64)};

	EXPECT_EQ(bf_pk_count_values(&either, &column), BF_PK_ANY_VALUE);
	either.n_children = 2;
	REQUIRE_OK(bf_pk_list_values(test_arena(), &either, &column, &test_err));
	EXPECT(column.n == 3 && column.all[2] == &values[2]);
}

TEST(scan_slices_count_entries_across_ranges)
{
	BfRange all[] = {{0, 2}, {10, 14}}, room[2];
	const BfRangeSet slice = bf_scan_ranges_slice(&(BfRangeSet){2, all}, 2, 5, room);

	REQUIRE(slice.n == 2);
	EXPECT(room[0].first == 2 && room[0].last == 2 && room[1].first == 10 && room[1].last == 11);
}
