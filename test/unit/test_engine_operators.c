/*
 * The sources and the streaming operators against their models; see test_engine.h.
 */
#include "engine/operator/append.h"
#include "engine/operator/expand.h"
#include "engine/operator/materialize.h"
#include "engine/operator/project.h"
#include "engine/operator/rows.h"
#include "engine/operator/scan.h"
#include "engine/operator/unnest.h"
#include "unit/test_engine.h"

#define CONVERTED_ROWS_MAX 500

static const int32_t first_lanes[] = {0, 1, 2, 3, 4, 5, 6, 7};

static BfShape
shape_of(const TestTable *t)
{
	return (BfShape){t->n_lanes, t->kinds};
}

static void
copy_kinds(TestTable *to, const TestTable *from, int32_t n_lanes)
{
	memcpy(to->kinds, from->kinds, sizeof to->kinds);
	to->n_lanes = n_lanes;
}

/* Adds a row that starts with the first n cells of another. */
static BfCell *
copy_row(TestTable *to, const TestTable *from, int32_t row, int32_t n)
{
	return memcpy(test_add_row(to), test_row(from, row), (size_t) n * sizeof(BfCell));
}

static uint64_t
order_behind(const TestNode *input)
{
	return input->in_order == TEST_ALL_LANES ? TEST_ALL_LANES : 0;
}

/* Rows ---------------------------------------------------------------------------------------- */

typedef struct Supply
{
	BfRowSupply supply;
	const TestNode *node;
	int64_t start; /* of the operator, that `next` is of */
	int32_t next;
} Supply;

static BfStatus
fill(BfRowSupply *supply, BfRowBuffer *buffer, bool *ended, BfError *err)
{
	Supply *s = (Supply *) supply;

	EXPECT(test_on_owner());
	s->next = s->start == s->node->op->count.starts ? s->next : 0;
	s->start = s->node->op->count.starts;
	while (!bf_row_buffer_is_full(buffer) && !(*ended = s->next == s->node->rows.n))
		BF_TRY(bf_row_buffer_add(buffer, test_row(&s->node->rows, s->next++), err));
	return BF_OK;
}

static BfStatus
make_rows(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) inputs;
	*(Supply *) node->how = (Supply){{fill}, .node = node};
	return bf_rows_new(e, shape_of(&node->rows), node->how, out, &test_err);
}

TestNode *
test_rows(const TestTable *t)
{
	TestNode *node = test_node(make_rows, TEST_NEW(Supply, 1), NULL);

	node->rows = *t;
	node->in_order = TEST_ALL_LANES;
	return node;
}

static TestNode *
rows_of(TestNode *input, bool last)
{
	(void) last;
	return test_rows(&input->rows);
}

TEST(engine_rows)
{
	test_generator(rows_of, 12, 0);
}

/* Expressions --------------------------------------------------------------------------------- */

/* WHERE square(x) % 7 < below, with the results square(x) and label(x). A square beyond 32 bits is
 * -1, which only the host knows. */
typedef struct Formula
{
	BfFallback fallback;
	BfEvaluation what;
	int32_t lane;
	int64_t below;
	int32_t results[2];
	int32_t n_kept;
	int32_t kept[TEST_LANES_MAX];
} Formula;

static BfStatus
label(BfFunction *f, const BfCell *args, BfCell *out, BfError *err)
{
	(void) f;
	(void) err;
	EXPECT(test_on_owner());
	*out =
		(BfCell){args->is_null, .v.view = {(const uint8_t *) "abcdefg", (uint32_t) args->v.i % 8}};
	return BF_OK;
}

static bool
compute(const Formula *f, BfCell x, BfCell *results)
{
	const BfCell square = {x.is_null, .v.i = x.v.i < -46340 || x.v.i > 46340 ? -1 : x.v.i * x.v.i};

	if (f->what.shape.n_lanes > 0)
	{
		results[0] = square;
		test_must(label(NULL, &x, &results[1], &test_err));
	}
	return !f->what.has_condition || (!x.is_null && square.v.i % 7 < f->below);
}

static BfStatus
compute_row(BfFallback *fallback, const BfLane *inputs, int32_t row, bool *passes, BfCell *results,
			BfError *err)
{
	const Formula *f = (const Formula *) fallback;

	(void) err;
	EXPECT(test_on_owner());
	*passes = compute(f, bf_lane_cell(&inputs[f->lane], row), results);
	return BF_OK;
}

