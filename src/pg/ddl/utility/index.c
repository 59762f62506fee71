/*
 * pg/ddl/utility/index.c: statements about the indexes of lake tables.
 *
 * An index is an element of the option "indexes" (tables/indexes.h). A unique one is the
 * table's key instead (tables/key_name.h). PostgreSQL is passed an ALTER FOREIGN TABLE, which has
 * no command unless it concerns the key, and so keeps neither readers nor writers waiting.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "commands/defrem.h"
#include "commands/tablecmds.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "parser/parse_utilcmd.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/ddl/columns/noted.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/indexes.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/probe.h"
#include "pg/ddl/tables/restore.h"
#include "pg/maintain/lake.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"

/* Checks that the user owns the table, and keeps other changes of its indexes out. A transaction
 * that has flushed may yet want the relation's lock, as for ANALYZE, so it is waited for first. */
static AlterTableStmt *
begin_change(Oid relid, LOCKMODE lock)
{
	AlterTableStmt *alter =
		BIFANG_NEW(AlterTableStmt, T_AlterTableStmt, .objtype = OBJECT_FOREIGN_TABLE);
	BifangLakeTable row;
	BifangOptions o;

	PreventCommandIfReadOnly("ALTER FOREIGN TABLE");
	if (lock != AccessExclusiveLock && bifang_find_bound(relid, &o, &row))
	{
		bifang_table_check_owner(relid);
		(void) bifang_lock_table(row.id, BIFANG_TABLE_MAINTAIN);
		bifang_unlock_table(row.id, BIFANG_TABLE_MAINTAIN);
	}
	alter->relation =
		makeRangeVar(get_namespace_name(get_rel_namespace(relid)), get_rel_name(relid), -1);
	if (alter->relation->relname == NULL || AlterTableLookupRelation(alter, lock) != relid)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("the index's table was replaced meanwhile")));
	if (lock != AccessExclusiveLock && bifang_layout_can_change(relid))
		(void) bifang_table_begin_work(relid, "ALTER FOREIGN TABLE");
	return alter;
}

static bool
is_taken(Oid relid, const char *name)
{
	return OidIsValid(get_relname_relid(name, get_rel_namespace(relid))) ||
		   bifang_index_tables(get_rel_namespace(relid), name) != NIL;
}

/* ---- CREATE INDEX ---- */

typedef struct NewIndex
{
	Oid relid;
	BifangIndex *index; /* NULL: it exists */
	bool is_unique;
	List *required; /* String: the columns that become NOT NULL */
} NewIndex;

static void
tell_effect(const NewIndex *n)
{
	const char *table = quote_literal_cstr(bifang_relation_text(n->relid));
	List *filtered = NIL;
	BifangTable t;

	bifang_open_newest(n->relid, &t);
	bifang_foreach (char, column, n->index->columns)
		if (bifang_index_field(t.ice->schema, n->relid, column) >= 0)
			filtered = lappend(filtered, column);
	if (n->is_unique)
		ereport(NOTICE, (errmsg("index \"%s\" becomes the primary key of \"%s\"", n->index->name,
								get_rel_name(n->relid)),
						 n->required != NIL
							 ? errdetail("A primary key allows no NULLs, so (%s) becomes NOT NULL.",
										 bifang_utility_names(n->required))
							 : 0));
	else if (filtered == NIL || !bifang_create_on_ddl)
		ereport(
			NOTICE,
			(errmsg("index \"%s\" has no effect on a lake table", n->index->name),
			 errdetail("Bloom filters need a column of numbers, times, text, bytes or UUIDs.")));
	else
		ereport(NOTICE,
				(errmsg("index \"%s\" gives new files Bloom filters on (%s)", n->index->name,
						bifang_quoted_names(filtered)),
				 errhint("They serve = and IN. For existing files, call bifang.optimize(%s, "
						 "rewrite => 'all'). For ranges, call bifang.set_sort_order().",
						 table)));
}

