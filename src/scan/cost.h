/*
 * scan/cost.h: what a scan costs, in the units of the host's planner.
 *
 * The cost of a scan is the data that it decodes. A predicate leaves out whole units of reading
 * only: row groups, or pages where files have page indexes; of a log nothing but what its index
 * finds. Of a unit that is read, columns of pushed predicates are decoded for all rows, the others
 * where rows are left.
 *
 *     rows that may match     by selectivity, as far as the order of a column is that of the rows
 *       -> rows decoded       those, rounded up to units of reading
 *       -> values decoded     by columns
 *       -> rows given         by selectivity
 *
 * A scan that runs again finds in memory what it decoded before, as far as that is enough: then
 * only columns of pushed predicates are looked at, in batches that their bounds don't rule out.
 */
#ifndef BF_SCAN_COST_H
#define BF_SCAN_COST_H

#include "manifest/work.h"

/* The tasks of one form that planning has left. */
typedef struct BfScanVolume
{
	double units;
	double rows;
	double bytes;
} BfScanVolume;

/* The values of a row that are decoded for all rows (early) and for the matching ones (late), and
 * their parts of a row's bytes. */
typedef struct BfScanColumns
{
	int early;
	int late;
	double early_bytes;
	double late_bytes;
} BfScanColumns;

/* The host's prices. */
typedef struct BfCostUnits
{
	double page; /* of page_bytes, read in sequence */
	double page_bytes;
	double tuple;
	double operation;
	double rescan_bytes; /* the size of the rescan cache */
} BfCostUnits;

/* What the host's planner expects of a scan. Parts are from 0 to 1. */
typedef struct BfScanEstimate
{
	BfScanVolume files;
	BfScanVolume logs;
	BfScanColumns columns;
	bool has_predicate;
	double matches;		/* rows that pass the predicate */
	double file_part;	/* of the rows of files that is decoded */
	double log_part;	/* the same of logs */
	double cached_part; /* of the cached rows that a rescan looks at; needed only with > 2 runs */
	double runs;
	double keys;	  /* primary keys that the predicate names; 0: it allows any */
	double unindexed; /* the part of the rows of files that the key's index lacks */
	bool is_inner;	  /* a join gives values to the predicate */
	bool asks_brokers;
	bool gives_rows;	   /* and not only batches */
	double condition_cost; /* for each row that it gives */
} BfScanEstimate;

typedef struct BfScanCost
{
	double startup;
	double run;
} BfScanCost;

/* The volume of a list's files or logs, if the whole list is believed to have `rows`. */
extern BfScanVolume bf_scan_volume(const BfScanList *l, bool of_logs, double rows);
/* The cost of one run. */
extern BfScanCost bf_scan_cost(const BfScanEstimate *e, const BfCostUnits *units);
/* How many processes' worth of work so many workers do: the leader helps, but has the others' rows
 * to collect too. As the server's own scans have it. */
extern double bf_scan_processes(int workers, bool leader_helps);
/* Gives sources that nobody has counted the density of rows that a sample has found. The sample had
 * `bytes` in whole pages, or 0 if there is none. */
extern void bf_scan_pins_estimate(BfScanPins *pins, double rows, double bytes, int64_t page_bytes);
/* Estimates the rows of the whole list, if units 0, step, 2 * step ... had `seen` rows. */
extern double bf_scan_rows_by_sample(const BfScanList *l, int32_t step, double seen);
/* The rows of all pinned sources, and of all pinned ledgers, before any predicate. */
extern double bf_scan_source_rows(const BfScanPins *pins);
extern double bf_scan_ledger_rows(const BfScanPins *pins);

#endif
