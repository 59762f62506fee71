/*
 * pg/dml/change/concurrent_move.c: a background worker moves rows beside UPDATE and DELETE.
 *
 * The job does all its reading and writing without the turn (turn.h). Just before COMMIT it needs a
 * moment in which no statement changes the table, to let the latest changes follow their rows
 * (moves.h). Open transactions are not in its way, unless they have one snapshot for all
 * statements.
 *
 * Statements wait behind whoever queues for that moment. So the job first watches the running ones
 * end, which shows how long they take, and then queues for about that long. If one does not end,
 * the job gives way. It is not tried again before that statement has ended, and has twice the
 * patience then. So statements of any length delay a job, but never starve it.
 */
#include "pg/dml/change/concurrent_move.h"

#include "miscadmin.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/wait_event.h"

#include "pg/dml/change/moves.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"

#define LOOK_MS 10
#define QUEUE_MS_MIN 200
#define PATIENCE_MS_MIN 5000
#define PATIENCE_MS_MAX 600000

static struct
{
	int64 table_id; /* 0: no job is running */
	List *moves;	/* BifangMoves *, in TopTransactionContext */
	BfJobSetback *setback;
	BfJobSetback of_session; /* the setback of a job that has no next one */
	int queue_ms_max;		 /* 0: only its patience limits that */
	bool gave_way;
} job;

/* ---- giving way ---- */

static bool
is_of_session(void)
{
	return job.setback == &job.of_session;
}

static int
patience_ms(void)
{
	if (is_of_session())
		return LockTimeout > 0 ? Min(LockTimeout, PATIENCE_MS_MAX) : PATIENCE_MS_MAX;
	return (int) Max(job.setback->patience_ms, PATIENCE_MS_MIN);
}

void
bifang_give_way(void)
{
	job.gave_way = true;
	if (is_of_session())
		ereport(ERROR,
				(errcode(ERRCODE_LOCK_NOT_AVAILABLE),
				 errmsg("cannot flush while another transaction is changing rows of the table"),
				 errdetail("A flush waits for running statements that change or lock rows, and for "
						   "REPEATABLE READ and SERIALIZABLE transactions that have done so.")));
	ereport(ERROR, (errcode(ERRCODE_QUERY_CANCELED),
					errmsg("canceling optimize because rows of the table are being changed")));
}

BIFANG_NORETURN static void
lose_patience(uint64 statement)
{
	*job.setback = (BfJobSetback){statement, Min(2 * patience_ms(), PATIENCE_MS_MAX)};
	bifang_give_way();
}

/* ---- the turn ---- */

/* Keeps the statements that are still running in the array, and returns their number. */
static int
keep_running(uint64 *statements, int n)
{
	int n_now;
	uint64 *now = bifang_rows_holders(job.table_id, BIFANG_ROWS_MOVE_UNCHANGED, &n_now);
	int n_kept = 0;

	for (int i = 0; i < n; i++)
		for (int k = 0; k < n_now; k++)
			if (now[k] == statements[i])
			{
				statements[n_kept++] = statements[i];
				break;
			}
	pfree(now);
	return n_kept;
}

/* Waits for the running statements, and holds up no other. Returns true if the job has got the lock
 * against changes meanwhile. */
static bool
outlast_statements(int *waited_ms)
{
	int n;
	uint64 *statements = bifang_rows_holders(job.table_id, BIFANG_ROWS_MOVE_UNCHANGED, &n);

	for (*waited_ms = 0; !bifang_lock_rows(job.table_id, BIFANG_ROWS_MOVE_UNCHANGED, false);
		 *waited_ms += LOOK_MS)
	{
		n = keep_running(statements, n);
		if (n == 0)
			return false;
		if (*waited_ms >= patience_ms())
			lose_patience(statements[0]);
		(void) WaitLatch(MyLatch, WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_MS, PG_WAIT_EXTENSION);
		CHECK_FOR_INTERRUPTS();
	}
	return true;
}

typedef struct Queue
{
	BifangRowsLock mode;
	int ms;
} Queue;

static void
wait_for_lock(void *arg)
{
	const Queue *q = arg;
	int level = NewGUCNestLevel();

	(void) set_config_option("lock_timeout", psprintf("%d", q->ms), PGC_SUSET, PGC_S_SESSION,
							 GUC_ACTION_SAVE, true, 0, false);
	(void) bifang_lock_rows(job.table_id, q->mode, true);
	AtEOXact_GUC(true, level);
}