static int32_t
emit(BfProgram *p, BfExpr e)
{
	int32_t number;

	test_must(bf_program_add(p, &e, &number, &test_err));
	return number;
}

static Formula *
random_formula(const TestTable *t, bool has_results)
{
	static const BfLaneKind kinds[] = {BF_LANE_INT, BF_LANE_BYTES};
	static BfFunction function = {label};
	Formula *f = TEST_NEW(Formula, 1);
	BfExpr rest = {BF_OP_MODULO, BF_LANE_INT, 2, .low = INT32_MIN, .high = INT32_MAX};
	BfExpr less = {BF_OP_LESS, BF_LANE_TRUTH, .n_args = 2};
	BfProgram *p;
	int32_t x;

	*f = (Formula){{compute_row}, .lane = test_lane_of(t, BF_LANE_INT), .below = test_below(5)};
	if (f->lane < 0)
		return f;
	test_must(bf_program_new(test_case_arena(), test_one_in(2) ? 0 : 1 << 20, &p, &test_err));
	x = emit(p, (BfExpr){BF_OP_INPUT, .value.v.i = f->lane});
	f->results[0] = emit(p, (BfExpr){BF_OP_MULTIPLY, BF_LANE_INT, 2, {x, x}, .high = INT32_MAX});
	f->results[1] = emit(p, (BfExpr){BF_OP_CALL, BF_LANE_BYTES, 1, {x}, .function = &function});
	rest.args[0] = f->results[0];
	rest.args[1] = emit(p, (BfExpr){BF_OP_CONST, .value.v.i = 7});
	less.args[0] = emit(p, rest);
	less.args[1] = emit(p, (BfExpr){BF_OP_CONST, .value.v.i = f->below});
	f->what = (BfEvaluation){test_one_in(6) ? NULL : p, !test_one_in(4), emit(p, less), f->results,
							 {2 * has_results, kinds},	&f->fallback};
	return f;
}

static BfStatus
make_project(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	const Formula *f = node->how;

	(void) e;
	return bf_project_new(inputs[0], f->kept, f->n_kept, &f->what, out, &test_err);
}

TestNode *
test_random_project(TestNode *input, bool last)
{
	const TestTable *from = &input->rows;
	Formula *f = random_formula(from, !test_one_in(3));
	TestNode *node = test_node(make_project, f, input);
	BfCell results[2];

	for (f->n_kept = 0; f->n_kept < !last || (f->n_kept < 8 && !test_one_in(5)); f->n_kept++)
		node->rows.kinds[f->n_kept] = from->kinds[f->kept[f->n_kept] = test_below(from->n_lanes)];
	node->rows.kinds[f->n_kept + 1] = BF_LANE_BYTES;
	node->rows.n_lanes = f->n_kept + f->what.shape.n_lanes;
	node->in_order = order_behind(input);
	for (int32_t i = 0; i < from->n; i++)
		if (compute(f, test_row(from, i)[f->lane < 0 ? 0 : f->lane], results))
		{
			BfCell *row = test_add_row(&node->rows);

			for (int32_t k = 0; k < node->rows.n_lanes; k++)
				row[k] = k < f->n_kept ? test_row(from, i)[f->kept[k]] : results[k - f->n_kept];
		}
	return node;
}

TEST(engine_project)
{
	test_generator(test_random_project, 32, 0);
}

static BfStatus
refuse_row(BfFallback *f, const BfLane *inputs, int32_t row, bool *passes, BfCell *results,
		   BfError *err)
{
	(void) f;
	(void) results;
	*passes = true;
	if (inputs[TEST_ID].data.ints[row] == 501)
		BF_FAIL(err, BF_ERR_VALUE, "row 501");
	return BF_OK;
}

TEST(engine_limit_ends_before_a_wrong_value)
{
	for (int i = 0; i < 4; i++)
	{
		Formula f = {{refuse_row}, {.has_condition = true, .fallback = &f.fallback}, .n_kept = 1};
		TestNode *project = test_node(make_project, &f, test_source(test_random_table(900, false)));
		TestEngine *t = test_engine(i % 2 == 0 ? 1 : 3, false);
		TestNode *limit;

		copy_kinds(&project->rows, &project->inputs[0]->rows, 1);
		while (project->rows.n < 900)
			copy_row(&project->rows, &project->inputs[0]->rows, project->rows.n, 1);
		project->in_order = TEST_ALL_LANES;
		limit = test_limit(project, 0, 500 + i / 2);
		EXPECT_EQ(test_build(t, limit), BF_OK);
		EXPECT_EQ(test_read(limit, true), i < 2 ? BF_OK : BF_ERR_VALUE);
		test_engine_end(t);
		test_case_end();
	}
}

