/*
 * pg/query/vector/executor/custom_scan.c: a substitute as a node of the executor.
 *
 * The topmost of neighbouring substitutes builds the operators of all, and returns their rows. The
 * others only hold their inputs, and pass rescans on.
 */
#include "pg/query/vector/executor/internal.h"

#include "executor/executor.h"
#include "executor/nodeSubplan.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/typcache.h"

#include "pg/query/vector/fragment/engine.h"
#include "pg/server/cursor.h"
#include "pg/server/custom.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/server/settings.h"
#include "pg/server/walkers.h"

typedef BifangTopNode State;

/* A column that is a table's whole row. Its values are in adjacent fields. */
typedef struct WholeRow
{
	TupleTableSlot *slot;
	int first;
} WholeRow;

/* Starting ------------------------------------------------------------------------------------ */

/* Joins run them, but EXPLAIN shows a subplan only with a node that has it. */
static bool
adopt_subplans(Node *node, PlanState *ps)
{
	if (node == NULL || !IsA(node, SubPlan))
		return expression_tree_walker(node, adopt_subplans, ps);
	ps->subPlan = lappend(ps->subPlan, ExecInitSubPlan((SubPlan *) node, ps));
	return false;
}

static WholeRow *
whole_row_of(BifangFragment *f, int column)
{
	const int first = list_length(f->outputs);
	const RowExpr *row = bifang_fragment_open_row(f, column);
	WholeRow *whole = row != NULL ? palloc(sizeof *whole) : NULL;

	if (row != NULL)
		*whole = (WholeRow){MakeSingleTupleTableSlot(
								lookup_rowtype_tupdesc_copy(row->row_typeid, -1), &TTSOpsVirtual),
							first};
	return whole;
}

static void
remember_settings(State *s)
{
	for (const char *const *name = bifang_printing_settings; *name != NULL; name++)
		s->trusted = lappend(s->trusted, pstrdup(GetConfigOption(*name, false, false)));
	s->trusts_late = bifang_reads_settings_late(s->node.substitute);
}

static void
build_operators(State *s)
{
	BifangEngine *e = s->node.engine;
	MemoryContext old = MemoryContextSwitchTo(e->cxt);
	PlanState *ps = &s->node.css.ss.ps;
	const int n = list_length(ps->plan->targetlist);
	BifangFragment *f = bifang_build(&s->node, ps, &s->node.substitute->place,
									 (BifangInputNeeds){bms_add_range(NULL, 1, n)});

	s->rows = palloc0(n * sizeof *s->rows);
	for (int i = 0; i < n; i++)
		s->rows[i] = s->node.substitute->has_whole_rows ? whole_row_of(f, i + 1) : NULL;
	(void) bifang_fragment_compute_all(f, NIL);
	s->fragment = f;
	s->fields = palloc0(list_length(f->outputs) * sizeof *s->fields);
	for (int i = 0; i < list_length(f->outputs); i++)
		if (list_nth(f->outputs, i) != NULL)
			s->fields[i] = bifang_fragment_field(f, list_nth(f->outputs, i));
	s->defaults = palloc(n * sizeof *s->defaults);
	for (int i = 0; i < n; i++)
	{
		Expr *shown =
			list_nth_node(TargetEntry, s->node.substitute->scan.custom_scan_tlist, i)->expr;

		s->defaults[i] = IsA(shown, Var) ? NULL : ExecInitExpr(shown, ps);
		s->has_defaults |= s->defaults[i] != NULL;
	}
	e->streams = lappend(e->streams, &s->stream);
	if (bifang_trusts_settings(s->node.substitute))
		remember_settings(s);
	MemoryContextSwitchTo(old);
}

/* Programs read the settings when they are compiled, and the executor reads them for each row. So
 * the programs wait for the first row in a cursor, and where a trigger may run before that row. The
 * writer of a lake table asks for the fields of its input earlier. */
static void
build_or_defer(State *s)
{
	BifangEngine *e = s->node.engine;
	const BifangDependence whole = s->node.substitute->place.statement->whole;
	const bool may_wait = whole.may_set_settings &&
						  s->node.substitute->kind != &bifang_write_kind &&
						  (e->estate->es_top_eflags & EXEC_FLAG_EXPLAIN_ONLY) == 0;

	if (!whole.reads_settings || !(may_wait || bifang_starts_cursor()))
	{
		build_operators(s);
		return;
	}
	e->unbuilt = lappend(e->unbuilt, s);
	e->starter = GetUserId();
}

