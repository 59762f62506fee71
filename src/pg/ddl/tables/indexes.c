/*
 * pg/ddl/tables/indexes.c: see indexes.h.
 */
#include "pg/ddl/tables/indexes.h"

#include "access/htup_details.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "catalog/pg_inherits.h"
#include "commands/defrem.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "iceberg/commit/commit.h"
#include "pg/ddl/options/alter.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/names.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/amend.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/owner/witness.h"
#include "pg/table/write/partition.h"

#define OPTION "indexes"

/* ---- the option ---- */

BifangIndex *
bifang_index_in(const List *indexes, const char *name)
{
	bifang_foreach (BifangIndex, index, indexes)
		if (strcmp(index->name, name) == 0)
			return index;
	return NULL;
}

static BifangIndex *
parse_index(const char *text)
{
	const char *open = text;
	const char *close = strrchr(text, ')');
	const List *name;

	for (bool quoted = false; *open != '\0' && (quoted || *open != '('); open++)
		quoted ^= *open == '"';
	name = bifang_spelled_names(pnstrdup(text, (Size) (open - text)));
	if (list_length(name) != 1 || close == NULL || close < open)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
						errmsg("invalid index \"%s\" in option \"" OPTION "\"", text),
						errhint("Write a name and columns, as in 'by_place (country, city)'.")));
	return BIFANG_NEW(BifangIndex, linitial(name),
					  bifang_spelled_names(pnstrdup(open + 1, (Size) (close - open - 1))));
}

List *
bifang_indexes_of(Oid relid)
{
	const char *text = bifang_table_is_ours(relid) ? bifang_table_option(relid, OPTION) : NULL;
	List *indexes = NIL;

	bifang_foreach (const char, element, text != NULL ? bifang_partition_split(text) : NIL)
		indexes = lappend(indexes, parse_index(element));
	return indexes;
}

char *
bifang_indexes_text(const List *indexes)
{
	StringInfoData s;

	initStringInfo(&s);
	bifang_foreach (const BifangIndex, index, indexes)
		appendStringInfo(&s, "%s%s (%s)", s.len > 0 ? ", " : "", quote_identifier(index->name),
						 bifang_quoted_names(index->columns));
	return indexes != NIL ? s.data : NULL;
}

void
bifang_indexes_set(Oid relid, const List *indexes)
{
	bifang_set_table_option(relid, OPTION, bifang_indexes_text(indexes));
	if (bifang_create_on_ddl && bifang_layout_can_change(relid))
		bifang_indexes_apply(relid);
}

/* ---- names ---- */

List *
bifang_index_tables(Oid schema, const char *name)
{
	List *tables = bifang_key_tables(schema, name);

	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
		if (get_rel_namespace(relid) == schema &&
			bifang_index_in(bifang_indexes_of(relid), name) != NULL)
			tables = list_append_unique_oid(tables, relid);
	return tables;
}

/* A primary key's name has no columns. So many tables get one that their options are not searched.
 */
char *
bifang_index_name(Oid schema, const char *table, const List *columns, const char *label,
				  const List *others, const List *freed)
{
	const char *joined = NULL;

	bifang_foreach (const char, column, columns)
		joined = joined == NULL ? column : psprintf("%s_%s", joined, column);
	for (int n = 0;; n++)
	{
		char *name = makeObjectName(table, joined, n > 0 ? psprintf("%s%d", label, n) : label);

		if (bifang_has_text(freed, name) ||
			(!OidIsValid(get_relname_relid(name, schema)) &&
			 bifang_index_in(others, name) == NULL &&
			 (columns != NIL ? bifang_index_tables : bifang_key_tables)(schema, name) == NIL))
			return name;
	}
}

/* ---- the lake table ---- */

/* A filter can tell only of values that are equal exactly when their stored bytes are. */
int32
bifang_index_field(const BfSchema *schema, Oid relid, const char *column)
{
	HeapTuple tuple = SearchSysCacheCopyAttName(relid, column);
	Form_pg_attribute att = tuple != NULL ? (Form_pg_attribute) GETSTRUCT(tuple) : NULL;
	const int32 at = att != NULL && att->attnum > 0 ? bifang_column_field(schema, att) : -1;

	if (at < 0 || schema->fields[at].type.kind == BF_KIND_BOOL ||
		bf_type_storage(schema->fields[at].type) == BF_STORE_NESTED)
		return -1;
	return schema->fields[at].type.kind == BF_KIND_STRING &&
				   bifang_key_needs_literal(att->atttypid, att->atttypmod, att->attcollation)
			   ? -1
			   : at;
}

