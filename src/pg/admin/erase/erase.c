/*
 * pg/admin/erase/erase.c: CALL bifang.erase(table) removes every older copy of the deleted rows.
 *
 * Each step is a transaction of its own. For each lake table (history.c):
 *
 *   1. Close the ledgers, after their writers.
 *   2. Flush, and rewrite the files that have deleted rows. New snapshots follow, whose manifests
 *      say nothing of the old files.
 *   3. Wait for the transactions and consumers that need an earlier state.
 *   4. Expire the earlier snapshots, release the ledgers, purge the key index, and list the files
 *      that nothing references. If anything older has stayed, begin again at 1.
 *   5. Wait for the transactions that have not seen that, and remove the files for good.
 *
 * Then, once for the call (records.c):
 *
 *   6. Replace the statistics, and empty the shared caches.
 *   7. Wait again, and overwrite the dead rows of our heap tables and the keys in their indexes.
 *
 * No step leaves a record for the next call. After an error or a crash the table is whole, its old
 * files are ordinary garbage, and another call does all steps again.
 *
 * A wait holds no lock and no snapshot. It ends with an error after lock_timeout.
 */
#include "pg/admin/erase/internal.h"

#include "access/xact.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "tcop/utility.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "utils/wait_event.h"

#include "pg/catalog/rows/rows.h"
#include "pg/maintain/lake.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/server/progress.h"
#include "pg/server/scrub.h"
#include "pg/server/settings.h"
#include "pg/server/spi.h"
#include "pg/server/stashes.h"
#include "pg/server/storage/cache_file.h"
#include "pg/server/storage/local_cache.h"
#include "pg/server/storage/page_file.h"
#include "pg/server/version.h"

PG_FUNCTION_INFO_V1(bifang_erase);

/* A writer can take an empty ledger, or a commit of another engine can come between two steps. */
#define ROUNDS_MAX 10
#define NOTICE_AFTER_MS 2000

typedef struct Wait
{
	BifangEraseStep is_over;
	const char *what;
	const char *hint;
	int pause_ms_max;
	int patience_ms;	 /* without a lock_timeout; 0 = no end */
	bool names_obstacle; /* BifangErasure.obstacle is the name of `what` */
} Wait;

/* ---- transactions ---- */

static bool
run(BifangErasure *e, BifangEraseStep step)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang erasure");
	bool done;

	SetConfigOption("transaction_isolation", "read committed", PGC_USERSET, PGC_S_SESSION);
	PushActiveSnapshot(GetTransactionSnapshot());
	done = step(e);
	PopActiveSnapshot();
	bifang_scratch_end(scratch);
	bifang_spi_commit(e->fcinfo);
	return done;
}

static void
pause_for(Oid relid, int ms)
{
	static uint32 event = 0;

	bifang_progress_begin(BIFANG_COMMAND_ERASE, relid);
	bifang_progress_phase(BIFANG_PHASE_WAIT);
	(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, ms,
					 bifang_wait_event(&event, "BifangErase"));
	ResetLatch(MyLatch);
	bifang_progress_end();
	CHECK_FOR_INTERRUPTS();
}

static const char *
describe(const BifangErasure *e, const Wait *w)
{
	return w->names_obstacle ? psprintf("%s \"%s\"", w->what, e->obstacle) : w->what;
}

static void
wait_until(BifangErasure *e, const Wait *w)
{
	const TimestampTz began = GetCurrentTimestamp();
	const int patience_ms = LockTimeout > 0 ? LockTimeout : w->patience_ms;
	bool has_told = false;

	for (int ms = 1; !run(e, w->is_over); ms = Min(2 * ms, w->pause_ms_max))
	{
		const long waited_ms = TimestampDifferenceMilliseconds(began, GetCurrentTimestamp());

		if (patience_ms > 0 && waited_ms >= patience_ms)
			ereport(ERROR,
					(errcode(ERRCODE_LOCK_NOT_AVAILABLE), errmsg("the erasure is not complete"),
					 errdetail("It has waited for %s.", describe(e, w)),
					 errhint("%s Then call bifang.erase() again.", w->hint)));
		if (!has_told && waited_ms >= NOTICE_AFTER_MS)
			ereport(NOTICE, (errmsg("waiting for %s", describe(e, w)), errhint("%s", w->hint)));
		has_told = waited_ms >= NOTICE_AFTER_MS;
		pause_for(e->relid, ms);
	}
}

