/*
 * mirror/catalog_query.h: the SQL that asks a source for the shapes of its tables (shape.h).
 *
 * It locks no table, and runs on PostgreSQL 13 and later.
 */
#ifndef BF_MIRROR_CATALOG_QUERY_H
#define BF_MIRROR_CATALOG_QUERY_H

#include "base/arena.h"

/* The comment of the enums that mirrors make for themselves. A second line has the OID of the
 * source's type, and " <its OID there>=<a hash of its text>" for each label. */
#define BF_OWN_TYPE_COMMENT "bifang_fdw keeps this type in step with the source of its mirrors."

/* A query for the database's default collation, as the JSON of a BfSourceCollation. */
#define BF_DEFAULT_COLLATION_SQL                                                                 \
	"SELECT jsonb_build_object('provider', provider, 'locale', CASE provider WHEN 'c' THEN"      \
	" datcollate ELSE coalesce(j ->> 'datlocale', j ->> 'daticulocale') END, 'ctype', datctype," \
	" 'rules', j ->> 'daticurules', 'deterministic', true) FROM pg_database d, to_jsonb(d) j,"   \
	" coalesce(j ->> 'datlocprovider', 'c') provider WHERE datname = current_database()"

/* Texts are SQL, quoted by the caller. */
typedef struct BfCatalogQuery
{
	int32_t version;		 /* of the source, as 150004 */
	const char *relids;		 /* an array of the tables' OIDs; NULL: all tables of `schema` */
	const char *schema;		 /* a literal */
	const char *publication; /* a literal; NULL: changes are decoded without one */
	const char *cluster;	 /* begins with the source's system identifier; NULL: it is not known */
	bool only_published;	 /* tables outside the publication are left out */
} BfCatalogQuery;

/* A query with one JSON text for each table, by ascending OID. */
extern BfStatus bf_catalog_query_shapes(BfArena *a, const BfCatalogQuery *q, const char **out,
										BfError *err) BF_MUST_CHECK;
/* A much cheaper query with one text, which any DDL of these tables changes. */
extern BfStatus bf_catalog_query_digest(BfArena *a, const BfCatalogQuery *q, const char **out,
										BfError *err) BF_MUST_CHECK;

#endif