static void
add_index(const BifangUtility *u, Node *stmt, void *arg)
{
	const NewIndex *n = arg;

	if (n->index == NULL)
		return;
	if (!n->is_unique)
		bifang_indexes_set(n->relid, lappend(bifang_indexes_of(n->relid), n->index));
	tell_effect(n);
}

/* Returns the plain columns, and in *parts what a default name has of each element. */
static List *
columns_of(const IndexStmt *index, Oid relid, List **parts)
{
	const Oid method = get_index_am_oid(index->accessMethod, false);
	List *columns = NIL;

	bifang_foreach_node (IndexElem, e,
						 list_concat_copy(index->indexParams, index->indexIncludingParams))
	{
		const Var *var = e->expr != NULL && IsA(e->expr, Var) ? (Var *) e->expr : NULL;
		char *name =
			var != NULL && var->varattno != 0 ? get_attname(relid, var->varattno, false) : e->name;
		const AttrNumber attnum = (AttrNumber) (name != NULL ? get_attnum(relid, name) : 0);

		if (name != NULL && attnum <= 0)
			ereport(ERROR,
					(errcode(attnum < 0 ? ERRCODE_FEATURE_NOT_SUPPORTED : ERRCODE_UNDEFINED_COLUMN),
					 errmsg("column \"%s\" does not exist", name)));
		*parts = lappend(*parts, name != NULL			   ? name
								 : e->indexcolname != NULL ? e->indexcolname
														   : "expr");
		if (name == NULL || foreach_current_index(e) >= list_length(index->indexParams))
			continue;
		(void) ResolveOpClass(e->opclass, get_atttype(relid, attnum), index->accessMethod, method);
		columns = lappend(columns, name);
	}
	return columns;
}

/* A collation or an operator class may make other values equal than the key does. */
static List *
key_of(const IndexStmt *index, const BifangIndex *as)
{
	const char *sql = psprintf("ALTER TABLE t ADD CONSTRAINT %s UNIQUE (%s)",
							   quote_identifier(as->name), bifang_quoted_names(as->columns));
	bool is_plain =
		index->whereClause == NULL && list_length(as->columns) == list_length(index->indexParams);

	bifang_foreach_node (IndexElem, e, index->indexParams)
		is_plain &= e->collation == NIL && e->opclass == NIL;
	if (!is_plain)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("a unique index of a lake table can only be a list of columns"),
						errhint(BIFANG_UNIQUE_HINT)));
	return castNode(AlterTableStmt, bifang_utility_parse(sql))->cmds;
}

/* Returns the columns that a unique index makes NOT NULL. CREATE TABLE AS cannot declare that,
 * and dbt follows it with the index in the same transaction. An older table or a partition may have
 * writers that send NULLs, so its columns stay as they are. */
static List *
columns_to_require(Oid relid, const List *columns)
{
	Relation rel = table_open(relid, NoLock);
	const bool may_have_writers =
		rel->rd_createSubid == InvalidSubTransactionId || rel->rd_rel->relispartition;
	List *names = NIL;

	table_close(rel, NoLock);
	if (may_have_writers)
		return NIL;
	bifang_foreach (char, column, columns)
		names = lappend(names, makeString(column));
	return list_difference(names, bifang_utility_not_null(relid));
}

