/*
 * Members of JSON documents as columns of a file: their choice, the writer and the reader.
 */
#include "unit/lib/page_file.h"
#include "unit/test_parquet_members.h"

#include "json/choice.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"

#define ARENA_BYTES ((size_t) 1 << 30)
#define STASH_BYTES ((size_t) 4 << 20)
#define INTEGER(n) ((BfValue){.type = BF_TYPE(INT64), .v.i64 = (n)})
#define STRING(s) ((BfValue){.type = BF_TYPE(STRING), .v.view = DOCS_TEXT(s)})

static uint64_t
from_test(void *arg)
{
	(void) arg;
	return test_random();
}

/* Row groups of 4000 rows, and pages of 100 values. */
static BfStatus
make_file(BfArena *a, Docs *d, int32_t n, int odd, BfBuffer **bytes, BfParquetFile **f)
{
	BfParquetWriteOptions o = docs_options();

	o.row_group_rows = 4000;
	o.page_rows = 100;
	*d = (Docs){.random = from_test};
	BF_TRY(docs_make(a, d, n, odd, &test_err));
	BF_TRY(bf_buffer_new(a, ARENA_BYTES, bytes, &test_err));
	BF_TRY(docs_write(a, d, &o, BF_BATCH_ROWS, *bytes, &test_err));
	return docs_open(a, *bytes, f, &test_err);
}

static void
check(BfArena *a, const Docs *d, BfParquetFile *f, DocsQuery *q)
{
	const BfArenaMark mark = bf_arena_mark(a);

	REQUIRE_OK(docs_read(a, d, f, q, &test_err));
	EXPECT_STR(q->wrong != NULL ? q->wrong : "", "");
	bf_arena_rewind(a, mark);
}

TEST(parquet_members_are_those_of_the_documents)
{
	int64_t by_members = 0, by_text = 0;

	for (int round = 0; round < test_rounds(12) && !test_failed(); round++)
	{
		BfArena *a = bf_arena_new(test_host(), "documents", ARENA_BYTES);
		BfParquetWriteOptions o = docs_options();
		Docs d = {.random = from_test};
		BfParquetFile *f = NULL;
		BfBuffer *bytes;
		DocsQuery q;

		o.codec = round % 3 == 0 ? BF_CODEC_NONE : round % 3 == 1 ? BF_CODEC_ZSTD : BF_CODEC_SNAPPY;
		o.page_rows = round % 4 == 0 ? 20000 : 1 + docs_below(&d, 700);
		o.page_version = 1 + round % 2;
		o.documents.bytes = (size_t) 1 << (16 + round % 6);
		EXPECT(docs_make(a, &d, 10000, round % 2 ? 40 : 0, &test_err) == BF_OK &&
			   bf_buffer_new(a, ARENA_BYTES, &bytes, &test_err) == BF_OK &&
			   docs_write(a, &d, &o, 1000, bytes, &test_err) == BF_OK &&
			   docs_open(a, bytes, &f, &test_err) == BF_OK);
		for (int i = 0; i < 25 && !test_failed(); i++)
		{
			docs_any_query(&d, &q);
			check(a, &d, f, &q);
			by_members += q.counters.row_groups_by_members;
			by_text += q.counters.row_groups_by_text;
		}
		bf_arena_free(a);
	}
	EXPECT(by_members > by_text && by_text > 0);
}

TEST(parquet_members_replace_the_text_where_they_are_known)
{
	static const struct
	{
		const char *name;
		const char *inner;
		bool whole;
		int by_members;
	} cases[] = {{"n", NULL, true, 2}, {"late", NULL, false, 2}, {"absent", NULL, true, 2},
				 {"n", "x", true, 2},  {"o", "x", true, 2},		 {"o", NULL, false, 2},
				 {"o", NULL, true, 0}, {"o", "o", true, 0},		 {"any", NULL, true, 0}};
	BfArena *a = test_arena();
	BfParquetFile *f;
	BfBuffer *bytes;
	Docs d;

	REQUIRE_OK(make_file(a, &d, 8000, 0, &bytes, &f));
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		DocsQuery q = {0};
		const BfField field = {.id = 2, .name = "doc", .type = BF_TYPE(STRING), .members = &q.tree};
		bool in_columns[DOCS_NODES_MAX] = {0}, in_text[DOCS_NODES_MAX] = {0};

		docs_want(&q, cases[i].name, cases[i].inner, cases[i].whole);
		check(a, &d, f, &q);
		EXPECT_EQ(q.counters.row_groups_by_members, cases[i].by_members);
		EXPECT_EQ(q.counters.row_groups_by_text, 2 - cases[i].by_members);
		REQUIRE_OK(bf_exec_parquet_member_places(a, f, &field, in_columns, in_text, &test_err));
		EXPECT_EQ(in_columns[q.tree.n - 1], cases[i].by_members > 0);
		EXPECT_EQ(in_text[q.tree.n - 1], cases[i].by_members == 0);
	}
}

