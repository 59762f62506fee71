/*
 * pg/catalog/log/ledgers.c: see ledgers.h.
 */
#include "pg/catalog/log/ledgers.h"

#include "access/table.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "catalog/pg_authid.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/fmgrprotos.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "log/rangeset.h"
#include "pg/catalog/rows/conflicts.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/log/tail.h"

void (*bifang_catalog_before_ledgers)(int64 table_id) = NULL;

enum
{
	LEDGER_ID = 1,
	LEDGER_STATE = 5,
	LEDGER_RELEASED = 17
};

/* A ledger with the two columns that most readers do without. */
typedef struct Row
{
	BifangLedger l;
	TimestampTz offloaded_at;
	const char *avro_schema; /* a bytea, since it is UTF-8 in any database */
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
#define COLUMNS(offloaded_at, avro_schema)                                                      \
	{                                                                                           \
		AT(l.id), AT(l.table_uuid), AT(l.ns), AT(l.table), AT(l.state), AT(l.schema_id),        \
			AT(l.origin), AT(l.live_dir) | BIFANG_AS_PATH, AT(l.offload_path) | BIFANG_AS_PATH, \
			AT(l.created_at), AT(l.closed_at), offloaded_at, AT(l.lost), AT(l.table_id),        \
			AT(l.catalog), avro_schema, AT(l.released), AT(l.timeline)                          \
	}
static const Size columns[] = COLUMNS(BIFANG_NO_MEMBER, AT(l.in_wal) | BIFANG_AS_PRESENCE);
static const Size all_columns[] = COLUMNS(AT(offloaded_at), AT(avro_schema) | BIFANG_AS_TEXT);
static const BifangFields fields = BIFANG_FIELDS("ledger", BifangLedger, BIFANG_NO_MEMBER, columns);
static const BifangFields all_fields = BIFANG_FIELDS("ledger", Row, BIFANG_NO_MEMBER, all_columns);

enum
{
	APPEND_LEDGER = 1,
	APPEND_END,
	APPEND_SEGMENT,
	APPEND_POSITION,
	APPEND_WRITTEN,
	APPEND_NATTS = APPEND_WRITTEN
};

/* Every commit reads or writes a row of it, so its tuples are handled directly. */
static const BifangFields appends = {"append"};

const char *
bifang_catalog_origin(void)
{
	static char origin[40];

	Assert(OidIsValid(MyDatabaseId));
	if (origin[0] == '\0')
		snprintf(origin, sizeof origin, UINT64_FORMAT "/%u", GetSystemIdentifier(), MyDatabaseId);
	return origin;
}

BfRangeSet
bifang_ledger_lost(BfArena *a, const BifangLedger *l)
{
	BfRangeSet lost = {0, NULL};

	if (l->lost != NULL)
		BIFANG_CALL(bf_rangeset_parse, a, l->lost, strlen(l->lost), false, &lost);
	return lost;
}

static void
end_from_tuple(Relation append, HeapTuple tuple, BfLedgerEnd *end)
{
	Datum values[APPEND_NATTS];
	bool nulls[APPEND_NATTS];

	bifang_rows_read(append, tuple, APPEND_NATTS, values, nulls);
	end->entry = DatumGetInt64(values[BIFANG_SLOT(APPEND_END)]);
	end->segment = DatumGetInt64(values[BIFANG_SLOT(APPEND_SEGMENT)]);
	end->position = DatumGetInt64(values[BIFANG_SLOT(APPEND_POSITION)]);
}

/* What tells ends, open for several ledgers. */
typedef struct Ends
{
	BifangIndexed append;
	BifangIndexed tail;
} Ends;

static Ends
open_ends(void)
{
	return (Ends){bifang_indexed_open("append", "append_pkey"), bifang_tail_open()};
}

static void
close_ends(Ends *e)
{
	bifang_indexed_close(e->tail);
	bifang_indexed_close(e->append);
}

static void
set_files_end(const Ends *e, BifangLedger *l, Snapshot snap, bool reader)
{
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, APPEND_LEDGER, l->id);
	rows = bifang_rows_begin_on(e->append.rel, e->append.index, snap, 1, &key);
	rows.tell_conflicts = reader;
	tuple = bifang_rows_previous(&rows);
	if (HeapTupleIsValid(tuple))
	{
		BfLedgerEnd end;

		end_from_tuple(e->append.rel, tuple, &end);
		l->end_entry = l->files_entry = end.entry;
		l->end_segment = end.segment;
		l->end_position = end.position;
		l->has_own_end = bifang_rows_is_own(tuple);
	}
	bifang_rows_end(&rows);
}

