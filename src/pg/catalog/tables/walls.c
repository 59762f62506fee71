/*
 * pg/catalog/tables/walls.c: see walls.h.
 */
#include "pg/catalog/tables/walls.h"

#include "access/xact.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/tables/engine_views.h"
#include "pg/catalog/tables/tables.h"

typedef struct Row
{
	const char *catalog;
	Oid server; /* that it means; InvalidOid: none */
	Oid stored; /* as the row has it */
	const char *server_name;
	const char *origin;
	const char *owner_name; /* of the server */
	bool here;				/* the stored oid means something */
	bool by_name;
} Row;

/* Both tables begin alike. */
#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(catalog),	   AT(stored), AT(server_name),
							   AT(owner_name), AT(origin), AT(by_name)};
static const BifangFields catalogs = BIFANG_FIELDS("catalog", Row, BIFANG_NO_MEMBER, columns);
static const BifangFields shares = {"catalog_share", sizeof(Row), BIFANG_NO_MEMBER,
									lengthof(columns) - 1, columns};

/* A restored extension has another table, though database and cluster may be the same. */
static char *
origin_here(void)
{
	return psprintf("%s/%u", bifang_catalog_origin(), bifang_rows_relid("catalog"));
}

static const char *
role_name(Oid role)
{
	const char *name = GetUserNameFromId(role, true);

	return name != NULL ? name : "";
}

/* Whoever finds a name free could make a server of that name, but not one of that owner. */
static bool
is_owners(const Row *row, const ForeignServer *s)
{
	return strcmp(role_name(s->owner), row->owner_name) == 0 || superuser_arg(s->owner);
}

static Oid
server_by_name(const Row *row)
{
	ForeignServer *s = GetForeignServerByName(row->server_name, true);

	return s != NULL && is_owners(row, s) ? s->serverid : InvalidOid;
}

/* Visits the rows of one of the two tables as of now; the table is locked already when they are to
 * be changed. The lock stays: by it DROP EXTENSION waits for whoever has looked a table up. */
static void
visit_begin(BifangCursor *v, const BifangFields *table, LOCKMODE mode)
{
	bifang_cursor_open(v, table, &(BifangLookup){.sees = BIFANG_SEES_CATALOG, .lock = mode});
}

static bool
visit_next(BifangCursor *v, Row *r)
{
	if (!bifang_cursor_next(v, r))
		return false;
	r->here = strcmp(r->origin, origin_here()) == 0;
	if (!OidIsValid(r->stored))
		r->server = InvalidOid;
	else if (!r->here)
		r->server = server_by_name(r);
	else if (SearchSysCacheExists1(FOREIGNSERVEROID, ObjectIdGetDatum(r->stored)))
		r->server = r->stored;
	return true;
}

/* Who stands how ------------------------------------------------------------------------------ */

/* Tables, or ledgers of tables that were dropped without them. */
static bool
has_content(const char *name)
{
	Snapshot snap;
	List *ledgers;
	ListCell *lc;
	bool found = false;

	snap = RegisterSnapshot(GetCatalogSnapshot(bifang_rows_relid("iceberg_tables")));
	found = bifang_catalog_has_tables(name, snap);
	UnregisterSnapshot(snap);
	if (found)
		return true;
	snap = RegisterSnapshot(GetCatalogSnapshot(bifang_rows_relid("ledger")));
	ledgers = bifang_catalog_all_ledgers(snap);
	UnregisterSnapshot(snap);
	foreach (lc, ledgers)
		found |= strcmp(((BifangLedger *) lfirst(lc))->catalog, name) == 0;
	return found;
}

static bool
is_shared(const char *name, Oid serverid)
{
	BifangCursor v;
	bool found = false;
	Row row;

	visit_begin(&v, &shares, AccessShareLock);
	while (!found && visit_next(&v, &row))
		found = row.server == serverid && strcmp(row.catalog, name) == 0;
	bifang_cursor_close(&v);
	return found;
}

/* Tables that nobody ever owned here were made by another engine, with rights on the tables of the
 * catalog that a superuser gave it: they are his to give on. */
BifangCatalog
bifang_catalog_named(const BifangOptions *o, const char *name)
{
	BifangCatalog c = {.name = pstrdup(name), .standing = BIFANG_CATALOG_FREE};
	BifangCursor v;
	bool known = false;
	Row row;

	visit_begin(&v, &catalogs, AccessShareLock);
	while (!known && visit_next(&v, &row))
		if (strcmp(row.catalog, name) == 0)
		{
			known = true;
			c.owner = row.server;
		}
	bifang_cursor_close(&v);
	if (OidIsValid(c.owner))
		c.standing = c.owner == o->serverid			? BIFANG_CATALOG_OWN
					 : is_shared(name, o->serverid) ? BIFANG_CATALOG_SHARED
													: BIFANG_CATALOG_OTHERS;
	else if ((known || !superuser_arg(GetForeignServer(o->serverid)->owner)) && has_content(name))
		c.standing = BIFANG_CATALOG_LEFT;
	return c;
}

