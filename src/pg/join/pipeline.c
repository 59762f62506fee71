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
		b->key_forms[k] = bifang_form_of(list_nth(keys, k));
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
						  .n_joins = list_length(joins), .rows_replayed = -1};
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

/* With an empty table, an inner or semi join gives no row. */
static bool
is_futile(const BfJoin *j)
{
	return j->table->n == 1 && j->table->passes == 1 &&
		   (j->kind == BF_JOIN_INNER || j->kind == BF_JOIN_SEMI);
}

static bool
adds_rows(const BifangPipeline *p, int32 first, int32 end)
{
	for (int32 i = first; i < end; i++)
		if (p->joins[i].table->notes_matches)
			return true;
	return false;
}

static double
passes_of(const BifangPipeline *p, int32 first, int32 end)
{
	double passes = 1;

	for (int32 i = first; i < end; i++)
		passes *= p->joins[i].table->passes;
	return passes;
}

/* Two runs of the scan cost less than a replay of most of its rows. */
static bool
needs_replay(const BifangPipeline *p, int32 join)
{
	return passes_of(p, 0, join + 1) >
		   ((p->builds[join].hints & BIFANG_HINT_FEW_ROWS) != 0 ? 1 : 2);
}

/* The passes of several tables count like the digits of a number. Turns those before `end`. */
static bool
turn_tables(BifangPipeline *p, int32 end)
{
	int32 next = p->first_join;

	while (next < end && p->joins[next].table->pass + 1 >= p->joins[next].table->passes)
		next++;
	if (next == end)
		return false;
	for (int32 i = p->first_join; i <= next; i++)
		if (p->joins[i].table->passes > 1)
			bifang_build_fill(&p->builds[i], i < next ? 0 : p->joins[i].table->pass + 1);
	if (p->replay != NULL)
		return true;
	p->scan->use.passes = true;
	ExecReScan(&p->child->ss.ps);
	return true;
}

static bool
needs_advance(const BifangPipeline *p, int32 join)
{
	return p->replay != NULL && p->joins[join].table->passes > 1 &&
		   !bifang_replay_is_for(p, join) && !adds_rows(p, 0, join);
}

/* Finishes the joins before this one, so that their passes do not multiply with its own. */
static void
advance_replay(BifangPipeline *p, int32 join)
{
	BifangReplay *next = bifang_replay_next(p, join);
	bool whole;

	do
		whole = bifang_replay_pass_on(p, next);
	while (whole && turn_tables(p, join));
	for (int32 i = p->first_join; i < join; i++)
		if (whole)
			bifang_build_drop(&p->builds[i]);
		else if (p->joins[i].table->pass > 0)
			bifang_build_fill(&p->builds[i], 0);
	bifang_replay_hand_over(p, next, whole);
}

/* A replay that has failed once would fail again. */
static bool
build_tables(BifangPipeline *p)
{
	bool may_replay = p->lanes != NULL;

	for (int32 i = 0; i < p->n_joins; i++)
	{
		BifangBuild *b = &p->builds[i];

		if (may_replay && (b->hints & BIFANG_HINT_FILTER) != 0)
		{
			bifang_replay_record(p, i);
			may_replay = false;
		}
		if (p->replay != NULL && bifang_replay_is_empty(p) && !adds_rows(p, 0, p->n_joins))
			return false;
		bifang_build_open(b);
		/* Joins with passes drop no keys from the filter until they are finished. */
		if (needs_advance(p, i) && passes_of(p, p->first_join, i) > 1)
			advance_replay(p, i);
		if (p->replay != NULL && !adds_rows(p, 0, i + 1))
			bifang_replay_filter(p, i);
		bifang_build_read(b, p->in_order);
		if (may_replay && needs_replay(p, i))
		{
			bifang_replay_record(p, i);
			may_replay = false;
		}
		if (needs_advance(p, i))
			advance_replay(p, i);
		bifang_build_fill(b, 0);
		if (is_futile(&p->joins[i]) && !adds_rows(p, i + 1, p->n_joins))
			return false;
	}
	return true;
}

/* Gives back the memory and the files of the sides. */
static void
release(BifangPipeline *p)
{
	/* Threads may still be using the tables. */
	bifang_scan_stop(p->scan);
	bifang_replay_free(p);
	for (int32 i = 0; i < p->n_joins; i++)
	{
		bifang_join_source_rescan(&p->builds[i].source);
		bf_join_table_free(p->builds[i].table);
	}
}

bool
bifang_pipeline_next_pass(BifangPipeline *p)
{
	const bool more = p->built ? turn_tables(p, p->n_joins) : build_tables(p);

	p->built = true;
	p->unmatched_of = 0;
	p->unmatched_row = 0;
	if (!more)
		release(p);
	else if (p->replay != NULL)
		bifang_replay_rewind(p);
	return more;
}

bool
bifang_pipeline_join_rest(BifangPipeline *p, const BifangJoinedSink *sink)
{
	return (p->replay != NULL && bifang_replay_join(p, sink)) || bifang_unmatched_join(p, sink);
}

void
bifang_pipeline_rescan(BifangPipeline *p)
{
	release(p);
	bf_program_forget(p->compiler->program);
	p->built = p->scan->use.passes = false;
}

/* EXPLAIN ------------------------------------------------------------------------------------- */

static void
describe(const BifangPipeline *p, bool analyze, StringInfo to)
{
	static const char *const kinds[] = {"inner", "left", "semi", "anti", "right", "full"};

	appendStringInfoString(to, quote_identifier(p->scan->relname));
	if (p->rows_replayed >= 0)
		appendStringInfo(to, " [" INT64_FORMAT " rows kept%s]", p->rows_replayed,
						 p->replayed_on_threads ? ", on threads" : "");
	for (int32 i = 0; i < p->n_joins; i++)
	{
		const BifangBuild *b = &p->builds[i];
		const bool nested = b->source.pipeline != NULL && b->source.pipeline->n_joins > 0;

		if (b->rows_advanced > 0)
			appendStringInfo(to, " [" INT64_FORMAT " joined rows kept]", b->rows_advanced);
		appendStringInfo(to, " %s %s", kinds[p->joins[i].kind], nested ? "(" : "");
		if (b->source.pipeline != NULL)
			describe(b->source.pipeline, analyze, to);
		appendStringInfoString(to, b->source.pipeline == NULL ? "subplan" : nested ? ")" : "");
		if (!analyze)
			continue;
		appendStringInfo(to, " [" INT64_FORMAT " %srows", b->rows_max,
						 b->filtered ? "filtered " : "");
		if (b->source.groups != NULL && b->source.groups->fed > 0)
			appendStringInfoString(to, " fed");
		if (b->table->passes > 1)
			appendStringInfo(to, " in each of %u passes", b->table->passes);
		appendStringInfoChar(to, ']');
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
