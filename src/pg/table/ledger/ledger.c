/*
 * pg/table/ledger/ledger.c: see ledger.h.
 *
 * Savepoints. A writer keeps a stack of marks, innermost first: (subtransaction, end when it first
 * wrote, end recorded by then). Rows that a statement of an outer subtransaction still buffers are
 * written out before a mark is set, so they lie below it and an inner abort leaves them alone.
 *
 *   statement of level 1 buffers rows a b | trigger opens level 2, inserts x | level 2 aborts
 *   ledger:  a b | mark(level 2) | x        -> rewind to the mark: a b
 *
 * Isolation. The visible end of a ledger is the largest end under the reader's snapshot. A
 * transaction with one snapshot for all its statements must therefore not append behind entries
 * that its snapshot does not see, or its own append row would make them visible: it takes only a
 * ledger whose newest end is the one that it sees. So does a statement whose functions have taken
 * snapshots, because a cursor may keep one and would see the statement's rows.
 */
#include "pg/table/ledger/ledger_internal.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "io/publish.h"
#include "log/ledger/recent.h"
#include "pg/catalog/rows/rows.h"
#include "pg/server/changed.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/remove.h"
#include "pg/server/settings.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"

#define NUMBERS_TRIED_MAX 100000

/* Batches of a statement become a row of the tail when they are so many. */
#define TAIL_ROW_BYTES ((int64) 128 << 10)
/* The same where single rows are looked up, because a range of the tail is read whole. */
#define SHORT_ROW_BYTES ((int64) 16 << 10)

#define ENCODER_BYTES_MAX ((size_t) 1 << 30)
#define ENCODER_BYTES_KEPT ((size_t) 4 << 20)

/* Memory of the list's members hangs on TopTransactionContext. */
static dlist_head writers = DLIST_STATIC_INIT(writers);
static BfRecentLedgers recent;
/* Opening ------------------------------------------------------------------------------------- */

static BifangNextEntry
ledger_place(const BifangLedger *l)
{
	return (BifangNextEntry){bifang_ledger_files_end(l), l->end_entry, l->tail_bytes};
}

static BifangWriter *
find_by_ledger(int64 ledger_id)
{
	dlist_iter it;

	dlist_foreach(it, &writers)
	{
		BifangWriter *w = dlist_container(BifangWriter, node, it.cur);

		if (w->ledger.id == ledger_id)
			return w;
	}
	return NULL;
}

/* A writer without its log, linked when nothing can fail any more. */
static BifangWriter *
writer_new(const BifangTarget *target, CommandId cid)
{
	MemoryContext cxt = AllocSetContextCreate(TopTransactionContext, "bifang ledger writer",
											  ALLOCSET_DEFAULT_SIZES);
	BifangWriter *w = MemoryContextAllocZero(cxt, sizeof *w);

	w->cxt = cxt;
	w->cid = cid;
	w->ledger.table_id = target->table_id;
	w->key_id = target->key_id;
	w->subid = GetCurrentSubTransactionId();
	w->merges = !target->keeps_batches;
	return w;
}

/* False: the files are damaged, says *err. */
static bool
open_log(BifangWriter *w, BfError *err)
{
	if (w->log == NULL)
		w->log = bifang_log_open(w->ledger.id, w->ledger.live_dir, w->start.files, err);
	return w->log != NULL;
}

/* False: the ledger is damaged, says *err, and nothing is changed. Whether it is nobody looks for
 * a transaction that begins in the tail. */
static bool
writer_open(BifangWriter *w, const BifangLedger *l, BfError *err)
{
	Assert(l->state == BIFANG_LEDGER_OPEN);
	Assert(bifang_ledger_is_locked(l->id) && find_by_ledger(l->id) == NULL);
	w->ledger = *l;
	w->ledger.live_dir = MemoryContextStrdup(w->cxt, l->live_dir);
	w->ledger.table_uuid = w->ledger.catalog = w->ledger.ns = w->ledger.table = NULL;
	w->ledger.origin = w->ledger.offload_path = w->ledger.lost = NULL;
	w->start = w->end = w->recorded = ledger_place(l);
	if (!l->in_wal && bifang_tail_kb == 0 && !open_log(w, err))
		return false;
	bifang_tail_begin(w);
	dlist_push_tail(&writers, &w->node);
	return true;
}

