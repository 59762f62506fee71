/*
 * pg/join/build.c: fills the table of a join from a pipeline or a plan; see pipeline.h.
 *
 * The side has a lane for each column of the table, and then one for each that says "odd".
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "utils/datum.h"
#include "utils/memutils.h"

#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/spool.h"

/* So small a table takes no more than the buffers of a batch do, whatever the limit says. */
#define BYTES_MIN ((size_t) 256 << 10)

/* Single rows, on their way to becoming a batch. */
typedef struct Singles
{
	BifangBuild *build;
	MemoryContext cxt; /* of their bytes */
	BfLaneRoom *rooms; /* by lane of the side; NULL before the first row */
	int32 n;
	size_t bytes;
} Singles;

static void
compile_source(BifangBuild *b, const List *results)
{
	BifangPipeline *p = b->source;
	ListCell *lc;

	p->condition = BF_EXPR_NONE;
	p->compiler->calls_subplans = true;
	foreach (lc, p->child->ss.ps.plan->qual)
	{
		p->condition = bifang_compile_clause(p->compiler, p->condition, lfirst(lc));
		p->compiled &= p->condition != BF_EXPR_NONE;
	}
	b->results = MemoryContextAlloc(p->scan->cxt, sizeof(int32) * 2 * (Size) list_length(results));
	b->result_states = palloc(sizeof(ExprState *) * (Size) list_length(results));
	for (int i = 0; i < list_length(results); i++)
	{
		const BifangTerm t = bifang_compile_even(p->compiler, list_nth(results, i));

		b->results[i] = t.expr;
		b->results[list_length(results) + i] = BF_EXPR_NONE;
		p->compiled &= t.expr != BF_EXPR_NONE && t.form.kind == b->forms[i].kind &&
					   t.form.scale == b->forms[i].scale;
		b->result_states[i] = ExecInitExpr(list_nth(results, i), &p->child->ss.ps);
	}
	p->lanes = p->compiled ? bifang_lanes_new(p->scan, p->compiler, true) : NULL;
}

void
bifang_build_begin(BifangBuild *b, const List *join, const List *children, MemoryContext table_cxt)
{
	const List *source = bifang_spec_list(join, BIFANG_JOIN_SOURCE);
	const List *results = bifang_spec_list(source, BIFANG_SPEC_RESULTS);
	const int n = list_length(results);
	const int n_keys = list_length(bifang_spec_list(join, BIFANG_JOIN_KEYS));
	const int kind = bifang_spec_int(join, BIFANG_JOIN_KIND);
	BfLaneKind *kinds = palloc(sizeof *kinds * (Size) n);
	BfError err = {0};

	b->forms = palloc(sizeof *b->forms * (Size) n);
	for (int i = 0; i < n; i++)
	{
		b->forms[i] = bifang_form(exprType(list_nth(results, i)), exprTypmod(list_nth(results, i)));
		kinds[i] = b->forms[i].kind;
	}
	BIFANG_CHECK(bf_join_table_new(bifang_arena(table_cxt, "join", BIFANG_ARENA_MAX_SCAN), kinds, n,
								   n_keys, &b->table, &err),
				 &err);
	b->table->keys_suffice = (kind == BF_JOIN_SEMI || kind == BF_JOIN_ANTI) &&
							 bifang_spec_list(join, BIFANG_JOIN_ON) == NIL;
	b->table->notes_matches = kind == BF_JOIN_RIGHT || kind == BF_JOIN_FULL;
	b->rows_expected = bifang_spec_int(join, BIFANG_JOIN_ROWS);
	b->hints = bifang_spec_int(join, BIFANG_JOIN_HINTS);
	b->odd_cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang join", ALLOCSET_SMALL_SIZES);
	if (bifang_spec_int(source, BIFANG_SPEC_SCANNED) < 0)
	{
		b->plan = list_nth(children, bifang_spec_int(source, BIFANG_SPEC_CHILD));
		return;
	}
	b->source = bifang_pipeline_begin(source, children);
	compile_source(b, results);
}

