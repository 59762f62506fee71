/* Jobs read the right inputs, and garbage removal finds only files that nothing needs. */
#include "lake/maintain/backlog.h"

#include <stdio.h>
#include <sys/time.h>

#include "iceberg/table/commit_rate.h"
#include "lake/maintain/commit_files.h"
#include "lake/maintain/damage.h"
#include "lake/maintain/data_files.h"
#include "lake/maintain/file_origins.h"
#include "lake/maintain/late_deletes.h"
#include "lake/maintain/loaded_files.h"
#include "lake/maintain/inputs.h"
#include "lake/maintain/row_moves.h"
#include "lake/maintain/runs.h"
#include "lake/maintain/snapshot_files.h"
#include "lake/maintain/sweep_time.h"
#include "lake/maintain/times.h"
#include "lake/maintain/own_commits.h"
#include "lake/maintain/warnings.h"
#include "log/ledger/row.h"
#include "scan/sections.h"
#include "unit/lib/runner.h"
#include "unit/test_iceberg_make.h"

#define OURS(digit) "bifang-00000000-0000-0000-0000-00000000000" digit ".parquet"
#define SECOND_US INT64_C(1000000)

static void
write_at(const char *name, int64_t mtime_s)
{
	const struct timeval times[] = {{mtime_s, 0}, {mtime_s, 0}};
	FILE *f = fopen(test_path(name), "w");

	REQUIRE(f != NULL);
	EXPECT(fputs("1234567", f) >= 0 && fclose(f) == 0 && utimes(test_path(name), times) == 0);
}

static const char *
names_of(BfNames paths)
{
	const char *text = "";

	bf_names_sort(&paths);
	for (int32_t i = 0; i < paths.n; i++)
		text = bf_arena_printf(test_arena(), "%s%s%s", text, i > 0 ? " " : "",
							   bf_path_name(paths.all[i]));
	return text;
}

/* Snapshot 1 of second 100 has the files 1 and 2, and snapshot 2 of second 200 the files 2 and 3.
 */
static BfIceTable *
two_snapshots(void)
{
	const MakeFile files[] = {{.status = BF_ICE_ADDED,
							   .path = test_path("data/" OURS("1")),
							   .sequence = 1,
							   .rows = 1,
							   .size = 7},
							  {.status = BF_ICE_ADDED,
							   .path = test_path("data/" OURS("2")),
							   .sequence = 1,
							   .rows = 1,
							   .size = 7},
							  {.status = BF_ICE_ADDED,
							   .path = test_path("data/" OURS("3")),
							   .sequence = 2,
							   .rows = 1,
							   .size = 7}};
	MakeManifest first = {
		.name = "first", .sequence = 1, .snapshot_id = 1, .n_files = 2, .files = files};
	MakeManifest second = {
		.name = "second", .sequence = 2, .snapshot_id = 2, .n_files = 2, .files = files + 1};
	MakeManifest *lists[] = {&first, &second};
	const MakeSnapshot snapshots[] = {
		{1, 0, 1, 100000, 0, ",\"" BF_ICE_COVERED_PARQUET "\":\"9:0-1\"", 1, lists},
		{2, 1, 2, 200000, 0, ",\"total-records\":\"9\",\"total-position-deletes\":\"2\"", 1,
		 lists + 1}};
	MakeTable t = {
		.dir = test_dir(),
		.version = 2,
		.schemas = "[{\"schema-id\":0,\"fields\":[{\"id\":1,\"name\":\"n\",\"type\":\"long\"}]}]",
		.specs = "[{\"spec-id\":0,\"fields\":[]}]",
		.refs = "{\"main\":{\"snapshot-id\":2,\"type\":\"branch\"}}",
		.current = 2,
		.n_snapshots = 2,
		.snapshots = snapshots};

	EXPECT(test_host()->mkdirs(test_host(), test_path("data"), &test_err) == BF_OK);
	return make_table(&t);
}

static BfFileSearch
search_of(const BfIceTable *t, const char *current)
{
	BfFileSearch s = {.arena = test_arena(),
					  .t = t,
					  .metadata_path = test_path(current),
					  .grace_us = 3600 * SECOND_US};

	EXPECT(bf_search_begin(&s, &test_err) == BF_OK);
	return s;
}

