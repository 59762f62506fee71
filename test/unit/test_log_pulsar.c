/*
 * Pulsar's ledgers in every form: what data/pulsar/make.py says they hold, whichever entries are
 * asked for; and damaged anywhere, an error or the same.
 */
#include <fcntl.h>
#include <ftw.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/protobuf.h"
#include "read/readers/broker/pulsar_reader.h"
#include "scan/plan_pulsar.h"
#include "unit/lib/faults.h"
#include "unit/lib/runner.h"
#include "unit/test_pulsar_rows.h"

#define MADE "test/data/pulsar/made/"
#define REAL "test/data/pulsar/real/"
#define HARD "t/ns/hard one"
#define BYTES_MAX ((size_t) 64 << 20)
#define N_FORMS 5

static const char *const forms[N_FORMS] = {MADE "objects", MADE "records", MADE "blocks",
										   MADE "plain", MADE "bookie"};

static BfBuffer *
new_text(void)
{
	BfBuffer *b;

	if (bf_buffer_new(test_arena(), BYTES_MAX, &b, &test_err) != BF_OK)
		abort();
	return b;
}

static BfPulsarWanted
wanted(const char *path, const char *topic, const char *ledgers)
{
	const char **paths = bf_arena_memdup(test_arena(), &path, sizeof path);
	BfRangeSet *set = ledgers != NULL ? bf_arena_alloc(test_arena(), sizeof *set) : NULL;

	if (set != NULL && bf_pulsar_ledger_list(test_arena(), ledgers, set, &test_err) != BF_OK)
		abort();
	return (BfPulsarWanted){paths, 1, topic, set, NULL, NULL};
}

static BfStatus
read_rows(BfPulsarWanted w, int64_t first, RowsDetail detail, BfBuffer *out)
{
	BfArena *a = bf_arena_new(test_host(), "rows", BYTES_MAX);
	BfStatus status;

	out->len = 0;
	bf_error_clear(&test_err);
	status = rows_of_store(a, &w, first, detail, out, &test_err);
	bf_arena_free(a);
	return status;
}

static const char *
copy_of(const char *dir)
{
	const char *to = test_path("copy");

	EXPECT_EQ(
		system(bf_arena_printf(test_arena(), "rm -rf '%s' && cp -r '%s' '%s' && chmod -R u+w '%s'",
							   to, dir, to, to)),
		0);
	return to;
}

TEST(protobuf_fields)
{
	static const uint8_t bytes[] = "\x08\x96\x01\x12\x02hi\x1d"
								   "abcd\x21"
								   "abcdefgh\xfa\x01\x00";
	static const char *const bad[] = {"\x08\x80",
									  "\x12\x03hi",
									  "\x0b",
									  "\x0e",
									  "\x02\x01x",
									  "\x0d"
									  "abc"};
	static const BfProtoField fields[] = {{BF_PROTO_NUMBER(1), 150, {NULL, 0}},
										  {BF_PROTO_BYTES(2), 0, {bytes + 5, 2}},
										  {3 << 3 | 5, 0, {bytes + 8, 4}},
										  {4 << 3 | 1, 0, {bytes + 13, 8}},
										  {BF_PROTO_BYTES(31), 0, {bytes + 24, 0}}};
	BfCursor c = bf_cursor(bytes, sizeof bytes - 1, 0);
	BfProtoField f;

	for (size_t i = 0; i < sizeof fields / sizeof *fields; i++)
	{
		REQUIRE_OK(bf_proto_next(&c, &f, &test_err));
		EXPECT(f.tag == fields[i].tag && f.number == fields[i].number);
		EXPECT(f.bytes.ptr == fields[i].bytes.ptr && f.bytes.len == fields[i].bytes.len);
	}
	EXPECT_EQ(bf_cursor_left(&c), 0);
	for (size_t i = 0; i < sizeof bad / sizeof *bad; i++)
	{
		c = bf_cursor(bad[i], strlen(bad[i]), 0);
		EXPECT_FAIL(bf_proto_next(&c, &f, &test_err), BF_ERR_CORRUPT, -1);
	}
}

TEST(pulsar_rows_in_every_form)
{
	BfBuffer *rows = new_text();
	BfView want;
	const char *text;

	REQUIRE_OK(
		bf_source_read_all(test_arena(), MADE "rows.txt", BYTES_MAX, NULL, &want, &test_err));
	for (int i = 0; i < N_FORMS; i++)
	{
		REQUIRE_OK(read_rows(wanted(forms[i], NULL, NULL), 0, ROWS_BRIEF, rows));
		REQUIRE_OK(bf_text_end(rows, &text, &test_err));
		EXPECT_STR(text, bf_arena_strndup(test_arena(), (const char *) want.ptr, want.len));
	}
}

