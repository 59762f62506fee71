/*
 * pg/catalog/store/access.c: see access.h.
 */
#include "pg/catalog/store/access.h"

#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "base/names.h"
#include "options/store_config.h"
#include "utils/acl.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "pg/catalog/option/logins.h"
#include "pg/catalog/tables/catalog_reads.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/activity.h"
#include "pg/server/cache.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

#define WATCHED                                                                   \
	(BIFANG_WATCH_SERVERS | BIFANG_WATCH_MAPPINGS | BIFANG_WATCH_FOREIGN_TABLES | \
	 BIFANG_WATCH_ROLES)
#define ACCESSES_MAX 256

/* In TopMemoryContext. A store is never freed, since caches and threads may still point to it. */
static List *stores = NIL;

/* ---- from options to a configuration ---- */

static const char *
with_location(const char *list, const char *location)
{
	return location != NULL && bf_is_uri(location) ? psprintf("%s,%s", list, location) : list;
}

static BfStore *
configured_store(Oid serverid, Oid userid)
{
	BifangLoginOptions login;
	BifangOptions o;
	const char *text, *principal;
	bool is_trusted;
	MemoryContext caller;
	BfStore *store;

	bifang_server_options_get(serverid, &o);
	bifang_login_options_find(userid, serverid, &login);
	if (o.allowed_locations != NULL)
		o.allowed_locations =
			with_location(with_location(o.allowed_locations, o.warehouse), o.offload_location);
	bifang_store_login_prepare(&login);
	is_trusted = bifang_login_trusts_server(&o, &login);
	text = psprintf("%s%s", BIFANG_TEXT(bf_store_options_describe, &o.values, &login),
					is_trusted ? "of_superuser=1\n" : "");
	principal = bifang_store_principal(text, strlen(text));
	bifang_foreach (BfStore, known, stores)
		if (strcmp(known->config.principal, principal) == 0)
			return known;
	caller = MemoryContextSwitchTo(TopMemoryContext);
	store = palloc0(sizeof *store);
	store->config.principal = pstrdup(principal);
	store->config.settings.of_superuser = is_trusted;
	BIFANG_CALL(bf_store_options_copy,
				bifang_arena(TopMemoryContext, "store", BIFANG_ARENA_MAX_METADATA), &o.values,
				&login, &store->config);
	stores = lappend(stores, store);
	MemoryContextSwitchTo(caller);
	return store;
}

static BfStore *
store_of(Oid serverid, Oid userid)
{
	static BifangCache accesses = {WATCHED, ACCESSES_MAX};
	const uint64 version = bifang_cache_version(WATCHED);
	const BifangCacheEntry *entry;
	BfStore *store;
	char key[24];

	snprintf(key, sizeof key, "%u %u", serverid, userid);
	entry = bifang_cache_find(&accesses, key);
	if (entry == NULL)
		entry = bifang_cache_put(&accesses, key, version, configured_store(serverid, userid), NULL);
	store = entry->value;
	store->host = bifang_store_host();
	bifang_activity_track_store(store, serverid);
	return store;
}

/* ---- whose mapping ---- */

static BfStore *
store_of_table(const BifangOptions *o, Oid userid)
{
	BfStore *own = store_of(o->serverid, userid);
	bool vends = bifang_catalog_reads(o)->store != NULL && o->location == NULL && o->ns != NULL &&
				 o->table != NULL;
	BfStore *store = vends ? bifang_catalog_reads(o)->store(o, userid, own) : own;

	bifang_activity_track_store(store, o->serverid);
	return store;
}

BfStore *
bifang_store_of(const BifangOptions *o)
{
	return o->store != NULL ? o->store : store_of_table(o, o->userid);
}

BfStore *
bifang_store_of_owner(const BifangOptions *o)
{
	return store_of_table(o, OidIsValid(o->relid) ? bifang_relation_owner(o->relid) : o->userid);
}

static bool
has_mapping(Oid serverid, Oid userid)
{
	return SearchSysCacheExists2(USERMAPPINGUSERSERVER, ObjectIdGetDatum(userid),
								 ObjectIdGetDatum(serverid));
}

static Oid
user_of_server(Oid serverid)
{
	Oid owner = GetForeignServer(serverid)->owner;

	return has_mapping(serverid, owner) || !has_mapping(serverid, GetUserId()) ? owner
																			   : GetUserId();
}