/* `reader`: whoever acknowledged a later end conflicts. */
static void
ledger_set_end(const Ends *e, BifangLedger *l, Snapshot snap, bool reader)
{
	bool offloaded = l->state == BIFANG_LEDGER_OFFLOADED || l->state == BIFANG_LEDGER_TRIMMED;
	BifangTailEnd tail;

	if (offloaded || !l->in_wal)
		set_files_end(e, l, snap, reader);
	if (bifang_tail_end(e->tail, l->id, l->files_entry, snap, reader, &tail))
	{
		l->end_entry = tail.entry;
		l->tail_bytes = tail.bytes;
		l->has_own_end |= tail.is_own;
	}
	/* Whoever offloads with a snapshot from before somebody settled the tail still sees it, beside
	 * the file that has it all. */
	if (offloaded)
	{
		l->files_entry = l->end_entry;
		l->tail_bytes = 0;
	}
}

void
bifang_catalog_ledger_ends(BifangLedger *l, Snapshot snap)
{
	Ends ends;

	if (l->in_wal)
	{
		BifangTailEnd tail = {0};

		ends.tail = bifang_tail_open();
		(void) bifang_tail_end(ends.tail, l->id, 0, snap, false, &tail);
		bifang_indexed_close(ends.tail);
		l->end_entry = tail.entry;
		l->tail_bytes = tail.bytes;
		l->has_own_end = tail.is_own;
		return;
	}
	ends = open_ends();
	ledger_set_end(&ends, l, snap, false);
	close_ends(&ends);
}

static bool
is_skipped(const BifangCursor *c, int64 done_below)
{
	char state = DatumGetChar(bifang_cursor_value(c, LEDGER_STATE));

	return DatumGetInt64(bifang_cursor_value(c, LEDGER_ID)) < done_below &&
		   (state == BIFANG_LEDGER_OFFLOADED || state == BIFANG_LEDGER_TRIMMED);
}

/* With their ends. */
static List *
read_ledgers(const BifangLookup *lookup, int64 done_below, int n_max)
{
	List *result = NIL;
	BifangCursor c;
	Ends ends;

	bifang_cursor_open(&c, &fields, lookup);
	ends = open_ends();
	while (list_length(result) < n_max && bifang_cursor_next(&c, NULL))
	{
		BifangLedger *l;

		if (is_skipped(&c, done_below))
			continue;
		l = bifang_cursor_row(&c);
		ledger_set_end(&ends, l, c.snap, false);
		result = lappend(result, l);
	}
	close_ends(&ends);
	bifang_cursor_close(&c);
	return result;
}

List *
bifang_catalog_ledgers_from(int64 table_id, int64 first_id, Snapshot snap)
{
	return read_ledgers(
		&(BifangLookup){"ledger_table_idx",
						{BIFANG_IS(table_id), BIFANG_BETWEEN(first_id, PG_INT64_MAX)},
						snap},
		0, PG_INT32_MAX);
}

List *
bifang_catalog_ledgers(int64 table_id, Snapshot snap)
{
	return bifang_catalog_some_ledgers(table_id, 0, PG_INT32_MAX, snap);
}

