/*
 * pg/ingest/capture/decode.c: see decode.h.
 */
#include "pg/ingest/capture/decode.h"

#include "access/detoast.h"
#include "access/genam.h"
#include "access/heapam_xlog.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/xlogutils.h"
#include "catalog/partition.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "replication/decode.h"
#include "replication/logical.h"
#include "replication/slot.h"
#include "storage/procarray.h"
#include "utils/hsearch.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/hooks.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

#define RECORDS_PER_LOOK 4096
#define COMMIT_LOOK_MS 2
/* A message must stay below the largest allocation, and a value's text can be twice its size. */
#define MESSAGE_BYTES_MAX ((Size) 1000 << 20)

typedef struct Leaf
{
	Oid relid;
	bool is_described; /* the inbox has its layout */
} Leaf;

struct BifangDecoder
{
	BifangUpstream *upstream;
	MemoryContext cxt;
	MemoryContext change_cxt;
	HTAB *leaves;
	HTAB *named_partitions; /* those that were named to their ancestors */
	HTAB *other_filenodes;
	HTAB *toasting_xids; /* a chunk of a TOAST value of theirs has passed the filter */
	LogicalDecodingContext *ctx;
	bool has_slot;
	StringInfoData message;
	Datum values[MaxHeapAttributeNumber];
	bool nulls[MaxHeapAttributeNumber];
};

/* A process has at most one slot. */
static BifangDecoder *decoder = NULL;
static bool is_running = false;

/* ---- the output plugin ---- */

/* Virtual generated columns are neither stored nor logged. */
static bool
is_sent(Form_pg_attribute att)
{
	return !att->attisdropped &&
		   (att->attgenerated == '\0' || att->attgenerated == ATTRIBUTE_GENERATED_STORED);
}

static void
add_count(StringInfo message, TupleDesc desc)
{
	uint16 n = 0;

	for (int i = 0; i < desc->natts; i++)
		n += is_sent(TupleDescAttr(desc, i));
	pq_sendint16(message, n);
}

/* In place of the table's name come its OID and those of its ancestors, each between spaces. */
static void
describe(BifangDecoder *d, Relation rel)
{
	const Bitmapset *logged = RelationGetIdentityKeyBitmap(rel);
	StringInfo m = &d->message;

	bifang_message_begin(m, 'R', RelationGetRelid(rel));
	pq_sendbyte(m, '\0'); /* the schema's name */
	appendStringInfo(m, " %u ", RelationGetRelid(rel));
	for (Oid at = RelationGetRelid(rel); get_rel_relispartition(at) && has_superclass(at);)
		appendStringInfo(m, "%u ", at = get_partition_parent(at, true));
	pq_sendbyte(m, '\0');
	pq_sendbyte(m, (uint8) rel->rd_rel->relreplident);
	add_count(m, RelationGetDescr(rel));
	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);

		if (!is_sent(att))
			continue;
		pq_sendbyte(m, rel->rd_rel->relreplident == REPLICA_IDENTITY_FULL ||
						   bms_is_member(att->attnum - FirstLowInvalidHeapAttributeNumber, logged));
		appendBinaryStringInfo(m, NameStr(att->attname), (int) strlen(NameStr(att->attname)) + 1);
		pq_sendint32(m, att->atttypid);
		pq_sendint32(m, (uint32) att->atttypmod);
	}
	bifang_inbox_put(d->upstream->inbox, InvalidTransactionId, m->data, m->len);
}

/* An error while decoding would come again at each attempt, and stop all mirrors of the slot. */
static bool
fits(const StringInfoData *message, Form_pg_attribute att, Datum value)
{
	const Size growth = att->atttypid >= FirstGenbkiObjectId ? 2 : 1;

	return att->attlen != -1 ||
		   (Size) message->len + growth * toast_raw_datum_size(value) <= MESSAGE_BYTES_MAX;
}

