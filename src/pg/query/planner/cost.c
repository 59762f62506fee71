/*
 * pg/query/planner/cost.c: see cost.h.
 */
#include "pg/query/planner/cost.h"

#include <math.h>

#include "access/sysattr.h"
#include "catalog/pg_statistic.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "utils/array.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/scan/read/worklist.h"
#include "pg/server/columns.h"
#include "pg/server/dependence.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

/* How often a correlated subquery runs; nobody says. */
#define SUBQUERY_RUNS 20.0
/* Of an array that is not known yet, as the server guesses. */
#define ARRAY_VALUES 10

static List *
all_attrs(RelOptInfo *rel, Oid relid)
{
	List *attrs = NIL;

	for (AttrNumber att = 1; att <= rel->max_attr; att++)
		if (OidIsValid(get_atttype(relid, att)) && !bifang_is_virtual(get_attgenerated(relid, att)))
			attrs = lappend_int(attrs, att);
	return attrs;
}

List *
bifang_attrs_of(Node *node, RelOptInfo *rel, Oid relid)
{
	Bitmapset *set = NULL;
	List *attrs = NIL;
	int member = -FirstLowInvalidHeapAttributeNumber;

	pull_varattnos(node, rel->relid, &set);
	if (bms_is_member(member, set))
		return all_attrs(rel, relid);
	while ((member = bms_next_member(set, member)) >= 0)
		attrs = lappend_int(attrs, member + FirstLowInvalidHeapAttributeNumber);
	return attrs;
}

void
bifang_scan_size(const BfScanList *l, Oid relid, double rows, BifangScanSize *out)
{
	double in_file;

	*out = (BifangScanSize){bf_scan_volume(l, false, rows), bf_scan_volume(l, true, rows)};
	in_file = out->files.rows / Max(out->files.units, 1);
	out->unit_rows = Max(Min(bifang_learned_unit_rows(relid), in_file), 1);
}

/* ---- what predicates leave ---- */

double
bifang_correlation(Oid relid, AttrNumber attnum)
{
	HeapTuple tuple = SearchSysCache3(STATRELATTINH, ObjectIdGetDatum(relid), Int16GetDatum(attnum),
									  BoolGetDatum(false));
	AttStatsSlot slot;
	double c = 0;

	if (!HeapTupleIsValid(tuple))
		return 0;
	if (get_attstatsslot(&slot, tuple, STATISTIC_KIND_CORRELATION, InvalidOid,
						 ATTSTATSSLOT_NUMBERS))
	{
		if (slot.nnumbers > 0)
			c = slot.numbers[0];
		free_attstatsslot(&slot);
	}
	ReleaseSysCache(tuple);
	return c;
}

/* Does an index of the kind answer it? */
static bool
is_search(const BifangScanAsk *ask, RelOptInfo *rel, Node *clause)
{
	List *attrs = bifang_attrs_of(clause, rel, ask->relid);
	ListCell *lc;

	foreach (lc, attrs)
	{
		AttrNumber attnum = (AttrNumber) lfirst_int(lc);
		BifangColumnOptions o;

		bifang_column_options_get(ask->relid, attnum, &o);
		if (!ask->kind->searches(bifang_column_name(&o, get_attname(ask->relid, attnum, false))))
			return false;
	}
	return attrs != NIL;
}

/* Which part of the rows has to be read: where the rows that match stand together they are read in
 * proportion, but for the units in which they begin and end; else all of them. */
static double
part_read(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask, double unit)
{
	double part = 1;

	Assert(unit > 0 && unit <= 1);
	bifang_foreach (RestrictInfo, rinfo, ask->pushed)
	{
		double sel = clause_selectivity(root, (Node *) rinfo, (int) rel->relid, JOIN_INNER, NULL);
		double c = 0;
		List *attrs;

		if (ask->kind->searches != NULL)
		{
			if (is_search(ask, rel, (Node *) rinfo->clause))
				part *= sel;
			continue;
		}
		attrs = bifang_attrs_of((Node *) rinfo->clause, rel, ask->relid);
		if (list_length(attrs) == 1)
			c = pow(bifang_correlation(ask->relid, (AttrNumber) linitial_int(attrs)), 2);
		part = Min(part, c * Min(sel + unit, 1) + (1 - c));
	}
	return part;
}

/* Of how many values the clause wants a column to have one; 0: it says something else. */
static int
values_wanted(const Node *clause)
{
	const ScalarArrayOpExpr *any = (const ScalarArrayOpExpr *) clause;
	const Const *array;
	ArrayType *values;

	if (IsA(clause, OpExpr))
		return get_oprrest(((const OpExpr *) clause)->opno) == F_EQSEL;
	if (!IsA(clause, ScalarArrayOpExpr) || !any->useOr || get_oprrest(any->opno) != F_EQSEL)
		return 0;
	array = lsecond(any->args);
	if (!IsA(array, Const) || array->constisnull)
		return ARRAY_VALUES;
	values = DatumGetArrayTypeP(array->constvalue);
	return ArrayGetNItems(ARR_NDIM(values), ARR_DIMS(values));
}

