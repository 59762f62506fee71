/* Checks find what is damaged and nothing else, and recovery asks when a commit is in doubt. */
#include "lake/inspect/lake.h"

#include "iceberg/commit/internal.h"
#include "lake/inspect/contents.h"
#include "lake/inspect/ledger.h"
#include "lake/inspect/metadata_files.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"
#include "unit/test_iceberg_make.h"

static MakeFile
file(const char *name, int64_t rows)
{
	const bool is_logical = bf_is_logical_path(name);

	return (MakeFile){.status = BF_ICE_ADDED,
					  .path = is_logical ? name : test_path(name),
					  .format = is_logical ? "LOG" : NULL,
					  .sequence = 5,
					  .rows = rows,
					  .size = 7};
}

/* Main has entries 0 and 1 of ledger 9 as Parquet. */
static BfIceTable *
table_of(int32_t n, MakeFile *files)
{
	MakeManifest m = {
		.name = "main", .sequence = 5, .snapshot_id = 1, .n_files = n, .files = files};
	MakeManifest *list[] = {&m};
	MakeSnapshot snapshot = {1, 0, 5, 5, 0, ",\"" BF_ICE_COVERED_PARQUET "\":\"9:0-1\"", 1, list};
	MakeTable t = {
		.version = 2,
		.schemas = "[{\"schema-id\":0,\"fields\":[{\"id\":1,\"name\":\"n\",\"type\":\"long\"}]}]",
		.specs = "[{\"spec-id\":0,\"fields\":[]}]",
		.refs = "{\"main\":{\"snapshot-id\":1,\"type\":\"branch\"}}",
		.current = 1,
		.n_snapshots = 1,
		.snapshots = &snapshot};

	return make_table(&t);
}

static void
write_file(const char *name, const char *bytes)
{
	FILE *f = fopen(test_path(name), "w");

	REQUIRE(f != NULL);
	EXPECT(fputs(bytes, f) >= 0 && fclose(f) == 0);
}

TEST(inspect_lake)
{
	MakeFile files[] = {file("whole", 1),
						file("short", 1),
						file("missing", 1),
						file("bifang://d/t/7_0-4.log", 5),
						file("bifang://d/t/7_4-6.log", 3),
						file("bifang://d/t/8_0-0.log", 1),
						file("bifang://d/t/9_0-1.log", 2)};
	BfLakeCheck c = {.table = table_of(7, files),
					 .ledgers = &(BfLedgerExtent){7, 6},
					 .n_ledgers = 1,
					 .findings.arena = test_arena()};
	const char *all = "";

	write_file("whole", "1234567");
	write_file("short", "123");
	REQUIRE_OK(bf_arena_child(test_arena(), "scratch", 1 << 20, &c.scratch, &test_err));
	REQUIRE_OK(bf_inspect_lake(&c, &test_err));
	REQUIRE_OK(bf_inspect_private_branch(&c, &test_err));
	for (const BfFinding *f = c.findings.first; f != NULL; f = f->next)
		all = bf_arena_printf(test_arena(), "%s%s %.*s;", all, f->subject,
							  (int) strcspn(f->text, ":"), f->text);
	EXPECT_STR(all, "data file lost;data file lost;ledger 8 dangling;ledger 7 overlap;ledger 7 "
					"beyond;ledger 8 dangling;");
}

