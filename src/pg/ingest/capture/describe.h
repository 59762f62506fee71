/*
 * pg/ingest/capture/describe.h: the shapes of a set's tables, as the source's catalog has them.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_DESCRIBE_H
#define BIFANG_PG_INGEST_CAPTURE_DESCRIBE_H

#include "postgres.h"

#include "pg/ingest/capture/upstream.h"

typedef struct BifangSourceTable
{
	Oid relid;
	const char *name;
	Jsonb *json; /* the table's shape, for bifang_shape_parse() */
} BifangSourceTable;

typedef struct BifangSourceTables
{
	MemoryContext cxt;
	const char *digest; /* a digest of the tables' catalog rows, which any DDL on them changes */
	TimestampTz checked_at;
	List *all; /* the tables (BifangSourceTable *) */
} BifangSourceTables;

/*
 * Returns the current shapes of the set's source tables. The result is cached in u->tables while
 * the catalog's digest stays the same. A replaced result lives until the transaction ends.
 */
extern const BifangSourceTables *bifang_describe(BifangUpstream *u, const BifangMirrorSet *set);
/* Returns the shapes of the given tables, as the upstream's open snapshot sees them. */
extern const BifangSourceTables *
bifang_describe_in_snapshot(BifangUpstream *u, const BifangMirrorSet *set, const List *relids);
/* Returns the shape of one table as jsonb, or NULL if `tables` lacks it. */
extern Jsonb *bifang_source_json(const BifangSourceTables *tables, Oid relid);
/* Writes OIDs as SQL: '{1,2}'::oid[] */
extern char *bifang_oid_array(const List *oids);

#endif
