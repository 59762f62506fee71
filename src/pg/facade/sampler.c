/*
 * pg/facade/sampler.c: draws the sample of a running scan; see sample.h.
 */
#include "pg/facade/sample.h"

#include "common/hashfn.h"
#include "common/pg_prng.h"
#include "executor/executor.h"
#include "utils/builtins.h"

#include "pg/facade/internal.h"
#include "pg/scan/read/narrow.h"
#include "pg/server/lists.h"

struct BifangSampler
{
	BifangScan *scan;
	ExprContext *context;
	List *arguments; /* ExprState *: the percentage, and the seed of REPEATABLE if there is one */
	uint64 seed;	 /* without REPEATABLE, all runs of the scan share a random one, as on a heap */
	uint64 cutoff;	 /* a row is sampled if its hash of 32 bits is less */
	int64 rows_seen; /* stands for the place of a row that has no number, as in a CSV file */
};

/* The executor has checked the privilege on the condition's function, so the look-up finds it. */
BifangSampler *
bifang_sampler_new(ForeignScanState *node, BifangScan *scan)
{
	PlanState *ps = &node->ss.ps;
	List *others = NIL;
	BifangSampler *s = NULL;

	bifang_foreach (FuncExpr, condition, ps->plan->qual)
		if (IsA(condition, FuncExpr) && condition->funcformat == BIFANG_SAMPLE_FORMAT &&
			condition->funcid == bifang_facade_function("is_sampled"))
		{
			s = palloc(sizeof *s);
			*s = (BifangSampler){scan, ps->ps_ExprContext, ExecInitExprList(condition->args, ps),
								 pg_prng_uint64(&pg_global_prng_state)};
		}
		else
			others = lappend(others, condition);
	if (s == NULL)
		return NULL;
	ps->qual = ExecInitQual(others, ps);
	bifang_scan_want_places(scan);
	/* Threads would deliver rows without numbers in a varying order. */
	bifang_scan_use(scan)->threads &= bifang_scan_options(scan)->format->lake;
	return s;
}

/* The errors are those of a heap table. */
void
bifang_sampler_restart(BifangSampler *s)
{
	bool isnull;
	const double percent =
		DatumGetFloat4(ExecEvalExprSwitchContext(linitial(s->arguments), s->context, &isnull));

	if (isnull)
		ereport(ERROR, (errcode(ERRCODE_INVALID_TABLESAMPLE_ARGUMENT),
						errmsg("TABLESAMPLE parameter cannot be null")));
	if (list_length(s->arguments) > 1)
	{
		const Datum seed = ExecEvalExprSwitchContext(lsecond(s->arguments), s->context, &isnull);

		if (isnull)
			ereport(ERROR, (errcode(ERRCODE_INVALID_TABLESAMPLE_REPEAT),
							errmsg("TABLESAMPLE REPEATABLE parameter cannot be null")));
		s->seed = DatumGetUInt32(DirectFunctionCall1(hashfloat8, seed));
	}
	if (!(percent >= 0 && percent <= 100))
		ereport(ERROR, (errcode(ERRCODE_INVALID_TABLESAMPLE_ARGUMENT),
						errmsg("sample percentage must be between 0 and 100")));
	s->cutoff = (uint64) (percent / 100 * ((double) PG_UINT32_MAX + 1));
	s->rows_seen = 0;
}

/* A ledger is known by its number, because its path changes when it is offloaded. */
static uint64
seed_of_source(const BifangSampler *s)
{
	const BfScanUnit *u = bifang_scan_unit(s->scan);

	if (u->ledger_id >= 0 || u->path == NULL)
		return hash_bytes_uint32_extended((uint32) u->ledger_id, s->seed);
	return hash_bytes_extended((const unsigned char *) u->path, (int) strlen(u->path), s->seed);
}

void
bifang_sampler_narrow(BifangSampler *s)
{
	const BfBatch *b = bifang_scan_batch(s->scan);
	const int64 first = b->first_row >= 0 ? b->first_row : s->rows_seen;
	const int64_t *entries = b->first_row >= 0 ? NULL : b->entry;
	const uint64 seed = seed_of_source(s);
	uint64 sampled[BF_VALIDITY_WORDS] = {0};

	for (int32 i = 0; i < b->n_rows; i++)
	{
		const uint64 place = seed + (uint64) (entries != NULL ? entries[i] : first + i);
		const uint32 hash = murmurhash32(murmurhash32((uint32) place) ^ (uint32) (place >> 32));

		sampled[i / 64] |= (uint64) (hash < s->cutoff) << (i % 64);
	}
	s->rows_seen += b->n_rows;
	bifang_scan_keep_rows(s->scan, sampled);
}
