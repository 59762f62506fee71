/*
 * pg/scan/read/vectors.h: a scan's rows as lanes (dense vectors), for programs and operators of the
 * engine.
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

/*
 * Returns the scan's column with this attribute number. Raises an error if the scan does not fill
 * the column, which may be ctid.
 */
extern BifangColumn *bifang_scan_needed_column(const BifangScan *s, AttrNumber attnum);

/*
 * Returns the rule that says which stored values can fill a vector of this form directly, at most
 * by adding a constant.
 */
extern BfFeedRule bifang_lane_rule_of_form(const BifangForm *form);

/* ---- conditions on the batches of a row scan ---- */

typedef struct BifangLanes BifangLanes;

/*
 * Binds the inputs of a fully compiled program to the columns of a planned scan. The result is in
 * the current memory context.
 */
extern BifangLanes *bifang_lanes_new(BifangScan *s, const BifangCompiler *c);
/* Drops the rows of the scan's new batch that fail a condition of the program. Returns false, and
 * drops none, if only the executor can compute the batch. */
extern bool bifang_lanes_narrow(BifangLanes *l, int32 condition);

/* ---- the scan as a source of the engine ---- */

/* The planner's knowledge that only the first rows in the order of a column are wanted. */
typedef struct BifangTopN
{
	AttrNumber attnum; /* the column to order by; 0: any row may be wanted */
	int32 limit;
	bool wants_ties;
	bool wants_nulls;
	bool of_all; /* no condition drops a row that has a value in the column */
} BifangTopN;

/* Lets an operator above read a planned scan in several passes, each with some of its tasks. */
typedef struct BifangTaskChoice
{
	/* True if the current pass reads only the chosen tasks. The scan then keeps its plan. */
	bool (*applies)(const struct BifangTaskChoice *c);
	BfScanList (*tasks)(const struct BifangTaskChoice *c);
	BifangScan *scan; /* the scan while it is running; else NULL */
} BifangTaskChoice;

/* State shared by all scans of one execution of a statement. */
typedef struct BifangScanGroup
{
	double rows;		  /* total rows of the scans that have started and could use threads */
	double rows_expected; /* total rows that the planner expects of all scans */
	bool is_printed;	  /* the rows become long lines, of which a queue holds few */
	bool failed;		  /* the query's memory is being freed, so no scan may be touched */
} BifangScanGroup;

/* Configures how a scan feeds the vector engine. All pointers are borrowed. */
typedef struct BifangSupplySpec
{
	const BfEngine *engine;
	MemoryContext cxt; /* context that outlives the engine's threads, and takes the scan over */
	EState *estate;
	BifangScanGroup *group;
	const List *columns; /* BifangColumn *: the columns to read; NULL for a call of random() */
	const List *fields;	 /* BifangField *, one for each column, in consecutive vectors */
	int32 n_lanes;
	BifangTopN top;
	BifangTaskChoice *choice; /* chooses the tasks of each pass; may be NULL */
} BifangSupplySpec;

/*
 * Returns the callbacks through which the engine's scan operator (engine/operator/scan.h) reads
 * this scan, in the current memory context.
 */
extern BfScanSupply *bifang_scan_supply(BifangScan *s, const BifangSupplySpec *spec);
/* Returns how many rows of a planned scan would gain from threads; 0 if it cannot use threads. */
extern double bifang_scan_thread_rows(const BifangScan *s);

#endif
