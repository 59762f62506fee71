/*
 * Deletes follow their rows when another engine rewrites a data file.
 */
#include <stdio.h>
#include <string.h>

#include "base/map.h"
#include "lake/moved_rows/follow.h"

#include "lake/moved_rows/internal.h"
#include "lake/moved_rows/stored_conflict.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/parquet_make.h"
#include "unit/lib/runner.h"
#include "unit/test_iceberg_make.h"

#define SCHEMAS                                                                                 \
	"[{\"type\":\"struct\",\"schema-id\":0,\"fields\":[{\"id\":1,\"name\":\"id\",\"required\":" \
	"false,\"type\":\"long\"}]}]"
#define N_OLD 4

static const int64_t old_values[N_OLD] = {10, 20, 20, 30};

static int64_t
file_key(const BfIceTable *t, const char *path)
{
	(void) t;
	return (int64_t) bf_hash(0, path, strlen(path)) | INT64_MIN;
}

static BfStatus
check_file(void *arg, const BfIceDataFile *file, BfError *err)
{
	(void) file;
	return arg == NULL ? BF_OK : bf_error(err, BF_ERR_AUTH, "not for this role");
}

static BfStatus
by_values(void *arg, BfDigestScheme *out, BfError *err)
{
	(void) arg, (void) err;
	*out = (BfDigestScheme){.kind = BF_DIGEST_VALUES, .last_id = 1};
	return BF_OK;
}

static BfStatus
none_stored(void *arg, BfArena *a, const BfFollowChange *c, BfDigestRecord *out, bool *found,
			BfError *err)
{
	(void) arg, (void) a, (void) c, (void) out, (void) err;
	*found = false;
	return BF_OK;
}

/* A change's own pointer leads to a bit for each row that it takes. */
static BfStatus
visit_rows(void *arg, const BfFollowChange *c, BfFollowRowVisit visit, void *visit_arg,
		   BfError *err)
{
	(void) arg, (void) err;
	for (int row = 0; row < N_OLD; row++)
		if (*(const int *) c->own >> row & 1)
			visit(visit_arg, row, -1);
	return BF_OK;
}

static BfStatus
none_taken(void *arg, const BfIceDataFile *file, int64_t ledger_id, BfRows *taken, bool *is_whole,
		   BfRows *spared, BfError *err)
{
	(void) arg, (void) file, (void) ledger_id, (void) taken, (void) spared, (void) err;
	*is_whole = false;
	return BF_OK;
}

static const BfFollowCallbacks supply = {.file_key = file_key,
										 .check_file = check_file,
										 .scheme = by_values,
										 .stored_digests = none_stored,
										 .visit_rows = visit_rows,
										 .taken_rows = none_taken};

static MakeFile
data_file(const char *name, const int64_t *values, int32_t n)
{
	const MadeColumn c = {.name = "id", .id = 1, .longs = values};
	FILE *f = fopen(test_path(name), "wb");
	BfBuffer *b = NULL;

	EXPECT(bf_buffer_new(test_arena(), 1 << 20, &b, &test_err) == BF_OK);
	EXPECT(made_parquet(b, &(MadeFile){.columns = &c, .n_columns = 1, .n_rows = n}, &test_err) ==
		   BF_OK);
	EXPECT(f != NULL && fwrite(b->data, 1, b->len, f) == b->len && fclose(f) == 0);
	return (MakeFile){.status = BF_ICE_ADDED,
					  .path = test_path(name),
					  .sequence = -1,
					  .rows = n,
					  .size = (int64_t) b->len};
}

/* Snapshot 1 has the file "old". Snapshot 2 compacts it into the file "new", with those values. */
static BfStatus
follow(const int64_t *values, int32_t n, BfFollowChange *change, void *refuses, BfFollowResult *out)
{
	const MakeFile files[] = {data_file("old", old_values, N_OLD), data_file("new", values, n)};
	MakeManifest m1 = {.name = "m1", .sequence = 1, .snapshot_id = 1, .n_files = 1, .files = files};
	MakeManifest m2 = {
		.name = "m2", .sequence = 2, .snapshot_id = 2, .n_files = 1, .files = files + 1};
	const MakeSnapshot snapshots[] = {
		{.id = 1, .sequence = 1, .n_manifests = 1, .manifests = (MakeManifest *[]){&m1}},
		{.id = 2,
		 .parent_id = 1,
		 .sequence = 2,
		 .summary = ",\"deleted-data-files\":\"1\"",
		 .n_manifests = 1,
		 .manifests = (MakeManifest *[]){&m2}}};
	const BfIceTable *t = make_table(&(MakeTable){.version = 2,
												  .schemas = SCHEMAS,
												  .specs = "[{\"spec-id\":0,\"fields\":[]}]",
												  .current = 2,
												  .n_snapshots = 2,
												  .snapshots = snapshots,
												  .operation = "replace"});
	BfIceScan scan = {0};
	BfIcePlan *plan;
	BfFollow *f;

	BF_NEVER(&test_err, t == NULL);
	scan.point = (BfIcePoint){.main = bf_ice_snapshot(t->metadata, 2), .schema = t->schema};
	BF_TRY(bf_ice_plan_scan(test_arena(), t, &scan, &plan, &test_err));
	change->file_key = file_key(t, test_path(change->seen < 2 ? "old" : "new"));
	BF_TRY(bf_follow_new(test_arena(),
						 &(BfFollowInput){t, plan, change, 1, .supply = &supply, .arg = refuses},
						 &f, &test_err));
	*out = (BfFollowResult){0};
	return f != NULL ? bf_follow_run(f, out, &test_err) : BF_OK;
}

