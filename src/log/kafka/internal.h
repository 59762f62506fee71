/*
 * log/kafka/internal.h: declarations that this folder shares with the other folders of log/.
 *
 * The heart is BfiSegment: one segment of a directory, open at a position, read batch by batch.
 * Walks, bounds, time and transaction look-ups are loops over it. A loop looks like this:
 *
 *     bfi_segment_open(s, i)      position 0
 *     bfi_segment_seek(s, entry)  forward only, through the index, verified
 *     bfi_segment_header(s)       the batch at the position, or the end
 *     bfi_segment_fetch(s)        its bytes, checksum verified
 *     bfi_segment_advance(s)      past it
 *     bfi_segment_pass(s, entry)  on to the batch that holds `entry`
 *
 * The header of a batch that was not fetched or checked is trusted only to locate the next batch,
 * unless a BfiTrail confirms it by other headers.
 */
#ifndef BF_LOG_KAFKA_INTERNAL_H
#define BF_LOG_KAFKA_INTERNAL_H

#include "log/kafka/segment.h"

/* ---- a directory (dir.c) ---- */

/* The indexes of one segment, as far as they were read (indexes.c). */
typedef struct BfiIndexes
{
	/* Holds the indexes; owned through a hook of the directory's arena; NULL = never used. */
	BfArena *arena;
	int32_t number; /* number of the segment; -1 = none */
	bool known[2];	/* by BfIndexKind: the index was opened, or there is none */
	BfIndex index[2];
} BfiIndexes;

struct BfLogDir
{
	BfArena *arena; /* the caller's arena, which outlives this struct */
	const char *dir;
	bool check_all;			 /* verify each batch before trusting its header */
	BfLogCounters *counters; /* read statistics; borrowed, or own_counters */
	BfLogCounters own_counters;
	int32_t n_segments;
	BfSegmentInfo *segments; /* the segments, by strictly ascending base offset */
	int32_t n_snapshots;
	int64_t *snapshots; /* offsets in the names of .snapshot files, ascending */
	bool bounds_known;
	int64_t start;
	int64_t end;
	BfCodecContext *codec; /* decompression context, made when first needed */
	BfBuffer *scratch;
	/* Cached indexes of the two segments that were searched last: the log's end, and the segment
	 * being read. */
	BfiIndexes indexes[2];
	int recent; /* which of `indexes` was used last */
};

/* Returns the segment with the greatest base offset <= entry; 0 when there is none, so that a walk
 * starts at the first. */
extern int32_t bfi_dir_find(const BfLogDir *d, int64_t entry);
/* Builds the path of a segment's file: `<dir>/<20 digits>.<suffix>`. */
extern BfStatus bfi_dir_path(const BfLogDir *d, BfArena *a, int64_t base, const char *suffix,
							 const char **out, BfError *err) BF_MUST_CHECK;
/* Creates d->codec and d->scratch if they do not exist yet. */
extern BfStatus bfi_dir_codec(BfLogDir *d, BfError *err) BF_MUST_CHECK;

/* ---- an open segment (segment.c) ---- */

typedef struct BfiSegment
{
	BfLogDir *dir; /* the segment's directory; borrowed */
	/* The segment's memory, owned through a hook of the caller's arena; reset for each segment. */
	BfArena *arena;
	bool tolerant;	/* a torn or zero tail of the last segment is its end */
	bool sparse;	/* most batches will not be fetched: their headers alone are read */
	int32_t number; /* the segment's index in the directory; -1 = none is open */
	const BfSegmentInfo *info;
	BfSource *source;	 /* the open file; lives in arena */
	int64_t size;		 /* number of valid bytes; nothing past them is read */
	int64_t pos;		 /* byte position of the next batch */
	int64_t last_offset; /* last offset of the batch before pos; -1 = not known */
	/* Records converted from the legacy-format message at pos, and from a look-ahead message; in
	 * arena, or NULL. */
	BfBuffer *converted;
	BfBuffer *ahead;
} BfiSegment;