/* Of ledgers: all, or a batch for each value of their key and the rows that have it. */
static double
part_by_key(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask)
{
	double part = 1;

	bifang_foreach (RestrictInfo, rinfo, ask->size->key_id > 0 ? ask->pushed : NIL)
	{
		List *attrs = bifang_attrs_of((Node *) rinfo->clause, rel, ask->relid);
		double values = values_wanted((Node *) rinfo->clause);
		BifangColumnOptions o;

		if (values == 0 || list_length(attrs) != 1)
			continue;
		bifang_column_options_get(ask->relid, (AttrNumber) linitial_int(attrs), &o);
		if (o.field_id == ask->size->key_id)
			part = Min(part, values * BF_BATCH_ROWS / Max(ask->size->logs.rows, 1) +
								 clause_selectivity(root, (Node *) rinfo, (int) rel->relid,
													JOIN_INNER, NULL));
	}
	return part;
}

double
bifang_scan_keys(RelOptInfo *rel, const BifangScanAsk *ask)
{
	double keys = ask->size->primary != NIL;

	bifang_foreach_int (column, ask->size->primary)
	{
		double least = 0;

		bifang_foreach_node (RestrictInfo, rinfo, ask->pushed)
		{
			Node *clause = (Node *) rinfo->clause;
			List *attrs = bifang_attrs_of(clause, rel, ask->relid);
			double values = values_wanted(clause);

			if (values > 0 && list_length(attrs) == 1 && linitial_int(attrs) == column)
				least = least == 0 ? values : Min(least, values);
		}
		keys *= least;
	}
	return keys;
}

/* How often a path is run in a query, as far as one can say now. */
static double
runs(PlannerInfo *root, const BifangScanAsk *ask)
{
	double least = 0;
	int outer = -1;

	while ((outer = bms_next_member(ask->outer, outer)) >= 0)
	{
		RelOptInfo *rel =
			outer < root->simple_rel_array_size ? root->simple_rel_array[outer] : NULL;

		if (rel != NULL && rel->rows > 0 && (least == 0 || rel->rows < least))
			least = rel->rows;
	}
	if (least > 0)
		return Max(least, 1);
	bifang_foreach_node (RestrictInfo, rinfo, ask->pushed)
		if (bifang_has_parameter((Node *) rinfo->clause, PARAM_EXEC))
			return SUBQUERY_RUNS;
	return 1;
}

/* ---- columns ---- */

void
bifang_scan_widths(TupleDesc desc, BifangScanSize *size)
{
	size->widths = palloc0(((Size) desc->natts + 1) * sizeof *size->widths);
	size->width = 0;
	for (int i = 0; i < desc->natts; i++)
	{
		const FormData_pg_attribute *att = TupleDescAttr(desc, i);

		if (att->attisdropped)
			continue;
		size->widths[att->attnum] = get_typavgwidth(att->atttypid, att->atttypmod);
		size->width += size->widths[att->attnum];
	}
}

static double
width_of(const BifangScanSize *size, List *attrs)
{
	double width = 0;

	bifang_foreach_int (attnum, attrs)
		width += size->widths[attnum];
	return width;
}

static BfScanColumns
columns_of(RelOptInfo *rel, const BifangScanAsk *ask)
{
	List *needed = bifang_attrs_of(
		(Node *) list_make2(rel->reltarget->exprs, extract_actual_clauses(ask->quals, false)), rel,
		ask->relid);
	List *early =
		bifang_attrs_of((Node *) extract_actual_clauses(ask->pushed, false), rel, ask->relid);
	double width = Max(ask->size->width, 1);
	double of_early = width_of(ask->size, early);

	return (BfScanColumns){.early = list_length(early),
						   .late = Max(list_length(needed) - list_length(early), 0),
						   .early_bytes = of_early / width,
						   .late_bytes = Max(width_of(ask->size, needed) - of_early, 0) / width};
}

/* ---- costs ---- */

double
bifang_scan_part_read(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask)
{
	return part_read(root, rel, ask,
					 ask->size->unit_rows / Max(ask->size->files.rows, ask->size->unit_rows));
}

void
bifang_scan_cost(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask, Cost *startup,
				 Cost *run)
{
	const BfCostUnits units = {seq_page_cost, BLCKSZ, cpu_tuple_cost, cpu_operator_cost,
							   bifang_rescan_kb * 1024.0};
	const double rows = Max(ask->size->files.rows + ask->size->logs.rows, 1);
	BfScanEstimate e = {.files = ask->size->files,
						.logs = ask->size->logs,
						.columns = columns_of(rel, ask),
						.has_predicate = ask->pushed != NIL,
						.file_part = bifang_scan_part_read(root, rel, ask),
						.runs = runs(root, ask),
						.keys = bifang_scan_keys(rel, ask),
						.unindexed = ask->size->unindexed,
						.is_inner = ask->outer != NULL,
						.asks_brokers = ask->kind->format.cluster,
						.gives_rows = !ask->batches};
	BfScanCost cost;
	QualCost qual;

	cost_qual_eval(&qual, ask->quals, root);
	e.condition_cost = qual.per_tuple;
	e.matches =
		rel->tuples * clauselist_selectivity(root, ask->pushed, (int) rel->relid, JOIN_INNER, NULL);
	e.log_part = ask->kind->searches == NULL ? part_by_key(root, rel, ask) : e.file_part;
	if (e.runs > 2)
		e.cached_part = part_read(root, rel, ask, Min(BF_BATCH_ROWS / rows, 1));
	cost = bf_scan_cost(&e, &units);
	*startup = cost.startup + (qual.startup + rel->reltarget->cost.startup);
	*run = cost.run + (ask->batches ? 0 : ask->rows * rel->reltarget->cost.per_tuple);
	Assert(*run >= 0);
}
