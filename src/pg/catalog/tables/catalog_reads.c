/*
 * pg/catalog/tables/catalog_reads.c: see catalog_reads.h.
 */
#include "pg/catalog/tables/catalog_reads.h"

static const BifangCatalogReads *catalogs;

void
bifang_catalog_reads_set(const BifangCatalogReads *rows)
{
	catalogs = rows;
}

const BifangCatalogReads *
bifang_catalog_reads(const BifangOptions *o)
{
	return &catalogs[o->catalog];
}