/* The one that it made by the name that it had. */
static char *
own_by_name(Oid serverid)
{
	BifangCursor v;
	char *name = NULL;
	Row row;

	visit_begin(&v, &catalogs, AccessShareLock);
	while (name == NULL && visit_next(&v, &row))
		if (row.server == serverid && row.by_name)
			name = unconstify(char *, row.catalog);
	bifang_cursor_close(&v);
	return name;
}

BifangCatalog
bifang_catalog_of(const BifangOptions *o)
{
	BifangCatalog own = {.standing = BIFANG_CATALOG_OWN, .owner = o->serverid};

	Assert(OidIsValid(o->serverid) && !o->remote_catalog);
	if (!o->names_catalog)
		own.name = own_by_name(o->serverid);
	return own.name != NULL ? own : bifang_catalog_named(o, o->catalog_name);
}

static void
refuse(const BifangOptions *o, const BifangCatalog *c)
{
	const char *server = GetForeignServer(o->serverid)->servername;

	if (c->standing == BIFANG_CATALOG_OTHERS)
		ereport(ERROR,
				(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
				 errmsg("catalog \"%s\" belongs to server \"%s\"", c->name,
						GetForeignServer(c->owner)->servername),
				 errhint("Option \"catalog_name\" gives server \"%s\" a catalog of its own; to use "
						 "this one, let the owner call bifang.share_catalog().",
						 server)));
	if (c->standing == BIFANG_CATALOG_LEFT)
		ereport(
			ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("tables of catalog \"%s\" belong to no server", c->name),
			 errdetail("The server that had them was dropped, or another engine made them."),
			 errhint(
				 "A superuser can assign them to this server with SELECT bifang.adopt_catalog(%s, "
				 "%s). To start a new catalog instead, set option \"catalog_name\".",
				 quote_literal_cstr(c->name), quote_literal_cstr(server))));
}

BifangCatalog
bifang_catalog_enter(const BifangOptions *o)
{
	BifangCatalog c = bifang_catalog_of(o);

	refuse(o, &c);
	return c;
}

/* Changing ------------------------------------------------------------------------------------ */

static Row
row_of_server(Oid serverid)
{
	const ForeignServer *s = GetForeignServer(serverid);

	return (Row){.stored = serverid,
				 .server_name = s->servername,
				 .owner_name = role_name(s->owner),
				 .origin = origin_here()};
}

static void
insert_row(const BifangFields *table, const char *name, Oid serverid, bool by_name)
{
	Row row = row_of_server(serverid);

	row.catalog = name;
	row.by_name = by_name;
	bifang_fields_insert(table, &row);
	CommandCounterIncrement();
}

/* serverid InvalidOid: of no server any more. */
static void
update_server(const BifangCursor *v, Oid serverid)
{
	const Row row = OidIsValid(serverid) ? row_of_server(serverid) : (Row){.origin = origin_here()};

	if (OidIsValid(serverid))
		bifang_cursor_update(v, &row, &row.stored, &row.origin, &row.server_name, &row.owner_name,
							 NULL);
	else
		bifang_cursor_update(v, &row, &row.stored, &row.origin, NULL);
}

/* Changes of whose catalogs are come one after the other; who reads them need not wait. */
static void
lock_catalogs(void)
{
	LockRelationOid(bifang_rows_relid("catalog"), ShareRowExclusiveLock);
	LockRelationOid(bifang_rows_relid("catalog_share"), ShareRowExclusiveLock);
}

/* Rows of the catalog: those of one server, or all. */
static bool
delete_rows(const BifangFields *table, const char *name, Oid serverid)
{
	BifangCursor v;
	bool found = false;
	Row row;

	visit_begin(&v, table, RowExclusiveLock);
	while (visit_next(&v, &row))
		if (strcmp(row.catalog, name) == 0 && (!OidIsValid(serverid) || row.server == serverid))
		{
			bifang_cursor_delete(&v);
			found = true;
		}
	bifang_cursor_close(&v);
	CommandCounterIncrement();
	return found;
}

/* A server that has no table yet is not shut out of the catalog of its name by a stranger. */
static void
leave_to_namesake(const BifangOptions *o, BifangCatalog *c)
{
	const ForeignServer *own = GetForeignServer(o->serverid);
	const ForeignServer *namesake = GetForeignServerByName(c->name, true);
	BifangOptions theirs;

	if (c->standing != BIFANG_CATALOG_FREE || namesake == NULL || namesake->fdwid != own->fdwid ||
		has_privs_of_role(own->owner, namesake->owner))
		return;
	bifang_server_options_get(namesake->serverid, &theirs);
	if (theirs.remote_catalog || strcmp(bifang_catalog_of(&theirs).name, c->name) != 0)
		return;
	c->standing = BIFANG_CATALOG_OTHERS;
	c->owner = namesake->serverid;
}

char *
bifang_catalog_claim(const BifangOptions *o)
{
	BifangCatalog c = bifang_catalog_of(o);

	if (c.standing == BIFANG_CATALOG_FREE)
	{
		lock_catalogs();
		c = bifang_catalog_of(o);
		leave_to_namesake(o, &c);
	}
	refuse(o, &c);
	if (c.standing == BIFANG_CATALOG_FREE)
		bifang_catalog_give(c.name, o);
	return c.name;
}

