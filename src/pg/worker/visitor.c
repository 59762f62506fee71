/*
 * pg/worker/visitor.c: the process that enters a database for the lease keeper (keeper.c).
 *
 * A process can connect to one database in its life, so each visit needs a new one. The worker slot
 * must not be lost between them, since a parallel query would take it. So a visitor registers its
 * successor before it leaves. If no slot is free for that, it exits with code 1 instead, and the
 * server starts it again in the slot that it has.
 */
#include "pg/worker/internal.h"

#include <signal.h>

#include "miscadmin.h"
#include "postmaster/interrupt.h"
#include "storage/dsm.h"
#include "storage/ipc.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/memutils.h"

#include "pg/catalog/rows/release.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"
#include "pg/server/storage/storage.h"
#include "pg/server/version.h"

/* Other databases wait for their visit. */
#define STORE_WAIT_S 3
#define LOCK_WAIT "1s"

uint32
bifang_lease_changes(Oid database)
{
	return bifang_changed_count(database, BIFANG_CHANGED_LEASES) +
		   bifang_changed_count(database, BIFANG_CHANGED_LIST);
}

bool
bifang_visitor_register(void)
{
	BackgroundWorker w;

	bifang_worker_describe(&w, "bifang_visitor_main", "bifang lease visitor", InvalidOid);
	w.bgw_start_time = BgWorkerStart_ConsistentState;
	w.bgw_restart_time = 0;
	return RegisterDynamicBackgroundWorker(&w, NULL);
}

/* ---- the visit ---- */

static void
settle(void *arg)
{
	const BifangVisit *visit = arg;

	if (bifang_release_is_served())
		bifang_leases_settle(visit->verdicts, visit->n_verdicts);
}

static void
hand_over(void *arg)
{
	List **handed = arg;

	bifang_foreach (const BifangLease, l,
					bifang_release_is_served() ? bifang_leases_to_keep() : NIL)
	{
		const BfView bytes = bifang_lease_hand_over(l);
		MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);

		*handed = lappend(*handed, memcpy(palloc(sizeof bytes), &bytes, sizeof bytes));
		MemoryContextSwitchTo(caller);
	}
}

/* A synchronous standby may be what has just failed. A successor finds a lost row's term anyway. */
static void
enter(Oid database)
{
	SetConfigOption("lock_timeout", LOCK_WAIT, PGC_SUSET, PGC_S_OVERRIDE);
	bifang_worker_connect(database);
	SetConfigOption("lock_timeout", LOCK_WAIT, PGC_SUSET, PGC_S_OVERRIDE);
	SetConfigOption("synchronous_commit", "local", PGC_SUSET, PGC_S_OVERRIDE);
	atomic_store(&bifang_store_host()->hurry_s, STORE_WAIT_S);
}

/* A visit that fails sends no report, and the keeper goes on with the leases that it has. */
static void
pay_visit(dsm_segment *segment)
{
	BifangVisit *visit = dsm_segment_address(segment);
	shm_mq *mq = (shm_mq *) ((char *) visit + bifang_visit_queue_offset(visit->n_verdicts));
	BifangVisitReport report;
	shm_mq_handle *queue;
	List *handed = NIL;

	shm_mq_set_sender(mq, MyProc);
	queue = shm_mq_attach(mq, segment, NULL);
	enter(visit->database);
	(void) bifang_in_transaction(settle, visit, "bifang: record leases");
	report.changes = bifang_lease_changes(MyDatabaseId);
	if (bifang_in_transaction(hand_over, (void *) &handed, "bifang: find leases") != NULL)
		return;
	report.n_leases = list_length(handed);
	(void) shm_mq_send(queue, sizeof report, &report, false, true);
	bifang_foreach (const BfView, bytes, handed)
		(void) shm_mq_send(queue, bytes->len, bytes->ptr, false, true);
}

/* ---- the slot ---- */

static void
step_down(int code, Datum arg)
{
	BifangKeeperShared *shared = bifang_keeper_shared();
	uint32 own = (uint32) MyProcPid;

	(void) pg_atomic_compare_exchange_u32(&shared->visitor, &own, 0);
}

/* Returns the next visit, or NULL once the keeper needs no visitor. */
static dsm_segment *
await_visit(BifangKeeperShared *shared)
{
	static uint32 event = 0;

	while (pg_atomic_read_u32(&shared->needs_visitor) != 0)
	{
		const dsm_handle handle = pg_atomic_exchange_u32(&shared->visit, 0);
		dsm_segment *segment = handle != 0 ? dsm_attach(handle) : NULL;

		if (segment != NULL)
			return segment;
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_EXIT_ON_PM_DEATH, -1,
						 bifang_wait_event(&event, "BifangLeaseKeeperMain"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
		if (ShutdownRequestPending)
			proc_exit(1);
		if (ConfigReloadPending)
		{
			ConfigReloadPending = false;
			ProcessConfigFile(PGC_SIGHUP);
		}
	}
	return NULL;
}

void
bifang_visitor_main(Datum arg)
{
	BifangKeeperShared *shared = bifang_keeper_shared();
	uint32 nobody = 0;
	dsm_segment *segment;
	pid_t keeper;

	pqsignal(SIGHUP, SignalHandlerForConfigReload);
	pqsignal(SIGTERM, SignalHandlerForShutdownRequest);
	BackgroundWorkerUnblockSignals();
	MemoryContextSwitchTo(TopMemoryContext);
	before_shmem_exit(step_down, 0);
	/* The keeper registers a second visitor if the first is slow to come back. */
	if (!pg_atomic_compare_exchange_u32(&shared->visitor, &nobody, (uint32) MyProcPid))
		proc_exit(0);
	pg_atomic_write_u32(&shared->is_visiting, 0);
	keeper = (pid_t) pg_atomic_read_u32(&shared->keeper);
	if (keeper != 0)
		(void) kill(keeper, SIGUSR1);
	segment = await_visit(shared);
	if (segment == NULL)
		proc_exit(0);
	pg_atomic_write_u32(&shared->is_visiting, 1);
	pay_visit(segment);
	step_down(0, 0);
	proc_exit(bifang_visitor_register() ? 0 : 1);
}
