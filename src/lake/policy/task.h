/*
 * lake/policy/task.h: what the scheduler and a worker tell each other.
 *
 * None of these structs has a pointer, so they pass through shared memory as they are.
 */
#ifndef BF_LAKE_POLICY_TASK_H
#define BF_LAKE_POLICY_TASK_H

#include "lake/policy/pool.h"

#define BF_NAME_BYTES 64

#define BF_DIGEST_LEDGERS 32

/* All that a backlog needs of one state of a table's metadata. */
typedef struct BfLakeDigest
{
	uint64_t pointer;	   /* a hash of the metadata's location */
	bool is_whole;		   /* false: the coverage did not fit, and the metadata has to be read */
	int64_t parquet_below; /* ledgers below this are done */
	BfBacklogPart waiting; /* rows of logical files; since: when the oldest was acknowledged */
	int32_t n_ledgers;
	struct
	{
		int64_t id;
		int64_t last; /* the lake names the entries up to this one */
	} ledgers[BF_DIGEST_LEDGERS];
} BfLakeDigest;

/* What a table's next job has to know of one that gave way. All zeros: no job gave way. */
typedef struct BfJobSetback
{
	uint64_t statement;	 /* that was in the way; 0: no single one */
	int64_t patience_ms; /* how long the next job waits for running statements */
} BfJobSetback;

typedef struct BfServerName
{
	uint32_t oid; /* 0: none */
	char name[BF_NAME_BYTES];
} BfServerName;

/* A lake table that is maintained, through one of its foreign tables. */
typedef struct BfJobSubject
{
	int64_t table_id;			  /* 0: the database */
	uint32_t relid;				  /* 0: it only has something to deliver */
	char name[2 * BF_NAME_BYTES]; /* for messages */
	BfServerName server;
	bool outside; /* it is in an outside catalog */
} BfJobSubject;

/* The result of the last look at a table. The next look starts from it. */
typedef struct BfSurvey
{
	BfBacklog backlog;
	BfPolicyLimits limits;
	BfLakeDigest digest;
	BfServerName source;	 /* the server of a topic that feeds the table */
	int64_t whole_at;		 /* from then on a look reads the metadata, even if that is the same */
	int64_t followed_at;	 /* when its outside catalog was last asked */
	int32_t follows_in_vain; /* times in a row that this catalog had no news */
	bool lags;				 /* the lake is further behind than it may be */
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
	uint64_t definition;	/* a hash of all that DDL can change about its maintenance */
	uint64_t pointer;		/* as in BfLakeDigest */
	int64_t undelivered_at; /* BF_TIME_NEVER: it has no intents */
	BfJobPast past[BF_JOB_COUNT];
} BfListedTable;

typedef struct BfJobOutcome
{
	BfJobEnd end;
	bool unanswered;   /* the job is done, but a server did not answer the look */
	bool looked;	   /* `seen` is new */
	bool gone;		   /* the foreign table does not show that lake table any more */
	int32_t idle;	   /* as in BfJobPast */
	BfJobSet needless; /* jobs that had failed, and that the table does not need any more */
	BfJobSetback setback;
	BfSurvey seen;
	/* After a look at the database. The database itself is in the list, which is empty if there is
	 * no extension to work for. */
	int32_t n_listed;
	BfListedTable listed[];
} BfJobOutcome;

/* When the table's outside catalog is next asked for other engines' commits. */
extern int64_t bf_survey_next_follow(const BfSurvey *s);
/* Records that this catalog was asked. */
extern void bf_survey_followed(BfSurvey *s, bool had_news, int64_t now);
/* When the table needs its next look, even if no session reports a change. */
extern int64_t bf_survey_next_look(const BfSurvey *s, bool is_outside, int64_t now);

#endif
