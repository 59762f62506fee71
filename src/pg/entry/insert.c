/*
 * pg/entry/insert.c: the wrapper's callbacks for statements that write.
 *
 * A statement begins here. It finds out where the rows go, and hands the work of the higher folders
 * down to pg/table/write/ in one struct: the key's guard, the direct load and the check of the lag.
 */
#include "pg/entry/internal.h"

#include "commands/trigger.h"
#include "executor/executor.h"

#include "pg/catalog/restoring.h"
#include "pg/ddl/tables/dumped.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/restore.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/load/csv.h"
#include "pg/dml/writes.h"
#include "pg/ingest/hooks.h"
#include "pg/maintain/lag.h"
#include "pg/query/planner/ctid_use.h"
#include "pg/server/columns.h"
#include "pg/server/lists.h"

/* A mirror also changes its table by SQL statements, which come here like a user's. */
static const BifangWriteRules *
statement_rules(void)
{
	return bifang_mirrors_are_running() ? &bifang_mirror_writes : &bifang_user_writes;
}

/* ---- planning ---- */

int
bifangIsForeignRelUpdatable(Relation rel)
{
	BifangOptions o;

	if (bifang_binding_is_own(rel))
		return 1 << CMD_INSERT | 1 << CMD_UPDATE | 1 << CMD_DELETE;
	bifang_options_get(RelationGetRelid(rel), &o);
	return o.format->sink != NULL ? 1 << CMD_INSERT : 0;
}

/* Can an INSERT succeed although the table is no writable lake table? The executor decides. */
static bool
may_take_rows(const BifangOptions *o)
{
	return o->format->sink != NULL || bifang_restoring_find(o->relid) != NULL;
}

List *
bifangPlanForeignModify(PlannerInfo *root, ModifyTable *plan, Index result_relation,
						int subplan_index)
{
	RangeTblEntry *rte = planner_rt_fetch(result_relation, root);
	BifangOptions o;

	bifang_check_ctid_returned(root, result_relation);
	bifang_options_get(rte->relid, &o);
	if (plan->operation != CMD_INSERT || (!bifang_options_show_present(&o) && !may_take_rows(&o)))
		bifang_table_check_managed(&o, bifang_modify_verb(plan->operation));
	if (plan->operation == CMD_INSERT &&
		((plan->onConflictAction == ONCONFLICT_NONE && o.on_conflict == BF_CONFLICT_ERROR) ||
		 (IsA(outerPlan(plan), Result) && outerPlan(outerPlan(plan)) == NULL)))
		return NIL;
	return bifang_batch_plan(root, rte->relid);
}

/* ---- the beginning ---- */

static BifangSink *
sink_of_format(EState *estate, ResultRelInfo *rri)
{
	BifangOptions o;

	bifang_options_get(RelationGetRelid(rri->ri_RelationDesc), &o);
	if (o.format->sink == NULL)
		bifang_table_check_managed(&o, bifang_modify_verb(CMD_INSERT));
	Assert(o.format->sink != NULL);
	bifang_refuse_virtual_columns(rri->ri_RelationDesc);
	o.userid = bifang_result_user(rri, estate);
	return o.format->sink(rri->ri_RelationDesc, &o);
}

static BifangKeyUse
key_use_of(const ModifyTable *plan)
{
	if (plan != NULL && plan->operation != CMD_INSERT)
		return BIFANG_KEY_UPDATE;
	if (plan == NULL || plan->onConflictAction == ONCONFLICT_NONE)
		return BIFANG_KEY_INSERT;
	if (plan->onConflictAction == ONCONFLICT_UPDATE)
		return BIFANG_KEY_DO_UPDATE;
	/* See pg/ddl/utility/conflict.c. */
	return plan->exclRelTlist != NIL ? BIFANG_KEY_APPLY : BIFANG_KEY_DO_NOTHING;
}

/* The executor has no way to take the replaced row from a wrapper, and would return NULLs. */
static void
check_returning(const ModifyTable *plan, Relation rel)
{
	BifangOptions o;

	if (plan == NULL || !bifang_returns_old((Node *) plan->returningLists))
		return;
	bifang_options_get(RelationGetRelid(rel), &o);
	if (o.on_conflict == BF_CONFLICT_UPDATE)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("INSERT into foreign table \"%s\" cannot return the old row",
							   RelationGetRelationName(rel)),
						errdetail("With on_conflict 'update', it can replace a row."),
						errhint("Use UPDATE ... RETURNING old, and INSERT for the other rows.")));
}

/* The executor refuses the same for an UPDATE of a parent with foreign partitions. */
static void
check_transition(const TransitionCaptureState *capture)
{
	if (capture != NULL && (capture->tcs_update_old_table || capture->tcs_update_new_table))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot collect transition tuples from child foreign tables"),
						errhint("Replace the trigger by one that fires for each row.")));
}

/* The rows go to a topic, or are a dump's and are left out. */
static BifangModify *
begin_sink(EState *estate, ResultRelInfo *rri)
{
	Relation rel = rri->ri_RelationDesc;
	MemoryContext old = MemoryContextSwitchTo(estate->es_query_cxt);
	BifangSink *sink = bifang_binding_is_own(rel)
						   ? bifang_restore_sink(rel, estate->es_plannedstmt == NULL)
						   : sink_of_format(estate, rri);
	BifangModify *m = sink != NULL ? bifang_modify_of_sink(estate, sink) : NULL;

	MemoryContextSwitchTo(old);
	return m;
}