TEST(parquet_members_prune)
{
	BfArena *a = test_arena();
	BfParquetFile *f;
	BfBuffer *bytes;
	DocsQuery q = {.filter.prune = BF_PRUNE_ALL};
	Docs d;

	REQUIRE_OK(make_file(a, &d, 12000, 0, &bytes, &f));
	docs_where(&q, "n", BF_MEMBER_INTEGER, BF_PRED_EQ, INTEGER(5555));
	check(a, &d, f, &q);
	EXPECT(q.n_rows == 1 && q.counters.row_groups_by_statistics == 2);
	EXPECT_EQ(q.counters.rows_by_index, 3900);

	q = (DocsQuery){.filter.prune = BF_PRUNE_ALL};
	docs_where(&q, "few", BF_MEMBER_INTEGER, BF_PRED_LT, INTEGER(30));
	check(a, &d, f, &q);
	EXPECT(q.n_rows < 30 && q.counters.rows_by_index > 2000);

	q = (DocsQuery){.filter.prune = BF_PRUNE_ALL};
	docs_where(&q, "type", BF_MEMBER_STRING, BF_PRED_EQ, STRING("t30"));
	check(a, &d, f, &q);
	EXPECT_EQ(q.counters.row_groups_by_dictionary, 3);

	q = (DocsQuery){.filter.prune = BF_PRUNE_ALL};
	docs_where(&q, "absent", BF_MEMBER_STRING, BF_PRED_NOT_NULL, STRING(""));
	check(a, &d, f, &q);
	EXPECT_EQ(q.counters.row_groups_by_statistics, 3);

	/* Of `id` and `doc`, only the page with the row is read late. */
	q = (DocsQuery){.filter.prune = BF_PRUNE_LATE};
	docs_where(&q, "n", BF_MEMBER_INTEGER, BF_PRED_EQ, INTEGER(5555));
	check(a, &d, f, &q);
	EXPECT_EQ(q.counters.pages_read, 120 + 2);
}

/* Two members with the same type and value must not share an entry. */
TEST(parquet_members_in_the_predicate_cache)
{
	static const char *const names[] = {"few", "n", "few", "n"};
	BfArena *a = test_arena();
	BfFilterCounters counters = {0};
	TestPageFile *pages = test_page_file(8);
	BfParquetFile *f;
	BfBuffer *bytes;
	BfStash *stash;
	Docs d;

	REQUIRE_OK(make_file(a, &d, 8000, 0, &bytes, &f));
	stash = bf_stash_init(bf_arena_alloc(a, STASH_BYTES), STASH_BYTES, 1024);
	bf_parquet_set_identity(f, DOCS_TEXT("one file"));
	for (int i = 0; i < 4; i++)
	{
		DocsQuery q = {.filter = {.prune = BF_PRUNE_LATE, .cache = stash, .counters = &counters}};

		bf_parquet_cache_pages(f, test_page_access(pages));
		docs_want(&q, names[i], NULL, false);
		docs_where(&q, names[i], BF_MEMBER_INTEGER, BF_PRED_GT, INTEGER(5000));
		check(a, &d, f, &q);
		EXPECT_EQ(counters.rows_skipped > 0, i >= 2);
	}
}

TEST(parquet_members_do_not_depend_on_batches)
{
	BfArena *a = test_arena();
	BfParquetWriteOptions o = docs_options();
	Docs d = {.random = from_test};
	BfBuffer *bytes[2];
	BfParquetFile *f;

	o.documents.bytes = 200000;
	REQUIRE_OK(docs_make(a, &d, 7000, 50, &test_err));
	for (int i = 0; i < 2; i++)
	{
		REQUIRE_OK(bf_buffer_new(a, ARENA_BYTES, &bytes[i], &test_err));
		REQUIRE_OK(docs_write(a, &d, &o, i == 0 ? BF_BATCH_ROWS : 77, bytes[i], &test_err));
	}
	EXPECT(bytes[0]->len == bytes[1]->len &&
		   memcmp(bytes[0]->data, bytes[1]->data, bytes[0]->len) == 0);
	REQUIRE_OK(docs_open(a, bytes[0], &f, &test_err));
	EXPECT(bf_parquet_has_members(f) && bf_parquet_n_row_groups(f) > 2);
	EXPECT_EQ(bf_parquet_n_leaves(f), 2);
}

