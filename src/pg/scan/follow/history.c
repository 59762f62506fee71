/*
 * pg/scan/follow/history.c: which snapshot of another engine has deleted a displaced row.
 *
 * The table's present state does not tell a row that was deleted and inserted again from one that
 * was moved. Nor does it tell whether a missing row without a key was deleted or updated. The
 * states before and after each snapshot that deletes rows do.
 */
#include "pg/scan/follow/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "base/sort.h"
#include "iceberg/table/history.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/server/error.h"
#include "pg/server/host.h"

/* The table as one snapshot has it. */
typedef struct State
{
	BifangFollow *follow;
	const BifangFormer *is;
	BfArena *arena;
	BfDeleteSet *deletes;
	BfMap deleted; /* a data file -> BfRows * */
	bool *has;	   /* by identity: a file that is newer than the changes has such a row */
} State;

static const BfRows *
deleted_of(State *s, const BfIceDataFile *file)
{
	BfError err = {0};
	int64_t *known;

	BIFANG_CHECK(bf_map_put_number(&s->deleted, (intptr_t) file, 0, &known, &err), &err);
	if (*known == 0)
	{
		BfRows *rows = palloc(sizeof *rows);

		*known = (intptr_t) rows;
		bf_rows_init(rows, s->arena);
		if (OidIsValid(s->follow->in->relid))
			bifang_check_file_access(s->follow->in->relid, s->follow->table, file);
		bifang_file_deleted_rows(s->follow->table, file, rows);
	}
	return (const BfRows *) (intptr_t) *known;
}

static int64
index_of(const BfDigestRequest *what, BfRowDigest identity)
{
	int64 at;

	BF_SEARCH(int64, at, what->n_identities, i, what->identities[i] < identity);
	return at;
}

/* False: one of its files is gone. */
static bool
read_state(State *s, const BfDigestRequest *what, int64 seen)
{
	const BfIcePlan *plan = s->is->lake.plan;
	BifangFollow *f = s->follow;

	if (plan == NULL)
		return false;
	s->arena = bifang_arena(CurrentMemoryContext, "earlier state", BIFANG_ARENA_MAX_SCAN);
	s->deletes = bifang_delete_set_new(CurrentMemoryContext, f->table, true, NULL, &f->counters);
	s->has = palloc_extended((Size) what->n_identities, MCXT_ALLOC_HUGE | MCXT_ALLOC_ZERO);
	bf_map_init(&s->deleted, s->arena, 0);
	for (const BfIceDataFile *file = plan->files; file < plan->files + plan->n_files; file++)
	{
		BfError err = {0};
		BfDigestedRows marks;

		CHECK_FOR_INTERRUPTS();
		if (file->file_sequence_number >= 1 && file->file_sequence_number <= seen)
			continue;
		if (OidIsValid(f->in->relid))
			bifang_check_file_access(f->in->relid, f->table, file);
		if (bifang_digests_of_file(s->arena, f->table, file, *what, true, &marks, &err) != BF_OK)
		{
			if (err.code != BF_ERR_NOTFOUND)
				bifang_report(&err);
			return false;
		}
		for (int64 i = 0; i < marks.n; i++)
			s->has[index_of(what, marks.all[i].identity)] |=
				!bf_rows_has(deleted_of(s, file), (uint64) marks.all[i].row);
	}
	return true;
}

static bool
has_row(State *s, const BfDigestRequest *what, const BifangSought *row)
{
	const BfIceDataFile *own = bifang_file_in(&s->is->files, row->of->is.change->source);

	return s->has[index_of(what, row->digest.identity)] ||
		   (own != NULL && !bf_rows_has(deleted_of(s, own), (uint64) row->is.row));
}

/* Only a key links the delete and the append by which a flush publishes an update. */
static bool
look_at(BifangFollow *f, const BfIceSnapshot *snapshot, const BfDigestRequest *what, int64 seen,
		BifangSought *rows, int64 n)
{
	const BfIceMetadata *m = f->table->metadata;
	State before = {f, bifang_former(f, bf_ice_ancestor(m, snapshot))};
	State after = {f, bifang_former(f, what->scheme->kind == BF_DIGEST_KEY
										   ? bf_ice_flush_end(m, snapshot)
										   : snapshot)};
	MemoryContext cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang earlier states",
											  ALLOCSET_DEFAULT_SIZES);
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	const bool is_known = read_state(&before, what, seen) && read_state(&after, what, seen);

	for (BifangSought *row = rows; is_known && row < rows + n; row++)
		if (row->deleter == NULL && snapshot->sequence_number > row->of->seen &&
			has_row(&before, what, row) && !has_row(&after, what, row))
			row->deleter = snapshot;
	MemoryContextSwitchTo(caller);
	MemoryContextDelete(cxt);
	return is_known;
}

bool
bifang_follow_deleters(BifangFollow *f, const BfDigestRequest *what, int64 seen, BifangSought *rows,
					   int64 n)
{
	const BfIceOthers others = bf_ice_others_since(f->table->metadata, seen);
	bool is_known = !others.has_unknown_parent;
	ListCell *lc;

	foreach (lc, bifang_snapshots_that_take(f->table->metadata, seen))
		if (bf_ice_effect(lfirst(lc)) == BF_ICE_OVERWRITES)
			is_known &= look_at(f, lfirst(lc), what, seen, rows, n);
	return is_known;
}
