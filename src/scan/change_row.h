/*
 * scan/change_row.h: what one statement did to one file or ledger.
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
	int64_t first_ordinal; /* AFTER: so many rows the statement had added before */
	/* AFTER: per entry an int32_t, its ordinal less the first; none: they ascend. TRUNCATE of a
	 * ledger: two sets of entries, as read/filter/rows.h writes them. The first has those that were
	 * rows until then and not in Parquet. The second has those that were deleted already; release
	 * 0.4 did not write it. */
	BfView detail;
	int64_t sequence_number; /* of the branch's snapshot that published it; 0 = pending */
	int64_t snapshot_id;	 /* of main then; while pending, what its statement saw */
	int64_t made_at;		 /* TimestampTz */
	/* Known only in the lists of pending and of published changes. */
	const struct BfChangeRow *origin; /* of a copy; else NULL */
	bool copied;					  /* rows of it have moved, and have copies */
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

/* The change that a statement has made: this one, or its origin. */
static inline const BfChangeRow *
bf_change_origin(const BfChangeRow *c)
{
	return c->origin != NULL ? c->origin : c;
}

/* Was its data file rewritten, so that only its copies count? */
static inline bool
bf_change_is_superseded(const BfChangeRow *c)
{
	return c->copied && c->source.file != NULL;
}

/* Has a DELETE taken its whole file? Then end_entry is the file's number of rows. Unlike TRUNCATE
 * it ran beside other statements, so it has a record in bifang.deleted. */
static inline bool
bf_change_drops_file(const BfChangeRow *c)
{
	return c->kind == BF_CHANGE_KIND_TRUNCATE && c->source.file != NULL && c->end_entry > 0;
}

/* To be inserted. */
extern BfChangeRow bf_change_copy(const BfChangeRow *c, BfRowSource file);
/* Finds the next range of an AFTER change's entries that have replaced a row. `order` is the
 * change's detail, and *at begins as 0. */
extern bool
bf_change_next_successors(const BfChangeRow *c, BfView order, int64_t *at, BfRange *out);
/* Adds to a digest of changes, in which their order does not matter. */
extern uint64_t bf_change_digest(uint64_t digest, const BfChangeRow *c);
/* By key, and files of one key by name. */
extern int bf_row_source_compare(BfRowSource a, BfRowSource b);

#endif
