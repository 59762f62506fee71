/*
 * pg/ddl/tables/layout.c: see layout.h; bifang.set_partitioning() and bifang.set_key().
 *
 * Writers are not waited for: a row gets its partition when it is committed to the lake, and an
 * index says which column it is of.
 */
#include "pg/ddl/tables/layout.h"

#include "access/xact.h"
#include "commands/defrem.h"
#include "fmgr.h"
#include "utils/builtins.h"

#include "iceberg/commit/commit.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/tables/key.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/primary_key.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/options/table_options.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/lake.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/table/write/partition.h"

PG_FUNCTION_INFO_V1(bifang_set_partitioning);
PG_FUNCTION_INFO_V1(bifang_set_key);

/* ---- from the lake table to the options ---- */

/* As an option would say it. NULL: the table has none, or no option can say it. */
typedef const char *(*Describe)(const BfIceTable *t);

static const char *
partitioning_of(const BfIceTable *t)
{
	return bifang_partition_text(t->schema,
								 bf_ice_spec(t->metadata, t->metadata->specs.default_id));
}

static const char *
key_of(const BfIceTable *t)
{
	const int32 at = bf_schema_find_id(t->schema, bf_ice_key_id(t->metadata));

	return at < 0 ? NULL : bifang_from_utf8(t->schema->fields[at].name);
}

static void
renew_option(Oid relid, const char *name, Describe describe)
{
	BifangTable t;

	CommandCounterIncrement();
	bifang_open_newest(relid, &t);
	bifang_set_table_option(relid, name, describe(t.ice));
}

void
bifang_layout_renew_options(Oid relid)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (o.partition_by != NULL)
		renew_option(relid, "partition_by", partitioning_of);
	if (o.key_column != NULL)
		renew_option(relid, "key_column", key_of);
	bifang_primary_key_renew_option(relid);
}

/* ---- the functions ---- */

static const char *
write_partitioning(void *text, BfArena *a, const BifangTable *t)
{
	const BfIceSpec *spec = bifang_partition_spec(t->ice->schema, bifang_partition_split(text));

	bifang_partition_warn(t->ice->schema, spec);
	return BIFANG_RESULT(const char *, bf_ice_set_spec, a, t->ice, spec);
}

static void
set_partitioning(Oid relid, const char *text)
{
	bifang_amend_all(relid, "bifang.set_partitioning()",
					 &(BifangAmendment){write_partitioning, NULL, pstrdup(text)});
	bifang_foreach_oid (member, bifang_tables_of(relid))
		renew_option(member, "partition_by", partitioning_of);
}

Datum
bifang_set_partitioning(PG_FUNCTION_ARGS)
{
	set_partitioning(PG_GETARG_OID(0), text_to_cstring(PG_GETARG_TEXT_PP(1)));
	PG_RETURN_VOID();
}

static const char *
write_key(void *column, BfArena *a, const BifangTable *t)
{
	const char *id =
		column != NULL ? psprintf("%d", bifang_key_named(t->ice->schema, column)) : NULL;

	return BIFANG_RESULT(const char *, bf_ice_set_property, a, t->ice, BF_ICE_KEY_FIELD_ID, id);
}

static void
set_key(Oid relid, const char *column)
{
	bifang_amend_all(relid, "bifang.set_key()",
					 &(BifangAmendment){write_key, NULL, unconstify(char *, column)});
	bifang_foreach_oid (member, bifang_tables_of(relid))
		renew_option(member, "key_column", key_of);
}

Datum
bifang_set_key(PG_FUNCTION_ARGS)
{
	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	set_key(PG_GETARG_OID(0), PG_ARGISNULL(1) ? NULL : text_to_cstring(PG_GETARG_TEXT_PP(1)));
	PG_RETURN_VOID();
}

/* ---- from the options to the lake table ---- */

typedef struct LayoutOption
{
	const char *name;
	void (*set)(Oid relid, const char *value);
	const char *what;
	const char *removal;
	void (*drop)(Oid relid); /* NULL: the lake table keeps `what`, until `removal` is called */
} LayoutOption;

static const LayoutOption layout_options[] = {
	{"partition_by", set_partitioning, "partitioning", "bifang.set_partitioning() with ''"},
	{"key_column", set_key, "key column", "bifang.set_key() with NULL"},
	{"primary_key", bifang_primary_key_alter, .drop = bifang_primary_key_forget},
};

/* NULL: the options do not mention it. */
static DefElem *
last_change(const List *options, const LayoutOption *option)
{
	DefElem *last = NULL;

	bifang_foreach_node (DefElem, other, options)
		if (strcmp(other->defname, option->name) == 0)
			last = other;
	return last;
}

bool
bifang_layout_is_among(const List *options)
{
	for (size_t i = 0; i < lengthof(layout_options); i++)
		if (last_change(options, &layout_options[i]) != NULL)
			return true;
	return false;
}

bool
bifang_shows_lake_rows(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	return bifang_table_is_ours(relid) && bifang_find_bound(relid, &o, &row) &&
		   bifang_options_show_present(&o);
}

bool
bifang_layout_can_change(Oid relid)
{
	BifangLakeTable row;
	BifangOptions o;

	return bifang_table_is_ours(relid) && bifang_find_bound(relid, &o, &row) &&
		   bifang_table_is_managed(&o);
}

void
bifang_layout_altered(Oid relid, const List *options)
{
	if (!bifang_layout_is_among(options) || !bifang_layout_can_change(relid))
		return;
	for (size_t i = 0; i < lengthof(layout_options); i++)
	{
		const LayoutOption *option = &layout_options[i];
		DefElem *change = last_change(options, option);

		if (change != NULL && change->defaction != DEFELEM_DROP)
			option->set(relid, defGetString(change));
		else if (change != NULL && option->drop != NULL)
			option->drop(relid);
		else if (change != NULL)
			ereport(NOTICE, (errmsg("the lake table keeps its %s", option->what),
							 errhint("To remove it, call %s.", option->removal)));
	}
}

static bool
is_partitioned_by(const BfIceTable *t, const char *text)
{
	const char *wanted = bifang_partition_text(
		t->schema, bifang_partition_spec(t->schema, bifang_partition_split(text)));
	const char *actual = partitioning_of(t);

	return wanted == NULL ? actual == NULL : actual != NULL && strcmp(wanted, actual) == 0;
}

void
bifang_layout_bind(const BifangOptions *o, const BifangLakeTable *row)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), row->metadata_location);

	if (o->partition_by != NULL && !is_partitioned_by(t, o->partition_by))
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
				 errmsg("lake table %s.%s exists already and is not partitioned by %s", row->ns,
						row->name, o->partition_by),
				 errhint("Drop option \"partition_by\", and call bifang.set_partitioning().")));
	if (o->key_column != NULL &&
		bifang_key_named(t->schema, o->key_column) != bf_ice_key_id(t->metadata))
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("lake table %s.%s exists already and its key is not \"%s\"", row->ns,
							   row->name, o->key_column),
						errhint("Drop option \"key_column\", and call bifang.set_key().")));
	bifang_primary_key_bind(o, row);
}
