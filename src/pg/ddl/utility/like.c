/*
 * pg/ddl/utility/like.c: the clause LIKE, where the new table or its source is a lake table.
 *
 * The source's definition is written as SQL and parsed again, so its column numbers do not matter.
 */
#include "pg/ddl/utility/internal.h"

#include "access/genam.h"
#include "access/relation.h"
#include "catalog/namespace.h"
#include "catalog/objectaddress.h"
#include "commands/comment.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "catalogs/system/definitions.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/catalog/option/options.h"

/* The options of a lake table that a copy gets, and with which part of the source. */
static const struct
{
	char *name;
	bits32 part;
} copied_options[] = {{"partition_by", CREATE_TABLE_LIKE_STORAGE},
					  {"key_column", CREATE_TABLE_LIKE_INDEXES},
					  {"on_conflict", CREATE_TABLE_LIKE_INDEXES}};

static const char *
includes(const TableLikeClause *like, bits32 what)
{
	return (like->options & what) != 0 ? "true" : "false";
}

/* With a fixed search_path, every name in the text has its schema. */
static List *
elements_of(const TableLikeClause *like, Oid relid)
{
	const int level = bifang_utility_exact_constants();
	BifangSpiRows rows;
	const char *text;

	bifang_capture_set("search_path", "pg_catalog, pg_temp");
	rows = bifang_spi(psprintf(
		BF_DEFINITION_ELEMENTS, relid, includes(like, CREATE_TABLE_LIKE_DEFAULTS),
		includes(like, CREATE_TABLE_LIKE_GENERATED), includes(like, CREATE_TABLE_LIKE_IDENTITY),
		includes(like, CREATE_TABLE_LIKE_CONSTRAINTS)));
	text = bifang_spi_text(&rows, 0, 1);
	AtEOXact_GUC(true, level);
	return castNode(CreateStmt,
					bifang_utility_parse(psprintf("CREATE TABLE t (%s)", text != NULL ? text : "")))
		->tableElts;
}

static List *
comments_of(Relation source, const RangeVar *table)
{
	List *comments = NIL;

	for (int i = 0; i < RelationGetNumberOfAttributes(source); i++)
	{
		CommentStmt *c = makeNode(CommentStmt);

		c->objtype = OBJECT_COLUMN;
		c->comment = GetComment(RelationGetRelid(source), RelationRelationId, i + 1);
		c->object = (Node *) list_make3(
			makeString(get_namespace_name(RangeVarGetCreationNamespace(table))),
			makeString(table->relname),
			makeString(pstrdup(NameStr(TupleDescAttr(RelationGetDescr(source), i)->attname))));
		if (c->comment != NULL)
			comments = lappend(comments, c);
	}
	return comments;
}

static Relation
open_source(const TableLikeClause *like)
{
	Relation source = relation_openrv(like->relation, AccessShareLock);
	const char kind = source->rd_rel->relkind;

	if (kind == RELKIND_INDEX || kind == RELKIND_PARTITIONED_INDEX || kind == RELKIND_SEQUENCE ||
		kind == RELKIND_TOASTVALUE)
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("relation \"%s\" is invalid in LIKE clause",
							   RelationGetRelationName(source))));
	if (kind != RELKIND_COMPOSITE_TYPE &&
		pg_class_aclcheck(RelationGetRelid(source), GetUserId(), ACL_SELECT) != ACLCHECK_OK)
		aclcheck_error(ACLCHECK_NO_PRIV, get_relkind_objtype(kind),
					   RelationGetRelationName(source));
	return source;
}

/* ---- keys ---- */

static void
warn_of_index(Relation source, const char *what)
{
	ereport(WARNING, (errmsg("%s of \"%s\" is not copied", what, RelationGetRelationName(source)),
					  errdetail("The new table will accept rows that it forbids.")));
}

/* Returns the columns of the primary key, as String, if the new table can take it. Warns of each
 * other index that forbids rows. */
static List *
key_of(const TableLikeClause *like, Relation source, bool takes_key)
{
	const Oid relid = RelationGetRelid(source);
	List *key = NIL;
	ListCell *lc;

	if ((like->options & CREATE_TABLE_LIKE_INDEXES) == 0)
		return NIL;
	if (bifang_table_is_ours(relid))
		key = bifang_utility_key_columns(relid);
	if (key != NIL && !takes_key)
		warn_of_index(source, "the primary key");
	foreach (lc, RelationGetIndexList(source))
	{
		Relation index = index_open(lfirst_oid(lc), AccessShareLock);
		const FormData_pg_index *is = index->rd_index;

		if (takes_key && is->indisprimary && is->indimmediate && !is->indisexclusion)
			for (int i = 0; i < is->indnkeyatts; i++)
				key = lappend(key, makeString(get_attname(relid, is->indkey.values[i], false)));
		else if (is->indisunique || is->indisexclusion)
			warn_of_index(source, psprintf("index \"%s\"", RelationGetRelationName(index)));
		index_close(index, AccessShareLock);
	}
	return takes_key ? key : NIL;
}