/* Another version, a changed footer, a damaged table, a damaged block. */
TEST(parquet_members_of_a_doubtful_directory_are_ignored)
{
	BfArena *a = test_arena();
	BfParquetFile *f;
	BfBuffer *bytes;
	Docs d;

	REQUIRE_OK(make_file(a, &d, 1000, 0, &bytes, &f));
	for (int i = 0; i < 4; i++)
	{
		const size_t trailer = docs_trailer(bytes);
		const size_t places[] = {trailer + 16, trailer + 24 + 6, trailer - 1, trailer - 21};
		DocsQuery q = {0};

		bytes->data[places[i]] ^= 2;
		REQUIRE_OK(docs_open(a, bytes, &f, &test_err));
		docs_want(&q, "n", NULL, false);
		check(a, &d, f, &q);
		EXPECT_EQ(q.counters.row_groups_by_text, 1);
		bytes->data[places[i]] ^= 2;
	}
}

/* The texts are read if something compares them. */
TEST(parquet_members_beside_tests_of_the_document)
{
	BfArena *a = test_arena();
	BfValue value = STRING("");
	BfParquetFile *f;
	BfBuffer *bytes;
	BfKeySet *keys;
	BfBatch *none;
	int64_t n_documents = 0;
	Docs d;

	REQUIRE_OK(make_file(a, &d, 3000, 20, &bytes, &f));
	for (int32_t row = 0; row < d.n; row++)
		n_documents += d.texts[row].ptr != NULL;
	for (int i = 0; i < 3; i++)
	{
		const BfField key = {.id = 2, .name = "doc", .type = BF_TYPE(STRING)};
		const BfPred pred = {i == 1 ? BF_PRED_GE : BF_PRED_NOT_NULL, 1, i == 1, .values = &value};
		DocsQuery q = {.filter = {.pred = &pred, .prune = BF_PRUNE_ALL}};

		if (i == 2)
		{
			REQUIRE_OK(bf_key_set_new(a, &key, 1, 0, 4096, &keys, &test_err));
			REQUIRE_OK(bf_batch_new(a, &key, 1, &none, &test_err));
			none->n_rows = none->cols[0].n = 1;
			none->cols[0].data.view[0] = DOCS_TEXT("no row");
			REQUIRE_OK(bf_key_set_add(keys, none, 2, &test_err));
			REQUIRE_OK(bf_deletes_new(a, 1, &q.filter.deletes, &test_err));
			REQUIRE_OK(bf_deletes_add_keys(a, q.filter.deletes, keys, &test_err));
		}
		docs_want(&q, "n", NULL, false);
		REQUIRE_OK(docs_read(a, &d, f, &q, &test_err));
		EXPECT_EQ(q.n_rows, n_documents);
		EXPECT_EQ(q.counters.row_groups_by_members, i == 0);
	}
}

/* ---- the choice ---- */

/* Each text is made of the format and its row's number modulo `period`, twice. */
static BfStatus
make_alike(BfArena *a, const char *format, int32_t n, int32_t period, Docs *d)
{
	d->n = n;
	BF_NEW(a, d->texts, n, &test_err);
	for (int32_t row = 0; row < n; row++)
	{
		const char *text;

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
		BF_TRY_PTR(a, text, bf_arena_printf(a, format, row % period, row % period), &test_err);
#pragma GCC diagnostic pop
		d->texts[row] = DOCS_TEXT(text);
	}
	return BF_OK;
}

TEST(parquet_members_choice)
{
	static const struct
	{
		const char *format;
		int32_t n;
		int32_t period;
		int32_t n_members;
	} cases[] = {
		{"{\"a\": %d, \"b\": [%d]}", 199, 9, 0},
		{"{\"a\": %d, \"b\": [%d]}", 200, 9, 2},
		{"[{\"a\": %d}, %d]", 1000, 9, 0},
		{"{\"k%d\": %d}", 1000, 50, 50},
		{"{\"k%d\": %d}", 1000, 100, 0},
		{"{\"k%d\": %d}", 40000, 64, 64},
		{"{\"map\": {\"k%d\": %d}}", 40000, 900, 1},
		{"{\"a%d\": {\"x\": 0, \"y\": %d}}", 40000, 400, BF_CHOICE_MEMBERS_MAX},
		{"{\"a\": %d, \"long\": \"%600d\"}", 1000, 9, 1},
		{"{\"a\": %d, \"%256d\": 0}", 1000, 1, 1},
		{"{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":[%d,%d]}}}}}}}}}", 200, 9,
		 8},
	};
	BfArena *a = test_arena();

	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++)
	{
		BfMemberChoice c;
		Docs d;

		REQUIRE_OK(make_alike(a, cases[i].format, cases[i].n, cases[i].period, &d));
		REQUIRE_OK(bf_member_choose(a, d.texts, d.n, bf_member_widest_limits, &c, &test_err));
		EXPECT_EQ(c.tree.n - 1, cases[i].n_members);
		EXPECT_EQ(c.tree.nodes[0].n_nodes, c.tree.n);
	}
}

