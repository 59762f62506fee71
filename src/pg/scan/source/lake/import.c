/*
 * pg/scan/source/lake/import.c: lake tables of a catalog, of a warehouse's directories, or of a
 * location.
 */
#include "pg/catalog/key/key.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/travel.h"
#include "pg/table/commit/catalogs.h"
#include "pg/scan/source/lake/internal.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "pg/catalog/dropped.h"
#include "pg/catalog/tables/walls.h"
#include "pg/scan/source/location.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"
#include "pg/server/storage/listing.h"
#include "pg/table/owner/witness.h"

typedef struct LakeImport
{
	BifangImport *im;
	List *directories;	 /* of tables that the catalog has, whatever their namespace */
	const char *catalog; /* name of the server's; NULL: another database has it */
	bool found;			 /* it has a table of the namespace */
	bool has_own;		 /* the user owns one of the wanted tables */
	int n_others;		 /* wanted tables that other roles own */
} LakeImport;

static bool
is_metadata_file(const char *path)
{
	return strstr(bf_path_name(path), ".metadata.json") != NULL;
}

/* The current schema of the table at a directory or metadata file, in the current context. NULL
 * when there is no table, or, with a WARNING, when it can't be read: one broken table must not keep
 * the others from being imported. Sets im->lake. */
static const BfSchema *
lake_schema(BifangImport *im, const char *place, const char *table)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "import", BIFANG_ARENA_MAX_METADATA);
	BfIceTable *t;
	const char *metadata;
	BfError err;
	BfStatus status;

	bf_error_clear(&err);
	status = bf_ice_find_metadata(a, bifang_store_of(&im->options), place, &metadata, &err);
	if (status == BF_ERR_NOTFOUND && !is_metadata_file(place))
		return NULL;
	if (status == BF_OK)
		status = bf_ice_load(a, bifang_store_of(&im->options), metadata, NULL, &t, &err);
	if (status == BF_OK)
	{
		im->lake = t->metadata;
		return t->schema;
	}
	bifang_import_unread(table, place, "its metadata cannot be read", &err);
	return NULL;
}

static void
import_primary_key(BifangImport *im, const BfSchema *schema)
{
	const BfIceIdentifier is = bf_ice_identifier(im->lake);
	const char *columns = bifang_key_text(&is, schema);

	if (columns != NULL)
		bifang_import_option(im, "primary_key", columns);
}

static bool
import_row(void *arg, const BifangLakeTable *row)
{
	LakeImport *l = arg;
	BifangImport *im = l->im;
	const BfSchema *schema;

	l->directories = lappend(l->directories, bifang_table_directory(row->metadata_location));
	if ((l->catalog != NULL && strcmp(row->catalog, l->catalog) != 0) ||
		strcmp(row->ns, im->stmt->remote_schema) != 0)
		return true;
	l->found = true;
	if (!bifang_import_wants(im, row->name))
		return true;
	if (l->catalog != NULL && !bifang_lake_is_owned_by(row, GetUserId()))
	{
		if (im->stmt->list_type == FDW_IMPORT_SCHEMA_LIMIT_TO)
			bifang_refuse_stranger(row);
		l->n_others++;
		return true;
	}
	l->has_own = true;
	schema = lake_schema(im, row->metadata_location, row->name);
	if (schema == NULL || !bifang_import_begin(im, row->name, schema))
		return true;
	bifang_import_option(im, "namespace", row->ns);
	bifang_import_option(im, "table", row->name);
	import_primary_key(im, schema);
	bifang_import_end(im);
	return true;
}

/* A location is read at its newest metadata, which must not get round what recover() refuses. In a
 * store the commit marker is behind as a rule, so that only a purge counts. */
