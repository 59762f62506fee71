/*
 * read/readers/ledger_internal.h: the state of a ledger's reader, for ledger_reader.c and
 * ledger_decode.c.
 */
#ifndef BF_READ_READERS_LEDGER_INTERNAL_H
#define BF_READ_READERS_LEDGER_INTERNAL_H

#include "avro/rowcodec.h"
#include "read/readers/ledger_reader.h"
#include "read/readers/resolve.h"

#define BFI_LEDGER_HOLD_BYTES ((size_t) 1 << 20)

/* What is still to come. */
typedef struct BfiWantedEntries
{
	const BfRangeSet *ranges; /* borrowed */
	int32_t range;			  /* index of the one that holds `expected` */
	int64_t expected;		  /* -1 = all have come */
} BfiWantedEntries;

typedef struct BfiLedgerColumn
{
	BfiResolved is;
	int32_t decoded; /* index in the decoded batch; -1: a constant */
} BfiLedgerColumn;

/* The batch that is being filled. */
typedef struct BfiLedgerRows
{
	BfAvroDecoder *decoder;
	bool counting; /* no columns and no entries are wanted */
	bool has_views;
	BfBatch *decoded; /* columns of the ledger */
	BfBatch *out;	  /* columns of the table */
	BfiLedgerColumn *columns;
	BfView *values;
	int64_t *entries;
	int64_t *timestamps;
	int32_t *ids;  /* of the fields, by decoded column */
	int32_t n_max; /* rows at which it ends */
} BfiLedgerRows;

/* The current log batch. */
typedef struct BfiLogBatch
{
	bool active;
	bool placed;
	bool in_hold;
	BfRecordIter records;
	const char *file;	  /* where it stands, for messages */
	int64_t position;	  /* in that file */
	int64_t counted_left; /* counting: rows that came by the header alone */
} BfiLogBatch;

/* Where bytes of rows stay. */
typedef struct BfiRowBytes
{
	BfCodecContext *codec;
	BfBuffer *scratch;
	BfBuffer *hold;
	bool pinned;
} BfiRowBytes;

typedef struct BfiLedgerReader
{
	BfReader base;
	const BfHost *host;
	BfLedgerPlace place;
	const char *path;
	const BfLogTail *tail; /* borrowed; live */
	BfOffloadFile *file;   /* offloaded */
	BfArena *walk_arena;   /* owned; has one of the next two, or neither */
	BfLiveWalk *log;
	BfOffloadWalk *offload;
	BfLogCounters *counters; /* borrowed, or own_counters */
	BfLogCounters own_counters;
	BfLedgerSchemas *schemas;		/* borrowed; or NULL */
	const BfProjection *projection; /* borrowed */
	BfMisses *misses;				/* NULL: no predicate cache */
	const BfPred *bounds;			/* borrowed; NULL: no block is skipped */
	BfColumnBlocks *blocks;			/* NULL: no column cache */
	BfBlockState block;				/* of the block that has `expected` */
	int64_t left_in_block;			/* wanted entries */
	BfiWantedEntries want;
	BfiLedgerRows rows;
	BfiLogBatch log_batch;
	BfiRowBytes bytes;
	bool failed;
} BfiLedgerReader;

/* Passes over so many of the entries that the ranges want. */
extern void bfi_ledger_advance(BfiLedgerReader *r, int64_t n);
/* Decodes the next wanted entries from the log into the empty batch r->rows.decoded. */
extern BfStatus bfi_ledger_decode_batch(BfiLedgerReader *r, BfError *err) BF_MUST_CHECK;
/* Leaves the place in the log. The next batch that is decoded begins with a search. */
extern void bfi_ledger_end_walk(BfiLedgerReader *r);

#endif
