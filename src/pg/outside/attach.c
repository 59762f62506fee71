/*
 * pg/outside/attach.c: see attach.h.
 */
#include "pg/outside/attach.h"

#include "catalog/pg_foreign_server.h"
#include "common/hashfn.h"
#include "foreign/foreign.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/walls.h"
#include "pg/outside/internal.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* An abort removes the file, and with the first file of a new directory also the directory. */
static void
remove_on_abort(const BifangOptions *o, const char *metadata_path, int parents)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), metadata_path);

	bifang_remove_on_abort(psprintf("%s/metadata/%s", t->location.found,
									bf_ice_property(t->metadata, BF_ICE_LOCAL_BASE)),
						   parents);
	bifang_remove_on_abort(metadata_path, 0);
}

const char *
bifang_outside_attach(const BifangOptions *o, const char *dir, const BfIceOutside *outside,
					  const BfIceProperties *own)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "new local copy", BIFANG_ARENA_MAX_METADATA);
	const BfIceTable place = {.location = {.found = dir, .store = bifang_store_of_owner(o)}};
	const char *path;
	BfError err = {0};

	if (bf_ice_local_attach(a, &place, outside, own, &path, &err) != BF_OK)
	{
		(void) bf_error_object(&err, bifang_to_utf8(psprintf("%s.%s", o->ns, o->table)));
		bifang_report(&err);
	}
	path = pstrdup(path);
	bifang_arena_free(a);
	remove_on_abort(o, path, 2);
	return path;
}

static const char *
as_uri(const char *location)
{
	return location[0] == '/' ? psprintf("file://%s", location) : location;
}

/* Returns a new table's location, or NULL if the catalog chooses it. */
static const char *
new_location(const BifangOptions *o, const char *name)
{
	const char *warehouse = o->catalog_warehouse;
	size_t n;

	if (o->table_location != NULL)
		return as_uri(bifang_to_utf8(o->table_location));
	if (bifang_catalog_kind(o)->chooses_location)
		return NULL;
	if (warehouse == NULL)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_OPTION_NAME_NOT_FOUND),
				 errmsg("there is no location for the new lake table %s.%s", o->ns, o->table),
				 errhint("Set option \"catalog_warehouse\" of server \"%s\", or option "
						 "\"table_location\" of the foreign table.",
						 GetForeignServer(o->serverid)->servername)));
	for (n = strlen(warehouse); n > 1 && warehouse[n - 1] == '/';)
		n--;
	return as_uri(psprintf("%s/%s", bifang_to_utf8(pnstrdup(warehouse, n)), name));
}

const char *
bifang_outside_begin(const BifangOptions *o, const char *metadata_path, const char *name,
					 int32 seed)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "new local copy", BIFANG_ARENA_MAX_METADATA);
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), metadata_path);
	const char *path;

	BIFANG_CALL(bf_ice_local_begin, a, t, new_location(o, name), seed, &path);
	remove_on_abort(o, path, 0);
	return path;
}

void
bifang_outside_check_creation(const BifangOptions *o)
{
	const BifangIntent *drop = bifang_outside_waiting_drop(o);

	bifang_catalog_check_supports(o, BF_CATALOG_CREATE, false);
	if (drop == NULL || drop->error == NULL ||
		strncmp(drop->error, BIFANG_REFUSAL, strlen(BIFANG_REFUSAL)) != 0)
		return;
	ereport(ERROR,
			(errcode(ERRCODE_DUPLICATE_TABLE),
			 errmsg("the catalog of server \"%s\" still has the dropped lake table %s.%s",
					GetForeignServer(o->serverid)->servername, o->ns, o->table),
			 errdetail("The last attempt ended with: %s", drop->error),
			 errhint("Call bifang.drop_table() again, with or without purge as the catalog wants "
					 "it.")));
}

static bool
is_uncreated(const BfIceMetadata *m)
{
	return bf_ice_is_local_copy(m) && bf_ice_property(m, BF_ICE_LOCAL_UUID) == NULL;
}

bool
bifang_outside_needs_relocation(const BifangOptions *o, const BifangLakeTable *row)
{
	const BfIceMetadata *m =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location)
			->metadata;
	const char *location = bf_ice_property(m, BF_ICE_LOCAL_LOCATION);

	if (!is_uncreated(m))
		return false;
	if (o->table_location == NULL)
		return location != NULL && bifang_catalog_kind(o)->chooses_location;
	return location == NULL || strcmp(location, new_location(o, NULL)) != 0;
}

