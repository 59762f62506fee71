/*
 * pg/outside/load.c: finding a local copy's table in its catalog, and merging the two.
 */
#include "iceberg/commit/write_properties.h"
#include "iceberg/serve/validate.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/walls.h"
#include "pg/catalog/tables/suspects.h"
#include "pg/dml/constraints/unchecked.h"
#include "pg/outside/internal.h"

#include "access/xlog.h"
#include "foreign/foreign.h"
#include "miscadmin.h"

#include "pg/dml/change/rollback.h"
#include "pg/scan/follow/conflicts.h"
#include "pg/table/commit/commit.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/net.h"
#include "pg/table/unpublished.h"

BfCatalogName
bifang_outside_name(const char *ns, const char *table)
{
	return (BfCatalogName){bifang_to_utf8(ns), bifang_to_utf8(table)};
}

bool
bifang_outside_names_alike(const BifangOptions *o, const BifangLakeTable *row)
{
	return bf_catalog_spelled_alike(o->ns, row->ns) &&
		   bf_catalog_spelled_alike(o->table, row->name);
}

BifangOptions
bifang_outside_options(const BifangLakeTable *row)
{
	Oid serverid = bifang_catalog_server(row->catalog);
	BifangOptions o;

	if (OidIsValid(serverid))
		bifang_server_options_get(serverid, &o);
	if (!OidIsValid(serverid) || !bifang_options_outside(&o))
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_OBJECT),
				 errmsg("no server with an outside catalog has lake table %s.%s of catalog \"%s\"",
						row->ns, row->name, row->catalog)));
	o.ns = row->ns;
	o.table = row->name;
	o.userid = bifang_user_of_row(row, serverid);
	o.catalog_staleness = 0;
	return o;
}

/* ---- searching ---- */

#define FIRST_WAIT_MS 25
#define WAITS_MAX 7

bool
bifang_outside_wait(const BifangOptions *o, int *n_waits)
{
	if (!bifang_catalog_kind(o)->may_lag || *n_waits == WAITS_MAX)
		return false;
	bifang_net_host()->pause(FIRST_WAIT_MS << (*n_waits)++);
	CHECK_FOR_INTERRUPTS();
	return true;
}

static bool
takes_it_away(const BifangIntent *intent, const BifangOptions *o, const BfIceOutside *outside)
{
	if (intent->kind == BIFANG_INTENT_COMMIT || !bifang_outside_names_alike(o, &intent->table))
		return false;
	if (intent->kind == BIFANG_INTENT_RENAME && strcmp(intent->to.ns, o->ns) == 0 &&
		strcmp(intent->to.name, o->table) == 0)
		return false;
	return bf_ice_outside_is_same_table(outside, intent->table.uuid, intent->outside_uuid);
}

/* Two spellings of one name would get two local copies, each without the other's rows in the log.
 */
static void
refuse_upper_case(const BifangOptions *o)
{
	const char *name = psprintf("%s.%s", o->ns, o->table);

	if (bifang_catalog_kind(o)->folds_names && strpbrk(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_NAME),
						errmsg("the catalog of server \"%s\" cannot keep the capital letters of %s",
							   GetForeignServer(o->serverid)->servername, name),
						errhint("Give the options \"namespace\" and \"table\" in lower case.")));
}

bool
bifang_outside_find(const BifangOptions *o, BfArena *a, BfIceOutside *out)
{
	/* The intents are read first, because one that is delivered meanwhile is gone afterwards. */
	List *intents = bifang_intents(0);
	BifangLoaded loaded = {0};

	bifang_options_check_read(o);
	refuse_upper_case(o);
	if (!bifang_catalog_kind(o)->load(o, a, bifang_outside_name(o->ns, o->table), &loaded))
		return false;
	*out = loaded.outside;
	bifang_foreach (const BifangIntent, intent, intents)
		if (takes_it_away(intent, o, out))
			return false;
	return true;
}

BifangSearch
bifang_search_for(const BifangOptions *o, const BifangLakeTable *row, const BfIceMetadata *local)
{
	return (BifangSearch){.options = o,
						  .row = row,
						  .uuid = bf_ice_property(local, BF_ICE_LOCAL_UUID),
						  .loaded.known = bf_ice_property(local, BF_ICE_LOCAL_VERSION)};
}

static bool
is_under(BifangSearch *s, BfArena *a, const BifangLakeTable *named)
{
	BifangLoaded loaded = {.known = s->loaded.known, .etag = s->loaded.etag};

	s->name = bifang_outside_name(named->ns, named->name);
	s->taken = bifang_catalog_kind(s->options)->load(s->options, a, s->name, &loaded);
	if (!s->taken || (loaded.outside.metadata != NULL &&
					  !bf_ice_outside_is_same_table(&loaded.outside, s->row->uuid, s->uuid)))
		return false;
	s->taken = false;
	s->loaded = loaded;
	return true;
}

/* The newest name comes first, since renames are mostly delivered at once. */
static bool
search_once(BifangSearch *s, BfArena *a)
{
	List *intents;

	if (is_under(s, a, s->row))
		return true;
	intents = bifang_intents(s->row->id);
	for (int i = list_length(intents); i-- > 0;)
	{
		const BifangIntent *intent = list_nth(intents, i);

		if (intent->kind == BIFANG_INTENT_RENAME && is_under(s, a, &intent->table))
			return true;
	}
	return false;
}

bool
bifang_search(BifangSearch *s, BfArena *a)
{
	int n_waits = 0;

	bifang_options_check_read(s->options);
	while (!search_once(s, a))
		if (s->uuid == NULL || s->expects_none || !bifang_outside_wait(s->options, &n_waits))
			return false;
	return true;
}