/* Scans --------------------------------------------------------------------------------------- */

typedef struct Scan
{
	BfScanSupply supply;
	BfScanning how;
	BfScanTest tests[2];
	TestTable table;
	BfFeedRule rules[TEST_LANES_MAX];
	uint64_t seed;
	int32_t piece_rows;
	/* Of the run. */
	BfArena *arena;
	int32_t next;
	int32_t n_open;
} Scan;

typedef struct Piece
{
	BfScanSplit piece;
	BfReader reader;
	const TestTable *table;
	const int64_t *unseen_nulls; /* NULL: no row is unseen */
	TestCutter *cutter;
	BfBatch batch;
	BfVector vectors[TEST_LANES_MAX];
	BfVector dictionaries[TEST_LANES_MAX];
} Piece;

static void *
writable(const void *p)
{
	return (void *) (uintptr_t) p;
}

static BfStatus
read_batch(BfReader *reader, const BfBatch **out, BfError *err)
{
	Piece *p = (Piece *) (void *) ((uint8_t *) reader - offsetof(Piece, reader));
	const BfChunk *c;

	BF_TRY(test_cutter_next(p->cutter, &c, err));
	*out = c != NULL ? &p->batch : NULL;
	if (c == NULL)
		return BF_OK;
	p->batch = (BfBatch){c->n,
						 p->table->n_lanes,
						 p->vectors,
						 .selected = c->n_selected < c->n ? c->rows : NULL,
						 .n_selected = c->n_selected,
						 .n_unseen = p->unseen_nulls != NULL ? 2 * c->n_selected : 0,
						 .unseen_nulls = c->n > 0 ? p->unseen_nulls : NULL};
	for (int32_t i = 0; c->n > 0 && i < p->table->n_lanes; i++)
	{
		const BfLane *l = &c->lanes[i];
		const BfType type = l->kind == BF_LANE_INT	   ? BF_TYPE(INT64)
							: l->kind == BF_LANE_FLOAT ? BF_TYPE(FLOAT64)
													   : BF_TYPE(BINARY);
		BfVector *v = &p->vectors[i];

		*v = (BfVector){type, bf_type_storage(type), .n = c->n, .validity = writable(l->valid),
						.data.raw = writable(l->data.raw)};
		if (bf_lane_is_absent(l))
			bf_vector_set_null(v, type, c->n);
		if (l->codes == NULL)
			continue;
		p->dictionaries[i] = (BfVector){type, v->storage, .n = l->n_entries, .data = v->data};
		v->form = BF_VEC_DICT;
		v->codes = writable(l->codes);
		v->dict = &p->dictionaries[i];
		v->dict_epoch = (uint64_t) l->n_entries;
	}
	return BF_OK;
}

static BfStatus
start_scan(BfScanSupply *supply, const BfLaneFilter *filters, int32_t n_filters,
		   const BfFeedRule **rules, BfError *err)
{
	Scan *s = (Scan *) supply;

	(void) err;
	for (int32_t i = 0; i < n_filters; i++)
		EXPECT(filters[i].lane < s->how.n_outputs);
	s->next = s->n_open = 0;
	*rules = s->rules;
	return BF_OK;
}

static BfStatus
open_piece(BfScanSupply *supply, BfTaskHints demand, BfTask *task, BfError *err)
{
	Scan *s = (Scan *) supply;
	const int32_t first = s->next;
	Piece *p;

	(void) demand;
	if (first == s->table.n)
		return BF_OK;
	s->next = first + s->piece_rows < s->table.n ? first + s->piece_rows : s->table.n;
	BF_NEW(s->arena, p, 1, err);
	p->piece.reader = &p->reader;
	p->reader.next = read_batch;
	p->table = &s->table;
	p->unseen_nulls = s->how.unseen != NULL ? bf_lane_ones()->data.ints : NULL;
	BF_TRY(test_cutter_new(s->arena, &s->table, &p->cutter, err));
	BF_TRY(test_cutter_seek(p->cutter, first, s->next, s->seed, err));
	*task = (BfTask){.data = p, .rows = s->next - first, .owner_only = first % 5 == 1};
	s->n_open++;
	return BF_OK;
}