/* The server checks the privileges on functions for the role that opens a cursor. */
static void
build_deferred(BifangEngine *e)
{
	MemoryContext old = MemoryContextSwitchTo(e->cxt);
	const int jit_flags = e->estate->es_jit_flags;
	const bool is_other = GetUserId() != e->starter;
	BifangIdentitySwitch fetcher = {0};

	if (is_other)
		fetcher = bifang_become_role(e->starter);
	e->estate->es_jit_flags = 0;
	bifang_foreach (State, s, e->unbuilt)
		build_operators(s);
	e->estate->es_jit_flags = jit_flags;
	if (is_other)
		bifang_become_again(fetcher);
	e->unbuilt = NIL;
	MemoryContextSwitchTo(old);
}

/* Few of its expressions ever run in the executor, so they are not compiled. */
static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	State *s = (State *) node;
	const Plan *plan = bifang_replaced_node(s->node.substitute);
	const int jit_flags = estate->es_jit_flags;

	if (estate->es_epq_active != NULL && s->node.substitute->recheck != NULL)
	{
		node->custom_ps = list_make1(ExecInitNode(s->node.substitute->recheck, estate, eflags));
		return;
	}
	s->node.engine = bifang_engine_of(estate);
	bifang_foreach (Plan, child, s->node.substitute->scan.custom_plans)
		node->custom_ps =
			lappend(node->custom_ps, ExecInitNode(child, estate, eflags & ~EXEC_FLAG_REWIND));
	estate->es_jit_flags = 0;
	(void) adopt_subplans(
		(Node *) list_make3(plan->targetlist, plan->qual,
							IsA(plan, HashJoin) ? ((const Join *) plan)->joinqual : NIL),
		&node->ss.ps);
	if (!s->node.substitute->place.on_vectors)
		build_or_defer(s);
	estate->es_jit_flags = jit_flags;
}

/* Running ------------------------------------------------------------------------------------- */

static void
end_run(State *s)
{
	BfError err = {0};

	s->rest.n_selected = 0;
	if (s->stream == NULL)
		return;
	bf_stream_close(&s->stream);
	if (bf_engine_is_halted(s->node.engine->core))
		BIFANG_CHECK(bf_error(&err, BF_ERR_CANCEL, "cancelled on request"), &err);
	bf_engine_release_threads(s->node.engine->core);
	if (s->node.css.ss.ps.instrument != NULL)
		bifang_count_nodes(s->node.engine);
}

/* The encoder of a write needs threads too. */
static BfStatus
open_stream(State *s, BfError *err)
{
	const BifangSubstitute *plan = s->node.substitute;

	return plan->kind == &bifang_write_kind && !s->node.engine->scans.is_printed
			   ? bf_stream_open_halved(s->fragment->op, &s->stream, err)
			   : bf_stream_open(s->fragment->op, !plan->place.stops_early, &s->stream, err);
}

/* Returns the name of a setting that is no longer what the programs were compiled with, or NULL. */
static const char *
changed_setting(const State *s)
{
	bifang_foreach (const char, before, s->trusted)
	{
		const char *name = bifang_printing_settings[foreach_current_index(before)];

		if (strcmp(before, GetConfigOption(name, false, false)) != 0)
			return name;
	}
	return NULL;
}

static void
check_settings(const State *s)
{
	const char *name = changed_setting(s);

	if (name == NULL)
		return;
	bf_engine_halt(s->node.engine->core);
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("a function has changed setting \"%s\" during the query", name),
					errdetail("A part of the query runs on vectors, with the earlier value."),
					errhint("Change the setting before the query, or in the SET clause of the "
							"function. Or turn bifang.vector_aggregates off.")));
}

static void
next_chunk(State *s)
{
	const bool is_first = s->stream == NULL;
	BfEngine *core = s->node.engine->core;
	const BfChunk *chunk = NULL;
	BfError err = {0};
	BfStatus status;

	if (s->node.engine->unbuilt != NIL)
		build_deferred(s->node.engine);
	status = is_first ? open_stream(s, &err) : BF_OK;
	if (status == BF_OK)
		status = bf_stream_next(s->stream, &chunk, &err);
	if (status != BF_OK)
	{
		bf_engine_halt(core);
		bifang_report(&err);
	}
	if (is_first || s->trusts_late)
		check_settings(s);
	s->row = -1;
	s->is_offered = false;
	s->ended = chunk == NULL;
	if (s->ended)
		end_run(s);
	else
		s->rest = *chunk;
}

