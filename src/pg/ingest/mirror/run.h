/*
 * pg/ingest/mirror/run.h: brings a set of mirrors up to date, within the current transaction.
 * README.md has the design.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_RUN_H
#define BIFANG_PG_INGEST_MIRROR_RUN_H

#include "postgres.h"

#include "pg/ingest/capture/describe.h"

typedef enum BifangRunner
{
	BIFANG_RUNNER_CALLER, /* a session that calls an SQL function, or a maintenance job */
	BIFANG_RUNNER_FOLLOWER,
	BIFANG_RUNNER_COPIER
} BifangRunner;

/* The state of one transaction's work on a set of mirrors. */
typedef struct BifangRun
{
	BifangRunner runner;
	BifangMirrorSet *set;
	/* the connection to the source; a follower keeps it between runs, and an error frees it */
	BifangUpstream *upstream;
	/* the mirror that the caller named: it is copied whatever its size, and its error is raised */
	Oid asked;
	bool copies_all; /* this run makes large copies too; it holds BIFANG_SET_COPY */
	bool renews_slot;
	int64 at_most;	 /* number of changes after which the next commit ends the round */
	int patience_ms; /* how long to wait for a source's locks; negative: for ever */

	const BifangSourceTables *tables; /* the source's tables at the set's position */
	bool is_published;				  /* the publication was updated to match `tables` */
	List *unpublished;				  /* the leaves that could not be published, and why */
	TimestampTz read_at;			  /* the time up to which the source's changes were read */
	bool must_store;
	int n_delays; /* number of extra passes that were needed before copies could begin */
	bool restarts_stream;
	bool defers_locks; /* mirrors whose columns change are locked only at the end of a pass */
	List *deferred;	   /* the table changes that wait for bifang_follow_finish() */

	/* The remaining members report the run's outcome. */
	int64 rows; /* rows that were copied, plus changes that were applied */
	bool is_stored;
	bool has_more; /* work is left, so the next round should start at once */
	bool wants_copier;
	bool has_steps_left;	 /* the copier goes on in another transaction */
	Oid culprit;			 /* the source table that the copier was copying when it failed */
	BifangSlotReport report; /* the slot's lag figures, saved after an error; `status` is NULL */
} BifangRun;

/* Connects to the set's source if necessary, and calls `work` as the set's owner. */
extern void bifang_run(BifangRun *r, void (*work)(BifangRun *r));

/* Closes and frees the run's connection to the source, if it has one. */
extern void bifang_run_disconnect(BifangRun *r, bool after_error);

/* Reads and applies one round of changes. Pass it to bifang_run(), holding BIFANG_SET_STREAM. */
extern void bifang_run_round(BifangRun *r);
/* Makes a step of the large copies. Pass it to bifang_run(), holding BIFANG_SET_COPY. */
extern void bifang_run_copies(BifangRun *r);
/* Records the copier's error in the mirrors that it was copying, and stores the set. */
extern void
bifang_copies_failed(BifangMirrorSet *set, Oid culprit, const ErrorData *error, TimestampTz began);

/* Returns an error's message, detail and hint as one string. */
extern char *bifang_error_text(const ErrorData *error);

/*
 * Runs an ingest of a single mirror, or of a schema's mirror. Returns the rows that it copied plus
 * the changes that it applied.
 */
extern int64 bifang_ingest_any_mirror(Oid relid, int64 at_most);

#endif