Oid
bifang_user_of_row(const BifangLakeTable *row, Oid serverid)
{
	const Oid owner = bifang_lake_owner(row);

	if (OidIsValid(owner) && (has_mapping(serverid, owner) || has_mapping(serverid, InvalidOid)))
		return owner;
	return user_of_server(serverid);
}

BfStore *
bifang_store_of_row(const BifangLakeTable *row)
{
	Oid serverid = bifang_catalog_server(row->catalog);
	BifangOptions o;

	if (!OidIsValid(serverid))
		return NULL;
	bifang_server_options_get(serverid, &o);
	o.ns = row->ns;
	o.table = row->name;
	return store_of_table(&o, bifang_user_of_row(row, serverid));
}

/* ---- which server ---- */

Oid
bifang_server_of_place(const char *path)
{
	bifang_foreach_oid (serverid, bf_is_uri(path) ? bifang_servers() : NIL)
	{
		BifangOptions o;

		bifang_server_options_get(serverid, &o);
		if (bf_path_is_within(o.warehouse, path) || bf_path_is_within(o.offload_location, path))
			return o.serverid;
	}
	return InvalidOid;
}

BfStore *
bifang_store_of_place(const char *path)
{
	Oid serverid = bifang_server_of_place(path);

	return OidIsValid(serverid) ? store_of(serverid, user_of_server(serverid)) : NULL;
}

/* Returns the role whose mapping opens the warehouse, or InvalidOid if no role has a mapping. */
static Oid
user_of_warehouse(Oid serverid)
{
	const Oid owner = GetForeignServer(serverid)->owner;

	if (has_mapping(serverid, owner))
		return owner;
	bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
		if (SearchSysCacheExists1(RELOID, ObjectIdGetDatum(relid)) &&
			(has_mapping(serverid, bifang_relation_owner(relid)) ||
			 has_mapping(serverid, InvalidOid)))
			return bifang_relation_owner(relid);
	return InvalidOid;
}

Oid
bifang_server_of_warehouse(const char *warehouse)
{
	Oid found = InvalidOid;

	bifang_foreach_oid (serverid, bifang_servers())
	{
		BifangOptions o;

		bifang_server_options_get(serverid, &o);
		if (strcmp(o.warehouse, warehouse) == 0 &&
			(!OidIsValid(found) || !OidIsValid(user_of_warehouse(found))))
			found = serverid;
	}
	return found;
}

BfStore *
bifang_store_of_warehouse(Oid serverid)
{
	const Oid user = user_of_warehouse(serverid);

	return store_of(serverid, OidIsValid(user) ? user : user_of_server(serverid));
}

static bool
covers(Oid serverid, const char *path)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "location", BIFANG_ARENA_MAX_METADATA);
	BifangOptions o;
	bool found;

	bifang_server_options_get(serverid, &o);
	found = bf_path_is_within(o.warehouse, path) || bf_path_is_within(o.offload_location, path) ||
			bf_store_lists_location(a, bifang_store_of(&o), path);
	bifang_arena_free(a);
	return found;
}

static bool
has_credentials(Oid serverid)
{
	BifangLoginOptions login;

	bifang_login_options_find(GetUserId(), serverid, &login);
	return BIFANG_TEXT(bf_store_options_describe, NULL, &login)[0] != '\0';
}

BfStore *
bifang_store_of_argument(const char *path)
{
	List *with_credentials = NIL;
	Oid covering = InvalidOid;

	if (!bf_is_uri(path))
		return NULL;
	bifang_foreach_oid (serverid, bifang_servers())
	{
		if (!bifang_may_use_server(serverid, GetUserId()))
			continue;
		if (covers(serverid, path) && (!OidIsValid(covering) || !has_credentials(covering)))
			covering = serverid;
		if (has_credentials(serverid))
			with_credentials = lappend_oid(with_credentials, serverid);
	}
	if (!OidIsValid(covering) && list_length(with_credentials) != 1)
		ereport(ERROR, (errcode(ERRCODE_UNDEFINED_OBJECT),
						errmsg("no server is known to reach \"%s\"", bifang_shown(path)),
						errhint("Add its prefix to the option \"allowed_locations\" of a server on "
								"which you have USAGE.")));
	return store_of(OidIsValid(covering) ? covering : linitial_oid(with_credentials), GetUserId());
}
