/*
 * pg/table/commit/intents.c: see intents.h.
 */
#include "pg/table/commit/intents.h"

#include "access/table.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/changed.h"
#include "pg/server/pins.h"

enum
{
	INTENT_ID = 1,
	INTENT_TABLE,
	INTENT_MADE,
	INTENT_ROLE,
	INTENT_KIND,
	INTENT_CATALOG,
	INTENT_NAMESPACE,
	INTENT_NAME,
	INTENT_UUID,
	INTENT_OUTSIDE_UUID,
	INTENT_NEW_NAMESPACE,
	INTENT_NEW_NAME,
	INTENT_ERROR,
	INTENT_NATTS = INTENT_ERROR
};

static const char *const kinds[] = {[BIFANG_INTENT_COMMIT] = "commit",
									[BIFANG_INTENT_RENAME] = "rename",
									[BIFANG_INTENT_DROP] = "drop",
									[BIFANG_INTENT_PURGE] = "purge"};

/* In TopTransactionContext. */
static List *made = NIL;

static void
forget_made(void *arg)
{
	made = NIL;
}

static void
note_made(int64 table_id)
{
	MemoryContext old;
	ListCell *lc;
	int64 *id;

	foreach (lc, made)
		if (*(int64 *) lfirst(lc) == table_id)
			return;
	old = MemoryContextSwitchTo(TopTransactionContext);
	if (made == NIL)
	{
		MemoryContextCallback *callback = palloc0(sizeof *callback);

		callback->func = forget_made;
		MemoryContextRegisterResetCallback(TopTransactionContext, callback);
	}
	id = palloc(sizeof *id);
	*id = table_id;
	made = lappend(made, id);
	MemoryContextSwitchTo(old);
}

List *
bifang_intents_made(void)
{
	return made;
}

void
bifang_intent_insert(const BifangIntent *intent, const BifangOptions *o)
{
	Relation rel = bifang_rows_open("catalog_intent", RowExclusiveLock);
	const char *const texts[] = {kinds[intent->kind], intent->table.catalog, intent->table.ns,
								 intent->table.name,  intent->table.uuid,	 intent->outside_uuid,
								 intent->to.ns,		  intent->to.name,		 NULL};
	Datum values[INTENT_NATTS] = {
		Int64GetDatum(bifang_rows_new_id("catalog_intent_id_seq", "catalog_intent",
										 "catalog_intent_pkey", INTENT_ID)),
		Int64GetDatum(intent->table.id), TimestampTzGetDatum(GetCurrentTimestamp()),
		ObjectIdGetDatum(OidIsValid(o->relid) ? bifang_relation_owner(o->relid) : GetUserId())};
	bool nulls[INTENT_NATTS] = {false};

	Assert(intent->table.id > 0 && intent->table.uuid != NULL);
	if (intent->kind != BIFANG_INTENT_COMMIT || !o->worker || !OidIsValid(o->relid))
		bifang_changed_note(BIFANG_CHANGED_LIST);
	for (int i = 0; i < (int) lengthof(texts); i++)
	{
		nulls[BIFANG_SLOT(INTENT_KIND) + i] = texts[i] == NULL;
		if (texts[i] != NULL)
			values[BIFANG_SLOT(INTENT_KIND) + i] = CStringGetTextDatum(texts[i]);
	}
	bifang_rows_insert(rel, values, nulls);
	table_close(rel, NoLock);
	note_made(intent->table.id);
	ForceSyncCommit();
	CommandCounterIncrement();
}

static BifangIntent *
intent_of(Relation rel, HeapTuple tuple)
{
	BifangIntent *intent = palloc(sizeof *intent);
	Datum values[INTENT_NATTS];
	bool nulls[INTENT_NATTS];
	const char *kind;

	bifang_rows_read(rel, tuple, INTENT_NATTS, values, nulls);
	*intent = (BifangIntent){.id = DatumGetInt64(values[BIFANG_SLOT(INTENT_ID)]),
							 .table = {.id = DatumGetInt64(values[BIFANG_SLOT(INTENT_TABLE)]),
									   .uuid = bifang_rows_text(values, nulls, INTENT_UUID),
									   .catalog = bifang_rows_text(values, nulls, INTENT_CATALOG),
									   .ns = bifang_rows_text(values, nulls, INTENT_NAMESPACE),
									   .name = bifang_rows_text(values, nulls, INTENT_NAME)},
							 .outside_uuid = bifang_rows_text(values, nulls, INTENT_OUTSIDE_UUID),
							 .to = {bifang_rows_text(values, nulls, INTENT_NEW_NAMESPACE),
									bifang_rows_text(values, nulls, INTENT_NEW_NAME)},
							 .role = DatumGetObjectId(values[BIFANG_SLOT(INTENT_ROLE)]),
							 .error = bifang_rows_text(values, nulls, INTENT_ERROR),
							 .row = tuple->t_self};
	kind = bifang_rows_text(values, nulls, INTENT_KIND);
	for (int i = 0; i < (int) lengthof(kinds); i++)
		if (strcmp(kind, kinds[i]) == 0)
			intent->kind = (BifangIntentKind) i;
	return intent;
}

/* There are few rows, and none while the catalogs are up. */
List *
bifang_intents(int64 table_id)
{
	Snapshot snap = RegisterSnapshot(bifang_newest_snapshot());
	Relation rel = bifang_rows_open("catalog_intent", AccessShareLock);
	BifangRows rows = bifang_rows_begin(rel, "catalog_intent_pkey", snap, 0, NULL);
	List *intents = NIL;
	HeapTuple tuple;

	while (HeapTupleIsValid(tuple = bifang_rows_next(&rows)))
	{
		BifangIntent *intent = intent_of(rel, tuple);

		CHECK_FOR_INTERRUPTS();
		if (table_id == 0 || intent->table.id == table_id)
			intents = lappend(intents, intent);
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	UnregisterSnapshot(snap);
	return intents;
}

bool
bifang_intents_exist(int64 table_id)
{
	return bifang_intents(table_id) != NIL;
}

void
bifang_intent_delete(const BifangIntent *intent)
{
	Relation rel = bifang_rows_open("catalog_intent", RowExclusiveLock);
	ItemPointerData row = intent->row;

	bifang_rows_delete(rel, &row);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

void
bifang_intent_set_error(const BifangIntent *intent, const char *error)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	Relation rel = bifang_rows_open("catalog_intent", RowExclusiveLock);
	Datum values[INTENT_NATTS] = {[BIFANG_SLOT(INTENT_ERROR)] = CStringGetTextDatum(error)};
	bool nulls[INTENT_NATTS] = {false};
	bool replace[INTENT_NATTS] = {[BIFANG_SLOT(INTENT_ERROR)] = true};
	ScanKeyData key;
	BifangRows rows;
	HeapTuple old;

	bifang_rows_key_int8(&key, INTENT_ID, intent->id);
	rows = bifang_rows_begin(rel, "catalog_intent_pkey", snap, 1, &key);
	old = bifang_rows_next(&rows);
	if (HeapTupleIsValid(old))
		bifang_rows_update(rel, &old->t_self,
						   heap_modify_tuple(old, RelationGetDescr(rel), values, nulls, replace));
	bifang_rows_end(&rows);
	table_close(rel, NoLock);
	UnregisterSnapshot(snap);
}
