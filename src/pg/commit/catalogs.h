/*
 * pg/commit/catalogs.h: a catalog is a table of functions.
 *
 * Each kind of catalog is one row. Its functions raise errors for all that no further attempt could
 * mend. Only commit.c calls `commit`.
 */
#ifndef BIFANG_PG_COMMIT_CATALOGS_H
#define BIFANG_PG_COMMIT_CATALOGS_H

#include "postgres.h"

#include "pg/catalog/tables.h"

typedef enum BifangOutcome
{
	BIFANG_COMMITTED,
	BIFANG_CONFLICT, /* the catalog has not taken it, and never will */
	BIFANG_UNKNOWN	 /* the catalog may have taken it, or may still do so */
} BifangOutcome;

typedef struct BifangCatalogKind BifangCatalogKind;

/* One attempt to commit. */
typedef struct BifangUpdate
{
	const BifangCatalogKind *catalog; /* NULL = there is nothing to commit */
	BifangLakeTable base;			  /* the state that the update was made from */
	const char *metadata_path;		  /* the new metadata file, which is durable */
} BifangUpdate;

struct BifangCatalogKind
{
	/* Visits at least the tables of the namespace, until `visit` returns false. */
	void (*list)(const BifangOptions *o, const char *ns, BifangTableVisit visit, void *arg);
	/* NULL = the catalog is read-only. */
	BifangOutcome (*commit)(const BifangUpdate *update);
};

/* The table bifang.iceberg_tables. A commit belongs to the caller's transaction. */
extern const BifangCatalogKind bifang_local_catalog;

/* The catalog that a server's options name. */
extern const BifangCatalogKind *bifang_catalog_kind(const BifangOptions *o);

#endif
