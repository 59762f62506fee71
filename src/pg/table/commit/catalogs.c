/*
 * pg/table/commit/catalogs.c: see catalogs.h.
 */
#include "pg/table/commit/catalogs.h"

#include "foreign/foreign.h"

#include "io/source.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/remote/remote.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/work/intents.h"
#include "pg/table/owner/witness.h"

static void
list_local(const BifangOptions *o, const char *ns, BifangTableVisit visit, void *arg)
{
	bifang_catalog_visit_tables(visit, arg);
}

/* The local copy's new metadata and the intent row commit together. */
static void
note_for_delivery(const BifangUpdate *update)
{
	const BfIceMetadata *old =
		bifang_lake_table(CurrentMemoryContext, update->store, update->base.metadata_location)
			->metadata;
	const BfIceMetadata *next =
		bifang_lake_table(CurrentMemoryContext, update->store, update->metadata_path)->metadata;

	if (!bf_ice_local_needs_delivery(old, next))
		return;
	bifang_catalog_check_commits(update->options, next);
	if (old->format_version != next->format_version && bifang_intents_exist(update->base.id))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("cannot change the format version of lake table %s.%s before its "
							   "earlier changes are delivered",
							   update->base.ns, update->base.name),
						errhint("Change it in a transaction of its own.")));
	bifang_intent_insert(&(BifangIntent){.kind = BIFANG_INTENT_COMMIT, .table = update->base},
						 update->options);
}

static BfCatalogAnswer
commit_local(const BifangUpdate *update)
{
	if (!bifang_move_pointer(&update->base, update->metadata_path))
		return (BfCatalogAnswer){.outcome = BF_CATALOG_CONFLICT};
	if (update->needs_delivery)
		note_for_delivery(update);
	bifang_size_record(update->base.id, bifang_lake_table(CurrentMemoryContext, update->store,
														  update->metadata_path));
	return (BfCatalogAnswer){.outcome = BF_CATALOG_COMMITTED};
}

const BifangCatalogKind bifang_local_catalog = {.list = list_local, .commit = commit_local};

static const BifangCatalogKind remote_catalog = {.list = bifang_remote_visit_tables};

const BifangCatalogKind *
bifang_catalog_kind(const BifangOptions *o)
{
	static const BifangCatalogKind *const kinds[] = {[BF_CATALOG_LOCAL] = &bifang_local_catalog,
													 [BF_CATALOG_REST] = &bifang_rest_catalog,
													 [BF_CATALOG_HIVE] = &bifang_hive_catalog,
													 [BF_CATALOG_SQL] = &bifang_sql_catalog};

	return o->remote_catalog ? &remote_catalog : kinds[o->catalog];
}

/* ---- read-only catalogs ---- */

bool
bifang_catalog_supports(const BifangOptions *o, BfCatalogChange change, bool may_ask)
{
	const BifangCatalogKind *kind = bifang_catalog_kind(o);

	return o->catalog_updatable && (kind->takes == NULL || kind->takes(o, change, may_ask));
}

void
bifang_catalog_check_supports(const BifangOptions *o, BfCatalogChange change, bool may_ask)
{
	static const char *const verbs[] = {[BF_CATALOG_CREATE] = "create",
										[BF_CATALOG_COMMIT] = "write to",
										[BF_CATALOG_RENAME] = "rename",
										[BF_CATALOG_DROP] = "drop"};

	if (bifang_catalog_supports(o, change, may_ask))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("cannot %s lake table %s.%s in the catalog of server \"%s\"", verbs[change],
					o->ns, o->table, GetForeignServer(o->serverid)->servername),
			 o->catalog_updatable
				 ? errdetail("The catalog's list of endpoints has none for that.")
				 : errdetail("The server's option \"catalog_updatable\" is false."),
			 errhint("Make the change with the catalog's own tools.")));
}

void
bifang_catalog_check_commits(const BifangOptions *o, const BfIceMetadata *m)
{
	if (bf_ice_is_local_copy(m))
		bifang_catalog_check_supports(o, BF_CATALOG_COMMIT,
									  bf_ice_property(m, BIFANG_READ_ONLY_PROPERTY) != NULL);
}

/* ---- for the rows of outside catalogs ---- */

static void
name_server(void *arg)
{
	errcontext("catalog of server \"%s\"", (const char *) arg);
}

void
bifang_catalog_report(const BifangOptions *o, const BfError *err)
{
	static ErrorContextCallback context;

	context = (ErrorContextCallback){error_context_stack, name_server,
									 GetForeignServer(o->serverid)->servername};
	error_context_stack = &context;
	bifang_report(err);
}

static BfStatus
read_metadata(const BifangOptions *o, BfArena *a, const char *location, BfIceMetadata **out,
			  BfError *err)
{
	const char *path = bifang_catalog_find_path(location);
	BfFileRef file;
	BfView bytes;

	if (path == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"the metadata location is neither a local file nor in a known store");
	BF_TRY(bf_ice_metadata_file(a, bifang_store_of(o), path, &file, err));
	BF_TRY(bf_source_read_file(a, file, BF_ICE_JSON_BYTES_MAX, NULL, &bytes, err));
	return bf_ice_metadata_parse(a, bytes.ptr, bytes.len, out, err);
}

void
bifang_catalog_load_file(const BifangOptions *o, BfArena *a, const char *location, BifangLoaded *io)
{
	BfIceMetadata *metadata = NULL;
	BfError err = {0};

	if ((io->known == NULL || strcmp(io->known, location) != 0) &&
		read_metadata(o, a, location, &metadata, &err) != BF_OK)
	{
		(void) bf_error_object(&err, location);
		bifang_catalog_report(o, &err);
	}
	io->etag = NULL;
	io->outside = (BfIceOutside){metadata, location, location};
}

const char *
bifang_catalog_write_file(const BifangUpdate *update, BfArena *a)
{
	const char *location;
	BfError err = {0};

	BIFANG_CHECK(update->request != NULL
					 ? bf_ice_local_write_update(a, update->local, update->request, &location, &err)
					 : bf_ice_local_write_creation(a, update->local, &location, &err),
				 &err);
	return location;
}