bool
bifang_utility_index(const BifangUtility *u, Node *stmt)
{
	IndexStmt *index = (IndexStmt *) stmt;
	NewIndex n = {bifang_utility_table(index->relation), NULL, index->unique, NIL};
	AlterTableStmt *alter;
	List *columns;
	List *parts = NIL;

	bifang_relation_check_writer(n.relid, "create an index on");
	if (!OidIsValid(n.relid) || !bifang_columns_reach_lake(n.relid))
		return false;
	if (index->concurrent)
		PreventInTransactionBlock(u->context == PROCESS_UTILITY_TOPLEVEL,
								  "CREATE INDEX CONCURRENTLY");
	alter = begin_change(n.relid, index->unique ? AccessExclusiveLock : ShareUpdateExclusiveLock);
	bifang_restore_end(n.relid);
	index = transformIndexStmt(n.relid, index, u->text);
	columns = columns_of(index, n.relid, &parts);
	if (index->idxname == NULL)
		index->idxname = bifang_index_name(get_rel_namespace(n.relid), get_rel_name(n.relid), parts,
										   "idx", NIL, NIL);
	if (!is_taken(n.relid, index->idxname))
		n.index = BIFANG_NEW(BifangIndex, index->idxname, columns);
	else
		ereport(index->if_not_exists ? NOTICE : ERROR,
				(errcode(ERRCODE_DUPLICATE_TABLE),
				 errmsg("relation \"%s\" already exists%s", index->idxname,
						index->if_not_exists ? ", skipping" : "")));
	if (n.index != NULL && index->unique)
	{
		n.required = columns_to_require(n.relid, columns);
		alter->cmds = list_concat(bifang_utility_require(n.required), key_of(index, n.index));
	}
	bifang_utility_alter_lake(u, alter, n.relid, (BifangDdlSteps){.finish = add_index, .arg = &n});
	return true;
}

/* ---- DROP INDEX and ALTER INDEX ---- */

/* InvalidOid: the name is that of a relation, or of nothing. */
static Oid
table_of(const RangeVar *name)
{
	bifang_foreach_oid (schema,
						name->schemaname != NULL
							? list_make1_oid(LookupExplicitNamespace(name->schemaname, true))
							: fetch_search_path(true))
	{
		const List *tables;

		if (OidIsValid(get_relname_relid(name->relname, schema)))
			break;
		tables = bifang_index_tables(schema, name->relname);
		if (list_length(tables) > 1)
			ereport(
				ERROR,
				(errcode(ERRCODE_AMBIGUOUS_ALIAS),
				 errmsg("several lake tables have an index \"%s\"", name->relname),
				 errhint(
					 "Write ALTER TABLE with DROP CONSTRAINT, or change the option \"indexes\".")));
		if (tables != NIL)
			return linitial_oid(tables);
	}
	return InvalidOid;
}

/* PostgreSQL changes a constraint under that lock. */
static LOCKMODE
lock_for(Oid relid, const RangeVar *name)
{
	return bifang_has_text(bifang_key_names(relid), name->relname) ? AccessExclusiveLock
																   : ShareUpdateExclusiveLock;
}

/* Gives the index a new name, or with NULL drops it. It may have gone during the wait for a lock.
 */
static void
change_index(const RangeVar *name, char *new_name, bool missing_ok)
{
	const Oid relid = table_of(name);
	const bool is_key = bifang_has_text(bifang_key_names(relid), name->relname);
	List *indexes;
	BifangIndex *index;

	if (OidIsValid(relid))
		(void) begin_change(relid, lock_for(relid, name));
	indexes = bifang_indexes_of(relid);
	index = bifang_index_in(indexes, name->relname);
	if (is_key ? !bifang_has_text(bifang_key_names(relid), name->relname) : index == NULL)
	{
		ereport(missing_ok ? NOTICE : ERROR,
				(errcode(ERRCODE_UNDEFINED_OBJECT),
				 errmsg("index \"%s\" does not exist", name->relname)));
		return;
	}
	if (new_name == NULL && is_key && bifang_key_is_primary(relid))
		ereport(ERROR, (errcode(ERRCODE_DEPENDENT_OBJECTS_STILL_EXIST),
						errmsg("cannot drop index \"%s\", which is the primary key of \"%s\"",
							   name->relname, get_rel_name(relid)),
						errhint("Write ALTER TABLE ... DROP CONSTRAINT.")));
	if (new_name != NULL && is_taken(relid, new_name))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("relation \"%s\" already exists", new_name)));
	if (is_key)
		(void) bifang_capture_execute(
			psprintf(new_name != NULL ? "ALTER TABLE %s RENAME CONSTRAINT %s TO %s"
									  : "ALTER TABLE %s DROP CONSTRAINT %s%s",
					 bifang_qualified_name(relid), quote_identifier(name->relname),
					 new_name != NULL ? quote_identifier(new_name) : ""));
	else
	{
		index->name = new_name;
		bifang_indexes_set(relid, new_name != NULL ? indexes : list_delete_ptr(indexes, index));
	}
}

