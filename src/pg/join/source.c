/*
 * pg/join/source.c: reads the rows of a pipeline, or of any plan, into a side; see internal.h.
 *
 * The side has a lane for each column, and then one for each that says "odd".
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "nodes/nodeFuncs.h"
#include "utils/memutils.h"

#include "pg/server/error.h"
#include "pg/server/spool.h"

#define SINGLES_BYTES_MAX ((size_t) 256 << 10)

/* Single rows, on their way to becoming a batch. */
typedef struct Singles
{
	BifangJoinSource *source;
	MemoryContext cxt; /* of their bytes */
	BfLaneRoom *rooms; /* by lane of the side; NULL before the first row */
	int32 n;
	size_t bytes;
} Singles;

static int32 *
no_results(MemoryContext cxt, int32 n_columns)
{
	int32 *results = MemoryContextAlloc(cxt, sizeof *results * 2 * (Size) n_columns);

	for (int32 i = 0; i < 2 * n_columns; i++)
		results[i] = BF_EXPR_NONE;
	return results;
}

static void
compile_pipeline(BifangJoinSource *from, const List *results)
{
	BifangPipeline *p = from->pipeline;
	ListCell *lc;

	p->condition = BF_EXPR_NONE;
	p->compiler->calls_subplans = true;
	foreach (lc, p->child->ss.ps.plan->qual)
	{
		p->condition = bifang_compile_clause(p->compiler, p->condition, lfirst(lc));
		p->compiled &= p->condition != BF_EXPR_NONE;
	}
	from->result_states = palloc(sizeof(ExprState *) * (Size) list_length(results));
	for (int i = 0; i < list_length(results); i++)
	{
		const BifangTerm t = bifang_compile_even(p->compiler, list_nth(results, i));

		from->results[i] = t.expr;
		p->compiled &= t.expr != BF_EXPR_NONE && t.form.kind == from->forms[i].kind &&
					   t.form.scale == from->forms[i].scale;
		from->result_states[i] = ExecInitExpr(list_nth(results, i), &p->child->ss.ps);
	}
}

void
bifang_join_source_begin(BifangJoinSource *from, const List *spec, const List *children,
						 int32 n_columns, int32 n_keys)
{
	const List *results =
		list_truncate(list_copy(bifang_spec_list(spec, BIFANG_SPEC_RESULTS)), n_columns);

	*from = (BifangJoinSource){n_columns, n_keys, palloc(sizeof(BifangForm) * (Size) n_columns),
							   palloc(sizeof(BfLaneKind) * 2 * (Size) n_columns)};
	for (int i = 0; i < n_columns; i++)
	{
		from->forms[i] = bifang_form_of(list_nth(results, i));
		from->kinds[i] = from->forms[i].kind;
		from->kinds[n_columns + i] = BF_LANE_INT;
	}
	from->odd_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang join", ALLOCSET_SMALL_SIZES);
	if (bifang_spec_int(spec, BIFANG_SPEC_SCANNED) < 0)
	{
		const List *groups = bifang_spec_list(spec, BIFANG_SPEC_GROUPS);

		from->plan = list_nth(children, bifang_spec_int(spec, BIFANG_SPEC_CHILD));
		from->results = no_results(CurrentMemoryContext, n_columns);
		if (groups != NIL)
			from->groups =
				bifang_groups_methods->begin(from->plan, groups, from->forms, from->results);
		return;
	}
	from->pipeline = bifang_pipeline_begin(spec, children);
	from->results = no_results(from->pipeline->scan->cxt, n_columns);
	compile_pipeline(from, results);
}

void
bifang_join_source_ready(BifangJoinSource *from)
{
	BifangPipeline *p = from->pipeline;

	if (p != NULL && p->compiled)
		p->lanes = bifang_lanes_new(p->scan, p->compiler, true);
}

void
bifang_join_source_open(BifangJoinSource *from, int32 n_parts)
{
	const BifangPipeline *p = from->pipeline;

	from->side = bifang_side_new(p != NULL ? p->scan->cxt : MemoryContextGetParent(from->odd_cxt),
								 p != NULL ? p->compiler->program : NULL, from->kinds,
								 2 * from->n_columns, n_parts);
	from->side->how.values = from->results;
	from->side->how.n_keys = from->n_keys;
	memcpy(from->side->how.keys, from->results, sizeof(int32) * (Size) from->n_keys);
}

/* Single rows --------------------------------------------------------------------------------- */

