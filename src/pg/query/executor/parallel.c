/*
 * pg/query/executor/parallel.c: one scan by several processes; see query/fdw.h.
 *
 * The leader pins the worklist and writes what it pinned into shared memory (manifest/pins.h). It
 * also plans, and where the kind of the table has a word for it, writes the plan into a segment of
 * its own, anew at each rescan. Every process makes the same list of units from that and takes the
 * next one from a counter there (scan/next.h), the leader too. What each counted is added up in
 * shared memory when it is done.
 */
#include "pg/query/fdw.h"

#include "port/atomics.h"
#include "storage/spin.h"

#include "pg/scan/read/kind.h"
#include "pg/query/executor/internal.h"
#include "pg/server/host.h"

struct BifangShared
{
	BfScanCounter next;
	pg_atomic_uint64 fingerprint; /* of the list of units; 0 = nobody has planned yet */
	slock_t mutex;				  /* of the counters */
	BfReadCounters count;
	dsm_handle plan; /* of the leader; DSM_HANDLE_INVALID = none */
	Size plan_bytes;
	uint32 n_pins;
	uint8 pins[FLEXIBLE_ARRAY_MEMBER];
};

static void
check_plan(BifangShared *shared, const BifangWorklist *w)
{
	uint64 mine = bf_scan_list_fingerprint(&w->list);
	uint64 other = 0;

	if (!pg_atomic_compare_exchange_u64(&shared->fingerprint, &other, mine) && other != mine)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("processes of a parallel scan see different files"),
						errhint("A directory or a setting changed while the query started.")));
}

/* ---- the leader's plan ---- */

/* Manifests would take a worker as long as they took the leader, whose cache has them now. When
 * there is no segment to be had, every process plans on its own. */
static void
give_plan(ForeignScanState *node, BifangScanNode *n, BifangShared *shared)
{
	BifangWorklist *w = bifang_scan_work(n->scan, node->ss.ps.state->es_snapshot);
	BfArena *a;
	BfView bytes;

	if (n->shared_plan != NULL)
		dsm_detach(n->shared_plan);
	n->shared_plan = NULL;
	shared->plan = DSM_HANDLE_INVALID;
	if (w->kind->pack_plan == NULL)
		return;
	a = bifang_arena(bifang_scan_context(n->scan), "plan for workers", BIFANG_ARENA_MAX_METADATA);
	bytes = w->kind->pack_plan(w, a);
	n->shared_plan = dsm_create(bytes.len, DSM_CREATE_NULL_IF_MAXSEGMENTS);
	if (n->shared_plan != NULL)
	{
		memcpy(dsm_segment_address(n->shared_plan), bytes.ptr, bytes.len);
		shared->plan = dsm_segment_handle(n->shared_plan);
		shared->plan_bytes = bytes.len;
	}
	bifang_arena_free(a);
}

/* A leader that has read enough may have taken the plan away before a worker starts. */
static void
take_plan(BifangScanNode *n, const BifangShared *shared)
{
	if (shared->plan != DSM_HANDLE_INVALID)
		n->shared_plan = dsm_attach(shared->plan);
	if (n->shared_plan == NULL)
		return;
	bifang_scan_worklist(n->scan)->given =
		(BfView){.ptr = dsm_segment_address(n->shared_plan), .len = (uint32) shared->plan_bytes};
}

/* ---- callbacks ---- */

bool
bifangIsForeignScanParallelSafe(PlannerInfo *root, RelOptInfo *rel, RangeTblEntry *rte)
{
	(void) root;
	(void) rel;
	(void) rte;
	return true;
}

Size
bifangEstimateDSMForeignScan(ForeignScanState *node, ParallelContext *pcxt)
{
	BifangScanNode *n = node->fdw_state;
	BifangWorklist *w = bifang_scan_pin(n->scan, node->ss.ps.state->es_snapshot);

	(void) pcxt;
	n->pins = bifang_worklist_pack(
		w, bifang_scan_options(n->scan),
		bifang_arena(bifang_scan_context(n->scan), "pins", BIFANG_ARENA_MAX_METADATA));
	return offsetof(BifangShared, pins) + n->pins.len;
}

static void
join(BifangScanNode *n, BifangShared *shared)
{
	bifang_scan_share(n->scan, shared, &shared->next, check_plan);
	n->shared = shared;
	n->started = false;
}

void
bifangInitializeDSMForeignScan(ForeignScanState *node, ParallelContext *pcxt, void *coordinate)
{
	BifangScanNode *n = node->fdw_state;
	BifangShared *shared = coordinate;

	(void) pcxt;
	memset(shared, 0, offsetof(BifangShared, pins));
	atomic_init(&shared->next, 0);
	pg_atomic_init_u64(&shared->fingerprint, 0);
	SpinLockInit(&shared->mutex);
	shared->n_pins = n->pins.len;
	Assert(n->pins.len > 0);
	memcpy(shared->pins, n->pins.ptr, n->pins.len);
	join(n, shared);
	give_plan(node, n, shared);
}

void
bifangReInitializeDSMForeignScan(ForeignScanState *node, ParallelContext *pcxt, void *coordinate)
{
	BifangScanNode *n = node->fdw_state;
	BifangShared *shared = coordinate;

	(void) pcxt;
	Assert(n->shared == shared);
	atomic_store(&shared->next, 0);
	pg_atomic_write_u64(&shared->fingerprint, 0);
	bifang_scan_restart(n->scan);
	give_plan(node, n, shared);
}

void
bifangInitializeWorkerForeignScan(ForeignScanState *node, shm_toc *toc, void *coordinate)
{
	BifangScanNode *n = node->fdw_state;
	BifangShared *shared = coordinate;

	(void) toc;
	Assert(shared->n_pins > 0);
	(void) bifang_scan_join(n->scan, node->ss.ps.state->es_snapshot,
							(BfView){shared->pins, shared->n_pins});
	join(n, shared);
	take_plan(n, shared);
}

/* Workers hand their counters over; the leader, last, takes all of them before the memory goes. */
void
bifangShutdownForeignScan(ForeignScanState *node)
{
	BifangScanNode *n = node->fdw_state;
	BifangShared *shared = n == NULL ? NULL : n->shared;
	BfReadCounters *count;
	BfReadCounters mine;

	if (shared == NULL)
		return;
	count = bifang_scan_counters(n->scan);
	if (IsParallelWorker())
	{
		SpinLockAcquire(&shared->mutex);
		bf_read_counters_add(&shared->count, count);
		SpinLockRelease(&shared->mutex);
		/* The leader tells of these lines. */
		count->left_out = (BfLeftOut){0};
	}
	else
	{
		SpinLockAcquire(&shared->mutex);
		mine = shared->count;
		SpinLockRelease(&shared->mutex);
		bf_read_counters_add(count, &mine);
	}
	bifang_scan_share(n->scan, NULL, NULL, NULL);
	n->shared = NULL;
	/* A worker's plan points into the segment, which its end detaches. */
	if (!IsParallelWorker() && n->shared_plan != NULL)
	{
		dsm_detach(n->shared_plan);
		n->shared_plan = NULL;
	}
}
