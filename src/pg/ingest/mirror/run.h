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
	/*
	 * The connection to the source; the worker that applies changes keeps it between transactions,
	 * and an error frees it.
	 */
	BifangUpstream *upstream;
	/* the mirror that the caller named: it is copied whatever its size, and its error is raised */
	Oid asked;
	bool copies_all; /* this process copies even large tables; it holds BIFANG_SET_COPY */
	bool renews_slot;
	/*
	 * A read stops between two transactions once it has this many changes. The limit is ignored
	 * when the read must reach the source's current position, for example after DDL.
	 */
	int64 at_most;
	/* a read stops at this set's position, with the same exception; NULL: at the end of the WAL */
	const BifangMirrorSet *leader;
	int patience_ms; /* how long to wait for a source's locks; negative: for ever */

	const BifangSourceTables *tables; /* the source's tables at the mirrors' WAL position */
	bool is_published;				  /* the publication was updated to match `tables` */
	List *unpublished;				  /* the leaves that could not be published, and why */
	TimestampTz read_at;			  /* the time up to which the source's changes were read */
	bool must_store;
	int n_delays; /* how often table copies were postponed to read the source's changes again */
	bool restarts_stream;
	bool defers_locks; /* mirrors whose columns change are locked only after all are updated */
	List *deferred;	   /* the postponed changes to the columns of foreign tables */

	/* The remaining members report the run's outcome. */
	int64 rows; /* rows that were copied, plus changes that were applied */
	bool is_stored;
	bool has_more; /* work is left, so the next transaction should start at once */
	bool wants_copier;
	bool has_steps_left;	 /* the background table copy goes on in another transaction */
	Oid culprit;			 /* the source table whose background copy has failed */
	BifangSlotReport report; /* the slot's lag figures, saved after an error; `status` is NULL */
} BifangRun;

/* Connects to the mirrors' source if necessary, and calls `work` as the mirrors' owner. */
extern void bifang_run(BifangRun *r, void (*work)(BifangRun *r));

/* Closes and frees the connection to the mirrors' source, if one is open. */
extern void bifang_run_disconnect(BifangRun *r, bool after_error);

/*
 * Reads and applies one batch of the source's changes, and copies the tables that need it. Pass it
 * to bifang_run(), holding BIFANG_SET_STREAM.
 */
extern void bifang_run_round(BifangRun *r);
/*
 * Does one transaction's part of the background copy of large source tables, and applies the
 * pending changes once that copy is complete. Pass it to bifang_run(), holding BIFANG_SET_COPY.
 */
extern void bifang_run_copies(BifangRun *r);
/*
 * Records the error of a background table copy in the affected mirrors, and stores their state. The
 * copy resumes after a passing outage, and otherwise starts over.
 */
extern void
bifang_copies_failed(BifangMirrorSet *set, Oid culprit, const ErrorData *error, TimestampTz began);

/* Returns an error's message, detail and hint as one string. */
extern char *bifang_error_text(const ErrorData *error);

/*
 * Brings a mirror up to date with its source. Returns the number of rows that it copied plus the
 * changes that it applied. A single mirror moves the others too (single_runs.c).
 */
extern int64 bifang_ingest_any_mirror(Oid relid, int64 at_most, bool is_job);

#endif