TEST(follow_finds_rows_in_the_compacted_file)
{
	BfFollowChange c = {.own = &(int){0x5}, .seen = 1, .origin_ledger = -1};
	BfFollowResult r;

	REQUIRE_OK(follow((const int64_t[]){30, 20, 20, 10}, 4, &c, NULL, &r));
	EXPECT(c.has_lost_file && c.record != NULL && r.conflict.change == NULL);
	REQUIRE(r.n_rows == 2 && r.places != NULL && r.places->next == NULL);
	/* Of two equal rows, the first is taken. */
	EXPECT(bf_rows_has(&r.places->rows, 1) && bf_rows_has(&r.places->rows, 3));
}

TEST(follow_calls_a_missing_row_a_conflict)
{
	BfFollowChange c = {.own = &(int){0x1}, .seen = 1, .origin_ledger = -1};
	BfFollowResult r;

	REQUIRE_OK(follow((const int64_t[]){30, 20, 20, 11}, 4, &c, NULL, &r));
	EXPECT(r.n_rows == 0 && r.conflict.change == &c && r.conflict.has_digests);
}

TEST(follow_takes_the_successor_of_a_whole_file)
{
	BfFollowChange c = {.seen = 1, .origin_ledger = -1, .is_whole = true, .drops_file = true};
	BfFollowResult r;

	/* The supply refuses every file, so none is read. */
	REQUIRE_OK(follow(old_values, N_OLD, &c, &c, &r));
	EXPECT(r.conflict.change == NULL && r.places != NULL && r.places->whole == &c);
}

TEST(follow_reads_no_file_that_is_refused)
{
	BfFollowChange c = {.own = &(int){0x1}, .seen = 1, .origin_ledger = -1};
	BfFollowResult r;

	EXPECT_EQ(follow(old_values, N_OLD, &c, &c, &r), BF_ERR_AUTH);
}

TEST(follow_leaves_a_change_of_a_present_file_alone)
{
	BfFollowChange c = {.own = &(int){0x1}, .seen = 2, .origin_ledger = -1};
	BfFollowResult r;

	REQUIRE_OK(follow(old_values, N_OLD, &c, NULL, &r));
	EXPECT(!c.may_be_displaced && r.places == NULL);
}

#define N_SORTED 100003 /* a prime */

static int64_t n_compared;

static int
compare_counted(const void *a, const void *b)
{
	n_compared++;
	return (*(const int64_t *) a > *(const int64_t *) b) -
		   (*(const int64_t *) a < *(const int64_t *) b);
}

TEST(follow_sorts_many_rows_and_can_be_cancelled)
{
	static int64_t all[N_SORTED];
	int64_t n_misplaced = 0;
	TestHost h;

	for (int64_t i = 0; i < N_SORTED; i++)
		all[i] = i * 7919 % N_SORTED;
	test_host_init(&h);
	test_fault_arm(&h, TEST_FAULT_CANCEL, 3, true);
	n_compared = 0;
	EXPECT_EQ(bfi_follow_sort(&h.host, all, N_SORTED, sizeof *all, compare_counted, &test_err),
			  BF_ERR_CANCEL);
	EXPECT(n_compared < N_SORTED);
	bf_error_clear(&test_err);
	REQUIRE_OK(
		bfi_follow_sort(test_host(), all, N_SORTED, sizeof *all, compare_counted, &test_err));
	for (int64_t i = 0; i < N_SORTED; i++)
		n_misplaced += all[i] != i;
	EXPECT_EQ(n_misplaced, 0);
}

TEST(follow_stores_a_conflict_in_the_tables_directory)
{
	const BfIceTable *t = make_table(
		&(MakeTable){.version = 2, .schemas = SCHEMAS, .specs = "[{\"spec-id\":0,\"fields\":[]}]"});
	BfRowConflict c;

	REQUIRE(t != NULL);
	REQUIRE_OK(bf_conflict_of_rows(test_arena(), t, &c, &test_err));
	EXPECT(c.why == NULL);
	REQUIRE_OK(
		bf_conflict_store_rows(test_arena(), t, &(BfRowConflict){7, -2, 5, "a\nb"}, &test_err));
	REQUIRE_OK(bf_conflict_of_rows(test_arena(), t, &c, &test_err));
	REQUIRE(c.why != NULL);
	EXPECT(c.change_id == 7 && c.lane == -2 && c.sequence_number == 5 &&
		   strcmp(c.why, "a\nb") == 0);
}
