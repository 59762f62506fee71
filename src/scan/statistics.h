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
	/* Asked. */
	int16_t attnum;		/* the caller's number */
	const char *name;	/* UTF-8 */
	int32_t occurrence; /* among columns of that name */
	int32_t field_id;	/* 0 = by name */
	/* Answered. */
	const BfField *field; /* lives as long as `arena`; NULL = nothing is known */
	BfColumnSummary *summary;
	int64_t distinct;	   /* different values of the whole table; -1 = nobody has counted them */
	int64_t distinct_rows; /* the table had so many rows then; -1 = unknown */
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

/* A version is a number that changes whenever the statistics could be others. */
extern uint64_t bf_statistics_files_version(const BfStatisticsFiles *from);
extern BfStatus
bf_statistics_of_files(const BfStatisticsFiles *from, BfStatistics *k, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_statistics_lake_version(const BfStatisticsLake *from, uint64_t *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_statistics_of_lake(const BfStatisticsLake *from, BfStatistics *k, BfError *err) BF_MUST_CHECK;

/* From the tasks of a plan that may have left files out. `main` is its snapshot, and may be NULL.
 */
extern double
bf_scan_table_rows(const BfScanTotals *t, const BfIcePlanCounters *c, const BfIceSnapshot *main);

#endif