void
bifang_search_refuse(const BifangSearch *s)
{
	const char *server = GetForeignServer(s->options->serverid)->servername;

	if (s->uuid == NULL)
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("lake table %s.%s cannot be created in the catalog of server "
							   "\"%s\", because another table has taken its name",
							   s->row->ns, s->row->name, server),
						errhint("Give it another name with bifang.rename_table().")));
	ereport(
		ERROR,
		(errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
		 s->taken
			 ? errmsg(
				   "lake table %s.%s was replaced by another table in the catalog of server \"%s\"",
				   s->row->ns, s->row->name, server)
			 : errmsg("lake table %s.%s is not in the catalog of server \"%s\" any more",
					  s->row->ns, s->row->name, server),
		 errdetail("Its UUID was %s.", bifang_shown(s->uuid)),
		 errhint("If another engine has renamed it, give the new name to bifang.rename_table(). "
				 "Otherwise call bifang.drop_table(), which gives up the rows in its log and "
				 "leaves any other table of that name alone.")));
}

/* ---- merging ---- */

void
bifang_outside_conflict(const BifangLakeTable *row, const char *why)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("lake table %s.%s conflicts with its catalog: %s", row->ns, row->name, why),
			 errdetail("Rows could be lost or doubled."),
			 errhint("Undo that commit with the engine that made it, or accept it with "
					 "bifang.sync(table, discard => 'conflicts').")));
}

BIFANG_NORETURN static void
refuse_merge(const BifangLakeTable *row, const BfIceTable *t, const char *why)
{
	bifang_store_catalog_conflict(t, why);
	bifang_outside_conflict(row, why);
}

/* Files that were flushed before the catalog had the table are removed if the catalog now asks for
 * an encryption. The answer to a creation need not tell that, so the table is loaded. True: the
 * merge has to look for lost files. */
static bool
remove_unencrypted(const BifangTable *t, BfArena *a, const BfIceLocalCopy *local,
				   const BfIceOutside *outside)
{
	const BifangCatalogKind *catalog = bifang_catalog_kind(&t->options);
	BifangSearch s = {.options = &t->options, .row = &t->row, .uuid = outside->metadata->uuid};
	const char *dir;
	const char *key;

	if (local->base.location != NULL || local->table.metadata->snapshots.current_id == -1 ||
		catalog->adds_encryption == NULL)
		return false;
	if (!bifang_search(&s, a))
		bifang_search_refuse(&s);
	BIFANG_CALL(bf_ice_data_dir, a, &local->table, &dir, &key);
	if (!catalog->adds_encryption(&t->options, a, s.name, dir))
		return false;
	BIFANG_CALL(bf_ice_local_remove_undelivered, a, local, outside);
	return true;
}

/* Returns NULL if the merged state fits what has been written here. */
static const char *
why_rows_conflict(const BifangLakeTable *row, const BfIceTable *before, const BfIceLocalCopy *local,
				  const BfIceMerge *how)
{
	if (!bf_ice_serve_keeps_rows_valid(before->metadata, local->table.metadata) &&
		(how->n_withdrawn > 0 || bifang_has_unpublished(row)))
		return "unflushed rows may not fit the new type of a column, or a new required column";
	return bifang_rollback_revives(row->id, how->returned);
}

void
bifang_outside_merge(const BifangLakeTable *row, BfArena *a, BfIceLocalCopy *local,
					 const BfIceOutside *outside, BfIceMerge *how)
{
	const int64 seen = bf_ice_local_sequence(local->table.metadata);
	const BfIceTable before = local->table;
	BifangTable table = {bifang_outside_options(row), *row};
	const char *why;
	BfError err = {0};
	BfStatus status;

	how->may_note = !RecoveryInProgress();
	how->republish = bifang_outside_republish;
	how->republish_arg = &table;
	if (how->mode != BF_ICE_MERGE_READ && remove_unencrypted(&table, a, local, outside))
		how->is_result = false;
	if (how->mode == BF_ICE_MERGE_FORCE)
		how->log = bifang_outside_own_log(row->id);
	status = bf_ice_local_merge(a, local, outside, how, &err);
	if (status == BF_ERR_CONFLICT)
		refuse_merge(row, &before, bifang_shown(err.text));
	BIFANG_CHECK(status, &err);
	why = how->mode != BF_ICE_MERGE_FORCE ? why_rows_conflict(row, &before, local, how) : NULL;
	if (why != NULL)
		refuse_merge(row, &before, why);
	if (how->n_withdrawn > 0)
		bifang_outside_withdraw(row, a, local, how, seen);
}

BfIceLocalCopy
bifang_outside_merged(const BifangLakeTable *row, BfArena *a, const BfIceTable *t,
					  const BfIceOutside *outside, BfIceMerge *how)
{
	BfIceLocalCopy local;

	BIFANG_CALL(bf_ice_local_open, a, t, &local);
	bifang_outside_merge(row, a, &local, outside, how);
	return local;
}

typedef struct Storing
{
	const BifangTable *t;
	const char *path;
} Storing;

/* Nobody else moves a local copy's pointer while the table is locked. */
static void
prepare_storing(void *arg, BifangUpdate *update)
{
	const Storing *s = arg;

	bifang_commit_propose(update, s->t, s->path);
	update->needs_delivery = false;
}

void
bifang_outside_store(const BifangTable *t, BfArena *a, const BfIceLocalCopy *local)
{
	Storing s = {.t = t};

	Assert(bifang_table_is_locked(t->row.id, BIFANG_TABLE_MAINTAIN));
	bifang_suspect_store(t->row.id,
						 bifang_first_unchecked(t->ice->metadata, local->table.metadata));
	BIFANG_CALL(bf_ice_local_save, a, local, &s.path);
	(void) bifang_commit_run(&(BifangCommitter){.prepare = prepare_storing, .arg = &s});
}
