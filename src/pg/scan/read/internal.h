/*
 * pg/scan/read/internal.h: what the files of scan.h share.
 */
#ifndef BIFANG_PG_SCAN_INTERNAL_H
#define BIFANG_PG_SCAN_INTERNAL_H

#include "engine/compute/feed.h"
#include "pg/expr/compute/form.h"
#include "pg/scan/read/state.h"

/* scan_columns.c */
extern void bifang_scan_init_column(BifangScan *s, BifangColumn *c, Form_pg_attribute att);
/* Matches columns with the schema: which vectors readers are asked for. */
extern void bifang_scan_bind_columns(BifangScan *s);
/* The open unit is the one whose rows come now: makes the columns ready for its values. */
extern void bifang_scan_enter_unit(BifangScan *s);

/* scan_open.c */
extern void bifang_scan_open_unit(BifangScan *s, BfScanUnit *u);
/* The open unit's next batch, by the backend. */
extern void bifang_scan_read_unit(BifangScan *s);

/* read_ahead.c */
/* For a scan that is planned and has read nothing; NULL: threads are not for it. */
extern BifangReadAhead *bifang_read_ahead_new(BifangScan *s);
/* Into the scan's `open`; at the end, false, the threads have been joined. */
extern bool bifang_read_ahead_next_batch(BifangReadAhead *r);
extern void bifang_read_ahead_end(BifangReadAhead *r);

/* scan_slice.c */
/* Not before there is something to read: planning makes scans, too. */
extern void bifang_scan_make_room(BifangScan *s);
/* Of rows of the batch: how many may be Datums at once; and those into the column's arrays. */
extern int32
bifang_scan_rows_that_fit(const BifangScan *s, const BifangColumn *c, const BifangRowNumbers *rows);
extern void bifang_scan_fill_column(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows);
/* The next rows of the batch that count, as many as fit. */
extern void bifang_scan_fill_slice(BifangScan *s);
/* Of a new batch only those rows stay that still count in its feed. */
extern void bifang_scan_narrow_batch(BifangScan *s, const BfFeed *f);

/* The order that stored_order.c has proved of a scan. */
struct BifangStoredOrder
{
	const BifangColumn *column;
	BifangForm form;
	bool descending;
	int64 rank; /* of the last row */
};

/* scan_slice.c: raises if the new slice is out of order. */
extern void bifang_scan_check_order(BifangScan *s);

/* prefetch.c */
/* The next unit of this process, or -1. The one before it is closed. */
extern int32 bifang_prefetch_take(BifangScan *s, const BfScanList *list);
/* Before unit `next` of the list is opened. Units before `first_open` are closed. */
extern void
bifang_prefetch_footers(BifangScan *s, const BfScanList *list, int32 first_open, int32 next);
/* After that unit was opened. */
extern void bifang_prefetch_row_groups(BifangScan *s, const BfScanList *list, int32 opened);
/* Drops what is still on its way. */
extern void bifang_prefetch_end(BifangScan *s);

#endif
