/*
 * scan/cost.h: what a scan costs, in the units of the host's planner.
 *
 * The cost of a scan is the data that it decodes. A predicate leaves out whole units of reading
 * only: row groups, or pages where files have page indexes. In a log, only its index can skip rows.
 * In a unit that is read, columns of pushed predicates are decoded for all rows, the others where
 * rows are left.
 *
 *     rows that may match     by selectivity, as far as the order of a column is that of the rows
 *       -> rows decoded       those, rounded up to units of reading
 *       -> values decoded     by columns
 *       -> rows given         by selectivity
 *
 * A scan that runs again finds the decoded batches in the rescan cache, if they fit. Then only
 * columns of pushed predicates are looked at, in batches that their bounds don't rule out.
 */
#ifndef BF_SCAN_COST_H
#define BF_SCAN_COST_H

#include "manifest/work.h"

/* The total size of a scan's file tasks, or of its log tasks, after pruning. */
typedef struct BfScanVolume
{
	double units;
	double rows;
	double bytes;
} BfScanVolume;

/*
 * The numbers of columns that are decoded for all rows (early) and only for matching rows (late),
 * and their fractions of a row's bytes.
 */
typedef struct BfScanColumns
{
	int early;
	int late;
	double early_bytes;
	double late_bytes;
} BfScanColumns;

/* The cost parameters of the host's planner. */
typedef struct BfCostUnits
{
	double page; /* cost of reading page_bytes sequentially */
	double page_bytes;
	double tuple;
	double operation;
	double rescan_bytes; /* the size of the rescan cache */
} BfCostUnits;

/*
 * The planner's estimates for a scan. Members whose names end in "part" are fractions from 0 to 1.
 */
typedef struct BfScanEstimate
{
	BfScanVolume files;
	BfScanVolume logs;
	BfScanColumns columns;
	bool has_predicate;
	double matches;	  /* rows that pass the predicate */
	double file_part; /* fraction of the files' rows that is decoded */
	double log_part;  /* fraction of the logs' rows that is decoded */
	/* Fraction of the cached rows that a rescan looks at; needed only if `runs` > 2. */
	double cached_part;
	double runs;
	double keys;	  /* number of primary keys that the predicate names; 0: it allows any */
	double unindexed; /* the part of the rows of files that the key's index lacks */
	bool is_inner;	  /* a join gives values to the predicate */
	bool asks_brokers;
	bool gives_rows;	   /* the scan returns single rows, not only batches */
	double condition_cost; /* cost of the conditions for each returned row */
} BfScanEstimate;

typedef struct BfScanCost
{
	double startup;
	double run;
} BfScanCost;

/*
 * Returns the size of the list's file tasks or log tasks, scaled so that the whole list has `rows`
 * rows.
 */
extern BfScanVolume bf_scan_volume(const BfScanList *l, bool of_logs, double rows);
/* Returns the cost of one execution of the scan. */
extern BfScanCost bf_scan_cost(const BfScanEstimate *e, const BfCostUnits *units);
/*
 * Returns the parallel divisor, as for the server's own scans: the number of workers plus the
 * leader's share. The leader helps, but must also collect the workers' rows.
 */
extern double bf_scan_processes(int workers, bool leader_helps);
/*
 * Estimates the rows of uncounted sources from the rows per byte of a sample. The sample had
 * `bytes` in whole pages, or 0 if there is none.
 */
extern void bf_scan_pins_estimate(BfScanPins *pins, double rows, double bytes, int64_t page_bytes);
/* Estimates the rows of the whole task list, if tasks 0, step, 2 * step ... had `seen` rows. */
extern double bf_scan_rows_by_sample(const BfScanList *l, int32_t step, double seen);
/*
 * Return the number of rows of all the scan's sources (files or partitions), and of all its
 * ledgers, before any predicate.
 */
extern double bf_scan_source_rows(const BfScanPins *pins);
extern double bf_scan_ledger_rows(const BfScanPins *pins);

#endif
