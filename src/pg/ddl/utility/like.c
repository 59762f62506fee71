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
#include "commands/defrem.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/copy.h"
#include "pg/ddl/tables/indexes.h"
#include "pg/ddl/tables/key_name.h"
#include "pg/ddl/tables/layout.h"
#include "pg/ddl/tables/probe.h"
#include "pg/dml/keys/keys.h"
#include "pg/server/columns.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/catalog/option/options.h"
#include "pg/table/write/partition.h"

/* The options of a lake table that a copy gets, and with which part of the source. */
static const struct
{
	char *name;
	uint32 part;
} copied_options[] = {{"partition_by", CREATE_TABLE_LIKE_STORAGE},
					  {"key_column", CREATE_TABLE_LIKE_INDEXES},
					  {"on_conflict", CREATE_TABLE_LIKE_INDEXES}};

/* A format for the elements of CREATE TABLE that LIKE $1 stands for. Its arguments are 0 to leave
 * out defaults, generated columns, identities and checks. A regclass constant becomes a number,
 * because the new table or its sequence may hide the name before the constant is read. */
#define ELEMENTS_SQL                                                                               \
	"WITH o (rel, defaults, generated, identities, checks)"                                        \
	" AS (VALUES ($1, %u > 0, %u > 0, %u > 0, %u > 0))"                                            \
	" SELECT concat(string_agg((SELECT string_agg(coalesce("                                       \
	"  quote_literal(to_regclass(replace(m[2], $$''$$, $$'$$))::oid) || m[3], m[1]),"              \
	"  '' ORDER BY n)"                                                                             \
	"  FROM regexp_matches(element, $$('((?:[^']|'')*)'(::(?:pg_catalog[.])?regclass)"             \
	"(?![a-z0-9_.[])|'(?:[^']|'')*'|\"[^\"]*\"|[^'\"]+)$$, 'g') WITH ORDINALITY token (m, n)),"    \
	" ', ' ORDER BY attnum, element)) FROM o, LATERAL ("                                           \
	" SELECT attnum, concat_ws(' ', quote_ident(attname),"                                         \
	"  format_type(atttypid, atttypmod) || repeat('[]', attndims - 1),"                            \
	"  'COLLATE ' || nullif(attcollation, typcollation)::regcollation,"                            \
	"  CASE WHEN attnotnull THEN 'NOT NULL' END, CASE"                                             \
	"  WHEN attgenerated = '' AND attidentity = '' AND defaults THEN 'DEFAULT (' || e || ')'"      \
	"  WHEN attgenerated <> '' AND generated THEN 'GENERATED ALWAYS AS (' || e || ')'"             \
	"   || CASE attgenerated WHEN 's' THEN ' STORED' ELSE ' VIRTUAL' END"                          \
	"  WHEN attidentity <> '' AND identities THEN 'GENERATED '"                                    \
	"   || CASE attidentity WHEN 'a' THEN 'ALWAYS' ELSE 'BY DEFAULT' END || ' AS IDENTITY' || ("   \
	"   SELECT format(' (START %%s INCREMENT %%s MINVALUE %%s MAXVALUE %%s CACHE %%s %%s "         \
	"CYCLE)', seqstart,"                                                                           \
	"    seqincrement, seqmin, seqmax, seqcache, CASE WHEN NOT seqcycle THEN 'NO' END)"            \
	"   FROM pg_sequence JOIN pg_depend ON classid = 'pg_class'::regclass AND objid = seqrelid"    \
	"   WHERE (refobjid, refobjsubid, deptype) = (rel, attnum, 'i')) END)"                         \
	" FROM pg_attribute JOIN pg_type t ON t.oid = atttypid"                                        \
	" LEFT JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum), pg_get_expr(adbin, adrelid) " \
	"e"                                                                                            \
	" WHERE attrelid = rel AND attnum > 0 AND NOT attisdropped"                                    \
	" UNION ALL SELECT NULL, format('CONSTRAINT %%I %%s', conname, pg_get_constraintdef(oid))"     \
	" FROM pg_constraint WHERE conrelid = rel AND contype = 'c' AND checks) e (attnum, element)"

/* The elements are analyzed with the statement's own, so under the session's array_nulls. A key
 * gets a name of its own. */
