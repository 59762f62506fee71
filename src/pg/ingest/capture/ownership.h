/*
 * pg/ingest/capture/ownership.h: decides whether this server may use the replication slot of a
 * mirrored schema.
 *
 * The set's `holder` is "<origin> <name>". The origin is the database whose OIDs the set has. The
 * name is that of pg/table/owner/lease.h, so a slot on another server goes with the lease of the
 * mirrors' warehouse. A local set has an empty name, because no other server can reach its slot.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_OWNERSHIP_H
#define BIFANG_PG_INGEST_CAPTURE_OWNERSHIP_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* Records this server as the owner of the mirrors' replication slot. The caller stores `set`. */
extern void bifang_set_make_ours(BifangMirrorSet *set);
/* The server name that is stored for a mirror set that no server owns. */
#define BIFANG_NO_HOLDER "none"
extern void bifang_set_disown(BifangMirrorSet *set);
/*
 * Returns the name under which the owner of the mirrors' slot holds the warehouse's lease. Returns
 * "" for a local source, and NULL if the mirrors do not belong to the database `origin`.
 */
extern const char *bifang_set_lease_name(const BifangMirrorSet *set, const char *origin);
/* Returns the warehouse of the set's mirrors, or NULL if a copy of the database has dropped one of
 * the set's servers. */
extern const char *bifang_set_warehouse(const BifangMirrorSet *set);
/*
 * True if this server owns the mirrors' replication slot. For a remote source, checking the lease
 * costs a request.
 */
extern bool bifang_set_is_ours(const BifangMirrorSet *set);
/* True while it is unknown whether this server inherits the warehouse's lease or is only a copy. */
extern bool bifang_set_is_undecided(const BifangMirrorSet *set);
/*
 * Waits until it is known whether this server owns the mirrors' replication slot. Returns at once
 * for a local source.
 */
extern void bifang_set_await_decision(const BifangMirrorSet *set);
/* Raises unless this server owns the mirrors' slot. It first waits if that is still undecided. */
extern void bifang_set_check_ours(const BifangMirrorSet *set);

#endif
