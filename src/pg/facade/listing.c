/*
 * pg/facade/listing.c: see listing.h.
 *
 * The view's condition becomes:
 *
 *   relkind IN ('r', 'p') OR (relkind = 'f' AND bifang.is_listed(oid))
 *
 * This happens when the planner opens pg_class. By then it has inlined SQL functions, and other
 * statements pay nothing. But it has also merged the view into the query. So the view's scan is
 * recognized by three signs: the query names pg_tables, and the scan has exactly the columns and
 * the condition that the view's definition has.
 */
#include "pg/facade/listing.h"

#include "access/relation.h"
#include "access/reloptions.h"
#include "catalog/pg_foreign_table.h"
#include "catalog/pg_namespace.h"
#include "foreign/foreign.h"
#include "optimizer/optimizer.h"
#include "rewrite/rewriteHandler.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/facade/internal.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

PG_FUNCTION_INFO_V1(bifang_is_listed);

/* ---- which tables are listed ---- */

/* Returns the options of one of our tables, or NIL. The table is not locked and may be gone. */
static List *
own_options(Oid relid)
{
	HeapTuple table = SearchSysCacheCopy1(FOREIGNTABLEREL, ObjectIdGetDatum(relid));
	const ForeignServer *server;
	Datum options;
	bool isnull;

	if (table == NULL)
		return NIL;
	server = GetForeignServerExtended(((Form_pg_foreign_table) GETSTRUCT(table))->ftserver,
									  FSV_MISSING_OK);
	if (server == NULL || server->fdwid != get_foreign_data_wrapper_oid("bifang_fdw", true))
		return NIL;
	options = SysCacheGetAttr(FOREIGNTABLEREL, table, Anum_pg_foreign_table_ftoptions, &isnull);
	return isnull ? NIL : untransformRelOptions(options);
}

/* A mirror collects a large copy in a table that is no use to anybody else. */
static bool
is_staging_table(Oid relid)
{
	return bifang_fields_find(
		&(BifangFields){"mirror_copy"},
		&(BifangLookup){"mirror_copy_pkey", {BIFANG_IS_OID(relid)}, .sees = BIFANG_SEES_CATALOG},
		NULL);
}

/* The setting is read here, so that cached plans follow it. */
Datum
bifang_is_listed(PG_FUNCTION_ARGS)
{
	const Oid relid = PG_GETARG_OID(0);
	BifangOptions o = {0};

	if (!bifang_list_in_pg_tables)
		PG_RETURN_BOOL(false);
	bifang_option_take(own_options(relid), BF_ON_TABLE, &o);
	PG_RETURN_BOOL(o.managed && o.location == NULL && !is_staging_table(relid));
}

/* ---- the view's condition ---- */

static bool
names_view(const PlannerInfo *root, Oid view)
{
	bifang_foreach (const RangeTblEntry, rte, root->parse->rtable)
		if (rte->relid == view)
			return true;
	return root->parent_root != NULL && names_view(root->parent_root, view);
}

/* Returns the view's condition as the scan would have it, or NULL if it reads other columns. */
static Node *
condition_of_view(PlannerInfo *root, Index rti, Oid view)
{
	Relation rel = relation_open(view, AccessShareLock);
	Query *definition = copyObjectImpl(get_view_query(rel));

	relation_close(rel, AccessShareLock);
	bifang_foreach (RangeTblEntry, rte, definition->rtable)
		if (rte->relid == RelationRelationId &&
			bms_equal(*bifang_selected_of(definition, rte), bifang_selected_columns(root, rti)))
		{
			ChangeVarNodes(definition->jointree->quals, foreach_current_index(rte) + 1, (int) rti,
						   0);
			return eval_const_expressions(NULL, definition->jointree->quals);
		}
	return NULL;
}

static Expr *
test_call(Oid function, List *args)
{
	return (Expr *) makeFuncExpr(function, BOOLOID, args, InvalidOid, InvalidOid,
								 COERCE_EXPLICIT_CALL);
}

static Expr *
listed_condition(Index rti, Oid function)
{
	Var *oid = makeVar((int) rti, Anum_pg_class_oid, OIDOID, -1, InvalidOid, 0);
	Var *kind = makeVar((int) rti, Anum_pg_class_relkind, CHAROID, -1, InvalidOid, 0);
	Const *foreign =
		makeConst(CHAROID, -1, InvalidOid, 1, CharGetDatum(RELKIND_FOREIGN_TABLE), false, true);

	return make_andclause(list_make2(test_call(F_CHAREQ, list_make2(kind, foreign)),
									 test_call(function, list_make1(oid))));
}

typedef struct Widening
{
	const Node *narrow;
	Expr *listed;
} Widening;

/* Walks the join tree and its lists of conditions, but enters no condition. */
static bool
widen(Node *node, Widening *w)
{
	ListCell *cell;

	if (node == NULL || !(IsA(node, List) || IsA(node, FromExpr) || IsA(node, JoinExpr)))
		return false;
	foreach (cell, IsA(node, List) ? (List *) node : NIL)
		if (equal(lfirst(cell), w->narrow))
			lfirst(cell) = make_orclause(list_make2(lfirst(cell), w->listed));
	return expression_tree_walker(node, widen, w);
}

void
bifang_widen_pg_tables(PlannerInfo *root, Index rti)
{
	const Oid view = get_relname_relid("pg_tables", PG_CATALOG_NAMESPACE);
	const Node *narrow =
		OidIsValid(view) && names_view(root, view) ? condition_of_view(root, rti, view) : NULL;
	Oid function;

	if (narrow == NULL)
		return;
	function = bifang_facade_function("is_listed");
	root->glob->dependsOnRole = true;
	if (OidIsValid(function))
		(void) widen((Node *) root->parse->jointree,
					 &(Widening){narrow, listed_condition(rti, function)});
}
