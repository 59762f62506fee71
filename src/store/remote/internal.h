/*
 * store/remote/internal.h: the state of the fetcher, which schedule.c and fetch.c share.
 *
 * A Fetcher belongs to one BfStore, an Object to one URI in it, and a chunk is a range of an object
 * that one request brings. All of it is under the host's lock, except that a chunk's job belongs to
 * the thread that has set `busy`, and that its bytes stay while it is pinned.
 *
 *   IDLE    -> QUEUED    bfi_fetch_announce, or a read of the chunk before it
 *   QUEUED  -> RUNNING   bfi_fetch_advance, within the budget; at once if a read needs it
 *   RUNNING -> READY     bfi_fetch_advance; the job then has the bytes or an error
 *   READY   -> IDLE      when it has been read, or to make room
 */
#ifndef BF_STORE_REMOTE_INTERNAL_H
#define BF_STORE_REMOTE_INTERNAL_H

#include "store/remote/cache.h"
#include "store/remote/object.h"

typedef struct BfiFetcher BfiFetcher;

typedef enum BfiChunkState
{
	BFI_CHUNK_IDLE,
	BFI_CHUNK_QUEUED,
	BFI_CHUNK_RUNNING,
	BFI_CHUNK_READY
} BfiChunkState;

typedef struct BfiLink
{
	struct BfiLink *before;
	struct BfiLink *after;
} BfiLink;

typedef struct BfiObject
{
	struct BfiObject *next; /* in its bucket */
	BfiFetcher *fetcher;
	BfArena *arena; /* owned; the object and its chunks are in it */
	int32_t users;	/* open files, and threads that step its chunks */
	BfTarget to;
	BfUri uri;
	int64_t size;
	bool immutable;
	atomic_bool wrong_size;				/* an answer has shown that */
	char version[BF_STORE_VERSION_MAX]; /* "" until it is known */
	BfCached cached;
	BfBuffer *chunks; /* pointers, by position; the ranges do not overlap */
} BfiObject;

/* One request for a range. */
typedef struct BfiRangeRequest
{
	struct BfiRangeRequest *next; /* among those to be freed */
	BfArena *arena;				  /* owned; the job is in it */
	BfRemote *request;
	BfStoreRange range;
	BfView bytes;
	BfError error;
} BfiRangeRequest;

typedef struct BfiFetchedRange
{
	BfiLink link; /* in the fetcher's list for its state */
	BfiObject *object;
	BfStoreRange range;
	int64_t wanted;	  /* bytes of it that were announced; the rest are gaps */
	int64_t consumed; /* bytes that were read */
	int64_t used_at;  /* on the fetcher's clock */
	BfiChunkState state;
	int32_t pins;
	bool busy;
	bool continues;		  /* it is a later piece of one announced range */
	bool on_disk;		  /* it was, when it was announced */
	bool dropped;		  /* it has been read from and freed, so it is not fetched whole again */
	BfiRangeRequest *job; /* owned; NULL before its first step */
} BfiFetchedRange;

/* schedule.c. Finds or makes the object that equals `like` in target, size and version. */
extern BfStatus
bfi_fetch_attach(const BfiObject *like, BfiObject **out, BfError *err) BF_MUST_CHECK;
/* Never waits, and does not touch the store. */
extern void bfi_fetch_detach(BfiObject *o);
/* Ranges that cannot be recorded for lack of memory are left to the reads. */
extern void bfi_fetch_announce(BfiObject *o, BfStoreRange range);
/* Starts what the budget allows, and takes the answers that have come. */
extern void bfi_fetch_advance(BfiFetcher *f);
/* The chunk that has the byte, pinned. Otherwise NULL, and *len is cut at the next chunk. With
 * `in_flight`, only a chunk that is running or ready counts. */
extern BfiFetchedRange *bfi_fetch_pin(BfiObject *o, int64_t pos, size_t *len, bool in_flight);
extern bool bfi_fetch_is_ready(const BfiFetchedRange *c);
extern bool bfi_fetch_is_announced(const BfiObject *o, int64_t pos);
/* A chunk whose error has `failed` a read is fetched anew by the next one. */
extern void bfi_fetch_unpin(BfiFetchedRange *c, size_t bytes_read, bool failed);
extern int64_t bfi_fetch_chunk_bytes(const BfiObject *o);

/* job.c. NULL: there is no memory. Any other failure is in the job. */
extern BfiRangeRequest *bfi_job_new(BfiObject *o, BfStoreRange range);
/* Tells whether it is done. Not under the lock. */
extern bool bfi_job_step(BfiRangeRequest *job, BfiObject *o, bool hurry);

#endif
