/*
 * pg/join/pipeline.h: runs a pipeline (choose.h, spec.h).
 *
 * The consumer reads the scan, and hands each batch to the probe. A batch that cannot be computed
 * exactly goes through the same tables row by row, with the server's own expressions and errors.
 *
 * A build side beyond work_mem * hash_mem_multiplier is divided by the hash of its keys, and the
 * scan runs once for each part.
 */
#ifndef BIFANG_PG_JOIN_PIPELINE_H
#define BIFANG_PG_JOIN_PIPELINE_H

#include "postgres.h"

#include "pg/join/spec.h"
#include "pg/scan/read/lanes.h"
#include "pg/server/version.h"

typedef struct BifangBuild BifangBuild;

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
} BifangPipeline;

/* Takes a wide row, which is the context's scan tuple. */
typedef void (*BifangJoinedRow)(void *arg, ExprContext *econtext);

/* `children`: PlanState *. The consumer adds its expressions to the compiler afterwards. */
extern BifangPipeline *bifang_pipeline_begin(const List *spec, const List *children);
/* Fills the tables for the first or next run of the scan. Returns false after the last. */
extern bool bifang_pipeline_next_pass(BifangPipeline *p);
/* Joins the next row of the scan's slice. Returns whether it has passed the scan's conditions. */
extern bool bifang_pipeline_join_row(BifangPipeline *p, BifangJoinedRow take, void *arg);
/* Also before the end. The caller rescans the children. */
extern void bifang_pipeline_rescan(BifangPipeline *p);
extern void bifang_pipeline_explain(const BifangPipeline *p, ExplainState *es);

#endif
