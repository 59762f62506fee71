/*
 * pg/query/vector/node/scan.c: one of our scans as a source. The server sets its node up, but never
 * runs it.
 */
#include "pg/query/vector/node/internal.h"

#include "catalog/heap.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/rel.h"

#include "pg/query/executor/node.h"
#include "pg/query/planner/members.h"
#include "pg/query/planner/plan.h"
#include "pg/query/planner/top.h"
#include "pg/query/vector/node/aggregate_cache.h"
#include "pg/scan/source/copy.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

/* Makes fields of those of the table's columns that have none. The outputs are by attribute. If
 * `conditions` are given, the fields serve only those. */
static void
add_columns(BifangFragment *f, TupleDesc table, const Bitmapset *attnums, List **columns,
			const BifangScan *scan, List *conditions)
{
	for (int attnum = -1; (attnum = bms_next_member(attnums, attnum)) >= 0;)
	{
		BifangField field = {FLOAT8OID, -1, InvalidOid, bifang_form(FLOAT8OID, -1)};
		BifangColumn *column = NULL;

		if (attnum <= table->natts + 1)
		{
			const FormData_pg_attribute *a =
				attnum <= table->natts ? TupleDescAttr(table, attnum - 1)
									   : SystemAttributeDefinition(SelfItemPointerAttributeNumber);

			column = bifang_scan_needed_column(scan, a->attnum);
			field = (BifangField){a->atttypid, a->atttypmod, a->attcollation,
								  bifang_form(a->atttypid, a->atttypmod)};
			field.form.members = bifang_members_tested(column, conditions);
			if (list_nth(f->outputs, attnum - 1) != NULL && field.form.members == column->tree)
				continue;
		}
		*columns = lappend(*columns, column);
		lfirst(list_nth_cell(f->outputs, attnum - 1)) = bifang_fragment_append(f, field);
	}
}

static BifangTopN
top_of(const ForeignScan *plan)
{
	const List *top = list_nth(plan->fdw_private, BIFANG_PLAN_TOP);

	if (top == NIL)
		return (BifangTopN){0};
	return (BifangTopN){.attnum = linitial_node(Var, top)->varattno,
						.limit = intVal(list_nth(top, BIFANG_TOP_LIMIT)),
						.wants_ties = intVal(list_nth(top, BIFANG_TOP_TIES)),
						.wants_nulls = !intVal(list_nth(top, BIFANG_TOP_NOT_NULL)),
						.of_all = intVal(list_nth(top, BIFANG_TOP_OF_ALL))};
}

static BfScanSupply *
new_supply(const BifangFragment *f, PlanState *ps, const List *columns, BifangCachedScan *cache)
{
	f->engine->scans.rows_expected += ps->plan->plan_rows;
	return bifang_scan_supply(bifang_scan_of(ps),
							  &(BifangSupplySpec){.engine = f->engine->core,
												  .cxt = f->engine->cxt,
												  .estate = f->engine->estate,
												  .group = &f->engine->scans,
												  .columns = columns,
												  .fields = f->fields,
												  .n_lanes = bifang_fragment_shape(f).n_lanes,
												  .top = top_of((ForeignScan *) ps->plan),
												  .choice = cache != NULL ? &cache->choice : NULL});
}

static BfScanTest
new_test(const BifangFragment *f, List *conditions)
{
	const Bitmapset *fields = bifang_columns_of(conditions, 0, NULL);
	List *lanes = NIL;

	for (int i = -1; (i = bms_next_member(fields, i)) >= 0;)
		lanes = lappend_int(lanes, ((BifangField *) list_nth(f->fields, i - 1))->lane);
	return (BfScanTest){bifang_evaluation(f, conditions, NIL, &(List *){NIL}),
						bifang_numbers_of(lanes), list_length(lanes)};
}

