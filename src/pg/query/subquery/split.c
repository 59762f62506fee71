/*
 * pg/query/subquery/split.c: takes the correlation out of a subquery, and joins the query with the
 * subquery's groups; see subquery.h.
 */
#include "pg/query/subquery/internal.h"

#include "access/transam.h"
#include "optimizer/clauses.h"
#include "optimizer/tlist.h"
#include "parser/parse_oper.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

/* No query can give a join so long a name. */
#define JOIN_NAME "the left join of a query with the groups of its correlated subquery"

static Node *
inner_side(const BifangEquality *e)
{
	return list_nth(e->test->args, e->inner);
}

static Node *
outer_side(const BifangEquality *e)
{
	return list_nth(e->test->args, !e->inner);
}

static Node *
with_sides(const BifangEquality *e, Node *inner, Node *outer)
{
	OpExpr *test = copyObject(e->test);

	test->args = e->inner == 0 ? list_make2(inner, outer) : list_make2(outer, inner);
	return (Node *) test;
}

Node *
bifang_copy_for_sublevel(const void *node, int levels)
{
	Node *copy = copyObjectImpl(node);

	IncrementVarSublevelsUp(copy, levels, levels < 0);
	return copy;
}

/* Taking apart -------------------------------------------------------------------------------- */

static bool
is_correlated(Node *node)
{
	return contain_vars_of_level(node, 1);
}

/* Has the expression more than ordinary columns and functions of one row? */
static bool
is_special(Node *node, void *context)
{
	return node != NULL && (IsA(node, SubLink) || IsA(node, Aggref) || IsA(node, WindowFunc) ||
							(IsA(node, Var) && ((Var *) node)->varattno <= 0) ||
							expression_tree_walker(node, is_special, NULL));
}

/* A join computes it for every row. */
static bool
can_move(Node *e)
{
	return !is_special(e, NULL) && !expression_returns_set(e) && !bifang_may_fail(e, NULL);
}

static SortGroupClause *
grouping_of(const Node *key)
{
	SortGroupClause *group = makeNode(SortGroupClause);

	get_sort_group_operators(exprType(key), false, false, false, &group->sortop, &group->eqop, NULL,
							 &group->hashable);
	return group;
}

/* The equalities that can be hashed are NULL exactly where an argument is. */
bool
bifang_split_add_equality(BifangUncorrelated *split, Node *clause, int inner)
{
	BifangEquality *e = palloc(sizeof *e);
	Oid grouping;

	*e = (BifangEquality){(OpExpr *) clause, inner};
	if (!is_opclause(clause) || list_length(e->test->args) != 2 ||
		e->test->opno >= FirstGenbkiObjectId ||
		!op_hashjoinable(e->test->opno, exprType(linitial(e->test->args))) ||
		(type_is_collatable(exprType(linitial(e->test->args))) &&
		 !OidIsValid(e->test->inputcollid)) ||
		!contain_var_clause(outer_side(e)) || !can_move((Node *) e->test->args))
		return false;
	grouping = grouping_of(inner_side(e))->eqop;
	if (!OidIsValid(grouping) || !equality_ops_are_compatible(grouping, e->test->opno))
		return false;
	split->equalities = lappend(split->equalities, e);
	return true;
}

static bool
add_correlated(BifangUncorrelated *split, Node *clause)
{
	const List *args = is_opclause(clause) ? ((OpExpr *) clause)->args : NIL;
	BifangEquality e = {(OpExpr *) clause};

	if (!contain_vars_of_level(clause, 0))
	{
		split->tests = lappend(split->tests, bifang_copy_for_sublevel(clause, -1));
		return can_move(llast(split->tests));
	}
	if (list_length(args) != 2)
		return false;
	e.inner = is_correlated(linitial(args));
	return !contain_vars_of_level(outer_side(&e), 0) &&
		   bifang_split_add_equality(
			   split, with_sides(&e, inner_side(&e), bifang_copy_for_sublevel(outer_side(&e), -1)),
			   e.inner);
}

/* What all branches of a correlated OR have in common becomes conditions of its own. */
static List *
factored_conjuncts(Node *quals)
{
	List *clauses = NIL;

	bifang_foreach (Node, clause, bifang_conjuncts(quals, NIL))
		clauses = bifang_conjuncts(is_orclause(clause) && is_correlated(clause)
									   ? (Node *) canonicalize_qual((Expr *) clause, false)
									   : clause,
								   clauses);
	return clauses;
}

