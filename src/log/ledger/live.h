/*
 * log/ledger/live.h: batches of a ledger that is written, wherever they are kept.
 *
 *   entries   0 ................ first .............. end
 *             segments of its directory | tail: batches that somebody else keeps
 *
 * The tail's batches are whole record batches as segments have them, each under its checksum. They
 * come in pieces by a call; what is not asked for is not read. Where all wanted entries are in the
 * tail the directory is not looked at, and the other way round.
 *
 * A ledger that is all tail can have a segment cache: a local directory with a copy of its first
 * batches. A walk reads that copy as it reads any segments. It turns to the tail for whatever the
 * copy lacks, so a copy that is short, damaged or gone only costs time.
 */
#ifndef BF_LOG_LIVE_H
#define BF_LOG_LIVE_H

#include "base/host.h"
#include "log/ledger/keys.h"
#include "log/ledger/writer.h"

/* Any thread may call its functions. */
typedef struct BfSegmentCache
{
	const char *dir;
	int64_t committed;	 /* the number of entries that may be copied */
	int64_t entry_bytes; /* estimated, of one */
	/* Copies what the cache lacks of those, if it can. With `anew`, it removes the cache first. */
	BfStatus (*fill)(const struct BfSegmentCache *c, bool anew, BfError *err);
} BfSegmentCache;

/* A walk fills a cache that lacks so many bytes. Fewer are read from the tail at less cost. */
#define BF_SEGMENT_CACHE_GAP_BYTES (INT64_C(16) << 10)

typedef struct BfLogTail
{
	int64_t first;	  /* entries from here on are in it */
	const char *name; /* for messages */
	/* Appends whole batches to `out`, in the order of entries without a hole: from the one that
	 * holds `first`, or some before it, to that of `last`, or fewer that make up a good piece.
	 * Nothing: there is none. Who keeps them knows where they begin, and has looked whether the
	 * first one does. */
	BfStatus (*read)(void *arg, int64_t first, int64_t last, BfBuffer *out, BfError *err);
	void *arg;
	/* An entry before which all of the tail came earlier than t_ms. NULL = it does not know. */
	BfStatus (*since)(void *arg, int64_t t_ms, int64_t *entry, BfError *err);
	const char *schema_json; /* of a ledger that has no directory, else NULL */
	/* The key index of its entries, which it keeps with them. NULL = it can't. */
	BfStatus (*keys)(void *arg, BfKeyStore *out, BfError *err);
	const BfSegmentCache *cache; /* NULL = it has none */
} BfLogTail;

typedef struct BfLiveWalk BfLiveWalk;

/* Batches that intersect `ranges`, ascending, each entry of which must be there. tail = NULL: the
 * directory has all. The ranges are copied, `counters` may be NULL. */
extern BfStatus
bf_live_walk_new(BfArena *a, const char *dir, const BfLogTail *tail, const BfRangeSet *ranges,
				 BfLogCounters *counters, BfLiveWalk **out, BfError *err) BF_MUST_CHECK;
/* As bf_log_dir_leave_before. */
extern BfStatus
bf_live_leave_before(BfArena *a, const char *dir, const BfLogTail *tail, int64_t t_ms,
					 BfLogCounters *counters, BfRangeSet *ranges, BfError *err) BF_MUST_CHECK;
/* Takes entries out of `ranges` of which a key index says that they are not looked for. */
extern BfStatus bf_live_leave_other_keys(BfArena *a, const char *dir, const BfLogTail *tail,
										 const BfKeyLookup *lookup, BfLogCounters *counters,
										 BfRangeSet *ranges, BfError *err) BF_MUST_CHECK;
/* The ledger's writer brings the key index of the tail up to `end`, or without a tail those of the
 * segments. Nothing is synced, and a failure leaves no more than less of an index. */
extern BfStatus bf_live_index_keys(BfArena *a, const char *dir, const BfLogTail *tail, int64_t end,
								   const BfKeyHasher *hasher, BfError *err) BF_MUST_CHECK;
/* As bf_log_walk_next. The position of a batch of the tail is that in a piece. */
extern BfStatus bf_live_walk_next(BfLiveWalk *w, BfBatchHeader *h, const uint8_t **batch,
								  int64_t *position, const char **path, BfError *err) BF_MUST_CHECK;
/* Was the last batch one of the tail? */
extern bool bf_live_walk_in_tail(const BfLiveWalk *w);

/* Appends the entries of the tail up to `end` to the ledger, whose end is the tail's first entry.
 * `merge`: neighbours go into one batch, as large as those of large transactions; entries keep
 * their numbers and times. Without it every batch stays one. */
extern BfStatus bf_ledger_settle(BfArena *a, BfLedgerWriter *w, const BfLogTail *tail, int64_t end,
								 bool merge, BfError *err) BF_MUST_CHECK;

/* What becomes of the small batches of a tail. */
typedef enum BfTailMerge
{
	BF_MERGE_FOR_SIZE,	/* large batches under zstd */
	BF_MERGE_FOR_SEARCH /* plain batches, one for each entry of a segment's index */
} BfTailMerge;

/* The tail up to `end` with small neighbours in one batch, as `merge` has it; large batches stay as
 * they are. To be read once, from its first entry to the end. */
extern BfStatus bf_tail_merged(BfArena *a, const BfLogTail *tail, int64_t end, BfTailMerge merging,
							   const BfLogTail **out, BfError *err) BF_MUST_CHECK;

/*
 * Brings the segment cache in `dir` up to `end`, which a committed transaction has acknowledged.
 * The caller excludes other writers, and gives an arena whose host does not sync. *is_damaged tells
 * whether a failure was caused by the files that the cache had.
 */
extern BfStatus bf_segment_cache_fill(BfArena *a, const char *dir, const BfLogTail *tail,
									  int64_t end, bool *is_damaged, BfError *err) BF_MUST_CHECK;

#define BF_SEGMENT_FILES 3

/* Of .log, .index and .timeindex. Returns false if one cannot be told. */
extern bool bf_segment_sizes(const BfHost *h, const char *dir, int64_t segment,
							 int64_t sizes[BF_SEGMENT_FILES]);

#endif
