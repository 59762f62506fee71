/*
 * pg/query/subquery/internal.h: declarations shared by the files that rewrite subqueries as joins
 * (subquery.h).
 *
 *   plan.c (the hook) --> sublinks.c --> aggregates.c, exists.c, lateral.c --> split.c
 *                '---> unused.c   '--> changes.c
 *                '---> settings.c
 *   All of them use traits.c and sources.c.
 */
#ifndef BIFANG_PG_QUERY_SUBQUERY_INTERNAL_H
#define BIFANG_PG_QUERY_SUBQUERY_INTERNAL_H

#include "postgres.h"

#include "optimizer/optimizer.h"
#include "rewrite/rewriteManip.h"

#include "pg/expr/nodes.h"
#include "pg/query/subquery/sources.h"
#include "pg/query/subquery/subquery.h"
#include "pg/server/dependence.h"

/* The aliases of the subqueries that the rewrites add. */
#define BIFANG_GROUPED_NAME "grouped"
#define BIFANG_LISTED_NAME "listed"
#define BIFANG_CANDIDATES_NAME "candidates"

/*
 * The factor by which a join's estimated cost may exceed the subquery's and still win. The number
 * of a subquery's runs is often estimated far too low, and a hash join hardly depends on it.
 */
#define BIFANG_DOUBT_FACTOR 10.0

/*
 * State of one pass that rewrites a statement's subqueries as joins. A rewrite is doubtful if the
 * subquery may be much cheaper.
 */
typedef struct BifangRewritePass
{
	/* The pass also rewrites subqueries that may be much cheaper than their joins. */
	bool dares;
	bool changed; /* the pass has made a rewrite */
	/*
	 * Greatest factor by which a rewrite may seem costlier and still win; 0: all rewrites surely
	 * gain.
	 */
	double factor;
	bool keeps_loops;	 /* the pass rewrites no subquery as a top-N join */
	bool has_candidates; /* the pass has rewritten a subquery as a top-N join */
} BifangRewritePass;

/* A query whose own subqueries are being rewritten. */
typedef struct BifangLevel
{
	BifangScope scope;
	BifangSources from; /* tables and CTEs of the query's FROM, before any rewrite */
	BifangRewritePass *pass;
	/*
	 * Cost factor allowed for the next subquery's join (BIFANG_DOUBT_FACTOR); 0: all rows are
	 * wanted.
	 */
	double doubt;
	/* A condition can fail, and may rely on a subquery to exclude the failing rows. */
	bool wants_guard;
	bool runs_rarely; /* a subquery may run for few rows, however large the query's tables are */
	List *done;		  /* the subqueries that are left joins already; see sublinks.c */
} BifangLevel;

/* An equality between a subquery and its query. The columns of both sides are of level 0. */
typedef struct BifangEquality
{
	OpExpr *test;
	int inner; /* which argument is the subquery's */
} BifangEquality;

/* A subquery, split into its uncorrelated part and the conditions that refer to the outer query. */
typedef struct BifangUncorrelated
{
	Query *rows;	  /* the uncorrelated part; has only FROM and WHERE at first */
	List *equalities; /* BifangEquality *: the correlations, which become join keys */
	List *tests;	  /* the subquery's conditions on outer columns alone */
	/* The subquery refers to the outer query other than by the comparison of IN. */
	bool correlated;
} BifangUncorrelated;

/*
 * The functions below inspect and build parts of queries. `context` is for the server's walkers,
 * and may be NULL. See traits.c.
 */
/* Appends the operands of a possibly nested AND to `list`, and returns the list. */
extern List *bifang_conjuncts(Node *clause, List *list);
extern Node *bifang_conjunction(List *clauses);
/* Moves the wanted conditions of inner joins to WHERE, unless an outer join is in the way. */
extern void bifang_hoist_conditions(Query *q, bool (*wanted)(Node *));
extern RangeTblEntry *bifang_subquery_entry(Query *subquery, const char *name);
/* Appends an entry to the query's range table, and returns a RangeTblRef for it. */
extern Node *bifang_add_entry(Query *q, RangeTblEntry *rte);
/*
 * Makes a SELECT with an empty target list over one range table entry, which the caller may set
 * later.
 */
