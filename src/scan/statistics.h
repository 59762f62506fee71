/*
 * scan/statistics.h: a table's number of rows and the statistics of its columns, without reading
 * anything.
 *
 * They come from the manifests and footers that are in the caches, and from Iceberg's statistics
 * files. Footers know more than manifests do, if a column still has the type that it had when the
 * file was written.
 */
#ifndef BF_SCAN_STATISTICS_H
#define BF_SCAN_STATISTICS_H

#include "iceberg/table/table.h"
#include "manifest/pins.h"
#include "manifest/work.h"
#include "scan/summary.h"

typedef struct BfStatisticsColumn
{
	/* Inputs, which identify the column. */
	int16_t attnum;		/* the caller's number for the column */
	const char *name;	/* the column's name in UTF-8 */
	int32_t occurrence; /* which of several columns with that name is meant */
	int32_t field_id;	/* Iceberg field id; 0 = find the column by name */
	/* Results: the column's statistics. */
	/* The column's field; lives as long as `arena`; NULL = nothing is known. */
	const BfField *field;
	BfColumnSummary *summary;
	int64_t distinct;	   /* number of distinct values in the whole table; -1 = unknown */
	int64_t distinct_rows; /* the table's row count when `distinct` was computed; -1 = unknown */
} BfStatisticsColumn;

typedef struct BfStatistics
{
	BfArena *arena;
	int n;
	BfStatisticsColumn *columns;
} BfStatistics;

typedef struct BfStatisticsFiles
{
	const BfFooterCache *footers;
	BfStore *store;
	const BfScanPins *pins;
} BfStatisticsFiles;

typedef struct BfStatisticsLake
{
	BfStatisticsFiles files;
	BfArena *scratch;
	const BfIceTable *table;
	const BfIcePoint *point;
	const BfSchema *schema;
	BfIceCache *manifests;
} BfStatisticsLake;

/* Returns a number that changes when the files change, or when notably more is known of them. */
extern uint64_t bf_statistics_files_version(const BfStatisticsFiles *from);
extern BfStatus
bf_statistics_of_files(const BfStatisticsFiles *from, BfStatistics *k, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_statistics_lake_version(const BfStatisticsLake *from, uint64_t *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_statistics_of_lake(const BfStatisticsLake *from, BfStatistics *k, BfError *err) BF_MUST_CHECK;

/*
 * Estimates the whole table's row count from the tasks of a plan that may have pruned files. `main`
 * is its snapshot, and may be NULL.
 */
extern double
bf_scan_table_rows(const BfScanTotals *t, const BfIcePlanCounters *c, const BfIceSnapshot *main);

#endif
