/*
 * pg/ingest/capture/singles.h: the rows of bifang.mirror, one for each single mirror.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SINGLES_H
#define BIFANG_PG_INGEST_CAPTURE_SINGLES_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/ingest/capture/set.h"

/* The value of BifangMirror.follows. */
#define BIFANG_FOLLOWS_NAME "name"

/* Returns the latest state (BifangMirrorSet *) of each mirror from bifang.create_mirror(). */
extern List *bifang_singles(void);
/* Returns the state of a mirror from bifang.create_mirror(), or NULL for any other table. */
extern BifangMirrorSet *bifang_single_of(Oid target);
/* Returns such a mirror as of the snapshot, with its set's position as its own, or NULL. */
extern BifangMirror *bifang_single_seen(Oid target, Snapshot snap);
/* Returns the initial state of a new single-table mirror, without storing it. */
extern BifangMirrorSet *bifang_single_new(Oid source, Oid target);
extern void bifang_single_store(const BifangMirrorSet *set);
/* Makes the mirror an ordinary lake table, and drops its slot when the transaction commits. */
extern void bifang_single_drop(const BifangMirrorSet *set);
/*
 * Switches a mirror to the table that has taken its source's name. Returns true if the source has
 * changed; the mirror then needs a new copy.
 */
extern bool bifang_single_follow_name(BifangMirrorSet *set);

#endif
