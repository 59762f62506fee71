/*
 * pg/server/dependence.c: see dependence.h.
 */
#include "pg/server/dependence.h"

#include "access/transam.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"

#include "pg/server/built_in.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/targets.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define NODES_EXPECTED 16

struct BifangDependences
{
	const PlannedStmt *stmt;
	HTAB *known; /* of Known */
};

typedef struct Known
{
	const Plan *plan; /* the key */
	BifangDependence dependence;
} Known;

typedef struct Walk
{
	BifangDependences *all;
	BifangDependence found;
} Walk;

/* The parts of a node ------------------------------------------------------------------------- */

static void *
expressions_of_scan(const Plan *plan)
{
	switch (nodeTag(plan))
	{
		case T_SampleScan: return ((const SampleScan *) plan)->tablesample;
		case T_IndexScan:
			return list_make2(((const IndexScan *) plan)->indexqualorig,
							  ((const IndexScan *) plan)->indexorderbyorig);
		case T_IndexOnlyScan:
			return list_make2(((const IndexOnlyScan *) plan)->indexqual,
							  ((const IndexOnlyScan *) plan)->indexorderby);
		case T_BitmapHeapScan: return ((const BitmapHeapScan *) plan)->bitmapqualorig;
		case T_TidScan: return ((const TidScan *) plan)->tidquals;
		case T_TidRangeScan: return ((const TidRangeScan *) plan)->tidrangequals;
		case T_FunctionScan: return ((const FunctionScan *) plan)->functions;
		case T_ValuesScan: return ((const ValuesScan *) plan)->values_lists;
		case T_TableFuncScan: return ((const TableFuncScan *) plan)->tablefunc;
		case T_ForeignScan: return ((const ForeignScan *) plan)->fdw_exprs;
		case T_CustomScan: return ((const CustomScan *) plan)->custom_exprs;
		default: return NULL;
	}
}

static void *
expressions_of_kind(const Plan *plan)
{
	const Join *join = (const Join *) plan;
	const WindowAgg *window = (const WindowAgg *) plan;

	switch (nodeTag(plan))
	{
		case T_Result: return ((const Result *) plan)->resconstantqual;
		case T_NestLoop: return join->joinqual;
		case T_MergeJoin:
			return list_make2(join->joinqual, ((const MergeJoin *) plan)->mergeclauses);
		case T_HashJoin: return list_make2(join->joinqual, ((const HashJoin *) plan)->hashclauses);
		case T_Memoize: return ((const Memoize *) plan)->param_exprs;
		case T_WindowAgg:
			return list_make3(window->startOffset, window->endOffset, window->runCondition);
		case T_Limit:
			return list_make2(((const Limit *) plan)->limitOffset,
							  ((const Limit *) plan)->limitCount);
		case T_ModifyTable: return ((const ModifyTable *) plan)->returningLists;
		default: return expressions_of_scan(plan);
	}
}

List *
bifang_plan_expressions(const Plan *plan)
{
	return list_make3(plan->targetlist, plan->qual, expressions_of_kind(plan));
}

List *
bifang_plan_children(Plan *plan)
{
	List *list = IsA(plan, Append)		  ? ((Append *) plan)->appendplans
				 : IsA(plan, MergeAppend) ? ((MergeAppend *) plan)->mergeplans
				 : IsA(plan, CustomScan)  ? ((CustomScan *) plan)->custom_plans
										  : NIL;
	List *children = NIL;
	ListCell *lc;

	foreach (lc, list)
		children = lappend(children, &lfirst(lc));
	if (IsA(plan, SubqueryScan))
		children = lappend(children, &((SubqueryScan *) plan)->subplan);
	if (plan->lefttree != NULL)
		children = lappend(children, &plan->lefttree);
	return plan->righttree != NULL ? lappend(children, &plan->righttree) : children;
}

/* The parameters to which the node itself gives values. */
static Bitmapset *
params_set_by(const Plan *plan)
{
	const int own = IsA(plan, RecursiveUnion) ? ((const RecursiveUnion *) plan)->wtParam
					: IsA(plan, Gather)		  ? ((const Gather *) plan)->rescan_param
					: IsA(plan, GatherMerge)  ? ((const GatherMerge *) plan)->rescan_param
					: IsA(plan, LockRows)	  ? ((const LockRows *) plan)->epqParam
					: IsA(plan, ModifyTable)  ? ((const ModifyTable *) plan)->epqParam
											  : -1;
	Bitmapset *set = own < 0 ? NULL : bms_make_singleton(own);

	bifang_foreach_node (NestLoopParam, outer,
						 IsA(plan, NestLoop) ? ((const NestLoop *) plan)->nestParams : NIL)
		set = bms_add_member(set, outer->paramno);
	bifang_foreach_node (SubPlan, init, plan->initPlan)
		bifang_foreach_int (paramid, init->setParam)
			set = bms_add_member(set, paramid);
	return set;
}

/* The walk ------------------------------------------------------------------------------------ */

