/*
 * pg/ddl/utility/copy_parquet.c: COPY FROM of Parquet files, which runs as an INSERT.
 *
 *   INSERT INTO t (a, b) OVERRIDING SYSTEM VALUE SELECT * FROM files
 *
 * The planner takes `files` for a named tuplestore, and its scan then becomes the node of
 * pg/scan/source/copy.h. As in any COPY, triggers fire and rules do not.
 */
#include "pg/ddl/utility/internal.h"

#include "access/table.h"
#include "commands/copy.h"
#include "commands/progress.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "optimizer/optimizer.h"
#include "parser/analyze.h"
#include "parser/parse_clause.h"
#include "parser/parse_collate.h"
#include "parser/parse_relation.h"
#include "parser/parsetree.h"
#include "pgstat.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/rls.h"

#include "pg/scan/source/copy.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define FILES_NAME "files"

TupleDesc
bifang_utility_copy_columns(const CopyStmt *stmt, Relation rel)
{
	const List *attnums = CopyGetAttnums(RelationGetDescr(rel), rel, stmt->attlist);
	TupleDesc columns = CreateTemplateTupleDesc(list_length(attnums));

	for (int i = 0; i < columns->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(RelationGetDescr(rel), list_nth_int(attnums, i) - 1);
		int32 typmod = att->atttypmod;
		const Oid type = getBaseTypeAndTypmod(att->atttypid, &typmod);

		TupleDescInitEntry(columns, (AttrNumber) (i + 1), NameStr(att->attname), type, typmod,
						   att->attndims);
		TupleDescInitEntryCollation(columns, (AttrNumber) (i + 1), att->attcollation);
	}
	bifang_finish_descriptor(columns);
	return columns;
}

char *
bifang_utility_copy_names(TupleDesc columns)
{
	StringInfoData s;

	initStringInfo(&s);
	for (int i = 0; i < columns->natts; i++)
		appendStringInfo(&s, "%s%s", i > 0 ? ", " : "",
						 quote_identifier(NameStr(TupleDescAttr(columns, i)->attname)));
	return s.data;
}

static Query *
analyze_insert(const BifangUtility *u, Relation rel, TupleDesc columns, double rows)
{
	EphemeralNamedRelation files = palloc0(sizeof *files);
	QueryEnvironment *env = create_queryEnv();
	RawStmt *raw = makeNode(RawStmt);

	files->md = (EphemeralNamedRelationMetadataData){pstrdup(FILES_NAME), InvalidOid, columns,
													 ENR_NAMED_TUPLESTORE, rows};
	register_ENR(env, files);
	raw->stmt = bifang_utility_parse(
		psprintf("INSERT INTO %s %s OVERRIDING SYSTEM VALUE SELECT * FROM " FILES_NAME,
				 bifang_qualified_name(RelationGetRelid(rel)),
				 columns->natts > 0 ? psprintf("(%s)", bifang_utility_copy_names(columns)) : ""));
	return parse_analyze_fixedparams(raw, u->text, NULL, 0, env);
}

/* Returns the value that a column gets, or NULL if it gets NULL or is generated. */
static Expr *
value_of(const Query *insert, Relation rel, AttrNumber attnum)
{
	const FormData_pg_attribute *a = TupleDescAttr(RelationGetDescr(rel), attnum - 1);
	const TargetEntry *listed = get_tle_by_resno(insert->targetList, attnum);

	if (listed != NULL)
		return listed->expr;
	return a->attisdropped || a->attgenerated ? NULL : (Expr *) build_column_default(rel, attnum);
}

/* A condition sees a volatile default, so the subquery of the files computes it, once for each row.
 */