/* It is longer than the bytes that opening the file reads. */
TEST(parquet_members_in_a_long_directory)
{
	BfArena *a = test_arena();
	BfParquetWriteOptions o = docs_options();
	DocsQuery q = {.filter.prune = BF_PRUNE_ALL};
	BfParquetFile *f;
	BfBuffer *bytes;
	Docs d;

	o.row_group_rows = 1000;
	REQUIRE_OK(make_alike(a, "{\"%0200d\": 1, \"n\": %d}", 20000, 25, &d));
	REQUIRE_OK(bf_buffer_new(a, ARENA_BYTES, &bytes, &test_err));
	REQUIRE_OK(docs_write(a, &d, &o, BF_BATCH_ROWS, bytes, &test_err));
	EXPECT(bf_load32le(bytes->data + docs_trailer(bytes)) > BF_PARQUET_TAIL_BYTES);
	REQUIRE_OK(docs_open(a, bytes, &f, &test_err));
	docs_want(&q, "n", NULL, false);
	docs_where(&q, "n", BF_MEMBER_INTEGER, BF_PRED_EQ, INTEGER(7));
	check(a, &d, f, &q);
	EXPECT(q.counters.row_groups_by_members == 20 && q.n_rows == 800);
}

static int64_t
peak_of_writing(const Docs *d)
{
	BfParquetWriteOptions o = docs_options();
	BfBuffer *bytes;
	TestHost h;
	BfArena *a;

	o.documents.bytes = (size_t) 1 << 20;
	test_host_init(&h);
	a = bf_arena_new(&h.host, "writer", ARENA_BYTES);
	EXPECT(bf_buffer_new(test_arena(), ARENA_BYTES, &bytes, &test_err) == BF_OK &&
		   docs_write(a, d, &o, BF_BATCH_ROWS, bytes, &test_err) == BF_OK);
	bf_arena_free(a);
	return h.peak_bytes;
}

TEST(parquet_members_memory_does_not_grow_with_keys)
{
	int64_t of_few;
	Docs d;

	REQUIRE_OK(
		make_alike(test_arena(), "{\"a\": 1, \"k%06d\": {\"l%06d\": 1}}", 300000, 300000, &d));
	d.n = 30000;
	of_few = peak_of_writing(&d);
	d.n = 300000;
	EXPECT(peak_of_writing(&d) < of_few + of_few / 8);
}

/* ---- faults ---- */

static BfStatus
write_and_read(BfArena *a, const Docs *d, DocsQuery *q)
{
	BfParquetWriteOptions o = docs_options();
	const BfParquetChunkInfo *infos;
	BfParquetChunkInfo *chunks;
	BfParquetFile *f;
	BfBuffer *bytes;
	int32_t n_chunks;
	int32_t n;

	o.page_rows = 100;
	BF_TRY(bf_buffer_new(a, ARENA_BYTES, &bytes, &test_err));
	BF_TRY(docs_write(a, d, &o, BF_BATCH_ROWS, bytes, &test_err));
	BF_TRY(docs_open(a, bytes, &f, &test_err));
	BF_TRY(bf_parquet_member_infos(f, a, 0, &infos, &n, &test_err));
	BF_TRY(bf_parquet_row_group_infos(f, a, 0, &chunks, &n_chunks, &test_err));
	EXPECT_EQ(n_chunks, bf_parquet_n_leaves(f) + n);
	if (n > 0)
		EXPECT_STR(chunks[n_chunks - 1].path, infos[n - 1].path);
	return docs_read(a, d, f, q, &test_err);
}

TEST(parquet_members_faults)
{
	Docs d = {.random = from_test};
	TestHost h;

	test_host_init(&h);
	REQUIRE_OK(docs_make(test_arena(), &d, 300, 30, &test_err));
	for (int64_t n = 1;; n += test_stride())
	{
		BfArena *a = bf_arena_new(&h.host, "faults", ARENA_BYTES);
		DocsQuery q = {.filter.prune = BF_PRUNE_ALL};
		BfStatus status;

		docs_want(&q, "any", "x", false);
		docs_where(&q, "many", BF_MEMBER_STRING, BF_PRED_GT, STRING("v000200"));
		test_fault_arm(&h, TEST_FAULT_ALLOC, n, false);
		status = write_and_read(a, &d, &q);
		bf_arena_free(a);
		REQUIRE(h.live_allocs == 0 && q.wrong == NULL);
		if (!test_fault_fired(&h))
		{
			EXPECT_EQ(status, BF_OK);
			return;
		}
		EXPECT(status == BF_ERR_NOMEM || status == BF_OK);
	}
}
