/*
 * pg/dml/change/row_deleter.c: see row_deleter.h.
 */
#include "pg/dml/change/row_deleter.h"

#include "utils/snapmgr.h"

#include "pg/dml/change/row_digests.h"
#include "pg/dml/change/turn.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/ledger.h"

/* The statement's changes of one file or ledger; an id of 0 means that there is none yet. */
typedef struct OfSource
{
	int64 key;
	BifangChange deletes;
	BifangChange replaces;
	bool is_whole; /* the whole file is deleted, and the scan will still return its rows */
} OfSource;

bool
bifang_row_is_free(const BifangRowDeleter *t, const BifangRowLock *wanted, Snapshot seen,
				   BifangTaker *taker)
{
	if (bifang_deleted_find(t->deleted, wanted->table_id, wanted->source, wanted->row, seen, taker))
		return false;
	*taker = (BifangTaker){.running = bifang_row_locks_blocker(t->locks, wanted)};
	return !TransactionIdIsValid(taker->running);
}

/* The message is that of heaps. */
bool
bifang_taker_is_statement(const BifangTaker *taker, CommandId cid, CmdType operation)
{
	if (taker->own && taker->cid != cid)
		ereport(ERROR, (errcode(ERRCODE_TRIGGERED_DATA_CHANGE_VIOLATION),
						errmsg("tuple to be %s was already modified by an operation triggered by "
							   "the current command",
							   operation == CMD_UPDATE ? "updated" : "deleted"),
						errhint("An AFTER trigger can change other rows of the statement.")));
	return taker->own;
}

void
bifang_taker_successor(const BifangTaker *taker, BifangSuccessors *known, int64 *ledger_id,
					   int64 *entry)
{
	Snapshot now = RegisterSnapshot(GetLatestSnapshot());

	bifang_changes_successor(&taker->change, taker->ordinal, now, known, ledger_id, entry);
	UnregisterSnapshot(now);
}