static void
draw_defaults_first(Query *insert, Relation rel)
{
	const int number = linitial_node(RangeTblRef, insert->jointree->fromlist)->rtindex;
	const RangeTblEntry *files = rt_fetch(number, insert->rtable);

	for (AttrNumber attnum = 1; attnum <= RelationGetNumberOfAttributes(rel); attnum++)
	{
		Expr *value = value_of(insert, rel, attnum);
		TargetEntry *column;

		if (get_tle_by_resno(insert->targetList, attnum) != NULL ||
			!contain_volatile_functions((Node *) value))
			continue;
		column = makeTargetEntry(value, (AttrNumber) (list_length(files->subquery->targetList) + 1),
								 NULL, false);
		files->subquery->targetList = lappend(files->subquery->targetList, column);
		files->subquery->limitOffset = (Node *) makeConst(INT8OID, -1, InvalidOid, sizeof(int64),
														  Int64GetDatum(0), false, true);
		files->eref->colnames = lappend(files->eref->colnames, makeString(pstrdup("default")));
		insert->targetList = lappend(
			insert->targetList,
			makeTargetEntry((Expr *) makeVarFromTargetEntry(number, column), attnum, NULL, false));
	}
}

typedef struct Target
{
	const Query *insert;
	Relation rel;
} Target;

/* COPY does not check a domain for a column that it leaves NULL. */
static Node *
value_or_null(const Target *t, AttrNumber attnum)
{
	const FormData_pg_attribute *a = TupleDescAttr(RelationGetDescr(t->rel), attnum - 1);
	const Expr *value = value_of(t->insert, t->rel, attnum);

	if (value != NULL)
		return copyObjectImpl(value);
	return (Node *) (a->attisdropped ? makeNullConst(INT4OID, -1, InvalidOid)
									 : makeNullConst(a->atttypid, a->atttypmod, a->attcollation));
}

/* The planner splits IS NULL on a bare row into tests of its fields, dropped columns among them. */
static Node *
whole_row(const Target *t, Oid type)
{
	RowExpr *row = makeNode(RowExpr);
	ConvertRowtypeExpr *whole = makeNode(ConvertRowtypeExpr);

	row->row_typeid = whole->resulttype = type;
	row->row_format = whole->convertformat = COERCE_IMPLICIT_CAST;
	row->location = whole->location = -1;
	for (AttrNumber attnum = 1; attnum <= RelationGetNumberOfAttributes(t->rel); attnum++)
		row->args = lappend(row->args, value_or_null(t, attnum));
	whole->arg = (Expr *) row;
	return (Node *) whole;
}

static Node *
over_values(Node *node, Target *t)
{
	const Var *column = (const Var *) node;

	if (node == NULL || !IsA(node, Var))
		return expression_tree_mutator(node, over_values, t);
	if (column->varattno > 0)
		return value_or_null(t, column->varattno);
	if (column->varattno == TableOidAttributeNumber)
		return (Node *) makeConst(OIDOID, -1, InvalidOid, sizeof(Oid),
								  ObjectIdGetDatum(RelationGetRelid(t->rel)), false, true);
	if (column->varattno < 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_COLUMN_REFERENCE),
						errmsg("WHERE of a COPY cannot use this system column"),
						errhint("A row has only tableoid before it is stored.")));
	return whole_row(t, column->vartype);
}

static Node *
condition_of(const BifangUtility *u, const CopyStmt *stmt, Target *t)
{
	ParseState *parser = make_parsestate(NULL);
	Node *condition;

	parser->p_sourcetext = u->text;
	addNSItemToQuery(
		parser, addRangeTableEntryForRelation(parser, t->rel, RowExclusiveLock, NULL, false, false),
		false, true, true);
	condition = transformWhereClause(parser, copyObjectImpl(stmt->whereClause),
									 EXPR_KIND_COPY_WHERE, "WHERE");
	assign_expr_collations(parser, condition);
	return over_values(condition, t);
}

/* PostgreSQL's COPY refuses an updatable view and a table with row-level security. */
static bool
needs_rewriter(Relation rel)
{
	if (rel->rd_rel->relkind == RELKIND_VIEW)
		return rel->trigdesc == NULL || !rel->trigdesc->trig_insert_instead_row;
	return check_enable_rls(RelationGetRelid(rel), InvalidOid, false) == RLS_ENABLED;
}

