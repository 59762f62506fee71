/*
 * pg/dml/change/change.c: DELETE and UPDATE, row by row.
 *
 * A row that came with no batch (batch.h) or file (whole_files.c) is taken at once, by a record of
 * bifang.deleted. Where it has one already, it is as in a heap:
 *
 *   its transaction runs        wait for it, look again
 *   it is this statement's      a join found the row twice: nothing to do
 *   it has committed            40001; in READ COMMITTED nothing to do after a DELETE, and after an
 *                               UPDATE the same with the new version, if that still qualifies
 */
#include "pg/dml/change/statements.h"

#include "access/xact.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "executor/nodeModifyTable.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "optimizer/appendinfo.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"

#include "pg/catalog/consumers.h"
#include "pg/catalog/position.h"
#include "pg/dml/change/batch.h"
#include "pg/dml/change/batch_plan.h"
#include "pg/dml/change/fetch.h"
#include "pg/dml/change/internal.h"
#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/change/kept_values.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/table/write/choices.h"

/* What a statement does to one table; in the executor's memory. */
typedef struct Statement
{
	BifangChanger changer;
	ModifyTableState *node;
	EState *estate;
	ResultRelInfo *rri;
	AttrNumber ctid; /* junk columns */
	AttrNumber whole_row;
	BifangRowDeleter deleter;
	BifangBatch *batch; /* NULL: there are none */
	BifangKeptValues *kept;
	bool checks_first; /* a constraint or policy may read the table, and must find the old row */
	/* From the first row on. */
	BifangFetch fetch;
	BifangSuccessors successors;
	int64 n_added;
} Statement;

void
bifang_change_share_whole_row(PlannerInfo *root)
{
	bifang_foreach (RowIdentityVarInfo, id, root->row_identity_vars)
		if (root->parse->commandType == CMD_DELETE && strcmp(id->rowidname, "wholerow") == 0)
			for (int i = -1; (i = bms_next_member(root->leaf_result_relids, i)) >= 0;)
				if (planner_rt_fetch(i, root)->relkind == RELKIND_FOREIGN_TABLE)
					id->rowidrels = bms_add_member(id->rowidrels, i);
}

void
bifangAddForeignUpdateTargets(PlannerInfo *root, Index rtindex, RangeTblEntry *target_rte,
							  Relation target_relation)
{
	add_row_identity_var(
		root, makeVar((int) rtindex, SelfItemPointerAttributeNumber, TIDOID, -1, InvalidOid, 0),
		rtindex, "ctid");
	/* The server asks for it for UPDATE. For triggers it does so only after this call. */
	if (root->parse->commandType == CMD_DELETE &&
		(root->parse->returningList != NIL ||
		 bifang_has_row_triggers(target_relation->trigdesc, CMD_DELETE, true)))
		add_row_identity_var(
			root, makeVar((int) rtindex, InvalidAttrNumber, RECORDOID, -1, InvalidOid, 0), rtindex,
			"wholerow");
	bifang_change_share_whole_row(root);
}

/* ---- beginning and end ---- */

static void
note_written(BifangChanger *changer, int64 ledger_id, int64 first, const int32 *order, int32 n)
{
	bifang_deleter_note(&((Statement *) changer)->deleter, ledger_id, first, order, n, NULL);
}

static void
end_statement(BifangChanger *changer)
{
	Statement *s = (Statement *) changer;

	Assert(s->deleter.n_written == s->n_added);
	bifang_fetch_end(&s->fetch);
	bifang_deleter_end(&s->deleter);
	bifang_turn_end_statement(s->deleter.like.table_id);
}

BIFANG_NORETURN static void
refuse_past(Relation rel)
{
	ereport(
		ERROR,
		(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
		 errmsg("cannot change rows of \"%s\" while a time travel or change feed setting is active",
				RelationGetRelationName(rel)),
		 errhint("RESET bifang.as_of_snapshot, bifang.as_of_timestamp, bifang.ref and "
				 "bifang.changes_since.")));
}

