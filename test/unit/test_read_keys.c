/* Key indexes of segments and offload files: what a look-up reads, and that it never misses a row,
 * whatever has become of the index. */
#include "unit/lib/faults.h"
#include "unit/lib/runner.h"

#include <stdlib.h>

#include "read/readers/ledger_keys.h"
#include "read/readers/ledger_reader.h"
#include "lake/write/ledger_append.h"
#include "lake/write/offload_rows.h"
#include "log/ledger/keys_internal.h"

#define KEY_ID 7
#define KEY_INDEX "ledger/00000000000000000000.keyindex"

static BfField written = {.id = KEY_ID, .name = "k", .type = {.kind = BF_KIND_INT32}};
static BfField widened = {.id = KEY_ID, .name = "k", .type = {.kind = BF_KIND_INT64}};
static const BfSchema ledger_schema = {.schema_id = 1, .n_fields = 1, .fields = &written};
static const BfSchema table = {.schema_id = 2, .n_fields = 1, .fields = &widened};

/* Key 0 is NULL. */
static struct
{
	const char *dir;
	BfLedgerWriter *writer;
	int32_t keys[1100000];
	int64_t n;
} ledger;

static void
check(BfStatus status)
{
	if (status != BF_OK)
		test_fail(__FILE__, __LINE__, "%s: %s", test_err.object, test_err.text);
}

static void
begin_ledger(int64_t segment_bytes)
{
	const BfLedgerOptions options = {.segment_bytes_max = segment_bytes};

	ledger.dir = test_path("ledger");
	ledger.n = 0;
	check(bf_ledger_writer_open(test_arena(), ledger.dir, (BfLedgerEnd){0, 0, 0}, &options,
								&ledger.writer, &test_err));
	check(bf_exec_ledger_create(test_arena(), ledger.dir, &ledger_schema, &test_err));
}

/* Keys from `least` on, one of `kinds` each. All batches have the same time. */
static void
append(int64_t n, int32_t least, int32_t kinds)
{
	static uint8_t bytes[BF_BATCH_ROWS][11];
	static BfView rows[BF_BATCH_ROWS];

	for (int32_t in_batch; n > 0; n -= in_batch)
	{
		in_batch = n < BF_BATCH_ROWS ? (int32_t) n : BF_BATCH_ROWS;
		for (int32_t i = 0; i < in_batch; i++)
		{
			int32_t key = least + (int32_t) test_random_below((uint64_t) kinds);

			ledger.keys[ledger.n++] = key;
			bytes[i][0] = key != 0 ? 2 : 0;
			rows[i] = (BfView){bytes[i], 1};
			if (key != 0)
				rows[i].len += (uint32_t) bf_put_uvarint(bytes[i] + 1, bf_zigzag(key));
		}
		check(bf_ledger_append(ledger.writer, rows, in_batch, 1000, &test_err));
	}
}

static BfStatus
index_with(const BfHost *host)
{
	BfArena *a = bf_arena_new(host, "index", (size_t) 1 << 30);
	BfStatus status = a != NULL
						  ? bf_exec_index_keys(a, ledger.dir, NULL, ledger.n, KEY_ID, &test_err)
						  : BF_ERR_NOMEM;

	bf_arena_free(a);
	return status;
}

static void
index_ledger(void)
{
	check(index_with(test_host()));
}

static const char *
offload(void)
{
	const char *path = test_path("l.bfo");
	BfOffloadRows rows;
	const char *json;

	check(bf_exec_ledger_schema_text(test_arena(), &ledger_schema, &json, &test_err));
	check(bf_exec_offload_rows(test_arena(), json, KEY_ID, &rows, &test_err));
	check(bf_offload_write_shown(test_arena(), ledger.dir, NULL, ledger.n, json, &rows, NULL, path,
								 NULL, &test_err));
	return path;
}

static BfLogCounters counted;

/* Unless it fails, all rows with the key come. */
static BfStatus
look_with(const BfHost *host, const char *path, int32_t key)
{
	BfArena *a = bf_arena_new(host, "look", (size_t) 1 << 30);
	BfValue value = {.type = BF_TYPE(INT64), .v.i64 = key};
	const BfPred pred = {BF_PRED_EQ, 0, 1, &value, 0, NULL, false};
	const BfLedgerWhere where = {.pred = &pred, .key_id = KEY_ID, .keys_only = true};
	const BfProjection projection = {&table, (const int32_t[]){0}, 1, true};
	const BfRangeSet all = {1, &(BfRange){0, ledger.n - 1}};
	const BfBatch *b = NULL;
	int64_t missing = 0;
	BfReader *r;
	BfStatus status;

	if (a == NULL)
		return BF_ERR_NOMEM;
	counted = (BfLogCounters){0};
	status = bf_exec_ledger_reader_where(a, path == ledger.dir ? BF_LEDGER_LIVE : BF_LEDGER_OFFLOAD,
										 bf_file_ref(NULL, path), NULL, &all, &projection, &where,
										 NULL, &counted, &r, &test_err);
	while (status == BF_OK && (status = r->next(r, &b, &test_err)) == BF_OK && b != NULL)
		for (int32_t i = 0; i < b->n_rows; i++)
			missing -= ledger.keys[b->entry[i]] == key;
	for (int64_t i = 0; i < ledger.n; i++)
		missing += ledger.keys[i] == key;
	if (status == BF_OK)
		EXPECT_EQ(missing, 0);
	bf_arena_free(a);
	return status;
}