/* Of the ledger's last segment and its tail. */
static int64
bytes_before(BifangNextEntry end)
{
	return end.files.position + end.tail_bytes;
}

static bool
ledger_full(BifangNextEntry end)
{
	return end.files.segment > 0 || bytes_before(end) >= (int64) bifang_ledger_kb_max * 1024;
}

/* Of who has its lock. NULL: it is not ours to write. */
static BifangLedger *
read_ledger(const BifangTarget *target, int64 ledger_id)
{
	/* Somebody may be closing it, who needs its lock no more. */
	BifangLedger *l = bifang_catalog_ledger_at_rest(ledger_id);
	Snapshot snap;

	if (l == NULL || l->state != BIFANG_LEDGER_OPEN || l->table_id != target->table_id ||
		strcmp(l->origin, bifang_catalog_origin()) != 0)
		return NULL;
	/* The previous holder is visible now: it left the list of running transactions before it let
	 * the lock go. */
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_catalog_ledger_ends(l, snap);
	UnregisterSnapshot(snap);
	return l;
}

/* Locked, still open, and not beyond what this transaction sees: then it is ours. Returns the
 * newest state of the ledger or NULL, unlocked. */
static BifangLedger *
claim_ledger(const BifangTarget *target, int64 ledger_id, CommandId cid)
{
	BifangLedger *l;
	bool good;

	if (!bifang_claim_ledger(ledger_id))
		return NULL;
	l = read_ledger(target, ledger_id);
	good = l != NULL && !ledger_full(ledger_place(l));
	if (good &&
		(IsolationUsesXactSnapshot() || (cid < GetCurrentCommandId(false) && ActiveSnapshotSet())))
	{
		const BifangLedger *seen =
			bifang_catalog_ledger(ledger_id, IsolationUsesXactSnapshot() ? GetTransactionSnapshot()
																		 : GetActiveSnapshot());

		good = seen != NULL && seen->end_entry == l->end_entry;
	}
	if (good && !l->in_wal)
	{
		BifangMark ours = bifang_mark_of_ledger(target->table_uuid, target->ns, target->table);

		bifang_owner_claim(NULL, l->live_dir, &ours);
	}
	if (good)
		return l;
	bifang_unlock_ledger(ledger_id);
	return NULL;
}

/* False: somebody has the directory, a lost transaction, another database or a catalog that was
 * dropped, and with it the number: it may come back. */
static bool
make_directory(const BifangTarget *target, const char *dir)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "new ledger", BIFANG_ARENA_MAX_METADATA);
	const BifangMark mark = bifang_mark_of_ledger(target->table_uuid, target->ns, target->table);
	const char *owner = bifang_mark_text(&mark);
	BfError err = {0};
	BfStatus status = bf_publish_bytes(arena, NULL, psprintf("%s/" BF_OWNER_FILE, dir), owner,
									   strlen(owner), &err);

	/* Whose it is comes first: a directory that doesn't say so holds no rows. */
	if (status == BF_OK)
		status = bf_exec_ledger_create(arena, dir, target->schema, &err);
	if (status != BF_OK && status != BF_ERR_CONFLICT)
		bifang_report(&err);
	bifang_arena_free(arena);
	return status == BF_OK;
}

/* A catalog's first ledger begins behind those of one that was dropped, and a table's behind those
 * that it had in another catalog. A restore sets the sequence back after it has loaded rows. */
static int64
new_number(const BifangTarget *target)
{
	const int64 newest = bifang_catalog_last_ledger_id();
	int64 id = bifang_catalog_new_ledger_id();
	int64 last = id == 1 ? bifang_mark_last_ledger() : 0;

	if (id < newest)
		last = Max(last, newest);
	if (id < target->first_ledger)
		last = Max(last, target->first_ledger - 1);
	if (last == 0)
		return id;
	bifang_catalog_reserve_ledger_ids(last);
	return bifang_catalog_new_ledger_id();
}