static void
write_singles(Singles *s)
{
	BifangSide *side = s->source->side;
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
	const BifangSide *side = s->source->side;
	BfError err = {0};

	s->rooms = MemoryContextAlloc(side->cxt, sizeof *s->rooms * (Size) side->how.shape.n_lanes);
	for (int32 i = 0; i < side->how.shape.n_lanes; i++)
		BIFANG_CHECK(bf_lane_room(side->arena, side->how.shape.kinds[i], &s->rooms[i], &err), &err);
}

static void
add_values(Singles *s, const Datum *values, const bool *nulls)
{
	BifangJoinSource *from = s->source;
	const int32 n = from->n_columns;
	MemoryContext old = MemoryContextSwitchTo(s->cxt);

	if (s->rooms == NULL)
		make_rooms(s);
	for (int32 i = 0; i < n; i++)
	{
		BfCell cell;
		const NullableDatum d = {values[i], nulls[i]};
		const bool odd = i >= from->n_keys && !bifang_form_cell(&from->forms[i], d, &cell);

		if (i < from->n_keys)
			cell = bifang_key_cell(&from->forms[i], d);
		if (odd)
		{
			MemoryContextSwitchTo(from->odd_cxt);
			cell.v.i = list_length(from->odd_values);
			from->odd_values = lappend(from->odd_values, PG_DETOAST_DATUM_COPY(values[i]));
			MemoryContextSwitchTo(s->cxt);
		}
		else if (from->forms[i].kind == BF_LANE_BYTES && !cell.is_null)
		{
			cell.v.view.ptr = memcpy(palloc(cell.v.view.len), cell.v.view.ptr, cell.v.view.len);
			s->bytes += cell.v.view.len;
		}
		bf_lane_put(&s->rooms[i], from->forms[i].kind, s->n, cell);
		bf_lane_put(&s->rooms[n + i], BF_LANE_INT, s->n, (BfCell){.v.i = odd});
	}
	MemoryContextSwitchTo(old);
	if (++s->n == BF_BATCH_ROWS || s->bytes > SINGLES_BYTES_MAX)
		write_singles(s);
}

static void
add_joined_row(void *arg, ExprContext *econtext)
{
	const BifangJoinSource *from = ((Singles *) arg)->source;
	Datum *values = palloc(sizeof *values * (Size) from->n_columns);
	bool *nulls = palloc(sizeof *nulls * (Size) from->n_columns);

	for (int32 i = 0; i < from->n_columns; i++)
		values[i] = ExecEvalExpr(from->result_states[i], econtext, &nulls[i]);
	add_values(arg, values, nulls);
}

/* Reading the source -------------------------------------------------------------------------- */

static void
read_plan(Singles *s)
{
	for (;;)
	{
		TupleTableSlot *row = ExecProcNode(s->source->plan);

		if (TupIsNull(row))
			return;
		slot_getallattrs(row);
		add_values(s, row->tts_values, row->tts_isnull);
	}
}

static BfTaker *
new_partial(void *arg, int n)
{
	const BifangJoinSource *from = ((Singles *) arg)->source;

	return bifang_side_taker(from->side, from->pipeline, from->pipeline->n_joins);
}

static void
read_pipeline(Singles *s)
{
	BifangPipeline *p = s->source->pipeline;
	BifangSide *side = s->source->side;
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
bifang_join_source_read(BifangJoinSource *from, bool in_order)
{
	MemoryContext old = MemoryContextSwitchTo(MemoryContextGetParent(from->odd_cxt));
	Singles singles = {
		from, AllocSetContextCreate(from->side->cxt, "bifang rows", ALLOCSET_DEFAULT_SIZES)};

	if (from->groups != NULL)
		from->groups->side = in_order ? NULL : &from->side->spoolers;
	if (from->pipeline != NULL)
	{
		from->pipeline->in_order = in_order;
		read_pipeline(&singles);
	}
	else
		read_plan(&singles);
	write_singles(&singles);
	bifang_side_close(from->side);
	MemoryContextSwitchTo(old);
}

NullableDatum
bifang_join_source_datum(const BifangJoinSource *from, int32 column, BfCell cell, bool odd)
{
	return odd ? (NullableDatum){PointerGetDatum(list_nth(from->odd_values, (int) cell.v.i))}
			   : bifang_form_datum(&from->forms[column], cell);
}

void
bifang_join_source_rescan(BifangJoinSource *from)
{
	if (from->pipeline != NULL)
		bifang_pipeline_rescan(from->pipeline);
	bifang_side_free(&from->side);
	MemoryContextReset(from->odd_cxt);
	from->odd_values = NIL;
}