TEST(inspect_contents)
{
	MakeFile files[] = {file("a", 10), file("b", 5), file("bifang://d/t/9_0-3.log", 4)};
	const BfIceTable *t = table_of(3, files);
	const BfCoverage lost = {.n = 1, .items = &(struct BfCoverageItem){9, {1, &(BfRange){5, 5}}}};
	BfPartitionTotal *totals;
	BfRangeSet entries;
	BfIcePlan *plan;
	int32_t n;

	REQUIRE_OK(bf_ice_plan(test_arena(), t, NULL, &plan, &test_err));
	REQUIRE_OK(bf_inspect_live_entries(test_arena(), plan, &lost, 9, 8, &entries, &test_err));
	EXPECT_STR(bf_arena_strdup(test_arena(), bf_ranges_text(&entries).text), "4-4, 6-7");
	REQUIRE_OK(bf_inspect_partitions(test_arena(), t->metadata, plan, (BfHiddenFields){0}, &totals,
									 &n, &test_err));
	EXPECT(n == 1 && totals->text == NULL && totals->files == 3 && totals->bytes == 21);
	EXPECT(bf_inspect_is_on_main(t->metadata, 1) && !bf_inspect_is_on_main(t->metadata, 2));
	EXPECT(bf_inspect_is_counter("added-records") && !bf_inspect_is_counter("partitions.a=1"));
}

TEST(inspect_ledger)
{
	const BfView values[] = {{(const uint8_t *) "a", 1}, {(const uint8_t *) "b", 1}};
	BfStoredLedger l = {.place = BF_LEDGER_LIVE,
						.file = bf_file_ref(NULL, test_dir()),
						.files_entry = 4,
						.end_entry = 4};
	const BfRangeSet all = {1, &(BfRange){0, 3}};
	const char *problem;
	BfLedgerWriter *w;
	BfLedgerEnd end;
	int64_t intact_end;

	REQUIRE_OK(
		bf_ledger_writer_open(test_arena(), test_dir(), (BfLedgerEnd){0}, NULL, &w, &test_err));
	for (int i = 0; i < 2; i++)
		REQUIRE_OK(bf_ledger_append(w, values, 2, 1, &test_err));
	REQUIRE_OK(bf_ledger_writer_sync(w, &test_err));
	REQUIRE_OK(bf_inspect_end(test_arena(), test_dir(), &end, &test_err));
	EXPECT(end.entry == 4 && end.position == bf_ledger_writer_end(w).position);
	REQUIRE_OK(bf_inspect_tail(test_arena(), &l, 0, &intact_end, &test_err));
	EXPECT_EQ(intact_end, 4);
	l.end_position = end.position + 1;
	REQUIRE_OK(bf_inspect_batches(test_arena(), &l, &all, &problem, &test_err));
	EXPECT(problem != NULL && strstr(problem, "ends at byte") == problem);
	l.end_position = end.position;
	REQUIRE_OK(bf_inspect_batches(test_arena(), &l, &all, &problem, &test_err));
	EXPECT(problem != NULL && strstr(problem, BF_LEDGER_SCHEMA_FILE) != NULL);
}

/* The file that counts, with a question mark if that is in doubt. */
static const char *
choice(int32_t n, const char *chosen, const char *committed, bool is_final)
{
	static const char *const names[] = {"snap.avro", "v0.metadata.json", "00002-b.metadata.json.gz",
										"v1.metadata.json"};
	const char *name, *question;

	if (bf_choose_metadata_file(test_arena(),
								&(BfMetadataFiles){names, n, chosen, committed, is_final}, &name,
								&question, &test_err) != BF_OK)
		return "failed";
	return name == NULL ? "none"
						: bf_arena_printf(test_arena(), "%s%s", name, question != NULL ? "?" : "");
}

TEST(inspect_metadata_files)
{
	EXPECT_STR(choice(1, "", "", false), "none");
	EXPECT_STR(choice(2, "", "", false), "v0.metadata.json");
	EXPECT_STR(choice(4, "", "", false), "00002-b.metadata.json.gz?");
	EXPECT_STR(choice(4, "", "00002-b.metadata.json.gz", false), "00002-b.metadata.json.gz");
	EXPECT_STR(choice(4, "", "v1.metadata.json", false), "00002-b.metadata.json.gz?");
	EXPECT_STR(choice(4, "", "v1.metadata.json", true), "v1.metadata.json");
	EXPECT_STR(choice(4, "v0.metadata.json", "v1.metadata.json", true), "v0.metadata.json");
}
