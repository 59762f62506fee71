/*
 * scan/table_rows.c: see table_rows.h.
 */
#include "scan/table_rows.h"

#include <string.h>

#include "base/ascii.h"
#include "base/minmax.h"

/* Where the plan left files out: what the snapshot's summary says. */
double
bf_scan_table_rows(const BfScanTotals *t, const BfIcePlanCounters *c, const BfIceSnapshot *main)
{
	const char *total;
	int64_t rows = -1;
	double left;

	if (c->files_by_partition + c->files_by_bounds + c->manifests_skipped == 0)
		return (double) t->rows;
	total = main == NULL ? NULL : bf_ice_summary(main, "total-records");
	if (total != NULL && bf_ascii_number(total, strlen(total), INT64_MAX, &rows) > 0 && rows > 0)
		return BF_MAX((double) t->rows, (double) rows + (double) t->live_rows);
	left = (double) (c->files - c->files_by_partition - c->files_by_bounds);
	BF_ASSERT(left >= 0);
	return (double) t->rows * (double) c->files / BF_MAX(left, 1.0);
}
