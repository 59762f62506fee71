/*
 * pg/ingest/capture/catalog_query.h: the SQL that asks a source for the shapes of its tables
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

/* Texts are SQL, quoted by the caller. */
typedef struct BifangCatalogQuery
{
	int32_t version;		 /* of the source, as 150004 */
	const char *relids;		 /* an array of the tables' OIDs; NULL: all tables of `schema` */
	const char *schema;		 /* a literal */
	const char *publication; /* a literal; NULL: changes are decoded without one */
	const char *cluster;	 /* begins with the source's system identifier; NULL: it is not known */
	bool only_published;	 /* tables outside the publication are left out */
} BifangCatalogQuery;

/* A query with one JSON text for each table, by ascending OID. */
extern char *bifang_catalog_query_shapes(const BifangCatalogQuery *q);
/* A much cheaper query with one text, which any DDL of these tables changes. */
extern char *bifang_catalog_query_digest(const BifangCatalogQuery *q);

#endif