static int64_t
now_s(void)
{
	return test_host()->now_us(test_host()) / SECOND_US;
}

/* ---- garbage ---- */

TEST(maintain_commit_files)
{
	static const char *const old[] = {"00003-a.metadata.json", "00005-b.metadata.json",
									  "snap-7-1-x.avro", "x-m0.avro", "notes.avro"};
	const BfIceTable *t = two_snapshots();
	const char *dir = test_path("metadata");
	const int64_t young = now_s();
	BfFileSearch s;
	BfNames found;

	REQUIRE(t != NULL);
	s = search_of(t, "metadata/00005-a.metadata.json");
	for (size_t i = 0; i < sizeof old / sizeof *old; i++)
		write_at(bf_arena_printf(test_arena(), "metadata/%s", old[i]), 1);
	write_at("metadata/y-m0.avro", young);
	REQUIRE_OK(bf_search_commit_files(&s, dir, NULL, &found, &test_err));
	EXPECT(found.n == 0 && s.failures != NULL && !s.failures->is_of_directory);

	REQUIRE(rename(t->metadata_path, s.metadata_path) == 0);
	REQUIRE_OK(bf_search_commit_files(&s, dir, NULL, &found, &test_err));
	EXPECT_STR(names_of(found), "00005-b.metadata.json snap-7-1-x.avro x-m0.avro");
	EXPECT_EQ(s.young_since_us, young * SECOND_US);

	s.has_origin = true;
	REQUIRE_OK(bf_search_commit_files(&s, dir, NULL, &found, &test_err));
	EXPECT_STR(names_of(found),
			   "00003-a.metadata.json 00005-b.metadata.json snap-7-1-x.avro x-m0.avro");
}

TEST(maintain_data_files)
{
	static const char *const old[] = {OURS("1"), OURS("3"), OURS("4"), OURS("5"), "theirs.parquet"};
	const char *loaded = "/elsewhere/" OURS("4");
	const BfIceTable *t = two_snapshots();
	BfFileSearch s;
	BfNames found;

	REQUIRE(t != NULL);
	s = search_of(t, "1.metadata.json");
	for (size_t i = 0; i < sizeof old / sizeof *old; i++)
		write_at(bf_arena_printf(test_arena(), "data/%s", old[i]), 1);
	write_at("data/" OURS("6"), now_s());
	REQUIRE_OK(bf_search_data_files(&s, (BfNames){0}, &found, &test_err));
	EXPECT_STR(names_of(found), OURS("4") " " OURS("5"));
	REQUIRE_OK(bf_search_exclude_needed(&s, (BfNames){&loaded, 1, 1}, &found, &test_err));
	EXPECT_STR(names_of(found), OURS("5"));

	REQUIRE(remove(t->metadata->snapshots.all[0].manifest_list + strlen("file://")) == 0);
	REQUIRE_OK(bf_search_data_files(&s, (BfNames){0}, &found, &test_err));
	EXPECT(found.n == 0 && s.failures != NULL);
}

TEST(maintain_snapshot_files)
{
	const BfIceTable *t = two_snapshots();
	const char *paths[] = {test_path("data//" OURS("2")), test_path("data/" OURS("4"))};
	BfNames asked = {paths, 2, 2};
	BfIceMetadata after;
	BfNames lost;

	REQUIRE(t != NULL);
	after = *t->metadata;
	after.snapshots = (BfIceSnapshots){.n = 0};
	REQUIRE_OK(bf_files_of_lost_snapshots(test_arena(), t, &after, 0, &lost, &test_err));
	EXPECT_EQ(lost.n, 2 + 2 + 3);
	REQUIRE_OK(bf_files_of_lost_snapshots(test_arena(), t, t->metadata, 0, &lost, &test_err));
	EXPECT_EQ(lost.n, 0);
	REQUIRE_OK(bf_files_exclude_needed(test_arena(), t, 0, &asked, &test_err));
	EXPECT_STR(names_of(asked), OURS("4"));
}

/* ---- jobs ---- */

static BfIceDataFile
logical(int64_t ledger_id, BfRange *entries)
{
	return (BfIceDataFile){.logical = true,
						   .record_count = entries->last + 1 - entries->first,
						   .file_size = 100,
						   .sequence_number = 2,
						   .log = {.ledger_id = ledger_id, .ranges = {1, entries}}};
}

