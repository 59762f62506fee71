/*
 * pg/worker/scheduler.h: what the files of the scheduler share. All of it lives in
 * TopMemoryContext.
 */
#ifndef BIFANG_PG_WORKER_SCHEDULER_H
#define BIFANG_PG_WORKER_SCHEDULER_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/hsearch.h"

#include "pg/server/activity.h"
#include "pg/worker/task.h"

/* Each of these begins with what policy/pool.h knows of it. */

typedef struct BifangRosterServer
{
	BfPoolServer pool;
	BifangServerName is;
	int64 unreported_us;			   /* of its jobs */
	int64 figures[BIFANG_FIGURES_SET]; /* report.c */
} BifangRosterServer;

typedef struct BifangRosterTable
{
	BfPoolTable pool;
	BifangSubject subject;
	BifangSeen seen;
	BifangSetback setbacks[2]; /* of urgent jobs, and of background jobs */
	uint64 definition;
	uint32 changes;	 /* its counter (pg/server/changed.h) before the last look */
	uint32 renewals; /* how often something has called for a look at its metadata */
	bool is_listed;	 /* by the last list; otherwise it goes when its jobs have ended */
} BifangRosterTable;

typedef struct BifangRosterDatabase
{
	BfPoolDatabase pool;
	Oid oid;
	HTAB *tables;			/* BifangRosterTable by the table's number */
	List *servers;			/* BifangRosterServer * */
	BifangRosterTable *own; /* the jobs of the database */
	bool is_found;			/* in pg_database; otherwise it goes when its workers have left */
	int32 n_absent;			/* lists in a row that found no extension */
} BifangRosterDatabase;

/* What was known of a table when a task began. */
typedef struct BifangStamp
{
	uint32 changes;
	uint32 renewals;
} BifangStamp;

extern BfPool bifang_pool;

/* roster.c */

/* Brings the databases up to date with pg_database. With an oid, only that one counts. */
extern void bifang_roster_find_databases(Oid only);
/* Is it being dropped, renamed, moved or copied, which waits until nobody is connected to it? */
extern bool bifang_database_is_wanted(Oid database);
/* Has all databases closed and forgotten. */
extern void bifang_roster_give_up(void);
/* Makes a look due at each table that has changed; with `all`, at every table and its metadata. */
extern void bifang_roster_notice(bool all, int64 now);
extern BifangTask bifang_roster_task(const BfPoolJob *job, BifangStamp *stamp);
/* After bf_pool_ended(). */
extern void
bifang_roster_learn(const BfPoolJob *job, BifangStamp stamp, const BifangOutcome *o, int64 now);

/* report.c */

extern void bifang_report_activity(int64 now);

/* pool.c */

/* Takes the outcomes that have come, and carries out steps until there is none. Returns when the
 * next one is. */
extern int64 bifang_pool_work(int64 now);
/* Ends the workers of closed databases, or of all, whatever they are doing. */
extern void bifang_pool_terminate(bool all);
/* After a reload. Each worker leaves when its task is done, so that later tasks get new settings.
 */
extern void bifang_pool_renew(void);
/* Is there no worker, and could the last one not be started? */
extern bool bifang_pool_is_stuck(void);

#endif
