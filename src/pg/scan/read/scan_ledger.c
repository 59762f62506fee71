/*
 * pg/scan/read/scan_ledger.c: the reader of a unit that is ranges of a ledger; see unit.h.
 */
#include "pg/catalog/cache.h"
#include "pg/scan/read/unit.h"

#include "read/readers/ledger_keys.h"
#include "read/readers/ledger_reader.h"
#include "pg/server/error.h"
#include "pg/server/settings.h"

bool
bifang_scan_by_key(const BifangScan *s)
{
	return (s->pred.prune & BF_PRUNE_KEY) != 0 &&
		   bf_exec_names_keys(s->pred.tree, s->work->schema, s->work->key_id);
}

/* Until look-ups have cost what reading all does, a batch's worth for each unit and batch; for good
 * where all would not fit. */
bool
bifang_scan_stays_by_key(const BifangScan *s)
{
	const int64 *of_tier = s->work->list.totals.rows_of_tier;
	double rows;

	if (!bifang_scan_by_key(s))
		return false;
	rows = (double) of_tier[BF_SCAN_LIVE] + (double) of_tier[BF_SCAN_OFFLOAD];
	return (double) (s->count.units_read + s->count.log.batches_read) * BF_BATCH_ROWS < rows ||
		   rows * (s->cols.n_vectors + 1) * sizeof(int64) > bifang_rescan_kb * 1024.0;
}

/* What the index of an offload file or a live ledger is asked for; false: nothing. What is kept for
 * rescans does not depend on predicates, so then all is read. */
static bool
where_of(BifangScan *s, BfArena *a, const BfScanUnit *u, BfFilter *f, BfLedgerWhere *out)
{
	const BfScanList *l = &s->work->list;
	int32 n_fields = s->work->schema->n_fields;
	bool by_key = bifang_scan_by_key(s);
	bool by_bounds = (s->pred.prune & BF_PRUNE_ROW_GROUP) != 0;

	if (s->pred.tree == NULL || s->open.kept != NULL || !(by_key || by_bounds))
		return false;
	*out = (BfLedgerWhere){.pred = bifang_scan_row_filter(s, a, s->pred.tree, n_fields, NULL).pred,
						   .filter = f,
						   .key_id = by_key ? s->work->key_id : 0,
						   .keys_only = !by_bounds};
	bf_scan_unit_hull_ms(l, u, bf_scan_fact_field(l, BF_FACT_TIMESTAMP), &out->time_first_ms,
						 &out->time_last_ms);
	return true;
}

void
bifang_scan_read_ledger(BifangScan *s, BfArena *a, const BfScanUnit *u, BfFilter *f,
						const BifangLedgerAccess *access)
{
	BfLedgerWhere where;
	BfReader *ledger;

	Assert(u->ledger_id >= 0 && u->ranges.n > 0);
	BIFANG_CALL(bf_exec_ledger_reader_where, a,
				u->tier == BF_SCAN_OFFLOAD ? BF_LEDGER_OFFLOAD : BF_LEDGER_LIVE,
				bifang_unit_file(s->work, u), access->tail, &u->ranges, bf_filter_projection(f),
				!access->exact && where_of(s, a, u, f, &where) ? &where : NULL,
				bifang_ledger_schemas(), &s->open.count->log, &ledger);
	if (access->columns.pages.cache != NULL)
		BIFANG_CALL(bf_exec_ledger_cache_columns, a, ledger, &access->columns);
	bifang_scan_read_through(s, a, f, ledger);
}
