/*
 * pg/catalog/tables/tables.c: see tables.h.
 */
#include "pg/catalog/tables/tables.h"

#include "access/xact.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "utils/builtins.h"

#include "base/names.h"
#include "utils/lsyscache.h"
#include "pg/catalog/rows/release.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/engine_views.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/storage/listing.h"

enum
{
	TABLES_ID = 7
};

typedef struct Row
{
	BifangLakeTable t;	  /* without metadata_location */
	const char *location; /* as it is stored */
	const char *previous;
	const char *type;
	const char *made_by;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(t.catalog), AT(t.ns), AT(t.name), AT(location), AT(previous),
							   AT(type),	  AT(t.id), AT(t.uuid), AT(made_by),  AT(t.creator)};
static const BifangFields fields = BIFANG_FIELDS("iceberg_tables", Row, BIFANG_NO_MEMBER, columns);

BifangName
bifang_name_of_relation(Oid relid)
{
	return (BifangName){get_namespace_name(get_rel_namespace(relid)), get_rel_name(relid)};
}

static void
open_named(BifangCursor *c, const BifangLakeTable *t, Snapshot snap, LOCKMODE lock)
{
	bifang_cursor_open(c, &fields,
					   &(BifangLookup){"iceberg_tables_pkey",
									   {BIFANG_IS_TEXT(t->catalog), BIFANG_IS_TEXT(t->ns),
										BIFANG_IS_TEXT(t->name)},
									   snap,
									   BIFANG_SEES_WORK,
									   lock});
}

/* A location is kept whole, because other programs read it too. One in any database's embedded
 * warehouse means the same file in this one's. So does one in the directory of earlier releases, if
 * this cluster has that file. NULL: it is neither a local file nor one in a store. */
char *
bifang_catalog_find_path(const char *location)
{
	char *path = bifang_find_location(location);
	const char *in_lake;
	BfPathInfo info;
	BfError err = {0};
	char *own;

	if (path == NULL)
		return NULL;
	path = bifang_to_utf8(path);
	if (bifang_embedded_stored_path(path) != NULL)
		return bifang_embedded_full_path(bifang_embedded_stored_path(path));
	in_lake = strstr(path, "/" BIFANG_FORMER_EMBEDDED_DIR "/");
	if (in_lake == NULL || bf_is_uri(path) || bifang_rows_stored_path(path) != path)
		return path;
	own = psprintf("%s%s", DataDir, in_lake);
	if (bifang_host()->stat(bifang_host(), own, &info, &err) != BF_OK || info.kind != BF_PATH_FILE)
		return path;
	return own;
}

/* Of the table that was asked for: raises when it cannot be reached. */
static char *
lake_path(const char *location)
{
	char *path = bifang_catalog_find_path(location);

	return path != NULL ? path : bifang_location(location, "metadata location of a lake table");
}

/* Fills in the rest of t, if this is the row of a table and not of a view. */
static bool
take_table(const Row *row, BifangLakeTable *t)
{
	if (row->type != NULL && strcmp(row->type, "TABLE") != 0)
		return false;
	if (row->location == NULL)
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("catalog row of lake table %s.%s has no metadata location", t->ns,
							   t->name)));
	*t = row->t;
	t->metadata_location = lake_path(row->location);
	return true;
}

bool
bifang_catalog_find_table(const char *catalog, const BifangOptions *o, Snapshot snap,
						  BifangLakeTable *out)
{
	bool found = false;
	BifangCursor c;
	Row row;

	*out = (BifangLakeTable){
		.catalog = pstrdup(catalog), .ns = pstrdup(o->ns), .name = pstrdup(o->table)};
	open_named(&c, out, snap, NoLock);
	while (!found && bifang_cursor_next(&c, &row))
		found = take_table(&row, out);
	bifang_cursor_close(&c);
	return found;
}

