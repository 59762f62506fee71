/*
 * pg/dml/change/lock.c: see lock.h.
 *
 * The server wants each locked row read again, but looks at it only if a row that was joined to it
 * has changed meanwhile. So the row is left NULL, and is read if the scan is rechecked.
 */
#include "pg/dml/change/lock.h"

#include "access/xact.h"
#include "executor/executor.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "storage/procarray.h"
#include "utils/memutils.h"

#include "pg/catalog/point.h"
#include "pg/catalog/changes/row_locks.h"
#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/change/fetch.h"
#include "pg/dml/change/row_deleter.h"
#include "pg/dml/change/turn.h"
#include "pg/scan/read/ctid.h"

/* The row locks that one statement takes in one table. It lives in the executor's memory. */
typedef struct Locker
{
	const ForeignScanState *node;
	int64 table_id;
	BifangRowDeleter rows; /* only locks them */
	MemoryContext row_cxt;
	BifangFetch fetch;
	BifangSuccessors successors;
	bool is_unread; /* the last locked row has not been read yet */
	bool is_done;	/* the statement has released its lock against moves */
} Locker;

RowMarkType
bifangGetForeignRowMarkType(RangeTblEntry *rte, LockClauseStrength strength)
{
	BifangOptions o;

	if (strength == LCS_NONE)
		return ROW_MARK_COPY;
	bifang_options_get(rte->relid, &o);
	if (!bifang_options_show_present(&o))
		return ROW_MARK_COPY;
	return strength >= LCS_FORNOKEYUPDATE ? ROW_MARK_EXCLUSIVE : ROW_MARK_SHARE;
}

/* ---- the scan ---- */

/* Returns the scan's row mark, or NULL if the query asks for no lock. */
static ExecRowMark *
mark_of(const ScanState *node)
{
	ExecRowMark *mark =
		ExecFindRowMark(node->ps.state, ((const Scan *) node->ps.plan)->scanrelid, true);

	return mark != NULL && mark->strength != LCS_NONE ? mark : NULL;
}

static void
refuse_lock(Relation rel)
{
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot lock rows of foreign table \"%s\"", RelationGetRelationName(rel)),
			 errdetail("Only the stored rows of a lake table that this database writes can be "
					   "locked."),
			 errhint("Use an advisory lock, or name the other tables in FOR UPDATE OF.")));
}

void
bifang_lock_refuse(const ScanState *node)
{
	if (mark_of(node) != NULL)
		refuse_lock(node->ss_currentRelation);
}

/* No statement can change a row of a file, a topic or an earlier state, so a query that locks other
 * rows can join it. One that would lock nothing is refused, as are the rows of a remote server. */
static void
check_unlocked(const EState *estate, Relation rel)
{
	bool locks_others = false;
	BifangOptions o;

	for (Index i = 0; i < estate->es_range_table_size; i++)
		locks_others |= estate->es_rowmarks[i] != NULL &&
						RowMarkRequiresRowShareLock(estate->es_rowmarks[i]->markType);
	bifang_options_get(RelationGetRelid(rel), &o);
	if (!locks_others || o.remote != NULL)
		refuse_lock(rel);
}

bool
bifang_lock_begin(ForeignScanState *node)
{
	EState *estate = node->ss.ps.state;
	ExecRowMark *mark = mark_of(&node->ss);
	BifangOptions o;
	BifangLakeTable row;
	Locker *l;

	if (mark == NULL || !RowMarkRequiresRowShareLock(mark->markType))
	{
		if (mark != NULL)
			check_unlocked(estate, node->ss.ss_currentRelation);
		return false;
	}
	/* A recheck sets the plan up a second time. */
	if (mark->ermExtra != NULL)
		return true;
	bifang_options_get(mark->relid, &o);
	bifang_table_lock(&o, BIFANG_TABLE_WRITE, &row);
	bifang_turn_begin_statement(&o, row.id, estate->es_snapshot);
	mark->ermExtra = l = palloc(sizeof *l);
	*l = (Locker){
		node,
		row.id,
		{.deleted = bifang_deleted_open_to_read(), .locks = bifang_row_locks_open()},
		AllocSetContextCreate(estate->es_query_cxt, "bifang locked row", ALLOCSET_DEFAULT_SIZES)};
	l->successors.cxt = estate->es_query_cxt;
	if (bifang_options_outside(&o))
	{
		BifangPoint point;

		bifang_point_open(estate->es_query_cxt, &o, estate->es_snapshot, &point);
		l->rows.digester =
			bifang_digester_new(point.table, estate->es_snapshot, NULL, InvalidCommandId);
	}
	return true;
}

static void
end_turn(Locker *l)
{
	if (l->is_done)
		return;
	bifang_digester_end(l->rows.digester);
	bifang_turn_end_statement(l->table_id);
	l->is_done = true;
}