TEST(pulsar_some_entries_are_those_of_all)
{
	BfBuffer *some = new_text(), *all = new_text();
	BfRange everything = {0, BF_ENTRY_MAX}, ranges[3];

	for (int round = 0; round < test_rounds(1200); round++)
	{
		int form = round % (N_FORMS + 1);
		BfPulsarWanted w = wanted(form < N_FORMS ? forms[form] : REAL, NULL, NULL);
		BfPulsarPart part = {.entries = {1, &everything}, .read_committed = test_random() % 4 > 0};
		BfRangeSet asked;

		REQUIRE_OK(bf_pulsar_store_open(test_arena(), &w, &part.store, &test_err));
		part.ledger = &part.store->ledgers[test_random_below((uint64_t) part.store->n_ledgers)];
		for (int i = 0; i < 3; i++)
		{
			ranges[i].first = (int64_t) test_random_below((uint64_t) part.ledger->end + 1);
			ranges[i].last = ranges[i].first + (int64_t) test_random_below(2);
		}
		REQUIRE_OK(bf_rangeset_make(test_arena(), ranges, 1 + round % 7 % 3, &asked, &test_err));
		all->len = some->len = 0;
		REQUIRE_OK(rows_of_part(test_arena(), &part, &asked, ROWS_ALL, NULL, all, &test_err));
		part.entries = asked;
		REQUIRE_OK(rows_of_part(test_arena(), &part, NULL, ROWS_ALL, NULL, some, &test_err));
		REQUIRE(rows_equal(some, all));
	}
}

TEST(pulsar_rows_behind_their_marker)
{
	BfBuffer *rows = new_text();
	const char *text;

	REQUIRE_OK(read_rows(wanted(MADE "odd", NULL, "44"), 0, ROWS_BRIEF, rows));
	REQUIRE_OK(bf_text_end(rows, &text, &test_err));
	EXPECT_STR(text, "44:0:-1 NULL in time {} -1\n");
}

TEST(pulsar_chunks_far_apart)
{
	BfBuffer *rows = new_text(), *want = new_text();

	for (int p = 0; p < 40; p++)
		REQUIRE_OK(
			bf_buffer_printf(want, &test_err, "50:%d:-1 NULL %d%d%d {} -1\n", 80 + p, p, p, p));
	REQUIRE_OK(read_rows(wanted(MADE "far", NULL, NULL), 0, ROWS_BRIEF, rows));
	EXPECT(rows_equal(rows, want));
}

TEST(pulsar_indexes_are_used)
{
	for (int i = 0; i < N_FORMS; i++)
	{
		BfPulsarWanted w = wanted(forms[i], NULL, "10");
		BfRange one = {6, 6};
		BfPulsarPart part = {.entries = {1, &one}};
		BfLogCounters n = {0};

		REQUIRE_OK(bf_pulsar_store_open(test_arena(), &w, &part.store, &test_err));
		part.ledger = part.store->ledgers;
		REQUIRE_OK(rows_of_part(test_arena(), &part, NULL, ROWS_ALL, &n, new_text(), &test_err));
		EXPECT(n.batches_read == 1 && n.batches_skipped <= 3 && n.index.probes > 0);
	}
}

TEST(pulsar_topics_and_lists)
{
	static const struct
	{
		int form;
		const char *topic, *ledgers;
		BfStatus status;
		int n;
	} cases[] = {{0, HARD, NULL, BF_OK, 4},
				 {1, "persistent://" HARD "-partition-1", NULL, BF_OK, 3},
				 {0, "t/ns/persistent/hard+one-partition-0", NULL, BF_OK, 1},
				 {0, "hard one", NULL, BF_OK, 0},
				 {0, NULL, " 30,9 , 10,9", BF_OK, 3},
				 {0, NULL, "9,10,11", BF_ERR_NOTFOUND, 0},
				 {0, NULL, "8,9", BF_ERR_NOTFOUND, 0},
				 {0, HARD "-partition-1", "10,20", BF_ERR_VALUE, 0},
				 {4, HARD, NULL, BF_ERR_VALUE, 0},
				 {4, HARD, "9,10,30", BF_OK, 3},
				 {4, NULL, "3", BF_ERR_NOTFOUND, 0}};
	static const char *const no_lists[] = {
		"", "1,", ",1", "1 2", "-1", "1-3", "9223372036854775807"};
	BfRangeSet set;

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		BfPulsarWanted w = wanted(forms[cases[i].form], cases[i].topic, cases[i].ledgers);
		const BfPulsarStore *s;
		BfStatus status = bf_pulsar_store_open(test_arena(), &w, &s, &test_err);

		EXPECT_EQ(status, cases[i].status);
		EXPECT_EQ(status == BF_OK ? s->n_ledgers : 0, cases[i].n);
	}
	for (size_t i = 0; i < sizeof no_lists / sizeof *no_lists; i++)
		EXPECT_FAIL(bf_pulsar_ledger_list(test_arena(), no_lists[i], &set, &test_err), BF_ERR_VALUE,
					-1);
}