void
bifang_change_check_targets(ResultRelInfo *rri, EState *estate)
{
	const Bitmapset *targets = ExecGetUpdatedCols(rri, estate);
	Oid relid = RelationGetRelid(rri->ri_RelationDesc);

	for (int i = bms_next_member(targets, -1); i >= 0; i = bms_next_member(targets, i))
	{
		AttrNumber attnum = (AttrNumber) (i + FirstLowInvalidHeapAttributeNumber);
		BifangColumnOptions options;

		bifang_column_options_get(relid, attnum, &options);
		if (options.meta != BF_FACT_NONE)
			ereport(ERROR,
					(errcode(ERRCODE_GENERATED_ALWAYS),
					 errmsg("cannot update column \"%s\"", get_attname(relid, attnum, false)),
					 errdetail("It is a metadata column.")));
	}
}

void
bifang_change_check_present(ResultRelInfo *rri, const BifangTable *t)
{
	BifangPoint point;

	bifang_point_of(CurrentMemoryContext, &t->options, t->row.metadata_location, true, &point);
	if (!point.newest || bifang_position_wanted(CurrentMemoryContext, &t->options, &point) != NULL)
		refuse_past(rri->ri_RelationDesc);
}

static const BfIceTable *
seen_by_scan(const BifangTable *t, const EState *estate)
{
	BifangPoint point;

	if (!bifang_options_outside(&t->options))
		return t->ice;
	bifang_point_open(CurrentMemoryContext, &t->options, estate->es_snapshot, &point);
	return point.table;
}

/* The planner's estimate is for all tables of the statement together. */
static void
begin_new_versions(Statement *s, const List *planned)
{
	BifangModify *m = s->rri->ri_FdwState;

	s->checks_first = !bifang_batch_is_planned(planned) &&
					  (((const ModifyTable *) s->node->ps.plan)->withCheckOptionLists != NIL ||
					   bifang_table_notices(s->rri->ri_RelationDesc->rd_id, CMD_UPDATE, false));
	(void) bifang_modify_guard(m, s->estate, s->rri, BIFANG_KEY_UPDATE);
	bifang_modify_allow_load(m, s->rri, NULL,
							 s->node->mt_nrels == 1 ? outerPlan(s->node->ps.plan)->plan_rows : 0);
	s->kept = bifang_kept_values_new(bifang_modify_binding(m),
									 ExecGetUpdatedCols(s->rri, s->estate), s->estate->es_snapshot);
}

static void
begin_taking_early(Statement *s)
{
	const bool updates = s->changer.operation == CMD_UPDATE;

	s->batch = bifang_batch_begin(s->node, RelationGetRelid(s->rri->ri_RelationDesc), &s->deleter,
								  updates ? &s->n_added : NULL);
	if (!updates && (s->batch != NULL || !s->estate->es_plannedstmt->hasModifyingCTE))
		bifang_delete_whole_files(s->node, s->rri, &s->deleter);
}

/* The table whose next statement is its retention's DELETE. Those of its triggers are not. */
static Oid retention_table = InvalidOid;

void
bifang_change_expect_retention(Oid relid)
{
	retention_table = relid;
}