static bool
queue(BifangRowsLock mode, int ms)
{
	Queue q = {mode, job.queue_ms_max > 0 ? Min(ms, job.queue_ms_max) : ms};
	ErrorData *error = bifang_attempt(wait_for_lock, &q);

	if (error != NULL && error->sqlerrcode == ERRCODE_T_R_DEADLOCK_DETECTED)
		bifang_give_way();
	if (error != NULL && error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE)
		ReThrowError(error);
	return error == NULL;
}

static void
follow(bool running)
{
	bifang_foreach (BifangMoves, moves, job.moves)
		if (!bifang_moves_follow(moves, running))
			bifang_give_way();
}

/* A statement may wait for a row of a transaction whose next statement is queued behind the job.
 * The second lock is for that: it keeps only new transactions out. */
static void
take_turn(void)
{
	for (int queue_ms = Min(QUEUE_MS_MIN, patience_ms()); queue_ms <= 2 * patience_ms();
		 queue_ms *= 2)
	{
		int waited_ms;

		follow(false);
		if (outlast_statements(&waited_ms))
			return;
		queue_ms = Max(queue_ms, 2 * waited_ms);
		if (queue(BIFANG_ROWS_MOVE_UNCHANGED, queue_ms) || queue(BIFANG_ROWS_MOVE, queue_ms))
			return;
	}
	lose_patience(0);
}

/* ---- the job ---- */

void
bifang_concurrent_move_begin(int64 table_id, BfJobSetback *setback)
{
	Assert(job.table_id == 0 && table_id > 0);
	job.table_id = table_id;
	job.setback = setback != NULL ? setback : &job.of_session;
}

void
bifang_concurrent_move_finish(void)
{
	if (job.moves != NIL)
	{
		take_turn();
		follow(true);
		*job.setback = (BfJobSetback){0};
	}
	bifang_foreach (BifangMoves, moves, job.moves)
		bifang_moves_free(moves);
	memset(&job, 0, sizeof job);
}

bool
bifang_concurrent_move_abort(void)
{
	bool gave_way = job.gave_way;

	memset(&job, 0, sizeof job);
	return gave_way;
}

void
bifang_concurrent_move_run(int64 table_id, int queue_ms_max, void (*work)(void *arg), void *arg)
{
	bifang_concurrent_move_begin(table_id, NULL);
	job.queue_ms_max = queue_ms_max;
	PG_TRY();
	{
		work(arg);
		bifang_concurrent_move_finish();
	}
	PG_CATCH();
	{
		(void) bifang_concurrent_move_abort();
		PG_RE_THROW();
	}
	PG_END_TRY();
}

void
bifang_give_way_to_waiters(const LOCKTAG *lock)
{
	bifang_host_watch_lock(lock, &job.gave_way);
}

bool
bifang_concurrent_move_is_on(int64 table_id)
{
	return job.table_id == table_id;
}

void
bifang_give_way_if_blocked(void)
{
	uint64 statement = job.setback->statement;

	if (statement != 0 && keep_running(&statement, 1) > 0)
		bifang_give_way();
}

/* The job does not queue for the lock, because its holder may want to drop the table next. */
void
bifang_concurrent_move_lock_table(Oid relid)
{
	for (int waited_ms = 0; !bifang_try_lock_table(job.table_id, BIFANG_TABLE_MAINTAIN);
		 waited_ms += LOOK_MS)
	{
		if (waited_ms >= PATIENCE_MS_MAX ||
			(waited_ms % QUEUE_MS_MIN == 0 && bifang_table_is_wanted_alone(relid, job.table_id)))
			bifang_give_way();
		(void) WaitLatch(MyLatch, WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_MS, PG_WAIT_EXTENSION);
		CHECK_FOR_INTERRUPTS();
	}
}

void
bifang_concurrent_move_add(BifangMoves *moves)
{
	MemoryContext caller = MemoryContextSwitchTo(TopTransactionContext);

	Assert(job.table_id != 0);
	job.moves = lappend(job.moves, moves);
	MemoryContextSwitchTo(caller);
}