TEST(pulsar_refused)
{
	BfBuffer *rows = new_text();

	EXPECT_FAIL(read_rows(wanted(MADE "odd", NULL, "40"), 0, ROWS_ALL, rows), BF_ERR_UNSUPPORTED,
				171);
	EXPECT(strstr(test_err.text, "entry 40:1: it is encrypted") != NULL);
	EXPECT_FAIL(read_rows(wanted(MADE "odd", NULL, "41"), 0, ROWS_ALL, rows), BF_ERR_UNSUPPORTED,
				128);
	EXPECT_FAIL(read_rows(wanted(MADE "odd", NULL, "43"), 0, ROWS_ALL, rows), BF_ERR_CORRUPT, -1);
	EXPECT_FAIL(read_rows(wanted(MADE "streamed", NULL, NULL), 0, ROWS_ALL, rows),
				BF_ERR_UNSUPPORTED, -1);
}

TEST(pulsar_missing_files)
{
	static const char *const losses[][2] = {
		{MADE "objects", "copy/0000005a-0000-4000-8000-000000000000-ledger-9"},
		{MADE "objects", "copy/0000005a-0000-4000-8000-000000000000-ledger-9-index"},
		{MADE "records", "copy/10-00000001-0000-4000-8000-000000000000/data"},
		{MADE "bookie", "copy/9.log"},
		{MADE "bookie", "copy/a.log"}};
	BfBuffer *rows = new_text();

	for (size_t i = 0; i < sizeof losses / sizeof *losses; i++)
	{
		const char *dir = copy_of(losses[i][0]);

		REQUIRE(unlink(test_path(losses[i][1])) == 0);
		EXPECT(read_rows(wanted(dir, NULL, NULL), 0, ROWS_ALL, rows) != BF_OK);
	}
	/* Whoever names one log wants what it has. */
	REQUIRE_OK(read_rows(wanted(MADE "bookie/9.log", NULL, "9"), 0, ROWS_ALL, rows));
}

TEST(pulsar_unfinished_offload_gives_way_to_entry_logs)
{
	const char *paths[] = {MADE "records/10-00000000-0000-4000-8000-000000000000", MADE "bookie",
						   MADE "blocks/9-00000001-0000-4000-8000-000000000000/"};
	BfPulsarWanted w = {.paths = paths, .n_paths = 3};
	const BfPulsarStore *s;

	REQUIRE_OK(bf_pulsar_store_open(test_arena(), &w, &s, &test_err));
	EXPECT(s->ledgers[0].form == BF_PULSAR_MAP_FILE && s->ledgers[1].form == BF_PULSAR_ENTRY_LOGS);
	EXPECT_STR(bf_pulsar_text(s, s->ledgers[1].topic), "persistent://" HARD);
}

TEST(pulsar_entry_logs_are_scanned_once)
{
	static BfLru lru;
	BfPulsarWanted w = wanted(copy_of(MADE "bookie"), NULL, NULL);
	BfBuffer *before = new_text(), *after = new_text();
	int64_t reads[2];
	TestHost h;

	test_host_init(&h);
	h.clock_us = INT64_MAX / 2; /* so that files have settled */
	bf_lru_init(&lru, &h.host, BYTES_MAX, NULL);
	w.scanned = &lru;
	for (int i = 0; i < 2; i++)
	{
		BfArena *a = bf_arena_new(&h.host, "rows", BYTES_MAX);

		h.calls[TEST_FAULT_READ] = 0;
		EXPECT_EQ(rows_of_store(a, &w, 0, ROWS_ALL, i == 0 ? before : after, &test_err), BF_OK);
		reads[i] = h.calls[TEST_FAULT_READ];
		bf_arena_free(a);
	}
	EXPECT(lru.n == 3 && reads[1] < reads[0] && rows_equal(before, after));
	/* A log that has changed is scanned again. */
	EXPECT_EQ(truncate(test_path("copy/b.log"), 1024), 0);
	EXPECT_EQ(read_rows(w, 0, ROWS_ALL, after), BF_OK);
	EXPECT(after->len < before->len);
	bf_lru_clear(&lru);
}

