/*
 * lake/policy/policy.h: what is to be done next for tables, and when.
 *
 * Pure functions of what tables have, what is asked of them and the time: who calls them reads
 * clock and catalog, does the job, looks again. Times are microseconds of whatever clock the caller
 * has, BF_TIME_NEVER is beyond all of them.
 *
 *   look      what the table has is found out anew; of the database: which tables it has
 *   deliver   an outside catalog is told of commits
 *   ingest    records of topics that feed the table become its rows
 *   settle    rows of small transactions, kept apart, go to their ledger's files
 *   roll      open ledgers are closed
 *   flush     rows get names in the lake and become Parquet, which other engines read
 *   commit    rows get names in the lake
 *   offload   closed ledgers are copied to the lake
 *   optimize  rows that the lake names in the log become Parquet
 *   retention rows that are older than the table keeps them are deleted (retention.h)
 *   compact   small files and files with deletes are written again (compact.h)
 *   expire    snapshots that are older than the table keeps them go, and ledgers that they needed
 *   analyze   the planner's statistics are made anew
 *   verify    a mirror is compared with its source
 *   sweep     files that nothing names any more are removed
 *   garbage   the same for what belongs to no table; of the whole database
 *
 * A job is due at a time:
 *
 *   at once         what there is of it has reached a size: since then
 *   since + age     the oldest of it gets too old, whether more comes or not
 *   never           there is nothing
 *
 * but not before its last run is a pause ago, which doubles with each run that failed or changed
 * nothing. Only a flush that is due by its size needs no pause, if the last one has done its work.
 * What is dated later than now was written before the clock was set back, and is due now.
 * A table's jobs are tried in the order above, so that what one makes the next one finds.
 *
 * Background jobs may take long, and no row waits for them. The others are urgent. pool.h chooses
 * among the jobs of several tables.
 */
#ifndef BF_LAKE_POLICY_POLICY_H
#define BF_LAKE_POLICY_POLICY_H

#include "base/status.h"

#define BF_TIME_NEVER INT64_MAX

typedef enum BfJobKind
{
	BF_JOB_LOOK,
	BF_JOB_DELIVER,
	BF_JOB_INGEST,
	BF_JOB_SETTLE,
	BF_JOB_ROLL,
	BF_JOB_FLUSH,
	BF_JOB_COMMIT,
	BF_JOB_OFFLOAD,
	BF_JOB_OPTIMIZE,
	BF_JOB_RETENTION,
	BF_JOB_COMPACT,
	BF_JOB_EXPIRE,
	BF_JOB_ANALYZE,
	BF_JOB_VERIFY,
	BF_JOB_SWEEP,
	BF_JOB_GARBAGE,
	BF_JOB_COUNT,
	BF_JOB_NONE = BF_JOB_COUNT
} BfJobKind;

typedef uint32_t BfJobSet;
#define BF_JOB_BIT(job) ((BfJobSet) 1 << (job))

/* "settle" and so on. */
extern const char *bf_job_name(BfJobKind job);
/* BF_JOB_NONE: no job is called so. */
extern BfJobKind bf_job_find(const char *name);
/* Is it one of the database rather than of a table? */
extern bool bf_job_is_database(BfJobKind job);
extern bool bf_job_is_background(BfJobKind job);
extern BfJobSet bf_jobs_in_background(void);
/* Does it turn to the table's store or catalog? */
extern bool bf_job_asks_server(BfJobKind job);
/* Is its last run kept in the database? */
extern bool bf_job_is_recorded(BfJobKind job);

/* Rows that wait for the same thing. */
typedef struct BfBacklogPart
{
	int64_t rows;
	int64_t bytes;
	int64_t since; /* when the oldest came; BF_TIME_NEVER when there are none */
} BfBacklogPart;

/* A job that has been due for so many pauses is overdue. */
#define BF_OVERDUE_PAUSES 3

/* Each scan reads the deletes that the lake lacks, so that many are committed however young. */
#define BF_DELETED_ROWS_MAX 2000

/* Others may flush far more often than the worker, which flushes 30 times between two compactions.
 * So many flushes end that pause. */
#define BF_MANY_FLUSHES 64

/* What a table has, as of one moment. */
typedef struct BfBacklog
{
	BfBacklogPart tail;			/* acknowledged, not in files yet */
	BfBacklogPart open;			/* in open ledgers; since: the oldest of these began */
	BfBacklogPart closed;		/* in closed ledgers; since: the first of these was closed */
	BfBacklogPart uncommitted;	/* acknowledged, not named by the lake */
	BfBacklogPart deleted;		/* in PostgreSQL alone; need not be counted beyond the most */
	BfBacklogPart log;			/* named by the lake, no Parquet yet; since: their commit */
	BfBacklogPart unpublished;	/* acknowledged, no Parquet yet: the sum of uncommitted and log */
	BfBacklogPart files;		/* due to be written again, as rows; since: main's last commit */
	BfBacklogPart history;		/* snapshots, as rows; since: the first might expire */
	int64_t many_flushes_since; /* the first of the last BF_MANY_FLUSHES; 0 = there are fewer */
	int64_t retention_at;
	int64_t analyze_at;
	int64_t verify_at;
	int64_t sweep_at;
	int64_t fullest_bytes; /* of one open ledger */
	int64_t fullest_rows;
	int64_t open_ledgers;
	int64_t closed_ledgers;
	int64_t closed_uncommitted; /* of these, with rows that are not named by the lake */
	/* Brokers are not asked what they have: the job does that. */
	int32_t feeds;
	int32_t feeds_behind; /* never ingested, or not all that there was */
	int64_t look_at;	  /* all this may be out of date by then */
	int64_t deliver_at;	  /* since when an outside catalog lacks something */
} BfBacklog;