static Query *
rewritten(Query *insert, Relation rel)
{
	const List *all = QueryRewrite(insert);

	if (list_length(all) != 1 || linitial_node(Query, all)->querySource != QSRC_ORIGINAL)
		ereport(ERROR,
				(errcode(rel->rd_rel->relkind == RELKIND_VIEW ? ERRCODE_WRONG_OBJECT_TYPE
															  : ERRCODE_FEATURE_NOT_SUPPORTED),
				 errmsg("cannot copy to \"%s\", because a rule would fire",
						RelationGetRelationName(rel)),
				 errhint("Use INSERT with bifang.read_parquet instead.")));
	return linitial(all);
}

/* The defaults are all that the rewriter would add, but for rules. */
static Query *
with_defaults(Query *insert, Relation rel)
{
	List *targets = NIL;

	for (AttrNumber attnum = 1; attnum <= RelationGetNumberOfAttributes(rel); attnum++)
	{
		Expr *value = (Expr *) value_or_null(&(Target){insert, rel}, attnum);

		if (!TupleDescAttr(RelationGetDescr(rel), attnum - 1)->attgenerated)
			targets = lappend(targets, makeTargetEntry(value, attnum, NULL, false));
	}
	insert->targetList = targets;
	return insert;
}

static void
put_files(Plan **plan, BifangCopyFiles *files)
{
	if (IsA(*plan, NamedTuplestoreScan))
		*plan = bifang_copy_plan(files, (const Scan *) *plan);
	bifang_foreach (Plan *, input, bifang_plan_children(*plan))
		put_files(input, files);
}

static PlannedStmt *
plan_copy(const BifangUtility *u, const CopyStmt *stmt, Relation rel, TupleDesc columns,
		  BifangCopyFiles *files)
{
	Query *insert = analyze_insert(u, rel, columns, bifang_copy_estimate(files));
	PlannedStmt *plan;

	if (stmt->whereClause != NULL)
		draw_defaults_first(insert, rel);
	insert->jointree->quals = condition_of(u, stmt, &(Target){insert, rel});
	insert = needs_rewriter(rel) ? rewritten(insert, rel) : with_defaults(insert, rel);
	plan = bifang_plan_query(insert, u->text, 0, u->params);
	plan->jitFlags = 0;
	put_files(&plan->planTree, files);
	return plan;
}

void
bifang_utility_copy_parquet(const BifangUtility *u, const CopyStmt *stmt,
							const BifangFormat *format)
{
	Relation rel = table_openrv(stmt->relation, RowExclusiveLock);
	TupleDesc columns = bifang_utility_copy_columns(stmt, rel);
	BifangHint hint = {ERRCODE_UNDEFINED_FILE, "The files must exist and have all columns. To copy "
											   "only some, write COPY name (a, b) FROM."};
	ErrorContextCallback hinting = {error_context_stack, bifang_utility_add_hint, &hint};
	ErrorContextCallback naming = {&hinting, bifang_copy_context};
	const Oid relid = RelationGetRelid(rel);
	PlannedStmt *plan;

	if (!rel->rd_islocaltemp)
		PreventCommandIfReadOnly("COPY FROM");
	error_context_stack = &hinting;
	naming.arg = bifang_copy_files(format, stmt->filename, columns);
	plan = plan_copy(u, stmt, rel, columns, naming.arg);
	table_close(rel, NoLock);
	error_context_stack = &naming;
	pgstat_progress_start_command(PROGRESS_COMMAND_COPY, relid);
	pgstat_progress_update_param(PROGRESS_COPY_COMMAND, PROGRESS_COPY_COMMAND_FROM);
	pgstat_progress_update_param(PROGRESS_COPY_TYPE, PROGRESS_COPY_TYPE_FILE);
	bifang_utility_complete(u, CMDTAG_COPY, bifang_utility_execute(u, plan, None_Receiver));
	pgstat_progress_end_command();
	error_context_stack = hinting.previous;
}