/* ---- damage ---- */

static struct
{
	BfPulsarWanted wanted;
	RowsDetail detail;
	int64_t first[2]; /* one scan is of all, one needs indexes */
	BfBuffer *whole[2];
	BfBuffer *rows;
	int64_t places; /* in a file, at most */
	int64_t errors;
} damage;

static void
expect_error_or_same(const char *path, const char *what, int64_t at)
{
	for (int i = 0; i < 2; i++)
		if (read_rows(damage.wanted, damage.first[i], damage.detail, damage.rows) != BF_OK)
			damage.errors++;
		else if (!rows_equal(damage.rows, damage.whole[i]))
			test_fail(__FILE__, __LINE__, "%s %s at %lld gives other rows", path, what,
					  (long long) at);
}

static int
damage_file(const char *path, const struct stat *st, int type, struct FTW *where)
{
	int64_t step = st->st_size / damage.places + 1;
	uint8_t map_pos[8] = {0};
	BfView bytes;
	int fd;

	(void) where;
	if (type != FTW_F || strstr(path, ".crc") != NULL || strstr(path, ".json") != NULL ||
		bf_source_read_all(test_arena(), path, BYTES_MAX, NULL, &bytes, &test_err) != BF_OK)
		return 0;
	fd = open(path, O_WRONLY);
	for (int64_t from = 0; from < bytes.len && !test_failed(); from += step)
	{
		int64_t at = (from + (int64_t) test_random_below((uint64_t) step)) % bytes.len;
		uint8_t byte = bytes.ptr[at] ^ (uint8_t) (1 << test_random_below(8));
		/* Nothing tells a log that is being written from one that was cut. */
		bool open_log = strstr(path, ".log") != NULL &&
						(bytes.len < 16 || at == 0 || memcmp(bytes.ptr + 8, map_pos, 8) == 0);

		EXPECT_EQ(pwrite(fd, &byte, 1, at), 1);
		expect_error_or_same(path, "changed", at);
		if (!open_log && test_random_below(8) == 0)
		{
			EXPECT_EQ(ftruncate(fd, at), 0);
			expect_error_or_same(path, "cut", at);
		}
		EXPECT_EQ(pwrite(fd, bytes.ptr + at, bytes.len - (size_t) at, at), bytes.len - at);
	}
	close(fd);
	return 0;
}

static void
damage_all(const char *dir, const char *topic, const char *ledgers, RowsDetail detail,
		   int64_t first, int places)
{
	const char *copy = copy_of(dir);

	damage.wanted = wanted(copy, topic, ledgers);
	damage.detail = detail;
	damage.first[1] = first;
	damage.places = test_rounds(places);
	damage.errors = 0;
	damage.rows = new_text();
	for (int i = 0; i < 2; i++)
		REQUIRE_OK(read_rows(damage.wanted, damage.first[i], detail, damage.whole[i] = new_text()));
	EXPECT_EQ(nftw(copy, damage_file, 8, FTW_PHYS), 0);
	EXPECT(damage.errors > 0);
}

/* Where they are not compressed, the topic's name and what the broker adds have no checksum; nor
 * has the entry of an old client, in ledger 20. */
TEST(pulsar_damaged_objects)
{
	damage_all(MADE "objects", HARD "-partition-1", "9,10,30", ROWS_CHECKSUMMED, 5, 2000);
}

TEST(pulsar_damaged_map_files)
{
	damage_all(MADE "plain", HARD "-partition-1", "9,10,30", ROWS_CHECKSUMMED, 5, 150);
	damage_all(MADE "records", NULL, NULL, ROWS_ALL, 5, 150);
	damage_all(MADE "blocks", NULL, NULL, ROWS_ALL, 5, 150);
}

TEST(pulsar_damaged_entry_logs)
{
	damage_all(MADE "bookie", NULL, NULL, ROWS_ALL, 5, 2000);
}

TEST(pulsar_damaged_corpus)
{
	const char *base;

	if (test_corpus() == NULL)
	{
		test_skip("no corpus");
		return;
	}
	base = bf_arena_printf(test_arena(), "%s/logs/pulsar-3.0", test_corpus());
	damage_all(bf_arena_printf(test_arena(), "%s/mem/offload", base), NULL, NULL, ROWS_CHECKSUMMED,
			   280, 12);
	damage_all(bf_arena_printf(test_arena(), "%s/fs/offload", base), NULL, NULL, ROWS_ALL, 280, 12);
	damage_all(bf_arena_printf(test_arena(), "%s/fs/bookie", base), NULL, NULL, ROWS_ALL, 280, 200);
}

