/*
 * Runs a node's operators, and compares their rows with the model's; see test_engine.h.
 */
#include <inttypes.h>

#include "base/map.h"
#include "unit/test_engine.h"

#define WORKERS 3
#define TINY_BYTES ((size_t) 64 << 10)
#define LARGE_BYTES ((size_t) 64 << 20)

TestNode *
test_node(TestMake make, void *how, TestNode *input)
{
	TestNode *node = TEST_NEW(TestNode, 1);

	*node = (TestNode){make, how, input != NULL, .inputs = {input}};
	return node;
}

/* Engines ------------------------------------------------------------------------------------- */

static BfStatus
create_file(void *engine, BfError *err)
{
	TestEngine *t = engine;

	EXPECT(test_on_owner());
	return t->handle >= 0
			   ? BF_OK
			   : t->host.host.open(&t->host.host, t->path, BF_OPEN_CREATE_NEW, &t->handle, err);
}

static BfStatus
write_file(BfSpoolFile *f, int64_t at, const void *bytes, size_t n, BfError *err)
{
	const TestEngine *t = (const TestEngine *) f;

	return t->host.host.write_at(&t->host.host, t->handle, at, bytes, n, err);
}

static BfStatus
read_file(BfSpoolFile *f, int64_t at, void *bytes, size_t n, BfError *err)
{
	const TestEngine *t = (const TestEngine *) f;

	return t->host.host.read_at(&t->host.host, t->handle, at, bytes, n, err);
}

TestEngine *
test_engine(int32_t n_workers, bool tiny)
{
	TestEngine *t = TEST_NEW(TestEngine, 1);

	t->file = (BfSpoolFile){create_file, write_file, read_file};
	t->handle = -1;
	t->path = bf_arena_printf(test_case_arena(), "%s/spool", test_dir());
	t->spool.file = &t->file;
	t->spool.node_bytes = t->spool.bytes_max = tiny ? TINY_BYTES : LARGE_BYTES;
	test_host_init(&t->host);
	t->arena = bf_arena_new(&t->host.host, "engine", SIZE_MAX);
	test_must(bf_engine_new(t->arena, &t->spool, &t->engine, &test_err));
	t->engine->n_workers = n_workers;
	return t;
}

BfStatus
test_build(TestEngine *t, TestNode *node)
{
	BfOperator *inputs[3];

	for (int32_t i = 0; i < node->n_inputs; i++)
	{
		BF_TRY(test_build(t, node->inputs[i]));
		inputs[i] = node->inputs[i]->op;
	}
	BF_TRY(node->make(node, t->engine, inputs, &node->op));
	EXPECT_EQ(node->op->shape.n_lanes, node->rows.n_lanes);
	return BF_OK;
}

void
test_engine_end(TestEngine *t)
{
	bf_engine_halt(t->engine);
	bf_arena_free(t->arena);
	if (t->handle >= 0)
		t->host.host.close(&t->host.host, t->handle);
	test_must(test_host()->unlink(test_host(), t->path, &test_err));
	EXPECT_EQ(t->host.live_allocs, 0);
	EXPECT_EQ(t->host.bad_frees, 0);
	EXPECT(t->spool.bytes == 0 && t->spool.stored_bytes == 0);
}

/* Rows ---------------------------------------------------------------------------------------- */

/* Equal rows of the model. */
typedef struct Slot
{
	uint64_t hash;
	int32_t row;
	int32_t n; /* 0: the slot is free */
	_Atomic int32_t seen;
} Slot;

typedef struct Judge
{
	BfOperator sink; /* only its address is used */
	const TestNode *node;
	size_t mask;
	Slot *slots;
	bool in_order;
	bool whole; /* what a stream of all rows is told */
	_Atomic int32_t n;
	atomic_bool busy[BF_SLOTS_MAX];
} Judge;

static uint64_t
hash_row(const TestNode *node, const BfCell *row)
{
	uint64_t hash = 0;

	for (int32_t i = 0; i < node->rows.n_lanes; i++)
	{
		const BfLaneKind kind = node->rows.kinds[i];

		hash ^= row[i].is_null || (node->inexact >> i & 1) != 0 ? 1
				: kind == BF_LANE_BYTES ? bf_hash(0, row[i].v.view.ptr, row[i].v.view.len)
										: (uint64_t) bf_lane_rank(kind, &row[i].v.i);
		hash *= UINT64_C(0x9e3779b97f4a7c15);
		hash ^= hash >> 32;
	}
	return hash;
}

