/*
 * engine/pipeline/work.h: plain background work on a thread pool, without operators.
 *
 * The work is one function, which several threads call at once, each call with its own number. A
 * pool may get fewer threads than were asked for, or none. So the calls must take their items from
 * one list, and the owner must call the function too, with the number 0, before it waits.
 *
 * On a thread, the function may use the host's memory, clock, random bytes and `cancelled`, but
 * not bf_owner_call. The other functions are for the owner's thread.
 *
 *   idle --bf_work_start--> busy --bf_work_wait or bf_work_cancel--> idle
 */
#ifndef BF_ENGINE_PIPELINE_WORK_H
#define BF_ENGINE_PIPELINE_WORK_H

#include "base/arena.h"

typedef struct BfThreadPool BfThreadPool;

/* Creates an idle pool, which has no threads. It must be idle when the arena is freed. */
extern BfStatus bf_thread_pool_new(BfArena *a, BfThreadPool **out, BfError *err) BF_MUST_CHECK;

/*
 * Starts up to n background calls of fn, numbered from 1, on an idle pool. Returns how many it has
 * started.
 */
extern int32_t bf_work_start(BfThreadPool *p, int32_t n, BfWorkFn fn, void *arg);
/* Waits for the started calls, and cancels them if the host is cancelled. The pool may be idle. */
extern void bf_work_wait(BfThreadPool *p);
/*
 * Cancels the calls that run and waits for them. Calls that have not begun are dropped. The pool
 * may be idle.
 */
extern void bf_work_cancel(BfThreadPool *p);
/* Sleeps for a moment. Any thread may call it, while another is making its next item. */
extern void bf_work_nap(const BfHost *host);

/*
 * Calls fn on up to n threads at once, number 0 on the caller's thread, and waits for all of them.
 */
extern void bf_work_run(const BfHost *host, int32_t n, BfWorkFn fn, void *arg);

#endif