List *
bifang_catalog_some_ledgers(int64 table_id, int64 done_below, int n_max, Snapshot snap)
{
	if (bifang_catalog_before_ledgers != NULL)
		bifang_catalog_before_ledgers(table_id);
	return read_ledgers(&(BifangLookup){"ledger_table_idx", {BIFANG_IS(table_id)}, snap},
						done_below, n_max);
}

/* Ledgers that the snapshot doesn't show have writers, too, also those that were released since. */
static void
tell_unseen(int64 table_id, Snapshot snap)
{
	BifangCursor c;
	Ends ends;

	bifang_cursor_open(&c, &fields,
					   &(BifangLookup){"ledger_table_idx", {BIFANG_IS(table_id)}, SnapshotAny});
	ends = open_ends();
	while (bifang_cursor_next(&c, NULL))
	{
		BifangLedger l = {.id = DatumGetInt64(bifang_cursor_value(&c, LEDGER_ID))};

		ledger_set_end(&ends, &l, snap, true);
	}
	close_ends(&ends);
	bifang_cursor_close(&c);
}

List *
bifang_catalog_read_ledgers(int64 table_id, Snapshot snap)
{
	Relation append;
	List *ledgers;

	if (!IsolationIsSerializable())
		return bifang_catalog_ledgers(table_id, snap);
	append = bifang_rows_open("append", AccessShareLock);
	bifang_conflicts_read(append, table_id, snap);
	ledgers = bifang_catalog_ledgers(table_id, snap);
	tell_unseen(table_id, snap);
	table_close(append, AccessShareLock);
	return ledgers;
}

List *
bifang_catalog_all_ledgers(Snapshot snap)
{
	return bifang_fields_list(&fields, &(BifangLookup){.snap = snap});
}

/* Rows by the first column of an index, also those of transactions that still run. */
static List *
with_uncommitted(const char *index, int64 value)
{
	return bifang_fields_list(
		&fields, &(BifangLookup){index, {BIFANG_IS(value)}, .sees = BIFANG_SEES_UNCOMMITTED});
}

List *
bifang_catalog_ledger_versions(int64 ledger_id)
{
	return with_uncommitted("ledger_pkey", ledger_id);
}

BifangLedger *
bifang_catalog_ledger_at_rest(int64 ledger_id)
{
	BifangLedger *l = NULL;
	BifangCursor c;

	bifang_cursor_open(&c, &fields,
					   &(BifangLookup){"ledger_pkey",
									   {BIFANG_IS(ledger_id)},
									   .sees = BIFANG_SEES_UNCOMMITTED,
									   .lock = RowShareLock});
	if (bifang_cursor_next(&c, NULL) && !TransactionIdIsValid(c.dirty.xmin) &&
		!TransactionIdIsValid(c.dirty.xmax))
		l = bifang_cursor_row(&c);
	bifang_cursor_close(&c);
	return l;
}

void
bifang_catalog_sign_ledger(int64 ledger_id)
{
	BifangCursor c;

	bifang_cursor_open(
		&c, &fields,
		&(BifangLookup){"ledger_pkey", {BIFANG_IS(ledger_id)}, SnapshotSelf, .lock = RowShareLock});
	if (!bifang_cursor_next(&c, NULL) || !bifang_rows_share(c.rel, c.tuple))
		bifang_rows_refuse();
	bifang_cursor_close(&c);
}

List *
bifang_catalog_there_or_coming(int64 table_id)
{
	return with_uncommitted("ledger_table_idx", table_id);
}

List *
bifang_catalog_open_or_coming(int64 table_id)
{
	SnapshotData dirty;

	InitDirtySnapshot(dirty);
	return bifang_catalog_open_ledgers(table_id, &dirty);
}

List *
bifang_catalog_open_ledgers(int64 table_id, Snapshot snap)
{
	return bifang_fields_list(
		&fields, &(BifangLookup){"ledger_state_idx",
								 {BIFANG_IS(table_id), BIFANG_IS_CHAR(BIFANG_LEDGER_OPEN)},
								 snap});
}

