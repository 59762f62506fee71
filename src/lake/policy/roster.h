/*
 * lake/policy/roster.h: the databases, servers and tables that the scheduler knows, and when they
 * are surveyed. A survey is a job of kind BF_JOB_LOOK, or "look".
 *
 *   a database --look--> its list --> a table --look--> its backlog --> jobs (pool.h)
 *
 * Sessions count their changes to each table, and to the list of each database. A database is
 * looked at when its counter has moved, and once in `list_interval`. A table is looked at when its
 * counter has moved, when the list shows another definition or pointer, and when the last look has
 * asked for it. The caller adds and removes databases.
 *
 * Sessions also count the bytes that they append to each table. When these bytes and the backlog of
 * the last look together reach the size of a flush, the table is looked at without a pause. The
 * count is only a hint: the look decides whether a flush is due.
 */
#ifndef BF_LAKE_POLICY_ROSTER_H
#define BF_LAKE_POLICY_ROSTER_H

#include "base/activity.h"
#include "base/bytes.h"
#include "lake/policy/task.h"

/* Totals over the tables of one server, set by bf_roster_count(). */
typedef struct BfRosterCounts
{
	int64_t tables;
	int64_t failing_tables;
	int64_t overdue_jobs;
	int64_t unpublished_since; /* time of the oldest unpublished change; 0 if none */
} BfRosterCounts;

/* The scheduler's record of a foreign server. Like BfRosterTable and BfRosterDatabase, it begins
 * with its struct of pool.h. */
typedef struct BfRosterServer
{
	BfPoolServer pool;
	struct BfRosterServer *next;
	BfServerName is;
	int64_t unreported_us; /* run time of the server's jobs since the last bf_roster_report() */
	BfRosterCounts counts;
} BfRosterServer;

/* What sessions have counted of a table. Both numbers wrap around, and may include other tables. */
typedef struct BfChangeCount
{
	uint32_t transactions;
	uint32_t bytes; /* appended to the log */
} BfChangeCount;

typedef struct BfRosterTable
{
	BfPoolTable pool;
	BfJobSubject subject;
	BfSurvey seen;
	/* The last conflict with a statement, for urgent and for background jobs. */
	BfJobSetback setbacks[2];
	uint64_t definition;
	BfChangeCount changes; /* the table's change counter before the last check for pending work */
	uint32_t renewals;	   /* number of requests to read the table's metadata again */
	/* The database's last list had the table; otherwise it is removed when its jobs end. */
	bool is_listed;
} BfRosterTable;

typedef struct BfRosterDatabase
{
	BfPoolDatabase pool;
	uint32_t oid;
	BfBuffer index; /* BfRosterTable *, by ascending table_id */
	BfRosterServer *servers;
	BfRosterTable *own; /* a pseudo-table for the jobs of the database itself */
	bool is_found;		/* set by the caller: the database still exists */
	/* Number of checks in a row that found the database without the extension. */
	int32_t n_absent;
} BfRosterDatabase;

/* The scheduler's state. The caller sets all but `pool.databases`. */
typedef struct BfRoster
{
	BfPool pool;
	const BfHost *host;
	/* Policy limits for a table whose own are not read yet, and for a database. */
	BfPolicyLimits defaults;
	int64_t list_interval;
} BfRoster;

/* A table's counters at the time when a task began. */
typedef struct BfRosterStamp
{
	BfChangeCount changes;
	uint32_t renewals;
} BfRosterStamp;

/* Returns the counter of a table's changes. Table id 0 stands for the database's list of tables. */
typedef BfChangeCount (*BfChangeCounter)(uint32_t database, int64_t table_id);

/*
 * Finds the scheduler's record of a database, or adds one and schedules the listing of its tables.
 */
extern BfStatus bf_roster_database(BfRoster *r, uint32_t oid, int64_t now, BfRosterDatabase **out,
								   BfError *err) BF_MUST_CHECK;
/* Removes and frees the scheduler's record of a database, which must have no worker. */
extern void bf_roster_forget(BfRoster *r, BfRosterDatabase *d);
/*
 * Schedules a check for pending work of each table that has changed. With `all`, every table is
 * checked and its metadata is read again.
 */
extern void bf_roster_notice(BfRoster *r, BfChangeCounter counter, bool all, int64_t now);
/* Schedules a check of the table at once, if its new rows may have made a flush due by its size. */
extern void bf_roster_notice_size(BfPoolTable *table, BfChangeCounter counter, int64_t now);
/* The same for all tables. */
extern void bf_roster_notice_sizes(BfRoster *r, BfChangeCounter counter, int64_t now);

/*
 * Builds the message that tells a worker to do the job. *stamp gets the table's current counters,
 * for bf_roster_apply_outcome().
 */
extern BfJobTask
bf_roster_task(const BfPoolJob *job, BfChangeCounter counter, BfRosterStamp *stamp);
/*
 * Updates the scheduler's tables and their backlogs from a task's outcome. Call it after
 * bf_pool_ended().
 */
extern BfStatus
bf_roster_apply_outcome(BfRoster *r, const BfPoolJob *job, BfRosterStamp stamp,
						const BfJobOutcome *o, int64_t now, BfError *err) BF_MUST_CHECK;

/*
 * Recomputes `counts` of each of the database's servers: tables, failing tables, overdue jobs and
 * the oldest unpublished change.
 */
extern void bf_roster_count(const BfRoster *r, BfRosterDatabase *d, int64_t now);
/* Publishes each server's statistics in the shared totals. */
extern void bf_roster_report(const BfRoster *r, BfActivities totals, int64_t now);

/* Clears `is_found` of all databases. */
extern void bf_roster_lose_databases(BfRoster *r);
/*
 * Tells the pool that the worker's job has ended. Returns true if the job's server did not answer,
 * and a pause before the next attempt begins.
 */
extern bool bf_roster_end_job(BfRoster *r, int32_t worker, const BfJobOutcome *o, int64_t now);

/* Returns a new entry for a database's list of tables, without a server or past jobs. */
extern BfListedTable bf_roster_listed_table(int64_t table_id, const char *ns, const char *name);

#endif
