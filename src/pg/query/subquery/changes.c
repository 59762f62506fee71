/*
 * pg/query/subquery/changes.c: the subqueries of an UPDATE or DELETE as joins; see subquery.h.
 *
 * When another transaction has updated a row, the plan runs again for the new version. That recheck
 * keeps the rows that the old version was joined with, but a subquery that reads the target's
 * columns must run again. So it stays beside its join, for the versions that were fetched without a
 * ctid:
 *
 *   CASE WHEN target.ctid = <invalid> THEN (SELECT ...) ELSE <the join's value> END
 */
#include "pg/query/subquery/internal.h"

#include "access/sysattr.h"
#include "catalog/pg_class.h"
#include "parser/parsetree.h"
#include "storage/itemptr.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* The planner keeps the location of a CASE, and no statement has this one. */
#define RECHECK_LOCATION (-2)

bool
bifang_query_changes_ours(const Query *q)
{
	if (q->commandType != CMD_UPDATE && q->commandType != CMD_DELETE)
		return false;
	bifang_foreach_oid (table, bifang_entry_tables(rt_fetch(q->resultRelation, q->rtable)))
		if (get_rel_relkind(table) != RELKIND_PARTITIONED_TABLE && !bifang_table_is_ours(table))
			return false;
	return true;
}

Node *
bifang_with_recheck(const Query *q, const Node *written, Node *joined)
{
	ItemPointer none = palloc(sizeof *none);
	Var *ctid = makeVar(q->resultRelation, SelfItemPointerAttributeNumber, TIDOID, -1, 0, 0);
	Expr *is_fetched;
	CaseExpr *e;

	ItemPointerSetInvalid(none);
	is_fetched = bifang_operation(
		"=", (Expr *) ctid,
		(Expr *) makeConst(TIDOID, -1, 0, sizeof *none, PointerGetDatum(none), false, false));
	e = (CaseExpr *) bifang_case_when(is_fetched, copyObjectImpl(written), (Expr *) joined);
	e->location = RECHECK_LOCATION;
	return (Node *) e;
}

Node *
bifang_without_rechecks(Node *node, void *context)
{
	if (node != NULL && IsA(node, CaseExpr) && ((CaseExpr *) node)->location == RECHECK_LOCATION)
		return bifang_without_rechecks((Node *) ((CaseExpr *) node)->defresult, NULL);
	return expression_tree_mutator(node, bifang_without_rechecks, NULL);
}
