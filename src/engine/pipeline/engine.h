/*
 * engine/pipeline/engine.h: the memory, budget and threads that the operators of one query share.
 */
#ifndef BF_ENGINE_PIPELINE_ENGINE_H
#define BF_ENGINE_PIPELINE_ENGINE_H

#include "engine/pipeline/operator.h"
#include "engine/pipeline/work.h"

struct BfEngine
{
	const BfHost *host;
	BfArena *arena; /* holds the operators; borrowed */
	/* The memory budget and temporary file; borrowed; may be NULL for read_ahead.h. */
	BfSpool *spool;
	/* Settings, which the main thread may change before the first operator starts. */
	int32_t n_workers; /* most threads that run tasks at once, including the main thread */
	int64_t thread_rows_min;
	bool timed;
	bool uses_filters;
	/* Hook for the host's periodic work, called on the main thread between chunks; may be NULL. */
	BfStatus (*tend)(BfEngine *e, BfError *err);
	BfThreadPool *pool;
};

/* Creates the engine of one query. bf_engine_halt must be called before the arena is freed. */
extern BfStatus
bf_engine_new(BfArena *a, BfSpool *spool, BfEngine **out, BfError *err) BF_MUST_CHECK;

/*
 * Ends the pool's threads, unless an operator that is still being read uses them. New threads are
 * started when there is work again.
 */
extern void bf_engine_release_threads(BfEngine *e);

/* Cancels and joins the threads. Afterwards operators can only be stopped. */
extern void bf_engine_halt(BfEngine *e);

/* Locks the data that a sink's workers share. Hold the lock only for short work. */
extern void bf_engine_lock(BfEngine *e);
extern void bf_engine_unlock(BfEngine *e);

/* Returns the working memory of each worker of an operator. */
static inline size_t
bf_engine_worker_bytes(const BfEngine *e)
{
	return bf_spool_working_bytes(e->spool);
}

extern bool bf_engine_is_halted(const BfEngine *e);
/* Returns the current number of threads in the engine's pool. */
extern int32_t bf_engine_threads(const BfEngine *e);

#endif
