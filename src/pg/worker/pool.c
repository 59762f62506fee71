/*
 * pg/worker/pool.c: the scheduler's workers, as processes with two queues each.
 *
 * Nothing here waits. A worker's queue of tasks is empty when it gets one, and an outcome is taken
 * as far as it has come. The postmaster and the queues set the scheduler's latch.
 */
#include "pg/worker/scheduler.h"

#include <signal.h>

#include "miscadmin.h"
#include "storage/dsm.h"
#include "storage/proc.h"
#include "utils/memutils.h"

#include "pg/server/error.h"
#include "pg/worker/internal.h"

StaticAssertDecl(2 * sizeof(BfJobTask) < BIFANG_QUEUE_BYTES, "a task is sent without waiting");

typedef struct Process
{
	BackgroundWorkerHandle *handle;
	dsm_segment *segment; /* NULL: it was let go */
	shm_mq_handle *queues[BIFANG_QUEUES];
	BfRosterStamp stamp;
	bool is_outdated; /* it gets no further task */
} Process;

static Process processes[BF_POOL_WORKERS_MAX];
static bool is_stuck = false;

bool
bifang_pool_is_stuck(void)
{
	return is_stuck;
}

static Oid
database_of(const BfPoolJob *job)
{
	return ((const BfRosterDatabase *) job->table->database)->oid;
}

/* ---- one process ---- */

static void
let_go(Process *p)
{
	if (p->segment == NULL)
		return;
	for (BifangQueue q = 0; q < BIFANG_QUEUES; q++)
		shm_mq_detach(p->queues[q]);
	dsm_detach(p->segment);
	p->segment = NULL;
}

static bool
start(Process *p, Oid database)
{
	BackgroundWorker w;
	BifangWorkerShared *shared;

	p->is_outdated = false;
	p->segment = dsm_create(bifang_queue_offset(BIFANG_QUEUES), DSM_CREATE_NULL_IF_MAXSEGMENTS);
	if (p->segment == NULL)
		return false;
	shared = dsm_segment_address(p->segment);
	shared->database = database;
	pg_atomic_init_u32(&shared->interrupted, 0);
	shm_mq_set_sender(
		shm_mq_create(bifang_queue_at(shared, BIFANG_QUEUE_TASKS), BIFANG_QUEUE_BYTES), MyProc);
	shm_mq_set_receiver(
		shm_mq_create(bifang_queue_at(shared, BIFANG_QUEUE_OUTCOMES), BIFANG_QUEUE_BYTES), MyProc);
	for (BifangQueue q = 0; q < BIFANG_QUEUES; q++)
		p->queues[q] = shm_mq_attach(bifang_queue_at(shared, q), p->segment, NULL);
	bifang_worker_describe(&w, "bifang_worker_main", "bifang worker", database);
	w.bgw_main_arg = UInt32GetDatum(dsm_segment_handle(p->segment));
	w.bgw_notify_pid = MyProcPid;
	if (RegisterDynamicBackgroundWorker(&w, &p->handle))
		return true;
	let_go(p);
	return false;
}

static void
assign(const BfPoolStep *step, int64 now)
{
	Process *p = &processes[step->worker];
	const BfJobTask task = bf_roster_task(&step->job, bifang_roster_changes, &p->stamp);

	pg_atomic_write_u32(&((BifangWorkerShared *) dsm_segment_address(p->segment))->interrupted, 0);
	/* A worker that has just ended is found by collect(). */
	(void) shm_mq_send(p->queues[BIFANG_QUEUE_TASKS], sizeof task, &task, true, true);
	bf_pool_began(&bifang_roster.pool, step, now);
}

