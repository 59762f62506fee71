/*
 * pg/ingest/capture/local.c: the upstream of a set whose source is in this database; see
 * upstream.h.
 *
 * It needs no publication, so it asks nothing of the source's tables.
 */
#include "pg/ingest/capture/upstream.h"

#include "access/relation.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "catalog/namespace.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "storage/bufmgr.h"
#include "storage/lmgr.h"
#include "storage/standby.h"
#include "utils/fmgrprotos.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "mirror/transactions.h"
#include "pg/ingest/capture/decode.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/slot.h"
#include "pg/server/spi.h"
#include "pg/server/version.h"

/* A slot that is not in use can be dropped, and its database too. */
#define CHEAP_BACKLOG_BYTES (256 << 10)

typedef struct Local
{
	BifangUpstream upstream;
	BifangDecoder *decoder;
	const char *problem; /* that it has met */
	Snapshot snap;
	XLogRecPtr last_important; /* when `end` was found */
	XLogRecPtr end;
	Oid owner;
} Local;

static List *
query(BifangUpstream *u, const char *sql, bool in_snapshot)
{
	List *texts = NIL;
	BifangSpiRows rows;

	PushActiveSnapshot(in_snapshot ? ((Local *) u)->snap : GetLatestSnapshot());
	rows = bifang_spi_run(&(BifangSpiQuery){.sql = sql, .read_only = true});
	for (uint64 i = 0; i < rows.n; i++)
		texts = lappend(texts, makeString(bifang_spi_text(&rows, i, 1)));
	PopActiveSnapshot();
	return texts;
}

static bool
is_current(BifangUpstream *u, const BifangMirrorSet *set)
{
	return ((Local *) u)->owner == GetUserId();
}

static void
check(BifangUpstream *u, const BifangMirrorSet *set)
{
	(void) LookupExplicitNamespace(set->asked.source_schema, false);
	if (set->history == NULL)
		bifang_slot_check_room();
}

/* ---- the slot ---- */

static void
close_decoder(BifangUpstream *u, bool after_error)
{
	BifangDecoder *decoder = ((Local *) u)->decoder;

	((Local *) u)->decoder = NULL;
	if (decoder != NULL)
		bifang_decoder_free(decoder, after_error);
}

static const char *
slot_problem(BifangUpstream *u, BifangMirrorSet *set)
{
	XLogRecPtr confirmed;

	switch (bifang_slot_state(set->slot, &confirmed))
	{
		case BIFANG_SLOT_MISSING:
			return "The slot does not exist. Dumps, base backups and standbys do not have it.";
		case BIFANG_SLOT_FOREIGN:
			return "The slot belongs to another database, of which this one may be a copy.";
		case BIFANG_SLOT_INVALIDATED:
			return "The server has invalidated the slot, for example by max_slot_wal_keep_size.";
		case BIFANG_SLOT_USABLE: break;
	}
	if (confirmed > set->applied_lsn)
		return "The slot was advanced beyond changes that the mirror lacks.";
	bifang_slot_check_server();
	return NULL;
}

static void
create_slot(BifangUpstream *u, BifangMirrorSet *set)
{
	const bool has_failed = ((Local *) u)->problem != NULL;

	close_decoder(u, has_failed);
	if (set->slot != NULL && (has_failed || slot_problem(u, set) != NULL))
		bifang_slot_drop_now(set->slot);
	else if (set->slot != NULL)
		bifang_slot_drop_at_commit(set->slot);
	set->slot = bifang_slot_create(&set->applied_lsn);
	set->history = "";
}

/* The record also gives the slot a recent point to restart from. It is no important one, so an idle
 * server gets no more of them. After a clean start, the server knows of no important record. */
static XLogRecPtr
position(BifangUpstream *u, BifangMirrorSet *set, bool is_exact)
{
	Local *l = (Local *) u;
	const XLogRecPtr important = GetLastImportantRecPtr();

	if (important != l->last_important || l->end == InvalidXLogRecPtr)
	{
		l->end = LogStandbySnapshot();
		XLogFlush(l->end);
	}
	l->last_important = important;
	return l->end;
}

static const char *
read_changes(BifangUpstream *u, const BifangMirrorSet *set, const List *leaves,
			 const BifangReadLimit *limit)
{
	Local *l = (Local *) u;

	/* Its filter has left out what open transactions did to the other tables. */
	if (l->decoder != NULL && !bifang_decoder_has(l->decoder, leaves))
		close_decoder(u, false);
	if (l->decoder == NULL)
		bifang_decoder_new(u, set->slot, leaves, &l->decoder);
	return l->problem = bifang_decoder_read(limit);
}

static void
end_reading(BifangUpstream *u)
{
	close_decoder(u, false);
}

static void
confirm(BifangUpstream *u)
{
	const Local *l = (Local *) u;

	if (l->decoder == NULL)
		return;
	bifang_decoder_confirm(l->decoder);
	if (bifang_decoder_backlog(l->decoder) < CHEAP_BACKLOG_BYTES)
		close_decoder(u, false);
}

/* ---- copies ---- */

