/*
 * pg/table/ledger/ledger_keys.c: when a ledger's key index (log/ledger/keys.h) is brought up to
 * date.
 *
 * By the transaction that takes the ledger's end past a multiple of ENTRIES_AT_ONCE, when nothing
 * but all of it can be taken back any more. It reads back what the index lacks, its own entries and
 * those of others; every other transaction does nothing, and fewer than so many entries are read by
 * every look-up.
 *
 * Each UPDATE by key is such a look-up and adds a batch of one row, so its writer uses a smaller
 * multiple. The index of a ledger in WAL consists of rows, which a rollback takes back, so it is
 * brought up to date at the end of the statement. A long transaction of updates then stays linear.
 */
#include "pg/table/ledger/ledger_internal.h"

#include "access/xact.h"
#include "utils/snapmgr.h"

#include "read/readers/ledger_keys.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/ledger/locks.h"

#define ENTRIES_AT_ONCE 1024
#define UPDATED_AT_ONCE 64

static bool
is_due(const BifangWriter *w)
{
	int64 before = w->in_files ? w->start.files.entry : w->start.entry;
	int64 step = w->updates ? UPDATED_AT_ONCE : ENTRIES_AT_ONCE;

	return w->key_id > 0 && !w->broken && w->recorded.entry / step > Max(before, w->indexed) / step;
}

/* A ledger that is damaged, or a disk that is full, costs the index and not the transaction. */
static void
index_ledger(const BifangWriter *w, const BifangLedger *l, Snapshot snap)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "key index", BIFANG_ARENA_MAX_SCAN);
	BfError err = {0};
	BfStatus status = bf_exec_index_keys(arena, l->live_dir, bifang_ledger_tail(l, snap),
										 l->end_entry, w->key_id, &err);

	if (status == BF_ERR_HOST || status == BF_ERR_CANCEL)
		bifang_report(&err);
	if (status != BF_OK)
		bifang_warn(LOG, &err);
}

void
bifang_writer_index_keys(BifangWriter *w)
{
	BifangScratch scratch;
	const BifangLedger *l;
	Snapshot snap;

	if (!is_due(w))
		return;
	Assert(bifang_ledger_is_locked(w->ledger.id));
	scratch = bifang_scratch_begin("bifang key index");
	CommandCounterIncrement();
	snap = RegisterSnapshot(GetLatestSnapshot());
	l = bifang_catalog_ledger(w->ledger.id, snap);
	/* This transaction may have offloaded it, or dropped its table. */
	if (l != NULL && (l->state == BIFANG_LEDGER_OPEN || l->state == BIFANG_LEDGER_CLOSED))
		index_ledger(w, l, snap);
	w->indexed = w->recorded.entry;
	UnregisterSnapshot(snap);
	bifang_scratch_end(scratch);
}