extern Query *bifang_query_over(RangeTblEntry *rte);
/* True if the query has no clauses other than SELECT, FROM and WHERE. */
extern bool bifang_query_is_plain(const Query *q);
/*
 * True if this part of the query's FROM and WHERE can raise an error for some rows
 * (bifang_may_fail).
 */
extern bool bifang_rows_may_fail(Node *node, const BifangScope *scope);
/*
 * True if the select list of the query, or of a subquery in its FROM, can raise an error for some
 * rows (bifang_may_fail).
 */
extern bool bifang_results_may_fail(const BifangScope *scope);
/* Is it unsafe to run the CTEs of a subquery to their end? */
extern bool bifang_ctes_may_fail(const BifangLevel *level, Query *subquery);
/*
 * True for an OR or a CASE in which a test of a parameter guards a use that can fail, as in `$1 =
 * 'all' OR EXISTS (... $1::int ...)`.
 */
extern bool bifang_parameter_is_guard(Node *node);
/*
 * True if running the query or expression again might give other rows. If `scope` is NULL, that is
 * assumed of every CTE.
 */
extern bool bifang_may_vary(Node *node, const BifangScope *scope);
/* Can the query return its first rows before it has read all? */
extern bool bifang_query_streams(const Query *q);

/* ---- turning correlated subqueries into joins (split.c) ---- */

/*
 * Returns a copy of an expression, with its Vars adjusted for a query nested `levels` deeper. A
 * negative number moves the expression outwards.
 */
extern Node *bifang_copy_for_sublevel(const void *node, int levels);
/*
 * Removes the target list from `rows`, a copy of a subquery, and moves its correlated conditions to
 * *correlated. False: the rest is correlated too, or might fail for rows that the subquery would
 * not have met.
 */
extern bool bifang_take_correlation(const BifangLevel *level, Query *rows, List **correlated);
extern Node *bifang_sublink(SubLinkType type, Query *q);
/*
 * True if the pass allows a rewrite that may lose: `doubt` is the factor by which it may seem
 * costlier and still win, or 0 for a sure gain. If it is allowed, records the rewrite in the pass.
 */
extern bool bifang_pass_allows_rewrite(BifangRewritePass *pass, double doubt);
/*
 * Adds `e` to the query's target list, or with `shares` reuses an equal target. Returns a Var for
 * it in range table entry `rtindex`.
 */
extern Var *bifang_output_of(Query *q, int rtindex, Node *e, bool shares);
/* Replaces a list of the query's FROM items with their left join to a new entry. */
extern void bifang_add_left_join(Query *q, List **left, RangeTblEntry *right, Node *quals);
/*
 * Splits `rows`, a copy of a plain subquery, into its uncorrelated part and its correlations.
 * False: it has no equality with the query, has another correlation than equalities and tests of
 * outer columns alone, or might fail for the rows of keys that the query does not have.
 */
extern bool bifang_split_subquery(const BifangLevel *level, Query *rows, BifangUncorrelated *split);
/*
 * Adds a clause to split->equalities. Returns false unless it is an equality that a hash join with
 * the grouped subquery can test.
 */
extern bool bifang_split_add_equality(BifangUncorrelated *split, Node *clause, int inner);
/*
 * Decides whether the split subquery becomes a join. After true, the caller must complete the
 * rewrite.
 */
extern bool bifang_split_is_chosen(BifangLevel *level, const BifangUncorrelated *split);
/*
 * Adds `e` to the target list of the subquery `rows`. Returns the Var by which `q` reads it once
 * `rows` is added as its next join.
 */
extern Var *bifang_joined_output(const Query *q, Query *rows, Node *e, JoinType type);
/*
 * Groups the split subquery by its keys, and joins it to the query's FROM. For an inner join,
 * returns the join condition, which belongs in WHERE. For a left join, returns the test whether a
 * row has a match.
 */
