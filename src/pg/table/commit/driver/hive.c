/*
 * pg/table/commit/driver/hive.c: the row of Hive Metastores.
 *
 * Each function has a connection of its own. Several addresses are tried in their order.
 */
#include "pg/table/commit/catalogs.h"

#include "miscadmin.h"
#include "options/combinations.h"

#include "catalogs/hive/hive.h"
#include "pg/table/commit/driver/socket.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/net.h"

#define LOCKS_PROPERTY "engine.hive.lock-enabled"

typedef struct Connection
{
	const BifangOptions *o;
	BfArena *arena;
	BfHive hive;
	BfError err;
} Connection;

static void
open_connection(Connection *c, const BifangOptions *o)
{
	BfHiveAddress *first;
	BfRefusal r = {0};

	*c = (Connection){
		.o = o,
		.arena = bifang_arena(CurrentMemoryContext, "metastore", BIFANG_ARENA_MAX_METADATA),
		.hive = {.net = bifang_net_host(),
				 .user = bifang_to_utf8(GetUserNameFromId(o->userid, false)),
				 .timeout_s = o->catalog_timeout}};
	r.arena = c->arena;
	bifang_check_refusal(bf_hive_addresses(o->catalog_uri, &first, &r), &r);
	for (const BfHiveAddress *to = first; to != NULL; to = to->next)
	{
		BfStatus status = bifang_socket_connect(c->arena, to->host, to->port, o->catalog_timeout,
												&c->hive.wire, &c->err);

		if (status == BF_OK)
			return;
		if (status == BF_ERR_CANCEL)
			break;
	}
	bifang_catalog_report(o, &c->err);
}

/* Closes the connection and raises its error. Returns false for a missing object, if `allowed`. */
static bool
finish(Connection *c, BfStatus status, bool allowed)
{
	bifang_arena_free(c->arena);
	if (status != BF_OK && !(allowed && status == BF_ERR_NOTFOUND))
		bifang_catalog_report(c->o, &c->err);
	return status == BF_OK;
}

static bool
hive_names(const BifangOptions *o, BfArena *a, const char *ns, BfCatalogNames *out)
{
	Connection c;

	open_connection(&c, o);
	return finish(&c, bf_hive_list(&c.hive, a, ns, out, &c.err), true);
}

static bool
hive_load(const BifangOptions *o, BfArena *a, BfCatalogName name, BifangLoaded *io)
{
	const char *location;
	Connection c;

	open_connection(&c, o);
	if (!finish(&c, bf_hive_load(&c.hive, a, name, &location, &c.err), true) || location == NULL)
		return false;
	bifang_catalog_load_file(o, a, location, io);
	return true;
}

static BfCatalogAnswer
hive_commit(const BifangUpdate *u)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "metastore commit", BIFANG_ARENA_MAX_METADATA);
	const BfIceOutside *base = &u->local->base;
	const BfHiveSwap swap = {
		.old_location = base->location,
		.new_location = bifang_catalog_write_file(u, a),
		.locks = bf_ice_property_bool(base->metadata, LOCKS_PROPERTY, u->options->catalog_locks),
		.agent = psprintf("bifang_fdw %s", u->local->table.metadata->uuid)};
	BfCatalogAnswer answer;
	Connection c;

	open_connection(&c, u->options);
	(void) finish(&c,
				  u->request != NULL ? bf_hive_commit(&c.hive, a, u->name, &swap, &answer, &c.err)
									 : bf_hive_create(&c.hive, a, u->name, base->metadata,
													  swap.new_location, &answer, &c.err),
				  false);
	return answer;
}

static BfCatalogAnswer
hive_rename(const BifangOptions *o, BfArena *a, BfCatalogName from, BfCatalogName to)
{
	BfCatalogAnswer answer;
	Connection c;

	open_connection(&c, o);
	(void) finish(&c, bf_hive_rename(&c.hive, a, from, to, &answer, &c.err), false);
	return answer;
}

static BfCatalogAnswer
hive_drop(const BifangOptions *o, BfArena *a, BfCatalogName name, bool purge)
{
	BfCatalogAnswer answer;
	Connection c;

	open_connection(&c, o);
	(void) finish(&c, bf_hive_drop(&c.hive, a, name, &answer, &c.err), false);
	return answer;
}

const BifangCatalogKind bifang_hive_catalog = {.commit = hive_commit,
											   .names = hive_names,
											   .load = hive_load,
											   .rename = hive_rename,
											   .drop = hive_drop,
											   .folds_names = true};