static bool
transactions_have_ended(BifangErasure *e)
{
	return bifang_horizon_has_reached(e->next_xid);
}

static void
outlast_transactions(BifangErasure *e)
{
	static const Wait wait = {
		transactions_have_ended, "older transactions",
		"End the oldest transactions in pg_stat_activity and pg_prepared_xacts, of any database. A "
		"standby or a replication slot can hold one too.",
		100};

	e->next_xid = ReadNextFullTransactionId();
	wait_until(e, &wait);
}

/* ---- a lake table ---- */

/* A transaction can create a consumer, so those of the older ones have to be visible. Unlike a
 * transaction, a consumer may never come. */
static bool
end_history(BifangErasure *e)
{
	static const Wait consumers = {
		bifang_erase_pass_consumers,
		"consumer",
		"Read its changes with bifang.consume(), or drop it. If the table has writers, it has to "
		"read them while bifang.erase() waits.",
		200,
		60 * 1000,
		true};

	if (!run(e, bifang_erase_close_ledgers) || !run(e, bifang_erase_rewrite))
		return false;
	outlast_transactions(e);
	wait_until(e, &consumers);
	return run(e, bifang_erase_expire);
}

static bool
files_are_free(BifangErasure *e)
{
	return !bifang_erased_files_in_doubt(&e->files, e->table_id);
}

/* Is done when it finds nothing to remove. Until a removal commits, another session can write a
 * file of the embedded warehouse again from its rows. */
static bool
remove_files(BifangErasure *e)
{
	const char *path;
	BifangTable t;

	bifang_erase_open(e, &t);
	bifang_progress_begin(BIFANG_COMMAND_ERASE, e->relid);
	path = bifang_erased_files_remove(&e->files, &t);
	bifang_progress_end();
	if (path != NULL)
		e->obstacle =
			MemoryContextStrdup(e->cxt, psprintf("File \"%s\" comes back.", bifang_shown(path)));
	return path == NULL;
}

BIFANG_NORETURN static void
give_up(const BifangErasure *e)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("could not erase all older rows of \"%s\"", get_rel_name(e->relid)),
					errdetail_internal("%s", e->obstacle),
					errhint("bifang.check() and bifang.refs() of the table may show the reason.")));
}

static void
erase_table(BifangErasure *e, Oid relid)
{
	static const Wait commits = {files_are_free, "commits that may be under way",
								 "Let the table's writers finish.", 100};

	e->relid = relid;
	e->table_id = 0;
	for (int round = 1; !end_history(e); round++)
		if (round == ROUNDS_MAX)
			give_up(e);
	outlast_transactions(e);
	wait_until(e, &commits);
	for (int round = 1; !run(e, remove_files); round++)
	{
		if (round == ROUNDS_MAX)
			give_up(e);
		outlast_transactions(e);
	}
	(void) run(e, bifang_erase_records);
}

/* ---- the database; `relid` is the relation that a step works on ---- */

static bool
replace_statistics(BifangErasure *e)
{
	bifang_erase_statistics(e->relid);
	return true;
}

/* No cache can tell which of its entries have the rows. */
static bool
empty_caches(BifangErasure *e)
{
	bifang_cache_file_empty(bifang_cache_file(bifang_store_cache_directory), ERROR);
	bifang_local_cache_empty();
	return bifang_stashes_wipe() && bifang_page_file_forget();
}

static bool
discard_pages(BifangErasure *e)
{
	return bifang_page_file_discard();
}

static bool
list_heaps(BifangErasure *e)
{
	const List *heaps = bifang_erase_heaps();
	MemoryContext caller = MemoryContextSwitchTo(e->cxt);

	e->todo = list_copy(heaps);
	MemoryContextSwitchTo(caller);
	return true;
}

