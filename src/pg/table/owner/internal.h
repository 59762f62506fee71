/*
 * pg/table/owner/internal.h: a lease's row in the database, and its files in the warehouse.
 */
#ifndef BIFANG_PG_TABLE_OWNER_INTERNAL_H
#define BIFANG_PG_TABLE_OWNER_INTERNAL_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "storage/itemptr.h"

#include "pg/table/owner/keeping.h"
#include "pg/table/owner/lease.h"
#include "store/store.h"

/* ---- the table bifang.lease (lease_rows.c) ---- */

/* The error in the row of a contested lease. */
#define BIFANG_LEASE_CONTESTED "another server has run from a copy of this server's disk"

/* A row of bifang.lease. */
struct BifangLease
{
	ItemPointerData row;
	const char *origin; /* identifies the database; a copy of it in this cluster ignores the row */
	const char *warehouse;
	const char *name;
	const char *holder; /* the node that last held the lease and wrote the row */
	const char *node;	/* the node that wrote the row */
	int64 timeline;
	BfLeaseRecord known;
	TimestampTz since; /* when the lease entered its state */
	const char *error; /* error of the last check of the lease; NULL: none */
	int64 number;	   /* the transaction that inserted the row */
	Oid serverid;	   /* the server that has or had the warehouse; InvalidOid: it was dropped */
};

/*
 * Returns the latest lease rows of this database, ordered by warehouse and name. A row whose server
 * was dropped is left out, unless it is the last one of its name.
 */
extern List *bifang_lease_rows(void);
/* Did this node write the row, and in this timeline? */
extern bool bifang_lease_is_own_row(const BifangLease *l);
extern bool bifang_lease_is_noted_contested(const BifangLease *l);
/* Inserts or updates the lease's row, stamped with this node and its timeline. */
extern void bifang_lease_store(BifangLease *l);
/* Updates the lease's row without changing its node and timeline. */
extern void bifang_lease_update(const BifangLease *l);
extern void bifang_lease_delete(const BifangLease *l);
/*
 * Locks bifang.lease against other updaters until the transaction ends. Inserts are not blocked.
 * Without `wait`, returns false if the lock is busy.
 */
extern bool bifang_leases_lock(bool wait);

/* ---- a lease's files in the warehouse (lease_files.c) ---- */

typedef struct BifangLeaseFiles
{
	BfStore *store;
	const char *warehouse;
	const char *dir;
	/* The members below hold the state that bifang_lease_read_state last read from the warehouse.
	 */
	BfLeasePoll look;
	bool has_read_term; /* look.line and holder come from the file of look.term */
	char holder[BIFANG_NODE_BYTES];
	int64 run;		  /* start time of the postmaster that wrote the heartbeat */
	int64 former_run; /* start time of the previous postmaster that wrote it */
} BifangLeaseFiles;

/*
 * Locate a lease's files, from its row or from an ownership marker, without a request. The first
 * bifang_lease_read_state begins at the row's term, or for a marker at term 0.
 */
extern BifangLeaseFiles bifang_lease_files(const BifangLease *l);
extern BifangLeaseFiles
bifang_lease_files_of_marker(const BfOwnerMarker *m, Oid serverid, const char *warehouse);

/*
 * Test whether a later term (a holder's tenure of the lease) exists, read the latest term and its
 * heartbeat, and write the next heartbeat. All three raise the store's errors.
 */
extern bool bifang_lease_has_later_term(const BifangLeaseFiles *f);
extern void bifang_lease_read_state(BifangLeaseFiles *f);
extern void bifang_lease_renew(const BifangLeaseFiles *f);
/* Asks the holder of f->look.term for heartbeats, and returns a hash of the last such question. */
extern void bifang_lease_ask(const BifangLeaseFiles *f);
extern uint64 bifang_lease_read_question(const BifangLeaseFiles *f);
/* Mark the line that bifang_lease_read_state has found as contested, and test for that mark. */
extern void bifang_lease_contest(const BifangLeaseFiles *f);
extern bool bifang_lease_read_contest(const BifangLeaseFiles *f);
/* Raises if a local warehouse is missing. It may be a file system that is not mounted yet. */
extern void bifang_lease_check_warehouse(const BifangLeaseFiles *f);
/*
 * Takes the lease by creating the file of the term after f->look.term. Returns false if another
 * server was first.
 */
extern bool bifang_lease_create_term(BifangLeaseFiles *f, bool begins_line);

/* Is the lease contested, by its row or else by its files? Files that cannot be read say no. */
extern bool bifang_lease_is_found_contested(const BifangLease *l);

#endif
