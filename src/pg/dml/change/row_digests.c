/*
 * pg/dml/change/row_digests.c: digests of the rows that a statement deletes in an outside catalog's
 * files.
 *
 * Another engine may rewrite and remove such a file at any time, and the digests then find the rows
 * (scan/follow/follow.h). An upsert stores only the key's digest, so it reads no data file. Rows
 * that are only locked get digests too, for rewrite_conflicts.c.
 */
#include "pg/dml/change/row_digests.h"

#include "access/xact.h"
#include "lake/moved_rows/file_digests.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/scan/follow/row_digests.h"
#include "read/row_digest/statement.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/catalog/rows/rows.h"
#include "pg/dml/change/internal.h"
#include "pg/scan/read/taken.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* Beyond these numbers, rows are followed only while a snapshot has their file. */
#define WHOLE_ROWS_MAX 100000 /* rows of the files that a statement deletes whole */
#define FILE_ROWS_MAX 10000000

struct BifangRowDigester
{
	MemoryContext cxt;
	BfArena *arena;
	const BfIceTable *table;
	Snapshot snap;
	const BfVector *key;
	CommandId cid;
	BfDigestScheme scheme;
	List *changes;		/* BifangChange * of data files */
	BfMap keyed;		/* an upsert's rows, for bf_digests_note */
	BfMap locked;		/* the key of a data file -> BfRows * */
	BifangRowLock lock; /* one of the statement's row locks */
	List *lock_records; /* BfDigestRecord * */
	int64 n_whole_rows;
	bool is_statement;
	const BifangLake *lake; /* set while digests are stored */
};

BifangRowDigester *
bifang_digester_new(const BfIceTable *seen, Snapshot snap, const BfVector *key, CommandId cid)
{
	BifangRowDigester *m;

	if (!bf_ice_is_local_copy(seen->metadata))
		return NULL;
	m = BIFANG_NEW(BifangRowDigester, CurrentMemoryContext,
				   bifang_arena(CurrentMemoryContext, "marks", BIFANG_ARENA_MAX_SCAN), seen, snap,
				   key, cid, .is_statement = true);
	bf_map_init(&m->keyed, m->arena, 0);
	bf_map_init(&m->locked, m->arena, 0);
	return m;
}

void
bifang_digester_add_change(BifangRowDigester *m, const BifangChange *c)
{
	MemoryContext caller;
	BifangChange *kept;

	if (m == NULL || c->source.file == NULL)
		return;
	if (m->changes == NIL)
		m->scheme = bifang_digest_scheme(c->table_id, m->table->schema, SnapshotSelf);
	caller = MemoryContextSwitchTo(m->cxt);
	kept = bifang_copy_bytes(c, sizeof *kept);
	kept->source.file = pstrdup(c->source.file);
	m->changes = lappend(m->changes, kept);
	MemoryContextSwitchTo(caller);
}

void
bifang_digester_add_row(BifangRowDigester *m, const BifangChange *c, int64 row)
{
	BfDigestedRow mark = {.row = row};

	if (m == NULL || m->key == NULL || c->source.file == NULL)
		return;
	mark.identity = bf_digest_of_key(&m->scheme, m->key, 0);
	BIFANG_CALL(bf_digests_note, &m->keyed, c->id, &mark);
}

void
bifang_digester_add_lock(BifangRowDigester *m, const BifangRowLock *lock)
{
	int64_t *known;

	if (m == NULL || lock->source >= 0)
		return;
	if (m->locked.n == 0)
		m->scheme = bifang_digest_scheme(lock->table_id, m->table->schema, SnapshotSelf);
	m->lock = *lock;
	BIFANG_CALL(bf_map_put_number, &m->locked, lock->source, 0, &known);
	if (*known == 0)
	{
		*known = (intptr_t) MemoryContextAlloc(m->cxt, sizeof(BfRows));
		bf_rows_init((BfRows *) (intptr_t) *known, m->arena);
	}
	BIFANG_CALL(bf_rows_add, (BfRows *) (intptr_t) *known, (uint64) lock->row);
}