static void
add_row(BifangDecoder *d, char kind, TupleDesc desc, HeapTuple tuple)
{
	if (tuple == NULL)
		return;
	heap_deform_tuple(tuple, desc, d->values, d->nulls);
	pq_sendbyte(&d->message, (uint8) kind);
	add_count(&d->message, desc);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);

		if (!is_sent(att))
			continue;
		if (d->nulls[i])
			pq_sendbyte(&d->message, BF_PG_VALUE_NULL);
		else if (att->attlen == -1 && VARATT_IS_EXTERNAL_ONDISK(DatumGetPointer(d->values[i])))
			pq_sendbyte(&d->message, BF_PG_VALUE_UNCHANGED);
		else if (!fits(&d->message, att, d->values[i]))
			pq_sendbyte(&d->message, BF_PG_VALUE_UNREADABLE);
		else
			bifang_message_add_value(&d->message, att, d->values[i]);
	}
}

/* A partition may be gone before a mirror has seen it in the catalog, also if it is another
 * mirror's leaf. One whose commit is still waiting for a standby is not in the catalog yet. */
static void
name_partition(BifangDecoder *d, TransactionId xid, Oid relid)
{
	MemoryContext caller = MemoryContextSwitchTo(d->change_cxt);

	(void) hash_search(d->named_partitions, &relid, HASH_ENTER, NULL);
	bifang_foreach_oid (ancestor, get_partition_ancestors(relid))
	{
		bifang_message_begin(&d->message, 'P', ancestor);
		pq_sendint32(&d->message, relid);
		bifang_inbox_put(d->upstream->inbox, xid, d->message.data, d->message.len);
	}
	MemoryContextSwitchTo(caller);
	MemoryContextReset(d->change_cxt);
}

/* A commit is in the WAL before snapshots see it, above all while it waits for a standby. Its rows
 * must not be applied under the former catalog, in which a partition may still own their bounds. */
static void
await_catalog(const BifangDecoder *d, const ReorderBufferTXN *txn)
{
	while (rbtxn_has_catalog_changes(txn) && TransactionIdIsInProgress(txn->xid))
	{
		bifang_upstream_give_way(d->upstream);
		bifang_mirror_pause(COMMIT_LOOK_MS);
	}
}

/* A table without a replica identity has a DELETE without a row. */
static void
on_change(LogicalDecodingContext *ctx, ReorderBufferTXN *txn, Relation rel,
		  ReorderBufferChange *change)
{
	BifangDecoder *d = decoder;
	Leaf *leaf = hash_search(d->leaves, &RelationGetRelid(rel), HASH_FIND, NULL);
	MemoryContext caller;

	(void) hash_search(d->toasting_xids, &change->txn->xid, HASH_REMOVE, NULL);
	if (rel->rd_rel->relispartition &&
		hash_search(d->named_partitions, &RelationGetRelid(rel), HASH_FIND, NULL) == NULL &&
		!TransactionIdIsInProgress(txn->xid))
		name_partition(d, txn->xid, RelationGetRelid(rel));
	if (leaf == NULL)
		return;
	await_catalog(d, txn);
	caller = MemoryContextSwitchTo(d->change_cxt);
	if (!leaf->is_described)
		describe(d, rel);
	leaf->is_described = true;
	bifang_message_begin(&d->message,
						 (char) (change->action == REORDER_BUFFER_CHANGE_INSERT	  ? 'I'
								 : change->action == REORDER_BUFFER_CHANGE_UPDATE ? 'U'
																				  : 'D'),
						 leaf->relid);
	add_row(d, rel->rd_rel->relreplident == REPLICA_IDENTITY_FULL ? 'O' : 'K',
			RelationGetDescr(rel), bifang_decoded_tuple(change->data.tp.oldtuple));
	add_row(d, 'N', RelationGetDescr(rel), bifang_decoded_tuple(change->data.tp.newtuple));
	bifang_inbox_put(d->upstream->inbox, txn->xid, d->message.data, d->message.len);
	d->upstream->n_changes++;
	d->upstream->changed_lsn = txn->end_lsn;
	MemoryContextSwitchTo(caller);
	MemoryContextReset(d->change_cxt);
}

