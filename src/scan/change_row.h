/*
 * scan/change_row.h: the record of one statement's change to one data file or ledger.
 *
 * pg/catalog/changes/changes.h describes the kinds, the lanes and the copies of changes.
 */
#ifndef BF_SCAN_CHANGE_ROW_H
#define BF_SCAN_CHANGE_ROW_H

#include "read/delete/row_batch.h"
#include "base/rangeset.h"

#define BF_CHANGE_KIND_DELETE 'd'
#define BF_CHANGE_KIND_BEFORE 'b'
#define BF_CHANGE_KIND_AFTER 'a'
#define BF_CHANGE_KIND_TRUNCATE 't'

typedef struct BfChangeRow
{
	int64_t table_id;
	int64_t lane;
	int64_t id;
	int64_t statement_id; /* the id of its statement's first change */
	char kind;
	BfRowSource source;
	int64_t first_entry;
	int64_t end_entry;
	int64_t first_ordinal; /* for kind AFTER: number of rows that the statement had added before */
	/*
	 * Data that depends on the kind. AFTER: an int32_t for each entry, its ordinal minus
	 * first_ordinal; empty if the ordinals ascend. TRUNCATE of a ledger: two sets of entries, as
	 * read/filter/rows.h writes them. The first has the live rows that were not in Parquet. The
	 * second has the entries that were deleted already; release 0.4 did not write it.
	 */
	BfView detail;
	/* Sequence number of the branch's snapshot that published the change; 0 = pending. */
	int64_t sequence_number;
	/*
	 * Main's snapshot at publication; while pending, the outside catalog's sequence number that the
	 * statement saw (bifang_change_seen).
	 */
	int64_t snapshot_id;
	int64_t made_at; /* when the change was made, as a TimestampTz */
	/* The members below are set only in the lists of pending and of published changes. */
	/* For a copy made when rows moved, the original change; else NULL. */
	const struct BfChangeRow *origin;
	/* Rows of this change have moved, and copies of the change name their new positions. */
	bool copied;
} BfChangeRow;

static inline bool
bf_change_lane_has_copies(int64_t lane)
{
	return lane < 0;
}

static inline int64_t
bf_change_lane_of_copies(int64_t lane)
{
	return -1 - lane;
}

/* Returns the original change: `c` itself, or its origin if `c` is a copy. */
static inline const BfChangeRow *
bf_change_origin(const BfChangeRow *c)
{
	return c->origin != NULL ? c->origin : c;
}

/* True if the change's data file was rewritten, so that only the change's copies count. */
static inline bool
bf_change_is_superseded(const BfChangeRow *c)
{
	return c->copied && c->source.file != NULL;
}

/*
 * True if the change is a DELETE of a whole data file. Then end_entry is the file's number of rows.
 * Unlike TRUNCATE it ran beside other statements, so it has a record in bifang.deleted.
 */
static inline bool
bf_change_drops_file(const BfChangeRow *c)
{
	return c->kind == BF_CHANGE_KIND_TRUNCATE && c->source.file != NULL && c->end_entry > 0;
}

/* Returns a copy of the change for rows that have moved to `file`, ready to be inserted. */
extern BfChangeRow bf_change_copy(const BfChangeRow *c, BfRowSource file);
/*
 * Finds the next range of an AFTER change's entries that have replaced a row, or returns false if
 * none is left. `order` is the change's detail, and *at begins as 0.
 */
extern bool
bf_change_next_successors(const BfChangeRow *c, BfView order, int64_t *at, BfRange *out);
/* Returns `digest` with the change added. The order of the changes does not matter. */
extern uint64_t bf_change_digest(uint64_t digest, const BfChangeRow *c);
/* Compares two row sources by key, and files with equal keys by name. */
extern int bf_row_source_compare(BfRowSource a, BfRowSource b);

#endif