static uint32
passes_for(const BfJoinTable *t, int64 rows, size_t text_bytes)
{
	return bf_join_table_passes(t, rows, text_bytes, Max(get_hash_memory_limit(), BYTES_MIN));
}

void
bifang_build_open(BifangBuild *b)
{
	const BfJoinTable *t = b->table;
	BfLaneKind *kinds = palloc(sizeof *kinds * 2 * (Size) t->n_columns);

	for (int32 i = 0; i < 2 * t->n_columns; i++)
		kinds[i] = i < t->n_columns ? b->forms[i].kind : BF_LANE_INT;
	b->side = bifang_side_new(
		b->source != NULL ? b->source->scan->cxt : MemoryContextGetParent(b->odd_cxt),
		b->source != NULL ? b->source->compiler->program : NULL, kinds, 2 * t->n_columns,
		(b->hints & BIFANG_HINT_LARGE) != 0
			? bifang_side_parts(passes_for(t, (int64) b->rows_expected, 0))
			: 1);
	b->side->how.values = b->results;
	b->side->how.n_keys = t->n_keys;
	if (b->source != NULL)
		memcpy(b->side->how.keys, b->results, sizeof(int32) * (Size) t->n_keys);
	pfree(kinds);
}

/* Single rows --------------------------------------------------------------------------------- */

static void
write_singles(Singles *s)
{
	BifangSide *side = s->build->side;
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	uint64 rows[BF_VALIDITY_WORDS];
	BfError err = {0};

	if (s->n == 0)
		return;
	for (int32 i = 0; i < side->how.shape.n_lanes; i++)
		side->own->lanes[i] = bf_lane_close(&s->rooms[i], side->how.shape.kinds[i], s->n);
	for (int32 k = 0; k < side->how.n_keys; k++)
		keys[k] = &side->own->lanes[k];
	bf_bits_first(rows, s->n, BF_VALIDITY_WORDS);
	BIFANG_CHECK(bf_spooler_add(side->own, keys, rows, s->n, &err), &err);
	bifang_spool_tend(side->how.shape.spool, 1);
	MemoryContextReset(s->cxt);
	s->n = 0;
	s->bytes = 0;
}

static void
make_rooms(Singles *s)
{
	const BifangSide *side = s->build->side;
	BfError err = {0};

	s->rooms = MemoryContextAlloc(side->cxt, sizeof *s->rooms * (Size) side->how.shape.n_lanes);
	for (int32 i = 0; i < side->how.shape.n_lanes; i++)
		BIFANG_CHECK(bf_lane_room(side->arena, side->how.shape.kinds[i], &s->rooms[i], &err), &err);
}

static void
add_values(Singles *s, const Datum *values, const bool *nulls)
{
	BifangBuild *b = s->build;
	const int32 n = b->table->n_columns;
	MemoryContext old = MemoryContextSwitchTo(s->cxt);

	if (s->rooms == NULL)
		make_rooms(s);
	for (int32 i = 0; i < n; i++)
	{
		BfCell cell;
		const bool odd =
			!bifang_form_cell(&b->forms[i], (NullableDatum){values[i], nulls[i]}, &cell);

		if (odd)
		{
			MemoryContextSwitchTo(b->odd_cxt);
			cell.v.i = list_length(b->odd_values);
			b->odd_values = lappend(b->odd_values, PG_DETOAST_DATUM_COPY(values[i]));
			MemoryContextSwitchTo(s->cxt);
		}
		else if (b->forms[i].kind == BF_LANE_BYTES && !cell.is_null)
		{
			cell.v.view.ptr = memcpy(palloc(cell.v.view.len), cell.v.view.ptr, cell.v.view.len);
			s->bytes += cell.v.view.len;
		}
		bf_lane_put(&s->rooms[i], b->forms[i].kind, s->n, cell);
		bf_lane_put(&s->rooms[n + i], BF_LANE_INT, s->n, (BfCell){.v.i = odd});
	}
	MemoryContextSwitchTo(old);
	if (++s->n == BF_BATCH_ROWS || s->bytes > BYTES_MIN)
		write_singles(s);
}