/* The planner's estimate is for all partitions of a parent together. */
static void
allow_load(BifangModify *m, ModifyTableState *mtstate, ResultRelInfo *rri)
{
	const Plan *plan = mtstate->ps.plan;

	bifang_modify_allow_load(
		m, rri, plan != NULL ? mtstate : NULL,
		plan != NULL && rri->ri_RootResultRelInfo == NULL ? outerPlan(plan)->plan_rows : 0);
}

static void
begin_insert(ModifyTableState *mtstate, ResultRelInfo *rri, const List *planned)
{
	const ModifyTable *plan = (const ModifyTable *) mtstate->ps.plan;
	BifangKeyUse use = key_use_of(plan);
	EState *estate = mtstate->ps.state;
	BifangModify *m = begin_sink(estate, rri);
	const bool to_lake = m == NULL;
	BifangKeyGuard *guard = NULL;

	if (to_lake)
		m = bifang_modify_begin(estate, rri->ri_RelationDesc, statement_rules(), NULL);
	if (use == BIFANG_KEY_INSERT)
		check_returning(plan, rri->ri_RelationDesc);
	if (to_lake)
		guard = bifang_modify_guard(m, estate, rri, use);
	/* Without a key no row conflicts. */
	if (to_lake && use == BIFANG_KEY_DO_NOTHING && guard == NULL)
		use = BIFANG_KEY_INSERT;
	if (use != BIFANG_KEY_INSERT && use != BIFANG_KEY_UPDATE && guard == NULL)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("ON CONFLICT is not supported on foreign table \"%s\"",
							   RelationGetRelationName(rri->ri_RelationDesc)),
						errdetail("It has no primary key.")));
	if (use == BIFANG_KEY_DO_UPDATE)
		check_transition(mtstate->mt_oc_transition_capture);
	if (to_lake && use == BIFANG_KEY_INSERT)
		allow_load(m, mtstate, rri);
	if (plan != NULL && guard != NULL && !guard->only_refuses)
		bifang_keys_begin_upsert(guard, mtstate, planned);
	bifang_modify_attach(m, rri);
}

/* COPY comes here, and so do rows that an INSERT or UPDATE of a partitioned parent routes. */
void
bifangBeginForeignInsert(ModifyTableState *mtstate, ResultRelInfo *rri)
{
	begin_insert(mtstate, rri, NIL);
	bifang_csv_load_rows(mtstate, rri);
}

void
bifangBeginForeignModify(ModifyTableState *mtstate, ResultRelInfo *rri, List *fdw_private,
						 int subplan_index, int eflags)
{
	/* To look at a row again the executor sets up all of WITH a second time, and runs none of it.
	 */
	if ((eflags & EXEC_FLAG_EXPLAIN_ONLY) != 0 || mtstate->ps.state->es_epq_active != NULL)
		return;
	if (mtstate->operation == CMD_INSERT)
		begin_insert(mtstate, rri, fdw_private);
	else
	{
		bifang_restore_end(RelationGetRelid(rri->ri_RelationDesc));
		bifang_change_begin(mtstate, rri, statement_rules(), fdw_private);
	}
}

/* ---- rows, and the end ---- */

TupleTableSlot *
bifangExecForeignInsert(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot,
						TupleTableSlot *plan_slot)
{
	ModifyTableState *node;

	if (rri->ri_returningList != NIL)
		bifang_check_header_returned(rri);
	slot = bifang_modify_insert(estate, rri, slot);
	node = bifang_modify_takes_batches(rri->ri_FdwState);
	if (node != NULL)
		bifang_pull_chunks(node, rri);
	return slot;
}

TupleTableSlot *
bifangExecForeignUpdate(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot,
						TupleTableSlot *plan_slot)
{
	if (rri->ri_returningList != NIL)
		bifang_check_header_returned(rri);
	return bifang_change_update(estate, rri, slot, plan_slot);
}

void
bifangEndForeignModify(EState *estate, ResultRelInfo *rri)
{
	if (rri->ri_FdwState != NULL)
		bifang_modify_end(rri->ri_FdwState);
}

void
bifangExecForeignTruncate(List *rels, DropBehavior behavior, bool restart_seqs)
{
	List *filled = NIL;

	/* A parallel restore truncates each new table before it loads it, also a read-only one. */
	bifang_foreach (RelationData, rel, rels)
		if (!bifang_dumped_awaits_rows(RelationGetRelid(rel)) ||
			bifang_has_any_row(RelationGetRelid(rel)))
			filled = lappend(filled, rel);
	bifang_foreach (RelationData, rel, filled)
		bifang_restore_end(RelationGetRelid(rel));
	if (filled != NIL)
		bifang_truncate(filled, statement_rules());
}

void
bifangExplainForeignModify(ModifyTableState *mtstate, ResultRelInfo *rri, List *fdw_private,
						   int subplan_index, ExplainState *es)
{
	BifangOptions o;

	bifang_options_get(RelationGetRelid(rri->ri_RelationDesc), &o);
	if (o.ns != NULL && o.table != NULL)
		ExplainPropertyText("Lake Table", psprintf("%s.%s", o.ns, o.table), es);
	if (key_use_of((const ModifyTable *) mtstate->ps.plan) == BIFANG_KEY_APPLY)
		ExplainPropertyText("Existing Rows", "replaced", es);
	if (rri->ri_FdwState != NULL && es->analyze && mtstate->operation != CMD_DELETE)
		bifang_modify_explain(rri->ri_FdwState, es);
}
