/*
 * pg/maintain/gc/garbage.h: garbage removal in the whole database.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_GARBAGE_H
#define BIFANG_PG_MAINTAIN_GC_GARBAGE_H

#include "postgres.h"

#include "nodes/nodes.h"

/* The context of the worker's call of bifang.remove_garbage(). That call leaves out the tables
 * which the worker sweeps one by one. */
typedef struct BifangGarbageJob
{
	NodeTag type;			  /* T_Invalid */
	const ErrorData *failure; /* that has not ended the run; NULL = none */
} BifangGarbageJob;

/* Removes the orphans (orphans.h) of all tables, as remove_garbage() does, and nothing else. */
extern void bifang_remove_orphans(void);

#endif