static void
on_truncate(LogicalDecodingContext *ctx, ReorderBufferTXN *txn, int n, Relation rels[],
			ReorderBufferChange *change)
{
	StringInfo m = &decoder->message;

	for (int i = 0; i < n; i++)
		if (hash_search(decoder->leaves, &RelationGetRelid(rels[i]), HASH_FIND, NULL) != NULL)
		{
			bifang_message_begin(m, 'T', RelationGetRelid(rels[i]));
			bifang_inbox_put(decoder->upstream->inbox, txn->xid, m->data, m->len);
			decoder->upstream->changed_lsn = txn->end_lsn;
		}
}

static void
forget_layout(Datum arg, Oid relid)
{
	HASH_SEQ_STATUS each;
	Leaf *leaf;

	if (decoder == NULL)
		return;
	if (OidIsValid(relid))
	{
		leaf = hash_search(decoder->leaves, &relid, HASH_FIND, NULL);
		if (leaf != NULL)
			leaf->is_described = false;
		return;
	}
	hash_seq_init(&each, decoder->leaves);
	while ((leaf = hash_seq_search(&each)) != NULL)
		leaf->is_described = false;
}

static bool
changes_rows(XLogReaderState *record)
{
	int op = XLogRecGetInfo(record) & XLOG_HEAP_OPMASK;

	if (XLogRecGetRmid(record) == RM_HEAP2_ID)
		return op == XLOG_HEAP2_MULTI_INSERT;
	return XLogRecGetRmid(record) == RM_HEAP_ID &&
		   (op == XLOG_HEAP_INSERT || op == XLOG_HEAP_UPDATE || op == XLOG_HEAP_HOT_UPDATE ||
			op == XLOG_HEAP_DELETE || op == XLOG_HEAP_CONFIRM);
}

/* The server calls the origin filter before it buffers a row, perhaps on disk, until the commit.
 * Most rows are those that mirrors write themselves, so the rows of other tables are refused here.
 * A TOAST table may be newer than its table's file. Once its chunks have passed, their row must
 * pass too, or the server takes them for those of the next row, and fails or crashes. */
static bool
is_of_other_table(LogicalDecodingContext *ctx, BifangOriginId origin)
{
	XLogReaderState *record = ctx->reader;
	const TransactionId xid = XLogRecGetXid(record);
	Oid filenode;

	if (!is_running || !changes_rows(record) || !XLogRecHasBlockRef(record, 0))
		return false;
	filenode = bifang_wal_filenode(record);
	if (hash_search(decoder->other_filenodes, &filenode, HASH_FIND, NULL) != NULL)
		return hash_search(decoder->toasting_xids, &xid, HASH_FIND, NULL) == NULL;
	if (XLogRecGetRmid(record) == RM_HEAP_ID &&
		(XLogRecGetInfo(record) & XLOG_HEAP_OPMASK) == XLOG_HEAP_INSERT &&
		(((xl_heap_insert *) XLogRecGetData(record))->flags & XLH_INSERT_ON_TOAST_RELATION) != 0)
		(void) hash_search(decoder->toasting_xids, &xid, HASH_ENTER, NULL);
	return false;
}

static void
on_begin(LogicalDecodingContext *ctx, ReorderBufferTXN *txn)
{
}

static void
on_commit(LogicalDecodingContext *ctx, ReorderBufferTXN *txn, XLogRecPtr commit_lsn)
{
	decoder->upstream->last_commit = bifang_commit_time(txn);
}

static void
on_startup(LogicalDecodingContext *ctx, OutputPluginOptions *options, bool is_init)
{
	if (!is_init && !is_running)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("only a mirror can read the changes of this replication slot")));
	options->output_type = OUTPUT_PLUGIN_BINARY_OUTPUT;
}

void
_PG_output_plugin_init(OutputPluginCallbacks *callbacks)
{
	callbacks->startup_cb = on_startup;
	callbacks->filter_by_origin_cb = is_of_other_table;
	callbacks->begin_cb = on_begin;
	callbacks->change_cb = on_change;
	callbacks->truncate_cb = on_truncate;
	callbacks->commit_cb = on_commit;
}

/* ---- decoders ---- */

