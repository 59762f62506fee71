/*
 * pg/dml/change/moves.c: changes follow their rows into the files that a worker writes; see
 * moves.h.
 *
 * The notes are runs of consecutive rows, in a temporary file. Sorted rows take 16 bytes each.
 */
#include "pg/dml/change/moves.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "storage/buffile.h"
#include "utils/hsearch.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "base/sort.h"
#include "lake/maintain/row_moves.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/changes/row_locks.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define FIRST_TAKEN 64
/* With more rows in files that were deleted whole, it is cheaper to write the other files anew. */
#define WHOLE_ROWS_MAX 1000000

typedef struct Target
{
	BifangSource file;
	int64 rows;
} Target;

struct BifangMoves
{
	MemoryContext cxt;
	int64 table_id;
	int64 seen;
	int n_inputs;
	int64 *input_keys;
	BfRows *gone;	/* rows whose deletes were published, by input; may be NULL */
	HTAB *keys;		/* the set of the inputs' keys */
	HTAB *followed; /* ids of the changes that were dealt with */
	List *targets;	/* Target *, in the order of their rows */
	BufFile *runs;
	BfMovedRun last; /* the newest run, which is not in the file yet */
	int64 n_runs;	 /* runs in the file */
	int64 n_final;	 /* runs in the file whose rows are all in targets */
	int64 n_loose;	 /* rows that no target has yet */
};

/* ---- notes ---- */