TEST(maintain_inputs_of_log)
{
	BfIceDataFile files[] = {logical(8, &(BfRange){0, 9}), logical(7, &(BfRange){5, 9}),
							 logical(7, &(BfRange){0, 4})};
	const BfInputLedger ledgers[] = {{7, "4-6", "seven"}, {8, NULL, "eight"}};
	const BfIcePlan plan = {.n_files = 3, .files = files};
	BfLogChoice choice = {ledgers, 2, 250};
	const BfIceDataFile *stray;
	BfInputs inputs;

	REQUIRE_OK(bf_inputs_of_log(test_arena(), &plan, &choice, &inputs, &stray, &test_err));
	REQUIRE(stray == NULL && inputs.n == 2);
	EXPECT(inputs.all[0].file == &files[2] && inputs.all[0].ledger == ledgers[0].row);
	EXPECT(inputs.lost == 3);
	EXPECT_EQ(bf_inputs_partition(&inputs, 0), 2);
	choice.n_ledgers = 1;
	REQUIRE_OK(bf_inputs_of_log(test_arena(), &plan, &choice, &inputs, &stray, &test_err));
	EXPECT(stray == &files[0]);
}

TEST(maintain_inputs_of_files)
{
	const BfIceTable *t = two_snapshots();
	BfIceDataFile files[] = {{.path = "/" OURS("1"), .snapshot_id = 2},
							 {.path = "/" OURS("2"), .snapshot_id = 2},
							 {.path = "/theirs", .snapshot_id = 1}};
	const BfIcePlan plan = {.n_files = 3, .files = files};
	static const struct
	{
		bool only_ours;
		int32_t fresh;
		int32_t n;
	} cases[] = {{false, -1, 3}, {false, 2, 3}, {true, -1, 2}, {true, 2, 0}};

	REQUIRE(t != NULL);
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		const BfFileChoice choice = {{BF_REWRITE_ALL, 1000, 0}, cases[i].only_ours, cases[i].fresh};
		BfInputs inputs;

		REQUIRE_OK(
			bf_inputs_of_files(test_arena(), t->metadata, &plan, &choice, &inputs, &test_err));
		EXPECT_EQ(inputs.n, cases[i].n);
	}
}

TEST(maintain_backlog)
{
	const BfIceTable *t = two_snapshots();
	BfIceDataFile files[] = {logical(7, &(BfRange){5, 9}), logical(7, &(BfRange){0, 2})};
	const BfIcePlan plan = {.n_files = 2, .files = files};
	const BfIceExpiry rule = {.max_snapshot_age_ms = 500000, .min_snapshots = 1};
	const int64_t zero = -BF_SERVER_EPOCH_US;
	const BfLogicalFile *oldest;
	BfBacklog b;
	double rows;

	REQUIRE(t != NULL);
	bf_backlog_clear(&b);
	REQUIRE_OK(bf_backlog_add_logical(&b, test_arena(), t->metadata, &plan, &oldest, &test_err));
	EXPECT(oldest == &files[1].log && b.log.rows == 8);
	EXPECT_EQ(b.log.since, zero + 200 * SECOND_US);
	bf_backlog_add_snapshots(&b, t->metadata, &rule, true, zero + 300 * SECOND_US);
	EXPECT(b.history.rows == 0 && b.look_at == zero + 600 * SECOND_US + 1000);
	bf_backlog_add_snapshots(&b, t->metadata, &rule, true, zero + 900 * SECOND_US);
	EXPECT_EQ(b.history.rows, 1);
	EXPECT_EQ(bf_snapshot_rows(&t->metadata->snapshots.all[1]), 7);
	files[0].sequence_number = 1;
	REQUIRE_OK(bf_rows_newer_than(test_arena(), t->metadata, &plan, zero + 150 * SECOND_US, &rows,
								  &test_err));
	EXPECT_EQ(rows, 3);
}