static List *
elements_of(const TableLikeClause *like, Oid relid)
{
	const uint32 has = like->options;
	const char *text = linitial(bifang_definition_texts(
		relid,
		psprintf(ELEMENTS_SQL, has & CREATE_TABLE_LIKE_DEFAULTS, has & CREATE_TABLE_LIKE_GENERATED,
				 has & CREATE_TABLE_LIKE_IDENTITY, has & CREATE_TABLE_LIKE_CONSTRAINTS)));
	List *elements =
		castNode(CreateStmt, bifang_utility_parse(psprintf("CREATE TABLE t (%s)", text)))
			->tableElts;

	if (!Array_nulls && (strstr(text, "{NULL") != NULL || strstr(text, ",NULL") != NULL))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot copy an array constant with NULL while array_nulls is off"),
						errhint("Turn array_nulls on for this statement.")));
	bifang_foreach (Constraint, c, bifang_table_is_ours(relid) ? list_copy(elements) : NIL)
		if (IsA(c, Constraint) && bifang_has_text(bifang_key_names(relid), c->conname))
			elements = list_delete_ptr(elements, c);
	return elements;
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
refuse_index(Relation source, const char *what)
{
	ereport(
		ERROR,
		(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
		 errmsg("cannot copy %s of \"%s\"", what, RelationGetRelationName(source)),
		 errdetail("A lake table has one key, on columns that are NOT NULL. A partitioned table "
				   "with lake partitions has none."),
		 errhint("Add EXCLUDING INDEXES to LIKE, and declare the key that you need.")));
}

/* Of an index's key, without its expressions (char *). */
static List *
columns_of(const FormData_pg_index *is)
{
	List *columns = NIL;

	for (int i = 0; i < is->indnkeyatts; i++)
		if (is->indkey.values[i] > 0)
			columns = lappend(columns, get_attname(is->indrelid, is->indkey.values[i], false));
	return columns;
}

/* A unique index becomes the key only if the table has no primary key. */
static bool
can_be_key(Relation source, Relation index)
{
	const FormData_pg_index *is = index->rd_index;
	bool can = is->indisunique && is->indisvalid && is->indimmediate && !is->indisexclusion &&
			   RelationGetIndexPredicate(index) == NIL;

	for (int i = 0; can && !is->indisprimary && i < is->indnkeyatts; i++)
	{
		const AttrNumber attnum = is->indkey.values[i];
		Form_pg_attribute att =
			attnum > 0 ? TupleDescAttr(RelationGetDescr(source), attnum - 1) : NULL;

		can = att != NULL && bifang_has_no_nulls(source, attnum) &&
			  index->rd_indcollation[i] == att->attcollation &&
			  !bifang_key_needs_literal(att->atttypid, att->atttypmod, att->attcollation);
	}
	return can && (is->indisprimary || !OidIsValid(source->rd_pkindex));
}

static bool
are_same_columns(const List *a, const List *b)
{
	return list_length(a) == list_length(b) && list_difference(a, b) == NIL;
}

/* Adopts the unique columns (String) as *key, unless that has them. Raises if it cannot. */
static void
need_key(Relation source, const char *what, List *columns, bool takes_key, List **key)
{
	if (*key == NIL && takes_key)
		*key = columns;
	if (columns == NIL || !are_same_columns(*key, columns))
		refuse_index(source, what);
}

static List *
strings_of(const List *names)
{
	List *strings = NIL;

	bifang_foreach (char, name, names)
		strings = lappend(strings, makeString(name));
	return strings;
}

/* Returns the columns, as String, of the key that the new table gets from the source. `own` is the
 * key that its statement declares. The columns of the indexes that forbid no rows are added to
 * *others. */
static List *
key_of(const TableLikeClause *like, Relation source, bool takes_key, List *own, List **others)
{
	const Oid relid = RelationGetRelid(source);
	List *of_lake, *key = own;

	if ((like->options & CREATE_TABLE_LIKE_INDEXES) == 0)
		return NIL;
	of_lake = bifang_table_is_ours(relid) ? bifang_utility_key_columns(relid) : NIL;
	if (of_lake != NIL)
		need_key(source, "the primary key", of_lake, takes_key, &key);
	bifang_foreach (const BifangIndex, index, bifang_indexes_of(relid))
		*others = lappend(*others, index->columns);
	bifang_foreach_oid (member, RelationGetIndexList(source))
	{
		Relation index = index_open(member, AccessShareLock);
		const FormData_pg_index *is = index->rd_index;

		if (is->indisunique || is->indisexclusion)
			need_key(source, psprintf("index \"%s\"", RelationGetRelationName(index)),
					 can_be_key(source, index) ? strings_of(columns_of(is)) : NIL, takes_key, &key);
		else
			*others = lappend(*others, columns_of(is));
		index_close(index, AccessShareLock);
	}
	return own == NIL ? key : NIL;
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

/* Returns the columns, as String, of the primary key among the elements, or NIL. */
static List *
declared_key(const List *elements)
{
	bifang_foreach (Node, element, elements)
	{
		if (IsA(element, Constraint) && ((Constraint *) element)->contype == CONSTR_PRIMARY)
			return ((Constraint *) element)->keys;
		bifang_foreach_node (Constraint, c,
							 IsA(element, ColumnDef) ? ((ColumnDef *) element)->constraints : NIL)
			if (c->contype == CONSTR_PRIMARY)
				return list_make1(makeString(((ColumnDef *) element)->colname));
	}
	return NIL;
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
			stmt->options = lappend(stmt->options, bifang_option_change(name, value));
	}
}

