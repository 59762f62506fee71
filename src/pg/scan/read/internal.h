/*
 * pg/scan/read/internal.h: what the files of scan.h share.
 */
#ifndef BIFANG_PG_SCAN_INTERNAL_H
#define BIFANG_PG_SCAN_INTERNAL_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "base/json_pick.h"
#include "engine/compute/feed.h"
#include "pg/expr/compute/form.h"
#include "pg/scan/read/scan.h"
#include "pg/scan/read/state.h"
#include "pg/scan/read/vectors.h"
#include "scan/data_file.h"

/* scan.c */
/* Makes a stopped scan begin with the first task of its plan. */
extern void bifang_scan_rewind(BifangScan *s);

/* scan_columns.c */
extern void bifang_scan_init_column(BifangScan *s, BifangColumn *c, Form_pg_attribute att);
/* Matches columns with the schema: which vectors readers are asked for. */
extern void bifang_scan_bind_columns(BifangScan *s);
/* Call it after texts have become labels of enums, or labels texts. Raises if one was renamed. */
extern void bifang_scan_check_labels(const BifangScan *s);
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

/* lanes.c */

/* Begins the program's next batch. NULL: its values need a conversion. */
extern BfFeed *bifang_lanes_load(BifangLanes *l);
/* Makes the lanes of a column of the open unit through its Datums. */
extern void bifang_lanes_convert(BifangScan *s, BifangColumn *c, const BifangField *field,
								 BfScanConversion *to);

/* Makes the lanes of a field of the Datums of the feed's rows. It allocates in the current context.
 */
extern void bifang_lanes_put(BfScanConversion *to, const BifangField *field, const Datum *values,
							 const bool *isnull);

/* Sets the rules for all lanes of a column's field. */
extern void bifang_lane_rules(const BifangColumn *c, const BifangField *field, BfFeedRule *rules);
/* Which values of the column are taken straight from the vector. */
extern BfFeedRule bifang_lane_rule(const BifangColumn *c);
/* Sets a rule for each member lane of the tree. */
extern void
bifang_lane_member_rules(const BifangColumn *c, const BfMemberTree *tree, BfFeedRule *rules);
/* The value in the lake of an INT of a column declared so; false: there is none. */
extern bool bifang_lane_value(const BifangForm *form, int64 value, BfType type, BfValue *out);

/* members.c */

/* One attribute's paths as a tree, which borrows their names. */
extern BfMembers bifang_members_of(List *paths);
/* Appends them as `column.member.member`, for EXPLAIN. */
extern List *bifang_members_shown(List *shown, const char *column, const BfMembers *m);

/* splits.c */
typedef struct BifangSplit
{
	BfScanSplit core; /* first: it stands for the whole */
	BifangScanOpen open;
	BfReadCounters count;
	int32 number; /* in the order of opening */
} BifangSplit;

typedef struct BifangSplits
{
	BifangScan *scan;
	MemoryContext cxt;
	BifangScanOpen closed; /* the value of scan->open between two splits */
	BfScanList list;
	BfPathInfo file; /* the identity of the file whose splits are being opened */
	int32 n_opened;
	List *open; /* BifangSplit *, the oldest first */
} BifangSplits;

/* Cuts the tasks of a planned scan into about n splits. With 0, each task is one split. */
extern BifangSplits *bifang_splits_new(BifangScan *s, int32 n);
/* Opens the next split, or returns NULL after the last one. A split of a task with at least
 * `thread_rows` gets a reader that threads can run, if its source type has one. */
extern BifangSplit *bifang_splits_open(BifangSplits *p, int64 thread_rows);
/* Hands an open split over to the engine. */
extern void bifang_splits_make_task(BifangSplit *split, BfTask *task);
/* Makes the split the one that the scan's `open` stands for. */
extern void bifang_splits_enter(BifangSplits *p, BifangSplit *split);
extern void bifang_splits_close(BifangSplits *p, BifangSplit *split);
/* Closes the open splits and frees the list. No thread may be reading a split. */
extern void bifang_splits_free(BifangSplits *p);

/* How the tasks of a scan share the row groups of an open file. */
extern BfFileCut
bifang_scan_file_cut(const BifangScan *s, const BfScanUnit *u, const BfOpenFile *file);

#endif