static void
start_and_assign(const BfPoolStep *step, int64 now)
{
	const Oid database = database_of(&step->job);

	if (bifang_database_is_locked(database))
		step->job.table->database->closed = true;
	else if (start(&processes[step->worker], database))
	{
		is_stuck = false;
		assign(step, now);
	}
	else
	{
		if (!is_stuck && bf_pool_count(&bifang_roster.pool, NULL) == 0)
			ereport(WARNING, (errcode(ERRCODE_CONFIGURATION_LIMIT_EXCEEDED),
							  errmsg("no background worker slot is free for maintenance"),
							  errhint("Increase max_worker_processes.")));
		is_stuck = bf_pool_count(&bifang_roster.pool, NULL) == 0;
		bf_pool_refused(&bifang_roster.pool, now);
	}
}

static void
interrupt(const Process *p)
{
	pid_t pid;

	if (p->segment == NULL || GetBackgroundWorkerPid(p->handle, &pid) != BGWH_STARTED)
		return;
	pg_atomic_write_u32(&((BifangWorkerShared *) dsm_segment_address(p->segment))->interrupted, 1);
	(void) kill(pid, SIGINT);
}

/* ---- outcomes ---- */

static void
finish(int32 worker, const BfJobOutcome *o, int64 now)
{
	const BfPoolWorker *w = &bifang_roster.pool.workers[worker];
	const BfRosterServer *s = (const BfRosterServer *) w->job.server;

	if (bf_roster_end_job(&bifang_roster, worker, o, now))
		ereport(LOG, (errmsg("maintenance that needs server \"%s\" pauses for %d seconds",
							 s->is.name, (int) (s->pool.pause / USECS_PER_SEC))));
	BIFANG_CALL(bf_roster_apply_outcome, &bifang_roster, &w->job, processes[worker].stamp, o, now);
	/* Rows may have come after the job's last look. */
	bf_roster_notice_size(w->job.table, bifang_roster_changes, now);
}

static void
collect(int32 worker, int64 now)
{
	Process *p = &processes[worker];
	pid_t pid;
	const bool has_ended = GetBackgroundWorkerPid(p->handle, &pid) == BGWH_STOPPED;
	void *message;
	Size bytes;

	if (bifang_roster.pool.workers[worker].state == BF_WORKER_BUSY &&
		shm_mq_receive(p->queues[BIFANG_QUEUE_OUTCOMES], &bytes, &message, true) == SHM_MQ_SUCCESS)
		finish(worker, message, now);
	if (p->is_outdated && bifang_roster.pool.workers[worker].state == BF_WORKER_IDLE)
	{
		bifang_roster.pool.workers[worker].state = BF_WORKER_LEAVING;
		let_go(p);
	}
	if (!has_ended)
		return;
	let_go(p);
	pfree(p->handle);
	bf_pool_worker_exited(&bifang_roster.pool, worker, now);
}

int64
bifang_pool_work(int64 now)
{
	Assert(CurrentMemoryContext == TopMemoryContext);
	for (int32 i = 0; i < BF_POOL_WORKERS_MAX; i++)
		if (bifang_roster.pool.workers[i].state != BF_WORKER_ABSENT)
			collect(i, now);
	for (;;)
	{
		const BfPoolStep step = bf_pool_next(&bifang_roster.pool, now);

		switch (step.action)
		{
			case BF_POOL_SLEEP: return step.wake;
			case BF_POOL_START: start_and_assign(&step, now); break;
			case BF_POOL_ASSIGN: assign(&step, now); break;
			case BF_POOL_DISMISS: let_go(&processes[step.worker]); break;
			case BF_POOL_INTERRUPT: interrupt(&processes[step.worker]); break;
		}
	}
}

void
bifang_pool_renew(void)
{
	for (int32 i = 0; i < BF_POOL_WORKERS_MAX; i++)
		processes[i].is_outdated = true;
}

void
bifang_pool_terminate(bool all)
{
	for (int32 i = 0; i < BF_POOL_WORKERS_MAX; i++)
	{
		const BfPoolWorker *w = &bifang_roster.pool.workers[i];

		if (w->state == BF_WORKER_BUSY && (all || w->database->closed))
			TerminateBackgroundWorker(processes[i].handle);
	}
}
