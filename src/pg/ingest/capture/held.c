/*
 * pg/ingest/capture/held.c: see held.h.
 */
#include "pg/ingest/capture/held.h"

#include "access/table.h"
#include "access/xact.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/lists.h"

#define TABLE_NAME "held_change"
#define INDEX_NAME "held_change_pkey"

enum
{
	HELD_MIRROR = 1,
	HELD_POSITION,
	HELD_CHUNK,
	HELD_NATTS = HELD_CHUNK
};

static int64
id_of(const BifangMirror *m)
{
	return (int64) ((uint64) m->schema << 32 | m->source);
}

/* A publication may send the changes of partitions as those of their root. */
static List *
senders_of(const BifangMirror *m)
{
	return list_member_oid(m->leaves, m->source) ? m->leaves
												 : lappend_oid(list_copy(m->leaves), m->source);
}

static void
add_chunk(void *arg, const char *data, int length)
{
	BifangMirror *m = arg;
	Relation rel = bifang_rows_open(TABLE_NAME, RowExclusiveLock);
	text *chunk = cstring_to_text_with_len(data, length);
	Datum values[HELD_NATTS] = {Int64GetDatum(id_of(m)), Int64GetDatum(m->held_bytes),
								PointerGetDatum(chunk)};
	bool nulls[HELD_NATTS] = {false};

	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	pfree(chunk);
	m->held_bytes += length;
	m->is_changed = true;
}

/* Dropped leaves come first, because another leaf may have taken over their keys. */
void
bifang_held_add(BifangMirror *m, BifangInbox *in, Jsonb *now)
{
	const List *stayed = now != NULL ? bifang_shape_leaf_oids(bifang_shape_parse(now)) : NIL;
	const List *senders = list_union_oid(list_difference_oid(m->leaves, stayed), senders_of(m));

	bifang_foreach_oid (sender, senders)
		bifang_inbox_visit(in, sender, add_chunk, m);
	CommandCounterIncrement();
}

static void
visit_rows(const BifangMirror *m, BifangChunkFn visit, void *arg)
{
	Relation rel = bifang_rows_open(TABLE_NAME, AccessShareLock);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, HELD_MIRROR, id_of(m));
	rows = bifang_rows_begin(rel, INDEX_NAME, snap, 1, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		Datum values[HELD_NATTS];
		bool nulls[HELD_NATTS];
		bytea *chunk;

		bifang_rows_read(rel, tuple, HELD_NATTS, values, nulls);
		chunk = DatumGetByteaPCopy(values[BIFANG_SLOT(HELD_CHUNK)]);
		visit(arg, VARDATA(chunk), (int) VARSIZE(chunk) - VARHDRSZ);
		pfree(chunk);
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, AccessShareLock);
}

void
bifang_held_visit(const BifangMirror *m, BifangInbox *in, BifangChunkFn visit, void *arg)
{
	if (m->held_bytes > 0)
		visit_rows(m, visit, arg);
	bifang_foreach_oid (sender, senders_of(m))
		bifang_inbox_visit(in, sender, visit, arg);
}

bool
bifang_held_exist(const BifangMirror *m, BifangInbox *in)
{
	bool found = m->held_bytes > 0;

	bifang_foreach_oid (sender, senders_of(m))
		found |= bifang_inbox_has(in, sender);
	return found;
}

void
bifang_held_forget(BifangMirror *m)
{
	if (m->held_bytes == 0)
		return;
	bifang_rows_delete_of(TABLE_NAME, INDEX_NAME, id_of(m));
	CommandCounterIncrement();
	m->held_bytes = 0;
	m->is_changed = true;
}

void
bifang_held_forget_all(void)
{
	(void) bifang_fields_delete_all(&(BifangFields){TABLE_NAME}, &(BifangLookup){0});
	CommandCounterIncrement();
}
