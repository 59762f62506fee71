/*
 * catalogs/catalog.h: the types and helpers that all catalog clients share.
 */
#ifndef BF_CATALOGS_CATALOG_H
#define BF_CATALOGS_CATALOG_H

#include <string.h>

#include "base/arena.h"

/* A table's namespace and name, in UTF-8. Dots separate the levels of a namespace. */
typedef struct BfCatalogName
{
	const char *ns;
	const char *table;
} BfCatalogName;

static inline bool
bf_catalog_same_name(BfCatalogName x, BfCatalogName y)
{
	return strcmp(x.ns, y.ns) == 0 && strcmp(x.table, y.table) == 0;
}

/* True if a case-insensitive catalog might treat the two names as equal. Only the catalog knows how
 * it folds non-ASCII letters, so once both names reach such a letter, the rest is assumed to
 * match. */
extern bool bf_catalog_spelled_alike(const char *x, const char *y);

typedef struct BfCatalogNames
{
	int32_t n;
	int32_t capacity;
	const char **all;
} BfCatalogNames;

typedef enum BfCatalogChange
{
	BF_CATALOG_CREATE,
	BF_CATALOG_COMMIT,
	BF_CATALOG_RENAME,
	BF_CATALOG_DROP
} BfCatalogChange;

typedef enum BfCatalogOutcome
{
	BF_CATALOG_COMMITTED,
	BF_CATALOG_CONFLICT, /* the catalog has not applied the change, and never will */
	BF_CATALOG_UNKNOWN	 /* the catalog may have applied the change, or may still do so */
} BfCatalogOutcome;

/* The outcome of a request that changes a catalog. */
typedef struct BfCatalogAnswer
{
	BfCatalogOutcome outcome;
	const char *reason; /* why the change failed or is in doubt; not set if it committed */
	const char *hint;	/* a static error hint, or NULL */
} BfCatalogAnswer;

/* Appends a copy of a name to the list. More than a million names are BF_ERR_LIMIT. */
extern BfStatus bf_catalog_names_add(BfArena *a, BfCatalogNames *names, const char *name,
									 size_t len, BfError *err) BF_MUST_CHECK;
/* Converts the error *err of a request that was already sent into the outcome BF_CATALOG_UNKNOWN.
 * BF_ERR_CANCEL and BF_ERR_HOST remain errors. */
extern BfStatus bf_catalog_unknown(BfArena *a, BfCatalogAnswer *out, BfError *err) BF_MUST_CHECK;

#endif