void
bifang_dependence_add(BifangDependence *to, BifangDependence more)
{
	to->params = bms_add_members(to->params, more.params);
	to->is_volatile |= more.is_volatile;
	to->has_effects |= more.has_effects;
	to->subplans = bms_add_members(to->subplans, more.subplans);
	to->has_volatile_init_plan |= more.has_volatile_init_plan;
	to->rehashes |= more.rehashes;
	to->wants_guard |= more.wants_guard;
	to->reads_settings |= more.reads_settings;
	to->named_settings = list_concat_unique(to->named_settings, more.named_settings);
	to->reads_unknown_settings |= more.reads_unknown_settings;
	to->reads_session |= more.reads_session;
	to->sets_settings |= more.sets_settings;
	to->may_set_settings |= more.may_set_settings;
}

static BifangDependence
of_subplan(BifangDependences *all, int plan_id)
{
	BifangDependence d = bifang_plan_dependence(all, list_nth(all->stmt->subplans, plan_id - 1));

	d.named_settings = list_copy(d.named_settings);
	d.subplans = bms_add_member(bms_copy(d.subplans), plan_id);
	return d;
}

static bool
is_time_or_any(Oid type)
{
	char category;
	bool is_preferred;

	get_type_category_preferred(type, &category, &is_preferred);
	return category == TYPCATEGORY_DATETIME || category == TYPCATEGORY_TIMESPAN ||
		   category == TYPCATEGORY_PSEUDOTYPE;
}

/* Is the function stable only because it computes with times, or prints or parses values? */
static bool
only_formats(Oid function)
{
	Oid *arguments;
	int n;
	bool formats;

	if (function >= FirstGenbkiObjectId)
		return false;
	formats = is_time_or_any(get_func_signature(function, &arguments, &n));
	for (int i = 0; i < n && !formats; i++)
		formats = is_time_or_any(arguments[i]);
	pfree(arguments);
	return formats;
}

static bool
note_function(Oid function, void *arg)
{
	BifangDependence *found = arg;
	const char volatility = func_volatile(function);

	found->is_volatile |= volatility == PROVOLATILE_VOLATILE;
	found->has_effects |= volatility == PROVOLATILE_VOLATILE &&
						  (function != BIFANG_F_RANDOM || !bifang_vector_random);
	found->reads_settings |= volatility == PROVOLATILE_STABLE && function != F_NOW &&
							 function != F_TRANSACTION_TIMESTAMP;
	found->reads_unknown_settings |=
		volatility == PROVOLATILE_STABLE &&
		(function >= FirstNormalObjectId || function == F_STATEMENT_TIMESTAMP);
	found->reads_session |= volatility == PROVOLATILE_STABLE && !only_formats(function);
	found->sets_settings |= function == F_SET_CONFIG;
	found->may_set_settings |=
		volatility == PROVOLATILE_VOLATILE && function >= FirstGenbkiObjectId;
	return false;
}

/* The subquery gets its arguments, and gives its columns to the test, through parameters. */
static void
add_subquery(Walk *w, const SubPlan *subplan)
{
	BifangDependence d = bifang_expression_dependence(w->all, subplan->testexpr);
	const BifangDependence rows = of_subplan(w->all, subplan->plan_id);

	bifang_dependence_add(&d, rows);
	d.rehashes |= subplan->useHashTable && !bms_is_empty(rows.params);
	bifang_foreach_int (paramid, list_concat_copy(subplan->parParam, subplan->paramIds))
		d.params = bms_del_member(d.params, paramid);
	bifang_dependence_add(&w->found, d);
	bifang_dependence_add(&w->found, bifang_expression_dependence(w->all, subplan->args));
}

/* concat is stable only because the output functions of some types are. */
static bool
is_immutable_concat(const Node *node)
{
	const FuncExpr *call = (const FuncExpr *) node;

	if (!IsA(node, FuncExpr) || (call->funcid != F_CONCAT && call->funcid != F_CONCAT_WS))
		return false;
	bifang_foreach (const Node, argument, call->args)
	{
		Oid output;
		bool is_varlena;

		getTypeOutputInfo(exprType(argument), &output, &is_varlena);
		if (func_volatile(output) != PROVOLATILE_IMMUTABLE)
			return false;
	}
	return true;
}

static void
note_named_setting(const FuncExpr *call, BifangDependence *found)
{
	const Const *name;

	if (call->funcid != F_CURRENT_SETTING_TEXT && call->funcid != F_CURRENT_SETTING_TEXT_BOOL)
		return;
	name = linitial(call->args);
	if (!IsA(name, Const))
		found->reads_unknown_settings = true;
	else if (!name->constisnull)
		found->named_settings = list_append_unique(
			found->named_settings, makeString(TextDatumGetCString(name->constvalue)));
}