void
bifang_outside_relocate(const BifangOptions *o)
{
	BifangTable t = {.options = *o};
	BfIceLocalCopy local;
	BfArena *a;

	bifang_options_check_write(o);
	bifang_catalog_check_adopted();
	bifang_table_open_locked(&t, BIFANG_TABLE_DROP, CurrentMemoryContext);
	if (!bifang_outside_needs_relocation(o, &t.row))
		return;
	if (t.ice->metadata->snapshots.current_id != -1)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot change the location of lake table %s.%s", o->ns, o->table),
						errdetail("Rows have been flushed to the former location."),
						errhint("Copy its rows into a new table.")));
	(void) bifang_lock_table(t.row.id, BIFANG_TABLE_MAINTAIN);
	bifang_table_claim(t.ice, &t.row);
	a = bifang_arena(CurrentMemoryContext, "local copy", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_ice_local_open, a, t.ice, &local);
	BIFANG_CALL(bf_ice_local_relocate, a, &local, new_location(o, NULL));
	bifang_outside_store(&t, a, &local);
	(void) bifang_outside_queue_intent(o, &t.row, BIFANG_INTENT_COMMIT, (BifangName){0});
}

/* ---- intents ---- */

static void
ask_about_renames(void *arg)
{
	(void) bifang_catalog_supports(arg, BF_CATALOG_RENAME, true);
}

/* A catalog that is down gets the rename later. */
static void
check_rename(const BifangOptions *o, const BifangLakeTable *row, BifangName to)
{
	BifangOptions renamed = *o;

	renamed.ns = to.ns;
	renamed.table = to.name;
	(void) bifang_attempt(ask_about_renames, &renamed);
	if (!bifang_catalog_supports(o, BF_CATALOG_RENAME, false) &&
		!bifang_outside_has_name(row, &renamed))
		bifang_catalog_check_supports(o, BF_CATALOG_RENAME, false);
}

/* Why a dropped table stays in its catalog; NULL = it does not stay. */
static const char *
reason_to_stay(const BifangOptions *o, const BfIceTable *t)
{
	if (bifang_table_is_copied_outside(t))
		return "This database is a copy of the one that writes to it.";
	if (!bifang_catalog_supports(o, BF_CATALOG_DROP,
								 bf_ice_property(t->metadata, BIFANG_READ_ONLY_PROPERTY) != NULL))
		return "The catalog is read-only.";
	return NULL;
}

static void
check_purge(const BifangOptions *o)
{
	bifang_catalog_check_supports(o, BF_CATALOG_DROP, false);
	if (!bifang_catalog_kind(o)->purges)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("the catalog of server \"%s\" cannot purge tables",
							   GetForeignServer(o->serverid)->servername),
						errhint("Drop the table without purge, and delete its files by hand.")));
}

bool
bifang_outside_queue_intent(const BifangOptions *o, const BifangLakeTable *row,
							BifangIntentKind kind, BifangName to)
{
	BifangIntent intent = {.kind = kind, .table = *row, .to = to};
	const BfIceTable *t;
	const BfIceMetadata *m;
	const char *why;

	if (!bifang_options_outside(o))
		return false;
	t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location);
	m = t->metadata;
	if (!bf_ice_is_local_copy(m))
		return false;
	why = kind == BIFANG_INTENT_DROP ? reason_to_stay(o, t) : NULL;
	if (why != NULL)
	{
		ereport(NOTICE, (errmsg("lake table %s.%s stays in the catalog of server \"%s\"", row->ns,
								row->name, GetForeignServer(o->serverid)->servername),
						 errdetail_internal("%s", why)));
		return false;
	}
	bifang_table_refuse_copied_outside(t, row);
	if (kind == BIFANG_INTENT_PURGE)
		check_purge(o);
	if (kind == BIFANG_INTENT_RENAME && !is_uncreated(m))
		check_rename(o, row, to);
	intent.table.uuid = m->uuid;
	intent.outside_uuid = bf_ice_property(m, BF_ICE_LOCAL_UUID);
	bifang_intent_insert(&intent, o);
	return true;
}