static bool
has_bytes(const BifangFragment *f, const Bitmapset *fields)
{
	for (int i = -1; (i = bms_next_member(fields, i)) >= 0;)
		if (((BifangField *) list_nth(f->fields, i - 1))->form.kind == BF_LANE_BYTES)
			return true;
	return false;
}

/* Texts are slow to load, so a condition that needs another one begins a new test. */
static void
set_tests(const BifangFragment *f, List *conditions, BfScanning *how)
{
	const bool is_late = (bifang_prune_flags() & BF_PRUNE_LATE) != 0;
	BfScanTest *tests = palloc((Size) list_length(conditions) * sizeof *tests);
	Bitmapset *loaded = NULL;
	List *together = NIL;

	bifang_foreach (Node, condition, (List *) bifang_fragment_resolve(f, conditions))
	{
		const Bitmapset *fields = bifang_columns_of(list_make1(condition), 0, NULL);

		if (is_late && together != NIL && has_bytes(f, bms_difference(fields, loaded)))
		{
			tests[how->n_tests++] = new_test(f, together);
			together = NIL;
		}
		together = lappend(together, condition);
		loaded = bms_add_members(loaded, fields);
	}
	if (together != NIL)
		tests[how->n_tests++] = new_test(f, together);
	how->tests = tests;
}

/* Each column that is needed must be one of the table's own. */
static void
use_footers(const BifangFragment *f, const List *targets, BifangFooters *footers,
			BifangScanUse *use, BfScanning *how)
{
	int32 *numbers =
		memset(palloc(how->n_outputs * sizeof *numbers), -1, how->n_outputs * sizeof *numbers);
	List *used = NIL;
	ListCell *lc;

	foreach (lc, targets)
	{
		int32 *number;

		if (lfirst(lc) == NULL)
			continue;
		if (!IsA(lfirst(lc), Var))
			return;
		number = &numbers[bifang_fragment_field(f, bifang_fragment_resolve(f, lfirst(lc)))->lane];
		if (*number >= 0)
			return;
		*number = foreach_current_index(lc) + 1;
		used = lappend(used, number);
	}
	footers->numbers = list_concat(footers->numbers, used);
	how->unseen = &footers->unseen;
	how->unseen_numbers = numbers;
	use->extremes = true;
	use->null_counts = footers->counts_values;
}

/* A statement that changes rows asks for whole rows and for ctid. They become a row of the columns,
 * and one more column behind them. */
static Node *
by_columns(Node *node, Relation rel)
{
	const Var *var = (const Var *) node;
	TupleDesc table = RelationGetDescr(rel);
	RowExpr *row;

	if (node == NULL || !IsA(node, Var) || var->varattno > 0)
		return expression_tree_mutator(node, by_columns, rel);
	if (var->varattno == SelfItemPointerAttributeNumber)
		return (Node *) makeVar(var->varno, (AttrNumber) (table->natts + 1), TIDOID, -1, InvalidOid,
								0);
	if (var->varattno < 0)
		return node;
	row = makeNode(RowExpr);
	row->row_typeid = table->tdtypeid;
	row->row_format = BIFANG_WHOLE_ROW;
	row->location = -1;
	for (int i = 0; i < table->natts; i++)
	{
		const FormData_pg_attribute *a = TupleDescAttr(table, i);

		row->args = lappend(row->args, a->attisdropped
										   ? (Node *) makeNullConst(INT4OID, -1, InvalidOid)
										   : (Node *) makeVar(var->varno, a->attnum, a->atttypid,
															  a->atttypmod, a->attcollation, 0));
	}
	return (Node *) row;
}

/* Each call of random() becomes one more column, behind that of ctid. */
static Node *
with_draws(Node *node, int *n_columns)
{
	if (node == NULL || !bifang_vector_random || !IsA(node, FuncExpr) ||
		((FuncExpr *) node)->funcid != BIFANG_F_RANDOM || !bifang_may_execute(BIFANG_F_RANDOM))
		return expression_tree_mutator(node, with_draws, n_columns);
	return (Node *) makeVar(OUTER_VAR, (AttrNumber)++ * n_columns, FLOAT8OID, -1, InvalidOid, 0);
}

