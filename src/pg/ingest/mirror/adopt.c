/*
 * pg/ingest/mirror/adopt.c: bifang.adopt() takes over the sets of a restored or upgraded cluster.
 *
 * A set keeps its slot. The next round finds out whether the slot still has all changes that the
 * mirrors lack, and replaces it otherwise. The sets of a restored dump are left to
 * bifang.mirror_schema(), because nothing tells which roles their OIDs meant.
 */
#include "pg/ingest/mirror/internal.h"

#include "foreign/foreign.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/ingest/capture/held.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/mirrors.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/remove.h"
#include "pg/table/owner/lease.h"

static Oid
server_named(const char *name)
{
	return name != NULL ? get_foreign_server_oid(name, true) : InvalidOid;
}

/* pg_upgrade keeps the OIDs of roles, tables and types, but not those of servers and schemas. Held
 * changes are stored under their schema's. Returns false if a server cannot be found. */
static bool
follow_upgrade(BifangMirrorSet *set)
{
	const bool was_local = bifang_set_is_local(set);

	set->asked.server = server_named(set->server_name);
	set->asked.source_server = server_named(set->source_server_name);
	bifang_foreach (BifangMirror, m, set->mirrors)
		if (m->held_bytes > 0)
			bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	return OidIsValid(set->asked.server) && bifang_set_is_local(set) == was_local;
}

/* A copy of the cluster adopts its own copy of an embedded warehouse, whatever the original does.
 */
static bool
may_replace_original(const BifangMirrorSet *set)
{
	const char *warehouse = bifang_set_warehouse(set);

	return warehouse != NULL &&
		   (bf_is_uri(warehouse) || !bifang_in_data_directory(warehouse) ||
			bifang_set_is_ours(set) ||
			strcmp(bifang_set_lease_name(set, bifang_catalog_origin()), BIFANG_NO_HOLDER) == 0);
}

#define SOURCE_READER_SQL "SELECT 1 FROM pg_replication_slots WHERE slot_name = %s AND active"

static void
refuse_reader(BifangRun *r)
{
	if (r->upstream->calls->query(r->upstream,
								  psprintf(SOURCE_READER_SQL, quote_literal_cstr(r->set->slot)),
								  false) != NIL)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_IN_USE),
						errmsg("another server reads replication slot \"%s\"", r->set->slot)));
}

/* An upgrade or a restore may be rehearsed with a copy of the warehouse, whose lease is silent. */
static void
check_slot_is_free(void *set)
{
	bifang_run(&(BifangRun){.set = set}, refuse_reader);
}

static void
adopt_set(BifangMirrorSet *set, bool is_upgraded, bool force)
{
	const ErrorData *error = NULL;

	if (!(is_upgraded ? follow_upgrade(set) : may_replace_original(set)))
		return;
	bifang_set_make_ours(set);
	/* A promoted standby ends the reader of a frozen primary. */
	if (!force && !bifang_has_streamed(0) && !bifang_set_is_local(set))
		error = bifang_attempt(check_slot_is_free, set);
	if (error != NULL)
	{
		ereport(
			WARNING,
			(errmsg("the mirrors of schema \"%s\" are not taken over: %s",
					get_namespace_name(set->schema), error->message),
			 errhint(
				 "In a copy, call bifang.mirror_schema() again to give them a slot of their own. "
				 "Otherwise remove the cause, and call bifang.adopt() again.")));
		bifang_set_disown(set);
	}
	bifang_set_migrate(set);
	set->digest = set->error = NULL;
	bifang_set_store(set);
}

List *
bifang_mirrors_to_adopt(const char *former_origin)
{
	List *schemas = NIL;

	bifang_foreach (const BifangMirrorSet, set, bifang_schema_sets())
		if (bifang_set_lease_name(set, former_origin) != NULL && !bifang_set_is_ours(set))
			schemas = lappend_oid(schemas, set->schema);
	return schemas;
}

void
bifang_mirrors_adopt(const List *schemas, bool force)
{
	bifang_foreach_oid (schema, schemas)
	{
		BifangMirrorSet *set = bifang_set_take(schema);
		const bool is_upgraded = bifang_set_lease_name(set, bifang_catalog_origin()) == NULL;

		if (is_upgraded)
			bifang_held_forget_all();
		adopt_set(set, is_upgraded, force);
	}
}