static void
narrow_piece(const BfScanSupply *supply, BfScanSplit *piece)
{
	(void) supply;
	(void) piece;
}

static BfStatus
convert(BfScanSupply *supply, BfScanConversion *c, BfError *err)
{
	BfFeed *f = c->feed;

	(void) supply;
	(void) err;
	EXPECT(test_on_owner() && bf_validity_count(f->rows, f->n) == f->n);
	c->too_large = f->n > CONVERTED_ROWS_MAX;
	EXPECT(bf_lane_of_vector(&c->batch->cols[c->input], f->list, f->n, 0, &f->inputs[c->input].room,
							 &f->lanes[c->input]));
	f->lanes[c->input].epoch = bf_lane_new_epoch();
	return BF_OK;
}

static void
close_piece(BfScanSupply *supply, BfScanSplit *piece)
{
	(void) piece;
	EXPECT(((Scan *) supply)->n_open-- > 0);
}

static void
stop_scan(BfScanSupply *supply)
{
	(void) supply;
}

static BfStatus
make_scan(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	Scan *s = node->how;

	(void) inputs;
	s->arena = e->arena;
	return bf_scan_new(e, &s->how, out, &test_err);
}

TestNode *
test_scan(const TestTable *t)
{
	Scan *s = TEST_NEW(Scan, 1);
	Formula *f = random_formula(t, false);
	TestNode *node = test_node(make_scan, s, NULL);

	s->supply =
		(BfScanSupply){start_scan, open_piece, narrow_piece, convert, close_piece, stop_scan};
	s->table = *t;
	s->seed = test_random();
	s->piece_rows = t->n / (1 + test_below(6)) + 1;
	for (int32_t i = 0; i < t->n_lanes; i++)
		s->rules[i] = (BfFeedRule){test_one_in(6) ? 0 : UINT64_MAX, INT64_MIN, INT64_MAX,
								   .kind = t->kinds[i], .vector = i};
	s->tests[0] = s->tests[1] = (BfScanTest){f->what, &f->lane, 1};
	s->how = (BfScanning){&s->supply, shape_of(&s->table), t->n_lanes - test_below(2), s->tests,
						  .n_tests = 1 + test_below(2)};
	copy_kinds(&node->rows, t, s->how.n_outputs);
	node->in_order = TEST_ALL_LANES;
	for (int32_t i = 0; i < t->n; i++)
		if (compute(f, test_row(t, i)[f->lane], NULL))
			copy_row(&node->rows, t, i, s->how.n_outputs);
	return node;
}

static TestNode *
scan_of(TestNode *input, bool last)
{
	(void) last;
	return test_scan(&input->rows);
}

TEST(engine_scan)
{
	test_generator(scan_of, 32, 0);
}

TEST(engine_scan_counts_unseen_rows)
{
	static const int32_t numbers[] = {-1, 1, -1, -1, -1};
	_Atomic int64_t nulls[2] = {0};
	BfCountedRows unseen = {0, nulls};
	TestNode *node = test_scan(test_random_table(300, false));
	TestEngine *t = test_engine(3, false);

	((Scan *) node->how)->how.unseen = &unseen;
	((Scan *) node->how)->how.unseen_numbers = numbers;
	EXPECT(test_build(t, node) == BF_OK && test_read(node, false) == BF_OK);
	EXPECT(unseen.rows == 600 && nulls[0] == 0 && nulls[1] > 0);
	test_engine_end(t);
	test_case_end();
}

/* Limit --------------------------------------------------------------------------------------- */

typedef struct Range
{
	BfRowRange range;
	int64_t offset;
	int64_t count;
} Range;

static BfStatus
read_range(BfRowRange *range, int64_t *offset, int64_t *count, BfError *err)
{
	(void) err;
	*offset = ((Range *) range)->offset;
	*count = ((Range *) range)->count;
	return BF_OK;
}

BfRowRange *
test_range(int64_t offset, int64_t count)
{
	Range *r = TEST_NEW(Range, 1);

	*r = (Range){{read_range, false}, offset, count};
	return &r->range;
}

static BfStatus
make_limit(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_limit_new(inputs[0], node->how, out, &test_err);
}

