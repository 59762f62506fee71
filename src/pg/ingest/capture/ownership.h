/*
 * pg/ingest/capture/ownership.h: may this server use the slot of a schema's set?
 *
 * The set's `holder` is "<origin> <name>". The origin is the database whose OIDs the set has. The
 * name is that of pg/table/owner/lease.h, so a slot on another server goes with the lease of the
 * mirrors' warehouse. A local set has an empty name, because no other server can reach its slot.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_OWNERSHIP_H
#define BIFANG_PG_INGEST_CAPTURE_OWNERSHIP_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* Makes this server the set's holder. The caller stores the set. */
extern void bifang_set_make_ours(BifangMirrorSet *set);
/* Gives the set a name that no server has. */
#define BIFANG_NO_HOLDER "none"
extern void bifang_set_disown(BifangMirrorSet *set);
/* Returns the name in the set's holder, or NULL if the set has another origin. */
extern const char *bifang_set_lease_name(const BifangMirrorSet *set, const char *origin);
/* Returns the warehouse of the set's mirrors, or NULL if a copy of the database has dropped one of
 * the set's servers. */
extern const char *bifang_set_warehouse(const BifangMirrorSet *set);
/* Does this server own the set now? For a remote source, the answer costs a request. */
extern bool bifang_set_is_ours(const BifangMirrorSet *set);
/* Is this server about to inherit the set, or to find that it is a copy? */
extern bool bifang_set_is_undecided(const BifangMirrorSet *set);
/* Lets a session wait for that, if the source is remote. */
extern void bifang_set_await_decision(const BifangMirrorSet *set);
/* Raises unless this server owns the set, once that is decided. */
extern void bifang_set_check_ours(const BifangMirrorSet *set);

#endif