bool
bifang_catalog_has_tables(const char *catalog, Snapshot snap)
{
	return bifang_fields_find(
		&fields, &(BifangLookup){"iceberg_tables_pkey", {BIFANG_IS_TEXT(catalog)}, snap}, NULL);
}

static void
visit_tables(const BifangLookup *lookup, BifangTableVisit visit, void *arg)
{
	bool more = true;
	BifangCursor c;
	Row row;

	bifang_cursor_open(&c, &fields, lookup);
	while (more && bifang_cursor_next(&c, &row))
	{
		/* Other engines may keep tables here that are no local files, and what one of them wrote
		 * must not be in the way of the others. */
		row.t.metadata_location =
			row.location == NULL ? NULL : bifang_catalog_find_path(row.location);
		if (row.t.metadata_location != NULL)
			more = visit(arg, &row.t);
	}
	bifang_cursor_close(&c);
}

void
bifang_catalog_visit_tables(BifangTableVisit visit, void *arg)
{
	visit_tables(&(BifangLookup){0}, visit, arg);
}

static bool
seek_uuid(void *arg, const BifangLakeTable *row)
{
	const char **uuid = arg;

	if (row->uuid != NULL && strcmp(row->uuid, *uuid) == 0)
		*uuid = NULL;
	return *uuid != NULL;
}

bool
bifang_catalog_has_uuid(const char *uuid)
{
	bifang_catalog_visit_tables(seek_uuid, &uuid);
	return uuid == NULL;
}

static bool
take_first(void *arg, const BifangLakeTable *row)
{
	*(BifangLakeTable *) arg = *row;
	return false;
}

bool
bifang_catalog_table_by_id(int64 id, Snapshot snap, BifangLakeTable *out)
{
	*out = (BifangLakeTable){0};
	visit_tables(&(BifangLookup){"iceberg_tables_table_id_key", {BIFANG_IS(id)}, snap}, take_first,
				 out);
	return out->metadata_location != NULL;
}

bool
bifang_catalog_table_by_name(const char *catalog, BifangName name, Snapshot snap,
							 BifangLakeTable *out)
{
	const BifangLookup by_name = {
		"iceberg_tables_pkey",
		{BIFANG_IS_TEXT(catalog), BIFANG_IS_TEXT(name.ns), BIFANG_IS_TEXT(name.name)},
		snap};

	*out = (BifangLakeTable){0};
	visit_tables(&by_name, take_first, out);
	return out->metadata_location != NULL;
}

bool
bifang_catalog_table_now(int64 table_id, BifangLakeTable *row)
{
	return bifang_catalog_table_by_id(table_id, NULL, row);
}

typedef struct LakePointer
{
	const char *metadata_path;
	BifangLakeTable *row;
	bool found;
} LakePointer;

static bool
is_of_table(void *arg, const BifangLakeTable *row)
{
	LakePointer *p = arg;

	if (!bf_path_same_directory(row->metadata_location, p->metadata_path))
		return true;
	*p->row = *row;
	p->found = true;
	/* Two tables in one directory would be odd; the one that it is the pointer of comes first. */
	return strcmp(row->metadata_location, p->metadata_path) != 0;
}

bool
bifang_catalog_table_at(const char *metadata_path, Snapshot snap, BifangLakeTable *out)
{
	LakePointer p = {metadata_path, out, false};

	visit_tables(&(BifangLookup){.snap = snap}, is_of_table, &p);
	return p.found;
}

void
bifang_catalog_check_uuid(const BifangLakeTable *t, const char *uuid)
{
	if (t->uuid == NULL || strcmp(t->uuid, uuid) == 0)
		return;
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("metadata of lake table %s.%s is that of another table", t->ns, t->name),
			 errdetail("The metadata has UUID %s, but the catalog has recorded %s.",
					   bifang_shown(uuid), t->uuid),
			 errhint("Restore the table's own metadata. To replace the table, call "
					 "bifang.drop_table() without purge and then bifang.register_table().")));
}