TEST(maintain_late_deletes)
{
	BfIceDataFile files[] = {{.path = "a"}, {.path = "b"}, {.path = "c"}};
	const BfIceDataFile *inputs[] = {&files[0], &files[2]};
	const BfIceDataFile **found;
	BfRows sets[4];
	bool is_superset;

	REQUIRE_OK(bf_late_find_inputs(test_arena(), inputs, 2,
								   &(BfIcePlan){.n_files = 2, .files = files + 1}, &found,
								   &test_err));
	EXPECT(found[0] == NULL && found[1] == &files[2]);
	EXPECT_EQ(bf_file_as_planned(&(BfIceNewFile){.record_count = 3}).first_row_id, -1);
	for (int i = 0; i < 4; i++)
		bf_rows_init(&sets[i], test_arena());
	REQUIRE_OK(bf_rows_add_range(&sets[0], 0, 2, &test_err));
	REQUIRE_OK(bf_rows_add_range(&sets[1], 0, 3, &test_err));
	REQUIRE_OK(bf_late_rows(&sets[1], &sets[0], &sets[2], &is_superset, &test_err));
	EXPECT(is_superset && bf_rows_cardinality(&sets[2]) == 1 && bf_rows_has(&sets[2], 2));
	REQUIRE_OK(bf_late_rows(&sets[0], &sets[1], &sets[3], &is_superset, &test_err));
	EXPECT(!is_superset);
}

TEST(maintain_loaded_files)
{
	const BfIceTable *t = two_snapshots();
	const BfIceLoadedFile f = {{.path = test_path("loaded"), .file_size = 7}, {10, 19}};
	const BfInput input = {.file = &(BfIceDataFile){0}, .ranges = {1, &(BfRange){0, 19}}};
	BfRows deleted;
	bool can;

	REQUIRE(t != NULL);
	REQUIRE_OK(bf_load_can_move(test_arena(), t, 9, 0, &can, &test_err));
	EXPECT(!can);
	REQUIRE_OK(bf_load_can_move(test_arena(), t, 10, 0, &can, &test_err));
	EXPECT(can);
	bf_rows_init(&deleted, test_arena());
	REQUIRE_OK(bf_loaded_file_can_move(test_arena(), t, &input, &deleted, &f, &can, &test_err));
	EXPECT(!can);
	write_at("other", 1);
	REQUIRE_OK(bf_loaded_file_copy(test_arena(), t,
								   &(BfIceNewFile){.path = test_path("other"), .file_size = 7},
								   f.is.path, &test_err));
	for (uint64_t entry = 9; entry <= 10; entry++)
	{
		REQUIRE_OK(bf_rows_add(&deleted, entry, &test_err));
		REQUIRE_OK(bf_loaded_file_can_move(test_arena(), t, &input, &deleted, &f, &can, &test_err));
		EXPECT_EQ(can, entry == 9);
	}
}

TEST(maintain_sweep_time)
{
	const BfSweepRule rule = {600, 9000, 2000 * SECOND_US};
	BfSweepRecord last = {1, "/7-a", 1000 * SECOND_US, "/7-a", 1000 * SECOND_US, BF_TIME_NEVER};

	EXPECT_EQ(bf_sweep_due(&rule, &last, "/7-a"), (1000 + 7 * 86400) * SECOND_US);
	EXPECT_EQ(bf_sweep_due(&rule, &last, "/8-a"), 1600 * SECOND_US);
	EXPECT_EQ(bf_sweep_search_due(&rule, &last, "/8-a"), 4000 * SECOND_US);
	EXPECT_EQ(bf_sweep_due(&rule, &last, "/99-a"), 1600 * SECOND_US);
	last.waiting_since = 0;
	EXPECT_EQ(bf_sweep_due(&rule, &last, "/7-a"), 9000 * SECOND_US);
	last.searched_at = rule.now + 1;
	EXPECT_EQ(bf_sweep_due(&rule, &last, "/7-a"), 0);
}

