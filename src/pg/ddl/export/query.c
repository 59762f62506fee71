/*
 * pg/ddl/export/query.c: a query that a user has passed as text; see query.h.
 */
#include "pg/ddl/export/query.h"

#include "access/relation.h"
#include "access/xact.h"
#include "catalog/partition.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "rewrite/rewriteHandler.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"

/* ---- dimensions ---- */

/* A partition does not inherit the number of dimensions that an array was declared with. */
int
bifang_declared_dimensions(Relation source, Form_pg_attribute att)
{
	const bool inherits = source != NULL && source->rd_rel->relispartition;
	int n_dims = att->attndims;

	bifang_foreach_oid (ancestor,
						inherits ? get_partition_ancestors(RelationGetRelid(source)) : NIL)
	{
		HeapTuple row = SearchSysCacheCopyAttName(ancestor, NameStr(att->attname));

		if (row != NULL)
			n_dims = Max(n_dims, ((Form_pg_attribute) GETSTRUCT(row))->attndims);
	}
	return n_dims;
}

/* `levels` are the expression's query and those around it. 0: nothing declares any. */
static int dimensions_of(const Node *expr, List *levels);

static int
dimensions_in_result(Query *query, AttrNumber column, List *outer)
{
	const TargetEntry *entry = get_tle_by_resno(
		query->commandType == CMD_SELECT ? query->targetList : query->returningList, column);

	return entry != NULL ? dimensions_of((Node *) entry->expr, lcons(query, list_copy(outer))) : 0;
}

static int
dimensions_in_relation(Oid relid, AttrNumber column)
{
	Relation rel = relation_open(relid, AccessShareLock);
	const int n =
		rel->rd_rel->relkind == RELKIND_VIEW
			? dimensions_in_result(get_view_query(rel), column, NIL)
			: bifang_declared_dimensions(rel, TupleDescAttr(RelationGetDescr(rel), column - 1));

	relation_close(rel, NoLock);
	return n;
}

static int
dimensions_in_cte(const RangeTblEntry *rte, AttrNumber column, List *levels)
{
	levels = list_copy_tail(levels, (int) rte->ctelevelsup);
	bifang_foreach_node (CommonTableExpr, cte,
						 rte->self_reference ? NIL : linitial_node(Query, levels)->cteList)
		if (strcmp(cte->ctename, rte->ctename) == 0)
			return dimensions_in_result((Query *) cte->ctequery, column, levels);
	return 0;
}

static int
dimensions_of_column(const Var *var, List *levels)
{
	List *own = list_copy_tail(levels, (int) var->varlevelsup);
	const RangeTblEntry *rte = rt_fetch(var->varno, linitial_node(Query, own)->rtable);
	List **groups = bifang_group_expressions(linitial(own));

	switch (var->varattno > 0 ? rte->rtekind : RTE_RESULT)
	{
		case RTE_RELATION: return dimensions_in_relation(rte->relid, var->varattno);
		case RTE_SUBQUERY: return dimensions_in_result(rte->subquery, var->varattno, own);
		case RTE_CTE: return dimensions_in_cte(rte, var->varattno, own);
		case RTE_JOIN: return dimensions_of(list_nth(rte->joinaliasvars, var->varattno - 1), own);
		case RTE_VALUES:
			return dimensions_of(list_nth(linitial(rte->values_lists), var->varattno - 1), own);
		case RTE_FUNCTION:
		case RTE_TABLEFUNC:
		case RTE_NAMEDTUPLESTORE:
		case RTE_RESULT: return 0;
		default:
			return groups != NULL ? dimensions_of(list_nth(*groups, var->varattno - 1), own) : 0;
	}
}

