/*
 * lake/inspect/rows.h: the result rows of the functions that list files, snapshots and batches.
 *
 * Each function here gives the columns of the SQL function that it names, in their order. Texts are
 * borrowed, or in the arena. A row without values is not shown.
 */
#ifndef BF_LAKE_INSPECT_ROWS_H
#define BF_LAKE_INSPECT_ROWS_H

#include "lake/inspect/contents.h"
#include "log/kafka/segment.h"
#include "log/ledger/row.h"
#include "log/offload/offload.h"
#include "parquet/parquet.h"

#define BF_SHOWN_COLUMNS_MAX 12

typedef enum BfShownKind
{
	BF_SHOWN_TEXT, /* UTF-8 text read from a file; may be NULL */
	BF_SHOWN_PATH, /* a path, whose directory is hidden from some roles */
	BF_SHOWN_BOOL,
	BF_SHOWN_INT32,
	BF_SHOWN_INT64,
	BF_SHOWN_COUNT,	  /* a count; negative means unknown */
	BF_SHOWN_TIME_MS, /* milliseconds since 1970; negative means unknown */
	BF_SHOWN_RANGES	  /* the entry ranges in BfShownRow.ranges */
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

/* The table state from which the rows of bifang.manifest() are made. */
typedef struct BfShownTiers
{
	const BfIcePlan *plan;
	BfCoverage lost; /* the entries that repair() found to be lost */
} BfShownTiers;

/*
 * Builds the row of bifang.manifest() for a data file or logical file. The row is empty for a
 * logical file with no entries left to read.
 */
extern BfStatus bf_shown_tier_of_file(BfArena *a, const BfShownTiers *t, const BfIceDataFile *f,
									  BfShownRow *out, BfError *err) BF_MUST_CHECK;
/*
 * Builds the row of bifang.manifest() for a ledger's uncommitted (live) entries. The row is empty
 * if there are none.
 */
extern BfStatus
bf_shown_tier_of_ledger(BfArena *a, const BfShownTiers *t, int64_t id, int64_t end_entry,
						const char *path, BfShownRow *out, BfError *err) BF_MUST_CHECK;
/*
 * Builds the rows of bifang.resolved_manifest() for a row of bifang.manifest(), which may be empty.
 * A range whose entries are partly in segments and partly in the tail gives both rows. `ledger` is
 * the one that the row names, or NULL if it names none or this database does not have it. `is_load`
 * says that the ledger is a direct load.
 */
extern BfStatus
bf_shown_resolved(BfArena *a, const BfShownRow *listed, const BfLedgerRow *ledger, bool is_load,
				  BfShownRow *in_files, BfShownRow *in_tail, BfError *err) BF_MUST_CHECK;
/* Builds a result row of bifang.files(). */
extern BfStatus bf_shown_file(BfArena *a, const BfIceMetadata *m, const BfIceDataFile *f,
							  BfHiddenFields hidden, BfShownRow *out, BfError *err) BF_MUST_CHECK;
/* Builds a result row of bifang.partitions(). */
extern BfShownRow bf_shown_partition(const BfPartitionTotal *sum);
/* Builds a result row of bifang.manifests(). */
extern BfShownRow bf_shown_manifest(const BfIceManifest *m);

/* ---- a table's history ---- */

/* Builds a result row of bifang.snapshots(), without the summary column. */
extern BfStatus bf_shown_snapshot(BfArena *a, const BfIceMetadata *m, const BfIceSnapshot *s,
								  BfShownRow *out, BfError *err) BF_MUST_CHECK;

/* Selects the keys of a snapshot's summary that a role may see. Keys such as
 * "partitions.country=DE" have values of columns. A writer can add any other text, so a role that
 * only monitors the table gets nothing but Iceberg's counters. */
typedef enum BfSummaryKeys
{
	BF_SUMMARY_COUNTERS,
	BF_SUMMARY_WITHOUT_PARTITIONS,
	BF_SUMMARY_ALL
} BfSummaryKeys;

/* Appends a snapshot's summary as a JSON object. */
extern BfStatus bf_shown_summary(const BfIceSnapshot *s, BfSummaryKeys keys, BfBuffer *out,
								 BfError *err) BF_MUST_CHECK;
/* Builds a result row of bifang.refs(). The row is empty for a ref that is not shown. */
extern BfShownRow bf_shown_ref(const BfIceMetadata *m, const BfIceRef *ref);
/* Builds a result row of bifang.history(), for an entry of the snapshot log. */
extern BfShownRow bf_shown_history(const BfIceMetadata *m, int32_t entry);
/* Builds a result row of bifang.history() for an archived snapshot. */
extern BfShownRow bf_shown_archived(const BfIceSnapshot *s, bool is_on_main);

/* ---- files by their paths ---- */

/* Builds a result row of bifang.parquet_metadata(), without the columns for the bounds. */
extern BfShownRow bf_shown_chunk(const BfParquetFile *f, const char *path, int32_t row_group,
								 const BfParquetChunkInfo *c);
/* Builds a result row of bifang.offload_file(). */
extern BfShownRow bf_shown_offload(const BfOffloadInfo *info);

/* An iterator over the rows of bifang.log_segment(). The path of a `.log` file shows its batches
 * only; the walk itself always takes the directory. */
typedef struct BfShownBatches
{
	BfLogWalk *walk;
	const char *only; /* the only .log file to show, or NULL for all */
	int64_t first_offset;
} BfShownBatches;

extern BfStatus bf_shown_batches_begin(BfArena *a, const char *path, BfShownBatches *out,
									   BfError *err) BF_MUST_CHECK;
/* Builds the row for the next batch. The row has no values at the end. */
extern BfStatus bf_shown_batches_next(const BfHost *h, BfShownBatches *b, BfShownRow *out,
									  BfError *err) BF_MUST_CHECK;

#endif