static void
add_joined_row(void *arg, ExprContext *econtext)
{
	const BifangBuild *b = ((Singles *) arg)->build;
	Datum *values = palloc(sizeof *values * (Size) b->table->n_columns);
	bool *nulls = palloc(sizeof *nulls * (Size) b->table->n_columns);

	for (int32 i = 0; i < b->table->n_columns; i++)
		values[i] = ExecEvalExpr(b->result_states[i], econtext, &nulls[i]);
	add_values(arg, values, nulls);
}

/* Reading the source -------------------------------------------------------------------------- */

static void
read_plan(Singles *s)
{
	for (;;)
	{
		TupleTableSlot *row = ExecProcNode(s->build->plan);

		if (TupIsNull(row))
			return;
		slot_getallattrs(row);
		add_values(s, row->tts_values, row->tts_isnull);
	}
}

static BfTaker *
new_partial(void *arg, int n)
{
	const BifangBuild *b = ((Singles *) arg)->build;

	return bifang_side_taker(b->side, b->source, b->source->n_joins);
}

static void
read_pipeline(Singles *s)
{
	BifangPipeline *p = s->build->source;
	BifangSide *side = s->build->side;
	const BifangJoinedSink sink = {bf_spooler_visit, side->own, add_joined_row, new_partial, s};

	while (bifang_pipeline_next_pass(p))
	{
		if (p->replay == NULL)
			bifang_side_scan(side, p, p->n_joins, add_joined_row, s);
		while (bifang_pipeline_join_rest(p, &sink))
			bifang_spool_tend(side->how.shape.spool, 1);
	}
}

void
bifang_build_read(BifangBuild *b, bool in_order)
{
	MemoryContext old = MemoryContextSwitchTo(MemoryContextGetParent(b->odd_cxt));
	Singles singles = {b,
					   AllocSetContextCreate(b->side->cxt, "bifang rows", ALLOCSET_DEFAULT_SIZES)};

	if (b->source != NULL)
	{
		b->source->in_order = in_order;
		read_pipeline(&singles);
	}
	else
		read_plan(&singles);
	write_singles(&singles);
	bifang_side_close(b->side);
	b->table->passes = passes_for(b->table, b->side->rows, b->side->text_bytes);
	MemoryContextSwitchTo(old);
}

/* The table ----------------------------------------------------------------------------------- */

void
bifang_build_fill(BifangBuild *b, uint32 pass)
{
	BfJoinTable *t = b->table;
	const BfLane *lanes;
	BfError err = {0};
	int32 n;

	t->pass = pass;
	BIFANG_CHECK(bf_join_table_clear(t, b->side->rows / t->passes, &err), &err);
	bifang_side_seek(b->side, pass, t->passes);
	while ((n = bifang_side_read(b->side, &lanes)) > 0)
		BIFANG_CHECK(bf_join_table_add(t, lanes, lanes + t->n_columns, n, &err), &err);
	if (t->passes == 1)
		bifang_side_free(&b->side);
	b->rows_max = Max(b->rows_max, t->n - 1);
	BIFANG_CHECK(bf_join_table_finish(t, &err), &err);
}

void
bifang_build_drop(BifangBuild *b)
{
	BfError err = {0};

	bifang_side_free(&b->side);
	BIFANG_CHECK(bf_join_table_clear(b->table, 0, &err), &err);
	BIFANG_CHECK(bf_join_table_finish(b->table, &err), &err);
}

void
bifang_build_rescan(BifangBuild *b)
{
	if (b->source != NULL)
		bifang_pipeline_rescan(b->source);
	bifang_side_free(&b->side);
	MemoryContextReset(b->odd_cxt);
	b->odd_values = NIL;
}
