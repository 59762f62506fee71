/*
 * pg/worker/serve.c: a worker of the pool. It does the tasks that the scheduler sends, in one
 * database, until the scheduler lets go of it.
 */
#include "pg/worker/internal.h"

#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/memutils.h"

#include "pg/server/version.h"

/* False: there will be none. */
static bool
await_task(shm_mq_handle *tasks, BfJobTask *task)
{
	static uint32 event = 0;
	shm_mq_result result;
	void *message;
	Size bytes;

	for (;;)
	{
		CHECK_FOR_INTERRUPTS();
		result = shm_mq_receive(tasks, &bytes, &message, true);
		if (result != SHM_MQ_WOULD_BLOCK)
			break;
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_EXIT_ON_PM_DEATH, -1,
						 bifang_wait_event(&event, "BifangWorkerMain"));
		ResetLatch(MyLatch);
	}
	if (result != SHM_MQ_SUCCESS)
		return false;
	Assert(bytes == sizeof *task);
	memcpy(task, message, sizeof *task);
	return true;
}

static bool
serve(const BfJobTask *task, shm_mq_handle *outcomes)
{
	const BfJobOutcome *o;

	if (ConfigReloadPending)
	{
		ConfigReloadPending = false;
		ProcessConfigFile(PGC_SIGHUP);
	}
	bifang_worker_follow_settings();
	QueryCancelPending = false; /* it was meant for the last job, or for none */
	RESUME_CANCEL_INTERRUPTS();
	o = bifang_run_task(task);
	HOLD_CANCEL_INTERRUPTS();
	return shm_mq_send(outcomes,
					   offsetof(BfJobOutcome, listed) + sizeof *o->listed * (Size) o->n_listed, o,
					   false, true) == SHM_MQ_SUCCESS;
}

void
bifang_worker_main(Datum arg)
{
	dsm_segment *segment = dsm_attach(DatumGetUInt32(arg));
	MemoryContext cxt =
		AllocSetContextCreate(TopMemoryContext, "bifang task", ALLOCSET_DEFAULT_SIZES);
	shm_mq_handle *queues[BIFANG_QUEUES];
	BfJobTask task;

	if (segment == NULL)
		proc_exit(0);
	bifang_worker_shared = dsm_segment_address(segment);
	shm_mq_set_receiver(bifang_queue_at(bifang_worker_shared, BIFANG_QUEUE_TASKS), MyProc);
	shm_mq_set_sender(bifang_queue_at(bifang_worker_shared, BIFANG_QUEUE_OUTCOMES), MyProc);
	MemoryContextSwitchTo(TopMemoryContext);
	for (BifangQueue q = 0; q < BIFANG_QUEUES; q++)
		queues[q] = shm_mq_attach(bifang_queue_at(bifang_worker_shared, q), segment, NULL);
	bifang_worker_connect(bifang_worker_shared->database);
	HOLD_CANCEL_INTERRUPTS();
	MemoryContextSwitchTo(cxt);
	while (await_task(queues[BIFANG_QUEUE_TASKS], &task) &&
		   serve(&task, queues[BIFANG_QUEUE_OUTCOMES]))
		MemoryContextReset(cxt);
	proc_exit(0);
}
