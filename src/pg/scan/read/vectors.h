/*
 * pg/scan/read/vectors.h: a scan's rows as lanes, for programs and operators of the engine.
 *
 * A lane has the values that the executor would see.
 */
#ifndef BIFANG_PG_SCAN_READ_VECTORS_H
#define BIFANG_PG_SCAN_READ_VECTORS_H

#include "postgres.h"

#include "engine/operator/scan.h"
#include "engine/pipeline/engine.h"
#include "pg/expr/compute/compile.h"
#include "pg/scan/read/scan.h"

/* Raises an error if the scan does not fill the column, which may be ctid. */
extern BifangColumn *bifang_scan_needed_column(const BifangScan *s, AttrNumber attnum);

/* Which values of the lake are values of that form, after adding a constant at most. */
extern BfFeedRule bifang_lane_rule_of_form(const BifangForm *form);

/* ---- conditions on the batches of a row scan ---- */

typedef struct BifangLanes BifangLanes;

/* The inputs of a complete program, for a scan that is planned. In the current context. */
extern BifangLanes *bifang_lanes_new(BifangScan *s, const BifangCompiler *c);
/* Drops the rows of the scan's new batch that fail a condition of the program. Returns false, and
 * drops none, if only the executor can compute the batch. */
extern bool bifang_lanes_narrow(BifangLanes *l, int32 condition);

/* ---- the scan as a source of the engine ---- */

/* The planner's knowledge that only the first rows in the order of a column are wanted. */
typedef struct BifangTopN
{
	AttrNumber attnum; /* 0: any row may be wanted */
	int32 limit;
	bool wants_ties;
	bool wants_nulls;
	bool of_all; /* no condition drops a row that has a value in the column */
} BifangTopN;

/* Lets an operator above read a planned scan in several runs, each with some of its tasks. */
typedef struct BifangTaskChoice
{
	/* Is this run one of those? The scan then keeps its plan. */
	bool (*applies)(const struct BifangTaskChoice *c);
	BfScanList (*tasks)(const struct BifangTaskChoice *c);
	BifangScan *scan; /* is set while the scan is running; else NULL */
} BifangTaskChoice;

/* What all scans of one execution of a statement share. */
typedef struct BifangScanGroup
{
	double rows; /* of the scans that have started and could use threads */
	bool failed; /* the query's memory is going, so no scan may be touched */
} BifangScanGroup;

/* All of it is borrowed. */
typedef struct BifangSupplySpec
{
	const BfEngine *engine;
	MemoryContext cxt; /* outlives the engine's threads, and takes the scan over */
	EState *estate;
	BifangScanGroup *group;
	const List *columns; /* BifangColumn * */
	const List *fields;	 /* BifangField *, one for each column, with their lanes in a row */
	int32 n_lanes;
	BifangTopN top;
	BifangTaskChoice *choice; /* may be NULL */
} BifangSupplySpec;

/* The host's side of engine/operator/scan.h. In the current context. */
extern BfScanSupply *bifang_scan_supply(BifangScan *s, const BifangSupplySpec *spec);
/* The number of a planned scan's rows that are worth threads; 0 if it can have no threads. */
extern double bifang_scan_thread_rows(const BifangScan *s);

#endif
