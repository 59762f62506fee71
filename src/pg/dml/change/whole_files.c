/*
 * pg/dml/change/whole_files.c: a DELETE takes whole data files, by what their metadata says.
 *
 * That needs a plan in which every row of the table's scan is deleted, and conditions that are all
 * pushed down. Before the scan reads, each file of which no row can miss the conditions is taken by
 * one change, as TRUNCATE does it. A file of which another transaction has taken or locked a row is
 * left to the scan, which waits for that row.
 *
 * A file that was taken is still read if its rows are to be reported, or if only their values tell
 * how many are left. RETURNING outside WITH takes no file, because SPI may stop it at any row.
 */
#include "pg/dml/change/internal.h"

#include "commands/trigger.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/dml/change/batch.h"
#include "pg/query/executor/node.h"
#include "pg/scan/read/kind.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"

typedef struct Whole
{
	ModifyTableState *node;
	ResultRelInfo *rri;
	BifangRowDeleter *deleter;
} Whole;

/* The table's scan, if all its rows arrive at the top of `plan`. */
static ForeignScanState *
scan_under(PlanState *plan, Index rti)
{
	ForeignScanState *found = NULL;

	if (plan == NULL)
		return NULL;
	if (IsA(plan, CustomScanState)
			? ((const CustomScan *) plan->plan)->methods == &bifang_batch_methods
			: IsA(plan, ResultState) && plan->plan->qual == NIL)
		return scan_under(outerPlanState(plan), rti);
	for (int i = 0; IsA(plan, AppendState) && i < ((AppendState *) plan)->as_nplans; i++)
		if ((found = scan_under(((AppendState *) plan)->appendplans[i], rti)) != NULL)
			return found;
	return bifang_scan_of(plan) != NULL && ((const Scan *) plan->plan)->scanrelid == rti
			   ? (ForeignScanState *) plan
			   : NULL;
}

/* A transition table belongs to the statement's table, which may be a parent. */
static bool
reports_rows(const Whole *w)
{
	const TransitionCaptureState *capture = w->node->mt_transition_capture;

	return w->rri->ri_projectReturning != NULL ||
		   (w->rri->ri_TrigDesc != NULL && w->rri->ri_TrigDesc->trig_delete_after_row) ||
		   (capture != NULL && capture->tcs_delete_old_table);
}

/* Deletes the scan task's file whole, if it can. Returns true if the task need not be read. */
static bool
take_file(const Whole *w, BifangScan *scan, const BfScanUnit *u)
{
	EState *estate = w->node->ps.state;
	BifangSource file;
	const int64 rows = bifang_scan_worklist(scan)->kind->files->rows_left(scan, u, &file);
	const bool is_read = rows < 0 || reports_rows(w);

	/* Earlier deletes could not be told from those of an outside catalog's other writers. */
	if (bifang_options_outside(bifang_scan_options(scan)) && rows != u->file->record_count)
		return false;
	if (file.key == 0 || rows == 0 ||
		!bifang_deleter_try_file(w->deleter, file, u->file->record_count, is_read,
								 estate->es_snapshot))
		return false;
	bifang_scan_worklist(scan)->files_dropped++;
	if (!is_read && w->node->canSetTag)
		estate->es_processed += (uint64) rows;
	return !is_read;
}

static void
take_files(void *arg, BifangScan *scan)
{
	const Whole *w = arg;
	BfScanList *list = &bifang_scan_work(scan, w->node->ps.state->es_snapshot)->list;
	const BifangScratch scratch = bifang_scratch_begin("bifang whole file");
	int32 n = 0;

	for (int32 i = 0; i < list->n_units; i++)
	{
		const BfScanUnit *u = &list->units[i];

		CHECK_FOR_INTERRUPTS();
		if (u->file == NULL || u->file->matches == 0 || u->file->record_count <= 0 ||
			!take_file(w, scan, u))
			list->units[n++] = *u;
		MemoryContextReset(scratch.cxt);
	}
	list->n_units = n;
	bifang_scratch_end(scratch);
}

void
bifang_delete_whole_files(ModifyTableState *node, ResultRelInfo *rri, BifangRowDeleter *deleter)
{
	ForeignScanState *state = scan_under(outerPlanState(node), rri->ri_RangeTableIndex);
	const Whole w = {node, rri, deleter};
	const ForeignScan *plan = state != NULL ? (const ForeignScan *) state->ss.ps.plan : NULL;
	const bool may_stop = node->canSetTag && node->ps.state->es_plannedstmt->hasReturning;

	if (plan == NULL || !bifang_enable_file_deletes || may_stop ||
		list_length(plan->fdw_exprs) != list_length(plan->scan.plan.qual))
		return;
	bifang_scan_use(bifang_scan_of(&state->ss.ps))->whole_files = true;
	bifang_node_before_reading(state, take_files, bifang_copy_bytes(&w, sizeof w));
}