void
bifang_change_begin(ModifyTableState *mtstate, ResultRelInfo *rri, const BifangWriteRules *rules,
					const List *planned)
{
	EState *estate = mtstate->ps.state;
	List *columns = outerPlan(mtstate->ps.plan)->targetlist;
	Statement *s = palloc(sizeof *s);
	const BifangTable *t;
	const BfIceTable *seen;

	*s = (Statement){.changer = {mtstate->operation, note_written, end_statement},
					 .node = mtstate,
					 .estate = estate,
					 .rri = rri,
					 .successors.cxt = estate->es_query_cxt,
					 .ctid = ExecFindJunkAttributeInTlist(columns, "ctid"),
					 .whole_row = ExecFindJunkAttributeInTlist(columns, "wholerow")};
	Assert(CurrentMemoryContext == estate->es_query_cxt && AttributeNumberIsValid(s->ctid));
	if (mtstate->operation == CMD_UPDATE)
		bifang_change_check_targets(rri, estate);
	else if (bifang_has_row_triggers(rri->ri_TrigDesc, CMD_DELETE, true) &&
			 !AttributeNumberIsValid(s->whole_row))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot fire a trigger that is newer than the plan of its DELETE"),
						errhint("Create the trigger before the SQL function is called.")));
	rri->ri_FdwState = bifang_modify_begin(estate, rri->ri_RelationDesc, rules, &s->changer);
	t = &bifang_modify_binding(rri->ri_FdwState)->table;
	bifang_change_check_present(rri, t);
	bifang_choices_check_change(t, mtstate->operation == CMD_UPDATE);
	bifang_turn_begin_statement(&t->options, t->row.id, estate->es_snapshot);
	seen = seen_by_scan(t, estate);
	s->deleter = (BifangRowDeleter){
		.like = {.table_id = t->row.id, .snapshot_id = bifang_change_seen(seen->metadata)},
		.cid = estate->es_output_cid,
		.cxt = estate->es_query_cxt,
		.digester = bifang_digester_new(seen, estate->es_snapshot, NULL, estate->es_output_cid)};
	if (retention_table == RelationGetRelid(rri->ri_RelationDesc))
	{
		s->deleter.like.first_ordinal = BIFANG_BY_RETENTION;
		retention_table = InvalidOid;
	}
	if (mtstate->operation == CMD_UPDATE)
		begin_new_versions(s, planned);
	/* Such a trigger may keep its row, and sees which of the other rows are gone. */
	if (bifang_has_row_triggers(rri->ri_TrigDesc, mtstate->operation, false))
		bifang_batch_drop_changed(mtstate, RelationGetRelid(rri->ri_RelationDesc), &s->deleter);
	else if (bifang_batch_is_planned(planned))
		begin_taking_early(s);
}

/* ---- taking a row ---- */

/* Is there a newer version to go on with? Messages are those of heaps. */
static bool
may_follow(const Statement *s, const BifangTaker *taker)
{
	bool updated = taker->ordinal >= 0;

	if (bifang_taker_is_statement(taker, s->estate->es_output_cid, s->changer.operation))
		return false;
	/* The server shows triggers of foreign tables the version that was scanned, and fires those
	 * BEFORE ahead of the wrapper. */
	if (IsolationUsesXactSnapshot() ||
		bifang_has_row_triggers(s->rri->ri_TrigDesc, s->changer.operation, updated))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("could not serialize access due to concurrent %s",
							   updated ? "update" : "delete"),
						IsolationUsesXactSnapshot()
							? 0
							: errhint("Row triggers of a foreign table cannot be shown the newer "
									  "row; run the transaction again.")));
	return updated;
}

/* A version of a row. */
typedef struct Version
{
	BifangSource source;
	int64 row;
	TupleTableSlot *planned; /* what the plan makes of it; NULL = it was not asked yet */
} Version;

/* Does the statement mean this version, too? It is read into `old`, and an UPDATE makes its new row
 * again. */
static bool
recheck(Statement *s, Version *v, TupleTableSlot *old)
{
	Relation rel = s->rri->ri_RelationDesc;
	MemoryContext caller;

	Assert(v->source.file == NULL && !IsolationUsesXactSnapshot());
	bifang_fetch(&s->fetch, s->estate->es_query_cxt, rel, v->source.key, v->row, old);
	if (s->changer.operation == CMD_UPDATE)
		(void) bifang_binding_check_newest(bifang_modify_binding(s->rri->ri_FdwState));
	caller = MemoryContextSwitchTo(s->estate->es_query_cxt);
	EvalPlanQualSlot(&s->node->mt_epqstate, rel, s->rri->ri_RangeTableIndex)->tts_tableOid =
		RelationGetRelid(rel);
	v->planned = EvalPlanQual(&s->node->mt_epqstate, rel, s->rri->ri_RangeTableIndex, old);
	MemoryContextSwitchTo(caller);
	if (TupIsNull(v->planned))
		return false;
	if (s->changer.operation == CMD_UPDATE)
		bifang_change_generate(s->estate, s->rri, ExecGetUpdateNewTuple(s->rri, v->planned, old),
							   CMD_UPDATE);
	if (s->checks_first)
		bifang_change_check_version(s->estate, s->rri, s->rri->ri_newTupleSlot);
	return true;
}