/* ---- storing ---- */

static BfRows *
rows_of(BfArena *a, const List *changes)
{
	BfRows *rows = palloc(sizeof *rows);

	bf_rows_init(rows, a);
	bifang_deleted_rows(changes, 0, SnapshotSelf, rows);
	return rows;
}

/* Reads the digests of `rows`; NULL means all rows that the lake has not deleted. Returns false if
 * the rows stay without digests. */
static bool
read_digests(BifangRowDigester *m, BfArena *a, const BfRows *rows, const BfIceDataFile *f,
			 BfDigestRecord *r)
{
	BfError err = {0};
	BfRows deleted;

	m->n_whole_rows += rows == NULL ? bf_ice_rows(f->record_count, f->file_size) : 0;
	if (rows == NULL ? m->n_whole_rows > WHOLE_ROWS_MAX : bf_rows_cardinality(rows) > FILE_ROWS_MAX)
		return false;
	if (bf_file_digests(a, m->table, f, (BfDigestRequest){&r->scheme, true, rows}, NULL,
						&r->digests, &err) != BF_OK)
	{
		if (err.code == BF_ERR_CANCEL ||
			(rows != NULL && m->is_statement && err.code != BF_ERR_UNSUPPORTED))
			bifang_report(&err);
		return false;
	}
	if (rows != NULL)
		return true;
	bf_rows_init(&deleted, a);
	bifang_file_deleted_rows(m->table, f, &deleted);
	bf_digests_remove(&r->digests, &deleted);
	return true;
}

static BfDigestedRows
digests_of_change(BfArena *a, BfDigestedRows of_file, BifangChange *c)
{
	const BfRows *rows = rows_of(a, list_make1(c));
	BfDigestedRows picked = {
		palloc_extended(sizeof(BfDigestedRow) * bf_rows_cardinality(rows), MCXT_ALLOC_HUGE), 0};

	BIFANG_CALL(bf_digests_pick, of_file, rows, &picked);
	return picked;
}

static void
digest_file(BifangRowDigester *m, const BifangTouched *of, const BfIceDataFile *f)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "marks", BIFANG_ARENA_MAX_SCAN);
	BfDigestRecord all =
		bifang_digest_record(m->lake, &m->scheme, f, bifang_change_seen(m->table->metadata));

	all.has_values = m->key == NULL;
	if (all.has_values &&
		!read_digests(m, a, of->truncated != NULL ? NULL : rows_of(a, of->changes), f, &all))
	{
		if (of->truncated == NULL)
			return;
		/* The record still tells when the file was there. */
		all.scheme = (BfDigestScheme){.kind = BF_DIGEST_VALUES};
		all.has_values = false;
		all.digests.n = 0;
	}
	bifang_foreach (BifangChange, c, of->changes)
	{
		BfDigestRecord r = all;

		r.seen = c->snapshot_id;
		if (m->key != NULL)
			r.digests = bf_digests_noted(&m->keyed, c->id);
		else if (c != of->truncated && list_length(of->changes) > 1)
			r.digests = digests_of_change(a, all.digests, c);
		bifang_row_digests_insert(c->id, &r, m->cid);
	}
}

static void
digest_locked(BifangRowDigester *m, const BfRows *rows, const BfIceDataFile *f)
{
	MemoryContext caller = MemoryContextSwitchTo(m->cxt);
	BfDigestRecord *r = palloc(sizeof *r);

	*r = bifang_digest_record(m->lake, &m->scheme, f, bifang_change_seen(m->table->metadata));
	if (read_digests(m, m->arena, rows, f, r))
	{
		bifang_row_digests_lock(m->lock.table_id, m->lock.exclusive, r);
		m->lock_records = lappend(m->lock_records, r);
	}
	MemoryContextSwitchTo(caller);
}

