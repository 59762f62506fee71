/*
 * pg/query/subquery/sublinks.c: finds the subqueries that one query runs for each row of its FROM,
 * and replaces them as their place allows; see subquery.h.
 */
#include "pg/query/subquery/internal.h"

#include "miscadmin.h"
#include "optimizer/clauses.h"

#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

typedef struct Replaced
{
	const Node *from;
	Node *to;
	bool exact; /* also where `from` is NULL */
} Replaced;

typedef struct Grouping
{
	BifangLevel *level;
	List *keys; /* Replaced * */
} Grouping;

static Node *in_value(Node *node, BifangLevel *level);

static Node *
replacement(const List *known, const Node *node, bool exact)
{
	bifang_foreach (const Replaced, r, known)
		if ((r->exact || !exact) && equal(r->from, node))
			return copyObject(r->to);
	return NULL;
}

/* Expressions --------------------------------------------------------------------------------- */

/* Equal subqueries share their join. */
static Node *
as_left_join(Node *node, BifangLevel *level, bool exact)
{
	const Query *q = level->scope.query;
	Node *joined = replacement(level->done, node, exact);
	SubLink *link;

	if (joined != NULL)
		return joined;
	if (q->commandType != CMD_SELECT && !contain_vars_of_level(((SubLink *) node)->subselect, 1))
		return node;
	link = (SubLink *) expression_tree_mutator(node, in_value, level);
	if (link->subLinkType == EXPR_SUBLINK)
		joined = bifang_aggregate_as_left_join(level, link);
	else if (link->subLinkType == EXISTS_SUBLINK)
		joined = bifang_exists_as_left_join(level, link);
	else if (link->subLinkType == ANY_SUBLINK)
		joined = bifang_in_as_left_join(level, link, exact);
	else if (link->subLinkType == ARRAY_SUBLINK)
		joined = bifang_array_as_top_join(level, link);
	if (joined == NULL && link->subLinkType == EXPR_SUBLINK)
		joined = bifang_value_as_top_join(level, link);
	if (joined == NULL)
		return (Node *) link;
	if (q->commandType != CMD_SELECT && bms_is_member(q->resultRelation, pull_varnos(NULL, node)))
		joined = bifang_with_recheck(q, node, joined);
	level->done = lappend(
		level->done, BIFANG_NEW(Replaced, node, joined, exact || link->subLinkType != ANY_SUBLINK));
	return joined;
}

/* Here NULL counts as false. */
static Node *
in_condition(Node *node, BifangLevel *level)
{
	List *args = NIL;

	check_stack_depth();
	if (node != NULL && IsA(node, SubLink))
		return as_left_join(node, level, false);
	if (!is_andclause(node) && (!is_orclause(node) || bifang_parameter_is_guard(node)))
		return in_value(node, level);
	bifang_foreach (Node, argument, ((BoolExpr *) node)->args)
		args = lappend(args, in_condition(argument, level));
	return (Node *) makeBoolExpr(((BoolExpr *) node)->boolop, args, -1);
}

static Node *
in_value(Node *node, BifangLevel *level)
{
	CaseWhen *when;

	if (node != NULL && bifang_parameter_is_guard(node))
		return node;
	if (node != NULL && IsA(node, SubLink))
		return as_left_join(node, level, true);
	if (node == NULL || !IsA(node, CaseWhen))
		return expression_tree_mutator(node, in_value, level);
	when = makeNode(CaseWhen);
	when->expr = (Expr *) in_condition((Node *) ((CaseWhen *) node)->expr, level);
	when->result = (Expr *) in_value((Node *) ((CaseWhen *) node)->result, level);
	when->location = -1;
	return (Node *) when;
}

/* WHERE --------------------------------------------------------------------------------------- */

static bool
find_sublinks(Node *node, List **found)
{
	if (node != NULL && IsA(node, SubLink))
		*found = lappend(*found, node);
	return node != NULL && expression_tree_walker(node, find_sublinks, found);
}

/* The server makes a semi or anti join of it. */
static bool
is_pulled_up(const SubLink *link, bool negated)
{
	const Query *q = (const Query *) link->subselect;

	if (link->subLinkType == EXISTS_SUBLINK)
		return !contain_vars_of_level((Node *) q->jointree->fromlist, 1);
	return link->subLinkType == ANY_SUBLINK && !negated &&
		   !contain_vars_of_level(link->subselect, 1);
}

