/*
 * pg/worker/task.h: what the scheduler and a worker tell each other. None of it has a pointer.
 */
#ifndef BIFANG_PG_WORKER_TASK_H
#define BIFANG_PG_WORKER_TASK_H

#include "postgres.h"

#include "port/atomics.h"
#include "storage/shm_mq.h"

#include "pg/dml/change/moves.h"
#include "pg/maintain/backlog.h"
#include "policy/pool.h"

#define BIFANG_NAME_MAX (2 * NAMEDATALEN)
#define BIFANG_QUEUE_BYTES ((Size) 65536)

typedef struct BifangServerName
{
	Oid oid; /* InvalidOid: none */
	NameData name;
} BifangServerName;

/* A lake table that is maintained, through one of its foreign tables. */
typedef struct BifangSubject
{
	int64 table_id;				/* 0: the database */
	Oid relid;					/* InvalidOid: it only has something to deliver */
	char name[BIFANG_NAME_MAX]; /* for messages */
	BifangServerName server;
	bool outside; /* it is in an outside catalog */
} BifangSubject;

/* What a look at a table has found, and what the next one goes by. */
typedef struct BifangSeen
{
	BfBacklog backlog;
	BfPolicyLimits limits;
	BifangDigest digest;
	BifangServerName source; /* of a topic that feeds it */
	int64 whole_at;			 /* from then on a look reads the metadata, even if that is the same */
	int64 followed_at;		 /* its outside catalog was asked last */
	int32 follows_in_vain;
	bool lags; /* the lake is further behind than it may be */
} BifangSeen;

typedef struct BifangTask
{
	BifangSubject subject;
	BfJobKind job;
	BfJobPast past;
	BifangSetback setback;
	BifangSeen seen;
} BifangTask;

/* A table in the list of a database. */
typedef struct BifangListed
{
	BifangSubject subject;
	uint64 definition;	  /* a hash of all that DDL can change about its maintenance */
	uint64 pointer;		  /* as in BifangDigest */
	int64 undelivered_at; /* BF_TIME_NEVER: it has no intents */
	BfJobPast past[BF_JOB_COUNT];
} BifangListed;

typedef struct BifangOutcome
{
	BfJobEnd end;
	bool unanswered;   /* the job is done, but a server did not answer the look */
	bool looked;	   /* `seen` is new */
	bool gone;		   /* the foreign table does not show that lake table any more */
	int32 idle;		   /* as in BfJobPast */
	BfJobSet needless; /* jobs that had failed, and that the table does not need any more */
	BifangSetback setback;
	BifangSeen seen;
	/* After a look at the database. It is in the list itself, which is empty if there is no
	 * extension to work for. */
	int32 n_listed;
	BifangListed listed[FLEXIBLE_ARRAY_MEMBER];
} BifangOutcome;

/* The head of a worker's shared memory. The queues of tasks and of outcomes follow. A worker leaves
 * when the scheduler detaches. */
typedef struct BifangWorkerShared
{
	Oid database;
	pg_atomic_uint32 interrupted; /* the scheduler has cancelled the job */
} BifangWorkerShared;

typedef enum BifangQueue
{
	BIFANG_QUEUE_TASKS,
	BIFANG_QUEUE_OUTCOMES,
	BIFANG_QUEUES
} BifangQueue;

static inline Size
bifang_queue_offset(BifangQueue queue)
{
	return MAXALIGN(sizeof(BifangWorkerShared)) + (Size) queue * BIFANG_QUEUE_BYTES;
}

static inline shm_mq *
bifang_queue_at(BifangWorkerShared *desk, BifangQueue queue)
{
	return (shm_mq *) ((char *) desk + bifang_queue_offset(queue));
}

#endif