/* False: there is nothing to do. */
static bool
take_newest(Statement *s, Version *v, TupleTableSlot *old)
{
	const int64 successor = s->changer.operation == CMD_UPDATE ? s->n_added : -1;

	for (;;)
	{
		BifangTaker taker;

		CHECK_FOR_INTERRUPTS();
		if (v->planned == NULL &&
			!bifang_deleted_find(s->deleter.deleted, s->deleter.like.table_id, v->source.key,
								 v->row, s->estate->es_snapshot, &taker) &&
			!recheck(s, v, old))
			return false;
		if (v->planned != NULL && bifang_deleter_try(&s->deleter, v->source, v->row, successor,
													 s->estate->es_snapshot, &taker))
			return true;
		if (TransactionIdIsValid(taker.running))
			XactLockTableWait(taker.running, NULL, NULL, XLTW_None);
		else if (may_follow(s, &taker))
		{
			*v = (Version){0};
			bifang_taker_successor(&taker, &s->successors, &v->source.key, &v->row);
		}
		else
			return false;
	}
}

/* Takes the plan's row and returns it; or a newer version, which is in `old` then, and returns what
 * the plan makes of that; or nothing. */
static TupleTableSlot *
take(Statement *s, TupleTableSlot *plan_slot, TupleTableSlot *old)
{
	Version v = {.planned = plan_slot};
	bool isnull;
	Datum ctid = ExecGetJunkAttribute(plan_slot, s->ctid, &isnull);
	MemoryContext caller;
	bool taken;

	if (isnull || !bifang_ctid_row((ItemPointer) DatumGetPointer(ctid), &v.source, &v.row))
		refuse_past(s->rri->ri_RelationDesc);
	bifang_deleter_open(&s->deleter);
	caller = MemoryContextSwitchTo(GetPerTupleMemoryContext(s->estate));
	bifang_deleter_record(&s->deleter);
	taken = bifang_batch_has_taken(s->batch) || take_newest(s, &v, old);
	if (taken)
		bifang_kept_values_check(s->kept, v.source, v.row);
	MemoryContextSwitchTo(caller);
	return taken ? v.planned : NULL;
}

TupleTableSlot *
bifangExecForeignDelete(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot,
						TupleTableSlot *plan_slot)
{
	Statement *s = (Statement *) bifang_modify_changer(rri->ri_FdwState);
	TupleTableSlot *planned = take(s, plan_slot, slot);
	bool isnull;

	if (planned == plan_slot && rri->ri_projectReturning != NULL)
	{
		ExecStoreHeapTupleDatum(ExecGetJunkAttribute(plan_slot, s->whole_row, &isnull), slot);
		Assert(!isnull);
	}
	return planned != NULL ? slot : NULL;
}

void
bifang_change_generate(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot, CmdType operation)
{
	const TupleConstr *constraints = RelationGetDescr(rri->ri_RelationDesc)->constr;

	slot->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	if (constraints != NULL && constraints->has_generated_stored)
		ExecComputeStoredGenerated(rri, estate, slot, operation);
}

void
bifang_change_check_version(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot)
{
	Relation rel = rri->ri_RelationDesc;

	if (rri->ri_WithCheckOptions != NIL)
		ExecWithCheckOptions(WCO_RLS_UPDATE_CHECK, rri, slot, estate);
	if (rel->rd_rel->relispartition && !ExecPartitionCheck(rri, slot, estate, false))
		ereport(ERROR, (errcode(ERRCODE_CHECK_VIOLATION),
						errmsg("new row for relation \"%s\" violates partition constraint",
							   RelationGetRelationName(rel)),
						errhint("PostgreSQL moves no rows out of foreign partitions: use DELETE "
								"... RETURNING and INSERT.")));
	if (RelationGetDescr(rel)->constr != NULL)
		ExecConstraints(rri, slot, estate);
}

TupleTableSlot *
bifang_change_update(EState *estate, ResultRelInfo *rri, TupleTableSlot *slot,
					 TupleTableSlot *plan_slot)
{
	Statement *s = (Statement *) bifang_modify_changer(rri->ri_FdwState);

	Assert(slot == rri->ri_newTupleSlot);
	if (s->checks_first)
		bifang_change_check_version(estate, rri, slot);
	if (take(s, plan_slot, rri->ri_oldTupleSlot) == NULL)
		return NULL;
	if (!s->checks_first)
		bifang_change_check_version(estate, rri, slot);
	s->n_added++;
	bifang_modify_add_version(rri->ri_FdwState, slot, rri->ri_oldTupleSlot);
	return slot;
}