/* Differs after a failover or a restore. A disk that was set back shows no sign of it, so each
 * start of the server counts as one. Up to release 0.4 it was WAL's timeline. */
static uint32
our_timeline(void)
{
	const uint32 start = hash_bytes((const unsigned char *) &PgStartTime, sizeof PgStartTime);

	return (hash_combine(start, bifang_rows_relid("ledger")) & PG_INT32_MAX) | 1 << 30;
}

/* On another timeline the ledger may have gone on, and positions may count those entries. */
static bool
is_on_our_timeline(const BifangLedger *l)
{
	return l->timeline == our_timeline() || l->timeline == GetWALInsertionTimeLine();
}

/* Locked, and without a row. The caller ends the numbering. */
static BifangLedger *
number_ledger(const BifangTarget *target)
{
	BifangLedger *l = palloc0(sizeof *l);
	BifangFileId taken;

	l->state = BIFANG_LEDGER_OPEN;
	l->in_wal = target->in_wal;
	l->timeline = our_timeline();
	l->schema_id = target->schema->schema_id;
	l->table_id = target->table_id;
	l->table_uuid = target->table_uuid;
	l->catalog = target->catalog;
	l->ns = target->ns;
	l->table = target->table;
	l->origin = bifang_catalog_origin();
	bifang_numbering_begin(l->table_id);
	for (int attempt = 0;; attempt++)
	{
		CHECK_FOR_INTERRUPTS();
		if (attempt > NUMBERS_TRIED_MAX)
			ereport(ERROR, (errcode(ERRCODE_DUPLICATE_FILE),
							errmsg("no free number for a ledger in \"%s\"", target->live_dir)));
		/* Locked before there is anything to find: whoever meets an unlocked directory without a
		 * row knows that its transaction is gone. */
		l->id = new_number(target);
		(void) bifang_lock_ledger(l->id, true);
		l->live_dir = psprintf("%s/" INT64_FORMAT, target->live_dir, l->id);
		if (l->in_wal ? !bifang_file_id(l->live_dir, &taken) : make_directory(target, l->live_dir))
			break;
		bifang_unlock_ledger(l->id);
	}
	return l;
}

static BifangLedger *
create_ledger(const BifangTarget *target, CommandId cid)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "new ledger", BIFANG_ARENA_MAX_METADATA);
	BifangLedger *l = number_ledger(target);
	const char *schema = NULL;

	if (l->in_wal)
		BIFANG_CALL(bf_exec_ledger_schema_text, arena, target->schema, &schema);
	bifang_catalog_insert_ledger(l, schema, cid);
	bifang_arena_free(arena);
	bifang_numbering_end(l->table_id);
	return l;
}

BifangLedger *
bifang_ledger_of_load(const BifangTarget *target, const char *dir, int64 rows, int64 bytes,
					  CommandId cid)
{
	BifangTarget without_directory = *target;
	BifangLedger *l;

	without_directory.in_wal = true;
	l = number_ledger(&without_directory);
	l->in_wal = false;
	l->state = BIFANG_LEDGER_OFFLOADED;
	/* Caches know an object by its name, and numbers come again after a restore. */
	l->offload_path = psprintf("%s/" INT64_FORMAT "-" INT64_FORMAT BF_LOAD_FILE_SUFFIX, dir, l->id,
							   (int64) bifang_host()->now_us(bifang_host()));
	l->end_entry = l->files_entry = rows;
	l->end_position = bytes;
	bifang_catalog_insert_ledger(l, NULL, cid);
	bifang_numbering_end(l->table_id);
	bifang_catalog_insert_append(l, bifang_ledger_files_end(l), PG_INT64_MAX, cid);
	return l;
}

/* A ledger has one schema, and one kind of storage. */
static bool
suits(const BifangLedger *l, const BifangTarget *target)
{
	return l->schema_id == target->schema->schema_id && l->in_wal == target->in_wal;
}

