/*
 * pg/catalog/tables/catalog_reads.h: the callbacks through which a table's reader uses its catalog.
 *
 * Each kind of catalog has one set of callbacks. They are in the higher layer pg/outside/, and are
 * registered when the library is loaded, like the source types (option/formats.h).
 */
#ifndef BIFANG_PG_CATALOG_TABLES_CATALOG_READS_H
#define BIFANG_PG_CATALOG_TABLES_CATALOG_READS_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"
#include "store/store.h"

typedef struct BifangCatalogReads
{
	/*
	 * Returns the metadata file that includes other engines' commits. Unset for the local catalog.
	 */
	const char *(*view)(const BifangOptions *o, const BifangLakeTable *row, Snapshot snap,
						bool newest);
	/* Returns the table's store with vended credentials. Unset if the catalog vends none. */
	BfStore *(*store)(const BifangOptions *o, Oid userid, BfStore *own);
} BifangCatalogReads;

/* Registers the callbacks. The array is indexed by the option catalog, and is not copied. */
extern void bifang_catalog_reads_set(const BifangCatalogReads *rows);
extern const BifangCatalogReads *bifang_catalog_reads(const BifangOptions *o);

#endif
