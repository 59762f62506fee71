/*
 * pg/query/executor/internal.h: the state of a scan's plan node.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_INTERNAL_H
#define BIFANG_PG_QUERY_EXECUTOR_INTERNAL_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "storage/dsm.h"

#include "pg/facade/sample.h"
#include "pg/query/executor/node.h"
#include "pg/query/executor/run.h"
#include "pg/scan/read/scan.h"

/* sieve.c */
typedef struct BifangSieve BifangSieve;

/* Nothing is compiled until there are rows enough. */
extern BifangSieve *bifang_sieve_new(ForeignScanState *node, BifangScan *s);
/* Drops rows of the scan's new batch that fail a condition. */
extern void bifang_sieve_batch(BifangSieve *v);
/* False if a setting has changed that one of its conditions was compiled with. */
extern bool bifang_sieve_is_current(const BifangSieve *v);
/* From now on it ends before the first condition that depends on a setting, or with `only_time`
 * before the first that calls statement_timestamp(). */
extern void bifang_sieve_drop_changing(BifangSieve *v, bool only_time);
/* The number of the first condition that has been found to need the executor, from 1; 0: none. */
extern int bifang_sieve_first_left(const BifangSieve *v);

/* node.c */

/* A column of the slice, and its place in the scan's slot. */
typedef struct BifangMove
{
	const Datum *values;
	Datum *value;
	const bool *nulls;
	bool *null;
} BifangMove;

typedef struct BifangScanNode
{
	BifangScan *scan;
	BifangSlice *slice;
	bool started;			  /* false: at the first row, values of predicates not taken yet */
	BfView pins;			  /* parallel, the leader: what goes into shared memory */
	BifangShared *shared;	  /* parallel: what all processes have; else NULL */
	dsm_segment *shared_plan; /* parallel: the leader's plan; NULL = none */
	BifangSieve *sieve;
	BifangSampler *sampler; /* NULL: the query has no TABLESAMPLE */
	const Datum *far[4];	/* columns of the slice that are hardly in the CPU's cache */
	uint32 n_far;
	BifangMove *moves; /* by column; those that have NULLs in the slice come first */
	uint32 n_moves;
	uint32 n_with_nulls;
	/* Called once, when the scan's parameters have their values; may be NULL. */
	void (*before_reading)(void *arg, BifangScan *scan);
	void *before_reading_arg;
	bool has_run;
	bool may_pause;		   /* a client may fetch the rows in several statements */
	BifangWatchedRun *run; /* NULL: no condition that drops rows depends on a setting */
	uint64 checked_fetch;  /* the run's last fetch in which the values were checked */
	bool has_resumed;	   /* after a value had changed */
} BifangScanNode;

/* The scan's next slice, of rows that have passed the sieve; false at the end. */
extern bool bifang_node_fill(ForeignScanState *node);

/* changing_values.c */

/* Before the scan's first row: sets BifangScanNode.run if a condition depends on a setting. */
extern void bifang_node_watch_values(ForeignScanState *node);
/* Before a later row: if a value has changed, lets the scan go on without it, or raises 55000. */
extern void bifang_node_check_values(ForeignScanState *node);
/* Drops those rows of a new batch that the scan had passed at that change. */
extern void bifang_node_drop_passed(ForeignScanState *node);
/* True if the conditions read an application's own setting, and that can change during the scan. */
extern bool bifang_node_expects_changes(ForeignScanState *node, bool is_cursor);

#endif
