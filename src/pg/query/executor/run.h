/*
 * pg/query/executor/run.h: when the settings of a running statement can change.
 *
 * Other statements can run between two fetches, and a statement's own functions and triggers can
 * run between two rows. Only a run that depends on a setting has such a record.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_RUN_H
#define BIFANG_PG_QUERY_EXECUTOR_RUN_H

#include "postgres.h"

#include "lib/ilist.h"
#include "nodes/execnodes.h"

#include "pg/server/dependence.h"

/* It lives in the memory of its executor. */
typedef struct BifangWatchedRun
{
	dlist_node link;
	const EState *estate;
	BifangDependences *dependences;
	bool sets_settings; /* the statement itself may change one */
	uint64 fetches;		/* counts the calls of ExecutorRun() */
	/* The settings that a cursor's joins read (subquery/settings.c), and their values at the first
	 * fetch. A missing setting has NULL. */
	const List *joined_names;
	List *joined_values;
	MemoryContextCallback at_end;
} BifangWatchedRun;

/* Returns the executor's record, and makes it if there is none. */
extern BifangWatchedRun *bifang_run_of(const EState *estate);
/* Returns the executor's record, or NULL if there is none. */
extern BifangWatchedRun *bifang_run_if_watched(const EState *estate);
/* Counts a call of ExecutorRun(). Returns the executor's record, or NULL if there is none. */
extern BifangWatchedRun *bifang_run_begin_fetch(const EState *estate);

#endif
