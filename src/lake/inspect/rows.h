/*
 * lake/inspect/rows.h: the result rows of the functions that list what is stored.
 *
 * Each function here gives the columns of the SQL function that it names, in their order. Texts are
 * borrowed, or in the arena. A row without values is not shown.
 */
#ifndef BF_LAKE_INSPECT_ROWS_H
#define BF_LAKE_INSPECT_ROWS_H

#include "lake/inspect/contents.h"
#include "log/kafka/segment.h"
#include "log/offload/offload.h"
#include "parquet/parquet.h"

#define BF_SHOWN_COLUMNS_MAX 12

typedef enum BfShownKind
{
	BF_SHOWN_TEXT, /* UTF-8 out of a file; may be NULL */
	BF_SHOWN_PATH, /* a text of which not every role may see the directory */
	BF_SHOWN_BOOL,
	BF_SHOWN_INT32,
	BF_SHOWN_INT64,
	BF_SHOWN_COUNT,	  /* negative means unknown */
	BF_SHOWN_TIME_MS, /* since 1970; likewise */
	BF_SHOWN_RANGES	  /* those of the row */
} BfShownKind;

typedef struct BfShownValue
{
	BfShownKind kind;
	const char *text;
	int64_t number;
} BfShownValue;

typedef struct BfShownRow
{
	int n;
	BfShownValue values[BF_SHOWN_COLUMNS_MAX];
	BfRangeSet ranges;
} BfShownRow;

/* ---- a table's files ---- */

/* What bifang.manifest() is about. */
typedef struct BfShownTiers
{
	const BfIcePlan *plan;
	BfCoverage lost; /* what repair() found to be gone */
} BfShownTiers;

extern BfStatus bf_shown_tier_of_file(BfArena *a, const BfShownTiers *t, const BfIceDataFile *f,
									  BfShownRow *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_shown_tier_of_ledger(BfArena *a, const BfShownTiers *t, int64_t id, int64_t end_entry,
						const char *path, BfShownRow *out, BfError *err) BF_MUST_CHECK;
/* bifang.files() */
extern BfStatus bf_shown_file(BfArena *a, const BfIceMetadata *m, const BfIceDataFile *f,
							  BfHiddenFields hidden, BfShownRow *out, BfError *err) BF_MUST_CHECK;
/* bifang.partitions() */
extern BfShownRow bf_shown_partition(const BfPartitionTotal *sum);
/* bifang.manifests() */
extern BfShownRow bf_shown_manifest(const BfIceManifest *m);

/* ---- a table's history ---- */

/* bifang.snapshots(), up to the summary. */
extern BfStatus bf_shown_snapshot(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s,
								  BfShownRow *out, BfError *err) BF_MUST_CHECK;

/* Keys such as "partitions.country=DE" have values of columns. A writer can add any other text, so
 * a role that only monitors the table gets nothing but Iceberg's counters. */
typedef enum BfSummaryKeys
{
	BF_SUMMARY_COUNTERS,
	BF_SUMMARY_WITHOUT_PARTITIONS,
	BF_SUMMARY_ALL
} BfSummaryKeys;

/* The summary as a JSON object. */
extern BfStatus bf_shown_summary(const BfIceSnapshot *s, BfSummaryKeys keys, BfBuffer *out,
								 BfError *err) BF_MUST_CHECK;
/* bifang.refs() */
extern BfShownRow bf_shown_ref(const BfIceMetadata *m, const BfIceRef *ref);
/* bifang.history(), for an entry of the snapshot log. */
extern BfShownRow bf_shown_history(const BfIceMetadata *m, int32_t entry);
/* The same row for an archived snapshot. */
extern BfShownRow bf_shown_archived(const BfIceSnapshot *s, bool is_on_main);

/* ---- files by their paths ---- */

/* bifang.parquet_metadata(), up to the bounds. */
extern BfShownRow bf_shown_chunk(const BfParquetFile *f, const char *path, int32_t row_group,
								 const BfParquetChunkInfo *c);
/* bifang.offload_file() */
extern BfShownRow bf_shown_offload(const BfOffloadInfo *info);

/* bifang.log_segment(). The path of a `.log` file shows its batches only; the walk itself always
 * takes the directory. */
typedef struct BfShownBatches
{
	BfLogWalk *walk;
	const char *only; /* that path, or NULL */
	int64_t first_offset;
} BfShownBatches;

extern BfStatus bf_shown_batches_begin(BfArena *a, const char *path, BfShownBatches *out,
									   BfError *err) BF_MUST_CHECK;
/* The row has no values at the end. */
extern BfStatus bf_shown_batches_next(const BfHost *h, BfShownBatches *b, BfShownRow *out,
									  BfError *err) BF_MUST_CHECK;

#endif