static Node *
in_conjunct(Node *clause, BifangLevel *level)
{
	const bool is_select = level->scope.query->commandType == CMD_SELECT;
	const bool negated = is_notclause(clause);
	const SubLink *top = negated ? (SubLink *) get_notclausearg(clause) : (SubLink *) clause;
	List *links = NIL;
	Node *joined = NULL;

	find_sublinks(clause, &links);
	if (links == NIL || (IsA(top, SubLink) && is_pulled_up(top, negated)))
		return clause;
	/* A recheck needs a join that keeps every row. */
	if (is_select && IsA(top, SubLink) && top->subLinkType == ANY_SUBLINK)
		joined = bifang_in_as_semi_join(level, top, negated);
	else if (is_select && list_length(links) == 1)
		joined = bifang_aggregate_as_inner_join(level, clause, linitial(links));
	if (joined != NULL)
		return joined;
	joined = in_condition(clause, level);
	/* The planner would test parts of an OR in the scans, where no subquery guards them. */
	return !IsA(clause, BoolExpr) || !bifang_wants_guard(joined, NULL) || equal(joined, clause)
			   ? joined
			   : (Node *) bifang_truth_check((Expr *) joined, IS_TRUE);
}

/* A condition with a subquery is tested before a join's, and may be its guard. As a join of its own
 * it could come later. */
static bool
join_wants_guard(Node *node, void *context)
{
	if (node == NULL || IsA(node, RangeTblRef))
		return false;
	if (IsA(node, FromExpr) || IsA(node, JoinExpr) || IsA(node, List) || is_andclause(node))
		return expression_tree_walker(node, join_wants_guard, NULL);
	return !contain_subplans(node) && bms_num_members(pull_varnos(NULL, node)) > 1 &&
		   bifang_wants_guard(node, NULL);
}

static void
in_where(Query *q, BifangLevel *level)
{
	List *clauses;

	if (join_wants_guard((Node *) q->jointree, NULL))
		return;
	bifang_hoist_conditions(q, contain_subplans);
	clauses = bifang_conjuncts(q->jointree->quals, NIL);
	bifang_foreach (Node, clause, clauses)
	{
		lfirst(bifang_foreach_cell(clause)) = in_conjunct(clause, level);
		q->jointree->quals = bifang_conjunction(clauses);
	}
}

/* The select list ----------------------------------------------------------------------------- */

/* In what is computed once for each group, only the keys and the aggregates' inputs change. */
static Node *
in_grouped(Node *node, Grouping *g)
{
	Node *key = replacement(g->keys, node, true);
	Aggref *a;

	if (key != NULL)
		return key;
	if (node == NULL || IsA(node, SubLink))
		return node;
	if (!IsA(node, Aggref))
		return expression_tree_mutator(node, in_grouped, g);
	a = copyObject((Aggref *) node);
	a->args = (List *) in_value((Node *) a->args, g->level);
	a->aggfilter = (Expr *) in_condition((Node *) a->aggfilter, g->level);
	return (Node *) a;
}

/* Under grouping sets, an expression around a key must keep finding it. */
static void
in_groups(Query *q, BifangLevel *level)
{
	List **hidden = bifang_group_expressions(q);
	Grouping g = {level};

	if (hidden != NULL && q->groupingSets == NIL)
		*hidden = (List *) in_value((Node *) *hidden, level);
	bifang_foreach (SortGroupClause, clause, q->groupingSets == NIL ? q->groupClause : NIL)
	{
		Node *key = get_sortgroupclause_expr(clause, q->targetList);

		if (contain_subplans(key))
			g.keys = lappend(g.keys, BIFANG_NEW(Replaced, key, in_value(key, level), true));
	}
	q->targetList = (List *) in_grouped((Node *) q->targetList, &g);
	q->havingQual = in_grouped(q->havingQual, &g);
}

/* Under a LIMIT, a result that is no sort key is computed for a known number of rows. */
static void
in_results(Query *q, BifangLevel *level, bool limited)
{
	const double doubt = level->doubt;
	const bool runs_rarely = level->runs_rarely;

	bifang_foreach (TargetEntry, entry, q->targetList)
	{
		level->doubt = limited && entry->ressortgroupref == 0 ? 1 : doubt;
		level->runs_rarely = runs_rarely || (limited && entry->ressortgroupref == 0);
		entry->expr = (Expr *) in_value((Node *) entry->expr, level);
	}
}

void
bifang_rewrite_subqueries(const BifangScope *scope, BifangRewritePass *pass, bool limited,
						  bool repeated)
{
	Query *q = scope->query;
	BifangLevel level = {*scope, bifang_sources_of(scope, false), pass};
	/* An index may have the rows in order. */
	const bool stops_early =
		limited && bifang_query_streams(q) && (q->sortClause == NIL || !level.from.ours);

	level.runs_rarely = stops_early || repeated;
	bifang_rewrite_laterals(&level, (Node *) q->jointree);
	if (level.runs_rarely || bifang_sources_are_small(&level.from))
		level.doubt = BIFANG_DOUBT_FACTOR;
	/* The conditions of the query around it can move in, with the expressions of the results. */
	level.wants_guard = bifang_wants_guard((Node *) q->jointree, NULL) ||
						(scope->outer != NULL && bifang_wants_guard((Node *) q->targetList, NULL));
	in_where(q, &level);
	if (q->hasAggs || q->groupClause != NIL || q->groupingSets != NIL || q->havingQual != NULL)
		in_groups(q, &level);
	else
		in_results(q, &level, limited);
}