static bool
is_in_doubt(BfStore *store, const char *dir)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "import", BIFANG_ARENA_MAX_METADATA);
	const char *witnessed = bifang_witness_read(store, dir);
	const char *newest;
	BfError err = {0};
	bool tells =
		bf_is_uri(dir) ? strcmp(witnessed, BIFANG_WITNESS_PURGED) == 0 : witnessed[0] != '\0';
	bool doubt = tells && bf_ice_find_metadata(a, store, dir, &newest, &err) == BF_OK &&
				 strcmp(bf_path_name(newest), witnessed) != 0;

	bifang_arena_free(a);
	return doubt || bifang_witness_doubts_any(store, dir);
}

/* A table that only the directory tells of is read by its location. */
static void
import_directory(LakeImport *l, const char *dir, const char *name)
{
	const char *table = bifang_import_name(name);
	const BfSchema *schema;

	if (bifang_has_text(l->directories, dir) || !bifang_import_wants(l->im, table))
		return;
	if (is_in_doubt(bifang_store_of(&l->im->options), dir))
	{
		bifang_import_left_out(
			table, "it was purged, or what was written last is not known to be committed");
		return;
	}
	schema = lake_schema(l->im, dir, table);
	if (schema != NULL && bifang_import_begin(l->im, table, schema) &&
		bifang_import_location(l->im, dir))
		bifang_import_end(l->im);
}

typedef struct OutsideTable
{
	BifangImport *im;
	BfCatalogName name;
	const char *table;
} OutsideTable;

/* A table that is no Iceberg table, or has just been dropped, is passed over. */
static void
import_outside_table(void *arg)
{
	const OutsideTable *t = arg;
	BifangImport *im = t->im;
	BfArena *a = bifang_arena(CurrentMemoryContext, "import", BIFANG_ARENA_MAX_METADATA);
	BifangLoaded loaded = {0};

	im->options.table = t->table;
	if (bifang_catalog_kind(&im->options)->load(&im->options, a, t->name, &loaded))
	{
		im->lake = loaded.outside.metadata;
		if (bifang_import_begin(im, t->table, bf_ice_current_schema(im->lake)))
		{
			bifang_import_option(im, "namespace", im->stmt->remote_schema);
			bifang_import_option(im, "table", t->table);
			import_primary_key(im, bf_ice_current_schema(im->lake));
			bifang_import_end(im);
		}
	}
	im->lake = NULL;
	bifang_arena_free(a);
}

static void
import_outside(BifangImport *im)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "names", BIFANG_ARENA_MAX_METADATA);
	OutsideTable t = {.im = im, .name.ns = bifang_to_utf8(im->stmt->remote_schema)};
	BfCatalogNames names;

	bifang_options_check_read(&im->options);
	im->options.ns = im->stmt->remote_schema;
	if (!bifang_catalog_kind(&im->options)->names(&im->options, a, t.name.ns, &names))
		ereport(ERROR, (errcode(ERRCODE_FDW_SCHEMA_NOT_FOUND),
						errmsg("namespace \"%s\" does not exist in the catalog of server \"%s\"",
							   im->stmt->remote_schema, im->stmt->server_name)));
	for (int32 i = 0; i < names.n; i++)
	{
		ErrorData *error;

		CHECK_FOR_INTERRUPTS();
		t.name.table = names.all[i];
		t.table = bifang_from_utf8(names.all[i]);
		if (t.table == NULL)
			bifang_import_left_out(bifang_import_name(names.all[i]),
								   "the database's encoding lacks its name");
		error = t.table != NULL && bifang_import_wants(im, t.table)
					? bifang_attempt(import_outside_table, &t)
					: NULL;
		if (error != NULL && error->sqlerrcode == ERRCODE_CONNECTION_FAILURE)
			ReThrowError(error);
		if (error != NULL)
			bifang_import_left_out(t.table, "%s", error->message);
	}
}

static void
tell_of_others(const LakeImport *l)
{
	const char *ns = l->im->stmt->remote_schema;

	if (!l->has_own)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for the lake tables of namespace \"%s\"", ns),
						errdetail("Other roles own them."),
						errhint("Ask their owners for privileges on their foreign tables.")));
	ereport(NOTICE,
			(errmsg("lake tables of namespace \"%s\" that other roles own are left out", ns)));
}