TEST(maintain_runs)
{
	enum
	{
		INPUTS = 16,
		RUNS = 3 * INPUTS
	};
	const BfIceDataFile file = logical(7, &(BfRange){0, RUNS - 1});
	BfRange ranges[INPUTS][3];
	BfInput all[INPUTS];
	BfInputRun runs[RUNS];
	BfRange room[RUNS];
	int64_t n;

	for (int i = 0; i < INPUTS; i++)
	{
		for (int r = 0; r < 3; r++)
			ranges[i][r] = (BfRange){r * INPUTS + i, r * INPUTS + i};
		all[i] = (BfInput){.file = &file, .ranges = {3, ranges[i]}};
	}
	REQUIRE_OK(
		bf_runs_count(test_arena(), &(BfInputs){.all = all, .n = INPUTS - 1}, &n, &test_err));
	EXPECT_EQ(n, 0);
	REQUIRE_OK(bf_runs_count(test_arena(), &(BfInputs){.all = all, .n = INPUTS}, &n, &test_err));
	REQUIRE(n == RUNS);
	bf_runs_list(&(BfInputs){.all = all, .n = INPUTS}, runs);
	EXPECT(runs[3].input == 1 && bf_runs_compare(&runs[3], &runs[1]) < 0);
	EXPECT_EQ(bf_runs_entries(runs, runs + 3, room).n, 3);
	runs[1] = runs[3];
	EXPECT_EQ(bf_runs_entries(runs, runs + 2, room).n, 1);
}

TEST(maintain_damage_and_traces)
{
	const BfError failed = {.code = BF_ERR_IO, .object = "/live/7/0.log"};
	const BfError gone = {.code = BF_ERR_NOTFOUND, .object = "s3://b/data/" OURS("1")};
	const char *keys[] = {BF_ICE_COVERED};

	EXPECT(bf_ledger_is_damaged("/live/7", false, &failed) &&
		   !bf_ledger_is_damaged("/live/70", false, &failed));
	EXPECT(bf_ledger_is_damaged("s3://b/7", true, &gone) &&
		   !bf_ledger_is_damaged("s3://b/7", false, &gone));
	EXPECT(!bf_has_our_commits(&(BfIceMetadata){0}));
	EXPECT(bf_has_our_commits(&(BfIceMetadata){.properties = {1, keys, keys}}));
}

TEST(maintain_prefetch)
{
	EXPECT(bf_input_prefetch_bytes(-1) == 0 && bf_input_prefetch_bytes(1 << 20) == 1 << 20);
	EXPECT(bf_input_prefetch_bytes(1 << 30) < 1 << 20);
}

TEST(maintain_file_ages)
{
	const int64_t day_us = INT64_C(86400000000);
	const int32_t year_2000 = (int32_t) (BF_SERVER_EPOCH_US / day_us);
	BfColumnStats stats = {.known = true,
						   .has_min = true,
						   .has_max = true,
						   .min = {.type = BF_TYPE(DATE), .v.i32 = year_2000},
						   .max = {.type = BF_TYPE(DATE), .v.i32 = INT32_MAX}};
	BfIceDataFile f = {.stats = &stats};
	BfRetentionFile ages = bf_file_ages(&f, true);

	EXPECT(ages.exact && ages.oldest == day_us - 1);
	EXPECT(ages.newest > BF_RETENTION_FAR / 4 && ages.newest < BF_RETENTION_FAR);
	stats.min = (BfValue){.type = BF_TYPE(TIMESTAMP_NS), .v.i64 = (BF_SERVER_EPOCH_US + 5) * 1000};
	f.logical = true;
	ages = bf_file_ages(&f, false);
	EXPECT(!ages.exact && ages.oldest == 5);
	stats.min.type = BF_TYPE(INT64);
	ages = bf_file_ages(&f, false);
	EXPECT(ages.oldest == -BF_RETENTION_FAR && ages.newest == BF_RETENTION_FAR);
}

TEST(maintain_row_moves)
{
	const int64_t file_rows[] = {75, 35};
	BfMovedWalk w = {.file_rows = file_rows};
	BfRows by_input[2];
	BfRows by_file[2];

	for (int i = 0; i < 2; i++)
	{
		bf_rows_init(&by_input[i], test_arena());
		bf_rows_init(&by_file[i], test_arena());
	}
	REQUIRE_OK(bf_rows_add_range(&by_input[1], 84, 86, &test_err));
	REQUIRE_OK(bf_rows_add(&by_input[1], 120, &test_err));
	REQUIRE_OK(bf_moved_trace(&w, (BfMovedRun){0, 0, 10}, by_input, by_file, &test_err));
	REQUIRE_OK(bf_moved_trace(&w, (BfMovedRun){20, 1, 100}, by_input, by_file, &test_err));
	EXPECT(bf_rows_cardinality(&by_file[0]) == 1 && bf_rows_has(&by_file[0], 74));
	EXPECT(bf_rows_cardinality(&by_file[1]) == 1 && bf_rows_has(&by_file[1], 0));
}

