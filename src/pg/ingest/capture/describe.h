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
	Jsonb *json; /* for bifang_shape_parse() */
} BifangSourceTable;

typedef struct BifangSourceTables
{
	MemoryContext cxt;
	const char *digest; /* any DDL of these tables changes it */
	TimestampTz checked_at;
	List *all; /* BifangSourceTable * */
} BifangSourceTables;

/* Returns the tables as they are now. While their digest stays the same, the result is u->tables
 * again. A result that is replaced lives until the transaction ends. */
extern const BifangSourceTables *bifang_describe(BifangUpstream *u, const BifangMirrorSet *set);
/* Returns the given tables under the upstream's snapshot. */
extern const BifangSourceTables *
bifang_describe_in_snapshot(BifangUpstream *u, const BifangMirrorSet *set, const List *relids);
/* The description of one table, or NULL. */
extern Jsonb *bifang_source_json(const BifangSourceTables *tables, Oid relid);
/* Writes OIDs as SQL: '{1,2}'::oid[] */
extern char *bifang_oid_array(const List *oids);

#endif