TestNode *
test_limit(TestNode *input, int64_t offset, int64_t count)
{
	TestNode *node = test_node(make_limit, test_range(offset, count), input);

	copy_kinds(&node->rows, &input->rows, input->rows.n_lanes);
	node->in_order = input->in_order;
	for (int64_t i = offset; i < input->rows.n && i - offset < count; i++)
		copy_row(&node->rows, &input->rows, (int32_t) i, input->rows.n_lanes);
	return node;
}

/* Of rows in an unknown order it takes all. */
TestNode *
test_random_limit(TestNode *input, bool last)
{
	const int32_t n = input->rows.n;

	(void) last;
	if (input->in_order != TEST_ALL_LANES)
		return test_limit(input, 0, n + test_below(2));
	return test_limit(input, test_one_in(2) ? 0 : test_below(n + 2),
					  test_one_in(5) ? INT64_MAX : test_below(test_one_in(3) ? 3 : n + 2));
}

TEST(engine_limit)
{
	test_generator(test_random_limit, 24, 0);
}

/* Append -------------------------------------------------------------------------------------- */

typedef struct Choice
{
	BfInputChoice choice;
	int32_t pruned; /* -1: there is no choice */
} Choice;

static BfStatus
prune(BfInputChoice *c, bool *pruned, BfError *err)
{
	(void) err;
	pruned[((Choice *) c)->pruned] = true;
	return BF_OK;
}

static BfStatus
make_append(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	Choice *c = node->how;

	return bf_append_new(e, inputs, node->n_inputs, shape_of(&node->rows),
						 c->pruned < 0 ? NULL : &c->choice, out, &test_err);
}

static TestNode *
append_of(TestNode **inputs, int32_t n, int32_t pruned)
{
	Choice *c = TEST_NEW(Choice, 1);
	TestNode *node = test_node(make_append, c, NULL);

	*c = (Choice){{prune}, pruned};
	copy_kinds(&node->rows, &inputs[0]->rows, inputs[0]->rows.n_lanes);
	node->in_order = TEST_ALL_LANES;
	for (; node->n_inputs < n; node->n_inputs++)
	{
		TestNode *input = node->inputs[node->n_inputs] = inputs[node->n_inputs];

		node->in_order &= order_behind(input);
		for (int32_t i = 0; node->n_inputs != pruned && i < input->rows.n; i++)
			copy_row(&node->rows, &input->rows, i, node->rows.n_lanes);
	}
	return node;
}

TestNode *
test_append(TestNode *first, TestNode *second)
{
	return append_of((TestNode *[]){first, second}, 2, -1);
}

TestNode *
test_random_append(TestNode *input, bool last)
{
	const int32_t own = test_below(3);
	TestNode *inputs[3];

	(void) last;
	for (int32_t i = 0; i < 3; i++)
	{
		const TestTable *reversed = test_sample(&input->rows, test_size());

		inputs[i] = i == own ? input
							 : (test_one_in(3) ? test_rows
											   : test_source)(test_sample(reversed, reversed->n));
	}
	return append_of(inputs, 3, test_one_in(2) ? -1 : (own + 1 + test_below(2)) % 3);
}

TEST(engine_append)
{
	test_generator(test_random_append, 16, 0);
}

/* Materialize --------------------------------------------------------------------------------- */

typedef struct Sharing
{
	bool in_order;
	int32_t lanes[TEST_LANES_MAX];
	TestNode *first; /* reader, which makes the operator */
	BfOperator *shared;
} Sharing;

static BfStatus
make_reader(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	Sharing *s = node->how;

	(void) e;
	if (node == s->first)
		BF_TRY(bf_materialize_new(inputs[0], s->in_order, &s->shared, &test_err));
	return bf_materialized_reader_new(s->shared, s->lanes, node->rows.n_lanes, out, &test_err);
}

/* Two readers, of which either may stop early. */
TestNode *
test_random_materialize(TestNode *input, bool last)
{
	Sharing *s = TEST_NEW(Sharing, 1);
	const int32_t n_lanes = 1 + test_below(6);
	TestNode *readers[2] = {test_node(make_reader, s, input), test_node(make_reader, s, NULL)};
	TestTable *rows = &readers[0]->rows;

	s->in_order = test_one_in(2);
	s->first = readers[0];
	for (; rows->n_lanes < n_lanes; rows->n_lanes++)
	{
		s->lanes[rows->n_lanes] = test_below(input->rows.n_lanes);
		rows->kinds[rows->n_lanes] = input->rows.kinds[s->lanes[rows->n_lanes]];
	}
	for (int32_t i = 0; i < input->rows.n; i++)
	{
		BfCell *row = test_add_row(rows);

		for (int32_t k = 0; k < n_lanes; k++)
			row[k] = test_row(&input->rows, i)[s->lanes[k]];
	}
	readers[1]->rows = *rows;
	for (int i = 0; i < 2; i++)
	{
		readers[i]->in_order = s->in_order ? order_behind(input) : 0;
		if (test_one_in(2))
			readers[i] = test_random_limit(readers[i], last);
	}
	return test_append(readers[0], readers[1]);
}

