/*
 * pg/query/planner/cost.h: the planner's estimates for the cost of a scan (scan/cost.h).
 *
 * How large row groups are and whether pages have an index is what this backend has seen of the
 * table's files (scan/read/learned.c), else a guess.
 */
#ifndef BIFANG_PG_QUERY_PLANNER_COST_H
#define BIFANG_PG_QUERY_PLANNER_COST_H

#include "postgres.h"

#include "nodes/pathnodes.h"

#include "pg/query/fdw.h"
#include "pg/scan/read/kind.h"
#include "scan/cost.h"

typedef struct BifangScanSize
{
	BfScanVolume files;
	BfScanVolume logs;
	int32 key_id;	  /* field id of the column that logs are looked up by; 0 = none */
	List *primary;	  /* attribute numbers of a primary key that has an index; NIL = none */
	double unindexed; /* the part of the rows of files that the index lacks */
	double unit_rows; /* of files: in what is read or left out as a whole */
	double width;	  /* of a row's values, by their types */
	int32 *widths;	  /* of each, by attribute number */
} BifangScanSize;

/* A path that is to be costed. */
typedef struct BifangScanAsk
{
	const BifangKind *kind;
	Oid relid;
	const BifangScanSize *size;
	List *pushed; /* RestrictInfo *: what the scan uses */
	List *quals;  /* RestrictInfo *: what the executor tests */
	Relids outer; /* that give values to what is pushed; NULL = none do */
	double rows;  /* that come out in the end */
	bool batches; /* they never become Datums */
} BifangScanAsk;

/* ANALYZE's word on how well the order of a column is that of the rows: -1 .. 1. */
extern double bifang_correlation(Oid relid, AttrNumber attnum);
/* `rows`: of the list, as the planner believes them. */
extern void bifang_scan_size(const BfScanList *l, Oid relid, double rows, BifangScanSize *out);
/* The rest of it, which is the same whatever there is to read; in the current context. */
extern void bifang_scan_widths(TupleDesc desc, BifangScanSize *size);
/* Which part of the rows of files is likely to be decoded, 0 .. 1. */
extern double bifang_scan_part_read(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask);
/* How many primary keys the pushed clauses name; 0 = they allow any. */
extern double bifang_scan_keys(RelOptInfo *rel, const BifangScanAsk *ask);
extern void bifang_scan_cost(PlannerInfo *root, RelOptInfo *rel, const BifangScanAsk *ask,
							 Cost *startup, Cost *run);

#endif
