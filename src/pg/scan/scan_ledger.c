/*
 * pg/scan/scan_ledger.c: the reader of a unit that is ranges of a ledger; see unit.h.
 */
#include "pg/scan/unit.h"

#include "exec/read/ledger_reader.h"
#include "pg/server/error.h"
#include "pg/server/stashes.h"

/* What the index of an offload file or a live ledger is asked for; false: nothing. What is kept for
 * rescans does not depend on predicates, so then all is read. */
static bool
where_of(BifangScan *s, BfArena *a, const BfScanUnit *u, BfFilter *f, BfLedgerWhere *out)
{
	const BfScanList *l = &s->work->list;
	int32 n_fields = s->work->schema->n_fields;
	int64 low;
	int64 high;

	if (s->pred.tree == NULL || s->open.kept != NULL || (s->pred.prune & BF_PRUNE_ROW_GROUP) == 0)
		return false;
	*out = (BfLedgerWhere){.pred = bifang_scan_row_filter(s, a, s->pred.tree, n_fields, NULL).pred,
						   .time_first_ms = PG_INT64_MIN,
						   .time_last_ms = PG_INT64_MAX,
						   .filter = f};
	/* Planning has left out units without any time. */
	(void) bf_scan_unit_hull(l, u, bf_scan_fact_field(l, BF_FACT_TIMESTAMP), &low, &high);
	if (low > PG_INT64_MIN)
		out->time_first_ms = low / 1000 + (low % 1000 > 0);
	if (high < PG_INT64_MAX)
		out->time_last_ms = high / 1000 - (high % 1000 < 0);
	/* A live one has times alone. */
	return u->tier == BF_SCAN_OFFLOAD || out->time_first_ms > 0;
}

void
bifang_scan_read_ledger(BifangScan *s, BfArena *a, const BfScanUnit *u, BfFilter *f,
						const BfLogTail *tail)
{
	BfLedgerWhere where;
	BfReader *ledger;
	BfError err;

	Assert(u->ledger_id >= 0 && u->ranges.n > 0);
	s->open.for_thread &= tail == NULL;
	bf_error_clear(&err);
	BIFANG_CHECK(bf_exec_ledger_reader_where(
					 a, u->tier == BF_SCAN_OFFLOAD ? BF_LEDGER_OFFLOAD : BF_LEDGER_LIVE, u->path,
					 tail, &u->ranges, bf_filter_projection(f),
					 where_of(s, a, u, f, &where) ? &where : NULL, &s->open.count->log, &ledger,
					 &err),
				 &err);
	bf_exec_ledger_share_batches(ledger, bifang_stash(BIFANG_STASH_PAGES),
								 &s->open.count->batches_shared);
	bifang_scan_read_through(s, a, f, ledger);
}