TEST(engine_materialize)
{
	test_generator(test_random_materialize, 24, 4);
}

TEST(engine_materialize_computes_only_what_is_read)
{
	TestNode *source = test_source(test_random_table(2000, false));
	Sharing s = {.in_order = true};
	TestNode *reader = s.first = test_node(make_reader, &s, source);
	TestNode *limit;
	TestEngine *t = test_engine(3, false);

	((TestSource *) source->how)->task_rows = 100;
	memcpy(s.lanes, first_lanes, sizeof first_lanes);
	reader->rows = source->rows;
	limit = test_limit(reader, 0, 1);
	EXPECT_EQ(test_build(t, limit), BF_OK);
	for (int i = 0; i < 2; i++)
		EXPECT_EQ(test_read(limit, true), BF_OK);
	EXPECT(((TestSource *) source->how)->rows_read <= 100);
	EXPECT_EQ(test_read(reader, false), BF_OK);
	EXPECT_EQ(((TestSource *) source->how)->rows_read, 2000);
	test_engine_end(t);
	test_case_end();
}

/* Unnest -------------------------------------------------------------------------------------- */

static BfStatus
make_unnest(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_unnest_new(inputs[0], *(BfUnnesting *) node->how, out, &test_err);
}

/* The elements of row i are those of a lane in the rows from i on. */
static void
add_elements(TestNode *node, const TestTable *from, int32_t i, int64_t n, int32_t lane)
{
	const BfUnnesting *how = node->how;

	for (int32_t k = 0; k < n || (k == 0 && how->keeps_empty); k++)
	{
		BfCell *row = copy_row(&node->rows, from, i, how->n_kept);

		row[how->n_kept] = (BfCell){k >= n, .v.i = k + 1};
		if (lane >= 0 && k < n)
			row[how->n_kept + 1] = test_row(from, (i + k) % from->n)[lane];
	}
}

static TestNode *
unnest_of(TestNode *input, BfUnnesting *how, bool of_arrays)
{
	TestNode *node = test_node(make_unnest, how, input);

	how->n_kept = test_below(input->rows.n_lanes + !of_arrays);
	how->keeps_empty = test_one_in(2);
	copy_kinds(&node->rows, &input->rows, how->n_kept + 1 + of_arrays);
	node->rows.kinds[how->n_kept] = BF_LANE_INT;
	node->rows.kinds[how->n_kept + 1] = how->layout.kind;
	node->in_order = order_behind(input);
	return node;
}

/* By a lane of small counts, if the input has one. */
TestNode *
test_random_unnest(TestNode *input, bool last)
{
	const TestTable *from = &input->rows;
	BfUnnesting *how = TEST_NEW(BfUnnesting, 1);
	TestNode *node;

	for (how->lane = from->n_lanes - 1; how->lane >= 0; how->lane--)
	{
		bf_i128 total = 0;

		for (int32_t i = 0; from->kinds[how->lane] == BF_LANE_INT && i < from->n; i++)
			total += test_row(from, i)[how->lane].v.i > 0 ? test_row(from, i)[how->lane].v.i : 0;
		if (from->kinds[how->lane] == BF_LANE_INT && total <= 2 * from->n + 3000)
			break;
	}
	if (how->lane < 0)
		return test_random_project(input, last);
	node = unnest_of(input, how, false);
	for (int32_t i = 0; i < from->n; i++)
		add_elements(node, from, i,
					 test_row(from, i)[how->lane].is_null ? 0 : test_row(from, i)[how->lane].v.i,
					 -1);
	return node;
}