static bool
same_row(const TestNode *node, uint64_t lanes, const BfCell *a, const BfCell *b)
{
	static const BfSortKey plain = {0};

	for (int32_t i = 0; i < node->rows.n_lanes; i++)
		if ((lanes >> i & 1) != 0 && test_compare(&plain, node->rows.kinds[i], a[i], b[i]) != 0 &&
			!((node->inexact >> i & 1) != 0 && !a[i].is_null && !b[i].is_null &&
			  fabs(a[i].v.f - b[i].v.f) <= 1e-4 + 1e-9 * fabs(a[i].v.f)))
			return false;
	return true;
}

static Slot *
slot_of(const Judge *j, const BfCell *row, uint64_t hash)
{
	for (size_t at = hash;; at++)
	{
		Slot *s = &j->slots[at & j->mask];

		if (s->n == 0 || (s->hash == hash &&
						  same_row(j->node, TEST_ALL_LANES, test_row(&j->node->rows, s->row), row)))
			return s;
	}
}

static Judge *
new_judge(const TestNode *node)
{
	Judge *j = TEST_NEW(Judge, 1);

	j->node = node;
	j->whole = true;
	while (j->mask < 2 * (size_t) node->rows.n)
		j->mask = 2 * j->mask + 1;
	j->slots = TEST_NEW(Slot, j->mask + 1);
	for (int32_t i = 0; i < node->rows.n; i++)
	{
		const uint64_t hash = hash_row(node, test_row(&node->rows, i));
		Slot *s = slot_of(j, test_row(&node->rows, i), hash);

		*s = (Slot){hash, i, s->n + 1, 0};
	}
	return j;
}

static BfStatus
wrong_row(const TestTable *t, const BfCell *row, const char *what, BfError *err)
{
	char text[400] = "";

	for (int32_t i = 0, at = 0; i < t->n_lanes && at < 360; i++)
		at += row[i].is_null				 ? sprintf(text + at, " NULL")
			  : t->kinds[i] == BF_LANE_INT	 ? sprintf(text + at, " %" PRId64, row[i].v.i)
			  : t->kinds[i] == BF_LANE_FLOAT ? sprintf(text + at, " %.12g", row[i].v.f)
											 : sprintf(text + at, " [%u]", row[i].v.view.len);
	BF_FAIL(err, BF_ERR_CONFLICT, "of %d rows, this one is %s:%s", t->n, what, text);
}

/* The promises of chunk.h and lane.h. */
static bool
is_well_formed(const TestTable *t, const BfChunk *c)
{
	bool good = c->n_selected > 0 && c->n <= BF_BATCH_ROWS &&
				bf_validity_count(c->rows, c->n) == c->n_selected &&
				bf_validity_count(c->rows, BF_BATCH_ROWS) == c->n_selected;

	for (const BfLane *l = c->lanes; good && l < c->lanes + t->n_lanes; l++)
	{
		good = l->kind == t->kinds[l - c->lanes];
		for (int32_t i = 0; l->kind == BF_LANE_INT && i < c->n; i++)
			good &= l->data.ints[i] >= l->low && l->data.ints[i] <= l->high;
		for (int32_t i = 0; l->codes != NULL && i < c->n; i++)
			good &= l->codes[i] < (uint32_t) l->n_entries;
	}
	return good;
}

static BfStatus
judge_chunk(BfOperator *sink, int32_t slot, const BfChunk *chunk, BfError *err)
{
	Judge *j = (Judge *) sink;
	const TestNode *node = j->node;
	int32_t n = atomic_fetch_add(&j->n, chunk->n_selected);
	BfCell row[TEST_LANES_MAX];

	if (atomic_exchange(&j->busy[slot], true) || !is_well_formed(&node->rows, chunk))
		BF_FAIL(err, BF_ERR_CONFLICT, "a chunk is malformed, or its slot is in use");
	for (int32_t i = -1; (i = bf_bits_next(chunk->rows, chunk->n, i + 1)) >= 0; n++)
	{
		Slot *s;

		for (int32_t k = 0; k < node->rows.n_lanes; k++)
			row[k] = bf_lane_cell(&chunk->lanes[k], i);
		if (j->in_order && n < node->rows.n &&
			!same_row(node, node->in_order, test_row(&node->rows, n), row))
			return wrong_row(&node->rows, row, "out of order", err);
		s = slot_of(j, row, hash_row(node, row));
		if (atomic_fetch_add_explicit(&s->seen, 1, memory_order_relaxed) >= s->n)
			return wrong_row(&node->rows, row, s->n > 0 ? "repeated" : "unexpected", err);
	}
	j->busy[slot] = false;
	return BF_OK;
}

static BfStatus
read_stream(Judge *j, int64_t chunks_max)
{
	const BfChunk *chunk = &bf_empty_chunk;
	BfStream *s;

	BF_TRY(bf_stream_open(j->node->op, chunks_max == INT64_MAX && j->whole, &s, &test_err));
	for (; chunk != NULL && chunks_max > 0; chunks_max--)
	{
		BF_TRY(bf_stream_next(s, &chunk, &test_err));
		if (chunk != NULL)
			BF_TRY(judge_chunk(&j->sink, 0, chunk, &test_err));
	}
	bf_stream_close(&s);
	return BF_OK;
}