/* A snapshot does not list its own transaction, which may write the source after the copy. */
static List *
begin_snapshot(BifangUpstream *u, int patience_ms)
{
	Local *l = (Local *) u;
	List *xids;

	if (!bifang_await_commits(patience_ms < 0))
		return NIL;
	l->snap = RegisterSnapshot(GetLatestSnapshot());
	xids = list_make3_oid(l->snap->xmin, l->snap->xmax, GetTopTransactionIdIfAny());
	for (uint32 i = 0; i < l->snap->xcnt; i++)
		xids = lappend_oid(xids, l->snap->xip[i]);
	return xids;
}

static void
end_snapshot(BifangUpstream *u)
{
	UnregisterSnapshot(((Local *) u)->snap);
	((Local *) u)->snap = NULL;
}

static void
check_leaf(const BifangPageRange *f, Relation rel)
{
	if (rel == NULL || rel->rd_rel->relfilenode != f->leaf->filenode)
		bifang_upstream_refuse_changed(f->shape);
	for (int i = 0; i < f->shape->n_columns; i++)
		if (TupleDescAttr(RelationGetDescr(rel), (int) f->leaf->attnums.all[i] - 1)->atttypid !=
			f->shape->columns[i].typid)
			bifang_upstream_refuse_changed(f->shape);
}

static void
put_row(const BifangPageRange *f, TupleTableSlot *row, StringInfo message)
{
	slot_getallattrs(row);
	bifang_message_begin(message, 'I', f->leaf->relid);
	pq_sendbyte(message, 'N');
	pq_sendint16(message, (uint16) f->shape->n_columns);
	for (int k = 0; k < f->shape->n_columns; k++)
	{
		const int i = (int) f->leaf->attnums.all[k] - 1;

		if (row->tts_isnull[i] || f->shape->columns[k].target == 0)
			pq_sendbyte(message, BF_PG_VALUE_NULL);
		else
			bifang_message_add_value(message, TupleDescAttr(row->tts_tupleDescriptor, i),
									 row->tts_values[i]);
	}
	bifang_inbox_put(f->rows, InvalidTransactionId, message->data, message->len);
}

static bool
has_age(BifangRowAge age, TupleTableSlot *row)
{
	bool isnull;

	return !TransactionIdIsValid(age.since) ||
		   age.is_recent == bf_xid_is_recent(DatumGetTransactionId(slot_getsysattr(
												 row, MinTransactionIdAttributeNumber, &isnull)),
											 age.since);
}

static void
read_pages(const BifangPageRange *f, Relation rel, Snapshot snap)
{
	MemoryContext row_cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang copied row", ALLOCSET_DEFAULT_SIZES);
	TupleTableSlot *row = table_slot_create(rel, NULL);
	ItemPointerData first = f->first;
	ItemPointerData last = f->end;
	StringInfoData message;
	TableScanDesc scan;

	ItemPointerDec(&last);
	initStringInfo(&message);
	scan = bifang_heap_scan_range(rel, snap, &first, &last);
	while (table_scan_getnextslot_tidrange(scan, ForwardScanDirection, row))
	{
		MemoryContext caller = MemoryContextSwitchTo(row_cxt);

		CHECK_FOR_INTERRUPTS();
		if (has_age(f->age, row))
			put_row(f, row, &message);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(row_cxt);
	}
	table_endscan(scan);
	ExecDropSingleTupleTableSlot(row);
	MemoryContextDelete(row_cxt);
}

static bool
fetch(BifangUpstream *u, BifangPageRange *f)
{
	const Local *l = (Local *) u;
	Relation rel;

	bifang_source_check_rights(f->shape->relid, l->owner);
	if (!ConditionalLockRelationOid(f->leaf->relid, AccessShareLock))
		return false;
	rel = try_relation_open(f->leaf->relid, NoLock);
	check_leaf(f, rel);
	/* A copy would include this transaction's changes, which the slot delivers again later. */
	if (CheckRelationLockedByMe(rel, RowExclusiveLock, true))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("cannot copy table \"%s\" in a transaction that has changed it",
							   RelationGetRelationName(rel)),
						errhint("Commit the transaction first.")));
	f->leaf_pages = RelationGetNumberOfBlocks(rel);
	if (f->rows == NULL)
		f->leaf_bytes =
			DatumGetInt64(DirectFunctionCall1(pg_table_size, ObjectIdGetDatum(f->leaf->relid)));
	else
		read_pages(f, rel, l->snap);
	relation_close(rel, AccessShareLock);
	return true;
}

BifangUpstream *
bifang_local_upstream(void)
{
	static const BifangUpstreamCalls calls = {.query = query,
											  .is_current = is_current,
											  .check = check,
											  .slot_problem = slot_problem,
											  .create_slot = create_slot,
											  .position = position,
											  .read = read_changes,
											  .end_reading = end_reading,
											  .confirm = confirm,
											  .begin_snapshot = begin_snapshot,
											  .fetch = fetch,
											  .end_snapshot = end_snapshot,
											  .close = close_decoder};
	Local *l = palloc0(sizeof *l);

	l->upstream = (BifangUpstream){.calls = &calls, .version = PG_VERSION_NUM};
	l->owner = GetUserId();
	return &l->upstream;
}