bool
bifang_top_has_rows(BifangTopNode *s)
{
	while (s->rest.n_selected == 0 && !s->ended)
		next_chunk(s);
	return !s->ended;
}

static NullableDatum
whole_row_at(const State *s, const WholeRow *whole)
{
	TupleTableSlot *slot = whole->slot;

	for (int i = 0; i < slot->tts_tupleDescriptor->natts; i++)
	{
		const NullableDatum d =
			bifang_field_datum(s->fields[whole->first + i], s->rest.lanes, s->row);

		slot->tts_values[i] = d.value;
		slot->tts_isnull[i] = d.isnull;
	}
	return (NullableDatum){HeapTupleGetDatum(
		heap_form_tuple(slot->tts_tupleDescriptor, slot->tts_values, slot->tts_isnull))};
}

static inline NullableDatum
datum_at(const State *s, int i, int32 row)
{
	NullableDatum d;

	if (s->rows[i] != NULL)
		return whole_row_at(s, s->rows[i]);
	if (s->defaults[i] == NULL)
		return bifang_field_datum(s->fields[i], s->rest.lanes, row);
	d.value = ExecEvalExpr(s->defaults[i], s->node.css.ss.ps.ps_ExprContext, &d.isnull);
	return d;
}

NullableDatum
bifang_sink_datum(const BifangTopNode *n, AttrNumber column, int32 row)
{
	return datum_at(n, column - 1, row);
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	State *s = (State *) node;
	TupleTableSlot *slot = ExecClearTuple(node->ss.ss_ScanTupleSlot);
	MemoryContext old;

	if (s->node.engine == NULL)
		return bifang_custom_pass(node, ExecProcNode(linitial(node->custom_ps)));
	ResetExprContext(node->ss.ps.ps_ExprContext);
	if (!bifang_top_has_rows(s))
		return slot;
	s->row = bf_bits_next(s->rest.rows, s->rest.n, s->row + 1);
	bf_validity_set(s->rest.rows, s->row, false);
	s->rest.n_selected--;
	old = MemoryContextSwitchTo(node->ss.ps.ps_ExprContext->ecxt_per_tuple_memory);
	for (int i = 0; i < slot->tts_tupleDescriptor->natts; i++)
	{
		const NullableDatum d = datum_at(s, i, s->row);

		slot->tts_values[i] = d.value;
		slot->tts_isnull[i] = d.isnull;
	}
	MemoryContextSwitchTo(old);
	return ExecStoreVirtualTuple(slot);
}

/* An Append leaves the rescan of a changed input to that one's first row, which may never come. */
static void
rescan_input(PlanState *ps)
{
	const int n = IsA(ps, AppendState)		  ? ((AppendState *) ps)->as_nplans
				  : IsA(ps, MergeAppendState) ? ((MergeAppendState *) ps)->ms_nplans
											  : 0;

	check_stack_depth();
	ExecReScan(ps);
	for (int i = 0; i < n; i++)
	{
		PlanState *input = IsA(ps, AppendState) ? ((AppendState *) ps)->appendplans[i]
												: ((MergeAppendState *) ps)->mergeplans[i];

		if (input->chgParam != NULL)
			rescan_input(input);
	}
}

static void
rescan(CustomScanState *node)
{
	State *s = (State *) node;

	end_run(s);
	s->ended = false;
	bifang_foreach (PlanState, child, s->node.substitute->keeps ? NIL : node->custom_ps)
	{
		if (node->ss.ps.chgParam != NULL)
			UpdateChangedParamSet(child, node->ss.ps.chgParam);
		rescan_input(child);
	}
}

static void
end(CustomScanState *node)
{
	if (((State *) node)->node.engine != NULL)
		bifang_engine_stop(((State *) node)->node.engine);
	bifang_foreach (PlanState, child, node->custom_ps)
		ExecEndNode(child);
}

Node *
bifang_substitute_state(CustomScan *plan)
{
	static const CustomExecMethods methods = {
		"bifang", begin, exec, end, rescan, .ExplainCustomScan = bifang_explain_substitute};
	State *s = (State *) newNode(sizeof *s, T_CustomScanState);

	s->node.css.methods = &methods;
	s->node.substitute = (const BifangSubstitute *) plan;
	return (Node *) s;
}
