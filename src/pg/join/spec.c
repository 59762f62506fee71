/*
 * pg/join/spec.c: see spec.h.
 */
#include "pg/join/spec.h"

#include "access/htup_details.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/pathnode.h"
#include "optimizer/tlist.h"

#include "pg/join/groups.h"
#include "pg/join/scale.h"

const BifangGroupsMethods *bifang_groups_methods;

typedef struct Planning
{
	PlannerInfo *root;
	BifangPipelinePlan *plan;
	bool failed;
} Planning;

/* The wide row of one pipeline. */
typedef struct Row
{
	Planning *planning;
	const RelOptInfo *scanned;
	List *added; /* Var * and PlaceHolderVar * */
} Row;

/* Outer joins mark the columns above them, which makes no other column of one. */
static bool
same_column(const Node *a, const Node *b)
{
	if (IsA(a, Var) && IsA(b, Var))
		return ((const Var *) a)->varno == ((const Var *) b)->varno &&
			   ((const Var *) a)->varattno == ((const Var *) b)->varattno;
	return IsA(a, PlaceHolderVar) && IsA(b, PlaceHolderVar) &&
		   ((const PlaceHolderVar *) a)->phid == ((const PlaceHolderVar *) b)->phid;
}

static int
index_of(const List *columns, const Node *column)
{
	for (int i = 0; i < list_length(columns); i++)
		if (same_column(list_nth(columns, i), column))
			return i;
	return -1;
}

static Node *
widen(Node *node, Row *row)
{
	int attno;

	if (node == NULL)
		return NULL;
	if (IsA(node, SubPlan) || IsA(node, AlternativeSubPlan) ||
		(IsA(node, Var) && ((const Var *) node)->varattno <= 0))
	{
		row->planning->failed = true;
		return node;
	}
	if (!IsA(node, Var) && !IsA(node, PlaceHolderVar))
		return expression_tree_mutator(node, widen, row);
	if (IsA(node, Var) && ((const Var *) node)->varno == (int) row->scanned->relid)
		attno = ((const Var *) node)->varattno;
	else
	{
		attno = row->scanned->max_attr + 1 + index_of(row->added, node);
		row->planning->failed |= attno == row->scanned->max_attr;
	}
	return (Node *) makeVar((int) row->scanned->relid, (AttrNumber) attno, exprType(node),
							bifang_guessed_typmod(row->planning->root, node), exprCollation(node),
							0);
}

static Node *
without_columns(Node *node, void *context)
{
	if (node != NULL && (IsA(node, Var) || IsA(node, PlaceHolderVar)))
		return (Node *) makeNullConst(exprType(node), exprTypmod(node), exprCollation(node));
	return node == NULL ? NULL : expression_tree_mutator(node, without_columns, context);
}

static List *
widened(Row *row, List *exprs)
{
	List *wide = (List *) widen((Node *) exprs, row);

	fix_opfuncids((Node *) wide);
	return wide;
}

/* For expressions that the plan has nowhere else. */
static List *
widened_and_noted(Row *row, List *exprs)
{
	BifangPipelinePlan *plan = row->planning->plan;

	plan->dependencies =
		list_concat(plan->dependencies, (List *) without_columns((Node *) exprs, NULL));
	return widened(row, exprs);
}

/* The columns of a join's inner side that are used, as that side gives them. */
static List *
added_columns(const BifangJoinStep *step, const List *used)
{
	const List *given = step->inner->reltarget->exprs;
	List *added = NIL;
	ListCell *lc;

	foreach (lc, given)
		if (index_of(used, lfirst(lc)) >= 0)
			added = lappend(added, lfirst(lc));
	return added;
}

static List *
used_columns(const BifangPipelinePath *path, List *results)
{
	List *exprs = list_make1(results);
	ListCell *lc;

	foreach (lc, path->joins)
	{
		const BifangJoinStep *step = lfirst(lc);

		exprs = lappend(exprs, list_make3(step->outer_keys, step->on, step->after));
	}
	return pull_var_clause((Node *) exprs, PVC_RECURSE_AGGREGATES | PVC_INCLUDE_PLACEHOLDERS);
}

static Integer *
add_child(Planning *p, Path *child)
{
	p->plan->children = lappend(p->plan->children, child);
	return makeInteger(list_length(p->plan->children) - 1);
}

