/*
 * base/activity.h: the totals of each foreign server of a cluster, in memory that processes share.
 *
 * No lock is taken, because totals are added when a transaction aborts, too. Two processes that
 * make the same server's totals at once try the same free slot first, and so agree.
 */
#ifndef BF_BASE_ACTIVITY_H
#define BF_BASE_ACTIVITY_H

#include <stdatomic.h>
#include <stdint.h>

#define BF_ACTIVITY_NAME_BYTES 64

/* The statistics of a foreign server, in the order of the columns of bifang.activity_rows(). */
typedef enum BfFigure
{
	/* The scheduler sets these figures each time it wakes up. */
	BF_FIGURE_TABLES,
	BF_FIGURE_FAILING_TABLES,
	BF_FIGURE_RUNNING_JOBS,
	BF_FIGURE_OVERDUE_JOBS,
	BF_FIGURE_UNPUBLISHED_SINCE, /* time of the oldest unpublished change; 0 if none */
	BF_FIGURE_OUTAGE_SINCE,		 /* start of the current outage; 0 if none */
	/* The remaining figures are cumulative counters. */
	BF_FIGURE_BUSY_US,
	BF_FIGURE_WRITER_WAIT_US,
	BF_FIGURE_REQUESTS,
	BF_FIGURE_RETRIES,
	BF_FIGURE_ERRORS,
	BF_FIGURE_BYTES_SENT,
	BF_FIGURE_BYTES_FETCHED,
	BF_FIGURE_BYTES_CACHED,
	BF_FIGURE_COUNT
} BfFigure;

typedef struct BfActivity
{
	_Atomic uint64_t key;			   /* the OIDs of database and server; 0 for a free slot */
	char name[BF_ACTIVITY_NAME_BYTES]; /* name of the server, in its database's encoding */
	_Atomic int64_t figures[BF_FIGURE_COUNT];
} BfActivity;

/* The array of all slots for servers' totals, including free slots. The slots start zeroed. */
typedef struct BfActivities
{
	BfActivity *all; /* the slots; borrowed */
	int n;
} BfActivities;

/* Returns a foreign server's shared statistics, or NULL if it has none. */
extern BfActivity *bf_activity_find(BfActivities t, uint32_t database, uint32_t server);
/*
 * Returns a foreign server's shared statistics, creating them if needed, and updates their name. If
 * no slot is free, the result is a stand-in that nobody reads.
 */
extern BfActivity *
bf_activity_of(BfActivities t, uint32_t database, uint32_t server, const char *name);
/* Returns the OID of the slot's database, or 0 for a free slot. */
extern uint32_t bf_activity_database(const BfActivity *a);

extern void bf_activity_forget(BfActivity *a);
/* Frees the statistics slots of all foreign servers of a database. */
extern void bf_activity_forget_database(BfActivities t, uint32_t database);

#endif