extern Node *bifang_split_join(Query *q, const BifangUncorrelated *split, JoinType type);
/*
 * Returns an EXISTS that tests whether an outer row has a match in the split subquery, for the
 * server to pull up or to run once.
 */
extern Node *bifang_split_exists(const BifangUncorrelated *split);

/* Rewrites the LATERAL subqueries in a FromExpr or a JoinExpr of the query. See lateral.c. */
extern void bifang_rewrite_laterals(BifangLevel *level, Node *tree);
/*
 * Returns an aggregate's value from a column of a left join. Without a match, that is 0 for count()
 * and else NULL. See aggregates.c.
 */
extern Node *bifang_aggregate_of_no_rows(const Aggref *a, Var *column);

/*
 * The functions below rewrite one subquery as a join. They return the expression that replaces
 * their argument, or NULL if it stays (aggregates.c, exists.c, lateral.c).
 */
extern Node *bifang_array_as_top_join(BifangLevel *level, const SubLink *link);
extern Node *bifang_value_as_top_join(BifangLevel *level, const SubLink *link);
/* Rewrites a WHERE condition whose only subquery is the aggregate `link` as an inner join. */
extern Node *bifang_aggregate_as_inner_join(BifangLevel *level, Node *clause, const SubLink *link);
extern Node *bifang_aggregate_as_left_join(BifangLevel *level, const SubLink *link);
/* Rewrites a WHERE condition that is an IN or a NOT IN as a semi or anti join. */
extern Node *bifang_in_as_semi_join(BifangLevel *level, const SubLink *link, bool negated);
/*
 * Rewrites an IN in any position as a left join. Without `exact`, the result is false in place of
 * NULL.
 */
extern Node *bifang_in_as_left_join(BifangLevel *level, const SubLink *link, bool exact);
extern Node *bifang_exists_as_left_join(BifangLevel *level, const SubLink *link);

/*
 * Rewrites the subqueries of the scope's query as joins. `limited`: the query's consumer may stop
 * early. `repeated`: the query may run many times. See sublinks.c.
 */
extern void bifang_rewrite_subqueries(const BifangScope *scope, BifangRewritePass *pass,
									  bool limited, bool repeated);
/*
 * Copies the conditions of a CTE's readers into the CTE, for the columns that all its readers
 * restrict. It works on the CTEs of the scope's query. See ctes.c.
 */
extern void bifang_filter_ctes(const BifangScope *scope, BifangRewritePass *pass);

/* ---- settings that change between two rows (settings.c) ---- */

/* Returns what the work depends on that joins would do at once, and subqueries for each row. */
extern BifangDependence bifang_late_subquery_work(Query *q);
/* True if a setting of that work can change unnoticed. */
extern bool bifang_joins_outlive_settings(Query *q, BifangDependence late);
/* Lists the settings of that work in a plan with joins, for bifang_watch_joined_settings(). */
extern void bifang_note_joined_settings(PlannedStmt *stmt, BifangDependence late);

/* ---- subqueries of UPDATE and DELETE (changes.c) ---- */

/* Is the query an UPDATE or DELETE whose targets are all our tables? */
extern bool bifang_query_changes_ours(const Query *q);
/*
 * Returns the replacement for a subquery of an UPDATE or DELETE: a CASE that gives `joined`
 * normally, and runs the original `written` when a concurrently updated row is rechecked.
 */
extern Node *bifang_with_recheck(const Query *q, const Node *written, Node *joined);

/* ---- finding the first rows before reading whole documents (first_rows.c) ---- */

/* True if the query returns whole JSON documents, with ORDER BY on a member and a LIMIT. */
extern bool bifang_wants_first_documents(const Query *q);
/*
 * For a query of whole JSON documents with ORDER BY on a member and a LIMIT, adds a condition that
 * finds the first rows by reading only the ordering member, where that pays.
 */
extern void bifang_find_first_documents(Query *q, BifangRewritePass *pass);

#endif