static List *
spec_of_rows(Planning *p, const BifangJoinStep *step, List *results)
{
	PathTarget *target = create_empty_pathtarget();
	List *columns = NIL;
	ListCell *lc;

	foreach (lc, results)
	{
		const Node *e = lfirst(lc);

		add_column_to_pathtarget(target, lfirst(lc), 0);
		columns = lappend(columns, makeNullConst(exprType(e), bifang_guessed_typmod(p->root, e),
												 exprCollation(e)));
	}
	return list_make5(
		add_child(p, (Path *) create_projection_path(p->root, step->inner, step->path,
													 set_pathtarget_cost_width(p->root, target))),
		makeInteger(-1), NIL, columns,
		step->has_groups ? bifang_groups_methods->plan(step->inner, results) : NIL);
}

/* `results` of the outermost pipeline are also in the plan's target list. */
static List *
spec_of(Planning *p, const BifangPipelinePath *path, List *results, bool outermost)
{
	const List *used = used_columns(path, results);
	Integer *child = add_child(p, path->scan);
	Row row = {p, path->scan->parent, NIL};
	List *joins = NIL;
	ListCell *lc;

	check_stack_depth();
	foreach (lc, path->joins)
	{
		const BifangJoinStep *step = lfirst(lc);
		List *added = added_columns(step, used);
		List *given = list_concat_copy(step->inner_keys, added);
		List *source = step->pipeline != NULL ? spec_of(p, step->pipeline, given, false)
											  : spec_of_rows(p, step, given);

		row.added = list_concat(row.added, added);
		joins = lappend(joins, list_make5(makeInteger(step->kind), source,
										  widened_and_noted(&row, step->outer_keys),
										  widened_and_noted(&row, step->on),
										  widened_and_noted(&row, step->after)));
		llast(joins) = list_concat(
			llast(joins), list_make2(makeInteger((int) Min(step->inner->rows, PG_INT32_MAX)),
									 makeInteger(step->hints)));
	}
	p->failed |= row.scanned->max_attr + list_length(row.added) > MaxTupleAttributeNumber;
	return list_make4(child, makeInteger(row.scanned->max_attr), joins,
					  outermost ? widened(&row, results) : widened_and_noted(&row, results));
}

/* A table that does not fit in memory makes scans run again, and they must give the same rows. */
bool
bifang_pipeline_plan(PlannerInfo *root, const BifangPipelinePath *path, List *results,
					 BifangPipelinePlan *out)
{
	Planning p = {root, out, contain_volatile_functions((Node *) root->parse->jointree)};

	*out = (BifangPipelinePlan){NIL};
	out->spec = spec_of(&p, path, results, true);
	return !p.failed;
}

/* Compiling ----------------------------------------------------------------------------------- */

static bool
compile_clauses(BifangCompiler *c, const List *clauses, int32 *out)
{
	ListCell *lc;

	*out = BF_EXPR_NONE;
	foreach (lc, clauses)
	{
		*out = bifang_compile_clause(c, *out, lfirst(lc));
		if (*out == BF_EXPR_NONE)
			return false;
	}
	return true;
}

bool
bifang_spec_compile(const List *spec, BifangCompiler *c, BfJoin *joins)
{
	bool compiled = true;
	ListCell *lc;

	c->n_scanned = bifang_spec_int(spec, BIFANG_SPEC_SCANNED);
	foreach (lc, bifang_spec_list(spec, BIFANG_SPEC_JOINS))
	{
		const List *join = lfirst(lc);
		const List *keys = bifang_spec_list(join, BIFANG_JOIN_KEYS);
		BfJoin *j = &joins[foreach_current_index(lc)];

		j->kind = (BfJoinKind) bifang_spec_int(join, BIFANG_JOIN_KIND);
		for (int k = 0; k < list_length(keys); k++)
		{
			j->keys[k] = bifang_compile_even(c, list_nth(keys, k)).expr;
			compiled &= j->keys[k] != BF_EXPR_NONE;
		}
		compiled &= compile_clauses(c, bifang_spec_list(join, BIFANG_JOIN_ON), &j->on);
		compiled &= compile_clauses(c, bifang_spec_list(join, BIFANG_JOIN_AFTER), &j->after);
	}
	return compiled;
}
