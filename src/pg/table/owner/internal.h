/*
 * pg/table/owner/internal.h: a lease's row in the database, and its files in the warehouse.
 */
#ifndef BIFANG_PG_TABLE_OWNER_INTERNAL_H
#define BIFANG_PG_TABLE_OWNER_INTERNAL_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "storage/itemptr.h"

#include "pg/table/owner/lease.h"
#include "store/store.h"

/* ---- lease_rows.c ---- */

/* A row of bifang.lease. */
struct BifangLease
{
	ItemPointerData row;
	const char *origin; /* the database; a copy of it in this cluster passes over the row */
	const char *warehouse;
	const char *name;
	const char *holder; /* the node that last held the lease and wrote the row */
	const char *node;	/* the node that wrote the row */
	int64 timeline;
	BfLeaseRecord known;
	TimestampTz since; /* of the state */
	const char *error; /* of the last look; NULL: none */
	int64 number;	   /* the transaction that inserted the row */
	Oid serverid;	   /* the server that has or had the warehouse; InvalidOid: it was dropped */
};

/* The latest rows of this database, ordered by warehouse and name. A row whose server was dropped
 * is left out, unless it is the last one of its name. */
extern List *bifang_lease_rows(void);
/* Did this node write the row, and in this timeline? */
extern bool bifang_lease_is_own_row(const BifangLease *l);
/* Inserts or updates the row as this node's. */
extern void bifang_lease_store(BifangLease *l);
/* Updates the row, which stays that of the node that wrote it. */
extern void bifang_lease_update(const BifangLease *l);
extern void bifang_lease_delete(const BifangLease *l);
/* Takes the lock for updates until the transaction ends. It does not keep out new rows. */
extern bool bifang_leases_lock(bool wait);

/* ---- lease_files.c ---- */

#define BIFANG_NODE_BYTES 64

typedef struct BifangLeaseFiles
{
	BfStore *store;
	const char *warehouse;
	const char *dir;
	/* The rest is the result of the last look. */
	BfLeaseLook look;
	char holder[BIFANG_NODE_BYTES];
	int64 run;		  /* the postmaster that wrote the beat, by its start */
	int64 former_run; /* the one before */
} BifangLeaseFiles;

/* Neither makes a request. The first look begins with the row's term, or with term 0. */
extern BifangLeaseFiles bifang_lease_files(const BifangLease *l);
extern BifangLeaseFiles
bifang_lease_files_of_marker(const BfOwnerMarker *m, Oid serverid, const char *warehouse);

/* These raise the store's errors. */
extern bool bifang_lease_has_later_term(const BifangLeaseFiles *f);
extern void bifang_lease_look(BifangLeaseFiles *f);
extern void bifang_lease_renew(const BifangLeaseFiles *f);
/* Creates the term after the look's. Returns false if another server was first. */
extern bool bifang_lease_create_term(BifangLeaseFiles *f, bool begins_line);

#endif