static void
import_catalog(LakeImport *l)
{
	const BifangImport *im = l->im;
	const char *dir;
	BifangListing *listing = bifang_listing(bifang_store_of(&im->options));

	bifang_options_check_read(&im->options);
	if (!im->options.remote_catalog)
		l->catalog = bifang_catalog_enter(&im->options).name;
	bifang_catalog_kind(&im->options)->list(&im->options, im->stmt->remote_schema, import_row, l);
	if (l->n_others > 0)
		tell_of_others(l);
	if (im->options.remote_catalog)
		return;
	dir = psprintf("%s/%s", im->options.found_tables, bifang_to_utf8(im->stmt->remote_schema));
	if (strchr(im->stmt->remote_schema, '/') != NULL || im->stmt->remote_schema[0] == '.' ||
		(bifang_names_in(listing, dir) == NIL && !bifang_listing_knows_directory(listing, dir)))
	{
		if (!l->found)
			ereport(ERROR,
					(errcode(ERRCODE_FDW_SCHEMA_NOT_FOUND),
					 errmsg("namespace \"%s\" exists neither in catalog \"%s\" nor in warehouse "
							"\"%s\"",
							im->stmt->remote_schema, l->catalog,
							bifang_shown(im->options.found_tables))));
		return;
	}
	if (!im->options.own_dirs) /* the embedded warehouse has nothing that the catalog has not */
		return;
	bifang_foreach (const BifangDropped, dropped, bifang_dropped_tables())
		l->directories =
			lappend(l->directories, bifang_table_directory(dropped->table.metadata_location));
	bifang_foreach (const char, name, bifang_names_in(listing, dir))
	{
		const char *path = psprintf("%s/%s", dir, name);

		CHECK_FOR_INTERRUPTS();
		if (name[0] != '.' && bifang_listing_knows_directory(listing, path))
			import_directory(l, path, name);
	}
}

/* Iceberg tables by directory or metadata file, wherever they are; named after the directory. */
static void
import_directories(LakeImport *l)
{
	bifang_foreach (const char, place,
					bifang_expand_location(bifang_listing(bifang_store_of(&l->im->options)),
										   l->im->options.location, NULL, WARNING))
	{
		const char *dir = is_metadata_file(place) ? bifang_table_directory(place) : place;

		CHECK_FOR_INTERRUPTS();
		if (bf_is_uri(place) || !bifang_has_parquet_magic(bf_file_ref(NULL, place), DEBUG1))
			import_directory(l, place, bf_path_name(dir));
	}
	if (l->im->lake == NULL && l->im->stmt->list_type == FDW_IMPORT_SCHEMA_ALL)
		ereport(WARNING,
				(errmsg("location \"%s\" has no readable Iceberg table",
						bifang_shown(l->im->options.location)),
				 errhint("To import plain Parquet files, add the option format 'parquet'.")));
}

/* The columns are those of the snapshot that the table's options select. */
static void
import_own_table(BifangImport *im)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	BifangPoint point;

	bifang_travel_ignore(&im->options);
	bifang_point_open(CurrentMemoryContext, &im->options, snap, &point);
	UnregisterSnapshot(snap);
	im->lake = point.table->metadata;
	if (bifang_import_begin(im, im->own_table, point.at.schema))
	{
		bifang_import_option(im, "table", im->own_table);
		bifang_import_end(im);
	}
}

void
bifang_lake_import(BifangImport *im)
{
	LakeImport l = {.im = im};

	if (im->own_table != NULL)
		import_own_table(im);
	else if (im->options.location != NULL)
		import_directories(&l);
	else if (bifang_options_outside(&im->options))
		import_outside(im);
	else
		import_catalog(&l);
}
