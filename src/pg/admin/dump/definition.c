/*
 * pg/admin/dump/definition.c: the parameters of a dump's CREATE TABLE (pg/ddl/tables/dumped.h).
 */
#include "pg/admin/dump/internal.h"

#include "access/table.h"
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/empty_copy.h"
#include "pg/catalog/key/key.h"
#include "pg/catalog/point.h"
#include "pg/catalog/rows/release.h"
#include "pg/catalog/tables/bound.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/convert/in.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/dumped.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Definition
{
	Oid relid;
	const BifangDumpedLake *lake;
	TupleDesc desc;
	List *options; /* DefElem *, of the foreign table */
	List *own;	   /* DefElem *: the parameters that are no options */
	bool is_past;  /* it shows an earlier state of the lake table */
	bool exists;   /* that state does */
	const BfIceTable *table;
} Definition;

/* A NULL value only removes the option. */
static void
set_option(Definition *d, const char *name, const char *value)
{
	d->options = list_delete_ptr(d->options, bifang_option_in(d->options, name));
	if (value != NULL)
		d->options = lappend(d->options, bifang_option_change(name, value));
}

static void
add_parameter(Definition *d, const char *name, const char *value)
{
	d->own = lappend(d->own, bifang_option_change(name, value));
}

/* ---- from the lake table ---- */

static void
open_lake_table(void *arg)
{
	Definition *d = arg;
	BifangPoint point;
	BifangOptions o;

	bifang_options_get(d->relid, &o);
	d->exists = bifang_point_try_open(CurrentMemoryContext, &o, GetActiveSnapshot(), &point);
	d->table = d->exists ? point.table : NULL;
}

static void
check_writable(void *arg)
{
	const Definition *d = arg;

	for (int i = 0; i < d->desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(d->desc, i);
		const int32 place = bifang_column_field(d->table->schema, att);
		BifangColumnOptions column;
		BifangColumnIn in = {0};

		if (att->attisdropped)
			continue;
		bifang_column_options_get(d->relid, att->attnum, &column);
		if (place >= 0)
			bifang_in_prepare(&in, &d->table->schema->fields[place], att,
							  column.lake_type == BF_LAKE_TYPE_LITERAL);
		else if (column.meta == BF_FACT_NONE)
			elog(ERROR, "column has no field");
	}
}

/* If the columns cannot be written into the present fields, the restore makes fields that fit. */
static void
define_lake_table(void *arg)
{
	Definition *d = arg;
	BfArena *a = bifang_arena(CurrentMemoryContext, "definition", BIFANG_ARENA_MAX_METADATA);
	BifangKey key;

	if (bifang_option_in(d->options, "primary_key") == NULL &&
		bifang_key_find(d->lake->row.id, GetActiveSnapshot(), &key))
		set_option(d, "primary_key", bifang_key_text(&key.is, d->table->schema));
	if (bifang_attempt(check_writable, d) == NULL)
		add_parameter(d, BIFANG_DUMPED_ICEBERG,
					  BIFANG_RESULT(const char *, bf_ice_definition, a, d->table->metadata));
}

static void
name_catalog(Definition *d, const BifangOptions *o)
{
	const char *catalog = d->lake->row.catalog;
	const Oid owner = bifang_catalog_server(catalog);

	if (!OidIsValid(owner) || (owner == o->serverid && strcmp(catalog, o->catalog_name) == 0))
		return;
	add_parameter(d, BIFANG_DUMPED_CATALOG, catalog);
	add_parameter(d, BIFANG_DUMPED_CATALOG_SERVER, GetForeignServer(owner)->servername);
}

/* A dump has no history, so an earlier state becomes a read-only table with its own rows. */
static void
detach_past(Definition *d)
{
	static const char *const dropped[] = {"as_of_snapshot", "as_of_timestamp", "ref",
										  "primary_key",	"partition_by",	   "key_column",
										  "retention",		"retention_column"};

	for (size_t i = 0; i < lengthof(dropped); i++)
		set_option(d, dropped[i], NULL);
	set_option(d, "table", psprintf("%s_%u", d->lake->row.name, d->relid));
	set_option(d, "read_only", "true");
	set_option(d, "managed", "true");
}

/* ---- the text ---- */

static List *
with_option(List *texts, char *column, DefElem *option)
{
	return list_concat(texts, list_make3(column, option->defname, defGetString(option)));
}

/* pg_dump may leave a value unquoted, and the server cuts such a word as it would a name. */
static char *
text_of(Definition *d)
{
	List *parameters = NIL;
	List *others = NIL;

	bifang_foreach (DefElem, option, d->options)
		if (strlen(defGetString(option)) < NAMEDATALEN)
			parameters =
				lappend(parameters, psprintf("%s=%s", option->defname, defGetString(option)));
		else
			others = with_option(others, "", option);
	for (int i = 0; i < d->desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(d->desc, i);

		bifang_foreach (DefElem, option,
						att->attisdropped ? NIL : GetForeignColumnOptions(d->relid, att->attnum))
			others = with_option(others, NameStr(att->attname), option);
	}
	if (others != NIL)
		add_parameter(d, BIFANG_DUMPED_OPTIONS, bifang_dump_array(others));
	bifang_foreach (DefElem, option, d->own)
		parameters = lappend(parameters, psprintf("%s=%s", option->defname, defGetString(option)));
	return bifang_dump_array(parameters);
}

/* Returns the lake table if the dump has its rows, and the foreign table may read them. */
static const BifangDumpedLake *
lake_table_of(Oid relid, const List *survey, BifangOptions *o)
{
	BifangLakeTable row;

	if (!bifang_binding_options(relid, o))
		return NULL;
	bifang_foreach (const BifangDumpedLake, t, survey)
		if (t->writer == relid)
			return t->has_rows || t->has_both ? t : NULL;
	if (!bifang_options_built_in(o) || bifang_options_show_present(o) || o->changes_since != NULL ||
		!bifang_find_named(o, &row) || !bifang_may_read_lake(o, &row))
		return NULL;
	bifang_foreach (const BifangDumpedLake, t, survey)
		if (t->row.id == row.id && t->has_rows)
			return t;
	return NULL;
}

/* The table is not kept locked, because its lock tells that pg_dump wants it. A role that cannot
 * read it cannot dump it either, and learns nothing of its lake table. */
char *
bifang_dump_definition(Oid relid, const List *survey, ErrorData **error)
{
	BifangOptions o;
	Definition d = {relid, lake_table_of(relid, survey, &o)};
	Relation rel = d.lake != NULL ? try_table_open(relid, AccessShareLock) : NULL;

	*error = NULL;
	if (rel == NULL)
		return NULL;
	d.desc = CreateTupleDescCopy(RelationGetDescr(rel));
	d.options = GetForeignTable(relid)->options;
	d.is_past = d.lake->writer != relid;
	add_parameter(&d, "server", GetForeignServer(o.serverid)->servername);
	add_parameter(&d, BIFANG_DUMPED_VERSION, BIFANG_VERSION);
	if (bifang_option_in(d.options, "managed") == NULL)
		set_option(&d, "managed", "false");
	if (d.lake->has_rows && pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK)
	{
		name_catalog(&d, &o);
		*error = bifang_attempt(open_lake_table, &d);
	}
	if (d.is_past)
		detach_past(&d);
	else if (d.table != NULL)
		*error = bifang_attempt(define_lake_table, &d);
	table_close(rel, AccessShareLock);
	/* An earlier state that nobody can read has nothing to lose. */
	if (d.is_past && !d.exists && (*error == NULL || !bifang_error_may_pass(*error)))
		return NULL;
	return text_of(&d);
}