static bool
scrub_heap(BifangErasure *e)
{
	return bifang_scrub_heap(e->relid, XidFromFullTransactionId(e->next_xid));
}

static bool
scrub_entries(BifangErasure *e)
{
	return bifang_scrub_index(bifang_rows_relid("key_entry_idx"));
}

static bool
scrub_blocks(BifangErasure *e)
{
	return bifang_scrub_index(bifang_rows_relid("key_block_idx"));
}

static void
erase_in_database(BifangErasure *e)
{
	static const char keys[] = "a moment without a writer of a primary key";
	static const char keys_hint[] = "Pause the writers of lake tables with a primary key.";
	static const Wait caches = {empty_caches, "the shared caches", "Let queries finish.", 100};
	static const Wait pages = {discard_pages, "queries that read the page cache",
							   "Let queries finish, and close open cursors.", 100};
	static const Wait heap = {scrub_heap, "dead rows that VACUUM cannot remove yet",
							  "Close open cursors, and advance logical replication slots.", 1000};

	bifang_foreach_oid (relid, e->readers)
	{
		e->relid = relid;
		(void) run(e, replace_statistics);
	}
	outlast_transactions(e);
	wait_until(e, &caches);
	wait_until(e, &pages);
	(void) run(e, list_heaps);
	bifang_foreach_oid (relid, e->todo)
	{
		e->relid = relid;
		wait_until(e, &heap);
	}
	if (!e->has_keys)
		return;
	wait_until(e, &(Wait){scrub_entries, keys, keys_hint, 2});
	wait_until(e, &(Wait){scrub_blocks, keys, keys_hint, 2});
}

/* ---- the call ---- */

static void
refuse_other_partitions(Oid parent, const List *tables)
{
	bifang_foreach_oid (relid, find_all_inheritors(parent, NoLock, NULL))
		if (get_rel_relkind(parent) == RELKIND_PARTITIONED_TABLE &&
			get_rel_relkind(relid) != RELKIND_PARTITIONED_TABLE && !list_member_oid(tables, relid))
			ereport(ERROR,
					(errcode(ERRCODE_WRONG_OBJECT_TYPE),
					 errmsg("cannot erase rows of \"%s\"", get_rel_name(parent)),
					 errdetail("Its partition \"%s\" is no lake table.", get_rel_name(relid)),
					 errhint("Call bifang.erase() for each lake partition, and run VACUUM "
							 "FULL on each heap partition.")));
}

/* No partition is changed before all were checked. */
static bool
list_tables(BifangErasure *e)
{
	const List *tables = bifang_tables_of(e->relid);
	MemoryContext caller;

	refuse_other_partitions(e->relid, tables);
	bifang_foreach_oid (relid, tables)
		bifang_erase_check(relid);
	caller = MemoryContextSwitchTo(e->cxt);
	e->todo = list_copy(tables);
	MemoryContextSwitchTo(caller);
	return true;
}

Datum
bifang_erase(PG_FUNCTION_ARGS)
{
	BifangErasure e = {.fcinfo = fcinfo, .cxt = CurrentMemoryContext};

	bifang_require_preloading("lake tables");
	PreventCommandIfReadOnly("bifang.erase()");
	if (PG_ARGISNULL(0))
		ereport(ERROR, (errcode(ERRCODE_NULL_VALUE_NOT_ALLOWED),
						errmsg("the argument of bifang.erase() cannot be NULL")));
	if (fcinfo->context == NULL || !IsA(fcinfo->context, CallContext) ||
		castNode(CallContext, fcinfo->context)->atomic)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_TRANSACTION_TERMINATION),
				 errmsg("bifang.erase() cannot run inside a transaction block or a function"),
				 errdetail("It commits several transactions."),
				 errhint("Commit the DELETE, and send the CALL as a statement of its own.")));
	e.relid = PG_GETARG_OID(0);
	bifang_spi_commit(fcinfo);
	(void) run(&e, list_tables);
	bifang_foreach_oid (relid, e.todo)
		erase_table(&e, relid);
	erase_in_database(&e);
	PG_RETURN_VOID();
}
