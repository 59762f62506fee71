/*
 * io/source.h: a byte source that is read by position.
 *
 * One interface over the files of any store and over memory. Small reads are served from a
 * read-ahead window of 256 KiB or more, as long as enough of it is used; large ones go straight
 * to the caller's memory. Counters tell EXPLAIN what was really read.
 */
#ifndef BF_IO_SOURCE_H
#define BF_IO_SOURCE_H

#include "store/store.h"

typedef struct BfSource BfSource;

typedef struct BfIoCounters
{
	int64_t bytes_read;
	int64_t reads;	   /* calls that reached the host */
	int64_t coalesced; /* ranges that were served by a neighbour's read */
	int64_t files_opened;
	int64_t footers_cached; /* of files that were opened: known from an earlier scan */
} BfIoCounters;

/* Closed with the arena. `counters` may be NULL; it is added to. */
extern BfStatus bf_source_open_file(BfArena *a, BfFileRef file, BfIoCounters *counters,
									BfSource **out, BfError *err) BF_MUST_CHECK;
/* The same for what is never in a store: live ledgers and brokers' directories. */
extern BfStatus bf_source_open(BfArena *a, const char *path, BfIoCounters *counters, BfSource **out,
							   BfError *err) BF_MUST_CHECK;
/* A source over bytes in memory (tests, fuzzing); borrowed. */
extern BfStatus bf_source_memory(BfArena *a, const void *bytes, size_t n, const char *name,
								 BfSource **out, BfError *err) BF_MUST_CHECK;

extern const char *bf_source_name(const BfSource *s);
/* Does each read wait for a network? */
extern bool bf_source_is_remote(const BfSource *s);
/* Were announcements taken? Not if prefetching is off. */
extern bool bf_source_prefetches(const BfSource *s);
/* Announces ranges that will be read, in that order. From then on a remote source reads exactly
 * what it is asked for. Other sources ignore it. */
extern void bf_source_announce(BfSource *s, const BfStoreRange *ranges, int32_t n);
/* Manifests can give a wrong size for a file. This announces the range that will be read first, and
 * waits for its answer, which tells the true size. It does nothing for a local file. */
extern BfStatus bf_source_confirm_size(BfSource *s, BfStoreRange first, BfError *err) BF_MUST_CHECK;
/* The size at open; later growth is not seen unless refreshed. Refreshing also forgets what was
 * read ahead: the bytes past a ledger's committed end may have been cut and written anew. */
extern int64_t bf_source_size(const BfSource *s);
extern BfStatus bf_source_refresh_size(BfSource *s, BfError *err) BF_MUST_CHECK;

/* Exactly len bytes; when the file ends before, BF_ERR_CORRUPT with the name and the position where
 * it ends. Any pos and len may be asked for: both are checked here. */
extern BfStatus
bf_source_read(BfSource *s, int64_t pos, void *buf, size_t len, BfError *err) BF_MUST_CHECK;
/* From now on small reads are scattered, so they fill no window. */
extern void bf_source_set_sparse(BfSource *s);
/* Bytes in the source's own memory: valid until the next call on this source. */
extern BfStatus bf_source_window(BfSource *s, int64_t pos, size_t len, const uint8_t **p,
								 BfError *err) BF_MUST_CHECK;
/* The same for small looks here and there: it reads what is asked for, and ahead of that only while
 * looks follow each other and use up what was read. */
extern BfStatus
bf_source_peek(BfSource *s, int64_t pos, size_t len, const uint8_t **p, BfError *err) BF_MUST_CHECK;
/* The whole file into the arena, at most bytes_max. */
extern BfStatus
bf_source_read_file(BfArena *a, BfFileRef file, size_t bytes_max, BfIoCounters *counters,
					BfView *out, BfError *err) BF_MUST_CHECK;
/* The same for what is never in a store. */
extern BfStatus bf_source_read_all(BfArena *a, const char *path, size_t bytes_max,
								   BfIoCounters *counters, BfView *out, BfError *err) BF_MUST_CHECK;

/* Closes early; the arena's hook then does nothing. */
extern void bf_source_close(BfSource *s);

#endif
