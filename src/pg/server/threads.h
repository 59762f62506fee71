/*
 * pg/server/threads.h: the threads that the host gives to the pool of engine/pipeline.
 *
 * They run the core's code and nothing of the server's, with all signals blocked and in the C
 * locale. All sessions together run at most max_parallel_workers of them. Of any arena's
 * host they may use memory, clock, random bytes and `cancelled`, which for them means that they are
 * being joined; files only through an arena of bifang_thread_arena, and only to read.
 */
#ifndef BIFANG_PG_SERVER_THREADS_H
#define BIFANG_PG_SERVER_THREADS_H

#include "postgres.h"

#include <pthread.h>

#include "base/arena.h"

/* Once, when the library is loaded: the host has threads from then on. */
extern void bifang_threads_init(void);
/* How many a backend may have at a time, for work on so many rows; 0: it does that alone. */
extern int bifang_threads_for(double rows);
/* How many may share a query's work, with the backend: no more than it has CPUs. */
extern int bifang_workers_max(void);
/* Any thread with all signals blocked; it does not count as one of those. */
extern bool bifang_thread_create(pthread_t *id, void *(*start)(void *arg), void *arg);

/* As bifang_arena, for one reader. Its files are not virtual ones, which the server may close at
 * any time. NULL: there are no descriptors to spare. */
extern BfArena *bifang_thread_arena(MemoryContext cxt, const char *name, size_t bytes_max);

#endif