TEST(maintain_warnings_are_alike)
{
	EXPECT(bf_warnings_are_alike("7 rows of \"t1\" at 5", "120 rows of \"t1\" at 66"));
	EXPECT(!bf_warnings_are_alike("7 rows of \"t1\"", "7 rows of \"t2\""));
	EXPECT(!bf_warnings_are_alike("7 rows", "7 rows of a table"));
}

TEST(maintain_late_new_sets)
{
	BfRows *sets;

	REQUIRE_OK(bf_late_new_sets(test_arena(), 0, &sets, &test_err));
	REQUIRE_OK(bf_late_new_sets(test_arena(), 2, &sets, &test_err));
	REQUIRE_OK(bf_rows_add_range(&sets[1], 0, 3, &test_err));
	EXPECT_EQ(bf_rows_cardinality(&sets[0]), 0);
	EXPECT_EQ(bf_rows_cardinality(&sets[1]), 3);
}

TEST(maintain_places_of_rows)
{
	const BfInputRun runs[] = {{7, {2, 3}, 1}, {7, {4, 4}, 0}, {7, {9, 12}, 1}};
	int64_t entries[] = {3, 4, 9};
	const BfBatch batch = {.n_rows = 3, .entry = entries, .first_row = 100};
	BfInput all[] = {{.ledger = NULL}, {.ledger = runs}};
	const BfInputs inputs = {.all = all, .n = 2};
	BfInputRow places[3];

	EXPECT(bf_runs_place_rows(runs, runs + 3, &batch, places) == &runs[2]);
	EXPECT(places[0].input == 1 && places[1].input == 0 && places[2].row == 9);
	bf_input_place_rows(&inputs, &all[0], &batch, places);
	EXPECT(places[2].row == 102 && places[2].input == 0);
	bf_input_place_rows(&inputs, &all[1], &batch, places);
	EXPECT(places[1].row == 4 && places[1].input == 1);
}

/* Notes n rows of the only input, from entry `first` on. */
static void
note_entries(BfFileOrigins *o, int64_t first, int32_t n)
{
	BfInputRow places[200];

	for (int32_t i = 0; i < n; i++)
		places[i] = (BfInputRow){first + i, 0};
	REQUIRE_OK(bf_file_origins_add(o, &(BfBatch){.n_rows = n}, places, &test_err));
}

TEST(maintain_origins_have_the_digests_of_sections)
{
	const int64_t edge = BF_LEDGER_SECTION_ENTRIES;
	BfInput input = {.ledger = &(BfLedgerRow){.id = 7}};
	const BfInputs inputs = {.all = &input, .n = 1};
	const BfScanUnit whole = {.ranges = {1, &(BfRange){edge - 100, edge + 199}}, .rows = 300};
	const BfFileOrigin *found;
	BfScanUnit *sections;
	BfFileOrigins *o;
	BfRows deleted;
	int32_t n;

	bf_rows_init(&deleted, test_arena());
	REQUIRE_OK(bf_rows_add(&deleted, (uint64_t) edge + 70, &test_err));
	REQUIRE_OK(bf_scan_ledger_sections(test_arena(), &whole, edge + 200, true, &deleted, &sections,
									   &n, &test_err));
	REQUIRE(n == 2);

	REQUIRE_OK(bf_file_origins_new(test_arena(), &inputs, 50, &o, &test_err));
	note_entries(o, edge - 100, 170);
	note_entries(o, edge + 71, 129);
	note_entries(o, 2 * edge, 10);	/* too few */
	note_entries(o, 3 * edge, 100); /* in two files */
	note_entries(o, 4 * edge, 60);

	REQUIRE_OK(bf_file_origins_of_file(o, 350, &found, &n, &test_err));
	REQUIRE(n == 2);
	EXPECT(found[1].ledger_id == 7 && found[1].rows.first == 100 && found[1].rows.last == 298);
	for (int i = 0; i < 2; i++)
		EXPECT(memcmp(found[i].digest, sections[i].digest, sizeof found[i].digest) == 0);
	REQUIRE_OK(bf_file_origins_of_file(o, 119, &found, &n, &test_err));
	REQUIRE(n == 1);
	EXPECT(found->entries.first == 4 * edge && found->rows.first == 59 && found->rows.last == 118);
}
