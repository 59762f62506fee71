/*
 * pg/join/pipeline.h: runs a pipeline (choose.h, spec.h).
 *
 * The consumer reads the scan, and hands each batch to the probe. A batch that cannot be computed
 * exactly goes through the same tables row by row, with the server's own expressions and errors.
 *
 * A build side is read once, into partitions. Beyond work_mem * hash_mem_multiplier its table holds
 * a range of them at a time, in passes.
 *
 * For two passes the scan runs twice, unless it drops most rows. Otherwise its rows that pass the
 * first joins are partitioned too, and are replayed from there, on threads. The same is done where
 * few such rows meet a large build side, which then keeps only the rows that may have one of their
 * keys. Before a further join with passes the replay advances: its rows are joined so far, and are
 * partitioned again with the joined columns. Where that fails, the numbers of passes multiply.
 *
 * The rows of a right or full join's table that have had no match follow the scan's, in the last
 * pass of the tables before it.
 */
#ifndef BIFANG_PG_JOIN_PIPELINE_H
#define BIFANG_PG_JOIN_PIPELINE_H

#include "postgres.h"

#include "pg/join/spec.h"
#include "pg/scan/read/lanes.h"
#include "pg/server/version.h"

typedef struct BifangBuild BifangBuild;
typedef struct BifangReplay BifangReplay;

typedef struct BifangPipeline
{
	const List *spec;
	ForeignScanState *child;
	BifangScan *scan; /* the child's */
	BifangCompiler *compiler;
	bool compiled; /* false: all rows go one by one */
	int32 n_joins;
	BfJoin *joins;
	BifangBuild *builds; /* by join */
	BfProbe *probe;
	ExprContext *econtext; /* with the wide row */
	bool built;
	BifangReplay *replay; /* NULL: the rows come from the scan */
	int32 first_join;	  /* the rows have passed those before it, whose tables are empty */
	int64 rows_replayed;  /* for EXPLAIN; -1: there has been no replay */
	int32 unmatched_of;	  /* the join whose such rows come next, from this row of its table on */
	uint32 unmatched_row;
	bool replayed_on_threads; /* for EXPLAIN */
	/* Set by the consumer, once it has compiled its expressions. */
	BifangLanes *lanes; /* NULL: it cannot compute them */
	int32 condition;	/* the scan's */
	bool in_order;		/* rows must come in the same order in each run */
} BifangPipeline;

/* Takes a wide row, which is the context's scan tuple. */
typedef void (*BifangJoinedRow)(void *arg, ExprContext *econtext);

/* Takes joined rows in batches, or else one by one. */
typedef struct BifangJoinedSink
{
	BfJoinedVisit visit;
	void *visit_arg;
	BifangJoinedRow take;
	BfTaker *(*new_taker)(void *arg, int n); /* a BfPartial for one of n threads; may be NULL */
	void *arg;								 /* of those two */
} BifangJoinedSink;

/* `children`: PlanState *. The consumer adds its expressions to the compiler afterwards. */
extern BifangPipeline *bifang_pipeline_begin(const List *spec, const List *children);
/* Fills the tables for the first or next pass. Returns false after the last. */
extern bool bifang_pipeline_next_pass(BifangPipeline *p);
/* Joins the next row of the scan's slice. */
extern void bifang_pipeline_join_row(BifangPipeline *p, BifangJoinedRow take, void *arg);
/* After the scan, or with a replay in its place: joins the next batch of what the pass has besides.
 * Returns false at its end. */
extern bool bifang_pipeline_join_rest(BifangPipeline *p, const BifangJoinedSink *sink);
/* Also before the end. The caller rescans the children. */
extern void bifang_pipeline_rescan(BifangPipeline *p);
extern void bifang_pipeline_explain(const BifangPipeline *p, ExplainState *es);

#endif