/* The ages that decide how soon other engines see a row, as the user has set them; below 0: not
 * set. */
typedef struct BfFreshness
{
	int64_t freshness; /* is always set */
	int64_t commit_age;
	int64_t optimize_age;
} BfFreshness;

/* A job's past. */
typedef struct BfJobPast
{
	int64_t started;  /* its last run; BF_TIME_NEVER: there was none */
	int32_t failures; /* runs that failed, since one that did not */
	int32_t idle;	  /* runs that changed nothing of what makes it due */
	bool unanswered;  /* the last one failed because a server did not answer */
	bool succeeded;	  /* the last one is known to have neither failed nor given way */
} BfJobPast;

/* How far the lake may be behind; 0 = as far as it likes. */
typedef struct BfLagLimits
{
	int64_t rows;
	int64_t bytes;
	int64_t age;
} BfLagLimits;

typedef enum BfLagOver
{
	BF_LAG_WITHIN,
	BF_LAG_ROWS,
	BF_LAG_BYTES,
	BF_LAG_AGE
} BfLagOver;

/* What is asked of a table; ages in microseconds. */
typedef struct BfPolicyLimits
{
	int64_t ingest_age;
	int64_t settle_age;
	int64_t settle_bytes;
	int64_t roll_age;
	int64_t roll_bytes;
	int64_t roll_rows;
	int64_t flush_age;	 /* 0: no age makes a flush due */
	int64_t flush_bytes; /* of unpublished rows, whatever the ages are */
	int64_t commit_age;
	int64_t optimize_age;
	int64_t compact_bytes; /* of files that are due, which then wait for no further flushes */
	int64_t expire_age;
	int64_t garbage_interval;
	BfLagLimits lag; /* rows are committed when half of it is reached */
	int64_t pause;	 /* between runs of one job */
} BfPolicyLimits;

typedef struct BfPolicyTable
{
	bool database; /* stands for jobs of the database */
	bool absent;   /* of a database: it is not known to have the extension, and is only looked at */
	BfBacklog backlog;
	BfPolicyLimits limits;
	BfJobPast past[BF_JOB_COUNT];
} BfPolicyTable;

typedef struct BfChoice
{
	BfJobKind job; /* BF_JOB_NONE: nothing is due yet */
	int64_t due;   /* since when the job is; without one, when the first will be */
} BfChoice;

/* Sets the ages of flush, commit and optimize. An age that is set wins over the freshness. */
extern void bf_policy_set_freshness(BfPolicyLimits *l, const BfFreshness *f);

extern void bf_backlog_clear(BfBacklog *b);
/* Clears what changes while the table's metadata stays the same. */
extern void bf_backlog_clear_rows(BfBacklog *b);
/* Adds rows that came at `since` or later. */
extern void bf_backlog_add(BfBacklogPart *p, int64_t rows, int64_t bytes, int64_t since);

/* How long a job waits after a run: `pause`, doubled for each of `runs` that were in vain, an hour
 * at most, or the pause if that is longer. */
extern int64_t bf_policy_wait(int64_t pause, int32_t runs);
/* When a job may run again. A server's outage is looked into at least once a minute. */
extern int64_t bf_policy_retry_time(const BfJobPast *past, int64_t pause);
/* Is a flush due by its size, once the table has `more_bytes` of rows beyond its backlog? */
extern bool bf_policy_is_full(const BfPolicyTable *t, int64_t more_bytes);
/* When the job may run, BF_TIME_NEVER if it need not. */
extern int64_t bf_policy_due(const BfPolicyTable *t, BfJobKind job, int64_t now);
/* Does the table still need a job whose last run failed? Another job, an operator or a changed
 * option may have removed the need, and the failure with it. Pauses do not count. */
extern bool bf_policy_needs(const BfPolicyTable *t, BfJobKind job, int64_t now);
/* What is to be done for the table. */
extern BfChoice bf_policy_next(const BfPolicyTable *t, int64_t now);
/* The same among some of its jobs. */
extern BfChoice bf_policy_next_of(const BfPolicyTable *t, BfJobSet jobs, int64_t now);

/* Have rows or deletes waited for other engines three pauses longer than the limits allow? */
extern bool bf_policy_is_overdue(const BfBacklog *b, const BfPolicyLimits *l, int64_t now);
/* Which limit the rows that the lake lacks are beyond. */
extern BfLagOver bf_lag_over(const BfBacklogPart *uncommitted, const BfLagLimits *l, int64_t now);
/* "rows", "size" or "age"; NULL within the limits. */
extern const char *bf_lag_limit_name(BfLagOver over);

/* Has a run of the job changed nothing of what makes it due? */
extern bool bf_policy_ran_in_vain(BfJobKind job, const BfBacklog *before, const BfBacklog *after);

#endif