static BfStatus
read_rows(Judge *j, bool stream, int64_t chunks_max)
{
	const TestTable *t = &j->node->rows;

	j->n = 0;
	j->in_order = stream && j->node->in_order != 0;
	for (size_t i = 0; i <= j->mask; i++)
		atomic_init(&j->slots[i].seen, 0);
	BF_TRY(stream ? read_stream(j, chunks_max)
				  : bf_drain(j->node->op, false, judge_chunk, &j->sink, &test_err));
	for (size_t i = 0; chunks_max == INT64_MAX && j->n < t->n && i <= j->mask; i++)
		if (j->slots[i].seen < j->slots[i].n)
			return wrong_row(t, test_row(t, j->slots[i].row), "missing", &test_err);
	return BF_OK;
}

BfStatus
test_read(const TestNode *node, bool stream)
{
	return read_rows(new_judge(node), stream, INT64_MAX);
}

/* Checks -------------------------------------------------------------------------------------- */

typedef struct Setting
{
	int32_t n_workers;
	bool tiny;
	bool stream;
	bool restarts;
	bool spilled;
	int64_t calls[TEST_FAULT_COUNT]; /* that its run has made */
} Setting;

static void
run(TestNode *node, Judge *j, Setting *s, TestFault fault)
{
	static const BfStatus codes[] = {BF_OK, BF_ERR_NOMEM, BF_ERR_IO, BF_ERR_IO, BF_ERR_CANCEL};
	TestEngine *t = test_engine(s->n_workers, s->tiny);
	const int64_t first_chunks = test_one_in(3) ? INT64_MAX : test_below(7);
	BfStatus status;

	/* All is drawn first, so that the timing of threads does not change later cases. */
	j->whole = test_one_in(2);
	t->engine->timed = test_one_in(8);
	test_fault_arm(&t->host, fault, 1 + (int64_t) test_random_below((uint64_t) s->calls[fault]),
				   false);
	status = test_build(t, node);
	if (status == BF_OK && s->restarts)
		status = read_rows(j, true, first_chunks);
	if (status == BF_OK)
		status = read_rows(j, s->stream, INT64_MAX);
	test_engine_end(t);
	if (status != BF_OK && !(test_fault_fired(&t->host) && status == codes[fault]))
		test_fail(__FILE__, __LINE__,
				  "%d workers, tiny %d, stream %d, restart %d, fault %d: %s: %s", s->n_workers,
				  s->tiny, s->stream, s->restarts, (int) fault, bf_status_name(status),
				  test_err.text);
	memcpy(s->calls, t->host.calls, sizeof s->calls);
	s->spilled = t->spool.file_bytes > 0;
}

static TestFault
random_fault(const Setting *s)
{
	const TestFault fault = (TestFault) (1 + test_below(TEST_FAULT_COUNT - 1));

	return s->calls[fault] > 0 ? fault : TEST_FAULT_ALLOC;
}

bool
test_check(TestNode *node)
{
	const bool odd = test_one_in(2);
	Setting settings[] = {{1, false, .stream = odd},
						  {WORKERS, false, .stream = !odd},
						  {1, true, .stream = !odd},
						  {WORKERS, true, .stream = odd}};
	Setting *faulty = &settings[1 + test_below(3)];
	Judge *j = new_judge(node);

	settings[test_below(4)].restarts = true;
	for (int i = 0; i < 4 && !test_failed(); i++)
		run(node, j, &settings[i], TEST_FAULT_NONE);
	if (test_failed())
		return false;
	run(node, j, (Setting[]){*faulty}, random_fault(faulty));
	return settings[2].spilled && settings[3].spilled;
}

void
test_check_once(TestNode *node)
{
	Setting s = {test_one_in(4) ? 1 : WORKERS, test_one_in(2), test_one_in(2),
				 .restarts = test_one_in(4)};
	Judge *j = new_judge(node);

	run(node, j, &s, TEST_FAULT_NONE);
	if (!test_failed() && test_one_in(3))
		run(node, j, &s, random_fault(&s));
}

void
test_generator(TestGenerator generate, int small_rounds, int large_rounds)
{
	const int n_small = test_rounds(small_rounds);
	bool spilled = large_rounds == 0;

	for (int i = 0; !test_failed() && (i < n_small + test_rounds(large_rounds) || !spilled); i++)
	{
		const int32_t n = i < n_small ? test_size() : TEST_LARGE;

		spilled |= test_check(generate(test_source(test_random_table(n, test_one_in(3))), true));
		EXPECT(i < n_small + large_rounds + 30);
		test_case_end();
	}
}
