/*
 * pg/mirror/attach.c: see attach.h.
 */
#include "pg/mirror/attach.h"

#include "foreign/foreign.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/server/encoding.h"
#include "pg/server/files.h"
#include "pg/server/host.h"

/* The first file of a new directory takes the directory along. */
static void
remove_on_abort(const BifangOptions *o, const char *metadata_path, int parents)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), metadata_path);

	bifang_remove_on_abort(psprintf("%s/metadata/%s", t->location.found,
									bf_ice_property(t->metadata, BF_ICE_MIRROR_BASE)),
						   parents);
	bifang_remove_on_abort(metadata_path, 0);
}

const char *
bifang_mirror_attach(const BifangOptions *o, const char *dir, const BfIceOutside *outside,
					 const BfIceProperties *own)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "new mirror", BIFANG_ARENA_MAX_METADATA);
	const BfIceTable place = {.location = {.found = dir, .store = bifang_store_of_owner(o)}};
	const char *path;
	BfError err = {0};

	if (bf_ice_mirror_attach(a, &place, outside, own, &path, &err) != BF_OK)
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

/* NULL: the catalog chooses. */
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
bifang_mirror_begin(const BifangOptions *o, const char *metadata_path, const char *name)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "new mirror", BIFANG_ARENA_MAX_METADATA);
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), metadata_path);
	const char *path;
	BfError err = {0};

	BIFANG_CHECK(bf_ice_mirror_begin(a, t, new_location(o, name), &path, &err), &err);
	remove_on_abort(o, path, 0);
	return path;
}

void
bifang_mirror_intend(const BifangOptions *o, const BifangLakeTable *row, BifangIntentKind kind,
					 BifangName to)
{
	BifangIntent intent = {.kind = kind, .table = *row, .to = to};
	const BfIceMetadata *m;

	if (!bifang_options_outside(o))
		return;
	m = bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location)
			->metadata;
	if (!bf_ice_is_mirror(m))
		return;
	if (kind == BIFANG_INTENT_PURGE && !bifang_catalog_kind(o)->purges)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("the catalog of server \"%s\" cannot purge tables",
							   GetForeignServer(o->serverid)->servername),
						errhint("Drop the table without purge, and delete its files by hand.")));
	intent.table.uuid = m->uuid;
	intent.outside_uuid = bf_ice_property(m, BF_ICE_MIRROR_UUID);
	bifang_intent_insert(&intent, o);
}