/* How many entries that took. */
static int64_t
look(const char *path, int32_t key)
{
	check(look_with(test_host(), path, key));
	return counted.entries_decoded;
}

static BfView
bytes_of(const char *path)
{
	BfView bytes = {NULL, 0};

	check(bf_source_read_all(test_arena(), path, 1 << 26, NULL, &bytes, &test_err));
	return bytes;
}

static void
put_file(const char *path, BfView bytes)
{
	FILE *f = fopen(path, "wb");

	REQUIRE(f != NULL);
	EXPECT_EQ(fwrite(bytes.ptr, 1, bytes.len, f), bytes.len);
	fclose(f);
}

static void
flip(const char *path, long at)
{
	FILE *f = fopen(path, "r+b");
	int c;

	REQUIRE(f != NULL && fseek(f, at, SEEK_SET) == 0 && (c = fgetc(f)) != EOF);
	EXPECT(fseek(f, at, SEEK_SET) == 0 && fputc(c ^ 1 << at % 8, f) != EOF);
	fclose(f);
}

/* Files that were written say so for good. */
TEST(keys_have_their_hashes)
{
	BfValue value = {.type = BF_TYPE(INT64)};
	const BfPred pred = {BF_PRED_EQ, 0, 1, &value, 0, NULL, false};
	BfField date = {.id = KEY_ID, .type = BF_TYPE(DATE)},
			time = {.id = KEY_ID, .type = BF_TYPE(TIMESTAMP)};
	const BfKeyLookup *l;

	REQUIRE_OK(
		bf_exec_key_lookup(test_arena(), &pred, &table, &ledger_schema, KEY_ID, &l, &test_err));
	REQUIRE(l != NULL && l->n == 1);
	EXPECT_EQ(l->hashes[0], 0x34c96ac);
	value.type = time.type;
	REQUIRE_OK(bf_exec_key_lookup(test_arena(), &pred, &(BfSchema){2, 1, &time},
								  &(BfSchema){1, 1, &date}, KEY_ID, &l, &test_err));
	EXPECT(l == NULL);
	EXPECT(!bf_exec_can_be_key(BF_TYPE(FLOAT64)));
}

TEST(keys_are_found_in_few_pages)
{
	const char *paths[2];

	begin_ledger(0);
	append(BFI_KEY_RUN_ENTRIES_MAX + 20000, 1, INT32_MAX - 1);
	index_ledger();
	paths[0] = ledger.dir;
	paths[1] = offload();
	for (int i = 0; i < 12; i++)
	{
		int64_t entry =
			i < 4 ? (ledger.n - 1) * (i / 2) : (int64_t) test_random_below((uint64_t) ledger.n);

		EXPECT(look(paths[i % 2], ledger.keys[entry]) <= 3);
		EXPECT_EQ(counted.index.probes > 0 && counted.index.pages <= 12, true);
	}
}

/* Keys that fill pages, NULLs, segments, and runs that take in others. */
TEST(keys_of_a_growing_ledger)
{
	const char *path;

	begin_ledger(150000);
	for (int round = 0; round < 150; round++)
	{
		append(1 + (int64_t) test_random_below(round % 10 == 0 ? 5000 : 50), -5,
			   round % 3 == 0 ? 10 : 5000);
		if (round % 7 != 0)
			index_ledger();
		(void) look(ledger.dir, 1 + (int32_t) test_random_below(8));
	}
	index_ledger();
	path = offload();
	for (int32_t key = 1; key < 40; key++)
		EXPECT(look(ledger.dir, key) < (key < 5 ? ledger.n : 40) && look(path, key) < ledger.n / 8);
}

TEST(keys_stay_in_few_runs)
{
	begin_ledger(0);
	for (int round = 0; round < 300; round++)
	{
		append(10, 1, 1000000);
		index_ledger();
	}
	EXPECT_EQ(look(ledger.dir, -1), 0);
	EXPECT(counted.index.probes <= 21);
	EXPECT_EQ(look(ledger.dir, ledger.keys[5]), 1);
}