bool
bifang_take_correlation(const BifangLevel *level, Query *rows, List **correlated)
{
	const BifangScope scope = {rows, &level->scope};
	List *own = NIL;

	*correlated = rows->targetList = NIL;
	bifang_hoist_conditions(rows, is_correlated);
	bifang_foreach (Node, clause, factored_conjuncts(rows->jointree->quals))
		if (is_correlated(clause))
			*correlated = lappend(*correlated, clause);
		else
			own = lappend(own, clause);
	rows->jointree->quals = bifang_conjunction(own);
	return !is_correlated((Node *) rows) && !contain_volatile_functions((Node *) rows) &&
		   !bifang_ctes_may_fail(level, rows) &&
		   !bifang_rows_may_fail((Node *) rows->jointree, &scope);
}

bool
bifang_split_subquery(const BifangLevel *level, Query *rows, BifangUncorrelated *split)
{
	List *correlated;
	bool splits = bifang_take_correlation(level, rows, &correlated);

	*split = (BifangUncorrelated){rows, .correlated = true};
	bifang_foreach (Node, clause, correlated)
		splits = splits && add_correlated(split, clause);
	return splits && split->equalities != NIL;
}

bool
bifang_pass_allows_rewrite(BifangRewritePass *pass, double doubt)
{
	if (doubt > 0 && !pass->dares)
		return false;
	pass->changed = true;
	pass->factor = Max(pass->factor, doubt);
	return true;
}

/* The server runs a list that is not correlated once, so its estimates need no allowance. */
bool
bifang_split_is_chosen(BifangLevel *level, const BifangUncorrelated *split)
{
	const BifangScope scope = {split->rows, &level->scope};
	double doubt = split->correlated ? level->doubt : Min(level->doubt, 1);

	if (!level->from.ours && !bifang_sources_of(&scope, false).ours)
		return false;
	bifang_foreach (const BifangEquality, equality, split->correlated ? split->equalities : NIL)
		if (doubt == 0 && bifang_may_look_up(&scope, inner_side(equality)))
			doubt = BIFANG_DOUBT_FACTOR;
	return bifang_pass_allows_rewrite(level->pass, doubt);
}

/* Only the keys that are needed --------------------------------------------------------------- */

Node *
bifang_sublink(SubLinkType type, Query *q)
{
	SubLink *link = makeNode(SubLink);

	link->subLinkType = type;
	link->subselect = (Node *) q;
	link->location = -1;
	return (Node *) link;
}

/* An IN may be joined later than a left join, whose users would then see the result of no rows. */
static bool
is_tested_early(Node *clause, JoinType type)
{
	const SubLink *link = (const SubLink *) clause;

	return !contain_subplans(clause) ||
		   (type == JOIN_INNER && IsA(link, SubLink) && !((Query *) link->subselect)->hasAggs);
}

/* The conditions of the query that have no other table, and need no other condition before them.
 * There are none behind an outer join, except behind our own. */
static List *
conditions_of_table(const Query *q, int rtindex, JoinType type)
{
	List *found = NIL;

	bifang_foreach_node (RangeTblEntry, rte, q->rtable)
		if (rte->rtekind == RTE_JOIN && rte->jointype != JOIN_INNER &&
			strcmp(rte->eref->aliasname, JOIN_NAME) != 0)
			return NIL;
	bifang_foreach (Node, clause, bifang_conjuncts(q->jointree->quals, NIL))
		if (is_tested_early(clause, type) && !bifang_may_vary(clause, NULL) &&
			!bifang_may_fail(clause, NULL) &&
			!bifang_expression_dependence(NULL, clause).reads_unknown_settings &&
			bms_equal(pull_varnos(NULL, clause), bms_make_singleton(rtindex)))
			found = lappend(found, copyObjectImpl(clause));
	return found;
}

static void
restrict_keys(const Query *q, const BifangUncorrelated *split, JoinType type)
{
	const int table =
		bms_next_member(pull_varnos(NULL, outer_side(linitial(split->equalities))), -1);
	RangeTblEntry *rte = rt_fetch(table, q->rtable);
	List *clauses = conditions_of_table(q, table, type);
	const int n_conditions = list_length(clauses);
	Query *keys = bifang_query_over(NULL);

	if (clauses == NIL || rte->rtekind != RTE_RELATION || bifang_may_vary((Node *) rte, NULL))
		return;
	keys->hasSubLinks = checkExprHasSubLink((Node *) clauses);
	IncrementVarSublevelsUp((Node *) clauses, 2, 1);
	bifang_foreach (const BifangEquality, e, split->equalities)
		if (bms_equal(pull_varnos(NULL, outer_side(e)), bms_make_singleton(table)))
			clauses = lappend(clauses, with_sides(e, bifang_copy_for_sublevel(inner_side(e), 1),
												  bifang_copy_for_sublevel(outer_side(e), 0)));
	if (list_length(clauses) == n_conditions)
		return;
	ChangeVarNodes((Node *) clauses, table, 1, 0);
	bifang_copy_table_entry(keys, q, rte);
	keys->jointree->quals = bifang_conjunction(clauses);
	split->rows->jointree->quals =
		make_and_qual(split->rows->jointree->quals, bifang_sublink(EXISTS_SUBLINK, keys));
	split->rows->hasSubLinks = true;
}

