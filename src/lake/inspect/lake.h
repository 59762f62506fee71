/*
 * lake/inspect/lake.h: checks a lake table's metadata against its files and its ledgers.
 *
 *   lost       a data file or a delete file is missing, or has another size than its manifest says
 *   overlap    a data file is listed twice, or two logical files have the same entries
 *   beyond     the lake covers entries behind the end of their ledger
 *   dangling   the lake needs entries of a ledger that the database does not have
 *   encoding   Spark's Iceberg reader would refuse a data file
 *
 * Entries that are in Parquet do not need their ledger any more.
 */
#ifndef BF_LAKE_INSPECT_LAKE_H
#define BF_LAKE_INSPECT_LAKE_H

#include "iceberg/plan/audit.h"
#include "lake/inspect/findings.h"

typedef struct BfLedgerExtent
{
	int64_t id;
	int64_t end_entry;
} BfLedgerExtent;

typedef struct BfLakeCheck
{
	const BfIceTable *table;
	const BfLedgerExtent *ledgers; /* the ledgers that the database has, by ascending id */
	int32_t n_ledgers;
	BfArena *scratch; /* temporary memory, reset for each file */
	/* Results, in the arena of the findings. */
	BfFindings findings;
	BfIceAudit audit;
} BfLakeCheck;

/*
 * Checks a table's metadata. Sets c->audit, and adds findings for lost files, duplicate files or
 * entries, and references to ledgers or entries that do not exist. Fails if a manifest cannot be
 * read.
 */
extern BfStatus bf_inspect_lake(BfLakeCheck *c, BfError *err) BF_MUST_CHECK;
/* Warns of data files with encodings that Spark refuses. Reads the footers of the data files whose
 * names `is_ours` accepts, unless the table asks for such encodings. `table_sql` is the table as an
 * argument of the call that the finding suggests. */
extern BfStatus bf_inspect_encodings(BfLakeCheck *c, bool (*is_ours)(const char *name),
									 const char *table_sql, BfError *err) BF_MUST_CHECK;
/*
 * Adds a warning if the file that stores the private (hidden) branch bifang is missing, as after
 * another engine's cleanup.
 */
extern BfStatus bf_inspect_private_branch(BfLakeCheck *c, BfError *err) BF_MUST_CHECK;

/*
 * Checks that the manifests of main's head, and with `with_branch` of the branch bifang, can be
 * read. Bypasses the cache, which may still have lost files.
 */
extern BfStatus
bf_inspect_head(BfArena *a, const BfIceTable *t, bool with_branch, BfError *err) BF_MUST_CHECK;

#endif