static int
dimensions_of(const Node *expr, List *levels)
{
	const ArrayExpr *array = (const ArrayExpr *) expr;
	const Const *constant = (const Const *) expr;
	int inner;

	check_stack_depth();
	if (expr == NULL || !type_is_array_domain(exprType(expr)))
		return 0;
	switch (nodeTag(expr))
	{
		case T_Var: return dimensions_of_column((const Var *) expr, levels);
		case T_Const:
			return constant->constisnull ? 0 : ARR_NDIM(DatumGetArrayTypeP(constant->constvalue));
		case T_RelabelType:
			return dimensions_of((Node *) ((const RelabelType *) expr)->arg, levels);
		case T_ArrayCoerceExpr:
			return dimensions_of((Node *) ((const ArrayCoerceExpr *) expr)->arg, levels);
		case T_CoalesceExpr:
			return dimensions_of(linitial(((const CoalesceExpr *) expr)->args), levels);
		case T_ArrayExpr:
			inner = array->multidims && array->elements != NIL
						? dimensions_of(linitial(array->elements), levels)
						: 0;
			return array->multidims ? Max(inner, 1) + 1 : 1;
		default: return 0;
	}
}

TupleDesc
bifang_query_result(Query *query)
{
	TupleDesc desc = ExecCleanTypeFromTL(query->targetList);

	for (int i = 0; i < desc->natts; i++)
		TupleDescAttr(desc, i)->attndims =
			(int16) dimensions_in_result(query, (AttrNumber) (i + 1), NIL);
	return desc;
}

/* Rules can add queries only to statements that change rows. */
TupleDesc
bifang_prepared_result(CachedPlanSource *source)
{
	(void) CachedPlanGetTargetList(source, NULL);
	return bifang_query_result(copyObjectImpl(llast(source->query_list)));
}

/* ---- text ---- */

BifangQuery
bifang_query_prepare(const char *text)
{
	SPIPlanPtr plan = SPI_prepare(text, 0, NULL);
	CachedPlanSource *source;
	const RawStmt *statement;
	const char *start;
	List *sources;

	if (plan == NULL)
		elog(ERROR, "could not prepare the query: %s", SPI_result_code_string(SPI_result));
	sources = SPI_plan_get_plan_sources(plan);
	source = list_length(sources) == 1 ? linitial(sources) : NULL;
	if (source == NULL || !IsA(source->raw_parse_tree->stmt, SelectStmt) ||
		source->resultDesc == NULL)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the query must be a single SELECT, VALUES or TABLE statement")));
	if (source->resultDesc->natts == 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("the query must return at least one column")));
	statement = source->raw_parse_tree;
	start = text + Max(statement->stmt_location, 0);
	return (BifangQuery){
		.plan = plan,
		.desc = bifang_prepared_result(source),
		.relids = list_copy(source->relationOids),
		.text = statement->stmt_len > 0 ? pnstrdup(start, (Size) statement->stmt_len) : start};
}

uint64
bifang_plan_run(PlannedStmt *plan, const char *text, DestReceiver *dest, ParamListInfo params,
				QueryEnvironment *env)
{
	QueryDesc *run;
	uint64 rows;

	CommandCounterIncrement();
	PushCopiedSnapshot(GetActiveSnapshot());
	UpdateActiveSnapshotCommandId();
	run = CreateQueryDesc(plan, text, GetActiveSnapshot(), InvalidSnapshot, dest, params, env, 0);
	ExecutorStart(run, 0);
	bifang_executor_run(run);
	rows = plan->canSetTag ? run->estate->es_processed : 0;
	ExecutorFinish(run);
	ExecutorEnd(run);
	FreeQueryDesc(run);
	PopActiveSnapshot();
	return rows;
}

/* The snapshot is taken after the plan's locks, so it sees a table that was rewritten meanwhile. */
void
bifang_query_run(const BifangQuery *query, DestReceiver *dest)
{
	const CachedPlanSource *source = linitial(SPI_plan_get_plan_sources(query->plan));
	CachedPlan *plan = SPI_plan_get_cached_plan(query->plan);

	PushActiveSnapshot(GetTransactionSnapshot());
	(void) bifang_plan_run(linitial_node(PlannedStmt, plan->stmt_list), source->query_string, dest,
						   NULL, NULL);
	PopActiveSnapshot();
	ReleaseCachedPlan(plan, NULL);
}
