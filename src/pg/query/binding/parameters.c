/*
 * pg/query/binding/parameters.c: replaces $1, $2 and the variables of functions by their values.
 */
#include "pg/query/binding/internal.h"

#include "nodes/makefuncs.h"
#include "utils/datum.h"
#include "utils/lsyscache.h"

#include "pg/server/walkers.h"

typedef struct Parameters
{
	ParamListInfo values;
	uint16 flags;
	bool has_replaced;
} Parameters;

static bool
is_parameter(const Node *node)
{
	return IsA(node, Param) && ((const Param *) node)->paramkind == PARAM_EXTERN;
}

static bool
find_parameter(Node *node, void *context)
{
	if (node == NULL || is_parameter(node))
		return node != NULL;
	return IsA(node, Query) ? query_tree_walker((Query *) node, find_parameter, NULL, 0)
							: expression_tree_walker(node, find_parameter, NULL);
}

bool
bifang_has_open_parameters(Query *q)
{
	return find_parameter((Node *) q, NULL);
}

/* A variable that has no value yet, or has changed its type, is left to the executor's errors. */
static Node *
value_of(Param *param, Parameters *p)
{
	ParamExternData space;
	const ParamExternData *given;
	int16 length;
	bool by_value;

	if (param->paramid < 1 || param->paramid > p->values->numParams)
		return (Node *) param;
	given = p->values->paramFetch != NULL
				? p->values->paramFetch(p->values, param->paramid, true, &space)
				: &p->values->params[param->paramid - 1];
	if (given->ptype != param->paramtype || (given->pflags & p->flags) != p->flags)
		return (Node *) param;
	get_typlenbyval(param->paramtype, &length, &by_value);
	p->has_replaced = true;
	return (Node *) makeConst(param->paramtype, param->paramtypmod, param->paramcollid, length,
							  given->isnull ? 0 : datumCopy(given->value, by_value, length),
							  given->isnull, by_value);
}

static Node *
replace(Node *node, Parameters *p)
{
	if (node != NULL && IsA(node, Query))
		return (Node *) query_tree_mutator((Query *) node, replace, p, QTW_DONT_COPY_QUERY);
	return node != NULL && is_parameter(node) ? value_of((Param *) node, p)
											  : expression_tree_mutator(node, replace, p);
}

bool
bifang_bind_parameters(Query *q, ParamListInfo params, uint16 flags)
{
	Parameters p = {params, flags};

	if (params != NULL && bifang_has_open_parameters(q))
		(void) replace((Node *) q, &p);
	return p.has_replaced;
}
