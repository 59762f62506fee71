/*
 * scan/chosen_rows.c: see chosen_rows.h.
 */
#include "scan/chosen_rows.h"

#include "base/minmax.h"
#include "read/format/formats.h"

BfStatus
bf_scan_add_file_rows(BfScanList *l, const BfIceDataFile *f, BfRangeSet rows, BfError *err)
{
	BfScanUnit *u;

	if (bf_file_format_of(f)->row_groups == NULL)
		return bf_scan_add_file(l, f, NULL, err);
	BF_TRY(bf_scan_unit_add(l, BF_SCAN_PARQUET, f->path, &u, err));
	u->file = f;
	u->ranges = rows;
	u->rows = bf_rangeset_count(&rows);
	u->bytes = f->file_size / BF_MAX(f->record_count, 1) * u->rows;
	(void) bf_scan_unit_keep(l);
	return BF_OK;
}

BfStatus
bf_scan_add_ledger_rows(BfScanList *l, const BfScanLedger *ledger, BfRangeSet rows, BfError *err)
{
	BfRange all;

	if (ledger == NULL || ledger->end == 0 || ledger->place == BF_SCAN_GONE)
		return BF_OK;
	all = (BfRange){0, ledger->end - 1};
	BF_TRY(bf_rangeset_intersect(l->arena, &rows, &(BfRangeSet){1, &all}, &rows, err));
	BF_TRY(bf_rangeset_subtract(l->arena, &rows, &ledger->lost, &rows, err));
	return bf_scan_add_ledger(l, ledger, &rows, NULL, err);
}
