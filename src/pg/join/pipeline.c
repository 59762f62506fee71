/*
 * pg/join/pipeline.c: see pipeline.h.
 */
#include "pg/join/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "utils/builtins.h"

#include "pg/scan/executor/node.h"
#include "pg/server/error.h"

static List *
added_by(const List *join)
{
	const List *source = bifang_spec_list(join, BIFANG_JOIN_SOURCE);

	return list_copy_tail(bifang_spec_list(source, BIFANG_SPEC_RESULTS),
						  list_length(bifang_spec_list(join, BIFANG_JOIN_KEYS)));
}

static TupleDesc
wide_row(BifangPipeline *p, const List *joins)
{
	TupleDesc scanned = p->child->ss.ss_ScanTupleSlot->tts_tupleDescriptor;
	List *added = NIL;
	TupleDesc wide;
	ListCell *lc;

	foreach (lc, joins)
	{
		p->builds[foreach_current_index(lc)].first_column = scanned->natts + list_length(added);
		added = list_concat(added, added_by(lfirst(lc)));
	}
	wide = CreateTemplateTupleDesc(scanned->natts + list_length(added));
	for (int i = 1; i <= scanned->natts; i++)
		TupleDescCopyEntry(wide, (AttrNumber) i, scanned, (AttrNumber) i);
	foreach (lc, added)
		TupleDescInitEntry(wide, (AttrNumber) (scanned->natts + foreach_current_index(lc) + 1),
						   NULL, exprType(lfirst(lc)), exprTypmod(lfirst(lc)), 0);
	return wide;
}

static void
begin_join(BifangPipeline *p, int32 i, const List *join, const List *children)
{
	PlanState *ps = &p->child->ss.ps;
	List *keys = bifang_spec_list(join, BIFANG_JOIN_KEYS);
	BifangBuild *b = &p->builds[i];

	/* The scan's threads use the table, and only the scan's memory is sure to outlive them. */
	bifang_build_begin(b, join, children, p->scan->cxt);
	p->joins[i].table = b->table;
	b->keys = ExecInitExprList(keys, ps);
	for (int k = 0; k < list_length(keys); k++)
		b->key_forms[k] = bifang_form(exprType(list_nth(keys, k)), -1);
	b->on = ExecInitQual(bifang_spec_list(join, BIFANG_JOIN_ON), ps);
	b->after = ExecInitQual(bifang_spec_list(join, BIFANG_JOIN_AFTER), ps);
}

BifangPipeline *
bifang_pipeline_begin(const List *spec, const List *children)
{
	const List *joins = bifang_spec_list(spec, BIFANG_SPEC_JOINS);
	PlanState *child = list_nth(children, bifang_spec_int(spec, BIFANG_SPEC_CHILD));
	BifangPipeline *p = palloc(sizeof *p);
	BfError err = {0};

	check_stack_depth();
	if (bifang_node_of(child) == NULL)
		elog(ERROR, "a vector join has no scan below it");
	*p = (BifangPipeline){spec, (ForeignScanState *) child, bifang_node_of(child)->scan,
						  .n_joins = list_length(joins)};
	p->scan->use.passes = true;
	p->joins = palloc0(sizeof *p->joins * (Size) p->n_joins);
	p->builds = palloc0(sizeof *p->builds * (Size) p->n_joins);
	p->compiler = bifang_compiler_new(&p->child->ss, true);
	p->compiler->row = wide_row(p, joins);
	p->econtext = CreateExprContext(child->state);
	p->econtext->ecxt_scantuple = ExecStoreAllNullTuple(
		ExecInitExtraTupleSlot(child->state, p->compiler->row, &TTSOpsVirtual));
	p->compiled = bifang_spec_compile(spec, p->compiler, p->joins);
	for (int32 i = 0; i < p->n_joins; i++)
		begin_join(p, i, list_nth(joins, i), children);
	BIFANG_CHECK(bf_probe_new(p->compiler->arena, p->compiler->program, p->joins, p->n_joins,
							  &p->probe, &err),
				 &err);
	return p;
}

/* Passes -------------------------------------------------------------------------------------- */

/* With an empty table, an inner or semi join gives no row in this pass. */
static bool
is_futile(const BifangPipeline *p, int32 n_joins)
{
	for (int32 i = 0; i < n_joins; i++)
		if (p->joins[i].table->n == 1 && p->joins[i].table->passes == 1 &&
			(p->joins[i].kind == BF_JOIN_INNER || p->joins[i].kind == BF_JOIN_SEMI))
			return true;
	return false;
}

static void
go_to_pass(BifangBuild *b, uint32 pass)
{
	const bool first = b->table->n == 0;

	if (!first && b->table->pass == pass)
		return;
	b->table->pass = pass;
	bifang_build_fill(b, first);
}

/* The passes of several tables count like the digits of a number. */
bool
bifang_pipeline_next_pass(BifangPipeline *p)
{
	int32 next = 0;

	if (!p->built)
	{
		for (; next < p->n_joins && !is_futile(p, next); next++)
			go_to_pass(&p->builds[next], 0);
		p->built = true;
		return !is_futile(p, next);
	}
	while (next < p->n_joins && p->joins[next].table->pass + 1 >= p->joins[next].table->passes)
		next++;
	if (next == p->n_joins)
		return false;
	for (int32 i = 0; i <= next; i++)
		go_to_pass(&p->builds[i], i < next ? 0 : p->joins[i].table->pass + 1);
	ExecReScan(&p->child->ss.ps);
	return true;
}

void
bifang_pipeline_rescan(BifangPipeline *p)
{
	/* Threads may still be using the tables. */
	bifang_scan_stop(p->scan);
	bf_program_forget(p->compiler->program);
	p->built = false;
	for (int32 i = 0; i < p->n_joins; i++)
		bifang_build_rescan(&p->builds[i]);
}

/* EXPLAIN ------------------------------------------------------------------------------------- */

static void
describe(const BifangPipeline *p, bool analyze, StringInfo to)
{
	static const char *const kinds[] = {"inner", "left", "semi", "anti"};

	appendStringInfoString(to, quote_identifier(p->scan->relname));
	for (int32 i = 0; i < p->n_joins; i++)
	{
		const BifangBuild *b = &p->builds[i];
		const bool nested = b->source != NULL && b->source->n_joins > 0;

		appendStringInfo(to, " %s %s", kinds[p->joins[i].kind], nested ? "(" : "");
		if (b->source != NULL)
			describe(b->source, analyze, to);
		appendStringInfoString(to, b->source == NULL ? "subplan" : nested ? ")" : "");
		if (analyze && b->table->passes > 1)
			appendStringInfo(to, " [" INT64_FORMAT " rows in each of %u passes]", b->rows_max,
							 b->table->passes);
		else if (analyze)
			appendStringInfo(to, " [" INT64_FORMAT " rows]", b->rows_max);
	}
}

void
bifang_pipeline_explain(const BifangPipeline *p, ExplainState *es)
{
	StringInfoData text;

	initStringInfo(&text);
	describe(p, es->analyze, &text);
	ExplainPropertyText("Vector Joins", text.data, es);
}
