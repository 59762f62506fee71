/*
 * pg/scan/read/stored_rows.h: reading the data files and ledgers of a lake table without a scan.
 *
 * The core reads a data file (scan/data_file.h), once the owner's access to it is checked here. The
 * rows of a ledger are in its directory and tail, in its offload file, or in the Parquet files of a
 * direct load (iceberg/commit/load_file.h).
 */
#ifndef BIFANG_PG_SCAN_READ_STORED_ROWS_H
#define BIFANG_PG_SCAN_READ_STORED_ROWS_H

#include "postgres.h"

#include "pg/catalog/log/ledgers.h"
#include "scan/loaded.h"

/* Raises unless the foreign table's owner may read the data file and its delete files. */
extern void bifang_check_file_access(Oid relid, const BfIceTable *t, const BfIceDataFile *f);

/* Returns the ledger's entries that are not lost, and not in `except`, which may be NULL. */
extern BfRangeSet
bifang_ledger_entries(BfArena *a, const BifangLedger *l, const BfRangeSet *except);
/* Returns, for each ledger of the list, the entries that are not lost. */
extern BfCoverage bifang_ledgers_entries(BfArena *a, const List *ledgers);

/*
 * Reads a load file, which lists the data files of a direct load. Raises if it names a file that
 * the foreign table's owner may not read, unless `relid` is invalid.
 */
extern BfStatus bifang_load_file_read(BfArena *a, Oid relid, const BfIceTable *t, const char *path,
									  BfIceLoaded **out, BfError *err) BF_MUST_CHECK;
/*
 * Opens a reader for the given entries of a ledger, wherever they are stored. Applies no deletes.
 * Batches may have rows that are not selected. All arguments are borrowed.
 */
extern BfStatus
bifang_ledger_rows(BfArena *a, Oid relid, const BfIceTable *t, const BifangLedger *l, Snapshot snap,
				   const BfRangeSet *entries, const BfProjection *columns, BfReader **out,
				   BfError *err) BF_MUST_CHECK;

/*
 * Reads the given entries of a direct load, and lists the entries whose files are missing or
 * damaged. Raises other errors.
 */
struct BfGoneList;
extern void bifang_load_gone(BfArena *a, Oid relid, const BfIceTable *t, const BifangLedger *l,
							 const BfRangeSet *entries, struct BfGoneList *out);

/*
 * Lists the paths of the data files that the table's direct loads currently need, and the paths in
 * the load files `others`.
 */
extern BfStatus bifang_loaded_paths(int64 table_id, const BfIceTable *t, const List *others,
									List **paths, BfError *err) BF_MUST_CHECK;

#endif
