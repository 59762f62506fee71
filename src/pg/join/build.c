/*
 * pg/join/build.c: fills the table of a join from a pipeline or a plan; see pipeline.h.
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "utils/datum.h"
#include "utils/memutils.h"

#include "pg/scan/executor/node.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* So small a table takes no more than the buffers of a batch do, whatever the limit says. */
#define BYTES_MIN ((size_t) 256 << 10)

static void
compile_source(BifangBuild *b, const List *results)
{
	BifangPipeline *p = b->source;
	ListCell *lc;

	b->condition = BF_EXPR_NONE;
	foreach (lc, p->child->ss.ps.plan->qual)
	{
		b->condition = bifang_compile_clause(p->compiler, b->condition, lfirst(lc));
		p->compiled &= b->condition != BF_EXPR_NONE;
	}
	b->results = palloc(sizeof *b->results * (Size) list_length(results));
	b->result_states = palloc(sizeof(ExprState *) * (Size) list_length(results));
	for (int i = 0; i < list_length(results); i++)
	{
		const BifangTerm t = bifang_compile_even(p->compiler, list_nth(results, i));

		b->results[i] = t.expr;
		p->compiled &= t.expr != BF_EXPR_NONE && t.form.kind == b->forms[i].kind &&
					   t.form.scale == b->forms[i].scale;
		b->result_states[i] = ExecInitExpr(list_nth(results, i), &p->child->ss.ps);
	}
	b->lanes = bifang_lanes_new(p->scan, p->compiler, true);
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
	b->odd_cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang join", ALLOCSET_SMALL_SIZES);
	if (bifang_spec_int(source, BIFANG_SPEC_SCANNED) >= 0)
	{
		b->source = bifang_pipeline_begin(source, children);
		compile_source(b, results);
		return;
	}
	b->plan = list_nth(children, bifang_spec_int(source, BIFANG_SPEC_CHILD));
	b->spooled =
		ExecInitExtraTupleSlot(b->plan->state, ExecGetResultType(b->plan), &TTSOpsMinimalTuple);
}

/* Adding rows --------------------------------------------------------------------------------- */

static size_t
bytes_max(void)
{
	return Max(get_hash_memory_limit(), BYTES_MIN);
}

static void
clear(BifangBuild *b)
{
	BfError err = {0};

	BIFANG_CHECK(bf_join_table_clear(b->table, &err), &err);
	MemoryContextReset(b->odd_cxt);
	b->odd_values = NIL;
}

/* A table that is too large is only measured from then on. */
static void
check_size(BifangBuild *b, bool may_divide)
{
	if (!may_divide || bf_join_table_bytes(b->table) <= bytes_max())
		return;
	b->bytes_dropped += bf_join_table_bytes(b->table);
	clear(b);
}

static void
add_values(BifangBuild *b, const Datum *values, const bool *nulls)
{
	const int n = b->table->n_columns;
	BfCell *cells = palloc(sizeof *cells * (Size) n);
	BfLane *lanes = palloc(sizeof *lanes * (Size) n);
	const BfLane **pointers = palloc(sizeof(BfLane *) * (Size) n);
	bool *odd = palloc(sizeof *odd * (Size) n);
	const uint64 one = 1;
	BfError err;

	for (int i = 0; i < n; i++)
	{
		odd[i] = !bifang_form_cell(&b->forms[i], (NullableDatum){values[i], nulls[i]}, &cells[i]);
		if (odd[i])
		{
			MemoryContext old = MemoryContextSwitchTo(b->odd_cxt);

			cells[i].v.i = list_length(b->odd_values);
			b->odd_values = lappend(b->odd_values, PG_DETOAST_DATUM_COPY(values[i]));
			MemoryContextSwitchTo(old);
		}
		lanes[i] = bifang_lane_of_cell(b->forms[i].kind, &cells[i]);
		pointers[i] = &lanes[i];
	}
	bf_error_clear(&err);
	BIFANG_CHECK(bf_join_table_add(b->table, pointers, &one, 1, odd, &err), &err);
}

/* From a plan --------------------------------------------------------------------------------- */

static TupleTableSlot *
next_row(BifangBuild *b, bool spooled)
{
	TupleTableSlot *row;

	if (spooled)
		return tuplestore_gettupleslot(b->spool, true, false, b->spooled) ? b->spooled : NULL;
	row = ExecProcNode(b->plan);
	if (TupIsNull(row))
		return NULL;
	tuplestore_puttupleslot(b->spool, row);
	return row;
}

