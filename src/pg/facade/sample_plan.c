/*
 * pg/facade/sample_plan.c: the planning of samples, and their refusals; see sample.h.
 */
#include "pg/facade/sample.h"

#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/facade/hints.h"
#include "pg/facade/internal.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_is_sampled);

/* The server's own guess at a percentage that is not known while planning. */
#define UNKNOWN_FRACTION 0.1

/* Only a node that cannot sample leaves the condition in: the one that reads a feed's changes. */
Datum
bifang_is_sampled(PG_FUNCTION_ARGS)
{
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("TABLESAMPLE is not supported for changes that wait in a topic"),
					errhint(BIFANG_RANDOM_HINT)));
	PG_RETURN_NULL();
}

static Selectivity
sampled_fraction(PlannerInfo *root, const TableSampleClause *sample)
{
	const Const *known = (const Const *) estimate_expression_value(root, linitial(sample->args));
	const double percent =
		IsA(known, Const) && !known->constisnull ? DatumGetFloat4(known->constvalue) : -1;

	return percent >= 0 && percent <= 100 ? percent / 100 : UNKNOWN_FRACTION;
}

static Expr *
sample_condition(const RangeTblEntry *rte)
{
	const TableSampleClause *sample = copyObjectImpl(rte->tablesample);
	const Oid function = bifang_facade_function("is_sampled");

	if (sample->tsmhandler != F_BERNOULLI && sample->tsmhandler != F_SYSTEM)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("tablesample method %s is not supported for foreign table \"%s\"",
							   get_func_name(sample->tsmhandler), get_rel_name(rte->relid)),
						errhint("Use the method BERNOULLI or SYSTEM.")));
	if (!OidIsValid(function))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("TABLESAMPLE of foreign table \"%s\" needs the function bifang.is_sampled",
						get_rel_name(rte->relid)),
				 errhint("Get the privilege EXECUTE on the function.")));
	return (Expr *) makeFuncExpr(
		function, BOOLOID,
		sample->repeatable != NULL ? lappend(sample->args, sample->repeatable) : sample->args,
		InvalidOid, InvalidOid, BIFANG_SAMPLE_FORMAT);
}

/* A flush or a compaction moves the rows of a lake table, which PostgreSQL counts as unchanged. */
static void
check_repeatable(Oid relid)
{
	BifangOptions o;

	bifang_options_get(relid, &o);
	if (o.format->lake)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("TABLESAMPLE REPEATABLE is not supported for lake table \"%s\"",
							   get_rel_name(relid)),
						errdetail("The sample would change when maintenance moves the rows."),
						errhint("For a lasting sample of 1 percent, filter by a hash of the key, "
								"as in WHERE hashint8(id) %% 100 = 0.")));
}

/* The condition comes last, because the scan tests none after a volatile one on whole batches.
 * Parallel workers would each draw a seed of their own. */
void
bifang_sample_plan(PlannerInfo *root, RelOptInfo *rel)
{
	const RangeTblEntry *rte = planner_rt_fetch(rel->relid, root);
	RestrictInfo *condition;

	if (rte->tablesample == NULL)
		return;
	if (rte->tablesample->repeatable != NULL)
		check_repeatable(rte->relid);
	condition = make_simple_restrictinfo(root, sample_condition(rte));
	condition->clause_relids = condition->required_relids = bms_copy(rel->relids);
	condition->security_level = root->qual_security_level + 1;
	condition->norm_selec = sampled_fraction(root, rte->tablesample);
	rel->baserestrictinfo = lappend(rel->baserestrictinfo, condition);
	rel->consider_parallel = false;
}