/* ---- as a scan does it ---- */

static BfStatus
scan(BfArena *a, const char *path, const BfPred *pred, int64_t *rows)
{
	BfPulsarWanted w = {.paths = &path, .n_paths = 1};
	BfScanList l = {.tiers = bf_scan_pulsar_tiers,
					.n_fields = BF_PULSAR_COLUMNS,
					.field_stats = bf_scan_pulsar_stats,
					.pred = pred,
					.how = BF_SCAN_CUT,
					.piece_rows = 6,
					.arena = a};
	const int32_t fields[] = {BF_PULSAR_VALUE, BF_PULSAR_PROPERTIES};
	BfProjection projection = {&bf_pulsar_schema, fields, 2, true};
	BfScanPins pins = {0};
	BfLogCounters counters = {0};
	BfPulsarPart part = {.read_committed = true};

	*rows = 0;
	BF_TRY(bf_pulsar_store_open(a, &w, &part.store, &test_err));
	BF_TRY(bf_scan_pin_pulsar(a, part.store, &pins, &test_err));
	BF_TRY(bf_scan_plan_pulsar(&l, &pins, &test_err));
	for (const BfScanUnit *u = l.units; l.n_units > 0 && u < l.units + l.n_units; u++)
	{
		BfArenaMark mark = bf_arena_mark(a);
		const BfBatch *b;
		BfReader *r;

		part.ledger = &part.store->ledgers[u->source - pins.sources];
		part.entries = u->ranges;
		BF_TRY(bf_exec_pulsar_reader(a, &part, &projection, false, &counters, &r, &test_err));
		do
		{
			BF_TRY(r->next(r, &b, &test_err));
			*rows += b != NULL ? b->n_rows : 0;
		} while (b != NULL);
		bf_arena_rewind(a, mark);
	}
	return BF_OK;
}

TEST(pulsar_last_entry_is_not_believed)
{
	const char *dir = copy_of(MADE "objects");
	BfValue four = {.type = BF_TYPE(INT64), .v.i64 = 4};
	BfPred pred = {BF_PRED_EQ, BF_PULSAR_ENTRY, 1, &four, 0, NULL, false};
	int fd = open(test_path("copy/0000005a-0000-4000-8000-000000000000-ledger-9-index"), O_RDWR);
	uint8_t field[2];
	int64_t rows;

	EXPECT_EQ(scan(test_arena(), dir, &pred, &rows), BF_OK);
	EXPECT_EQ(rows, 3);
	EXPECT(pread(fd, field, 2, 39) == 2 && field[0] == BF_PROTO_NUMBER(4) && field[1] == 9);
	EXPECT_EQ(pwrite(fd, "\1", 1, 40), 1);
	close(fd);
	four.v.i64 = 3;
	EXPECT_FAIL(scan(test_arena(), dir, &pred, &rows), BF_ERR_CORRUPT, -1);
}

TEST(pulsar_pointers_are_hints)
{
	const char *dir = copy_of(MADE "objects");
	BfBuffer *before = new_text(), *after = new_text();
	int fd = open(test_path("copy/0000005a-0000-4000-8000-000000000000-ledger-9-index"), O_RDWR);
	off_t size = lseek(fd, 0, SEEK_END);

	EXPECT_EQ(read_rows(wanted(dir, NULL, NULL), 4, ROWS_ALL, before), BF_OK);
	for (off_t at = size - 100; at < size; at++)
	{
		uint8_t byte, other;

		EXPECT_EQ(pread(fd, &byte, 1, at), 1);
		other = byte ^ 0x81;
		EXPECT_EQ(pwrite(fd, &other, 1, at), 1);
		EXPECT_EQ(read_rows(wanted(dir, NULL, NULL), 4, ROWS_ALL, after), BF_OK);
		EXPECT(rows_equal(before, after));
		EXPECT_EQ(pwrite(fd, &byte, 1, at), 1);
	}
	close(fd);
}

static const char *faulty_form;

static BfStatus
scan_with(const BfHost *host)
{
	BfArena *a = bf_arena_new(host, "scan", BYTES_MAX);
	int64_t rows = 0;
	BfStatus status = a != NULL ? scan(a, faulty_form, NULL, &rows) : BF_ERR_NOMEM;

	EXPECT(status != BF_OK || rows == 15);
	bf_arena_free(a);
	return status;
}

TEST(pulsar_every_fault)
{
	for (int i = 0; i < N_FORMS; i += 2)
	{
		faulty_form = forms[i];
		test_every_fault(scan_with, false);
	}
}
