/*
 * pg/ingest/capture/describe.h: reads the definitions (shapes) of mirrored tables from the source's
 * catalog.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_DESCRIBE_H
#define BIFANG_PG_INGEST_CAPTURE_DESCRIBE_H

#include "postgres.h"

#include "pg/ingest/capture/upstream.h"

typedef struct BifangSourceTable
{
	Oid relid;
	const char *name;
	Jsonb *json; /* the table's definition, for bifang_shape_parse() */
} BifangSourceTable;

typedef struct BifangSourceTables
{
	MemoryContext cxt;
	const char *digest; /* a digest of the tables' catalog rows, which any DDL on them changes */
	/* the digest (String) of each table, after that of what they share; see catalog_query.h */
	List *digests;
	TimestampTz checked_at;
	List *all; /* the tables (BifangSourceTable *) */
} BifangSourceTables;

/*
 * Returns the current definitions of the mirrors' source tables. The result is cached in u->tables
 * while the catalog's digest stays the same, and after that only the changed tables are described.
 * A replaced result lives until the transaction ends.
 */
extern const BifangSourceTables *bifang_describe(BifangUpstream *u, const BifangMirrorSet *set);
/* Keeps the definitions of a connection that is about to be freed, for this process's next one. */
extern void bifang_describe_keep(BifangUpstream *u);
/* Returns the definitions of the given tables, under the snapshot that is open on the source. */
extern const BifangSourceTables *
bifang_describe_in_snapshot(BifangUpstream *u, const BifangMirrorSet *set, const List *relids);
/* Returns the definition of one source table as jsonb, or NULL if `tables` lacks it. */
extern Jsonb *bifang_source_json(const BifangSourceTables *tables, Oid relid);
/* Returns the OIDs as an SQL constant: '{1,2}'::oid[] */
extern char *bifang_oid_array(const List *oids);

#endif
