/*
 * pg/maintain/gc/leftovers.c: directories that nobody names and nobody may remove.
 *
 * remove_garbage() removes only what this database made and lost. What a dropped database, or a
 * catalog that was dropped, has left may be wanted again (bifang.recover()), and what says nothing
 * may be anybody's: it is listed here, and goes by hand.
 *
 *   a ledger's directory     in the live directories of this database and its servers, and of
 *                            databases that are no more
 *   a table's directory      in the embedded warehouse and those of servers, one or two levels down
 */
#include "pg/maintain/gc/gc.h"

#include "commands/dbcommands.h"
#include "fmgr.h"
#include "funcapi.h"
#include "miscadmin.h"
#include "nodes/value.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/tuplestore.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/store/access.h"
#include "pg/maintain/gc/internal.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/table/owner/owner.h"

PG_FUNCTION_INFO_V1(bifang_leftovers);

typedef struct Look
{
	HTAB *named; /* what rows name */
	BifangLeftVisit visit;
	void *arg;
	bool unmarked_only;
	BifangListing *listing; /* of the warehouse that is looked at; NULL for local directories */
} Look;

/* Looking ------------------------------------------------------------------------------------- */

/* After pg_upgrade databases have their numbers, but another system identifier: what recover() took
 * then would be missing in one that has not called adopt() yet. */
static const char *
what_other(const BifangMark *m)
{
	const char *slash = strrchr(m->origin, '/');
	Oid database = slash != NULL ? bf_database_of_name(slash + 1) : InvalidOid;
	const char *name =
		OidIsValid(database) && database != MyDatabaseId ? get_database_name(database) : NULL;

	if (name == NULL)
		return psprintf("of database %s (system identifier/oid), which this cluster does not have; "
						"recover() takes it back",
						m->origin);
	return psprintf(
		"of database %s (system identifier/oid) of another cluster; if that is database "
		"\"%s\" from before pg_upgrade, adopt() there takes it over, else recover() here",
		m->origin, name);
}

/* A table that was dropped with purge, and waits. */
static bool
is_queued(const char *dir)
{
	bool queued = false;

	for (int i = 0; !queued && i < BF_TABLE_PARTS; i++)
		queued = bifang_catalog_is_queued(0, psprintf("%s/%s", dir, bf_table_parts[i]));
	return queued;
}

/* NULL: nothing to tell. */
static const char *
what_is(const char *dir, const BifangMark *m, bool table)
{
	switch (bifang_owner_by(m, dir, NULL))
	{
		case BIFANG_OWNER_OURS:
			return table && !is_queued(dir) && !bifang_catalog_has_uuid(m->uuid)
					   ? "a table that was dropped without purge; register_table() takes it back"
					   : NULL;
		case BIFANG_OWNER_FORMER:
			return "of a catalog that this database had before; recover() takes it back";
		case BIFANG_OWNER_OTHER: return bifang_owner_lives(m->origin) ? NULL : what_other(m);
		case BIFANG_OWNER_COPY: return "of another copy of this cluster; adopt() takes it over";
		case BIFANG_OWNER_NONE: break;
	}
	return NULL;
}

/* True: it is marked. */
static bool
look_at(Look *l, const char *dir, bool table)
{
	BifangMark m;
	BifangMarkState state = bifang_mark_read(bifang_listing_store(l->listing), dir, &m);
	BifangFileId id;
	const char *what = NULL;

	if (state == BIFANG_MARK_NONE && table)
		return false;
	if (!bifang_file_id(dir, &id) || bifang_is_named(l->named, id))
		return true;
	if (state != BIFANG_MARK_READ)
		what = "it does not say whose it is";
	else if (!l->unmarked_only)
		what = what_is(dir, &m, table);
	if (what != NULL)
		l->visit(l->arg, dir, what);
	return true;
}