/* A writer on a ledger that was claimed. NULL, and unlocked: it is damaged. */
static BifangWriter *
write_claimed(const BifangTarget *target, const BifangLedger *l, CommandId cid)
{
	BifangWriter *w = writer_new(target, cid);
	BfError err = {0};

	/* Only here, because the row's lock keeps the worker from closing the ledger. */
	if (!bf_recent_is_as_left(&recent, l))
		bifang_catalog_sign_ledger(l->id);
	if (writer_open(w, l, &err))
		return w;
	/* Its readers are told, and check() tells. Rows go on coming meanwhile. */
	bifang_warn(LOG, &err);
	MemoryContextDelete(w->cxt);
	bifang_unlock_ledger(l->id);
	return NULL;
}

/* A writer on the ledger, if it is free and good. */
static BifangWriter *
write_ledger(const BifangTarget *target, int64 ledger_id, CommandId cid)
{
	const BifangLedger *claimed;

	if (find_by_ledger(ledger_id) != NULL)
		return NULL;
	claimed = claim_ledger(target, ledger_id, cid);
	if (claimed == NULL)
		return NULL;
	if (suits(claimed, target) && is_on_our_timeline(claimed))
		return write_claimed(target, claimed, cid);
	bifang_unlock_ledger(ledger_id);
	return NULL;
}

/* The one that this backend wrote last, else the next that is free, all around: if everybody began
 * at the first, writers would keep taking each other's. */
static BifangWriter *
write_free_ledger(const BifangTarget *target, CommandId cid)
{
	int64 last = bf_recent_ledger(&recent, target->table_id).ledger_id;
	BifangWriter *w = last != 0 ? write_ledger(target, last, cid) : NULL;
	List *ledgers;
	int from = 0;

	if (w != NULL)
		return w;
	ledgers = bifang_catalog_open_ledgers(target->table_id, NULL);
	for (int i = 0; i < list_length(ledgers); i++)
		if (((BifangLedger *) list_nth(ledgers, i))->id == last)
			from = i + 1;
	for (int i = 0; w == NULL && i < list_length(ledgers); i++)
	{
		const BifangLedger *l = list_nth(ledgers, (from + i) % list_length(ledgers));

		w = suits(l, target) ? write_ledger(target, l->id, cid) : NULL;
	}
	return w;
}

bool
bifang_writer_exists(int64 table_id)
{
	bool found = false;
	dlist_iter it;

	dlist_foreach(it, &writers) found |=
		dlist_container(BifangWriter, node, it.cur)->ledger.table_id == table_id;
	return found;
}

BifangWriter *
bifang_writer_get(const BifangTarget *target, CommandId cid)
{
	BfError err = {0};
	BifangWriter *w;
	dlist_iter it;

	dlist_foreach(it, &writers)
	{
		w = dlist_container(BifangWriter, node, it.cur);
		if (bifang_writer_takes(w, cid) && !w->broken && suits(&w->ledger, target) &&
			is_on_our_timeline(&w->ledger) && w->ledger.table_id == target->table_id)
			return w;
	}

	w = write_free_ledger(target, cid);
	if (w != NULL)
		return w;
	w = writer_new(target, cid);
	w->created = !target->in_wal;
	if (!writer_open(w, create_ledger(target, cid), &err))
		bifang_report(&err);
	return w;
}

/* Writing ------------------------------------------------------------------------------------- */

/* Before the first change that an abort of the current subtransaction has to take back. */
static void
set_mark(BifangWriter *w)
{
	SubTransactionId current = GetCurrentSubTransactionId();
	BifangWriterMark *mark;

	Assert(w->marks == NULL || w->marks->subid <= current);
	if (w->subid == current || (w->marks != NULL && w->marks->subid == current))
		return;
	if (w->before_mark != NULL)
		w->before_mark(w, current);
	mark = MemoryContextAlloc(w->cxt, sizeof *mark);
	mark->subid = current;
	mark->end = w->end;
	mark->recorded = w->recorded;
	mark->in_files = w->in_files;
	mark->cid = w->cid;
	mark->outer = w->marks;
	Assert(mark->end.entry >= mark->recorded.entry && mark->recorded.entry >= w->start.entry);
	w->marks = mark;
}

