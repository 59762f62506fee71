/*
 * lake/policy/task.h: the messages between the scheduler and a worker.
 *
 * None of these structs has a pointer, so they pass through shared memory as they are.
 */
#ifndef BF_LAKE_POLICY_TASK_H
#define BF_LAKE_POLICY_TASK_H

#include "lake/policy/pool.h"

#define BF_NAME_BYTES 64

#define BF_DIGEST_LEDGERS 32

/* A summary of one version of a table's metadata, sufficient to compute its backlog. */
typedef struct BfLakeDigest
{
	uint64_t pointer; /* a hash of the metadata's location */
	/*
	 * True if the summary is complete. If the ledgers' committed ranges did not fit, the metadata
	 * must be read.
	 */
	bool is_whole;
	int64_t parquet_below; /* ledgers below this id are entirely in Parquet */
	BfBacklogPart waiting; /* rows of logical files; since: when the oldest was acknowledged */
	int32_t n_ledgers;
	struct
	{
		int64_t id;
		int64_t last; /* the ledger's last entry that is committed to the lake */
	} ledgers[BF_DIGEST_LEDGERS];
} BfLakeDigest;

/* Tells a table's next job about a job that yielded to user statements. All zeros if none
 * yielded. */
typedef struct BfJobSetback
{
	uint64_t statement;	 /* the statement that was in the way; 0: no single one */
	int64_t patience_ms; /* how long the next job waits for running statements */
} BfJobSetback;

typedef struct BfServerName
{
	uint32_t oid; /* the foreign server's OID; 0: none */
	char name[BF_NAME_BYTES];
} BfServerName;

/* A lake table that is maintained, through one of its foreign tables. */
typedef struct BfJobSubject
{
	int64_t table_id; /* the lake table's id; 0 for the database itself */
	/* The foreign table's OID; 0 if only commits remain to be sent to an outside catalog. */
	uint32_t relid;
	char name[2 * BF_NAME_BYTES]; /* the table's name, for messages */
	BfServerName server;
	bool outside; /* the table is in an outside catalog */
} BfJobSubject;

/*
 * The result of the last check (survey) of a table for pending maintenance. The next check starts
 * from it.
 */
typedef struct BfSurvey
{
	BfBacklog backlog;
	BfPolicyLimits limits;
	BfLakeDigest digest;
	BfServerName source; /* the server of a topic that feeds the table */
	/* Time from which the table's metadata is read again even if it is unchanged. */
	int64_t whole_at;
	int64_t followed_at; /* when the table's outside catalog was last polled */
	/* Number of polls in a row that found nothing new in the outside catalog. */
	int32_t follows_in_vain;
	bool lags; /* the lake lags by more than the allowed limit */
} BfSurvey;

typedef struct BfJobTask
{
	BfJobSubject subject;
	BfJobKind job;
	BfJobPast past;
	BfJobSetback setback;
	BfSurvey seen;
} BfJobTask;

/* A table in the list of a database. */
typedef struct BfListedTable
{
	BfJobSubject subject;
	uint64_t definition; /* a hash of the table's maintenance settings that DDL can change */
	uint64_t pointer;	 /* a hash of the metadata's location */
	/*
	 * When the table's commits are due to be sent to its outside catalog; BF_TIME_NEVER if none are
	 * pending.
	 */
	int64_t undelivered_at;
	BfJobPast past[BF_JOB_COUNT];
} BfListedTable;

typedef struct BfJobOutcome
{
	BfJobEnd end;
	bool unanswered;   /* the job is done, but a server did not answer the check for further work */
	bool looked;	   /* the table was checked for pending work, so `seen` is new */
	bool gone;		   /* the foreign table is gone, unmaintained, or bound to another lake table */
	int32_t idle;	   /* number of runs of the job without progress, for BfJobPast.idle */
	BfJobSet needless; /* jobs that had failed, and that the table does not need any more */
	BfJobSetback setback;
	BfSurvey seen;
	/*
	 * Number of tables in `listed`, after a job that lists a database's tables. The database itself
	 * is in the list, which is empty if there is no extension to work for.
	 */
	int32_t n_listed;
	BfListedTable listed[];
} BfJobOutcome;

/* Returns when the table's outside catalog is next asked for other engines' commits. */
extern int64_t bf_survey_next_follow(const BfSurvey *s);
/* Records a poll of the table's outside catalog. */
extern void bf_survey_followed(BfSurvey *s, bool had_news, int64_t now);
/*
 * Returns when the table must next be checked for pending work, even if no session reports a
 * change.
 */
extern int64_t bf_survey_next_look(const BfSurvey *s, bool is_outside, int64_t now);

#endif