static void
fill_from_plan(BifangBuild *b, bool may_divide, MemoryContext row_cxt)
{
	const bool spooled = b->spool != NULL;
	TupleTableSlot *row;

	if (spooled)
		tuplestore_rescan(b->spool);
	else
		b->spool = tuplestore_begin_heap(false, false, work_mem);
	while ((row = next_row(b, spooled)) != NULL)
	{
		MemoryContext old = MemoryContextSwitchTo(row_cxt);

		CHECK_FOR_INTERRUPTS();
		slot_getallattrs(row);
		add_values(b, row->tts_values, row->tts_isnull);
		MemoryContextSwitchTo(old);
		MemoryContextReset(row_cxt);
		check_size(b, may_divide);
	}
}

/* From a pipeline ----------------------------------------------------------------------------- */

static BfStatus
add_lanes(void *arg, const uint64_t *rows, int32_t n, bool trial, BfError *err)
{
	const BifangBuild *b = arg;
	const BfLane *lanes[MaxTupleAttributeNumber + BF_JOIN_KEYS_MAX];

	for (int32 i = 0; i < b->table->n_columns; i++)
		BF_TRY(
			bf_program_compute(b->source->compiler->program, b->results[i], rows, &lanes[i], err));
	return trial ? BF_OK : bf_join_table_add(b->table, lanes, rows, n, NULL, err);
}

static void
add_joined_row(void *arg, ExprContext *econtext)
{
	BifangBuild *b = arg;
	Datum *values = palloc(sizeof *values * (Size) b->table->n_columns);
	bool *nulls = palloc(sizeof *nulls * (Size) b->table->n_columns);

	for (int32 i = 0; i < b->table->n_columns; i++)
		values[i] = ExecEvalExpr(b->result_states[i], econtext, &nulls[i]);
	add_values(b, values, nulls);
}

static bool
add_batch(BifangBuild *b)
{
	BifangPipeline *p = b->source;
	BfFeed *f = p->compiled ? bifang_lanes_load(b->lanes) : NULL;
	BfStatus status;
	BfError err;

	if (f == NULL)
		return false;
	bf_error_clear(&err);
	status = bf_program_narrow(f->program, b->condition, f->rows, &err);
	if (status == BF_OK)
		status = bf_probe_run(p->probe, f->rows, f->n, add_lanes, b, &err);
	if (status == BF_ERR_VALUE)
		return false;
	BIFANG_CHECK(status, &err);
	bifang_node_count(p->child, bf_batch_n(p->scan->open.batch), bf_validity_count(f->rows, f->n));
	return true;
}

static void
fill_from_pipeline(BifangBuild *b, bool may_divide)
{
	BifangPipeline *p = b->source;

	if (b->source_has_run)
	{
		ExecReScan(&p->child->ss.ps);
		p->built = false;
	}
	b->source_has_run = true;
	while (bifang_pipeline_next_pass(p))
		while (bifang_node_take_batch(p->child))
		{
			for (bool done = add_batch(b); !done && bifang_scan_next_slice(p->scan);)
				while (p->scan->slice.row < p->scan->slice.n)
					bifang_node_count(p->child, 1, bifang_pipeline_join_row(p, add_joined_row, b));
			check_size(b, may_divide);
		}
}

void
bifang_build_fill(BifangBuild *b, bool may_divide)
{
	MemoryContext old = MemoryContextSwitchTo(MemoryContextGetParent(b->odd_cxt));
	MemoryContext row_cxt = AllocSetContextCreate(old, "bifang row", ALLOCSET_SMALL_SIZES);
	BfError err = {0};

	b->bytes_dropped = 0;
	clear(b);
	if (b->source != NULL)
		fill_from_pipeline(b, may_divide);
	else
		fill_from_plan(b, may_divide, row_cxt);
	MemoryContextDelete(row_cxt);
	MemoryContextSwitchTo(old);
	if (b->bytes_dropped > 0)
	{
		b->table->passes =
			(uint32) ((b->bytes_dropped + bf_join_table_bytes(b->table)) / bytes_max() + 1);
		bifang_build_fill(b, false);
		return;
	}
	b->rows_max = Max(b->rows_max, b->table->n - 1);
	BIFANG_CHECK(bf_join_table_finish(b->table, &err), &err);
}

void
bifang_build_rescan(BifangBuild *b)
{
	if (b->spool != NULL)
		tuplestore_end(b->spool);
	b->spool = NULL;
	b->source_has_run = false;
	b->table->passes = 1;
	b->table->n = 0;
	if (b->source != NULL)
		bifang_pipeline_rescan(b->source);
}
