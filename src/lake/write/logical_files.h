/*
 * lake/write/logical_files.h: ranges of ledgers' entries become the logical files of one commit.
 *
 * A logical file has entries of one ledger and one partition. For each ledger in turn:
 *
 *   bf_logical_files_begin_ledger
 *   bf_logical_files_add_ranges, _add_rows or _add_load   in the order of the entries
 *   bf_logical_files_end_ledger                           makes the files; leave it out to make
 * none bf_logical_files_measure                              gives them column bounds; may be left
 * out
 */
#ifndef BF_LAKE_WRITE_LOGICAL_FILES_H
#define BF_LAKE_WRITE_LOGICAL_FILES_H

#include "read/readers/ledger_bounds.h"
#include "read/reader.h"
#include "iceberg/commit/load_file.h"
#include "iceberg/spec/file_metrics.h"
#include "lake/write/partitions.h"

typedef struct BfLogicalFiles
{
	/* The projection of the partition source columns, with entry numbers. NULL for an unpartitioned
	 * table. */
	const BfProjection *sources;
	/* The logical files of all finished ledgers; valid until the next call. */
	BfIceNewFile *files;
	int32_t n_files;
	int64_t rows;
	int64_t bytes;

	/* The rest is private. */
	BfArena *arena;
	const BfIceTable *table;
	const BfIceSpec *spec;
	const BfSchema *source_schema;
	BfBuffer *file_bytes;
	BfPartitions *partitions; /* partitions of the current ledger */
	/*
	 * The current ledger's ranges of entries, as an ascending array of BfLedgerShare. Each range's
	 * owner is a partition, or a file once the ledger is finished.
	 */
	BfBuffer *runs;
	int32_t first_file; /* index of the current ledger's first file */
	BfIceMetricsColumn *metrics;
	int32_t n_metrics;
	int64_t metrics_bytes_left;
} BfLogicalFiles;

/* Initializes an empty set of logical files. Everything lives in the arena. The table is
 * borrowed. */
extern BfStatus bf_logical_files_init(BfArena *a, const BfIceTable *t, BfLogicalFiles *out,
									  BfError *err) BF_MUST_CHECK;
extern BfStatus bf_logical_files_begin_ledger(BfLogicalFiles *l, BfError *err) BF_MUST_CHECK;

/* Adds ranges of the current ledger's entries, for a table without partitions. */
extern BfStatus bf_logical_files_add_ranges(BfLogicalFiles *l, const BfRangeSet *ranges,
											BfError *err) BF_MUST_CHECK;
/*
 * Assigns each row's ledger entry to its partition. The reader must have the projection l->sources.
 * Fails with BF_ERR_VALUE if a row fits no partition.
 */
extern BfStatus
bf_logical_files_add_rows(BfLogicalFiles *l, BfReader *reader, BfError *err) BF_MUST_CHECK;
/*
 * Assigns a direct load's entries within `ranges` to the partitions of their files, without reading
 * rows. The caller ensures that the files have the table's current spec.
 */
extern BfStatus
bf_logical_files_add_load(BfLogicalFiles *l, BfArena *scratch, const BfIceLoaded *load,
						  const BfRangeSet *ranges, BfError *err) BF_MUST_CHECK;

/* Makes the current ledger's logical files. `name` is their template, without ranges. A file's size
 * is estimated as `row_bytes` for each row. */
extern BfStatus bf_logical_files_end_ledger(BfLogicalFiles *l, BfLogicalFile name, double row_bytes,
											BfError *err) BF_MUST_CHECK;

/* The storage location of the current ledger. */
typedef struct BfLedgerBytes
{
	BfLedgerPlace place;
	BfFileRef file;
	const BfLogTail *tail;
} BfLedgerBytes;

/*
 * Reads the rows of the ledger's files, and gives each file its metrics. *all_read is set if every
 * row was read and is good. Files whose rows cannot be read get no metrics, and the last such error
 * is left in *passed_over. Only a cancel, a lack of memory and an error of the host are returned.
 * Files also get no metrics once metrics_bytes_left is used up.
 */
extern BfStatus
bf_logical_files_measure(BfLogicalFiles *l, const BfLedgerBytes *from, bool *all_read,
						 BfError *passed_over, BfError *err) BF_MUST_CHECK;

#endif
