/*
 * pg/facade/sample.h: TABLESAMPLE of a parent, for its children that are our tables.
 *
 * The scan gets the condition bifang.is_sampled(percent [, seed]). It is volatile, so every
 * shortcut knows that it cannot tell which rows the scan returns. The scan's node takes the
 * condition out again, and samples whole batches before their rows become Datums.
 *
 * A hash of the seed and of a row's place in its file or log decides. So the sample depends neither
 * on the query's other conditions nor on the order of reading. SYSTEM samples single rows too.
 */
#ifndef BIFANG_PG_FACADE_SAMPLE_H
#define BIFANG_PG_FACADE_SAMPLE_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "nodes/pathnodes.h"

#include "pg/scan/read/scan.h"

/* Adds the condition if the relation is sampled. Raises for a method of another extension. */
extern void bifang_sample_plan(PlannerInfo *root, RelOptInfo *rel);

typedef struct BifangSampler BifangSampler;

/* Returns NULL if the scan is not sampled. */
extern BifangSampler *bifang_sampler_new(ForeignScanState *node, BifangScan *scan);
/* Evaluates and checks the arguments, at the beginning of each run. */
extern void bifang_sampler_restart(BifangSampler *s);
/* Leaves only the sampled rows in the scan's new batch. */
extern void bifang_sampler_narrow(BifangSampler *s);

#endif
