/*
 * pg/scan/read/keys.c: a scan's predicate, with the keys that joins have handed down; see unit.h.
 */
#include "pg/scan/read/unit.h"

#include "engine/compute/numeric.h"
#include "engine/pipeline/runtime_filter.h"
#include "pg/scan/read/internal.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

/* For a longer list, the join's own filter tests rows faster than a reader does. */
#define VALUES_MAX 16

/* Returns NULL if the lake's column cannot have one of the values. The extremes of 64 bits are no
 * bounds: they stand for larger numerics, or for the open end of a range. */
static BfPred *
comparison(BfPredMaker *m, BfPredKind kind, const BifangScanKeys *keys, const BifangPushColumn *c,
		   const int64 *values, int32 n)
{
	BfValue *stored = palloc(n * sizeof *stored);
	BfPred *p = NULL;
	int32 i = 0;

	while (i < n && !bf_numeric_overflows(values[i]) &&
		   bifang_lane_value(&keys->form, values[i], c->type, &stored[i]))
		i++;
	if (i == n)
	{
		p = bf_pred_leaf(m, c, kind, stored, n);
		p->only_prunes = p->n_values > VALUES_MAX;
	}
	pfree(stored);
	return p;
}

/* The gaps only prune. They are halved, since a predicate's depth is limited. */
static const BfPred *
outside_gaps(BfPredMaker *m, const BifangScanKeys *keys, const BifangPushColumn *c,
			 const BfFilterGap *gaps, int32 n)
{
	BfPred *below;
	BfPred *above;

	if (n > 1)
		return bf_pred_pair(m, BF_PRED_AND, outside_gaps(m, keys, c, gaps, n / 2),
							outside_gaps(m, keys, c, gaps + n / 2, n - n / 2));
	below = comparison(m, BF_PRED_LE, keys, c, &gaps->after, 1);
	above = comparison(m, BF_PRED_GE, keys, c, &gaps->before, 1);
	if (below == NULL || above == NULL)
		return NULL;
	below->only_prunes = above->only_prunes = true;
	return bf_pred_pair(m, BF_PRED_OR, below, above);
}

const BfPred *
bifang_scan_pred(BifangScan *s, BfArena *a)
{
	const BfPred *pred = NULL;
	BfError err;
	BfPredMaker m = {a, &err};

	bf_error_clear(&err);
	if (s->pred.push != NULL)
		pred = bifang_pushdown_pred(s->pred.push, a, bifang_scan_push_column, s);
	bifang_foreach (const BifangScanKeys, k, s->pred.keys)
	{
		BifangPushColumn c;

		if (!bifang_scan_push_column(s, k->attnum, &c) || c.slack_us != 0)
			continue;
		if (k->values != NULL)
			pred = bf_pred_pair(&m, BF_PRED_AND, pred,
								comparison(&m, BF_PRED_IN, k, &c, k->values, k->n_values));
		if (k->values == NULL || k->n_values > VALUES_MAX)
			pred = bf_pred_pair(&m, BF_PRED_AND, pred,
								bf_pred_pair(&m, BF_PRED_AND,
											 comparison(&m, BF_PRED_GE, k, &c, &k->low, 1),
											 comparison(&m, BF_PRED_LE, k, &c, &k->high, 1)));
		if (k->n_gaps > 0)
			pred = bf_pred_pair(&m, BF_PRED_AND, pred, outside_gaps(&m, k, &c, k->gaps, k->n_gaps));
	}
	BIFANG_CHECK(m.status, &err);
	return pred;
}
