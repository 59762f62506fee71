/*
 * pg/query/executor/node.h: a scan as a plan node's state.
 */
#ifndef BIFANG_PG_QUERY_EXECUTOR_NODE_H
#define BIFANG_PG_QUERY_EXECUTOR_NODE_H

#include "postgres.h"

#include "storage/dsm.h"

#include "pg/query/executor/sieve.h"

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
	bool started;			  /* false: at the first row, values of predicates not taken yet */
	BfView pins;			  /* parallel, the leader: what goes into shared memory */
	dsm_segment *shared_plan; /* parallel: the leader's plan; NULL = none */
	BifangSieve *sieve;
	const Datum *far[4]; /* columns of the slice that are hardly in the CPU's cache */
	uint32 n_far;
	bool filtered;	   /* the batch, by all of the node's conditions */
	BifangMove *moves; /* by column; those that have NULLs in the slice come first */
	uint32 n_moves;
	uint32 n_with_nulls;
	/* Called once, when the scan's parameters have their values; may be NULL. */
	void (*before_reading)(void *arg, BifangScan *scan);
	void *before_reading_arg;
} BifangScanNode;

/* NULL: it is no scan of ours. */
extern BifangScanNode *bifang_node_of(PlanState *ps);
/* Does it depend on a parameter that can change? */
extern bool bifang_node_expects_rescans(const ForeignScanState *node);
/* The scan's next slice, of rows that have passed the sieve; false at the end. */
extern bool bifang_node_fill(ForeignScanState *node);
/* Its next batch, as it is. */
extern bool bifang_node_next_batch(ForeignScanState *node);
/* The same for a node above, which also counts the rows that the executor would have counted. */
extern bool bifang_node_take_batch(ForeignScanState *node);
extern void bifang_node_count(ForeignScanState *node, int64 seen, int64 passed);

#endif