const BifangIntent *
bifang_outside_waiting_drop(const BifangOptions *o)
{
	const BifangIntent *newest = NULL;

	bifang_foreach (const BifangIntent, intent, bifang_options_outside(o) ? bifang_intents(0) : NIL)
		if ((intent->kind == BIFANG_INTENT_DROP || intent->kind == BIFANG_INTENT_PURGE) &&
			strcmp(intent->table.ns, o->ns) == 0 && strcmp(intent->table.name, o->table) == 0 &&
			strcmp(intent->table.catalog, bifang_catalog_of(o).name) == 0)
			newest = intent;
	return newest;
}

bool
bifang_outside_replace_drop(const BifangOptions *o, const BifangIntent *waiting, bool purge)
{
	const int64 table_id = waiting->table.id;
	BifangIntent intent;

	if (purge)
		check_purge(o);
	(void) bifang_lock_table(table_id, BIFANG_TABLE_MAINTAIN);
	waiting = bifang_outside_waiting_drop(o);
	if (waiting == NULL || waiting->table.id != table_id)
		return false;
	intent = *waiting;
	intent.kind = purge ? BIFANG_INTENT_PURGE : BIFANG_INTENT_DROP;
	bifang_intent_delete(waiting);
	bifang_intent_insert(&intent, o);
	return true;
}

/* ---- one table under two names ---- */

/* Tells the lock on a table's uuid from the locks on servers. */
#define UUID_LOCK 1

typedef struct Twin
{
	const BifangOptions *options;
	const char *catalog;
	const BfIceOutside *outside;
} Twin;

static bool
has_own_state(const BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	bool has = bifang_catalog_ledgers(row->id, snap) != NIL ||
			   bifang_changes_pending(row->id, snap, false) != NIL;

	UnregisterSnapshot(snap);
	return has;
}

static bool
is_local_copy_of(const BifangOptions *o, const BifangLakeTable *row, const BfIceOutside *outside)
{
	const BfIceMetadata *m =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location)
			->metadata;

	return bf_ice_is_local_copy(m) &&
		   bf_ice_outside_is_same_table(outside, m->uuid, bf_ice_property(m, BF_ICE_LOCAL_UUID));
}

static void
refuse_other_spelling(const BifangOptions *o, const BifangLakeTable *row)
{
	BifangOptions first = *o;

	first.ns = row->ns;
	first.table = row->name;
	if (bifang_outside_has_name(row, &first))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("lake table %s.%s is known in this database as %s.%s", o->ns,
							   o->table, row->ns, row->name),
						errdetail("The catalog takes both names for one table."),
						errhint("Give the options namespace %s and table %s.",
								quote_literal_cstr(row->ns), quote_literal_cstr(row->name))));
}

static bool
refuse_twin(void *arg, const BifangLakeTable *row)
{
	const Twin *twin = arg;
	const BifangOptions *o = twin->options;

	if (strcmp(row->catalog, twin->catalog) != 0 ||
		(strcmp(row->ns, o->ns) == 0 && strcmp(row->name, o->table) == 0))
		return true;
	if (bifang_outside_names_alike(o, row) && is_local_copy_of(o, row, twin->outside))
		refuse_other_spelling(o, row);
	if (has_own_state(row) && is_local_copy_of(o, row, twin->outside))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("lake table %s.%s is known in this database as %s.%s", o->ns,
							   o->table, row->ns, row->name),
						errdetail("Another engine has renamed it. Its rows in the log still belong "
								  "to the old name."),
						errhint("Call bifang.rename_table(%s, %s, %s, %s, %s).",
								quote_literal_cstr(GetForeignServer(o->serverid)->servername),
								quote_literal_cstr(row->ns), quote_literal_cstr(row->name),
								quote_literal_cstr(o->ns), quote_literal_cstr(o->table))));
	return true;
}

void
bifang_outside_refuse_second(const BifangOptions *o, const char *catalog,
							 const BfIceOutside *outside)
{
	const char *uuid = outside->metadata->uuid;

	/* Another session's new local copy is not visible before that session commits. */
	LockDatabaseObject(ForeignServerRelationId,
					   hash_bytes((const unsigned char *) uuid, (int) strlen(uuid)), UUID_LOCK,
					   ExclusiveLock);
	bifang_catalog_visit_tables(refuse_twin, &(Twin){o, catalog, outside});
}

bool
bifang_outside_has_name(const BifangLakeTable *row, const BifangOptions *to)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "outside table", BIFANG_ARENA_MAX_METADATA);
	BfIceOutside outside;

	return bifang_options_outside(to) && bifang_outside_find(to, a, &outside) &&
		   is_local_copy_of(to, row, &outside);
}