void
bifang_lock_after_last_row(const EState *estate)
{
	for (Index i = 0; estate->es_rowmarks != NULL && i < estate->es_range_table_size; i++)
	{
		const ExecRowMark *mark = estate->es_rowmarks[i];

		if (mark != NULL && mark->ermExtra != NULL && bifang_table_is_ours(mark->relid))
			end_turn(mark->ermExtra);
	}
}

void
bifang_lock_end(ForeignScanState *node)
{
	const ExecRowMark *mark = mark_of(&node->ss);
	Locker *l = mark != NULL ? mark->ermExtra : NULL;

	if (l == NULL || l->node != node)
		return;
	bifang_fetch_end(&l->fetch);
	bifang_row_locks_close(l->rows.locks);
	bifang_deleted_close(l->rows.deleted);
	end_turn(l);
}

/* ---- one row ---- */

/* Waits for the row's holder. Returns false if the row is skipped instead. NOWAIT raises the
 * message of heaps. */
static bool
wait_for(const ExecRowMark *mark, TransactionId holder)
{
	if (mark->waitPolicy == LockWaitBlock)
		XactLockTableWait(holder, NULL, NULL, XLTW_None);
	else if (TransactionIdIsInProgress(holder))
	{
		if (mark->waitPolicy == LockWaitSkip)
			return false;
		ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE),
						errmsg("could not obtain lock on row in relation \"%s\"",
							   RelationGetRelationName(mark->relation))));
	}
	return true;
}

/* Locks the row or its newest version, and leaves that version's place in `wanted`. Returns false
 * if there is none. */
static bool
lock_newest(const ExecRowMark *mark, Snapshot seen, BifangRowLock *wanted, bool *updated)
{
	Locker *l = mark->ermExtra;
	BifangTaker taker;

	while (!bifang_deleter_lock(&l->rows, wanted, seen, &taker))
	{
		CHECK_FOR_INTERRUPTS();
		if (TransactionIdIsValid(taker.running))
		{
			if (!wait_for(mark, taker.running))
				return false;
			continue;
		}
		if (!taker.own && IsolationUsesXactSnapshot())
			ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
							errmsg("could not serialize access due to concurrent update")));
		if (taker.own || taker.ordinal < 0)
			return false;
		bifang_taker_successor(&taker, &l->successors, &wanted->source, &wanted->row);
		*updated = true;
	}
	return true;
}

void
bifangRefetchForeignRow(EState *estate, ExecRowMark *mark, Datum ctid, TupleTableSlot *slot,
						bool *updated)
{
	Locker *l = mark->ermExtra;
	BifangRowLock wanted = {l->table_id, .exclusive = mark->markType == ROW_MARK_EXCLUSIVE};
	BifangSource source;
	MemoryContext caller;
	bool found = true;

	Assert(!l->is_done);
	*updated = false;
	MemoryContextReset(l->row_cxt);
	caller = MemoryContextSwitchTo(l->row_cxt);
	if (bifang_ctid_row((ItemPointer) DatumGetPointer(ctid), &source, &wanted.row))
	{
		wanted.source = source.key;
		found = lock_newest(mark, estate->es_snapshot, &wanted, updated);
	}
	else
		refuse_lock(mark->relation);
	l->is_unread = !*updated;
	if (!found)
		ExecClearTuple(slot);
	else if (*updated)
		bifang_fetch(&l->fetch, estate->es_query_cxt, mark->relation, wanted.source, wanted.row,
					 slot);
	else
		ExecStoreAllNullTuple(slot);
	slot->tts_tid = *(ItemPointer) DatumGetPointer(ctid);
	MemoryContextSwitchTo(caller);
}

bool
bifangRecheckForeignScan(ForeignScanState *node, TupleTableSlot *slot)
{
	const ExecRowMark *mark = mark_of(&node->ss);
	Locker *l = mark != NULL ? mark->ermExtra : NULL;
	ItemPointerData ctid = slot->tts_tid;
	BifangFetch seen = {0};
	BifangSource source;
	int64 row;

	if (l == NULL || !l->is_unread)
		return true;
	bifang_fetch_begin(&seen, CurrentMemoryContext, mark->relation, node->ss.ps.state->es_snapshot);
	if (!bifang_ctid_row(&ctid, &source, &row) || !bifang_fetch_row(&seen, source.key, row, slot))
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("could not serialize access due to concurrent update"),
						errdetail("A row of \"%s\" cannot be read a second time.",
								  RelationGetRelationName(mark->relation))));
	bifang_fetch_end(&seen);
	slot->tts_tableOid = mark->relid;
	slot->tts_tid = ctid;
	l->is_unread = false;
	return true;
}