void
bifang_writer_join(BifangWriter *w, SubTransactionId subid, BifangBeforeMark before_mark)
{
	w->before_mark = before_mark;
	if (subid == GetCurrentSubTransactionId())
		set_mark(w);
}

/* Of the backend, reset after each use; one that grew large is not kept. */
static BfArena *
encoder_arena(void)
{
	static BfArena *arena = NULL;

	if (arena != NULL && bf_arena_bytes(arena) > ENCODER_BYTES_KEPT)
	{
		BfArena *large = arena;

		arena = NULL;
		bifang_arena_free(large);
	}
	if (arena == NULL)
		arena = bifang_arena(TopMemoryContext, "ledger rows", ENCODER_BYTES_MAX);
	bf_arena_reset(arena);
	return arena;
}

/* A transaction that has become too large for the tail goes on in the files. Rows of a statement of
 * an outer subtransaction stay where they are: what an abort of the inner one would take back in
 * the catalog had to be taken back in the files, too. */
static void
leave_tail(BifangWriter *w, size_t bytes, CommandId cid)
{
	BfError err = {0};

	if (w->in_files || w->retired || bifang_tail_takes(w, bytes) ||
		(open_log(w, &err) && bifang_tail_settle(w, cid, &err)))
		return;
	/* Its readers are told, and check() tells. The tail takes rows of any size. */
	bifang_warn(LOG, &err);
	w->retired = true;
}

static void
record_range(BifangWriter *w)
{
	bool wakes = w->end.tail_bytes / TAIL_ROW_BYTES > w->recorded.tail_bytes / TAIL_ROW_BYTES;

	bifang_tail_record(w);
	/* More rows follow. Meanwhile the WAL writer does what they and COMMIT would wait for. */
	if (wakes)
		XLogSetAsyncXactLSN(XactLastRecEnd);
}

void
bifang_writer_append(BifangWriter *w, const BfSchema *schema, const BfBatch *batch,
					 const int32_t *rows, int32_t n_rows, CommandId cid, SubTransactionId subid)
{
	const BfHost *host = bifang_host();
	bool own = subid == GetCurrentSubTransactionId();
	BfEncodedRows encoded;

	Assert(n_rows > 0);
	Assert(bifang_ledger_is_locked(w->ledger.id));
	if (w->broken)
		ereport(ERROR, (errcode(ERRCODE_IO_ERROR),
						errmsg("ledger " INT64_FORMAT " could not be restored after an error",
							   w->ledger.id),
						errhint("End the transaction; the next one repairs the ledger.")));
	/* Which may write out others' rows: before these are in the arena. */
	if (own)
		set_mark(w);
	BIFANG_CALL(bf_exec_ledger_encode, encoder_arena(), schema, batch, rows, n_rows, &encoded);
	encoded.codec = bifang_log_codec();
	if (own)
		leave_tail(w, encoded.bytes, cid);
	else /* should this fail, an abort of the inner subtransaction would not take it back */
		w->broken = true;
	if (w->in_files)
	{
		BIFANG_CALL(bf_exec_ledger_append, w->log->writer, &encoded, host->now_us(host) / 1000);
		w->end.files = bf_ledger_writer_end(w->log->writer);
		w->end.entry = w->end.files.entry;
	}
	else
		bifang_tail_append(w, &encoded, host->now_us(host) / 1000);
	w->broken = false;
	w->cid = Max(w->cid, cid);
	/* The statement does not come back to a writer that has retired. */
	if (own && !w->in_files &&
		(w->retired || w->end.tail_bytes - w->recorded.tail_bytes >=
						   (w->looked_up ? SHORT_ROW_BYTES : TAIL_ROW_BYTES)))
		record_range(w);
}

void
bifang_writer_expect_lookups(BifangWriter *w)
{
	w->looked_up = true;
}

void
bifang_writer_record(BifangWriter *w)
{
	w->retired |= ledger_full(w->end);
	if (bifang_place_same(w->end, w->recorded))
		return;
	set_mark(w);
	Assert(w->end.entry > w->recorded.entry);
	if (w->in_files)
		bifang_catalog_insert_append(&w->ledger, w->end.files, PG_INT64_MAX, w->cid);
	else
		bifang_tail_record(w);
	w->recorded = w->end;
}

