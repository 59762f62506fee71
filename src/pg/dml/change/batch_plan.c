/*
 * pg/dml/change/batch_plan.c: see batch_plan.h.
 */
#include "pg/dml/change/batch_plan.h"

#include "access/table.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_trigger.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/dml/change/batch.h"
#include "pg/dml/change/internal.h"
#include "pg/dml/change/statements.h"
#include "pg/dml/hooks.h"
#include "pg/server/built_in.h"
#include "pg/server/custom.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define TAKES_EARLY "bifang takes rows early"

/* ---- when the statement is planned ---- */

static bool
can_notice(Oid function, void *arg)
{
	return func_volatile(function) == PROVOLATILE_VOLATILE && !bifang_is_generator(function);
}

/* FOR UPDATE notices too, because it skips the rows that its statement has changed. A call that is
 * not planned yet lacks its default arguments. */
static bool
calls_what_notices(Node *node, void *arg)
{
	if (node == NULL)
		return false;
	if (IsA(node, Query))
		return ((Query *) node)->rowMarks != NIL ||
			   query_tree_walker((Query *) node, calls_what_notices, arg, 0);
	if (check_functions_in_node(node, can_notice, arg))
		return true;
	if (IsA(node, FuncExpr)) /* can_notice has raised if its function was dropped */
	{
		const FuncExpr *call = (const FuncExpr *) node;
		HeapTuple function = SearchSysCache1(PROCOID, ObjectIdGetDatum(call->funcid));
		List *args = expand_function_arguments(call->args, false, call->funcresulttype, function);

		ReleaseSysCache(function);
		return calls_what_notices((Node *) args, arg);
	}
	return calls_what_notices((Node *) bifang_domain_checks_in(node), arg) ||
		   expression_tree_walker(node, calls_what_notices, arg);
}

bool
bifang_table_notices(Oid relid, CmdType operation, bool with_triggers)
{
	Relation rel = table_open(relid, NoLock);
	const TupleConstr *constr = operation != CMD_DELETE ? RelationGetDescr(rel)->constr : NULL;
	bool notices = false;

	for (int i = 0; constr != NULL && i < constr->num_check; i++)
		notices |= calls_what_notices(stringToNode(constr->check[i].ccbin), NULL);
	for (int i = 0; constr != NULL && i < constr->num_defval; i++)
		if (TupleDescAttr(RelationGetDescr(rel), constr->defval[i].adnum - 1)->attgenerated)
			notices |= calls_what_notices(stringToNode(constr->defval[i].adbin), NULL);
	for (int i = 0; rel->trigdesc != NULL && i < rel->trigdesc->numtriggers; i++)
	{
		const Trigger *t = &rel->trigdesc->triggers[i];

		notices |= (with_triggers && !TRIGGER_FOR_AFTER(t->tgtype)) ||
				   (t->tgqual != NULL && calls_what_notices(stringToNode(t->tgqual), NULL));
	}
	table_close(rel, NoLock);
	return notices;
}

/* The parts of a statement with WITH take turns where one reads the rows of another. */
static bool
is_unnoticed(PlannerInfo *root, Oid relid)
{
	const Query *statement = (root->parent_root != NULL ? root->parent_root : root)->parse;

	if (bifang_table_notices(relid, root->parse->commandType, false))
		return false;
	if (statement->hasModifyingCTE && calls_what_notices((Node *) statement, NULL))
		return false;
	bifang_foreach (const PlannerInfo, subroot, root->glob->subroots)
		if (subroot != NULL && calls_what_notices((Node *) subroot->parse, NULL))
			return false;
	return !calls_what_notices((Node *) root->parse, NULL);
}

bool
bifang_has_row_triggers(const TriggerDesc *t, CmdType operation, bool also_after)
{
	if (t != NULL && operation == CMD_UPDATE)
		return t->trig_update_before_row || (also_after && t->trig_update_after_row);
	return t != NULL && operation == CMD_DELETE &&
		   (t->trig_delete_before_row || (also_after && t->trig_delete_after_row));
}

List *
bifang_batch_plan(PlannerInfo *root, Oid relid)
{
	return is_unnoticed(root, relid) ? list_make1(makeString(pstrdup(TAKES_EARLY))) : NIL;
}

bool
bifang_batch_is_planned(const List *planned)
{
	return planned != NIL && IsA(planned, List) && linitial(planned) != NULL &&
		   IsA(linitial(planned), String) && strcmp(strVal(linitial(planned)), TAKES_EARLY) == 0;
}

/* ---- when it starts ---- */

/* A trigger can be newer than the plan, since a SQL function plans all its statements at once. */
static bool
fires_triggers_before(const PlannedStmt *stmt, const Plan *plan)
{
	bool fires = false;

	bifang_foreach_oid (relid, bifang_add_changed_tables(NIL, stmt, plan))
	{
		Relation rel = table_open(relid, NoLock);

		fires |=
			bifang_has_row_triggers(rel->trigdesc, ((const ModifyTable *) plan)->operation, false);
		table_close(rel, NoLock);
	}
	return fires;
}