static HTAB *
new_table(const char *name, Size entry_bytes)
{
	HASHCTL how = {.keysize = sizeof(Oid), .entrysize = entry_bytes, .hcxt = CurrentMemoryContext};

	return hash_create(name, 256, &how, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
}

/* The setting counts only here, because a round may end between the records of one row.
 *
 * A file that comes later passes the filter, because a leaf may get a TOAST table at any time. Two
 * tablespaces may have the same file node. A table that was altered lately may be detached. */
static void
find_other_filenodes(BifangDecoder *d)
{
	Relation rel = table_open(RelationRelationId, AccessShareLock);
	HTAB *ours = new_table("bifang own tables", sizeof(Oid));
	bool has_partitions = false;

	for (int pass = 0; pass < 2; pass++)
	{
		SysScanDesc scan = systable_beginscan(rel, InvalidOid, false, NULL, 0, NULL);
		HeapTuple tuple;

		while ((tuple = systable_getnext(scan)) != NULL)
		{
			const FormData_pg_class *c = (Form_pg_class) GETSTRUCT(tuple);
			const bool is_leaf = hash_search(d->leaves, &c->oid, HASH_FIND, NULL) != NULL;

			has_partitions |= is_leaf && c->relispartition;
			if (pass == 0 && is_leaf)
				(void) hash_search(ours, &c->reltoastrelid, HASH_ENTER, NULL);
			if (pass == 0 && bifang_enable_wal_filter &&
				(c->relkind == RELKIND_RELATION || c->relkind == RELKIND_TOASTVALUE))
				(void) hash_search(d->other_filenodes, &c->relfilenode, HASH_ENTER, NULL);
			if (pass == 1 && (is_leaf || hash_search(ours, &c->oid, HASH_FIND, NULL) != NULL ||
							  (has_partitions &&
							   TransactionIdFollowsOrEquals(HeapTupleHeaderGetXmin(tuple->t_data),
															MyReplicationSlot->data.catalog_xmin))))
				(void) hash_search(d->other_filenodes, &c->relfilenode, HASH_REMOVE, NULL);
		}
		systable_endscan(scan);
	}
	hash_destroy(ours);
	table_close(rel, AccessShareLock);
}

/* The server logs two lines whenever decoding starts, which may be every few seconds. */
void
bifang_decoder_quieten(ErrorData *e)
{
	if (is_running && e->elevel == LOG && e->message_id != NULL &&
		strstr(e->message_id, "logical decoding") != NULL)
		e->output_to_server = false;
}

void
bifang_decoder_new(BifangUpstream *u, const char *slot, const List *leaves, BifangDecoder **out)
{
	static bool watches_relations = false;
	MemoryContext cxt = AllocSetContextCreate(u->cxt, "bifang decoder", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	BifangDecoder *d = palloc0(sizeof *d);

	if (decoder != NULL || MyReplicationSlot != NULL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("this session is reading a replication slot already")));
	if (!watches_relations)
		CacheRegisterRelcacheCallback(forget_layout, 0);
	watches_relations = true;
	d->upstream = u;
	d->cxt = cxt;
	d->change_cxt = AllocSetContextCreate(cxt, "bifang decoded change", ALLOCSET_DEFAULT_SIZES);
	d->leaves = new_table("bifang leaves", sizeof(Leaf));
	d->named_partitions = new_table("bifang named partitions", sizeof(Oid));
	d->other_filenodes = new_table("bifang file nodes", sizeof(Oid));
	d->toasting_xids = new_table("bifang toasting transactions", sizeof(TransactionId));
	initStringInfo(&d->message);
	bifang_foreach_oid (leaf, leaves)
		((Leaf *) hash_search(d->leaves, &leaf, HASH_ENTER, NULL))->is_described = false;
	decoder = *out = d;
	bifang_slot_acquire(slot);
	d->has_slot = true;
	if (MyReplicationSlot == NULL || MyReplicationSlot->data.confirmed_flush > u->reached)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("replication slot \"%s\" was advanced by somebody else", slot)));
	find_other_filenodes(d);
	bifang_decoder_confirm(d);
	is_running = true;
	d->ctx = CreateDecodingContext(u->reached, NIL, false, BIFANG_LOCAL_WAL, NULL, NULL, NULL);
	XLogBeginRead(d->ctx->reader, MyReplicationSlot->data.restart_lsn);
	is_running = false;
	MemoryContextSwitchTo(caller);
}

