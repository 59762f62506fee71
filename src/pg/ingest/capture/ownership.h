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

/* Records this server as the owner of the set's replication slot. The caller stores the set. */
extern void bifang_set_make_ours(BifangMirrorSet *set);
/* The lease name that no server has. bifang_set_disown() stores it, so the set has no owner. */
#define BIFANG_NO_HOLDER "none"
extern void bifang_set_disown(BifangMirrorSet *set);
/* Returns the lease name in set->holder, or NULL if the set is not of the database `origin`. */
extern const char *bifang_set_lease_name(const BifangMirrorSet *set, const char *origin);
/* Returns the warehouse of the set's mirrors, or NULL if a copy of the database has dropped one of
 * the set's servers. */
extern const char *bifang_set_warehouse(const BifangMirrorSet *set);
/* True if this server owns the set. For a remote source, checking the lease costs a request. */
extern bool bifang_set_is_ours(const BifangMirrorSet *set);
/* True while it is open whether this server inherits the warehouse's lease or is only a copy. */
extern bool bifang_set_is_undecided(const BifangMirrorSet *set);
/* Waits until it is known whether this server owns the set. Returns at once for a local source. */
extern void bifang_set_await_decision(const BifangMirrorSet *set);
/* Raises unless this server owns the set. It first waits if the ownership is still undecided. */
extern void bifang_set_check_ours(const BifangMirrorSet *set);

#endif
