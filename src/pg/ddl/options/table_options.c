/*
 * pg/ddl/options/table_options.c: see table_options.h.
 */
#include "pg/ddl/options/table_options.h"

#include "access/htup_details.h"
#include "access/table.h"
#include "access/xact.h"
#include "catalog/indexing.h"
#include "catalog/pg_attribute.h"
#include "catalog/pg_foreign_table.h"
#include "commands/defrem.h"
#include "foreign/fdwapi.h"
#include "foreign/foreign.h"
#include "nodes/makefuncs.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/rel.h"
#include "utils/syscache.h"

#include "base/same_text.h"
#include "pg/catalog/option/options.h"
#include "pg/server/encoding.h"
#include "pg/server/lists.h"

DefElem *
bifang_option_in(const List *options, const char *name)
{
	bifang_foreach_node (DefElem, option, options)
		if (strcmp(option->defname, name) == 0)
			return option;
	return NULL;
}

const char *
bifang_option_given(const List *options, const char *name)
{
	bifang_foreach_node (DefElem, option, options)
		if (option->defaction != DEFELEM_DROP && strcmp(option->defname, name) == 0)
			return defGetString(option);
	return NULL;
}

const char *
bifang_table_option(Oid relid, const char *name)
{
	return bifang_option_given(GetForeignTable(relid)->options, name);
}

char *
bifang_quoted_names(const List *names)
{
	StringInfoData s;

	initStringInfo(&s);
	bifang_foreach (const char, name, names)
		appendStringInfo(&s, "%s%s", s.len > 0 ? ", " : "", quote_identifier(name));
	return s.data;
}

char *
bifang_written_columns(Oid relid)
{
	Relation rel = table_open(relid, NoLock);
	List *names = NIL;

	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), i);
		BifangColumnOptions options;

		if (att->attisdropped || att->attgenerated != '\0')
			continue;
		bifang_column_options_get(relid, att->attnum, &options);
		if (options.meta == BF_FACT_NONE)
			names = lappend(names, pstrdup(NameStr(att->attname)));
	}
	table_close(rel, NoLock);
	return bifang_quoted_names(names);
}

DefElem *
bifang_option_change(const char *name, const char *value)
{
	return makeDefElemExtended(NULL, pstrdup(name),
							   value == NULL ? NULL : (Node *) makeString(pstrdup(value)),
							   value == NULL ? DEFELEM_DROP : DEFELEM_ADD, -1);
}

static Oid
wrapper_validator(Oid relid)
{
	ForeignServer *server = GetForeignServer(GetForeignServerIdByRelId(relid));

	return GetForeignDataWrapper(server->fdwid)->fdwvalidator;
}

/* Into the options of a catalog's row: `old` are those that it has, `at` is their column. */
static void
add_options(Oid catalog, Oid relid, HeapTuple tuple, Datum old, int at, List *options,
			Oid validator)
{
	Relation rel = table_open(catalog, RowExclusiveLock);
	Datum value = transformGenericOptions(catalog, old, options, validator);
	bool is_null = DatumGetPointer(value) == NULL;

	tuple = heap_modify_tuple_by_cols(tuple, RelationGetDescr(rel), 1, &at, &value, &is_null);
	CatalogTupleUpdate(rel, &tuple->t_self, tuple);
	CacheInvalidateRelcacheByRelid(relid);
	table_close(rel, RowExclusiveLock);
}

static void
alter_table_options(Oid relid, List *options, Oid validator)
{
	HeapTuple tuple = SearchSysCacheCopy1(FOREIGNTABLEREL, ObjectIdGetDatum(relid));
	bool is_null;
	Datum old;

	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for foreign table %u", relid);
	old = SysCacheGetAttr(FOREIGNTABLEREL, tuple, Anum_pg_foreign_table_ftoptions, &is_null);
	add_options(ForeignTableRelationId, relid, tuple, is_null ? PointerGetDatum(NULL) : old,
				Anum_pg_foreign_table_ftoptions, options, validator);
}

void
bifang_alter_table_options(Oid relid, List *options)
{
	alter_table_options(relid, options, wrapper_validator(relid));
}

void
bifang_set_read_only(Oid relid, bool read_only)
{
	const char *value = read_only ? "true" : NULL;

	if (bf_same_text(bifang_table_option(relid, "read_only"), value))
		return;
	alter_table_options(relid, list_make1(bifang_option_setting(relid, "read_only", value)),
						InvalidOid);
	CommandCounterIncrement();
}

void
bifang_add_column_option(Oid relid, AttrNumber attnum, const char *name, const char *value)
{
	HeapTuple tuple = SearchSysCacheCopyAttNum(relid, attnum);
	bool is_null;
	Datum old;

	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for attribute %d of relation %u", attnum, relid);
	old = SysCacheGetAttr(ATTNUM, tuple, Anum_pg_attribute_attfdwoptions, &is_null);
	add_options(AttributeRelationId, relid, tuple, is_null ? PointerGetDatum(NULL) : old,
				Anum_pg_attribute_attfdwoptions, list_make1(bifang_option_change(name, value)),
				wrapper_validator(relid));
}

DefElem *
bifang_option_setting(Oid relid, const char *name, const char *value)
{
	DefElem *change = bifang_option_change(name, value);

	if (value != NULL && bifang_table_option(relid, name) != NULL)
		change->defaction = DEFELEM_SET;
	return change;
}

void
bifang_set_table_option(Oid relid, const char *name, const char *value)
{
	const char *old = bifang_table_option(relid, name);

	if (old == NULL ? value == NULL : value != NULL && strcmp(old, value) == 0)
		return;
	bifang_alter_table_options(relid, list_make1(bifang_option_setting(relid, name, value)));
	CommandCounterIncrement();
}

void
bifang_bind_options(Oid relid, const char *ns, const char *table)
{
	bifang_alter_table_options(relid, list_make2(bifang_option_setting(relid, "namespace", ns),
												 bifang_option_setting(relid, "table", table)));
	CommandCounterIncrement();
}