const char *
bifang_catalog_stored_location(const char *path)
{
	const char *location = bf_is_uri(path) ? path : psprintf("file://%s", path);

	if (strlen(location) > BIFANG_LOCATION_MAX)
		ereport(ERROR, (errcode(ERRCODE_NAME_TOO_LONG),
						errmsg("metadata location of %d bytes is longer than the catalog's %d",
							   (int) strlen(location), BIFANG_LOCATION_MAX)));
	return TextDatumGetCString(bifang_rows_path_datum(location));
}

/* A dropped table keeps its number, because its ledgers and rows still carry it. */
static int64
new_table_id(void)
{
	for (;;)
	{
		int64 id = bifang_rows_new_id("iceberg_tables_table_id_seq", "iceberg_tables",
									  "iceberg_tables_table_id_key", TABLES_ID);

		if (!bifang_rows_has_id("dropped_table", "dropped_table_pkey", 1, id))
			return id;
	}
}

void
bifang_catalog_insert_table(BifangLakeTable *t)
{
	bifang_catalog_check_names(t);
	bifang_engine_view_refuse_name(t->catalog, t->ns, t->name);
	if (bifang_embedded_stored_path(t->metadata_location) != NULL &&
		!bifang_is_embedded(t->metadata_location))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot register a table in the embedded warehouse of another database"),
				 errdetail("That directory is only a cache."),
				 errhint("Copy the table with pg_dump, or call bifang.move_to_warehouse() in its "
						 "database first.")));
	bifang_embedded_take_in(bifang_table_directory(t->metadata_location));
	if (t->id == 0)
		t->id = new_table_id();
	bifang_fields_insert(&fields, &(Row){*t, bifang_catalog_stored_location(t->metadata_location),
										 NULL, "TABLE", BIFANG_VERSION});
}

/* Opens the cursor at the row that still points at t->metadata_location, and locks that. False: it
 * does not. */
static bool
lock_table_row(BifangCursor *c, const BifangLakeTable *t)
{
	bool old = IsolationUsesXactSnapshot();
	bool found = false;
	Row row;

	open_named(c, t, NULL, RowExclusiveLock);
	while (!found && bifang_cursor_next(c, &row))
		found = row.location != NULL &&
				strcmp(lake_path(row.location), t->metadata_location) == 0 &&
				bifang_rows_lock(c->rel, c->tuple);
	if (!found && old)
		bifang_rows_refuse();
	return found;
}

bool
bifang_catalog_lock_pointer(const BifangLakeTable *t)
{
	BifangCursor c;
	const bool found = lock_table_row(&c, t);

	bifang_cursor_close(&c);
	return found;
}

bool
bifang_catalog_move_pointer(const BifangLakeTable *t, const char *new_location)
{
	BifangCursor c;
	bool found;

	found = lock_table_row(&c, t);
	if (found)
	{
		const Row row = {*t, bifang_catalog_stored_location(new_location),
						 psprintf("file://%s", t->metadata_location)};

		bifang_cursor_update(&c, &row, &row.location, &row.previous, &row.t.uuid, NULL);
	}
	bifang_cursor_close(&c);
	return found;
}

bool
bifang_catalog_delete_table(const BifangLakeTable *t)
{
	BifangCursor c;
	const bool found = lock_table_row(&c, t);

	if (found)
		bifang_cursor_delete(&c);
	bifang_cursor_close(&c);
	return found;
}

void
bifang_catalog_check_names(const BifangLakeTable *t)
{
	const char *names[] = {t->catalog, t->ns, t->name};

	for (int i = 0; i < (int) lengthof(names); i++)
		if (names[i][0] == '\0' || pg_mbstrlen(names[i]) > 255)
			ereport(ERROR,
					(errcode(ERRCODE_INVALID_NAME),
					 errmsg("catalog, namespace and table name must have 1 to 255 characters")));
}
