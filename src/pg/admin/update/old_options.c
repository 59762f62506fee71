/*
 * pg/admin/update/old_options.c: see old_options.h.
 */
#include "pg/admin/update/old_options.h"

#include "access/htup_details.h"
#include "access/reloptions.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/indexing.h"
#include "catalog/pg_foreign_server.h"
#include "catalog/pg_foreign_table.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/memutils.h"
#include "utils/syscache.h"

#include "pg/catalog/option/removed.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/infer.h"
#include "pg/scan/source/old_location.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

/* Storing options ------------------------------------------------------------------------------ */

typedef struct OptionColumn
{
	Oid catalog;
	int cache;
	int column;
} OptionColumn;

static const OptionColumn of_tables = {ForeignTableRelationId, FOREIGNTABLEREL,
									   Anum_pg_foreign_table_ftoptions};
static const OptionColumn of_servers = {ForeignServerRelationId, FOREIGNSERVEROID,
										Anum_pg_foreign_server_srvoptions};

/* ALTER would fire event triggers, and its validator may refuse what an earlier release stored. */
static void
store(const OptionColumn *c, Oid object, const List *options)
{
	Relation rel = table_open(c->catalog, RowExclusiveLock);
	HeapTuple tuple = SearchSysCacheCopy1(c->cache, ObjectIdGetDatum(object));
	ArrayBuildState *array = initArrayResult(TEXTOID, CurrentMemoryContext, false);
	bool is_null = options == NIL;
	int column = c->column;
	Datum value;

	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for object %u", object);
	bifang_foreach (DefElem, option, options)
		accumArrayResult(
			array, CStringGetTextDatum(psprintf("%s=%s", option->defname, defGetString(option))),
			false, TEXTOID, CurrentMemoryContext);
	value = makeArrayResult(array, CurrentMemoryContext);
	tuple = heap_modify_tuple_by_cols(tuple, RelationGetDescr(rel), 1, &column, &value, &is_null);
	CatalogTupleUpdate(rel, &tuple->t_self, tuple);
	table_close(rel, RowExclusiveLock);
	if (c == &of_tables)
		CacheInvalidateRelcacheByRelid(object);
	CommandCounterIncrement();
}

static void
drop_removed(const OptionColumn *c, Oid object, const List *options)
{
	List *kept = NIL;

	bifang_foreach (DefElem, option, options)
		if (!bifang_option_is_removed(option->defname))
			kept = lappend(kept, option);
	if (list_length(kept) != list_length(options))
		store(c, object, kept);
}

static void
set_option(Oid relid, const char *name, const char *value)
{
	List *options = GetForeignTable(relid)->options;

	store(&of_tables, relid,
		  lappend(list_delete_ptr(options, bifang_option_in(options, name)),
				  makeDefElem(pstrdup(name), (Node *) makeString(pstrdup(value)), -1)));
}

/* The rules of earlier releases ---------------------------------------------------------------- */

typedef enum Origin
{
	OF_UPDATE,
	OF_DUMP,
	OF_ASSUMED_DUMP /* whose release may be a later one */
} Origin;

typedef struct OldTable
{
	BifangOptions options;
	BifangRelease release;
	Origin origin;
} OldTable;

static void
warn(const OldTable *t, const char *detail, const char *hint)
{
	ereport(WARNING, (errmsg("foreign table %s may read other rows than in release 0.%d",
							 bifang_qualified_name(t->options.relid), t->release),
					  errdetail_internal("%s", detail), errhint("%s", hint)));
}

static void
read_options(void *arg)
{
	BifangOptions *o = arg;
	const Oid relid = o->relid;

	bifang_server_options_get(GetForeignTable(relid)->serverid, o);
	o->relid = relid;
	o->userid = bifang_relation_owner(relid);
	bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, o);
}

static void
convert_location(void *arg)
{
	const OldTable *t = arg;
	const BifangOptions *o = &t->options;
	const char *location;

	bifang_options_check_read(o);
	if (t->origin == OF_ASSUMED_DUMP && bifang_old_location_equals(o, o->location))
		return;
	location = bifang_old_location(o);
	if (strcmp(location, o->location) == 0)
		return;
	set_option(o->relid, "location", bifang_from_utf8(location));
	if (t->origin == OF_ASSUMED_DUMP)
		ereport(WARNING,
				(errmsg("foreign table %s gets the location \"%s\"",
						bifang_qualified_name(o->relid), bifang_shown(location)),
				 errdetail("The dump seems to be of release 0.2, which read only these files."),
				 errhint("If it is of a later release, set the option back to \"%s\".",
						 bifang_shown(o->location))));
}

static void
compare_files(void *arg)
{
	const OldTable *t = arg;
	BifangOptions now = {.relid = t->options.relid};

	read_options(&now);
	if (bifang_old_location_equals(&t->options, now.location))
		return;
	warn(t,
		 "Wildcards skip names that begin with an underscore, and a directory that matches them is "
		 "read too.",
		 "Change the option \"location\", so that it names the files that you mean.");
	/* pg_restore shows no WARNING, so the table's queries have to say it. */
	if (t->origin != OF_UPDATE)
		set_option(now.relid, "compatibility", "0.2");
}

