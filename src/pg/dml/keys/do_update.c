/*
 * pg/dml/keys/do_update.c: what ON CONFLICT DO UPDATE makes of an old row and a proposed one.
 *
 * The executor sets up the clause's expressions and statement triggers for a foreign table too, but
 * hands each proposed row to the wrapper, and takes what comes back for inserted. So the steps of
 * an UPDATE are made here: WHERE, policies, SET, row triggers and constraints.
 */
#include "pg/dml/keys/internal.h"

#include "commands/trigger.h"
#include "executor/executor.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"

#include "pg/dml/change/statements.h"
#include "pg/query/planner/ctid_use.h"
#include "pg/server/version.h"

BifangDoUpdate *
bifang_do_update_new(ModifyTableState *node, ResultRelInfo *rri)
{
	const ModifyTable *plan = (const ModifyTable *) node->ps.plan;
	const TriggerDesc *triggers = rri->ri_TrigDesc;
	BifangDoUpdate *d = palloc(sizeof *d);

	*d = (BifangDoUpdate){node, rri};
	d->locks_first = plan->onConflictWhere != NULL ||
					 node->ps.state->es_plannedstmt->hasModifyingCTE ||
					 contain_volatile_functions((Node *) plan->onConflictSet) ||
					 contain_subplans((Node *) plan->onConflictSet) ||
					 (triggers != NULL && triggers->trig_update_before_row);
	d->has_insert_triggers = triggers != NULL && triggers->trig_insert_after_row;
	if (bifang_reads_header((Node *) plan->returningLists, InvalidAttrNumber))
		d->returned = ExecInitExtraTupleSlot(node->ps.state, RelationGetDescr(rri->ri_RelationDesc),
											 &TTSOpsHeapTuple);
	return d;
}

static HeapTuple
old_tuple(const BifangDoUpdate *d)
{
	return ExecCopySlotHeapTuple(bifang_do_update_old(d));
}

TupleTableSlot *
bifang_do_update_apply(BifangDoUpdate *d, TupleTableSlot *proposed)
{
	ResultRelInfo *rri = d->rri;
	EState *estate = d->node->ps.state;
	ExprContext *context = d->node->ps.ps_ExprContext;
	TupleTableSlot *row;

	context->ecxt_scantuple = bifang_do_update_old(d);
	context->ecxt_scantuple->tts_tableOid = RelationGetRelid(rri->ri_RelationDesc);
	context->ecxt_innertuple = proposed;
	context->ecxt_outertuple = NULL;
	if (rri->ri_WithCheckOptions != NIL)
	{
		ExecWithCheckOptions(BIFANG_WCO_VIEW_CONFLICT, rri, context->ecxt_scantuple, estate);
		ExecWithCheckOptions(WCO_RLS_CONFLICT_CHECK, rri, context->ecxt_scantuple, estate);
	}
	if (!ExecQual(rri->ri_onConflict->oc_WhereClause, context))
		return NULL;
	row = ExecProject(rri->ri_onConflict->oc_ProjInfo);
	row->tts_tableOid = context->ecxt_scantuple->tts_tableOid;
	if (rri->ri_TrigDesc != NULL && rri->ri_TrigDesc->trig_update_before_row &&
		!bifang_before_update_triggers(estate, &d->node->mt_epqstate, rri, old_tuple(d), row))
		return NULL;
	bifang_change_generate(estate, rri, row, CMD_UPDATE);
	bifang_change_check_version(estate, rri, row);
	slot_getallattrs(row);
	bifang_modify_clear_meta(rri->ri_FdwState, row);
	return row;
}

/* The executor fires the triggers of INSERT by the statement's own copy of the table's triggers.
 * "xmax = 0" is the usual way to tell inserted rows from updated ones. */
TupleTableSlot *
bifang_do_update_done(BifangDoUpdate *d, TupleTableSlot *row, bool is_updated)
{
	TriggerDesc *triggers = d->rri->ri_TrigDesc;

	if (d->has_insert_triggers)
		triggers->trig_insert_after_row = !is_updated;
	if (is_updated && triggers != NULL && triggers->trig_update_after_row)
		ExecARUpdateTriggers(d->node->ps.state, d->rri, NULL, NULL, NULL, old_tuple(d), row, NIL,
							 NULL, false);
	if (d->returned == NULL)
		return row;
	ExecCopySlot(d->returned, row);
	HeapTupleHeaderSetXmax(ExecFetchSlotHeapTuple(d->returned, true, NULL)->t_data,
						   is_updated ? GetCurrentTransactionId() : InvalidTransactionId);
	slot_getallattrs(d->returned);
	return d->returned;
}