static BfCell
array_of(const BfArrayLayout *layout, const TestTable *t, int32_t lane, int32_t first, int32_t n)
{
	bool has_nulls = false;
	BfArrayWriter w;
	BfBuffer *b;

	for (int32_t k = 0; k < n; k++)
		has_nulls |= test_row(t, (first + k) % t->n)[lane].is_null;
	test_must(bf_buffer_new(test_case_arena(), SIZE_MAX, &b, &test_err));
	test_must(bf_array_begin(&w, layout, n, has_nulls, b, &test_err));
	for (int32_t k = 0; k < n; k++)
		test_must(bf_array_add(&w, test_row(t, (first + k) % t->n)[lane], &test_err));
	return (BfCell){.v.view = {b->data, (uint32_t) b->len}};
}

static TestNode *
unnest_arrays(TestNode *input, bool last)
{
	static const BfArrayLayout layouts[] = {[TEST_ID] = {23, BF_LANE_INT, 4, 4},
											[TEST_INT] = {20, BF_LANE_INT, 8, 8},
											[TEST_TEXT] = {25, BF_LANE_BYTES, -1, 4},
											[TEST_FLOAT] = {700, BF_LANE_FLOAT, 4, 4},
											[TEST_SMALL] = {21, BF_LANE_INT, 2, 2}};
	const TestTable *from = &input->rows;
	const int32_t lane = test_below(TEST_SMALL + 1);
	int32_t *lengths = TEST_NEW(int32_t, from->n);
	BfUnnesting *how = TEST_NEW(BfUnnesting, 1);
	TestTable *t = TEST_NEW(TestTable, 1);
	TestNode *node;

	(void) last;
	*how = (BfUnnesting){.lane = TEST_SMALL + 1, .layout = layouts[lane]};
	copy_kinds(t, from, how->lane + 1);
	t->kinds[how->lane] = BF_LANE_BYTES;
	for (int32_t i = 0; i < from->n && i < 600; i++)
	{
		BfCell *row = copy_row(t, from, i, how->lane);

		lengths[i] = i == 90 ? BF_BATCH_ROWS + 1 : test_below(6) - 1;
		if (lengths[i] >= 0)
			row[how->lane] = array_of(&how->layout, from, lane, i, lengths[i]);
	}
	node = unnest_of(test_source(t), how, true);
	for (int32_t i = 0; i < t->n; i++)
		add_elements(node, from, i, lengths[i], lane);
	return node;
}

TEST(engine_unnest)
{
	test_generator(test_random_unnest, 12, 0);
	test_generator(unnest_arrays, 16, 0);
}

/* Expand -------------------------------------------------------------------------------------- */

static BfStatus
make_expand(TestNode *node, BfEngine *e, BfOperator **inputs, BfOperator **out)
{
	(void) e;
	return bf_expand_new(inputs[0], *(BfExpanding *) node->how, out, &test_err);
}

TestNode *
test_random_expand(TestNode *input, bool last)
{
	const TestTable *from = &input->rows;
	BfExpanding *how = TEST_NEW(BfExpanding, 1);
	TestNode *node = test_node(make_expand, how, input);
	int32_t *keys = TEST_NEW(int32_t, 3);
	uint32_t *sets = TEST_NEW(uint32_t, 3);
	TestTable *to = &node->rows;

	(void) last;
	*how = (BfExpanding){keys, test_below(4), sets, 1 + test_below(3), test_below(from->n_lanes)};
	for (int32_t k = 0; k < 3; k++)
	{
		keys[k] = test_below(from->n_lanes);
		sets[k] = (uint32_t) test_below(1 << how->n_keys);
	}
	for (; to->n_lanes < how->n_keys; to->n_lanes++)
		to->kinds[to->n_lanes] = from->kinds[keys[to->n_lanes]];
	to->n_lanes++;
	for (int32_t k = how->first_kept; k < from->n_lanes; k++)
		to->kinds[to->n_lanes++] = from->kinds[k];
	for (int32_t i = 0; i < from->n * how->n_sets; i++)
	{
		const BfCell *own = test_row(from, i / how->n_sets);
		BfCell *row = test_add_row(to);

		for (int32_t k = 0; k < how->n_keys; k++)
			if ((sets[i % how->n_sets] >> k & 1) != 0)
				row[k] = own[keys[k]];
		row[how->n_keys] = (BfCell){.v.i = i % how->n_sets};
		for (int32_t k = how->first_kept; k < from->n_lanes; k++)
			row[how->n_keys + 1 + k - how->first_kept] = own[k];
	}
	return node;
}

TEST(engine_expand)
{
	test_generator(test_random_expand, 12, 0);
}
