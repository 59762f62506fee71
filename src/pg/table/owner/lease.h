/*
 * pg/table/owner/lease.h: does this server own what the database has outside of itself?
 *
 * README.md has the protocol.
 */
#ifndef BIFANG_PG_TABLE_OWNER_LEASE_H
#define BIFANG_PG_TABLE_OWNER_LEASE_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "log/ledger/owner_marker.h"
#include "lake/policy/lease.h"

/* ---- the question (lease.c) ---- */

/* The name under which this server owns new things. A successor inherits it, and a copy does not.
 * It is stored with the thing, beside bifang_catalog_origin(). */
extern const char *bifang_lease_name(void);
/* Does this server own what was stored under that name? `place` is a warehouse, or a path in one.
 * The answer comes from the warehouse, at the cost of one request, whose error is raised. */
extern bool bifang_lease_is_held(const char *name, const char *place);
/* While the context lives, a store that has confirmed a lease is not asked again. */
extern void bifang_leases_remember(MemoryContext cxt);

/* The functions below make no request. A `place` of NULL stands for all warehouses. */

/* Has this server a lease of that warehouse in that state? One that the worker has not looked at
 * since a promotion or restore counts as waiting. Among all warehouses, one that cannot be reached
 * does not count. */
extern bool bifang_lease_has_state(const char *place, BfLeaseState state);
/* Did this server take a lease there from another one within bifang.garbage_grace? */
extern bool bifang_lease_is_recent(const char *place);
/* Does the catalog have a lease of that warehouse, or of that name, in any state? */
extern bool bifang_lease_exists(const char *place);
extern bool bifang_lease_is_known(const char *name);
/* Begins a lease of the warehouse under this server's name, unless there is one or the warehouse is
 * embedded. */
extern void bifang_lease_begin(const char *warehouse);
/* A name for a directory that only the marker's owner has. */
extern char *bifang_lease_id(const BfOwnerMarker *m);

/* ---- the time after a promotion (../claim.c) ---- */

/* Is the worker about to decide who owns the place? */
extern bool bifang_lease_is_undecided(const char *place);
/* Waits for that decision, or raises an error that names `what`. */
extern void bifang_lease_await_decision(const char *place, const char *what);

/* ---- changes of the holder (succession.c) ---- */

/* The time between two looks at a lease. */
extern int64 bifang_lease_interval_us(void);

typedef struct BifangLease BifangLease;

/* The leases that need looks, palloc'd. */
extern List *bifang_leases_to_keep(void);
/* Looks at one of them, and renews, awaits, takes or gives it up. A failure is recorded. */
extern void bifang_lease_keep(const BifangLease *lease);

/* Adds the lease that a table's marker names to a list for bifang_leases_adopt(). */
extern List *bifang_lease_add_foreign(List *foreign, const BfOwnerMarker *m, Oid serverid,
									  const char *warehouse);
/* Waits until these leases and the database's own have lapsed, and takes the latter. Raises if one
 * is renewed. With `force` it does not wait. */
extern void bifang_leases_adopt(const List *foreign, bool force);

/* ---- this node (node.c) ---- */

/* What tells this data directory from a copy of it; lives as long as the backend. */
extern const char *bifang_mark_identity(void);
/* Notes in the data directory that it has received WAL from a server, if that is so. */
extern void bifang_note_streaming(void);
/* Was this server a streaming standby in that timeline or a later one, and then promoted? */
extern bool bifang_has_streamed(uint32 timeline);

#endif