/* Whoever makes a ledger marks it a moment later, and has it locked. */
static bool
is_being_made(int64 id, const char *dir)
{
	BifangMark m;

	if (bifang_mark_read(NULL, dir, &m) != BIFANG_MARK_NONE)
		return false;
	if (!bifang_lock_ledger(id, false))
		return true;
	bifang_unlock_ledger(id);
	return false;
}

static void
look_at_ledgers(Look *l, const char *root)
{
	List *names = bifang_names_if_readable(NULL, root);

	Assert(root[0] == '/');
	bifang_foreach (char, name, names)
	{
		int64 id = bf_ledger_of_name(name, "");
		char *dir = psprintf("%s/%s", root, name);

		CHECK_FOR_INTERRUPTS();
		if (id >= 0 && !is_being_made(id, dir))
			(void) look_at(l, dir, false);
	}
}

static void
look_at_tables(Look *l, const char *root, int depth)
{
	List *names = bifang_names_if_readable(l->listing, root);

	Assert(depth >= 0);
	bifang_foreach (char, name, names)
	{
		char *dir = psprintf("%s/%s", root, name);

		CHECK_FOR_INTERRUPTS();
		if (!look_at(l, dir, true) && depth > 0)
			look_at_tables(l, dir, depth - 1);
	}
}

/* Live directories of databases that are no more. */
static void
look_at_dropped(Look *l)
{
	char *root = psprintf("%s/bifang/live", DataDir);
	List *names = bifang_names_if_readable(NULL, root);

	bifang_foreach (const char, name, names)
		if (bf_database_of_name(name) != InvalidOid &&
			!bifang_database_exists(bf_database_of_name(name)))
			look_at_ledgers(l, psprintf("%s/%s", root, name));
}

/* The embedded one, that of earlier releases, and each of the servers' once. */
static void
look_at_warehouses(Look *l)
{
	List *seen = list_make2(makeString(pstrdup(bifang_embedded_root())),
							makeString(bifang_embedded_former_root()));

	bifang_foreach (String, dir, seen)
		look_at_tables(l, strVal(dir), 1);
	bifang_foreach_oid (server, bifang_servers())
	{
		BifangOptions o;

		bifang_server_options_get(server, &o);
		if (list_member(seen, makeString(pstrdup(o.warehouse))))
			continue;
		seen = lappend(seen, makeString(pstrdup(o.warehouse)));
		l->listing = bifang_listing(bifang_store_of_place(o.warehouse));
		look_at_tables(l, o.warehouse, 1);
	}
}

void
bifang_unmarked_ledgers(const char *live_dir, BifangLeftVisit visit, void *arg)
{
	Look l = {.visit = visit, .arg = arg, .unmarked_only = true};

	l.named = bifang_named(bifang_catalog_all_ledgers(NULL), true);
	look_at_ledgers(&l, live_dir);
	hash_destroy(l.named);
}

static void
put_row(void *arg, const char *path, const char *what)
{
	ReturnSetInfo *rsinfo = arg;
	Datum values[2] = {CStringGetTextDatum(bifang_shown(path)),
					   CStringGetTextDatum(bifang_shown(what))};
	bool nulls[2] = {false, false};

	tuplestore_putvalues(rsinfo->setResult, rsinfo->setDesc, values, nulls);
}

Datum
bifang_leftovers(PG_FUNCTION_ARGS)
{
	Look l = {.visit = put_row};
	List *ledgers = bifang_catalog_all_ledgers(NULL);
	List *dirs;

	InitMaterializedSRF(fcinfo, 0);
	l.arg = fcinfo->resultinfo;
	/* Live files of offloaded ledgers wait in the queue. */
	l.named = bifang_named(ledgers, true);
	dirs = bifang_live_directories(ledgers);
	bifang_foreach (char, dir, dirs)
		look_at_ledgers(&l, dir);
	look_at_dropped(&l);
	look_at_warehouses(&l);
	return (Datum) 0;
}
