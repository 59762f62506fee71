/*
 * pg/ingest/capture/registry.h: reads and stores the database's sets of mirrors.
 *
 * A schema's set is a row of bifang.schema_mirror, with rows of bifang.schema_mirror_table. They
 * change only under BIFANG_SET_STREAM (locks.h).
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_REGISTRY_H
#define BIFANG_PG_INGEST_CAPTURE_REGISTRY_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/ingest/capture/set.h"

/* Returns the latest state of each mirrored schema (BifangMirrorSet *), without its mirrors. */
extern List *bifang_schema_sets(void);
/* The same as of the snapshot. */
extern List *bifang_schema_sets_seen(Snapshot snap);
/* Returns the latest state of a schema's mirrors (BifangMirror *), only to be read. */
extern List *bifang_mirrors_of_schema(Oid schema);
/* Returns the OIDs of the schemas that have a mirror whose changed_lsn lies in (after, until]. */
extern List *bifang_schemas_changed(XLogRecPtr after, XLogRecPtr until);
/* Returns the state of a mirrored schema with its mirrors, or NULL for any other schema. */
extern BifangMirrorSet *bifang_set_of_schema(Oid schema);
/* Returns the mirrored schema that this foreign table is a mirror in, or InvalidOid. */
extern Oid bifang_schema_of_mirror(Oid target);
/* Returns the latest state of a mirror of either kind, only to be read; NULL for another table. */
extern BifangMirror *bifang_mirror_of(Oid target);
/* The same as of the snapshot, and so with the state of the rows that it shows; NULL: the latest.
 */
extern BifangMirror *bifang_mirror_seen(Oid target, Snapshot snap);
/* Waits for BIFANG_SET_STREAM of a mirror's set, and returns the set; NULL for another table. */
extern BifangMirrorSet *bifang_set_lock_of_mirror(Oid target);

/*
 * Stores the state of a mirrored schema or of a single mirror. Read it again before storing it a
 * second time.
 */
extern void bifang_set_store(BifangMirrorSet *set);
/* Stores the name that the mirrors' schema is about to get. */
extern void bifang_set_rename(const BifangMirrorSet *set, const char *schema);
/*
 * Deletes the catalog rows of a mirrored schema. A slot of this database is dropped when the
 * transaction commits.
 */
extern void bifang_set_delete(BifangMirrorSet *set);

#endif