TEST(keys_with_each_byte_damaged)
{
	const char *index = test_path(KEY_INDEX);
	const char *path;
	BfView good;

	begin_ledger(0);
	append(700, 1, 100000);
	index_ledger();
	append(20, 1, 100000);
	index_ledger();
	good = bytes_of(index);
	for (uint32_t at = 0; at < good.len; at += (uint32_t) test_stride())
	{
		flip(index, at);
		(void) look(ledger.dir, ledger.keys[at % ledger.n]);
		flip(index, at);
	}
	for (uint32_t n = 0; n < good.len; n += 1 + n % 17)
	{
		put_file(index, (BfView){good.ptr, n});
		(void) look(ledger.dir, ledger.keys[n % ledger.n]);
	}
	path = offload();
	for (uint32_t at = 0, n = bytes_of(path).len; at < n; at += (uint32_t) test_stride())
	{
		BfStatus status;

		flip(path, at);
		status = look_with(test_host(), path, ledger.keys[at % ledger.n]);
		EXPECT(status == BF_OK || status == BF_ERR_CORRUPT || status == BF_ERR_UNSUPPORTED);
		flip(path, at);
	}
}

/* Each of them sound by itself. */
TEST(keys_with_pages_in_the_wrong_place)
{
	const char *index = test_path(KEY_INDEX);
	uint8_t page[BF_INDEX_PAGE_BYTES];
	uint8_t *last;
	BfView bytes;

	begin_ledger(0);
	append(2 * BFI_KEY_PAGE_SLOTS, 1, 100000);
	index_ledger();
	bytes = bytes_of(index);
	last = (uint8_t *) (uintptr_t) bytes.ptr + bytes.len - sizeof page;
	memcpy(page, last, sizeof page);
	memcpy(last, last - sizeof page, sizeof page);
	memcpy(last - sizeof page, page, sizeof page);
	put_file(index, bytes);
	EXPECT_EQ(look(ledger.dir, ledger.keys[0]), ledger.n);
	/* The run that takes its place is made of the log. */
	append(8 * ledger.n, 1, 100000);
	index_ledger();
	EXPECT(look(ledger.dir, ledger.keys[0]) < 5);
}

static void
go_back(BfLedgerEnd end)
{
	check(bf_ledger_writer_rewind(ledger.writer, end, &test_err));
	ledger.n = end.entry;
}

TEST(keys_of_entries_that_were_cut)
{
	const char *index = test_path(KEY_INDEX);
	BfLedgerEnd end;
	BfView stale;

	begin_ledger(0);
	append(1000, 1, 50);
	index_ledger();
	end = bf_ledger_writer_end(ledger.writer);
	append(10, 100, 1);
	append(10, 102, 1);
	index_ledger();
	stale = bytes_of(index);
	/* The last batch comes again, byte for byte. */
	go_back(end);
	append(10, 101, 1);
	append(10, 102, 1);
	EXPECT_EQ(look(ledger.dir, 101), 20);
	/* The cut did not reach the disk, or a copy has the file of before. */
	go_back(end);
	append(10, 103, 1);
	append(10, 104, 1);
	put_file(index, stale);
	EXPECT_EQ(look(ledger.dir, 103), 20);
	index_ledger();
	EXPECT_EQ(look(ledger.dir, 103), 10);
	go_back((BfLedgerEnd){0, 0, 0});
	EXPECT(fopen(index, "rb") == NULL);
}

static BfStatus
read_no_tail(void *arg, int64_t first, int64_t last, BfBuffer *out, BfError *err)
{
	(void) arg, (void) first, (void) last, (void) out;
	return bf_error(err, BF_ERR_HOST, "not asked for");
}

/* A transaction that left the tail and was lost: the next one has other rows there. */
TEST(keys_behind_the_end_of_the_files)
{
	const BfLogTail tail = {.first = 100, .name = "tail", .read = read_no_tail};
	const BfKeyLookup none = {KEY_ID, 0, NULL};
	BfRangeSet left = {1, &(BfRange){0, 119}};

	begin_ledger(0);
	append(100, 1, 50);
	index_ledger();
	append(20, 1, 50);
	index_ledger();
	REQUIRE_OK(bf_live_leave_other_keys(test_arena(), ledger.dir, &tail, &none, &counted, &left,
										&test_err));
	EXPECT(left.n == 1 && left.ranges[0].first == 100 && left.ranges[0].last == 119);
}

static BfStatus
index_anew_and_look(const BfHost *host)
{
	remove(test_path(KEY_INDEX));
	BF_TRY(index_with(host));
	return look_with(host, ledger.dir, ledger.keys[9]);
}

TEST(keys_under_faults)
{
	begin_ledger(0);
	append(900, 1, 1000);
	test_faults_of_kind(TEST_FAULT_ALLOC, index_anew_and_look, false);
	test_faults_of_kind(TEST_FAULT_CANCEL, index_anew_and_look, false);
	for (int kind = TEST_FAULT_READ; kind <= TEST_FAULT_WRITE; kind++)
		for (int64_t n = 1, fired = true; fired; n++)
		{
			TestHost h;

			test_host_init(&h);
			test_fault_arm(&h, (TestFault) kind, n, false);
			(void) index_anew_and_look(&h.host);
			fired = test_fault_fired(&h);
			EXPECT(h.live_allocs == 0 && h.open_files == 0);
			(void) look(ledger.dir, ledger.keys[9]);
		}
}
