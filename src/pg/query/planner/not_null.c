/*
 * pg/query/planner/not_null.c: keeps the planner from relying on NOT NULL of our tables.
 *
 * An earlier snapshot, a deleted row of the change feed and a bad record can have NULL in a column
 * that is declared NOT NULL. So the planner must keep tests for NULL, also those of a parent, whose
 * partitions it sees later.
 *
 * Up to PostgreSQL 18, a hook can clear the planner's own set of such columns in time. From 19 on,
 * the planner simplifies IS NULL, COALESCE, count(column) and NOT IN before any hook sees the
 * table. So while a query is planned, the session's relation cache shows these constraints as NOT
 * VALID. The executor enforces such a constraint all the same.
 */
#include "pg/query/hooks.h"

#include "access/relation.h"
#include "partitioning/partdesc.h"
#include "utils/inval.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/point.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

typedef struct HiddenTable
{
	Relation rel;  /* open until the planning ends */
	bool *columns; /* owned; true where a valid constraint is shown as NOT VALID */
	int n_columns;
} HiddenTable;

/* One call of the planner. A function that it evaluates may call it again. */
typedef struct Hiding
{
	List *tables;	 /* HiddenTable * */
	bool may_inline; /* a function in FROM may bring further tables */
	struct Hiding *outer;
} Hiding;

static Hiding *innermost;

static void
hide_columns(const HiddenTable *t)
{
	for (int i = 0; i < t->n_columns; i++)
		if (bifang_not_null_is_valid(t->rel->rd_att, i))
		{
			t->columns[i] = true;
			bifang_set_not_null_valid(t->rel->rd_att, i, false);
		}
}

static void
restore_table(const HiddenTable *t)
{
	for (int i = 0; i < t->n_columns; i++)
		if (t->columns[i] && TupleDescAttr(t->rel->rd_att, i)->attnotnull)
			bifang_set_not_null_valid(t->rel->rd_att, i, true);
	relation_close(t->rel, NoLock);
}

/* The server calls this after it has rebuilt the cache entry of an open relation. */
static void
hide_again(Datum arg, Oid relid)
{
	for (const Hiding *h = innermost; h != NULL; h = h->outer)
		bifang_foreach (const HiddenTable, t, h->tables)
			hide_columns(t);
}

void
bifang_not_null_init(void)
{
	if (BIFANG_FOLDS_BY_NOT_NULL)
		CacheRegisterRelcacheCallback(hide_again, (Datum) 0);
}

static bool
has_valid_not_null(Relation rel)
{
	for (int i = 0; i < RelationGetNumberOfAttributes(rel); i++)
		if (bifang_not_null_is_valid(rel->rd_att, i))
			return true;
	return false;
}

/* Every query of a partitioned heap table comes here, so its partitions are taken from the cache.
 */
static bool
has_our_rows(Relation rel)
{
	PartitionDesc parts;

	if (rel->rd_rel->relkind != RELKIND_PARTITIONED_TABLE)
		return bifang_table_is_ours(RelationGetRelid(rel));
	list_free(RelationGetIndexList(rel)); /* sets rd_pkindex */
	if (OidIsValid(rel->rd_pkindex))
		return false;
	parts = RelationGetPartitionDesc(rel, false);
	for (int i = 0; i < parts->nparts; i++)
		if (parts->is_leaf[i] ? bifang_table_is_ours(parts->oids[i])
							  : bifang_has_our_partition(parts->oids[i]))
			return true;
	return false;
}

/* Returns false if the entry has no constraint that is left to hide. */
static bool
hide_table(Hiding *h, const RangeTblEntry *rte)
{
	HiddenTable *t;
	Relation rel;

	if (rte->rtekind != RTE_RELATION ||
		(rte->relkind != RELKIND_FOREIGN_TABLE && rte->relkind != RELKIND_PARTITIONED_TABLE))
		return false;
	rel = relation_open(rte->relid, NoLock);
	if (!has_valid_not_null(rel) || !has_our_rows(rel))
	{
		relation_close(rel, NoLock);
		return false;
	}
	t = palloc(sizeof *t);
	*t = (HiddenTable){rel, palloc0(rel->rd_att->natts * sizeof(bool)), rel->rd_att->natts};
	h->tables = lappend(h->tables, t);
	hide_columns(t);
	return true;
}

static bool
hide_tables(Node *node, Hiding *h)
{
	if (node == NULL)
		return false;
	if (IsA(node, FuncExpr))
		h->may_inline |=
			((FuncExpr *) node)->funcretset && ((FuncExpr *) node)->funcid >= FirstNormalObjectId;
	if (!IsA(node, Query))
		return expression_tree_walker(node, hide_tables, h);
	bifang_foreach (const RangeTblEntry, rte, ((Query *) node)->rtable)
		(void) hide_table(h, rte);
	return query_tree_walker((Query *) node, hide_tables, h, 0);
}

/* Only the plan shows the tables of an inlined function, so such a query may be planned again. */
static PlannedStmt *
plan_hidden(Hiding *h, const BifangPlanner *planner, Query *query)
{
	PlannedStmt *stmt;
	bool found_more;

	(void) hide_tables((Node *) query, h);
	if (!h->may_inline)
		return bifang_call_planner(planner, query);
	do
	{
		found_more = false;
		stmt = bifang_call_planner(planner, copyObjectImpl(query));
		bifang_foreach (const RangeTblEntry, rte, stmt->rtable)
			found_more |= hide_table(h, rte);
	} while (found_more);
	return stmt;
}

PlannedStmt *
bifang_plan_with_nulls(const BifangPlanner *planner, Query *query)
{
	PlannedStmt *volatile stmt = NULL;
	Hiding *h;

	if (!BIFANG_FOLDS_BY_NOT_NULL)
		return bifang_call_planner(planner, query);
	h = palloc(sizeof *h);
	*h = (Hiding){.outer = innermost};
	PG_TRY();
	{
		innermost = h;
		stmt = plan_hidden(h, planner, query);
	}
	PG_FINALLY();
	{
		innermost = h->outer;
		bifang_foreach (const HiddenTable, t, h->tables)
			restore_table(t);
	}
	PG_END_TRY();
	return stmt;
}

void
bifang_expect_nulls(PlannerInfo *root, RelOptInfo *rel, Oid relid)
{
	HTAB *noted = bifang_not_null_hash(root);

	bifang_forget_not_null(rel);
	/* A child table is not in the query's tree. Its conditions are simplified after this call. */
	if (noted != NULL)
		(void) hash_search(noted, &relid, HASH_REMOVE, NULL);
	/* The query that loads the library has been simplified already. */
	if (BIFANG_FOLDS_BY_NOT_NULL && !bifang_is_preloaded() && bifang_table_is_ours(relid) &&
		bifang_may_break_constraints(relid, NIL))
		bifang_require_preloading("tables that can break their constraints");
}
