/*
 * engine/pipeline/engine.h: what the operators of one query share: memory, a budget and threads.
 */
#ifndef BF_ENGINE_PIPELINE_ENGINE_H
#define BF_ENGINE_PIPELINE_ENGINE_H

#include "engine/pipeline/operator.h"
#include "engine/pipeline/work.h"

struct BfEngine
{
	const BfHost *host;
	BfArena *arena; /* borrowed; has the operators */
	BfSpool *spool; /* borrowed; NULL is enough for read_ahead.h */
	/* The owner may set these before the first operator starts. */
	int32_t n_workers; /* that may run tasks at once, with the owner */
	int64_t thread_rows_min;
	bool timed;
	bool uses_filters;
	/* The owner's thread calls this between chunks; may be NULL. */
	BfStatus (*tend)(BfEngine *e, BfError *err);
	BfThreadPool *pool;
};

/* bf_engine_halt must be called before the arena is freed. */
extern BfStatus
bf_engine_new(BfArena *a, BfSpool *spool, BfEngine **out, BfError *err) BF_MUST_CHECK;

/* Lets the threads end if they have nothing to do. Others are started when there is work again. */
extern void bf_engine_rest(BfEngine *e);

/* Cancels and joins the threads. Afterwards operators can only be stopped. */
extern void bf_engine_halt(BfEngine *e);

/* A sink holds this lock for short work on the data that its workers share. */
extern void bf_engine_lock(BfEngine *e);
extern void bf_engine_unlock(BfEngine *e);

/* Each worker's part of an operator's working memory. */
static inline size_t
bf_engine_worker_bytes(const BfEngine *e)
{
	return bf_spool_working_bytes(e->spool) / (size_t) e->n_workers;
}

extern bool bf_engine_is_halted(const BfEngine *e);
/* The number of threads that the engine has now. */
extern int32_t bf_engine_threads(const BfEngine *e);

#endif
