/*
 * pg/ingest/capture/catalog_query.h: the SQL that asks a source for the definitions of its tables
 * (mirror/shape.h).
 *
 * It locks no table, and runs on PostgreSQL 13 and later.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_CATALOG_QUERY_H
#define BIFANG_PG_INGEST_CAPTURE_CATALOG_QUERY_H

#include "postgres.h"

/* A query for the database's default collation, as the JSON of a BfSourceCollation. */
#define BIFANG_DEFAULT_COLLATION_SQL                                                             \
	"SELECT jsonb_build_object('provider', provider, 'locale', CASE provider WHEN 'c' THEN"      \
	" datcollate ELSE coalesce(j ->> 'datlocale', j ->> 'daticulocale') END, 'ctype', datctype," \
	" 'rules', j ->> 'daticurules', 'deterministic', true) FROM pg_database d, to_jsonb(d) j,"   \
	" coalesce(j ->> 'datlocprovider', 'c') provider WHERE datname = current_database()"

/* Parameters of a query of the source's catalog. The caller quotes the strings that are SQL. */
typedef struct BifangCatalogQuery
{
	int32_t version;	/* the source's server version, such as 150004 */
	const char *relids; /* an array of the tables' OIDs; NULL: all tables */
	const char *schema; /* the schema's name, as an SQL literal; NULL: any schema */
	/* the publication's name, as an SQL literal; NULL: changes are decoded without one */
	const char *publication;
	const char *cluster; /* text that begins with the source's system identifier; NULL: unknown */
	bool only_published; /* tables outside the publication are left out */
	bool lacks_names;	 /* no table is known to have a column of a type such as regclass */
} BifangCatalogQuery;

/* Returns a query that selects each source table's definition as JSON text, by ascending OID. */
extern char *bifang_catalog_query_shapes(const BifangCatalogQuery *q);
/*
 * Returns a cheap query for a digest of each table's catalog rows, by ascending OID. A digest is a
 * text that begins with the OID, and any DDL on its table changes it. The OID 0 stands for the
 * types, collations and publications, on which any table's definition may depend.
 */
extern char *bifang_catalog_query_digests(const BifangCatalogQuery *q);

#endif