BifangLedger *
bifang_catalog_ledger(int64 ledger_id, Snapshot snap)
{
	List *found =
		read_ledgers(&(BifangLookup){"ledger_pkey", {BIFANG_IS(ledger_id)}, snap}, 0, PG_INT32_MAX);

	Assert(list_length(found) <= 1);
	return found == NIL ? NULL : linitial(found);
}

int64
bifang_catalog_new_ledger_id(void)
{
	return bifang_rows_new_id("ledger_id_seq", "ledger", "ledger_pkey", LEDGER_ID);
}

int64
bifang_catalog_last_ledger_id(void)
{
	BifangCursor c;
	int64 id;

	bifang_cursor_open(&c, &all_fields, &(BifangLookup){"ledger_pkey", .backward = true});
	id = bifang_cursor_next(&c, NULL) ? DatumGetInt64(bifang_cursor_value(&c, LEDGER_ID)) : 0;
	bifang_cursor_close(&c);
	return id;
}

/* Without the lock, a second session could set the sequence back behind a number that was given. */
void
bifang_catalog_reserve_ledger_ids(int64 id)
{
	Oid sequence = bifang_rows_relid("ledger_id_seq");
	Oid user;
	int context;

	LockDatabaseObject(RelationRelationId, sequence, 0, ExclusiveLock);
	if (bifang_catalog_new_ledger_id() <= id)
	{
		GetUserIdAndSecContext(&user, &context);
		SetUserIdAndSecContext(BOOTSTRAP_SUPERUSERID, context | SECURITY_LOCAL_USERID_CHANGE);
		(void) DirectFunctionCall2(setval_oid, ObjectIdGetDatum(sequence), Int64GetDatum(id));
		SetUserIdAndSecContext(user, context);
	}
	UnlockDatabaseObject(RelationRelationId, sequence, 0, ExclusiveLock);
}

void
bifang_catalog_insert_ledger(const BifangLedger *l, const char *schema_json, CommandId cid)
{
	const TimestampTz now = GetCurrentTimestamp();
	Row row = {*l, l->state == BIFANG_LEDGER_OFFLOADED ? now : 0, schema_json};

	Assert(l->id > 0 && l->table_id > 0 && l->live_dir[0] == '/');
	Assert((l->state == BIFANG_LEDGER_OFFLOADED) == (l->offload_path != NULL));
	Assert(l->in_wal == (schema_json != NULL));
	row.l.created_at = now;
	row.l.closed_at = l->state == BIFANG_LEDGER_OPEN ? 0 : now;
	(void) bifang_fields_insert_at(&all_fields, &row, cid);
}

/* The row that the transaction sees, locked, provided that it is the newest. Whoever changes
 * ledgers holds a lock of the table, so nobody else is at it; but with one snapshot for the whole
 * transaction somebody may have changed it since. A new version of ours would then be visible
 * beside the old one. Opens the cursor at the row, and returns its state. */
static char
lock_ledger_row(BifangCursor *c, int64 ledger_id)
{
	bifang_cursor_open(c, &all_fields,
					   &(BifangLookup){"ledger_pkey",
									   {BIFANG_IS(ledger_id)},
									   .sees = BIFANG_SEES_WORK,
									   .lock = RowExclusiveLock});
	if (!bifang_cursor_next(c, NULL) || !bifang_rows_lock(c->rel, c->tuple))
		bifang_rows_refuse();
	return DatumGetChar(bifang_cursor_value(c, LEDGER_STATE));
}