extern BfStatus
bfi_segment_init(BfArena *a, BfLogDir *d, bool tolerant, BfiSegment *s, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_segment_open(BfiSegment *s, int32_t number, BfError *err) BF_MUST_CHECK;
extern void bfi_segment_close(BfiSegment *s);
/* Moves pos forward to a batch at or before the one that holds `entry`, if the index knows one. */
extern BfStatus bfi_segment_seek(BfiSegment *s, int64_t entry, BfError *err) BF_MUST_CHECK;
/* Reads the batch header at pos. Sets *end if there is no further whole batch. */
extern BfStatus
bfi_segment_header(BfiSegment *s, BfBatchHeader *h, bool *end, BfError *err) BF_MUST_CHECK;
/* Reads all bytes of the batch at pos, valid until the next call; the CRC has been checked. */
extern BfStatus bfi_segment_fetch(BfiSegment *s, const BfBatchHeader *h, const uint8_t **batch,
								  BfError *err) BF_MUST_CHECK;
/* Reads and verifies the batch at pos without counting it as read. */
extern BfStatus bfi_segment_check(BfiSegment *s, const BfBatchHeader *h, const uint8_t **batch,
								  BfError *err) BF_MUST_CHECK;
/* Checks the batch at pos against the next batch, whose base offset alone can show that its own is
 * too large. Call it before fetching the last batch of a read. */
extern BfStatus
bfi_segment_check_next(BfiSegment *s, const BfBatchHeader *h, BfError *err) BF_MUST_CHECK;
extern void bfi_segment_advance(BfiSegment *s, const BfBatchHeader *h);
/*
 * Advances pos to the batch that ends at or past `entry`, or to the end. The skipped headers are
 * checked against each other. *n is the number of skipped batches.
 */
extern BfStatus
bfi_segment_pass(BfiSegment *s, int64_t entry, int64_t *n, BfError *err) BF_MUST_CHECK;

/* ---- where looking for open transactions may begin (hints.c) ---- */

typedef struct BfiTxn
{
	int64_t producer_id;
	int64_t first_offset;
} BfiTxn;

/* A starting point for the search for open transactions: the transactions open at offset `from`.
 * Later batches tell how they end. */
typedef struct BfiTxnHint
{
	int64_t from;
	size_t n;
	BfiTxn *open;
} BfiTxnHint;

/* Finds where the search for open transactions may begin; without a hint, at the log's start. The
 * arena is reset. */
extern BfStatus bfi_txn_hint(BfArena *a, BfLogDir *d, BfiTxnHint *out, BfError *err) BF_MUST_CHECK;

/* ---- verifying batch headers (trail.c) ---- */

typedef struct BfiTrail BfiTrail;

extern BfStatus bfi_trail_new(BfArena *a, BfiSegment *s, bool check_all, BfiTrail **out,
							  BfError *err) BF_MUST_CHECK;
/*
 * Adds the batch at the segment's position to the sequence of headers that are checked against each
 * other. *batch gets the checked bytes of a control batch, and NULL for other batches.
 */
extern BfStatus bfi_trail_see(BfiTrail *t, const BfBatchHeader *h, const uint8_t **batch,
							  BfError *err) BF_MUST_CHECK;
/*
 * Finishes verifying the batch headers seen since the segment was opened, or since the last call.
 * Batches that no other header confirms get their checksums verified. `next` is the offset with
 * which the log goes on; -1 = it is not known.
 */
extern BfStatus bfi_trail_end(BfiTrail *t, int64_t next, BfError *err) BF_MUST_CHECK;

/* ---- a segment's indexes (indexes.c); an unreadable index counts as absent ---- */

extern BfStatus bfi_segment_index_floor(BfiSegment *s, BfIndexKind kind, int64_t target,
										BfIndexEntry *e, bool *found, BfError *err) BF_MUST_CHECK;
/* Finds the last indexed position within the visible part of the file; the broker may have appended
 * since. *found is false if there is none. */
extern BfStatus
bfi_segment_index_last(BfiSegment *s, int64_t *position, bool *found, BfError *err) BF_MUST_CHECK;
/* Loads a whole index. It has no entries unless it is completely readable and ascending. It is
 * valid until indexes of the directory's other segments are requested. */
extern BfStatus bfi_segment_index_load(BfiSegment *s, BfIndexKind kind, const BfIndex **out,
									   BfError *err) BF_MUST_CHECK;

#endif
