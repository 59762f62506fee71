/*
 * pg/facade/ctid_ranges.h: serves clients that split a table into ranges of ctid.
 *
 * Rows have no lasting ctid, so the range that contains (0,1) gets all of them. Every way to divide
 * a heap has exactly one such range, whatever number of pages the client assumes.
 *
 * Some clients also select the ctid, to resume after it. All rows show (0,50000), which names no
 * row of a heap. A range that begins after (0,1) and before the end of those rows is refused,
 * because nobody knows which of them the client has got.
 */
#ifndef BIFANG_PG_FACADE_CTID_RANGES_H
#define BIFANG_PG_FACADE_CTID_RANGES_H

#include "postgres.h"

#include "executor/tuptable.h"
#include "nodes/pathnodes.h"

/* Beyond the rows of a heap page and of scan/read/ctid.h; below 65535, which ends a client's page.
 */
#define BIFANG_PLACEHOLDER_OFFSET 50000

/* Takes ctid out of the scan's range conditions, unless the statement changes or locks rows. */
extern void bifang_resolve_ctid_ranges(PlannerInfo *root, RelOptInfo *rel);
/* Does the query return one whole range of one table to the client? It may then select the ctid. */
extern bool bifang_returns_ctid_range(const PlannerInfo *root);

/* Gives a row without a ctid the one that clients see. */
static inline void
bifang_set_placeholder_ctid(TupleTableSlot *slot)
{
	ItemPointerSet(&slot->tts_tid, 0, BIFANG_PLACEHOLDER_OFFSET);
}

#endif