static void
convert_files(OldTable *t)
{
	const ErrorData *error = bifang_attempt(convert_location, t);

	if (error == NULL)
		error = bifang_attempt(compare_files, t);
	if (error != NULL)
		warn(t, psprintf("Its files cannot be compared: %s.", error->message),
			 error->hint != NULL ? error->hint
								 : "A directory includes its subdirectories. To leave them out, "
								   "end the location with a pattern such as /*.parquet.");
}

/* A table whose options are invalid has no rows to keep. */
static void
convert_rules(Oid relid, BifangRelease release, Origin origin)
{
	OldTable t = {{.relid = relid}, release, origin};
	const BifangOptions *o = &t.options;

	if (release > BIFANG_RELEASE_0_4 || bifang_attempt(read_options, &t.options) != NULL)
		return;
	if (release <= BIFANG_RELEASE_0_2 && o->format->file_format != NULL && o->location != NULL)
		convert_files(&t);
	else if (release <= BIFANG_RELEASE_0_2 && bifang_differs_in_0_2(o))
		warn(&t,
			 "A column that a record lacks is also looked for in envelopes and in Avro's aliases "
			 "and defaults. Times are rounded to their column's precision.",
			 "Check the table's columns against its records.");
	if (bifang_format_takes(o->format, BF_OPTIONS_DELIMITED) && o->skip_lines == NULL &&
		o->header != BF_HEADER_OFF)
		warn(&t, "A query fails if a line above a file's header looks like a row.",
			 "If the files have such titles, set the option \"skip_lines\" to their number.");
}

/* Returns the release whose rules the table had, or BIFANG_RELEASE_UNKNOWN if nothing says. */
static BifangRelease
convert_table(Oid relid, BifangRelease of_server, Origin origin)
{
	const List *options = GetForeignTable(relid)->options;
	const BifangRelease release = bifang_rules_in(options, of_server);

	drop_removed(&of_tables, relid, options);
	if (release != BIFANG_RELEASE_UNKNOWN)
		convert_rules(relid, release, origin);
	return release;
}

/* Returns the release whose rules the server's tables had, or BIFANG_RELEASE_UNKNOWN. */
static BifangRelease
convert_server(Oid serverid)
{
	const ForeignServer *server = GetForeignServer(serverid);
	const BifangRelease release = bifang_rules_in(server->options, BIFANG_RELEASE_UNKNOWN);

	if (release != BIFANG_RELEASE_UNKNOWN && release < BIFANG_RELEASE_0_6)
		ereport(WARNING,
				(errmsg("server \"%s\" loses the option \"compatibility\"", server->servername),
				 errdetail("USAGE on it does not open the tables that other engines create, and "
						   "new foreign tables get the current rules."),
				 errhint("Grant each role the privileges that it needs on those tables.")));
	drop_removed(&of_servers, serverid, server->options);
	return release;
}

/* Updates -------------------------------------------------------------------------------------- */

void
bifang_old_options_mark(const char *release)
{
	bifang_foreach_oid (serverid, bifang_servers())
		bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
			if (bifang_table_option(relid, "compatibility") == NULL &&
				bifang_rules_in(GetForeignServer(serverid)->options, BIFANG_RELEASE_CURRENT) >
					BIFANG_RELEASE_0_4)
				set_option(relid, "compatibility", release);
}

static void
keep_time_zone(Oid relid)
{
	BifangOptions o = {.relid = relid};

	if (bifang_attempt(read_options, &o) == NULL)
		bifang_keep_old_times(&o, set_option);
}

List *
bifang_old_options_convert(void)
{
	List *of_0_2 = NIL;

	bifang_foreach_oid (serverid, bifang_servers())
	{
		const BifangRelease release = convert_server(serverid);

		bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
		{
			CHECK_FOR_INTERRUPTS();
			keep_time_zone(relid);
			if (convert_table(relid, release, OF_UPDATE) == BIFANG_RELEASE_0_2)
				of_0_2 = lappend_oid(of_0_2, relid);
		}
	}
	return of_0_2;
}

/* Dumps ---------------------------------------------------------------------------------------- */

/*
 * The servers of this session's dumps that had the option compatibility, by its value. One session
 * creates a dump's servers and tables, also in a parallel restore.
 */
static List *dumped_servers[BIFANG_RELEASE_CURRENT];

void
bifang_old_options_of_dumped_server(Oid serverid)
{
	const BifangRelease release = convert_server(serverid);
	MemoryContext old = MemoryContextSwitchTo(TopMemoryContext);

	if (release != BIFANG_RELEASE_UNKNOWN && release < BIFANG_RELEASE_CURRENT)
		dumped_servers[release] = lappend_oid(dumped_servers[release], serverid);
	MemoryContextSwitchTo(old);
}

bool
bifang_old_options_of_dumped_table(Oid relid)
{
	BifangRelease of_server = BIFANG_RELEASE_UNKNOWN;

	for (int release = 0; release < BIFANG_RELEASE_CURRENT; release++)
		if (list_member_oid(dumped_servers[release], GetForeignTable(relid)->serverid))
			of_server = release;
	return convert_table(relid, of_server, OF_DUMP) != BIFANG_RELEASE_UNKNOWN;
}

void
bifang_old_options_assume(Oid relid, BifangRelease release)
{
	convert_rules(relid, release, OF_ASSUMED_DUMP);
}