static bool
walk(Node *node, Walk *w)
{
	if (node == NULL)
		return false;
	if (IsA(node, Query))
	{
		Query *q = (Query *) node;

		w->found.may_set_settings |=
			q->resultRelation > 0 &&
			bifang_target_may_set_settings(rt_fetch(q->resultRelation, q->rtable)->relid);
		return query_tree_walker(q, walk, w, QTW_IGNORE_JOINALIASES);
	}
	if (IsA(node, FuncExpr))
		note_named_setting((const FuncExpr *) node, &w->found);
	if (IsA(node, SubPlan))
	{
		add_subquery(w, (const SubPlan *) node);
		return false;
	}
	if (IsA(node, Param) && ((const Param *) node)->paramkind == PARAM_EXEC)
		w->found.params = bms_add_member(w->found.params, ((const Param *) node)->paramid);
	w->found.is_volatile |= IsA(node, NextValueExpr);
	w->found.has_effects |= IsA(node, NextValueExpr);
	w->found.reads_settings |= IsA(node, SQLValueFunction) &&
							   ((const SQLValueFunction *) node)->op != SVFOP_CURRENT_TIMESTAMP;
	w->found.reads_session |= IsA(node, SQLValueFunction) && exprType(node) == NAMEOID;
	w->found.wants_guard |= bifang_is_often_guarded(node);
	if (!is_immutable_concat(node))
		(void) check_functions_in_node(node, note_function, &w->found);
	return walk((Node *) bifang_domain_checks_in(node), w) || expression_tree_walker(node, walk, w);
}

BifangDependence
bifang_expression_dependence(BifangDependences *all, const void *e)
{
	Walk w = {all};

	(void) walk(unconstify(void *, e), &w);
	return w.found;
}

static BifangDependence
of_node(BifangDependences *all, const Plan *plan)
{
	const ModifyTable *modify = (const ModifyTable *) plan;
	BifangDependence d = bifang_expression_dependence(all, bifang_plan_expressions(plan));
	BifangDependence actions;

	if (!IsA(plan, ModifyTable))
		return d;
	actions = bifang_expression_dependence(
		all, list_make4(modify->onConflictSet, modify->onConflictWhere, modify->mergeActionLists,
						modify->withCheckOptionLists));
	d.sets_settings |= actions.sets_settings;
	d.may_set_settings |=
		actions.may_set_settings ||
		bifang_target_may_set_settings(rt_fetch(modify->nominalRelation, all->stmt->rtable)->relid);
	return d;
}

bool
bifang_node_may_set_settings(BifangDependences *all, const Plan *plan)
{
	return bifang_plan_dependence(all, plan).may_set_settings &&
		   of_node(all, plan).may_set_settings;
}

static BifangDependence
of_plan(BifangDependences *all, const Plan *plan)
{
	BifangDependence d = of_node(all, plan);

	d.is_volatile |= IsA(plan, ModifyTable) || IsA(plan, LockRows);
	d.has_effects |= IsA(plan, ModifyTable) || IsA(plan, LockRows);
	if (IsA(plan, CteScan))
		bifang_dependence_add(&d, of_subplan(all, ((const CteScan *) plan)->ctePlanId));
	bifang_foreach (Plan *, child, bifang_plan_children(unconstify(Plan *, plan)))
		bifang_dependence_add(&d, bifang_plan_dependence(all, *child));
	bifang_foreach_node (SubPlan, init, plan->initPlan)
	{
		BifangDependence once = of_subplan(all, init->plan_id);

		once.has_volatile_init_plan |= once.is_volatile;
		once.is_volatile = once.has_effects = false;
		bifang_dependence_add(&d, once);
	}
	d.params = bms_add_members(bms_del_members(d.params, params_set_by(plan)), plan->extParam);
	return d;
}

BifangDependence
bifang_plan_dependence(BifangDependences *all, const Plan *plan)
{
	Known *known = hash_search(all->known, &plan, HASH_FIND, NULL);
	BifangDependence d = {0};

	check_stack_depth();
	if (known != NULL || plan == NULL)
		return known != NULL ? known->dependence : d;
	d = of_plan(all, plan);
	known = hash_search(all->known, &plan, HASH_ENTER, NULL);
	known->dependence = d;
	return d;
}

BifangDependences *
bifang_dependences_new(const PlannedStmt *stmt)
{
	const HASHCTL how = {
		.keysize = sizeof(const Plan *), .entrysize = sizeof(Known), .hcxt = CurrentMemoryContext};
	BifangDependences *all = palloc(sizeof *all);

	*all = (BifangDependences){stmt, hash_create("bifang dependences", NODES_EXPECTED, &how,
												 HASH_ELEM | HASH_BLOBS | HASH_CONTEXT)};
	return all;
}

static bool
find_parameter(Node *node, void *kind)
{
	if (node != NULL && IsA(node, Param))
		return ((const Param *) node)->paramkind == *(const ParamKind *) kind;
	return node != NULL && expression_tree_walker(node, find_parameter, kind);
}

bool
bifang_has_parameter(Node *e, ParamKind kind)
{
	return find_parameter(e, &kind);
}

static bool
find_statement_time(Node *node, void *unused)
{
	if (node != NULL && IsA(node, FuncExpr) &&
		((const FuncExpr *) node)->funcid == F_STATEMENT_TIMESTAMP)
		return true;
	return node != NULL && expression_tree_walker(node, find_statement_time, NULL);
}

bool
bifang_reads_statement_time(Node *e)
{
	return find_statement_time(e, NULL);
}
