/*
 * pg/ingest/mirror/background.c: see background.h.
 */
#include "pg/ingest/mirror/background.h"

#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/ownership.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/mirror/run.h"
#include "pg/ingest/mirror/single_runs.h"

#define ROUND_MS 500 /* from the start of one round to the next */
#define ROUND_CHANGES 1000000
#define LOOK_MS 20
#define PATIENCE_MS 300
#define RETRY_DOUBLINGS_MAX 4

struct BifangFollower
{
	Oid schema;
	BifangTransactionFn transaction;
	bool (*start_copier)(Oid schema);
	BifangRun run;
	bool has_stream;	/* the process holds BIFANG_SET_STREAM */
	bool copies_itself; /* no copier could be started */
	bool has_ended;
	BifangSetPosition stored; /* the position that the last round has stored */
	int failures;
	TimestampTz began;
	TimestampTz due; /* of the next round */
	const ErrorData *error;
};

static void
run_round(void *arg)
{
	BifangFollower *f = arg;

	f->run = (BifangRun){.runner = BIFANG_RUNNER_FOLLOWER,
						 .set = bifang_set_of_schema(f->schema),
						 .upstream = f->run.upstream,
						 .copies_all =
							 f->copies_itself && bifang_set_lock(f->schema, BIFANG_SET_COPY, false),
						 .at_most = ROUND_CHANGES,
						 .patience_ms = PATIENCE_MS,
						 .defers_locks = f->failures == 0};
	f->has_ended = f->run.set == NULL;
	/* Failures before the lease is inherited would lead to pauses after it. */
	if (f->has_ended || (f->run.upstream == NULL && bifang_set_is_undecided(f->run.set)))
		return;
	bifang_run(&f->run, bifang_run_round);
	f->stored = bifang_set_position(f->run.set);
}

static void
confirm(void *arg)
{
	const BifangFollower *f = arg;

	bifang_upstream_confirm(f->run.upstream, f->stored);
}

static void
bring_singles(void *arg)
{
	const BifangFollower *f = arg;
	const BifangMirrorSet *set = bifang_set_of_schema(f->schema);

	if (set != NULL && bifang_set_shares_local_source(set))
		bifang_singles_catch_up(set);
}

/* The slot keeps ever more WAL while rounds fail, so its figures are stored with the error. */
static void
store_error(void *arg)
{
	const BifangFollower *f = arg;
	BifangMirrorSet *set = bifang_set_of_schema(f->schema);
	const char *text = bifang_error_text(f->error);
	const BifangSlotReport *seen = &f->run.report;
	bool is_news = set != NULL && (set->error == NULL || strcmp(set->error, text) != 0);

	if (set != NULL && set->history != NULL && seen->wal_end > set->applied_lsn)
	{
		is_news |= set->report.wal_bytes != seen->wal_bytes;
		set->report.lag_bytes = (int64) (seen->wal_end - set->applied_lsn);
		set->report.wal_bytes = seen->wal_bytes;
	}
	if (!is_news)
		return;
	set->error = text;
	bifang_set_store(set);
}

static void
let_go(BifangFollower *f, bool after_error)
{
	if (f->run.upstream != NULL && !after_error)
		bifang_describe_keep(f->run.upstream);
	bifang_run_disconnect(&f->run, after_error);
	if (f->has_stream)
		bifang_set_release(f->schema, BIFANG_SET_STREAM);
	f->has_stream = false;
}

/* A migration of the source can make a few rounds in a row fail in this way. */
static bool
is_conflict(const ErrorData *error)
{
	return error->sqlerrcode == ERRCODE_LOCK_NOT_AVAILABLE ||
		   ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK;
}

/* Returns the milliseconds until the next round. */
static int
do_round(BifangFollower *f)
{
	f->began = GetCurrentTimestamp();
	f->error = f->transaction(run_round, f, "bifang: mirror a schema");
	if (f->error == NULL && f->run.is_stored)
		f->error = f->transaction(confirm, f, "bifang: mirror a schema");
	f->copies_itself = f->error == NULL && f->run.wants_copier && !f->start_copier(f->schema);
	if (f->error == NULL)
	{
		if (bifang_set_is_locked(f->schema, BIFANG_SET_AWAITED))
			(void) f->transaction(bring_singles, f, "bifang: move the single mirrors");
		f->failures = 0;
		return f->run.has_more
				   ? 0
				   : ROUND_MS -
						 (int) TimestampDifferenceMilliseconds(f->began, GetCurrentTimestamp());
	}
	bifang_run_disconnect(&f->run, true);
	if (!bifang_set_is_locked(f->schema, BIFANG_SET_ALTER) &&
		++f->failures > (is_conflict(f->error) ? RETRY_DOUBLINGS_MAX : 1))
		(void) f->transaction(store_error, f, "bifang: note an error");
	return ROUND_MS << Min(f->failures - 1 + (f->failures == 0), RETRY_DOUBLINGS_MAX);
}