BifangFragment *
bifang_build_scan(BifangNode *n, PlanState *ps, const BifangNodeDemands *place,
				  BifangInputNeeds want)
{
	ForeignScanState *node = (ForeignScanState *) ps;
	BifangScan *scan = bifang_scan_of(ps);
	TupleDesc table = RelationGetDescr(node->ss.ss_currentRelation);
	List *targets = bifang_targets(ps->plan, want.columns);
	BifangFragment *f = bifang_fragment_new(n->engine, &n->css.ss);
	List *later = list_copy(ps->plan->qual);
	List *first = NIL;
	List *columns = NIL;
	BifangCachedScan *cache = bifang_group_cache_source(n->cache, ps);
	BfScanning how = {0};
	List *outputs;
	int n_columns = table->natts + 1;
	int n_fields;

	if (place->statement->stmt->commandType == CMD_UPDATE ||
		place->statement->stmt->commandType == CMD_DELETE || bifang_scan_slice(scan)->ctids != NULL)
		targets = (List *) by_columns((Node *) targets, node->ss.ss_currentRelation);
	if (contain_volatile_functions((Node *) list_make2(later, targets)))
	{
		later = (List *) with_draws((Node *) later, &n_columns);
		targets = (List *) with_draws((Node *) targets, &n_columns);
	}
	if (bifang_expression_refusal(list_make2(later, targets), place, true) != NULL)
		return NULL;
	for (; later != NIL && !bifang_has_subplan(linitial(later)); later = list_delete_first(later))
		first = lappend(first, linitial(later));
	while (list_length(f->outputs) < n_columns)
		f->outputs = lappend(f->outputs, NULL);
	add_columns(f, table, bifang_columns_of(list_make2(later, targets), 0, NULL), &columns, scan,
				NIL);
	outputs = list_copy(f->outputs);
	how.n_outputs = bifang_fragment_shape(f).n_lanes;
	n_fields = list_length(f->fields);
	add_columns(f, table, bifang_columns_of(first, 0, NULL), &columns, scan, first);
	how.inputs = bifang_fragment_shape(f);
	how.supply = new_supply(f, ps, columns, cache);
	set_tests(f, first, &how);
	if (want.footers != NULL && ps->plan->qual == NIL && n_columns == table->natts + 1)
		use_footers(f, targets, want.footers, bifang_scan_use(scan), &how);
	BIFANG_CALL(bf_scan_new, n->engine->core, &how, &f->op);
	if (cache != NULL)
		cache->op = f->op;
	f->outputs = outputs;
	f->fields = list_truncate(f->fields, n_fields);
	f->in_order = true;
	return bifang_finish(n, f, later, targets);
}

BifangFragment *
bifang_build_copy(BifangNode *n, PlanState *ps, const BifangNodeDemands *place,
				  const Bitmapset *columns)
{
	List *targets = bifang_targets(ps->plan, columns);
	BifangFragment *f = bifang_fragment_new(n->engine, &n->css.ss);
	BfScanning how = {0};

	if (bifang_expression_refusal(list_make2(ps->plan->qual, targets), place, false) != NULL)
		return NULL;
	bifang_foreach_node (TargetEntry, column, ((const CustomScan *) ps->plan)->custom_scan_tlist)
		f->outputs =
			lappend(f->outputs, bifang_fragment_append(f, bifang_field_of((Node *) column->expr)));
	how.inputs = bifang_fragment_shape(f);
	how.n_outputs = how.inputs.n_lanes;
	how.supply = bifang_copy_supply(bifang_copy_files_of(ps->plan), f->fields, how.n_outputs);
	BIFANG_CALL(bf_scan_new, n->engine->core, &how, &f->op);
	f->in_order = true;
	return bifang_finish(n, f, ps->plan->qual, targets);
}
