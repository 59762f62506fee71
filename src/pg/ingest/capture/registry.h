/*
 * pg/ingest/capture/registry.h: which sets of mirrors the database has.
 *
 * A schema's set is a row of bifang.schema_mirror, with rows of bifang.schema_mirror_table. They
 * change only under BIFANG_SET_STREAM (locks.h).
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_REGISTRY_H
#define BIFANG_PG_INGEST_CAPTURE_REGISTRY_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* BifangMirrorSet * of all schemas as they are now, without their mirrors. */
extern List *bifang_schema_sets(void);
/* With its mirrors; NULL if the schema has no set. */
extern BifangMirrorSet *bifang_set_of_schema(Oid schema);
/* The schema of the set that has the table; InvalidOid: none has. */
extern Oid bifang_schema_of_mirror(Oid target);

/* Of either kind. A set can be stored once after it was read. */
extern void bifang_set_store(BifangMirrorSet *set);
/* Before its schema gets that name. */
extern void bifang_set_rename(const BifangMirrorSet *set, const char *schema);
/* Of a schema. A slot of this database is dropped when the transaction commits. */
extern void bifang_set_delete(BifangMirrorSet *set);

#endif