void
bifang_catalog_give(const char *name, const BifangOptions *to)
{
	lock_catalogs();
	(void) delete_rows(&catalogs, name, InvalidOid);
	(void) delete_rows(&shares, name, InvalidOid);
	insert_row(&catalogs, name, to->serverid, !to->names_catalog);
}

void
bifang_catalog_share(const char *name, Oid serverid)
{
	lock_catalogs();
	if (!is_shared(name, serverid))
		insert_row(&shares, name, serverid, false);
}

bool
bifang_catalog_unshare(const char *name, Oid serverid)
{
	lock_catalogs();
	return delete_rows(&shares, name, serverid);
}

/* Servers that change ------------------------------------------------------------------------- */

static bool
means_server(const Row *row, Oid serverid, const char *name)
{
	return OidIsValid(row->stored) &&
		   (row->here ? row->stored == serverid : strcmp(row->server_name, name) == 0);
}

void
bifang_catalog_server_changed(Oid serverid, const char *old_name)
{
	const BifangFields *const tables[] = {&catalogs, &shares};
	const ForeignServer *s = GetForeignServer(serverid);
	const char *name = old_name != NULL ? old_name : s->servername;

	lock_catalogs();
	for (int i = 0; i < (int) lengthof(tables); i++)
	{
		BifangCursor v;
		Row row;

		visit_begin(&v, tables[i], RowExclusiveLock);
		while (visit_next(&v, &row))
			if (means_server(&row, serverid, name) && (row.here || is_owners(&row, s)))
				update_server(&v, serverid);
		bifang_cursor_close(&v);
	}
	CommandCounterIncrement();
}

static bool
is_stale(const Row *row)
{
	ForeignServer *s;

	if (!row->here || !OidIsValid(row->server))
		return false;
	s = GetForeignServer(row->server);
	return strcmp(s->servername, row->server_name) != 0 ||
		   strcmp(role_name(s->owner), row->owner_name) != 0;
}

/* False: some are not what they should be, or were not before `change` put them right. */
static bool
visit_names(const BifangFields *table, bool change)
{
	BifangCursor v;
	bool fresh = true;
	Row row;

	visit_begin(&v, table, change ? RowExclusiveLock : AccessShareLock);
	while (visit_next(&v, &row))
		if (is_stale(&row))
		{
			fresh = false;
			if (change)
				update_server(&v, row.server);
		}
	bifang_cursor_close(&v);
	return fresh;
}

void
bifang_catalog_refresh_names(void)
{
	if (visit_names(&catalogs, false) && visit_names(&shares, false))
		return;
	/* As lock_catalogs() does, but nobody waits for it. */
	if (!ConditionalLockRelationOid(bifang_rows_relid("catalog"), ShareRowExclusiveLock) ||
		!ConditionalLockRelationOid(bifang_rows_relid("catalog_share"), ShareRowExclusiveLock))
		return;
	(void) visit_names(&catalogs, true);
	(void) visit_names(&shares, true);
	CommandCounterIncrement();
}

/* Most servers that are dropped are other wrappers'. */
static bool
has_catalog_or_share(Oid serverid, const char *name)
{
	const BifangFields *const tables[] = {&catalogs, &shares};
	bool found = false;

	for (int i = 0; i < (int) lengthof(tables); i++)
	{
		BifangCursor v;
		Row row;

		visit_begin(&v, tables[i], AccessShareLock);
		while (!found && visit_next(&v, &row))
			found = means_server(&row, serverid, name);
		bifang_cursor_close(&v);
	}
	return found;
}

List *
bifang_catalog_server_dropped(Oid serverid, const char *name)
{
	List *left = NIL;
	BifangCursor v;
	Row row;

	if (!has_catalog_or_share(serverid, name))
		return NIL;
	lock_catalogs();
	visit_begin(&v, &catalogs, RowExclusiveLock);
	while (visit_next(&v, &row))
	{
		if (!means_server(&row, serverid, name))
			continue;
		if (!bifang_catalog_has_tables(row.catalog, NULL))
			bifang_engine_views_drop(row.catalog);
		if (has_content(row.catalog))
		{
			update_server(&v, InvalidOid);
			left = lappend(left, unconstify(char *, row.catalog));
		}
		else
			bifang_cursor_delete(&v);
	}
	bifang_cursor_close(&v);
	visit_begin(&v, &shares, RowExclusiveLock);
	while (visit_next(&v, &row))
		if (means_server(&row, serverid, name))
			bifang_cursor_delete(&v);
	bifang_cursor_close(&v);
	CommandCounterIncrement();
	return left;
}

Oid
bifang_catalog_server(const char *name)
{
	BifangCursor v;
	Oid server = InvalidOid;
	Row row;

	visit_begin(&v, &catalogs, AccessShareLock);
	while (visit_next(&v, &row))
		if (strcmp(row.catalog, name) == 0)
			server = row.server;
	bifang_cursor_close(&v);
	return server;
}