void
bifang_deleter_open(BifangRowDeleter *t)
{
	HASHCTL ctl = {.keysize = sizeof(int64), .entrysize = sizeof(OfSource), .hcxt = t->cxt};
	MemoryContext old;

	if (t->deleted != NULL)
		return;
	old = MemoryContextSwitchTo(t->cxt);
	t->of_sources = hash_create("bifang changes", 16, &ctl, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	t->like.lane = bifang_turn_lane(t->like.table_id);
	t->deleted = bifang_deleted_open();
	t->locks = bifang_row_locks_open();
	MemoryContextSwitchTo(old);
}

static OfSource *
of_source(BifangRowDeleter *t, BifangSource source)
{
	bool found;
	OfSource *of = hash_search(t->of_sources, &source.key, HASH_ENTER, &found);

	if (!found)
		*of = (OfSource){source.key};
	return of;
}

static void
insert_change(BifangRowDeleter *t, BifangSource source, char kind, int64 end_entry, BifangChange *c)
{
	*c = t->like;
	c->kind = kind;
	c->source = source;
	c->end_entry = end_entry;
	bifang_changes_insert(c, t->cid);
	t->like.statement_id = c->statement_id;
	bifang_digester_add_change(t->digester, c);
}

/* Records rows that are latched and free, and ascend within the range of one bitmap. */
static void
record_rows(BifangRowDeleter *t, BifangSource source, const BfRowAndSuccessor *rows, int n)
{
	OfSource *of = of_source(t, source);
	BifangChange *c = rows->ordinal < 0 ? &of->deletes : &of->replaces;

	if (c->id == 0)
		insert_change(t, source, rows->ordinal < 0 ? BIFANG_CHANGE_DELETE : BIFANG_CHANGE_BEFORE, 0,
					  c);
	bifang_pending_grows(c);
	bifang_deleted_insert(t->deleted, c, rows, n, t->cid);
	for (int i = 0; i < n; i++)
		bifang_digester_add_row(t->digester, c, rows[i].row);
}

/* ---- one row ---- */

bool
bifang_deleter_try(BifangRowDeleter *t, BifangSource source, int64 row, int64 ordinal,
				   Snapshot seen, BifangTaker *taker)
{
	const BifangRowLock wanted = {t->like.table_id, source.key, row, .exclusive = true};
	bool is_free;

	if (of_source(t, source)->is_whole)
		return true;
	bifang_latch_row(wanted.table_id, source.key, row);
	is_free = bifang_row_is_free(t, &wanted, seen, taker);
	if (is_free)
		record_rows(t, source, &(BfRowAndSuccessor){row, ordinal}, 1);
	bifang_unlatch_row(wanted.table_id, source.key, row);
	return is_free;
}

bool
bifang_deleter_lock(BifangRowDeleter *t, const BifangRowLock *wanted, Snapshot seen,
					BifangTaker *taker)
{
	bool is_free;

	bifang_latch_row(wanted->table_id, wanted->source, wanted->row);
	is_free = bifang_row_is_free(t, wanted, seen, taker);
	if (is_free)
	{
		bifang_row_locks_take(t->locks, wanted);
		bifang_digester_add_lock(t->digester, wanted);
	}
	bifang_unlatch_row(wanted->table_id, wanted->source, wanted->row);
	return is_free;
}

/* ---- a batch ---- */

typedef enum RowState
{
	ROW_FREE,
	ROW_OWN,
	ROW_BUSY
} RowState;

/* The rows of a batch that are in the range of one bitmap, by row and then by their order in the
 * batch. */
typedef struct FileRows
{
	BifangRowToDelete **rows;
	int n;
	uint8 *states; /* RowState, by a row's place in the range */
	CommandId cid; /* the statement's */
} FileRows;

/* Advances to the next group; the first call gets an empty one. Returns false at the end. */
static bool
next_group(FileRows *g, BifangRowToDelete **end)
{
	g->rows += g->n;
	g->n = bf_delete_group_size(g->rows, end);
	return g->n > 0;
}

static void
note_taker(void *arg, int64 row, const BifangTaker *taker)
{
	uint8 *state = &((FileRows *) arg)->states[row % BF_DELETE_RANGE_ROWS];

	*state = Max(*state, taker->own && taker->cid == ((FileRows *) arg)->cid ? ROW_OWN : ROW_BUSY);
}

static void
find_states(BifangRowDeleter *t, FileRows *g, int64 low, int64 high, Snapshot seen)
{
	const int64 source = g->rows[0]->source.key;

	bifang_deleted_find_all(t->deleted, t->like.table_id, source, low, high, seen, note_taker, g);
	if (g->rows[0]->ordinal == BIFANG_ONLY_LOOK)
		return;
	bifang_foreach (const BifangRowLock, lock,
					bifang_row_locks_of_others(t->locks, t->like.table_id, source, low, high))
		g->states[lock->row % BF_DELETE_RANGE_ROWS] = ROW_BUSY;
}

/* Marks the rows that can be taken, and moves *stop back to a row that another transaction has. */
static void
check_group(BifangRowDeleter *t, FileRows *g, Snapshot seen, BifangRowToDelete **stop)
{
	const bool is_whole = of_source(t, g->rows[0]->source)->is_whole;

	for (int i = 0; i < g->n; i++)
		g->states[g->rows[i]->row % BF_DELETE_RANGE_ROWS] = ROW_FREE;
	if (!is_whole && g->n >= BF_DELETE_BITMAP_ROWS_MIN)
		find_states(t, g, g->rows[0]->row, g->rows[g->n - 1]->row, seen);
	for (int i = 0; i < g->n; i++)
	{
		BifangRowToDelete *w = g->rows[i];
		uint8 *state = &g->states[w->row % BF_DELETE_RANGE_ROWS];

		if (!is_whole && g->n < BF_DELETE_BITMAP_ROWS_MIN)
			find_states(t, g, w->row, w->row, seen);
		w->taken = *state == ROW_FREE;
		if (*state == ROW_BUSY)
			*stop = Min(*stop, w);
		*state = Max(*state, ROW_OWN);
	}
}

/* The search finds no rival, but notices a lock that the transaction holds already. */
static void
lock_free_row(BifangRowDeleter *t, const BifangRowToDelete *w)
{
	const BifangRowLock wanted = {t->like.table_id, w->source.key, w->row, .exclusive = true};

	(void) bifang_row_locks_blocker(t->locks, &wanted);
	bifang_row_locks_take(t->locks, &wanted);
}

int
bifang_deleter_try_all(BifangRowDeleter *t, BifangRowToDelete *rows, int n, int64 ordinal,
					   Snapshot seen)
{
	BifangRowToDelete **sorted = palloc(sizeof *sorted * (Size) n);
	BfRowAndSuccessor *taken = palloc(sizeof *taken * (Size) Min(n, BF_DELETE_RANGE_ROWS));
	uint8 *states = palloc0(BF_DELETE_RANGE_ROWS);
	BifangRowToDelete *stop;

	bifang_deleter_open(t);
	BIFANG_CALL(bf_delete_batch_sort, bifang_host(), rows, &n, sorted);
	stop = rows + n;
	bifang_latch_all_rows(t->like.table_id);
	for (FileRows g = {sorted, 0, states, t->cid}; next_group(&g, sorted + n);)
		check_group(t, &g, seen, &stop);
	for (int i = 0; i < n; i++)
	{
		rows[i].taken &= &rows[i] < stop;
		rows[i].ordinal = ordinal == BIFANG_AS_LISTED ? rows[i].ordinal : ordinal;
		ordinal += ordinal >= 0 && rows[i].taken;
	}
	for (FileRows g = {sorted}; next_group(&g, sorted + n);)
	{
		int n_taken = 0;

		for (int i = 0; i < g.n; i++)
			if (g.rows[i]->taken && g.rows[i]->ordinal >= -1)
				taken[n_taken++] = (BfRowAndSuccessor){g.rows[i]->row, g.rows[i]->ordinal};
			else if (g.rows[i]->taken && g.rows[i]->ordinal == BIFANG_ONLY_LOCK)
				lock_free_row(t, g.rows[i]);
		if (n_taken > 0 && !of_source(t, g.rows[0]->source)->is_whole)
			record_rows(t, g.rows[0]->source, taken, n_taken);
	}
	bifang_unlatch_all_rows(t->like.table_id);
	return (int) (stop - rows);
}

/* ---- a file ---- */

bool
bifang_deleter_try_file(BifangRowDeleter *t, BifangSource file, int64 record_count, bool is_read,
						Snapshot seen)
{
	const int64 table_id = t->like.table_id;
	BifangChange c;
	bool is_free;

	bifang_deleter_open(t);
	bifang_latch_all_rows(table_id);
	is_free = !bifang_deleted_find_any(t->deleted, table_id, file.key, seen) &&
			  bifang_row_locks_of_others(t->locks, table_id, file.key, 0, PG_INT64_MAX) == NIL;
	if (is_free)
	{
		insert_change(t, file, BIFANG_CHANGE_TRUNCATE, record_count, &c);
		bifang_deleted_insert_file(t->deleted, &c, t->cid);
		of_source(t, file)->is_whole = is_read;
	}
	bifang_unlatch_all_rows(table_id);
	return is_free;
}

/* ---- successors ---- */

void
bifang_deleter_note(BifangRowDeleter *t, int64 ledger_id, int64 first, const int32 *order, int32 n,
					const bool *replaces)
{
	int32 n_successors = bf_successors_count(replaces, n);
	bool detailed = order != NULL || n_successors < n;
	MemoryContext old;
	BifangChange *c;

	t->n_written += n;
	if (n_successors == 0)
		return;
	Assert(t->like.statement_id != 0);
	old = MemoryContextSwitchTo(t->cxt);
	c = palloc(sizeof *c + (detailed ? (Size) n * sizeof(int32) : 0));
	*c = t->like;
	c->kind = BIFANG_CHANGE_AFTER;
	c->source.key = ledger_id;
	c->first_entry = first;
	c->end_entry = first + n;
	c->first_ordinal = t->n_written - n;
	if (detailed)
		c->detail = bf_successors_detail(order, n, replaces, (int32 *) (c + 1));
	t->written = lappend(t->written, c);
	if (bifang_writer_has_added(ledger_id))
		t->last_ledger = ledger_id;
	MemoryContextSwitchTo(old);
}

void
bifang_deleter_record(BifangRowDeleter *t)
{
	bifang_foreach (BifangChange, change, t->written)
		bifang_changes_insert(change, t->cid);
	list_free_deep(t->written);
	t->written = NIL;
}

void
bifang_deleter_end(BifangRowDeleter *t)
{
	bifang_deleter_record(t);
	if (t->deleted != NULL)
	{
		bifang_row_locks_close(t->locks);
		bifang_deleted_close(t->deleted);
	}
	bifang_digester_end(t->digester);
	if (t->last_ledger != 0)
		bifang_writer_updated(t->last_ledger);
}
