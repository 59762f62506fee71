/*
 * lake/moved_rows/history.c: which snapshot of another engine has deleted a displaced row.
 *
 * The table's present state does not tell a row that was deleted and inserted again from one that
 * was moved. Nor does it tell whether a missing row without a key was deleted or updated. The
 * states before and after each snapshot that deletes rows do.
 */
#include "lake/moved_rows/internal.h"

#include "base/sort.h"
#include "iceberg/table/history.h"

/* The table as one snapshot has it. */
typedef struct State
{
	const BfiSnapshotFiles *is;
	BfiDeletedRows deleted;
	bool
		*has; /* by identity: a file that is newer than the changes has such a row. NULL: unknown */
} State;

static int64_t
index_of(const BfDigestRequest *what, BfRowDigest identity)
{
	int64_t at;

	BF_SEARCH(int64_t, at, what->n_identities, i, what->identities[i] < identity);
	return at;
}

/* Leaves s->has NULL if one of the state's files is gone. */
static BfStatus
read_state(const BfFollow *f, BfArena *a, State *s, const BfDigestRequest *what, int64_t seen,
		   BfError *err)
{
	const BfIcePlan *plan = s->is->plan;
	bool *has;

	if (plan == NULL)
		return BF_OK;
	BF_TRY(bfi_deleted_rows_begin(f, a, &s->deleted, err));
	BF_NEW(a, has, what->n_identities, err);
	for (int32_t k = 0; k < plan->n_files; k++)
	{
		const BfIceDataFile *file = &plan->files[k];
		const BfRows *deleted = NULL;
		BfDigestedRows digests;
		BfStatus status;

		if (file->file_sequence_number >= 1 && file->file_sequence_number <= seen)
			continue;
		status = bfi_follow_digests(f, a, file, what, &digests, err);
		if (status == BF_ERR_NOTFOUND)
			bf_error_clear(err);
		if (status != BF_OK)
			return status == BF_ERR_NOTFOUND ? BF_OK : status;
		if (digests.n > 0)
			BF_TRY(bfi_deleted_rows_of(f, &s->deleted, file, &deleted, err));
		for (int64_t i = 0; i < digests.n; i++)
			has[index_of(what, digests.all[i].identity)] |=
				!bf_rows_has(deleted, (uint64_t) digests.all[i].row);
	}
	s->has = has;
	return BF_OK;
}

static BfStatus
has_row(const BfFollow *f, State *s, const BfDigestRequest *what, const BfiDisplacedRow *row,
		bool *out, BfError *err)
{
	const BfIceDataFile *own = bfi_follow_find(&s->is->by_key, row->of->change->file_key);
	const BfRows *deleted;

	*out = s->has[index_of(what, row->digest.identity)];
	if (*out || own == NULL)
		return BF_OK;
	BF_TRY(bfi_deleted_rows_of(f, &s->deleted, own, &deleted, err));
	*out = !bf_rows_has(deleted, (uint64_t) row->is.row);
	return BF_OK;
}

/* One call of bfi_follow_deleters. */
typedef struct Inquiry
{
	const BfDigestRequest *what;
	int64_t seen;
	BfiDisplacedRow *rows;
	int64_t n;
	bool is_known;
} Inquiry;

/* Only a key links the delete and the append by which a flush publishes an update. */
static BfStatus
look_at(BfFollow *f, BfArena *a, const BfIceSnapshot *snapshot, Inquiry *q, BfError *err)
{
	const BfIceMetadata *m = f->in.table->metadata;
	State before = {0}, after = {0};

	BF_TRY(bfi_follow_snapshot(f, bf_ice_ancestor(m, snapshot), &before.is, err));
	BF_TRY(bfi_follow_snapshot(
		f, q->what->scheme->kind == BF_DIGEST_KEY ? bf_ice_flush_end(m, snapshot) : snapshot,
		&after.is, err));
	BF_TRY(read_state(f, a, &before, q->what, q->seen, err));
	if (before.has != NULL)
		BF_TRY(read_state(f, a, &after, q->what, q->seen, err));
	if (before.has == NULL || after.has == NULL)
	{
		q->is_known = false;
		return BF_OK;
	}
	for (BfiDisplacedRow *row = q->rows; row < q->rows + q->n; row++)
	{
		bool was_there = false, is_there = true;

		if (row->deleter == NULL && snapshot->sequence_number > row->of->seen)
			BF_TRY(has_row(f, &before, q->what, row, &was_there, err));
		if (was_there)
			BF_TRY(has_row(f, &after, q->what, row, &is_there, err));
		if (!is_there)
			row->deleter = snapshot;
	}
	return BF_OK;
}

BfStatus
bfi_follow_deleters(BfFollow *f, const BfDigestRequest *what, int64_t seen, BfiDisplacedRow *rows,
					int64_t n, bool *is_known, BfError *err)
{
	Inquiry q = {what, seen, rows, n,
				 !bf_ice_others_since(f->in.table->metadata, seen).has_unknown_parent};
	const BfIceSnapshot **removers;
	BfArena *a;

	BF_TRY(bfi_follow_removers(f, seen, &removers, err));
	BF_TRY(bf_arena_child(f->arena, "earlier states", BFI_FOLLOW_BYTES_MAX, &a, err));
	for (; *removers != NULL; removers++)
	{
		if (bf_ice_effect(*removers) == BF_ICE_OVERWRITES)
			BF_TRY(look_at(f, a, *removers, &q, err));
		bf_arena_reset(a);
	}
	*is_known = q.is_known;
	return BF_OK;
}
