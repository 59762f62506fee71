/*
 * pg/catalog/tables/sizes.h: rows of bifang.recorded_size: the totals of each table's Iceberg
 * metadata, by which its size is known without a request to its store.
 *
 * A commit records them. A table that comes from a dump or an earlier release has no row until its
 * next commit, or until the worker has looked at it.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_SIZES_H
#define BIFANG_PG_CATALOG_TABLES_SIZES_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "iceberg/table/table.h"

typedef struct BifangRecordedSize
{
	int64 table_id;
	int64 bytes; /* of the data and delete files of branch main; -1 if its writer did not say */
	int64 data_files;	  /* likewise -1 if unknown */
	const char *coverage; /* the ledger entries in those files, as log/rangeset.h spells them */
} BifangRecordedSize;

/*
 * Returns false if the catalog has no such table. For a table without a record, it reads the
 * metadata if that is a local file. A damaged table is no error, but has an unknown size.
 */
extern bool bifang_size_find(const char *catalog, const char *ns, const char *name, Snapshot snap,
							 BifangRecordedSize *out);
/* Does the table lack a record, although the database's version of the extension keeps them? */
extern bool bifang_size_is_missing(int64 table_id);

/* The caller of these two has changed or locked the table's row in bifang.iceberg_tables. */
extern void bifang_size_record(int64 table_id, const BfIceTable *t);
extern void bifang_size_forget(int64 table_id);

#endif