static void
drop_indexes(const BifangUtility *u, Node *stmt, void *names)
{
	bifang_foreach (List, name, (List *) names)
		change_index(makeRangeVarFromNameList(name), NULL, ((const DropStmt *) stmt)->missing_ok);
}

bool
bifang_utility_drop_indexes(const BifangUtility *u, DropStmt *drop)
{
	List *ours = NIL;

	bifang_foreach (List, name, drop->objects)
		if (OidIsValid(table_of(makeRangeVarFromNameList(name))))
			ours = list_append_unique(ours, name);
	if (ours == NIL || (drop->concurrent && list_length(drop->objects) > 1))
		return false;
	if (drop->concurrent)
		PreventInTransactionBlock(u->context == PROCESS_UTILITY_TOPLEVEL,
								  "DROP INDEX CONCURRENTLY");
	drop->objects = list_difference(drop->objects, ours);
	drop->concurrent = false;
	bifang_utility_pass_with_steps(u, drop, (BifangDdlSteps){.start = drop_indexes, .arg = ours});
	return true;
}

static void
rename_index(const BifangUtility *u, Node *stmt, void *arg)
{
	const RenameStmt *rename = arg;

	change_index(rename->relation, rename->newname, rename->missing_ok);
}

bool
bifang_utility_rename_index(const BifangUtility *u, Node *stmt)
{
	RenameStmt *rename = (RenameStmt *) stmt;
	const Oid relid = rename->renameType == OBJECT_INDEX ? table_of(rename->relation) : InvalidOid;

	if (OidIsValid(relid))
		bifang_utility_pass_with_steps(u, begin_change(relid, lock_for(relid, rename->relation)),
									   (BifangDdlSteps){.start = rename_index, .arg = rename});
	return OidIsValid(relid);
}

/* ---- statements without an effect ---- */

/* NULL: the statement concerns no index. */
static const RangeVar *
index_of(const Node *stmt)
{
	const AlterTableStmt *alter = (const AlterTableStmt *) stmt;
	const AlterTableCmd *cmd;

	if (IsA(stmt, ReindexStmt))
		return ((const ReindexStmt *) stmt)->kind == REINDEX_OBJECT_INDEX
				   ? ((const ReindexStmt *) stmt)->relation
				   : NULL;
	if (IsA(stmt, CommentStmt))
		return makeRangeVarFromNameList((List *) ((const CommentStmt *) stmt)->object);
	cmd = linitial(alter->cmds);
	return cmd->subtype == AT_AttachPartition ? ((PartitionCmd *) cmd->def)->name : alter->relation;
}

/* Scripts send REINDEX TABLE to every table of pg_tables. */
static bool
ignore_reindex_table(const RangeVar *name)
{
	const Oid relid = bifang_utility_table(name);

	if (!OidIsValid(relid))
		return false;
	ereport(NOTICE,
			(errmsg("REINDEX has no effect on foreign table \"%s\"", name->relname),
			 errhint("bifang.reindex() rebuilds the index of a lake table's primary key.")));
	return true;
}

bool
bifang_utility_ignore_index(const BifangUtility *u, Node *stmt)
{
	const RangeVar *name = index_of(stmt);
	const Oid relid = name != NULL ? table_of(name) : InvalidOid;

	if (IsA(stmt, ReindexStmt) && ((ReindexStmt *) stmt)->kind == REINDEX_OBJECT_TABLE)
		return ignore_reindex_table(((ReindexStmt *) stmt)->relation);
	if (!OidIsValid(relid))
		return false;
	bifang_utility_pass_with_steps(u, begin_change(relid, ShareUpdateExclusiveLock),
								   (BifangDdlSteps){0});
	ereport(NOTICE, (errmsg("%s has no effect on index \"%s\" of a lake table",
							CreateCommandName(stmt), name->relname)));
	return true;
}
