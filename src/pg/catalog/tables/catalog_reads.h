/*
 * pg/catalog/tables/catalog_reads.h: what a reader of a table needs of the table's catalog.
 *
 * There is one row for each kind of catalog. The rows are in pg/outside/, which stands above, and
 * are made known when the library is loaded, like those of the source types (option/formats.h).
 */
#ifndef BIFANG_PG_CATALOG_TABLES_CATALOG_READS_H
#define BIFANG_PG_CATALOG_TABLES_CATALOG_READS_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"
#include "store/store.h"

typedef struct BifangCatalogReads
{
	/* The metadata file that includes the commits of other engines. NULL for the local catalog. */
	const char *(*view)(const BifangOptions *o, const BifangLakeTable *row, Snapshot snap,
						bool newest);
	/* The table's store, with what the catalog vends. NULL: the catalog vends nothing. */
	BfStore *(*store)(const BifangOptions *o, Oid userid, BfStore *own);
} BifangCatalogReads;

/* `rows` is indexed by the option catalog, and is kept. */
extern void bifang_catalog_reads_set(const BifangCatalogReads *rows);
extern const BifangCatalogReads *bifang_catalog_reads(const BifangOptions *o);

#endif
