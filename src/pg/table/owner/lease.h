/*
 * pg/table/owner/lease.h: leases, which decide whether this server owns the database's external
 * resources, such as the files in a warehouse.
 *
 * README.md has the protocol.
 */
#ifndef BIFANG_PG_TABLE_OWNER_LEASE_H
#define BIFANG_PG_TABLE_OWNER_LEASE_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "log/ledger/owner_marker.h"
#include "lake/policy/lease.h"

struct BifangLakeTable;

/* ---- ownership tests (lease.c) ---- */

/*
 * Returns the lease name under which this server owns new external resources. A successor inherits
 * it, and a copy does not. It is stored with the resource, beside bifang_catalog_origin().
 */
extern const char *bifang_lease_name(void);
/*
 * True if this server holds the lease `name`, and so owns the resources stored under that name.
 * `place` is a warehouse, or a path in one. The answer comes from the warehouse, at the cost of one
 * request, whose error is raised.
 */
extern bool bifang_lease_is_held(const char *name, const char *place);
/*
 * Caches the confirmations of leases. While the context lives, a store that has confirmed a lease
 * is not asked again.
 */
extern void bifang_leases_remember(MemoryContext cxt);

/*
 * True if two servers have claimed a lease as the same node, so that none of the paths (char *) may
 * be deleted. The warehouses of the paths are asked.
 */
extern bool bifang_lease_is_contested(const List *paths);

/* The functions below make no request. A `place` of NULL stands for all warehouses. */

/*
 * True if this server has a lease of the warehouse in the given state. A lease that the worker has
 * not checked since a promotion or restore counts as waiting. If `place` is NULL, unreachable
 * warehouses are ignored.
 */
extern bool bifang_lease_has_state(const char *place, BfLeaseState state);
/*
 * True if this server took over the warehouse's lease from another server within
 * bifang.garbage_grace.
 */
extern bool bifang_lease_is_recent(const char *place);
/* Says why a lease of the warehouse, which this server holds, is in danger. NULL: none is. */
extern const char *bifang_lease_problem(const char *place);
/* Does the catalog have a lease of that warehouse, or of that name, in any state? */
extern bool bifang_lease_exists(const char *place);
extern bool bifang_lease_is_known(const char *name);
/* Begins a lease of the warehouse under this server's name, unless there is one or the warehouse is
 * embedded. */
extern void bifang_lease_begin(const char *warehouse);
/* Begins the leases that warehouses lack because their tables are older than release 0.6. Returns
 * the warehouses (char *) of all tables. */
extern List *bifang_leases_begin_missing(void);
/* Returns a directory name that is unique to the owner in an ownership marker. */
extern char *bifang_lease_id(const BfOwnerMarker *m);

/* True if the table writes into a copy's directory, and may need files from outside of it. */
extern bool bifang_table_reads_original(const struct BifangLakeTable *row);

/* ---- promoted servers and copies (../claim.c) ---- */

/* True if the worker is about to decide which server owns the warehouse at `place`. */
extern bool bifang_lease_is_undecided(const char *place);
/*
 * Waits until the worker has decided which server owns the warehouse. After a timeout, or in a
 * background worker, raises an error that names `what`.
 */
extern void bifang_lease_await_decision(const char *place, const char *what);

/* ---- the keeper (keeping.c) ---- */

/* Returns the time between two looks at a lease. */
extern int64 bifang_lease_interval_us(void);

/* ---- changes of the holder (succession.c) ---- */

typedef struct BifangLease BifangLease;

/* Returns the leases that the keeper must look at (keeping.h), palloc'd. */
extern List *bifang_leases_to_keep(void);

/*
 * Adds the lease in a table's ownership marker to `foreign`, the other owners' leases that must
 * expire before an adoption, and returns the list.
 */
extern List *bifang_lease_add_foreign(List *foreign, const BfOwnerMarker *m, Oid serverid,
									  const char *warehouse);
/*
 * Waits until the leases in `foreign` and the database's own have expired, and takes the database's
 * own. Raises if a lease is renewed. With `force` it does not wait. Returns the number of contests
 * that it has ended.
 */
extern int bifang_leases_adopt(const List *foreign, bool force);

/* ---- this node (node.c) ---- */

/*
 * Returns a text that distinguishes this data directory from any copy of it. The text lives as long
 * as the backend.
 */
extern const char *bifang_mark_identity(void);
/* Notes in the data directory that it has received WAL from a server, if that is so. */
extern void bifang_note_streaming(void);
/* Was this server a streaming standby in that timeline or a later one, and then promoted? */
extern bool bifang_has_streamed(uint32 timeline);

#endif
