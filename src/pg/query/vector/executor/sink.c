/*
 * pg/query/vector/executor/sink.c: see sink.h.
 */
#include "pg/query/vector/executor/sink.h"

#include "catalog/pg_collation.h"
#include "optimizer/optimizer.h"

#include "pg/query/vector/executor/internal.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

struct BifangChunkTest
{
	BfEvaluation what;
	BfCounters count;
	BfEvaluator *evaluator;
};

BifangTopNode *
bifang_sink_of(PlanState *ps)
{
	const BifangSubstitute *s = bifang_substitute_of(ps->plan);

	return s != NULL && s->kind == &bifang_write_kind ? (BifangTopNode *) ps : NULL;
}

const BifangField *
bifang_sink_field(const BifangTopNode *n, AttrNumber column)
{
	return n->defaults[column - 1] != NULL ? NULL : n->fields[column - 1];
}

bool
bifang_sink_has_defaults(const BifangTopNode *n)
{
	return n->has_defaults;
}

int32
bifang_sink_lanes(const BifangTopNode *n)
{
	return n->fragment->op->shape.n_lanes;
}

void **
bifang_sink_consumer_state(BifangTopNode *n)
{
	return &n->taker;
}

const BfChunk *
bifang_sink_offer(BifangTopNode *n)
{
	BifangInstrumentation *instrument = n->node.css.ss.ps.instrument;
	bool found;

	if (n->is_offered && n->rest.n_selected > 0)
		return NULL;
	if (instrument != NULL)
		InstrStartNode(instrument);
	found = bifang_top_has_rows(n);
	if (instrument != NULL)
		InstrStopNode(instrument, 0);
	n->is_offered = true;
	return found ? &n->rest : NULL;
}

void
bifang_sink_take(BifangTopNode *n, const uint16 *rows, int32 count)
{
	for (int32 i = 0; i < count; i++)
		bf_validity_set(n->rest.rows, rows[i], false);
	n->rest.n_selected -= count;
	if (n->node.css.ss.ps.instrument != NULL)
		InstrUpdateTupleCount(n->node.css.ss.ps.instrument, count);
}

/* One expression that has no program sends all that are computed with it to the server. So each
 * column is printed by itself. */
void
bifang_sink_make_lines(BifangTopNode *n, BfCsvStyle style)
{
	MemoryContext caller = MemoryContextSwitchTo(n->node.engine->cxt);
	BifangFragment *f = n->fragment;
	int32 *lanes = palloc((Size) style.n_fields * sizeof *lanes);

	Assert(n->stream == NULL && !n->has_defaults);
	for (int i = 0; i < style.n_fields; i++)
	{
		CoerceViaIO *text = makeNode(CoerceViaIO);

		text->arg = list_nth(f->outputs, i);
		text->resulttype = TEXTOID;
		text->resultcollid = DEFAULT_COLLATION_OID;
		text->coerceformat = COERCE_EXPLICIT_CAST;
		text->location = -1;
		lanes[i] = bifang_fragment_field(f, bifang_fragment_extend(f, (Expr *) text))->lane;
	}
	BIFANG_CALL(bf_csv_lines_new, f->op, style, lanes, &f->op);
	n->node.engine->scans.is_printed = true;
	MemoryContextSwitchTo(caller);
}

/* The executor tests a chunk again that has failed here, so a user's function would run twice. */
BifangChunkTest *
bifang_sink_test(BifangTopNode *n, List *conditions)
{
	MemoryContext caller;
	BifangChunkTest *t;

	if (bifang_expression_refusal(conditions, &(BifangNodeDemands){.stops_early = true}, false))
		return NULL;
	bifang_foreach (const Var, var, pull_var_clause((Node *) conditions, 0))
		if (var->varattno <= 0 || bifang_sink_field(n, var->varattno) == NULL)
			return NULL;
	caller = MemoryContextSwitchTo(n->node.engine->cxt);
	t = palloc0(sizeof *t);
	t->what = bifang_evaluation(n->fragment, bifang_fragment_resolve(n->fragment, conditions), NIL,
								&(List *){NIL});
	if (conditions != NIL)
		BIFANG_CALL(bf_evaluator_new, bifang_arena(CurrentMemoryContext, "constraints", SIZE_MAX),
					&t->what, &t->count, &t->evaluator);
	MemoryContextSwitchTo(caller);
	return t;
}

bool
bifang_sink_passes(BifangChunkTest *test, BfChunk chunk)
{
	const int32 n = chunk.n_selected;

	if (test->evaluator != NULL)
		BIFANG_CALL(bf_evaluate, test->evaluator, &chunk, NULL);
	return chunk.n_selected == n;
}