/* pg_repack and its like fill another table, and then give its files to the source. */
static bool
has_filtered_file(const BifangDecoder *d, Oid relid)
{
	HeapTuple tuple = SearchSysCache1(RELOID, ObjectIdGetDatum(relid));
	Oid filenode;
	Oid toast;

	if (tuple == NULL)
		return false;
	filenode = ((Form_pg_class) GETSTRUCT(tuple))->relfilenode;
	toast = ((Form_pg_class) GETSTRUCT(tuple))->reltoastrelid;
	ReleaseSysCache(tuple);
	return hash_search(d->other_filenodes, &filenode, HASH_FIND, NULL) != NULL ||
		   (OidIsValid(toast) && has_filtered_file(d, toast));
}

bool
bifang_decoder_has(const BifangDecoder *d, const List *leaves)
{
	AcceptInvalidationMessages();
	bifang_foreach_oid (leaf, leaves)
		if (hash_search(d->leaves, &leaf, HASH_FIND, NULL) == NULL || has_filtered_file(d, leaf))
			return false;
	return true;
}

/* A transaction's changes all arrive with its commit record, so every stop is between two.
 *
 * Decoding a commit leaves the memory context of the running transaction current. The reader
 * allocates the buffers for a large record in the current context, and frees them when it reads a
 * later record, perhaps in another transaction. So each record is read in the decoder's context. */
static void
read_wal(void *arg)
{
	const BifangReadLimit *limit = arg;
	BifangDecoder *d = decoder;
	XLogReaderState *reader = d->ctx->reader;
	BifangUpstream *u = d->upstream;

	for (int64 n = 1; reader->EndRecPtr < limit->end && u->n_changes < limit->changes; n++)
	{
		char *message = NULL;
		XLogRecord *record;

		MemoryContextSwitchTo(d->cxt);
		record = XLogReadRecord(reader, &message);
		if (message != NULL)
			ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
							errmsg("could not read the WAL of replication slot \"%s\": %s",
								   NameStr(MyReplicationSlot->data.name), message)));
		if (record != NULL)
			LogicalDecodingProcessRecord(d->ctx, reader);
		CHECK_FOR_INTERRUPTS();
		if (n % RECORDS_PER_LOOK == 0 && reader->EndRecPtr > u->reached &&
			GetCurrentTimestamp() > limit->deadline)
			break;
	}
	u->reached = Max(u->reached, reader->EndRecPtr);
}

/* Decoding sees the catalogs of the past. They can lack a table that was created while the slot
 * waited for its first snapshot, and the server's error for that has no code of its own. */
const char *
bifang_decoder_read(const BifangReadLimit *limit)
{
	ErrorData *error;

	InvalidateSystemCaches();
	PG_TRY();
	{
		is_running = true;
		error = bifang_attempt(read_wal, unconstify(BifangReadLimit *, limit));
	}
	PG_FINALLY();
	{
		is_running = false;
		InvalidateSystemCaches();
	}
	PG_END_TRY();
	if (error != NULL && strstr(error->message, "could not map filen") != error->message)
		ReThrowError(error);
	return error != NULL ? "The slot's catalog lacks a table whose change it must decode." : NULL;
}

void
bifang_decoder_confirm(const BifangDecoder *d)
{
	if (d->upstream->confirmed < MyReplicationSlot->data.confirmed_flush)
		return;
	LogicalConfirmReceivedLocation(d->upstream->confirmed);
	ReplicationSlotMarkDirty();
}

int64
bifang_decoder_backlog(const BifangDecoder *d)
{
	return (int64) (d->upstream->reached - MyReplicationSlot->data.restart_lsn);
}

void
bifang_decoder_free(BifangDecoder *d, bool after_error)
{
	LogicalDecodingContext *ctx = d->ctx;

	d->ctx = NULL;
	decoder = NULL;
	is_running = false;
	if (ctx != NULL && !after_error)
		FreeDecodingContext(ctx);
	else if (ctx != NULL)
		XLogReaderFree(ctx->reader);
	if (d->has_slot && MyReplicationSlot != NULL)
		ReplicationSlotRelease();
	MemoryContextDelete(d->cxt);
}