void
bifang_catalog_update_ledger(const BifangLedger *l)
{
	BifangCursor c;
	const char state = lock_ledger_row(&c, l->id);
	Row row = {*l, GetCurrentTimestamp()};

	if (!bf_ledger_may_become(state, l->state))
		elog(ERROR, "ledger " INT64_FORMAT " cannot go from state \"%c\" to \"%c\"", l->id, state,
			 l->state);
	Assert((l->state == BIFANG_LEDGER_OFFLOADED) == (l->offload_path != NULL));
	row.l.closed_at = row.offloaded_at;
	if (l->state == BIFANG_LEDGER_CLOSED)
		bifang_cursor_update(&c, &row, &row.l.state, &row.l.closed_at, NULL);
	else if (l->state == BIFANG_LEDGER_OFFLOADED)
		bifang_cursor_update(&c, &row, &row.l.state, &row.offloaded_at, &row.avro_schema,
							 &row.l.offload_path, NULL);
	else
		bifang_cursor_update(&c, &row, &row.l.state, &row.l.closed_at, &row.avro_schema, NULL);
	bifang_cursor_close(&c);
}

/* Replaces one column; an open ledger is closed along with it. */
static void
set_and_close(Row *row, const char *const *member)
{
	BifangCursor c;
	const char state = lock_ledger_row(&c, row->l.id);

	Assert(**member != '\0');
	row->l.state = BIFANG_LEDGER_CLOSED;
	row->l.closed_at = GetCurrentTimestamp();
	if (state == BIFANG_LEDGER_OPEN)
		bifang_cursor_update(&c, row, member, &row->l.state, &row->l.closed_at, NULL);
	else
		bifang_cursor_update(&c, row, member, NULL);
	bifang_cursor_close(&c);
}

void
bifang_catalog_set_lost(const BifangLedger *l, const char *lost)
{
	Row row = {{.id = l->id, .lost = lost}};

	set_and_close(&row, &row.l.lost);
}

void
bifang_catalog_adopt_ledger(const BifangLedger *l)
{
	Row row = {{.id = l->id, .origin = bifang_catalog_origin()}};

	set_and_close(&row, &row.l.origin);
}

void
bifang_catalog_set_offload_path(int64 ledger_id, const char *path)
{
	Row row = {{.id = ledger_id, .offload_path = path}};

	set_and_close(&row, &row.l.offload_path);
}

void
bifang_catalog_release_ledger(int64 ledger_id)
{
	const Row row = {{.state = BIFANG_LEDGER_TRIMMED, .released = true}};
	BifangCursor c;

	(void) lock_ledger_row(&c, ledger_id);
	Assert(!DatumGetBool(bifang_cursor_value(&c, LEDGER_RELEASED)));
	bifang_cursor_update(&c, &row, &row.l.state, &row.l.released, &row.l.offload_path, &row.l.lost,
						 &row.avro_schema, NULL);
	bifang_cursor_close(&c);
}

void
bifang_ledgers_check_released(const List *ledgers, int64 released)
{
	const BifangLedger *first = ledgers != NIL ? linitial(ledgers) : NULL;

	if (first != NULL && first->released && first->id >= released)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("lake table %s.%s was rolled back to metadata that needs released ledgers",
						first->ns, first->table),
				 errdetail("Rows of ledgers up to " INT64_FORMAT
						   " may be in none of its files, and are not in the log any more.",
						   first->id),
				 errhint("Point the catalog at the newer metadata file again.")));
}

void
bifang_catalog_delete_ledger(int64 ledger_id)
{
	BifangCursor c;

	(void) lock_ledger_row(&c, ledger_id);
	bifang_cursor_delete(&c);
	bifang_cursor_close(&c);
}

/* Ends ---------------------------------------------------------------------------------------- */

/* NULL: its directory has it. */
static const char *
avro_schema(int64 ledger_id, Snapshot snap)
{
	Row row = {0};

	(void) bifang_fields_find(&all_fields,
							  &(BifangLookup){"ledger_pkey", {BIFANG_IS(ledger_id)}, snap}, &row);
	return row.avro_schema;
}

const BfLogTail *
bifang_tail_of(int64 ledger_id, int64 first, Snapshot snap)
{
	return bifang_tail_new(ledger_id, first, first == 0 ? avro_schema(ledger_id, snap) : NULL,
						   snap);
}