static const char *
write_filters(void *arg, BfArena *a, const BifangTable *t)
{
	bool *is_indexed = palloc0((Size) t->ice->schema->n_fields);
	const char *path = NULL;

	/* A guest writes no data file, so it needs no filter. */
	if (bifang_is_guest(NULL, &t->row))
		return NULL;
	bifang_foreach_oid (relid, bifang_bound_tables(&t->row))
		bifang_foreach (const BifangIndex, index, bifang_indexes_of(relid))
			bifang_foreach (const char, column, index->columns)
			{
				const int32 at = bifang_index_field(t->ice->schema, relid, column);

				if (at >= 0)
					is_indexed[at] = true;
			}
	BIFANG_CALL(bf_ice_set_indexed, a, t->ice, is_indexed, &path);
	return path;
}

void
bifang_indexes_apply(Oid relid)
{
	bifang_amend_all(relid, "ALTER FOREIGN TABLE", &(BifangAmendment){.write = write_filters});
	CommandCounterIncrement();
}

/* ---- commands ---- */

/* `rename` may be NULL. The names in `dropped` may belong to new columns by now. A column can also
 * go with its type, so a dump or a copy of the options may name one that is gone. Only the ALTER
 * that sets the option is refused for that. */
static void
follow_columns(Oid relid, const RenameStmt *rename, const List *dropped, bool is_set)
{
	List *kept = NIL;

	bifang_foreach (BifangIndex, index, bifang_indexes_of(relid))
	{
		const char *missing = NULL;

		bifang_foreach (char, column, index->columns)
			if (rename != NULL && strcmp(column, rename->subname) == 0)
				lfirst(list_nth_cell(index->columns, foreach_current_index(column))) =
					rename->newname;
			else if (get_attnum(relid, column) <= 0 ||
					 (!is_set && bifang_has_text(dropped, column)))
				missing = column;
		if (missing != NULL && is_set)
			ereport(ERROR,
					(errcode(ERRCODE_UNDEFINED_COLUMN),
					 errmsg("column \"%s\" of index \"%s\" does not exist", missing, index->name)));
		if (missing == NULL)
			kept = lappend(kept, index);
	}
	bifang_indexes_set(relid, kept);
}

void
bifang_indexes_follow(const Node *command)
{
	const RenameStmt *rename = IsA(command, RenameStmt) ? (const RenameStmt *) command : NULL;
	const bool is_set = bifang_option_in(bifang_altered_options(command), OPTION) != NULL;
	const RangeVar *name = NULL;
	List *dropped = NIL;
	Oid relid;

	if (IsA(command, CreateForeignTableStmt))
		name = ((const CreateStmt *) command)->relation;
	else if (rename != NULL && rename->renameType == OBJECT_COLUMN)
		name = rename->relation;
	bifang_foreach (const AlterTableCmd, cmd,
					IsA(command, AlterTableStmt) ? ((const AlterTableStmt *) command)->cmds : NIL)
	{
		if (is_set || cmd->subtype == AT_DropColumn || cmd->subtype == AT_AlterColumnType)
			name = ((const AlterTableStmt *) command)->relation;
		if (cmd->subtype == AT_DropColumn)
			dropped = lappend(dropped, cmd->name);
	}
	relid = name != NULL ? RangeVarGetRelid(name, NoLock, true) : InvalidOid;
	bifang_foreach_oid (member, OidIsValid(relid) ? find_all_inheritors(relid, NoLock, NULL) : NIL)
		if (bifang_indexes_of(member) != NIL ||
			(is_set && member == relid && bifang_table_is_ours(relid)))
			follow_columns(member, rename,
						   member == relid || get_rel_relispartition(member) ? dropped : NIL,
						   is_set && member == relid);
}