static void
digest_all(BifangRowDigester *m)
{
	const List *touched = bifang_touched(m->changes);
	BifangScratch scratch;
	const BfIcePlan *plan;

	m->lake = bifang_lake_of(CurrentMemoryContext, m->table, m->table->metadata_path);
	plan = m->lake->plan;
	scratch = bifang_scratch_begin("bifang marks");
	for (const BfIceDataFile *f = plan->files; f < plan->files + plan->n_files; f++)
	{
		const BifangSource source = bifang_source_of_file(m->table, f->path);
		const BifangTouched *of = bifang_touched_find(touched, source);
		const int64_t *locked = bf_map_find_number(&m->locked, source.key);

		CHECK_FOR_INTERRUPTS();
		if (of != NULL)
			digest_file(m, of, f);
		if (locked != NULL)
			digest_locked(m, (const BfRows *) (intptr_t) *locked, f);
		MemoryContextReset(scratch.cxt);
	}
	bifang_scratch_end(scratch);
}

static void
check_conflicts(const BifangRowDigester *m)
{
	const BifangChange *own = m->changes != NIL ? linitial(m->changes) : NULL;
	BfDigestRecord r;
	BfMap rivals;

	bifang_rewrite_conflicts_find(m->arena,
								  &(BifangClaimant){own != NULL ? own->table_id : m->lock.table_id,
													bifang_change_seen(m->table->metadata),
													own != NULL ? own->statement_id : 0, m->snap,
													m->key != NULL,
													own == NULL && !m->lock.exclusive},
								  &rivals);
	bifang_foreach (const BifangChange, change, rivals.n > 0 ? m->changes : NIL)
		if (bifang_row_digests_find(m->arena, change->id, SnapshotSelf, &r))
			bifang_rewrite_conflicts_check(&rivals, &r);
	bifang_foreach (BfDigestRecord, record, m->lock_records)
		bifang_rewrite_conflicts_check(&rivals, record);
}

bool
bifang_digester_has_concurrent_changes(const BifangRowDigester *m, int64 table_id, Snapshot snap)
{
	BfMap rivals = {0};

	if (m != NULL)
		bifang_rewrite_conflicts_find(
			m->arena, &(BifangClaimant){table_id, bifang_change_seen(m->table->metadata), 0, snap},
			&rivals);
	return rivals.n > 0;
}

void
bifang_digester_end(BifangRowDigester *m)
{
	if (m == NULL || (m->changes == NIL && m->locked.n == 0))
		return;
	digest_all(m);
	check_conflicts(m);
}

/* ---- later marks ---- */

/* Digests without a key are of no use after a column was dropped, and are deleted. */
static bool
lacks_digests(const BifangRowDigester *m, const BifangChange *c)
{
	BfDigestRecord r;

	if (!bifang_row_digests_find(m->arena, c->id, SnapshotSelf, &r))
		return c->origin != NULL;
	if (r.scheme.kind != BF_DIGEST_VALUES || !r.has_values ||
		r.shape == bf_digest_shape(m->table->schema, r.scheme.last_id) ||
		c->snapshot_id != bifang_change_seen(m->table->metadata))
		return false;
	bifang_row_digests_delete(c->id);
	return true;
}

void
bifang_complete_row_digests(const BfIceTable *t, int64 table_id)
{
	BifangRowDigester *m = bifang_digester_new(t, SnapshotSelf, NULL, GetCurrentCommandId(false));
	SnapshotData dirty;

	InitDirtySnapshot(dirty);
	bifang_foreach (const BifangChange, c,
					m != NULL ? bifang_changes_pending(table_id, &dirty, false) : NIL)
		if (c->source.file != NULL && !c->copied && lacks_digests(m, c))
			bifang_digester_add_change(m, c);
	if (m == NULL || m->changes == NIL)
		return;
	m->cid = GetCurrentCommandId(true);
	m->is_statement = false;
	digest_all(m);
	CommandCounterIncrement();
}