const BfLogTail *
bifang_ledger_tail(const BifangLedger *l, Snapshot snap)
{
	Assert(l->files_entry <= l->end_entry);
	return l->files_entry < l->end_entry ? bifang_tail_of(l->id, l->files_entry, snap) : NULL;
}

void
bifang_catalog_insert_append(const BifangLedger *l, BfLedgerEnd end, int64 written_at,
							 CommandId cid)
{
	Relation rel = bifang_rows_open("append", RowExclusiveLock);
	Datum values[APPEND_NATTS] = {0};
	bool nulls[APPEND_NATTS] = {false};

	/* Of an offloaded ledger all entries may have come from the tail. */
	Assert(end.entry > end.segment && end.segment >= 0 && end.position >= 0);
	Assert(end.position > 0 || l->state == BIFANG_LEDGER_OFFLOADED ||
		   l->state == BIFANG_LEDGER_TRIMMED);
	values[BIFANG_SLOT(APPEND_LEDGER)] = Int64GetDatum(l->id);
	values[BIFANG_SLOT(APPEND_END)] = Int64GetDatum(end.entry);
	values[BIFANG_SLOT(APPEND_SEGMENT)] = Int64GetDatum(end.segment);
	values[BIFANG_SLOT(APPEND_POSITION)] = Int64GetDatum(end.position);
	values[BIFANG_SLOT(APPEND_WRITTEN)] =
		TimestampTzGetDatum(Min(written_at, GetCurrentTimestamp()));
	bifang_rows_insert_at(rel, values, nulls, cid);
	bifang_conflicts_write(rel, l->table_id);
	table_close(rel, NoLock);
}

int64
bifang_catalog_written_at(int64 ledger_id, int64 entry, Snapshot snap)
{
	int64 in_tail = bifang_catalog_tail_written_at(ledger_id, entry, snap);
	int64 in_files = PG_INT64_MAX;
	BifangCursor c;

	bifang_cursor_open(
		&c, &appends,
		&(BifangLookup){
			"append_pkey", {BIFANG_IS(ledger_id), BIFANG_BETWEEN(entry + 1, PG_INT64_MAX)}, snap});
	if (bifang_cursor_next(&c, NULL))
		in_files = DatumGetTimestampTz(bifang_cursor_value(&c, APPEND_WRITTEN));
	bifang_cursor_close(&c);
	return Min(in_tail, in_files);
}

BfLedgerEnd *
bifang_catalog_appends(int64 ledger_id, Snapshot snap, int32 *n)
{
	int32 room = 64;
	BfLedgerEnd *ends = palloc(sizeof *ends * (Size) room);
	BifangCursor c;

	*n = 0;
	bifang_cursor_open(&c, &appends, &(BifangLookup){"append_pkey", {BIFANG_IS(ledger_id)}, snap});
	while (bifang_cursor_next(&c, NULL))
	{
		if (*n == room)
			ends = repalloc_huge(ends, sizeof *ends * (Size) (room *= 2));
		end_from_tuple(c.rel, c.tuple, &ends[(*n)++]);
		Assert(*n == 1 || ends[*n - 1].entry > ends[*n - 2].entry);
	}
	bifang_cursor_close(&c);
	return ends;
}

int64
bifang_catalog_prune_appends(int64 ledger_id, int64 keep_end, Snapshot snap)
{
	int64 deleted = 0;
	BifangCursor c;

	/* The row of the end itself stays. */
	Assert(keep_end > 0);
	bifang_cursor_open(&c, &appends,
					   &(BifangLookup){"append_pkey",
									   {BIFANG_IS(ledger_id), BIFANG_BETWEEN(0, keep_end - 1)},
									   snap,
									   .lock = RowExclusiveLock});
	while (bifang_cursor_next(&c, NULL))
		if (bifang_rows_lock(c.rel, c.tuple))
		{
			bifang_cursor_delete(&c);
			deleted++;
		}
	bifang_cursor_close(&c);
	return deleted;
}