bool
bifang_writer_takes(const BifangWriter *w, CommandId cid)
{
	return !w->retired && w->cid <= cid;
}

int64
bifang_writer_end(const BifangWriter *w)
{
	return w->end.entry;
}

int64
bifang_writer_ledger_id(const BifangWriter *w)
{
	return w->ledger.id;
}

void
bifang_writer_updated(int64 ledger_id)
{
	BifangWriter *w = find_by_ledger(ledger_id);

	if (w == NULL)
		return;
	w->updates = true;
	if (w->ledger.in_wal)
		bifang_writer_index_keys(w);
}

int64
bifang_writer_start(int64 ledger_id)
{
	const BifangWriter *w = find_by_ledger(ledger_id);

	return w != NULL ? w->start.entry : 0;
}

bool
bifang_writer_has_added(int64 ledger_id)
{
	const BifangWriter *w = find_by_ledger(ledger_id);

	return w != NULL && w->end.entry > w->start.entry;
}

bool
bifang_writer_retire(int64 ledger_id)
{
	BifangWriter *w = find_by_ledger(ledger_id);

	if (w == NULL)
		return false;
	bifang_catalog_before_ledgers(w->ledger.table_id);
	w->retired = true;
	if (w->log != NULL)
		BIFANG_CALL(bf_ledger_writer_sync, w->log->writer);
	return true;
}

bool
bifang_writer_settle(const BifangTarget *target, const BifangLedger *seen)
{
	BifangWriter *w = find_by_ledger(seen->id);
	const BifangLedger *l;
	BfError err = {0};

	if (seen->in_wal)
		return false;
	bifang_catalog_before_ledgers(target->table_id);
	if (w == NULL)
	{
		/* What was copied from another database stays as that has it. */
		if (bifang_owner_of(NULL, seen->live_dir, seen->table_uuid) != BIFANG_OWNER_OURS)
			return false;
		l = claim_ledger(target, seen->id, GetCurrentCommandId(false));
		w = l != NULL ? write_claimed(target, l, GetCurrentCommandId(false)) : NULL;
		if (w == NULL)
			return false;
	}
	if (w->in_files || w->broken)
		return w->in_files;
	set_mark(w);
	if (open_log(w, &err) && bifang_tail_settle(w, GetCurrentCommandId(true), &err))
		return true;
	bifang_warn(LOG, &err);
	return false;
}

/* Ends ---------------------------------------------------------------------------------------- */

/* Full ledgers are closed here: the command that made one does not see its row. */
static void
close_if_full(BifangWriter *w)
{
	BifangLedger *l;

	if (!ledger_full(w->recorded))
		return;
	CommandCounterIncrement();
	l = bifang_catalog_ledger(w->ledger.id, NULL);
	/* This transaction may have closed or even offloaded it already. */
	if (l == NULL || l->state != BIFANG_LEDGER_OPEN)
		return;
	Assert(l->end_entry == w->recorded.entry);
	l->state = BIFANG_LEDGER_CLOSED;
	bifang_catalog_update_ledger(l);
}

void
bifang_writers_sync(void)
{
	dlist_iter it;

	if (dlist_is_empty(&writers))
		return;
	/* A commit has no snapshot, and a change of a table with TOAST needs one. */
	PushActiveSnapshot(GetTransactionSnapshot());
	dlist_foreach(it, &writers)
	{
		BifangWriter *w = dlist_container(BifangWriter, node, it.cur);

		close_if_full(w);
		if (w->in_files && !bifang_place_same(w->recorded, w->start))
			BIFANG_CALL(bf_ledger_writer_sync, w->log->writer);
		bifang_writer_index_keys(w);
		bifang_tail_fill_cache(w);
	}
	PopActiveSnapshot();
}

static void
leave_for_next(BifangWriter *w)
{
	bf_recent_record_end(&recent, (BfRecentLedger){w->ledger.table_id, w->ledger.id, w->end.entry,
												   w->end.files.entry});
}