/* Joins --------------------------------------------------------------------------------------- */

Var *
bifang_output_of(Query *q, int rtindex, Node *e, bool shares)
{
	const int number = list_length(q->targetList) + 1;
	TargetEntry *known = shares ? tlist_member((Expr *) e, q->targetList) : NULL;

	if (known == NULL)
		q->targetList =
			lappend(q->targetList, makeTargetEntry(copyObject((Expr *) e), (AttrNumber) number,
												   psprintf("column%d", number), false));
	return makeVarFromTargetEntry(rtindex, known != NULL ? known : llast(q->targetList));
}

/* The rows will be the query's next entry, and a left join the one after it. */
Var *
bifang_joined_output(const Query *q, Query *rows, Node *e, JoinType type)
{
	Var *column = bifang_output_of(rows, list_length(q->rtable) + 1, e, false);

	if (type == JOIN_LEFT)
		bifang_mark_nullable(column, list_length(q->rtable) + 2);
	return column;
}

/* Groups are made by the collation that the equality compares by. */
static Var *
add_key(const Query *q, const BifangUncorrelated *split, const BifangEquality *e)
{
	Node *key = inner_side(e);
	SortGroupClause *group = grouping_of(key);
	Query *rows = split->rows;
	Var *column;

	if (exprCollation(key) != e->test->inputcollid)
		key = (Node *) makeRelabelType((Expr *) key, exprType(key), exprTypmod(key),
									   e->test->inputcollid, COERCE_IMPLICIT_CAST);
	column = bifang_joined_output(q, rows, key, JOIN_INNER);
	group->tleSortGroupRef = llast_node(TargetEntry, rows->targetList)->ressortgroupref =
		(Index) column->varattno;
	rows->groupClause = lappend(rows->groupClause, group);
	return column;
}

void
bifang_add_left_join(Query *q, List **left, RangeTblEntry *right, Node *quals)
{
	RangeTblEntry *entry = makeNode(RangeTblEntry);
	JoinExpr *join = makeNode(JoinExpr);

	join->rarg = bifang_add_entry(q, right);
	entry->rtekind = RTE_JOIN;
	entry->jointype = join->jointype = JOIN_LEFT;
	entry->eref = makeAlias(JOIN_NAME, NIL);
	q->rtable = lappend(q->rtable, entry);
	join->rtindex = list_length(q->rtable);
	join->larg = (Node *) makeFromExpr(*left, NULL);
	join->quals = quals;
	*left = list_make1(join);
}

Node *
bifang_split_join(Query *q, const BifangUncorrelated *split, JoinType type)
{
	RangeTblEntry *groups;
	List *clauses = copyObjectImpl(split->tests);
	Var *key = NULL;

	bifang_foreach (const BifangEquality, e, split->equalities)
	{
		key = add_key(q, split, e);
		clauses = lappend(clauses, with_sides(e, bifang_copy_for_sublevel(key, 0),
											  bifang_copy_for_sublevel(outer_side(e), 0)));
	}
	Assert(key != NULL);
	if (split->correlated)
		restrict_keys(q, split, type);
	groups = bifang_subquery_entry(split->rows, BIFANG_GROUPED_NAME);
	if (type == JOIN_INNER)
	{
		q->jointree->fromlist = lappend(q->jointree->fromlist, bifang_add_entry(q, groups));
		return bifang_conjunction(clauses);
	}
	bifang_add_left_join(q, &q->jointree->fromlist, groups, bifang_conjunction(clauses));
	bifang_mark_nullable(key, list_length(q->rtable));
	return (Node *) bifang_null_check(copyObject((Expr *) key), IS_NOT_NULL);
}

Node *
bifang_split_exists(const BifangUncorrelated *split)
{
	List *clauses = (List *) bifang_copy_for_sublevel(split->tests, 1);

	bifang_foreach (const BifangEquality, e, split->equalities)
		clauses = lappend(clauses, with_sides(e, bifang_copy_for_sublevel(inner_side(e), 0),
											  bifang_copy_for_sublevel(outer_side(e), 1)));
	split->rows->jointree->quals =
		make_and_qual(split->rows->jointree->quals, bifang_conjunction(clauses));
	return bifang_sublink(EXISTS_SUBLINK, split->rows);
}