/* A direct change of another wrapper happens when its row is read, and must not be read ahead. */
static bool
wants_batches(const Plan *plan)
{
	if (plan == NULL || !IsA(plan, ModifyTable) ||
		!bms_is_empty(((const ModifyTable *) plan)->fdwDirectModifyPlans))
		return false;
	bifang_foreach (List, private, ((const ModifyTable *) plan)->fdwPrivLists)
		if (bifang_batch_is_planned(private))
			return true;
	return false;
}

/* All but a DELETE and an UPDATE that keeps the key may route rows to each partition. The named
 * table always counts, for its statement triggers. */
static List *
tables_written(const PlannedStmt *stmt, const ModifyTable *part)
{
	const Index named = part->rootRelation != 0 ? part->rootRelation : part->nominalRelation;
	List *tables = list_make1_oid(rt_fetch(named, stmt->rtable)->relid);

	if (part->operation == CMD_INSERT || part->operation == CMD_MERGE || bifang_may_move_rows(part))
		return find_all_inheritors(linitial_oid(tables), AccessShareLock, NULL);
	bifang_foreach_int (index, part->resultRelations)
		tables = lappend_oid(tables, rt_fetch(index, stmt->rtable)->relid);
	return tables;
}

/* Several foreign tables can name one lake table. */
static List *
add_lake_table(List *names, Oid relid)
{
	BifangOptions o;

	if (!bifang_table_is_ours(relid))
		return names;
	bifang_options_get(relid, &o);
	if (o.ns == NULL || o.table == NULL)
		return names;
	return lappend(names, makeString(psprintf("%s.%s", o.ns, o.table)));
}

/* Parts that write cannot notice each other if each has lake tables of its own, and if none has a
 * trigger or a constraint that could read them. */
static bool
parts_keep_apart(const PlannedStmt *stmt, const List *parts)
{
	List *written = NIL;

	bifang_foreach (const ModifyTable, part, parts)
	{
		List *own = NIL;

		bifang_foreach_oid (relid, tables_written(stmt, part))
		{
			if (bifang_table_notices(relid, part->operation, true))
				return false;
			own = add_lake_table(own, relid);
		}
		if (list_intersection(own, written) != NIL)
			return false;
		written = list_concat(written, own);
	}
	return true;
}

/* A part of WITH runs in one piece unless it returns rows. */
static bool
allows_batches(const PlannedStmt *stmt)
{
	List *parts = NIL;
	bool needs = false;
	bool take_turns = false;

	if (!bifang_enable_delete_bitmaps || !stmt->hasModifyingCTE)
		return bifang_enable_delete_bitmaps && wants_batches(stmt->planTree);
	bifang_foreach (Plan, plan, lcons(stmt->planTree, list_copy(stmt->subplans)))
	{
		if (plan == NULL || !IsA(plan, ModifyTable))
			continue;
		parts = lappend(parts, plan);
		needs |= wants_batches(plan);
		take_turns |= plan != stmt->planTree && ((ModifyTable *) plan)->returningLists != NIL;
	}
	return needs && (!take_turns || list_length(parts) == 1 || parts_keep_apart(stmt, parts));
}

bool
bifang_batch_needs_nodes(const PlannedStmt *stmt)
{
	bifang_foreach (const Plan, subplan, stmt->subplans)
		if (fires_triggers_before(stmt, subplan))
			return true;
	return fires_triggers_before(stmt, stmt->planTree) || allows_batches(stmt);
}

static Plan *
with_node(const PlannedStmt *stmt, Plan *plan, bool is_allowed)
{
	const bool has_batches = is_allowed && wants_batches(plan);
	ModifyTable *copy;
	CustomScan *node;

	if (!has_batches && !fires_triggers_before(stmt, plan))
		return plan;
	copy = memcpy(palloc(sizeof *copy), plan, sizeof *copy);
	node = makeNode(CustomScan);
	bifang_custom_cover(node, outerPlan(plan), &bifang_batch_methods);
	node->scan.plan.initPlan = NIL;
	node->custom_private = list_make1_int(has_batches);
	outerPlan(copy) = &node->scan.plan;
	return &copy->plan;
}

/* A cached plan must not change, so the nodes on the way to a new node are copied. */
PlannedStmt *
bifang_batch_add_nodes(const PlannedStmt *stmt)
{
	const bool is_allowed = allows_batches(stmt);
	PlannedStmt *copy = memcpy(palloc(sizeof *copy), stmt, sizeof *copy);

	copy->planTree = with_node(stmt, stmt->planTree, is_allowed);
	copy->subplans = NIL;
	bifang_foreach (Plan, subplan, stmt->subplans)
		copy->subplans = lappend(copy->subplans, with_node(stmt, subplan, is_allowed));
	return copy;
}