static bool
is_wanted_elsewhere(const BifangFollower *f)
{
	return bifang_set_is_locked(f->schema, BIFANG_SET_ALTER) ||
		   (f->has_stream && bifang_set_lock_has_waiters(f->schema, BIFANG_SET_STREAM));
}

/* Whoever has had the set meanwhile may have removed the cause of a failure. */
static void
pause_for(BifangFollower *f, int ms)
{
	const TimestampTz end = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), ms);

	for (;;)
	{
		if (is_wanted_elsewhere(f))
		{
			let_go(f, false);
			f->due = 0;
			bifang_mirror_pause(LOOK_MS);
			return;
		}
		if (GetCurrentTimestamp() >= end)
			return;
		bifang_mirror_pause(
			Min(LOOK_MS * 5, (int) TimestampDifferenceMilliseconds(GetCurrentTimestamp(), end)));
	}
}

bool
bifang_follower_exists(Oid schema)
{
	return bifang_set_is_locked(schema, BIFANG_SET_FOLLOWER);
}

void
bifang_follower_note_missing(Oid schema)
{
	BifangMirrorSet *set =
		bifang_set_lock(schema, BIFANG_SET_STREAM, false) ? bifang_set_of_schema(schema) : NULL;

	if (set == NULL || set->error != NULL)
		return;
	set->error = "no background worker slot is free. Increase max_worker_processes.";
	bifang_set_store(set);
}

BifangFollower *
bifang_follower_new(Oid schema, BifangTransactionFn transaction, bool (*start_copier)(Oid schema))
{
	BifangFollower *f;

	if (!bifang_set_claim(schema, BIFANG_SET_FOLLOWER))
		return NULL;
	f = MemoryContextAlloc(TopMemoryContext, sizeof *f);
	*f = (BifangFollower){
		.schema = schema, .transaction = transaction, .start_copier = start_copier};
	return f;
}

/* A step is short also between retries, because DROP DATABASE waits only five seconds for the
 * process. */
bool
bifang_follower_step(BifangFollower *f)
{
	if (!f->has_stream && !is_wanted_elsewhere(f))
		f->has_stream = bifang_set_claim(f->schema, BIFANG_SET_STREAM);
	if (f->has_stream && GetCurrentTimestamp() >= f->due)
	{
		const int ms = do_round(f);

		f->due = TimestampTzPlusMilliseconds(GetCurrentTimestamp(), ms);
	}
	pause_for(f, f->has_stream ? (int) Min(ROUND_MS, TimestampDifferenceMilliseconds(
														 GetCurrentTimestamp(), f->due))
							   : LOOK_MS);
	return !f->has_ended;
}

void
bifang_follower_end(BifangFollower *f)
{
	let_go(f, false);
	pfree(f);
}

/* ---- the copier ---- */

static void
run_copies(void *arg)
{
	BifangFollower *f = arg;

	f->run = (BifangRun){
		.runner = BIFANG_RUNNER_COPIER, .set = bifang_set_of_schema(f->schema), .patience_ms = -1};
	if (f->run.set != NULL)
		bifang_run(&f->run, bifang_run_copies);
}

static void
store_copy_error(void *arg)
{
	const BifangFollower *f = arg;
	BifangMirrorSet *set;

	(void) bifang_set_lock(f->schema, BIFANG_SET_STREAM, true);
	set = bifang_set_of_schema(f->schema);
	if (set != NULL)
		bifang_copies_failed(set, f->run.culprit, f->error, f->began);
}

void
bifang_copier_run(Oid schema, BifangTransactionFn transaction)
{
	BifangFollower f = {.schema = schema, .began = GetCurrentTimestamp()};

	if (!bifang_set_claim(schema, BIFANG_SET_COPY))
		return;
	do
		f.error = transaction(run_copies, &f, "bifang: copy a table for its mirror");
	while (f.error == NULL && f.run.has_steps_left);
	if (f.error != NULL)
		(void) transaction(store_copy_error, &f, "bifang: note an error");
}
