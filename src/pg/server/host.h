/*
 * pg/server/host.h: the server as the core's outside world.
 *
 * One BfHost per backend. Its callbacks never raise an error and never longjmp; memory comes from
 * malloc, large blocks are kept for reuse (a fresh large mapping costs more in page faults than
 * a small scan takes). Files count against max_files_per_process. An arena hangs on a memory
 * context: when that is reset or deleted, by an error too, the arena runs its hooks and is gone,
 * so files and codec contexts never leak.
 */
#ifndef BIFANG_PG_SERVER_HOST_H
#define BIFANG_PG_SERVER_HOST_H

#include "postgres.h"

#include "options/refusal.h"

#include "base/bytes.h"

/* Bounds for arenas whose content is sized by data from outside. */
#define BIFANG_ARENA_MAX_METADATA ((size_t) 1 << 30) /* manifests, footers, schemas */
#define BIFANG_ARENA_MAX_SCAN ((size_t) 2 << 30)	 /* decode buffers of one scan */

/* PostgreSQL's epoch in the core's time, which counts from 1970 (datatype/timestamp.h). */
#define BIFANG_UNIX_DAYS (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE)
#define BIFANG_UNIX_MSECS ((int64) BIFANG_UNIX_DAYS * SECS_PER_DAY * 1000)
#define BIFANG_UNIX_USECS ((int64) BIFANG_UNIX_DAYS * USECS_PER_DAY)

/* Once, when the library is loaded. */
extern void bifang_host_init(void);
extern const BfHost *bifang_host(void);

/* Returns a palloc'd copy. */
extern void *bifang_copy_bytes(const void *from, Size bytes);
/* Returns a palloc'd struct: BIFANG_NEW(BfRange, .first = 1, .last = 5). */
#define BIFANG_NEW(type, ...) ((type *) bifang_copy_bytes(&(type){__VA_ARGS__}, sizeof(type)))

/* An arena that lives as long as `cxt`'s content. Raises out of memory. `name` is a literal. */
extern BfArena *bifang_arena(MemoryContext cxt, const char *name, size_t bytes_max);
/* The same with another host, which must live as long. */
extern BfArena *
bifang_arena_of_host(const BfHost *h, MemoryContext cxt, const char *name, size_t bytes_max);
/* Frees such an arena before its context goes; the context's callback then does nothing. */
extern void bifang_arena_free(BfArena *a);
/* Returns a palloc'd copy of a text in the arena, and frees the arena. */
extern char *bifang_arena_last_text(BfArena *a, const BfBuffer *text);
/* Returns the palloc'd text that a core function appends to a buffer, its last argument before the
 * error. It needs error.h. */
#define BIFANG_TEXT(function, ...)                                                 \
	__extension__({                                                                \
		BfArena *text_arena =                                                      \
			bifang_arena(CurrentMemoryContext, "text", BIFANG_ARENA_MAX_METADATA); \
		BfBuffer *text_buffer;                                                     \
                                                                                   \
		BIFANG_CALL(bf_buffer_new, text_arena, MaxAllocSize, &text_buffer);        \
		BIFANG_CALL(function, __VA_ARGS__, text_buffer);                           \
		bifang_arena_last_text(text_arena, text_buffer);                           \
	})

/* A memory context for a piece of work, and the context that was current before. */
typedef struct BifangScratch
{
	MemoryContext cxt;
	MemoryContext caller;
} BifangScratch;

/* Makes a child of the current context, and switches to it. `name` is a literal. */
extern BifangScratch bifang_scratch_begin(const char *name);
/* The same with small blocks. */
extern BifangScratch bifang_scratch_begin_small(const char *name);
/* Switches back, and frees all that the work has allocated. */
extern void bifang_scratch_end(BifangScratch scratch);

/* An empty refusal, whose arena is reset by the next call. */
extern BfRefusal *bifang_refusal(void);
/* An empty list of notices, likewise, and the function that sends what has been added to it. */
extern struct BfNotices *bifang_notices(void);
extern void bifang_send_notices(int elevel);

/* From now on the query is cancelled, and *gave_way set, when another session waits for this
 * lock, which the backend holds in ShareUpdateExclusiveLock mode. The queue is looked at whenever
 * the core asks for a cancel, also while it waits for a network. NULL ends the watch. */
struct LOCKTAG;
extern void bifang_host_watch_lock(const struct LOCKTAG *lock, bool *gave_way);

#endif
