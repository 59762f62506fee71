/*
 * pg/entry/xact.c: what happens at COMMIT, PREPARE TRANSACTION and ROLLBACK, in this order.
 * README.md lists the steps.
 *
 *   before_commit    may raise, which aborts the transaction
 *                    -- the server writes the commit record --
 *   after_end        must not raise, and waits for no network
 *                    -- the server releases the locks --
 *   after_locks      outside catalogs get the commit
 */
#include "pg/entry/internal.h"

#include "access/xact.h"
#include "utils/resowner.h"

#include "pg/admin/hooks.h"
#include "pg/catalog/remote/remote.h"
#include "pg/catalog/remote/remote_connection.h"
#include "pg/ddl/tables/comments.h"
#include "pg/ddl/tables/dumped_readers.h"
#include "pg/dml/hooks.h"
#include "pg/ingest/hooks.h"
#include "pg/outside/outside.h"
#include "pg/scan/read/kind.h"
#include "pg/server/activity.h"
#include "pg/server/changed.h"
#include "pg/server/embedded.h"
#include "pg/table/owner/witness.h"
#include "pg/table/write/modify.h"
#include "pg/worker/worker.h"

static void
before_commit(void)
{
	/* Steps that an abort can take back. */
	bifang_dumped_readers_before_commit();
	bifang_comments_before_commit();
	bifang_slots_persist();
	bifang_delivery_prepare();
	bifang_outside_remove_old_views();
	/* The ledgers' bytes become durable. A failed sync fails the transaction. */
	bifang_writes_make_durable();
	bifang_embedded_store_changes();
	bifang_witness_before_commit();
	/* Kafka cannot take records back, so it gets them after every other step that can fail. */
	bifang_outboxes(BIFANG_OUTBOX_SEND, InvalidSubTransactionId);
	/* The steps above may have been the transaction's first write. */
	bifang_changed_before_commit();
}

/* COMMIT PREPARED calls no callback. Whatever would need one is refused first, while an abort can
 * still cut the ledgers. */
static void
before_prepare(void)
{
	bifang_slots_refuse_prepare();
	bifang_outboxes(BIFANG_OUTBOX_REFUSE_PREPARE, InvalidSubTransactionId);
	bifang_dumped_readers_before_commit();
	bifang_comments_before_commit();
	bifang_writes_make_durable();
	bifang_embedded_store_changes();
	bifang_writes_hand_over();
	bifang_changed_before_commit();
}

/* A parallel worker has only read, so this is all that it needs. */
static void
end_reading(bool kept)
{
	bifang_remotes_close();
	bifang_activity_count();
	bifang_mirrors_forget_reads();
	bifang_embedded_end();
	bifang_changed_end(kept);
}

static void
after_end(XactEvent event)
{
	bifang_slots_end(event != XACT_EVENT_ABORT);
	bifang_comments_end();
	bifang_dumped_readers_end();
	bifang_dump_end();
	bifang_remote_forget_pointers();
	/* A load's threads stop before an abort removes the files that they write. */
	bifang_loads_free();
	bifang_writes_end(event);
	bifang_outboxes(BIFANG_OUTBOX_FORGET, InvalidSubTransactionId);
	end_reading(event != XACT_EVENT_ABORT);
}

/* The worker that delivers needs the table's lock, which the transaction had. */
static void
after_locks(ResourceReleasePhase phase, bool committed, bool top_level, void *arg)
{
	if (phase == RESOURCE_RELEASE_AFTER_LOCKS && top_level &&
		CurrentResourceOwner == TopTransactionResourceOwner)
		bifang_delivery_start(committed);
}

static void
on_transaction(XactEvent event, void *arg)
{
	switch (event)
	{
		case XACT_EVENT_PRE_COMMIT: before_commit(); break;
		case XACT_EVENT_PRE_PREPARE: before_prepare(); break;
		case XACT_EVENT_COMMIT:
		case XACT_EVENT_PREPARE:
		case XACT_EVENT_ABORT: after_end(event); break;
		case XACT_EVENT_PARALLEL_COMMIT:
		case XACT_EVENT_PARALLEL_ABORT: end_reading(false); break;
		case XACT_EVENT_PARALLEL_PRE_COMMIT: break;
	}
}

/* RELEASE passes what a savepoint has done to its parent, and ROLLBACK TO takes it back. */
static void
on_subtransaction(SubXactEvent event, SubTransactionId subid, SubTransactionId parent, void *arg)
{
	const bool abort = event == SUBXACT_EVENT_ABORT_SUB;

	if (!abort && event != SUBXACT_EVENT_COMMIT_SUB)
		return;
	bifang_slots_end_sub(abort);
	if (abort)
		bifang_remotes_close_busy();
	bifang_loads_end_sub(subid, parent, abort);
	bifang_writes_end_sub(subid, parent, abort);
	if (!abort)
		return;
	bifang_embedded_abort_sub(subid);
	bifang_outboxes(BIFANG_OUTBOX_ABORT_SUB, subid);
}

void
bifang_install_transaction_callbacks(void)
{
	RegisterXactCallback(on_transaction, NULL);
	RegisterSubXactCallback(on_subtransaction, NULL);
	RegisterResourceReleaseCallback(after_locks, NULL);
}
