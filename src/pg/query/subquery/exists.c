/*
 * pg/query/subquery/exists.c: EXISTS, IN and NOT IN as joins; see subquery.h.
 */
#include "pg/query/subquery/internal.h"

#include "optimizer/clauses.h"
#include "parser/parsetree.h"

#include "pg/server/lists.h"
#include "pg/server/walkers.h"

/* A list is copied three times, so lists in lists multiply. */
#define COPIED_SUBLINKS_MAX 4

/* x IN (SELECT y ...) */
typedef struct Membership
{
	BifangLevel *level;
	BifangUncorrelated list;  /* without y = x */
	BifangUncorrelated match; /* with it */
} Membership;

/* A copy without DISTINCT and ORDER BY, or NULL if it has more than SELECT, FROM and WHERE then. */
static Query *
plain_rows(const SubLink *link)
{
	Query *q = copyObject((Query *) link->subselect);

	if (link->subLinkType == EXISTS_SUBLINK && q->limitCount != NULL)
	{
		const Const *limit = (const Const *) eval_const_expressions(NULL, q->limitCount);

		if (IsA(limit, Const) && (limit->constisnull || DatumGetInt64(limit->constvalue) > 0))
			q->limitCount = NULL;
		q->limitOption = LIMIT_OPTION_COUNT;
	}
	q->distinctClause = q->sortClause = NIL;
	return !q->hasAggs && !q->hasDistinctOn && bifang_query_is_plain(q) ? q : NULL;
}

Node *
bifang_exists_as_left_join(BifangLevel *level, const SubLink *link)
{
	Query *rows = contain_vars_of_level(link->subselect, 1) ? plain_rows(link) : NULL;
	BifangUncorrelated split;

	if (rows == NULL || !bifang_split_subquery(level, rows, &split) ||
		!bifang_split_is_chosen(level, &split))
		return NULL;
	return bifang_split_join(level->scope.query, &split, JOIN_LEFT);
}

/* IN ------------------------------------------------------------------------------------------ */

static bool
count_sublinks(Node *node, int *count)
{
	if (node == NULL || IsA(node, Query))
		return node != NULL && query_tree_walker((Query *) node, count_sublinks, count, 0);
	*count += IsA(node, SubLink);
	return expression_tree_walker(node, count_sublinks, count);
}

static bool
can_run_again(const BifangLevel *level, Node *list)
{
	int count = 0;

	count_sublinks(list, &count);
	return count <= COPIED_SUBLINKS_MAX && !bifang_may_vary(list, &level->scope);
}

/* A list that is not correlated can have any form, since it stands in a FROM. Its results must not
 * fail, because y = x may be tested before its own conditions. */
static bool
wrap_list(const BifangLevel *level, const SubLink *link, BifangUncorrelated *split, List **outputs)
{
	Query *listed = copyObject((Query *) link->subselect);
	const BifangScope scope = {listed, &level->scope};

	if (contain_volatile_functions((Node *) listed) || bifang_ctes_may_fail(level, listed) ||
		bifang_results_may_fail(&scope) || bifang_wants_guard((Node *) listed, NULL))
		return false;
	IncrementVarSublevelsUp((Node *) listed, 1, 1);
	*split =
		(BifangUncorrelated){bifang_query_over(bifang_subquery_entry(listed, BIFANG_LISTED_NAME))};
	*outputs = copyObject(listed->targetList);
	bifang_foreach_node (TargetEntry, output, *outputs)
		output->expr = (Expr *) makeVarFromTargetEntry(1, output);
	return true;
}

/* Puts the list's columns in the places that the test has for them. */
static Node *
with_outputs(Node *node, List *outputs)
{
	const Param *p = (const Param *) node;

	if (node != NULL && IsA(node, Param) && p->paramkind == PARAM_SUBLINK)
		return copyObjectImpl(get_tle_by_resno(outputs, (AttrNumber) p->paramid)->expr);
	return expression_tree_mutator(node, with_outputs, outputs);
}

static BifangUncorrelated
copy_split(const BifangUncorrelated *split)
{
	return (BifangUncorrelated){copyObject(split->rows), list_copy(split->equalities), split->tests,
								split->correlated};
}

/* The server hashes a short list and tests it early in the scan, where it guards other conditions.
 */
static bool
may_be_guard(const BifangLevel *level, const SubLink *link)
{
	BifangSources sources;

	if (!level->wants_guard)
		return false;
	sources = bifang_sources_of(&(BifangScope){(Query *) link->subselect, &level->scope}, true);
	return bifang_sources_are_small(&sources);
}

/* The server does not compute x for an empty list, so x must not fail either. The NULLs of several
 * columns would need a test for each combination. */
static bool
begin_membership(Membership *m, BifangLevel *level, const SubLink *link, bool exact)
{
	List *outputs = ((Query *) link->subselect)->targetList;
	List *tests = bifang_conjuncts(link->testexpr, NIL);
	const bool correlated = contain_vars_of_level(link->subselect, 1);
	Query *rows = correlated ? plain_rows(link) : NULL;

	m->level = level;
	if (contain_subplans(link->testexpr) || (!correlated && may_be_guard(level, link)) ||
		(exact && (list_length(tests) > 1 || !can_run_again(level, link->subselect))))
		return false;
	if (correlated ? rows == NULL || bifang_may_fail((Node *) outputs, NULL) ||
						 !bifang_split_subquery(level, rows, &m->list)
				   : !wrap_list(level, link, &m->list, &outputs))
		return false;
	m->match = copy_split(&m->list);
	bifang_foreach (Node, test, tests)
		if (!bifang_split_add_equality(&m->match, with_outputs(test, outputs), 1))
			return false;
	return bifang_split_is_chosen(level, &m->match);
}

/* Has the list a row with this condition? */
static Expr *
any_where(const Membership *m, Node *condition)
{
	const BifangUncorrelated split = copy_split(&m->list);

	split.rows->jointree->quals = make_and_qual(split.rows->jointree->quals, condition);
	return (Expr *) (split.correlated ? bifang_split_join(m->level->scope.query, &split, JOIN_LEFT)
									  : bifang_split_exists(&split));
}

/* Is the result NULL, and not false, if no y equals x? */
static Expr *
is_unknown(const Membership *m)
{
	const List *sides = ((BifangEquality *) llast(m->match.equalities))->test->args;
	Expr *x_is_null = bifang_null_check(copyObjectImpl(linitial(sides)), IS_NULL);
	Expr *y_is_null = bifang_null_check(copyObjectImpl(lsecond(sides)), IS_NULL);
	Expr *has_rows = any_where(m, NULL);

	return bifang_case_when(x_is_null, has_rows, any_where(m, (Node *) y_is_null));
}

Node *
bifang_in_as_semi_join(BifangLevel *level, const SubLink *link, bool negated)
{
	Membership m;
	Node *match;

	if (!begin_membership(&m, level, link, negated))
		return NULL;
	match = bifang_split_exists(&m.match);
	return negated ? make_and_qual((Node *) make_notclause((Expr *) match),
								   (Node *) make_notclause(is_unknown(&m)))
				   : match;
}

Node *
bifang_in_as_left_join(BifangLevel *level, const SubLink *link, bool exact)
{
	Membership m;
	Node *match;

	if (!begin_membership(&m, level, link, exact))
		return NULL;
	match = bifang_split_join(level->scope.query, &m.match, JOIN_LEFT);
	if (!exact)
		return match;
	return (Node *) make_orclause(
		list_make2(match, make_andclause(list_make2(is_unknown(&m), makeBoolConst(false, true)))));
}
