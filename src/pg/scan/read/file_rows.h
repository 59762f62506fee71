/*
 * pg/scan/read/file_rows.h: reads the rows that a query would find in single data files.
 */
#ifndef BIFANG_PG_SCAN_READ_FILE_ROWS_H
#define BIFANG_PG_SCAN_READ_FILE_ROWS_H

#include "postgres.h"

#include "pg/catalog/cache.h"
#include "pg/scan/read/taken.h"
#include "read/reader.h"

/* Some data files of a lake table's state. */
typedef struct BifangFileRows
{
	const BifangLake *lake;
	Snapshot snap; /* borrowed; `lake` is the table's state under it */
	List *files;   /* indexes into the plan */
	const List *touched;
	BifangTaken *taken;
	BfDeleteSet *delete_files;
} BifangFileRows;

/* `moved` has the places to which other engines have moved rows with pending changes
 * (BifangFollowed.places). The result has no files yet, and lives in the current context. */
extern BifangFileRows
bifang_file_rows(int64 table_id, const BifangLake *lake, const List *moved, Snapshot snap);

/* Gets a batch whose selected rows are not deleted. */
typedef void (*BifangBatchVisit)(void *arg, const BfBatch *batch);
/* Reads any data file of the plan. The owner of foreign table `relid` must be allowed to. */
extern void bifang_file_rows_visit(const BifangFileRows *rows, Oid relid, int32 file,
								   const BfProjection *columns, BifangBatchVisit visit, void *arg);

#endif
