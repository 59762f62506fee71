/*
 * pg/ddl/tables/dumped.c: see dumped.h.
 */
#include "pg/ddl/tables/dumped.h"

#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "base/version.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/replaced.h"
#include "pg/catalog/restoring.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/catalog/rows/release.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/bind.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/renew.h"
#include "pg/ddl/tables/restore_begin.h"
#include "pg/ddl/tables/restored_tables.h"
#include "pg/ddl/tables/writers.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"

struct BifangDumped
{
	const RangeVar *name;
	const List *options; /* Strings, as in BIFANG_DUMPED_OPTIONS */
	const char *iceberg;
	const char *catalog;
	const char *catalog_server;
};

static const BifangDumped *expected;

/* ---- the statement ---- */

static char *
take(CreateStmt *stmt, const char *name)
{
	DefElem *option = bifang_option_in(stmt->options, name);

	stmt->options = list_delete_ptr(stmt->options, option);
	return option != NULL ? defGetString(option) : NULL;
}

BifangDumped *
bifang_dumped_take(CreateStmt *stmt)
{
	BifangDumped *d = palloc0(sizeof *d);
	const char *version = take(stmt, BIFANG_DUMPED_VERSION);
	char *options = take(stmt, BIFANG_DUMPED_OPTIONS);

	if (bf_release_of_version(version) > BIFANG_RELEASE_CURRENT)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("the dump is of version %s of extension \"bifang_fdw\", which is "
							   "newer than this one",
							   version),
						errhint("Install that release or a later one.")));
	d->name = stmt->relation;
	if (options != NULL)
		d->options =
			bifang_array_list(OidInputFunctionCall(F_ARRAY_IN, options, TEXTOID, -1), TEXTOID);
	if (list_length(d->options) % 3 != 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("parameter \"%s\" must have three texts for each option",
							   BIFANG_DUMPED_OPTIONS)));
	d->iceberg = take(stmt, BIFANG_DUMPED_ICEBERG);
	d->catalog = take(stmt, BIFANG_DUMPED_CATALOG);
	d->catalog_server = take(stmt, BIFANG_DUMPED_CATALOG_SERVER);
	return d;
}

void
bifang_dumped_expect(const BifangDumped *d)
{
	expected = d;
}

/* ---- the new table ---- */

static void
add_options(Oid relid, const List *texts)
{
	for (int i = 0; i < list_length(texts); i += 3)
	{
		const char *column = strVal(list_nth(texts, i));
		const char *name = strVal(list_nth(texts, i + 1));
		const char *value = strVal(list_nth(texts, i + 2));

		if (column[0] == '\0')
			bifang_set_table_option(relid, name, value);
		else if (get_attnum(relid, column) > 0)
			bifang_add_column_option(relid, get_attnum(relid, column), name, value);
		else
			ereport(ERROR, (errcode(ERRCODE_UNDEFINED_COLUMN),
							errmsg("column \"%s\" of parameter \"%s\" does not exist", column,
								   BIFANG_DUMPED_OPTIONS)));
		CommandCounterIncrement();
	}
}

/* A renamed server keeps the name of its catalog, and a shared catalog its owner. */
static void
restore_catalog(const BifangDumped *d, const BifangOptions *o)
{
	const Oid owner = get_foreign_server_oid(d->catalog_server, true);
	BifangOptions server;

	if (!list_member_oid(bifang_servers(), owner))
		return;
	bifang_server_options_get(owner, &server);
	if (!OidIsValid(bifang_catalog_server(d->catalog)) &&
		bifang_catalog_of(&server).standing == BIFANG_CATALOG_FREE)
		bifang_catalog_give(d->catalog, &server);
	if (owner != o->serverid && bifang_catalog_server(d->catalog) == owner)
		bifang_catalog_share(d->catalog, o->serverid);
	CommandCounterIncrement();
}

/* The DROP TABLE of --clean keeps a lake table that is not managed. Only its successor shows that
 * the dump has the rows. Any other lake table of that name stays as it is. */
static void
make_way(const BifangOptions *o)
{
	BifangLakeTable row;
	const char *name;

	if (!bifang_lookup_now(o, &row))
		return;
	if (bifang_restored_table_is_replaced(&row) && !OidIsValid(bifang_lake_writer(&row)) &&
		bifang_owner_may_remove(o, &row))
	{
		bifang_writer_set(&row, o->relid);
		bifang_drop_managed(o, false);
		return;
	}
	name = bifang_name_unused(row.catalog, (BifangName){row.ns, row.name});
	bifang_set_table_option(o->relid, "table", name);
	ereport(WARNING,
			(errmsg("table \"%s\" is restored into the new lake table %s.%s",
					get_rel_name(o->relid), row.ns, name),
			 errdetail("Lake table %s.%s exists already, and stays as it is.", row.ns, row.name)));
}

bool
bifang_dumped_create(Oid relid)
{
	const BifangDumped *d = expected;
	BifangRestoring r = {relid, BIFANG_RESTORING_DEFINED, .creator = bifang_restoring_session()};
	BifangLakeTable row;
	BifangOptions o;

	if (d == NULL || strcmp(d->name->relname, get_rel_name(relid)) != 0 ||
		RangeVarGetCreationNamespace(d->name) != get_rel_namespace(relid))
		return false;
	add_options(relid, d->options);
	bifang_options_get(relid, &o);
	if (bifang_manages_outside(&o))
		return false;
	if (!bifang_options_built_in(&o) || !bifang_options_show_present(&o) || o.ns == NULL ||
		o.table == NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TABLE_DEFINITION),
						errmsg("cannot restore table \"%s\" on server \"%s\"", get_rel_name(relid),
							   GetForeignServer(o.serverid)->servername),
						errdetail("It must be managed, or name a table of the built-in catalog.")));
	r.takes_catalog = bifang_restore_takes_catalog(relid);
	if (r.takes_catalog)
		bifang_replaced_avoid_ids();
	if (r.takes_catalog && superuser() && d->catalog != NULL && d->catalog_server != NULL)
		restore_catalog(d, &o);
	if (bifang_owns_lake_table(relid))
		bifang_check_catalog_owner(&o);
	make_way(&o);
	bifang_partitions_note_other_history(relid);
	bifang_bind_as_defined(relid, d->iceberg, &row);
	/* Its second names may have come first. */
	bifang_foreach_oid (other, bifang_tables_naming(&row))
		if (other == relid || bifang_owns_relation(other, GetUserId()))
			(void) bifang_restoring_end(other);
	r.table_id = row.id;
	bifang_restoring_write(&r);
	return true;
}

/* ---- until its rows have come ---- */

bool
bifang_dumped_awaits_rows(Oid relid)
{
	const BifangRestoring *r = bifang_restoring_find(relid);

	return r != NULL && r->state == BIFANG_RESTORING_DEFINED;
}

/* Its offsets come with the dump's data, and nothing tells when that has ended. */
void
bifang_dumped_pause_feed(Oid relid)
{
	BifangOptions o;
	Oid target;

	if (!bifang_may_be_feed(relid))
		return;
	bifang_options_get(relid, &o);
	target = bifang_feed_target_oid(&o);
	if (OidIsValid(target) && !o.feed_paused && bifang_dumped_awaits_rows(target))
		bifang_renew_pause_feed(relid, bifang_restoring_find(target)->table_id);
}