static HTAB *
new_set(MemoryContext cxt)
{
	HASHCTL ctl = {.keysize = sizeof(int64), .entrysize = sizeof(int64), .hcxt = cxt};

	return hash_create("bifang moves", FIRST_TAKEN, &ctl, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
}

BifangMoves *
bifang_moves_new(int64 table_id, int64 seen, int n_inputs)
{
	MemoryContext cxt =
		AllocSetContextCreate(TopTransactionContext, "bifang moves", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	BifangMoves *m = palloc(sizeof *m);

	*m = (BifangMoves){.cxt = cxt,
					   .table_id = table_id,
					   .seen = seen,
					   .n_inputs = n_inputs,
					   .input_keys = palloc(sizeof *m->input_keys * (Size) n_inputs),
					   .keys = new_set(cxt),
					   .followed = new_set(cxt),
					   .runs = BufFileCreateTemp(false)};
	MemoryContextSwitchTo(caller);
	return m;
}

void
bifang_moves_free(BifangMoves *m)
{
	BufFileClose(m->runs);
	MemoryContextDelete(m->cxt);
}

void
bifang_moves_set_input(BifangMoves *m, int input, BifangSource source)
{
	m->input_keys[input] = source.key;
	(void) hash_search(m->keys, &source.key, HASH_ENTER, NULL);
}

static void
write_last(BifangMoves *m)
{
	if (m->last.n == 0)
		return;
	BufFileWrite(m->runs, &m->last, sizeof m->last);
	m->n_runs++;
	m->last.n = 0;
}

void
bifang_moves_add_row(BifangMoves *m, BfInputRow from)
{
	BfMovedRun *last = &m->last;

	if (from.input != last->input || from.row != last->first + last->n || last->n == PG_INT32_MAX)
	{
		write_last(m);
		*last = (BfMovedRun){from.row, (int32) from.input, 0};
	}
	last->n++;
	m->n_loose++;
}

void
bifang_moves_add_file(BifangMoves *m, BifangSource file, int64 rows)
{
	MemoryContext caller = MemoryContextSwitchTo(m->cxt);
	Target *t = palloc(sizeof *t);

	if (rows > m->n_loose)
		elog(ERROR, "a new data file has rows of unknown origin");
	*t = (Target){{file.key, pstrdup(file.file)}, rows};
	m->targets = lappend(m->targets, t);
	MemoryContextSwitchTo(caller);
	m->n_loose -= rows;
	if (m->n_loose > 0)
		return;
	write_last(m);
	m->n_final = m->n_runs;
}

static void
seek_run(const BifangMoves *m, int64 run)
{
	if (BufFileSeek(m->runs, 0, (off_t) (run * (int64) sizeof(BfMovedRun)), SEEK_SET) != 0)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not seek in temporary file")));
}

void
bifang_moves_discard_unassigned(BifangMoves *m)
{
	m->last.n = 0;
	m->n_loose = 0;
	m->n_runs = m->n_final;
	seek_run(m, m->n_final);
}

static BfMovedRun
read_run(const BifangMoves *m)
{
	BfMovedRun run;

	CHECK_FOR_INTERRUPTS();
	if (BufFileRead(m->runs, &run, sizeof run) != sizeof run)
		ereport(ERROR, (errcode_for_file_access(), errmsg("could not read from temporary file")));
	return run;
}

void
bifang_moves_set_gone(BifangMoves *m, const BfRows *by_input)
{
	BfArena *a = bifang_arena(m->cxt, "rows that are gone", BIFANG_ARENA_MAX_SCAN);

	m->gone = MemoryContextAlloc(m->cxt, sizeof *m->gone * (Size) m->n_inputs);
	for (int i = 0; i < m->n_inputs; i++)
	{
		bf_rows_init(&m->gone[i], a);
		BIFANG_CALL(bf_rows_add_all, &m->gone[i], &by_input[i]);
	}
}

void
bifang_moves_trace(const BifangMoves *m, const BfRows *by_input, BfRows *by_file)
{
	int64_t *file_rows = palloc(sizeof *file_rows * (Size) list_length(m->targets));
	BfMovedWalk walk = {file_rows};

	bifang_foreach (const Target, t, m->targets)
		file_rows[foreach_current_index(t)] = t->rows;
	seek_run(m, 0);
	for (int64 n = 0; n < m->n_final; n++)
		BIFANG_CALL(bf_moved_trace, &walk, read_run(m), by_input, by_file);
}

/* ---- following ---- */

/* A change, and its copy for the file that was last reached. */
typedef struct Follower
{
	const BifangChange *change;
	BifangChange copy;
} Follower;

/* A row at its new place. */
typedef struct Copied
{
	Follower *by;
	BfRowAndSuccessor is;
} Copied;

/* A row that a change has taken, or that is locked. */
typedef struct Taken
{
	int64 key;
	int64 row;
	int64 ordinal;
	Follower *by;
	const BifangRowLock *lock; /* set instead of `by` for a locked row */
} Taken;

typedef struct Following
{
	BifangMoves *moves;
	Follower *reading;
	Taken *taken; /* sorted by key and row */
	int64 n_taken;
	int64 n_taken_max;
	int64 n_missing; /* rows of data files that were not found yet */
	int64 n_whole;	 /* rows of files that were deleted whole */
	Copied *copied;	 /* rows of one bitmap's range of the current file, not stored yet */
	int n_copied;
	BifangDeleted *deleted;
	BifangRowLocks *locks;
	/* The file that has the current run's first row, and that row's position in it. */
	int target;
	int64 position;
} Following;

static void
add_taken(Following *f, Taken taken)
{
	if (f->n_taken == f->n_taken_max)
	{
		f->n_taken_max *= 2;
		f->taken = repalloc_huge(f->taken, sizeof *f->taken * (Size) f->n_taken_max);
	}
	f->taken[f->n_taken++] = taken;
}

static void
note_taken(void *arg, int64 row, int64 ordinal)
{
	Following *f = arg;
	const BifangSource *source = &f->reading->change->source;

	add_taken(f, (Taken){source->key, row, ordinal, f->reading});
	f->n_missing += source->file != NULL;
}

/* Notes the rows of a file that was deleted whole, apart from those that other changes have
 * deleted. Some were deleted before the job read the file, so only one of them has to be found:
 * without a copy the change would name a file that is gone. */
static void
note_whole_file(Following *f, const List *changes, Snapshot snap)
{
	const BifangChange *whole = f->reading->change;
	const BifangMoves *m = f->moves;
	List *others = NIL;
	BfRows gone;

	f->n_missing++;
	f->n_whole += whole->end_entry;
	if (f->n_whole > WHOLE_ROWS_MAX)
		return;
	bifang_foreach (BifangChange, change, changes)
		if (change->source.key == whole->source.key)
			others = lappend(others, change);
	bf_rows_init(&gone, bifang_arena(CurrentMemoryContext, "positions", BIFANG_ARENA_MAX_SCAN));
	bifang_deleted_rows(others, 0, snap, &gone);
	for (int i = 0; m->gone != NULL && i < m->n_inputs; i++)
		if (m->input_keys[i] == whole->source.key)
			BIFANG_CALL(bf_rows_add_all, &gone, &m->gone[i]);
	for (int64 row = 0; row < whole->end_entry; row++)
		if (!bf_rows_has(&gone, (uint64) row))
			add_taken(f, (Taken){whole->source.key, row, -1, f->reading});
	bifang_arena_free(gone.arena);
}

static int
compare_taken(const void *a, const void *b)
{
	const Taken *x = a;
	const Taken *y = b;

	CHECK_FOR_INTERRUPTS();
	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->row > y->row) - (x->row < y->row);
}

static void
collect_taken(Following *f, Snapshot snap)
{
	BifangMoves *m = f->moves;
	List *changes = bifang_changes_pending(m->table_id, snap, false);

	f->n_taken_max = FIRST_TAKEN;
	f->taken = palloc(sizeof *f->taken * FIRST_TAKEN);
	bifang_foreach (const BifangChange, c, changes)
	{
		bool known;

		CHECK_FOR_INTERRUPTS();
		if (c->kind == BIFANG_CHANGE_AFTER ||
			hash_search(m->keys, &c->source.key, HASH_FIND, NULL) == NULL)
			continue;
		/* TRUNCATE waits for maintenance, which has published the earlier ones. */
		Assert(c->kind != BIFANG_CHANGE_TRUNCATE || bf_change_drops_file(c));
		(void) hash_search(m->followed, &c->id, HASH_ENTER, &known);
		if (known)
			continue;
		f->reading = palloc0(sizeof *f->reading);
		f->reading->change = c;
		if (bf_change_drops_file(c))
			note_whole_file(f, changes, snap);
		else
			bifang_deleted_visit(f->deleted, c->id, snap, note_taken, f);
	}
}

static void
collect_locked(Following *f)
{
	bifang_foreach (const BifangRowLock, lock, bifang_row_locks_held(f->locks, f->moves->table_id))
		if (hash_search(f->moves->keys, &lock->source, HASH_FIND, NULL) != NULL)
			add_taken(f, (Taken){lock->source, lock->row, .lock = lock});
}

static int
compare_copied(const void *a, const void *b)
{
	const Copied *x = a;
	const Copied *y = b;

	if (x->by != y->by)
		return x->by->change->id < y->by->change->id ? -1 : 1;
	return (x->is.row > y->is.row) - (x->is.row < y->is.row);
}

static void
store_copied(Following *f)
{
	BfRowAndSuccessor *rows = palloc(sizeof *rows * (Size) f->n_copied);

	qsort(f->copied, (size_t) f->n_copied, sizeof *f->copied, compare_copied);
	for (int start = 0, n; start < f->n_copied; start += n)
	{
		const Follower *by = f->copied[start].by;

		for (n = 0; start + n < f->n_copied && f->copied[start + n].by == by; n++)
			rows[n] = f->copied[start + n].is;
		bifang_deleted_insert(f->deleted, &by->copy, rows, n, GetCurrentCommandId(true));
	}
	f->n_copied = 0;
	pfree(rows);
}

/* Copies the delete or lock of the row that was written `offset` rows after the current run's
 * first. */
static void
copy_row(Following *f, const Taken *taken, int64 offset)
{
	const CommandId cid = GetCurrentCommandId(true);
	Follower *by = taken->by;
	const Target *target;

	while (f->position + offset >= (target = list_nth(f->moves->targets, f->target))->rows)
	{
		store_copied(f);
		f->position -= target->rows;
		f->target++;
	}
	if (taken->lock != NULL)
	{
		BifangRowLock moved = *taken->lock;

		moved.source = target->file.key;
		moved.row = f->position + offset;
		bifang_row_locks_copy(f->locks, &moved);
		return;
	}
	if (!bf_change_drops_file(by->change) || by->copy.id == 0)
		f->n_missing -= by->change->source.file != NULL;
	if (by->copy.source.file != target->file.file)
	{
		by->copy = bf_change_copy(by->change, target->file);
		by->copy.snapshot_id = Max(by->change->snapshot_id, f->moves->seen);
		bifang_changes_insert(&by->copy, cid);
	}
	if (f->n_copied == BF_DELETE_RANGE_ROWS ||
		(f->n_copied > 0 &&
		 f->copied->is.row / BF_DELETE_RANGE_ROWS != (f->position + offset) / BF_DELETE_RANGE_ROWS))
		store_copied(f);
	f->copied[f->n_copied++] = (Copied){by, {f->position + offset, taken->ordinal}};
}

static void
copy_rows(Following *f)
{
	const BifangMoves *m = f->moves;

	f->copied = palloc(sizeof *f->copied * BF_DELETE_RANGE_ROWS);
	seek_run(m, 0);
	for (int64 n = 0; n < m->n_final; n++)
	{
		const BfMovedRun run = read_run(m);
		const int64 key = m->input_keys[run.input];
		int64 at;

		BF_SEARCH(int64, at, f->n_taken, i,
				  f->taken[i].key < key || (f->taken[i].key == key && f->taken[i].row < run.first));
		for (; at < f->n_taken && f->taken[at].key == key && f->taken[at].row < run.first + run.n;
			 at++)
			copy_row(f, &f->taken[at], f->taken[at].row - run.first);
		f->position += run.n;
	}
	store_copied(f);
}

bool
bifang_moves_follow(BifangMoves *m, bool running)
{
	MemoryContext cxt = AllocSetContextCreate(m->cxt, "bifang following", ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	Snapshot committed = RegisterSnapshot(GetLatestSnapshot());
	Following f = {.moves = m, .deleted = bifang_deleted_open(), .locks = bifang_row_locks_open()};
	SnapshotData dirty;

	if (m->n_loose != 0)
		elog(ERROR, "rows that were written are in no new data file");
	InitDirtySnapshot(dirty);
	collect_taken(&f, running ? &dirty : committed);
	if (running)
		collect_locked(&f);
	qsort(f.taken, (size_t) f.n_taken, sizeof *f.taken, compare_taken);
	if (f.n_taken > 0)
		copy_rows(&f);
	bifang_row_locks_close(f.locks);
	bifang_deleted_close(f.deleted);
	UnregisterSnapshot(committed);
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
	CommandCounterIncrement();
	return f.n_missing == 0;
}