/* The elements that declare it. */
static List *
constraint_of(const List *key)
{
	return key == NIL ? NIL
					  : castNode(CreateStmt,
								 bifang_utility_parse(psprintf("CREATE TABLE t (PRIMARY KEY (%s))",
															   bifang_utility_names(key))))
							->tableElts;
}

static bool
has_key(const List *elements)
{
	ListCell *lc;

	foreach (lc, elements)
		if (IsA(lfirst(lc), ColumnDef) ? has_key(lfirst_node(ColumnDef, lc)->constraints)
									   : IsA(lfirst(lc), Constraint) &&
											 lfirst_node(Constraint, lc)->contype == CONSTR_PRIMARY)
			return true;
	return false;
}

/* ---- the statement ---- */

/* The statement's own options come first. */
static void
copy_options(const TableLikeClause *like, Oid source, CreateForeignTableStmt *stmt)
{
	for (int i = 0; i < (int) lengthof(copied_options); i++)
	{
		char *name = copied_options[i].name;
		const char *value = bifang_table_option(source, name);

		if (value != NULL && (like->options & copied_options[i].part) != 0 &&
			bifang_option_in(stmt->options, name) == NULL)
			stmt->options =
				lappend(stmt->options, makeDefElem(name, (Node *) makeString(pstrdup(value)), -1));
	}
}

static void
copy_lake_types(Oid source, List *elements)
{
	ListCell *lc;

	foreach (lc, elements)
	{
		ColumnDef *column = lfirst(lc);
		DefElem *option;

		if (!IsA(column, ColumnDef))
			continue;
		option = bifang_option_in(
			GetForeignColumnOptions(source, get_attnum(source, column->colname)), "lake_type");
		if (option != NULL)
			column->fdwoptions = list_make1(option);
	}
}

/* CREATE FOREIGN TABLE may name files, or a lake table that exists with another layout. */
List *
bifang_utility_expand_like(CreateForeignTableStmt *stmt)
{
	const bool is_new = bifang_option_in(stmt->options, "managed") != NULL;
	const bool has_own_key =
		has_key(stmt->base.tableElts) || bifang_option_in(stmt->options, "primary_key") != NULL;
	List *elements = NIL;
	List *comments = NIL;
	ListCell *lc;

	foreach (lc, stmt->base.tableElts)
	{
		const TableLikeClause *like = lfirst(lc);
		Relation source = IsA(like, TableLikeClause) ? open_source(like) : NULL;
		List *own;

		if (source == NULL)
		{
			elements = lappend(elements, lfirst(lc));
			continue;
		}
		own = elements_of(like, RelationGetRelid(source));
		if (is_new && bifang_table_is_ours(RelationGetRelid(source)) &&
			(like->options & CREATE_TABLE_LIKE_STORAGE) != 0)
			copy_lake_types(RelationGetRelid(source), own);
		elements = list_concat(elements, own);
		elements = list_concat(elements, constraint_of(key_of(like, source, !has_own_key)));
		if (is_new && bifang_table_is_ours(RelationGetRelid(source)))
			copy_options(like, RelationGetRelid(source), stmt);
		if ((like->options & CREATE_TABLE_LIKE_COMMENTS) != 0)
			comments = list_concat(comments, comments_of(source, stmt->base.relation));
		relation_close(source, NoLock);
	}
	stmt->base.tableElts = elements;
	return comments;
}

void
bifang_utility_warn_of_like(const CreateStmt *stmt)
{
	ListCell *lc;

	foreach (lc, stmt->tableElts)
		if (IsA(lfirst(lc), TableLikeClause))
		{
			Relation source = open_source(lfirst(lc));

			(void) key_of(lfirst(lc), source, false);
			relation_close(source, NoLock);
		}
}

/* A partitioned table with a key could have no lake partitions. */
bool
bifang_utility_like_lake(CreateStmt *stmt)
{
	const bool takes_key = stmt->partspec == NULL && !has_key(stmt->tableElts);
	List *keys = NIL;
	ListCell *lc;

	foreach (lc, stmt->tableElts)
	{
		const TableLikeClause *like = lfirst(lc);

		if (IsA(like, TableLikeClause) && OidIsValid(bifang_utility_table(like->relation)))
		{
			Relation source = open_source(like);

			keys = list_concat(keys, constraint_of(key_of(like, source, takes_key)));
			relation_close(source, NoLock);
		}
	}
	stmt->tableElts = list_concat(stmt->tableElts, keys);
	return keys != NIL;
}