/* Runs in commit and abort: nothing here may raise. */
static void
forget_writer(BifangWriter *w, BifangFate fate)
{
	char dir[MAXPGPATH];
	bool remove = fate == BIFANG_FATE_CUT && w->created;
	bool goes_on = fate == BIFANG_FATE_KEEP && !w->retired && !w->broken;
	BifangRemoved removed;
	BfError err = {0};

	/* Whoever leaves bytes behind that count nowhere has synced those that do. */
	Assert(fate == BIFANG_FATE_CUT || w->broken || bifang_place_same(w->end, w->recorded));

	dlist_delete(&w->node);
	if (fate != BIFANG_FATE_CUT)
		bifang_changed_add_bytes(w->ledger.table_id, bytes_before(w->end) - bytes_before(w->start));
	if (goes_on)
		leave_for_next(w);
	if (remove)
		strlcpy(dir, w->ledger.live_dir, sizeof dir);
	if (w->log != NULL && fate == BIFANG_FATE_CUT && !remove &&
		bf_ledger_writer_rewind(w->log->writer, w->start.files, &err) != BF_OK)
		bifang_warn(LOG, &err);
	if (w->log != NULL && goes_on)
		bifang_log_keep(w->log);
	else if (w->log != NULL)
		bifang_log_close(w->log);
	MemoryContextDelete(w->cxt);
	if (remove && bifang_remove(dir, BIFANG_REMOVE_LEDGER, NULL, NULL, &removed, &err) != BF_OK)
		bifang_warn(LOG, &err);
}

void
bifang_writer_leave(int64 ledger_id)
{
	BifangWriter *w = find_by_ledger(ledger_id);

	if (w == NULL)
		return;
	Assert(w->start.entry == w->end.entry && w->subid == GetCurrentSubTransactionId());
	Assert(bifang_place_same(w->end, w->recorded));
	if (w->log != NULL)
		BIFANG_CALL(bf_ledger_writer_sync, w->log->writer);
	bifang_writer_index_keys(w);
	forget_writer(w, BIFANG_FATE_CLOSE);
	bifang_unlock_ledger(ledger_id);
}

void
bifang_writers_end(BifangFate fate)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &writers)
		forget_writer(dlist_container(BifangWriter, node, it.cur), fate);
	Assert(dlist_is_empty(&writers));
}

static void
writer_abort_sub(BifangWriter *w, SubTransactionId subid)
{
	BifangWriterMark *mark = w->marks;
	BfError err = {0};

	if (mark == NULL || mark->subid != subid)
		return;
	Assert(mark->recorded.entry <= w->recorded.entry);
	if (w->log != NULL && bf_ledger_writer_rewind(w->log->writer, mark->end.files, &err) != BF_OK)
	{
		w->broken = true;
		bifang_warn(LOG, &err);
	}
	w->end = mark->end;
	w->recorded = mark->recorded;
	w->in_files = mark->in_files;
	if (!w->in_files)
		bifang_tail_rewind(w);
	w->cid = mark->cid;
	w->indexed = Min(w->indexed, w->recorded.entry);
	w->marks = mark->outer;
	pfree(mark);
}

static void
writer_commit_sub(BifangWriter *w, SubTransactionId subid, SubTransactionId parent)
{
	BifangWriterMark *mark = w->marks;

	if (w->subid == subid)
		w->subid = parent;
	if (mark == NULL || mark->subid != subid)
		return;
	if (w->subid == parent || (mark->outer != NULL && mark->outer->subid == parent))
	{
		w->marks = mark->outer;
		pfree(mark);
	}
	else
		mark->subid = parent;
}

void
bifang_writers_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort)
{
	dlist_mutable_iter it;

	dlist_foreach_modify(it, &writers)
	{
		BifangWriter *w = dlist_container(BifangWriter, node, it.cur);

		if (!abort)
			writer_commit_sub(w, subid, parent);
		else if (w->subid == subid)
			forget_writer(w, BIFANG_FATE_CUT);
		else
			writer_abort_sub(w, subid);
	}
}
