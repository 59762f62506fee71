/*
 * lake/inspect/contents.h: the contents of a lake table, for the functions that list its files,
 * partitions and snapshots.
 */
#ifndef BF_LAKE_INSPECT_CONTENTS_H
#define BF_LAKE_INSPECT_CONTENTS_H

#include "iceberg/table/table.h"

/* ---- files ---- */

/* Lists all files of the scan's snapshot, including files that a query could not read. */
extern BfStatus bf_inspect_files(BfArena *a, const BfIceTable *t, BfIceScan scan, BfIcePlan **out,
								 BfError *err) BF_MUST_CHECK;
/* Lists the manifests in a snapshot's manifest list; none if `s` is NULL or has no list. */
extern BfStatus bf_inspect_manifests(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s,
									 BfIceManifest **out, int32_t *n, BfError *err) BF_MUST_CHECK;
extern const char *bf_inspect_format_name(BfIceFormat format);

/*
 * Returns the entries that a query reads from a logical file: those that are neither in Parquet yet
 * nor lost.
 */
extern BfStatus
bf_inspect_logical_entries(BfArena *a, const BfIcePlan *plan, const BfCoverage *lost,
						   const BfLogicalFile *f, BfRangeSet *out, BfError *err) BF_MUST_CHECK;
/* Returns the entries of a ledger that are neither committed to the Iceberg table nor lost. */
extern BfStatus bf_inspect_live_entries(BfArena *a, const BfIcePlan *plan, const BfCoverage *lost,
										int64_t ledger_id, int64_t end_entry, BfRangeSet *out,
										BfError *err) BF_MUST_CHECK;

/* ---- partitions ---- */

/* The ids of the columns whose values must not be shown. */
typedef struct BfHiddenFields
{
	int32_t n;
	int32_t *ids;
} BfHiddenFields;

typedef struct BfPartitionTotal
{
	const char *text; /* the partition's name, from bf_inspect_partition_text() */
	int32_t spec_id;
	int64_t files;
	int64_t rows; /* total rows; -1 if a file has no row count */
	int64_t bytes;
	int64_t files_with_deletes;
} BfPartitionTotal;

/* Formats a file's partition as in "ts_day=2024-02-29/country=DE", without hidden columns. NULL if
 * nothing is left. */
extern BfStatus
bf_inspect_partition_text(BfArena *a, const BfIceMetadata *m, const BfIceDataFile *f,
						  BfHiddenFields hidden, const char **out, BfError *err) BF_MUST_CHECK;
/* Sums the plan's files by partition. The totals are sorted by spec id and partition name. */
extern BfStatus bf_inspect_partitions(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
									  BfHiddenFields hidden, BfPartitionTotal **out, int32_t *n,
									  BfError *err) BF_MUST_CHECK;

/* ---- snapshots ---- */

/* Is the snapshot the head of main, or one of its ancestors? */
extern bool bf_inspect_is_on_main(const BfIceMetadata *m, int64_t snapshot_id);
/* Returns the size of the files that only older snapshots of main refer to. */
extern int64_t bf_inspect_history_bytes(const BfIceMetadata *m);
/* Is the key of a snapshot's summary one of Iceberg's counters? A writer can put any text, also the
 * values of columns, under other keys. */
extern bool bf_inspect_is_counter(const char *key);

#endif
