/*
 * pg/ingest/capture/registry.h: reads and stores the database's sets of mirrors.
 *
 * A schema's set is a row of bifang.schema_mirror, with rows of bifang.schema_mirror_table. They
 * change only under BIFANG_SET_STREAM (locks.h).
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_REGISTRY_H
#define BIFANG_PG_INGEST_CAPTURE_REGISTRY_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* Returns the sets of all schemas (BifangMirrorSet *) as they are now, without their mirrors. */
extern List *bifang_schema_sets(void);
/* Returns the schema's set with its mirrors, or NULL. */
extern BifangMirrorSet *bifang_set_of_schema(Oid schema);
/* Returns the mirrored schema that this foreign table is a mirror in, or InvalidOid. */
extern Oid bifang_schema_of_mirror(Oid target);

/* Stores a schema's set or a single mirror. Read the set again before storing it a second time. */
extern void bifang_set_store(BifangMirrorSet *set);
/* Stores the name that the set's schema is about to get. */
extern void bifang_set_rename(const BifangMirrorSet *set, const char *schema);
/* Deletes the rows of a schema's set. A slot of this database is dropped when the transaction
 * commits. */
extern void bifang_set_delete(BifangMirrorSet *set);

#endif
