/*
 * lake/policy/lease.h: decides a server's next step after it has polled a warehouse's lease.
 *
 * pg/table/owner/README.md has the protocol. Nothing here reads a clock.
 */
#ifndef BF_LAKE_POLICY_LEASE_H
#define BF_LAKE_POLICY_LEASE_H

#include <stdbool.h>
#include <stdint.h>

/* A lease has lapsed when this many polls in a row have found its heartbeat unchanged. */
#define BF_LEASE_SILENT_LOOKS 4
/*
 * A promoted standby stops waiting for the lease after this many further heartbeats, which show
 * that the owner is alive. A holder answers each question with as many heartbeats.
 */
#define BF_LEASE_LIVING_BEATS 6

/* This server's relation to a lease. The letters are stored in bifang.lease. */
typedef enum BfLeaseState
{
	BF_LEASE_HELD = 'h',
	BF_LEASE_WAITING = 'w', /* a promoted standby watches the owner's heartbeat */
	BF_LEASE_COPY = 'c',	/* this server is a copy, and must not take over from the owner */
	BF_LEASE_LOST = 'l'		/* another server has taken the lease from this one */
} BfLeaseState;

/* A server's knowledge of a lease. */
typedef struct BfLeaseRecord
{
	char state; /* a BfLeaseState */
	int64_t term;
	int64_t first_beat;	  /* the heartbeat when the wait began */
	int64_t last_beat;	  /* the heartbeat at the last poll */
	int32_t silent_looks; /* polls in a row without a new heartbeat; -1 after a failed poll */
} BfLeaseRecord;

/* The state of the lease that one poll found in the warehouse. */
typedef struct BfLeasePoll
{
	int64_t term; /* the latest term of the lease */
	int64_t line; /* the last term that bifang.adopt() took */
	int64_t beat;
	bool is_own;   /* the last term is this node's */
	bool has_twin; /* another server has replaced a heartbeat that this one wrote */
} BfLeasePoll;

/* How the server obtained its lease record. */
typedef enum BfLeaseOrigin
{
	BF_LEASE_OWN,	   /* the server wrote the row itself, in this timeline */
	BF_LEASE_STREAMED, /* the server was a streaming standby */
	BF_LEASE_RESTORED  /* the server is a backup or a clone */
} BfLeaseOrigin;

typedef enum BfLeaseAction
{
	BF_LEASE_RENEW,	  /* write a new heartbeat; the lease record is unchanged */
	BF_LEASE_ASK,	  /* ask the holder for heartbeats */
	BF_LEASE_WAIT,	  /* the holder has not answered yet */
	BF_LEASE_GIVE_UP, /* another server has the lease for good */
	BF_LEASE_TAKE	  /* take the lease by creating the next term */
} BfLeaseAction;

/* Has the server given the lease up, so that it needs no more polls? */
static inline bool
bf_lease_is_given_up(const BfLeaseRecord *lease)
{
	return lease->state == BF_LEASE_COPY || lease->state == BF_LEASE_LOST;
}

/* Does the poll prove that another server runs as this very node? Call it before bf_lease_step. */
extern bool
bf_lease_meets_twin(const BfLeaseRecord *lease, BfLeaseOrigin origin, const BfLeasePoll *look);
/* Updates the lease record from a poll, and returns the action that the server must take. */
extern BfLeaseAction
bf_lease_step(BfLeaseRecord *lease, BfLeaseOrigin origin, const BfLeasePoll *look);

#endif
