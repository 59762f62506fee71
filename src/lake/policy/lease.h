/*
 * lake/policy/lease.h: what a server does after one look at a warehouse's lease.
 *
 * pg/table/owner/README.md has the protocol. Nothing here reads a clock.
 */
#ifndef BF_LAKE_POLICY_LEASE_H
#define BF_LAKE_POLICY_LEASE_H

#include <stdbool.h>
#include <stdint.h>

/* A lease has lapsed when so many looks in a row have found the beat of the look before. */
#define BF_LEASE_SILENT_LOOKS 4
/* The owner lives if it has renewed its beat so often since a standby's promotion. */
#define BF_LEASE_LIVING_BEATS 6

/* The letters are stored in bifang.lease. */
typedef enum BfLeaseState
{
	BF_LEASE_HELD = 'h',
	BF_LEASE_WAITING = 'w', /* a promoted standby watches the owner's beat */
	BF_LEASE_COPY = 'c',	/* this server is no successor of the owner */
	BF_LEASE_LOST = 'l'		/* another server has taken the lease from this one */
} BfLeaseState;

/* A server's knowledge of a lease. */
typedef struct BfLeaseRecord
{
	char state; /* a BfLeaseState */
	int64_t term;
	int64_t first_beat;	  /* the beat when the wait began */
	int64_t last_beat;	  /* the beat at the last look */
	int32_t silent_looks; /* -1 after a look that failed */
} BfLeaseRecord;

/* What one look has found in the warehouse. */
typedef struct BfLeaseLook
{
	int64_t term; /* the last one */
	int64_t line; /* the last term that was adopted */
	int64_t beat;
	bool is_own;   /* the last term is this node's */
	bool has_twin; /* another server has replaced a beat that this one wrote */
} BfLeaseLook;

/* How the server came by its knowledge. */
typedef enum BfLeaseOrigin
{
	BF_LEASE_OWN,	   /* it wrote the row itself, in this timeline */
	BF_LEASE_STREAMED, /* it was a streaming standby */
	BF_LEASE_RESTORED  /* it is a backup or a clone */
} BfLeaseOrigin;

typedef enum BfLeaseAction
{
	BF_LEASE_RENEW,	 /* replace the beat; the knowledge is unchanged */
	BF_LEASE_RECORD, /* store the changed knowledge */
	BF_LEASE_TAKE	 /* create the term after the look's */
} BfLeaseAction;

/* Has the server given the lease up, so that it needs no more looks? */
static inline bool
bf_lease_is_given_up(const BfLeaseRecord *lease)
{
	return lease->state == BF_LEASE_COPY || lease->state == BF_LEASE_LOST;
}

/* Brings the knowledge up to date, and returns what the server has to do. */
extern BfLeaseAction
bf_lease_step(BfLeaseRecord *lease, BfLeaseOrigin origin, const BfLeaseLook *look);

#endif