static void
copy_lake_types(Oid source, List *elements)
{
	bifang_foreach (ColumnDef, column, elements)
	{
		DefElem *option;

		if (!IsA(column, ColumnDef))
			continue;
		option = bifang_option_in(
			GetForeignColumnOptions(source, get_attnum(source, column->colname)), "lake_type");
		if (option != NULL)
			column->fdwoptions = list_make1(option);
	}
}

/* `copied` has the columns of each. */
static void
copy_indexes(const List *copied, CreateForeignTableStmt *stmt)
{
	const RangeVar *table = stmt->base.relation;
	const Oid schema = RangeVarGetCreationNamespace(table);
	List *indexes = NIL;

	bifang_foreach (List, columns, copied)
		if (columns != NIL)
			indexes = lappend(indexes, BIFANG_NEW(BifangIndex,
												  bifang_index_name(schema, table->relname, columns,
																	"idx", indexes, NIL),
												  columns));
	if (indexes != NIL && bifang_option_in(stmt->options, "indexes") == NULL)
		stmt->options =
			lappend(stmt->options, bifang_option_change("indexes", bifang_indexes_text(indexes)));
}

static const char *
sort_order_of(Oid source)
{
	BifangTable t;

	if (!bifang_layout_can_change(source))
		return NULL;
	bifang_open_newest(source, &t);
	return bifang_sort_order_text(t.ice);
}

/* CREATE FOREIGN TABLE may name files, or a lake table that exists with another layout. */
BifangLikeExtras
bifang_utility_expand_like(CreateForeignTableStmt *stmt)
{
	const bool is_new = bifang_option_in(stmt->options, "managed") != NULL;
	DefElem *option = bifang_option_in(stmt->options, "primary_key");
	List *own_key = option != NULL ? strings_of(bifang_spelled_names(defGetString(option)))
								   : declared_key(stmt->base.tableElts);
	List *elements = NIL;
	List *indexes = NIL;
	BifangLikeExtras liked = {0};

	bifang_foreach (TableLikeClause, like, stmt->base.tableElts)
	{
		Relation source = IsA(like, TableLikeClause) ? open_source(like) : NULL;
		List *own;

		if (source == NULL)
		{
			elements = lappend(elements, like);
			continue;
		}
		own = elements_of(like, RelationGetRelid(source));
		if (is_new && bifang_table_is_ours(RelationGetRelid(source)) &&
			(like->options & CREATE_TABLE_LIKE_STORAGE) != 0)
		{
			copy_lake_types(RelationGetRelid(source), own);
			liked.sort_order = sort_order_of(RelationGetRelid(source));
		}
		elements = list_concat(elements, own);
		elements =
			list_concat(elements, constraint_of(key_of(like, source, true, own_key, &indexes)));
		if (is_new && bifang_table_is_ours(RelationGetRelid(source)))
			copy_options(like, RelationGetRelid(source), stmt);
		if ((like->options & CREATE_TABLE_LIKE_COMMENTS) != 0)
			liked.comments = list_concat(liked.comments, comments_of(source, stmt->base.relation));
		relation_close(source, NoLock);
	}
	stmt->base.tableElts = elements;
	if (is_new)
		copy_indexes(indexes, stmt);
	return liked;
}

/* PostgreSQL would also copy the constraint that carries the key's name. */
static List *
take_checks(TableLikeClause *like, Oid source)
{
	List *checks = NIL;

	if (bifang_key_names(source) == NIL)
		return NIL;
	bifang_foreach (Node, element, elements_of(like, source))
		if (IsA(element, Constraint))
			checks = lappend(checks, element);
	like->options &= ~(uint32) CREATE_TABLE_LIKE_CONSTRAINTS;
	return checks;
}

/* A partitioned table with a key could have no lake partitions. */
bool
bifang_utility_complete_like(CreateStmt *stmt)
{
	const bool is_foreign = IsA(stmt, CreateForeignTableStmt);
	const bool takes_key = !is_foreign && stmt->partspec == NULL;
	List *own_key = declared_key(stmt->tableElts);
	bool is_changed = false;

	bifang_foreach (TableLikeClause, like, list_copy(stmt->tableElts))
		if (IsA(like, TableLikeClause) &&
			(is_foreign || OidIsValid(bifang_utility_table(like->relation))))
		{
			Relation source = open_source(like);
			const List *key = key_of(like, source, takes_key, own_key, &(List *){NIL});

			stmt->tableElts = list_concat(stmt->tableElts, constraint_of(key));
			stmt->tableElts =
				list_concat(stmt->tableElts, take_checks(like, RelationGetRelid(source)));
			relation_close(source, NoLock);
			is_changed = true;
		}
	return is_changed;
}
