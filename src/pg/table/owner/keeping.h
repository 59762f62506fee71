/*
 * pg/table/owner/keeping.h: what the two processes that keep leases do, and what they exchange.
 *
 * The keeper looks at the leases of all databases, and is connected to none. The visitor enters one
 * database, records the keeper's verdicts there, and hands the leases over as they are then.
 * pg/worker/keeper.c and pg/worker/visitor.c run them.
 */
#ifndef BIFANG_PG_TABLE_OWNER_KEEPING_H
#define BIFANG_PG_TABLE_OWNER_KEEPING_H

#include "postgres.h"

#include "port/atomics.h"

#include "base/bytes.h"
#include "pg/table/owner/lease.h"

#define BIFANG_NODE_BYTES 64
#define BIFANG_LEASE_ERROR_BYTES 1024

/* Identifies a lease, and the state of its row. */
typedef struct BifangLeaseVersion
{
	char id[65]; /* a hash of the lease's directory */
	char state;
	BfLeaseOrigin origin;
	int64 term;
} BifangLeaseVersion;

static inline bool
bifang_lease_same_version(const BifangLeaseVersion *a, const BifangLeaseVersion *b)
{
	return strcmp(a->id, b->id) == 0 && a->state == b->state && a->origin == b->origin &&
		   a->term == b->term;
}

typedef enum BifangLeaseTrouble
{
	BIFANG_LEASE_FINE,
	BIFANG_LEASE_FAILS,
	BIFANG_LEASE_IS_CONTESTED
} BifangLeaseTrouble;

/* A lease's row, for the keeper. The warehouse, the directory and the packed store follow it. */
typedef struct BifangHandedLease
{
	BifangLeaseVersion version;
	BfLeaseRecord known;
	BifangLeaseTrouble trouble;
	char holder[BIFANG_NODE_BYTES];
	bool beats_unasked;
	bool has_store;
} BifangHandedLease;

/* What the keeper has found. It counts only while the row has that version. */
typedef struct BifangLeaseVerdict
{
	BifangLeaseVersion version;
	BfLeaseRecord known;
	int64 line;
	bool takes; /* the term after known.term */
	bool lacks_warehouse;
	BifangLeaseTrouble trouble;
	char error[BIFANG_LEASE_ERROR_BYTES];
} BifangLeaseVerdict;

/* ---- in the database (succession.c) ---- */

/* Takes terms, and records states and errors. Does nothing while bifang.adopt() changes a lease. */
extern void bifang_leases_settle(const BifangLeaseVerdict *verdicts, int n);
/* Returns a BifangHandedLease with its texts, which contain credentials. They are never freed. */
extern BfView bifang_lease_hand_over(const BifangLease *l);

/* ---- in the keeper (keeping.c) ---- */

typedef struct BifangKeptLease BifangKeptLease;

/*
 * Returns a lease for the bytes of bifang_lease_hand_over. If one of the leases in `former` has the
 * same version, the new lease goes on from there. All times are the keeper's own, in microseconds.
 */
extern BifangKeptLease *bifang_kept_lease_new(BfView handed, const List *former, int64 now);
extern void bifang_kept_lease_free(BifangKeptLease *k);
/* Returns the time of the next look. */
extern int64 bifang_kept_lease_due(const BifangKeptLease *k);
/* True if a look may take long, because the lease's store has not answered lately. */
extern bool bifang_kept_lease_is_slow(const BifangKeptLease *k);
/* In a transaction: looks at the lease, and answers or asks. `clock` returns the keeper's time. */
extern void bifang_kept_lease_look(BifangKeptLease *k, int64 (*clock)(void));
/* True, once after each look, if the lease's row lacks something that the keeper has found. */
extern bool bifang_kept_lease_take_news(BifangKeptLease *k, int64 now);
extern const BifangLeaseVerdict *bifang_kept_lease_verdict(const BifangKeptLease *k);

/* ---- shared memory (keeping.c) ---- */

typedef struct BifangKeeperShared
{
	pg_atomic_uint32 decisions;		/* counts the visits that have changed a lease's state */
	pg_atomic_uint32 keeper;		/* its process id, or 0 */
	pg_atomic_uint32 visitor;		/* its process id, or 0 */
	pg_atomic_uint32 is_visiting;	/* the visitor is in a database */
	pg_atomic_uint32 needs_visitor; /* it is to keep its worker slot */
	pg_atomic_uint32 visit;			/* the segment of a visit that is to begin, or 0 */
	pg_atomic_uint32 worked_at;		/* when both processes last did their work, in Unix time */
} BifangKeeperShared;

extern BifangKeeperShared *bifang_keeper_shared(void);
/* False if the keeper or its visitor has not run for some time. */
extern bool bifang_keeper_works(void);
/* True if the visitor has a worker slot, and pg_stat_activity does not show it. */
extern bool bifang_keeper_has_idle_visitor(void);

#endif
