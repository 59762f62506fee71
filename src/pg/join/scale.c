/*
 * pg/join/scale.c: see scale.h.
 */
#include "pg/join/scale.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/fmgroids.h"

#include "pg/compute/compile.h"
#include "pg/server/host.h"

#define PRECISION 38

int
bifang_scale_of(Expr *e)
{
	BifangCompiler *c = bifang_compiler_new(NULL, false);
	const BifangTerm t = bifang_compile_even(c, e);

	bifang_arena_free(c->arena);
	return t.expr != BF_EXPR_NONE && t.form.kind == BF_LANE_INT ? t.form.scale : -1;
}

int32
bifang_typmod_of_scale(int scale)
{
	return scale < 0 ? -1 : (PRECISION << 16 | scale) + VARHDRSZ;
}

static Node *as_columns(Node *node, PlannerInfo *root);

static int
scale_of_result(const Aggref *a, PlannerInfo *root)
{
	if (a->aggfnoid == F_SUM_INT8)
		return 0;
	return a->aggfnoid == F_SUM_NUMERIC || a->aggfnoid == F_MIN_NUMERIC ||
				   a->aggfnoid == F_MAX_NUMERIC
			   ? bifang_scale_of(
					 (Expr *) as_columns((Node *) linitial_node(TargetEntry, a->args)->expr, root))
			   : -1;
}

/* Gives the columns their guesses, and makes the aggregates columns. */
static Node *
as_columns(Node *node, PlannerInfo *root)
{
	if (node == NULL || (!IsA(node, Var) && !IsA(node, Aggref)))
		return expression_tree_mutator(node, as_columns, root);
	return (Node *) makeVar(1, 1, exprType(node),
							IsA(node, Var)
								? bifang_guessed_typmod(root, node)
								: bifang_typmod_of_scale(scale_of_result((Aggref *) node, root)),
							exprCollation(node), 0);
}

int32
bifang_guessed_typmod(const PlannerInfo *root, const Node *e)
{
	const Var *v = (const Var *) e;
	const RelOptInfo *rel;
	const TargetEntry *result;

	check_stack_depth();
	if (!IsA(e, Var) || v->vartype != NUMERICOID || v->vartypmod >= 0 || v->varlevelsup > 0 ||
		v->varno >= root->simple_rel_array_size)
		return exprTypmod(e);
	rel = root->simple_rel_array[v->varno];
	result = rel == NULL || rel->subroot == NULL
				 ? NULL
				 : get_tle_by_resno(rel->subroot->parse->targetList, v->varattno);
	return result == NULL ? -1
						  : bifang_typmod_of_scale(bifang_scale_of(
								(Expr *) as_columns((Node *) result->expr, rel->subroot)));
}
