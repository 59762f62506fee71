/*
 * store/remote/internal.h: the state of the fetcher, which schedule.c and fetch.c share.
 *
 * A Fetcher belongs to one BfStore, an Object to one URI in it, and a chunk is a range of an object
 * that one request brings. All of it is under the host's lock, except that a chunk's job belongs to
 * the thread that has set `busy`, and that its bytes stay while it is pinned.
 *
 *   IDLE    -> QUEUED    bfi_fetch_enqueue, or a read of the chunk before it
 *   QUEUED  -> RUNNING   bfi_fetch_advance, within the budget; at once if a read needs it
 *   RUNNING -> READY     bfi_fetch_advance; the job then has the bytes or an error
 *   READY   -> IDLE      when it has been read, or to make room
 */
#ifndef BF_STORE_REMOTE_INTERNAL_H
#define BF_STORE_REMOTE_INTERNAL_H

#include "store/disk_cache.h"
#include "store/remote/object.h"

typedef struct BfiFetcher BfiFetcher;

typedef enum BfiChunkState
{
	BFI_CHUNK_IDLE,
	BFI_CHUNK_QUEUED,
	BFI_CHUNK_RUNNING,
	BFI_CHUNK_READY
} BfiChunkState;

/* A node of a doubly linked list of chunks. */
typedef struct BfiLink
{
	struct BfiLink *before;
	struct BfiLink *after;
} BfiLink;

/* The prefetch state of one remote object, shared by all open files that read it. */
typedef struct BfiObject
{
	struct BfiObject *next; /* next object in the same hash bucket */
	BfiFetcher *fetcher;
	BfArena *arena; /* holds this struct and its chunks; owned */
	int32_t users;	/* reference count: open files, and threads that advance its chunks */
	BfTarget to;
	BfUri uri;
	int64_t size;
	bool immutable;
	atomic_bool wrong_size;				/* a response has shown that `size` is wrong */
	char version[BF_STORE_VERSION_MAX]; /* usually the ETag; "" until it is known */
	BfCached cached;
	BfBuffer *chunks; /* BfiFetchedRange pointers, sorted by position; the ranges do not overlap */
} BfiObject;

/* One HTTP request for a byte range of an object, and its result. */
typedef struct BfiRangeRequest
{
	struct BfiRangeRequest *next; /* next in the list of requests to be freed */
	BfArena *arena;				  /* holds this struct; owned */
	BfRemote *request;
	BfStoreRange range;
	BfView bytes;
	BfError error;
} BfiRangeRequest;

/* A chunk: a byte range of an object that one request prefetches. */
typedef struct BfiFetchedRange
{
	BfiLink link; /* node in the fetcher's list of chunks with the same state */
	BfiObject *object;
	BfStoreRange range;
	int64_t wanted;	  /* bytes that readers asked to prefetch; the rest are merged gaps */
	int64_t consumed; /* bytes that readers have read from the chunk */
	int64_t used_at;  /* time of last use, counted in bytes read through the fetcher */
	BfiChunkState state;
	int32_t pins;
	bool busy;		/* a thread is advancing `job` */
	bool continues; /* the chunk is a later piece of a long range that was split */
	bool on_disk;	/* the disk cache had the range when the prefetch was requested */
	/* The chunk was read from and evicted, so it is not fetched whole again. */
	bool dropped;
	BfiRangeRequest *job; /* the request for the chunk; owned; NULL before its first step */
} BfiFetchedRange;

/*
 * Finds or creates the shared object with the target, size and version of `like`, and takes a
 * reference to it. See schedule.c.
 */
extern BfStatus
bfi_fetch_attach(const BfiObject *like, BfiObject **out, BfError *err) BF_MUST_CHECK;
/* Releases a reference to the object; the last reference frees it. Never waits, and does not touch
 * the store. */
extern void bfi_fetch_detach(BfiObject *o);
/* Queues a range for prefetching. A range that cannot be recorded for lack of memory is fetched
 * only when it is read. */
extern void bfi_fetch_enqueue(BfiObject *o, BfStoreRange range);
/* Starts as many queued requests as the memory budget allows, and collects finished responses. */
extern void bfi_fetch_advance(BfiFetcher *f);
/* Pins and returns the chunk that contains byte `pos`. Returns NULL if there is none or it is
 * `dropped`, and with `in_flight` unless it is running or ready. Either way, *len is shortened so
 * that it crosses no chunk boundary. */
extern BfiFetchedRange *bfi_fetch_pin(BfiObject *o, int64_t pos, size_t *len, bool in_flight);
extern bool bfi_fetch_is_ready(const BfiFetchedRange *c);
extern bool bfi_fetch_has_chunk_at(const BfiObject *o, int64_t pos);
/* Unpins a chunk after a read. Pass `failed` if the chunk's error failed the read, so that the next
 * read fetches the range again. */
extern void bfi_fetch_unpin(BfiFetchedRange *c, size_t bytes_read, bool failed);
extern int64_t bfi_fetch_chunk_bytes(const BfiObject *o);

/*
 * Creates the request for a range. Returns NULL if out of memory; any other failure is stored in
 * the request's `error`. See job.c.
 */
extern BfiRangeRequest *bfi_job_new(BfiObject *o, BfStoreRange range);
/* Advances the request without blocking, and returns true if it is done. `hurry` moves it to the
 * front of the queue. The caller must not hold the host's lock. */
extern bool bfi_job_step(BfiRangeRequest *job, BfiObject *o, bool hurry);

#endif
