/*
 * lake/moved_rows/whole_files.c: files that are deleted whole follow a compaction by their
 * metadata.
 *
 * If all files that a compaction has read of a partition are deleted whole, so are those that it
 * has written there. If one compaction has mixed such files with others, all are followed by the
 * digests of their rows.
 */
#include "lake/moved_rows/internal.h"

#include "base/minmax.h"
#include "iceberg/table/history.h"
#include "vec/key.h"

/* The files that one snapshot has read of a partition. */
typedef struct Inputs
{
	BfiCandidate *deleter; /* of one of them; NULL = none is deleted whole */
	bool has_others;
} Inputs;

typedef struct Tracing
{
	BfFollow *follow;
	BfMap deleters; /* a file's key -> BfiCandidate *; 0 once a snapshot has removed the file */
	BfMap inputs;	/* of the current snapshot: a partition -> Inputs * */
	BfBuffer *key;	/* scratch */
	bool is_mixed;	/* rows of a file that is deleted whole may be in a file with other rows */
} Tracing;

static BfStatus
set_deleter(Tracing *t, int64_t file_key, BfiCandidate *deleter, BfError *err)
{
	int64_t *value;

	BF_TRY(bf_map_put_number(&t->deleters, file_key, 0, &value, err));
	*value = (intptr_t) deleter;
	return BF_OK;
}

static BfStatus
inputs_of(Tracing *t, const BfIceDataFile *file, bool by_partition, Inputs **out, BfError *err)
{
	int64_t *known;

	t->key->len = 0;
	BF_TRY(bf_buffer_u8(t->key, 0, err));
	for (int32_t i = 0; by_partition && i < file->n_partition; i++)
		BF_TRY(bf_key_value(t->key, &file->partition[i], BF_KEY_ZERO_SIGNED, err));
	BF_TRY(bf_map_put(&t->inputs, t->key->data, t->key->len,
					  bf_map_hash(&t->inputs, t->key->data, t->key->len), 0, &known, err));
	*out = (Inputs *) (intptr_t) *known;
	if (*out == NULL)
		BF_NEW(t->follow->arena, *out, 1, err);
	*known = (intptr_t) *out;
	return BF_OK;
}

/* Appends the files that only the first snapshot has. */
static void
add_files_only_in(const BfFollow *f, const BfiSnapshotFiles *with, const BfiSnapshotFiles *without,
				  const BfIceDataFile **files, int32_t *n)
{
	for (int32_t i = 0; i < with->plan->n_files; i++)
		if (bfi_follow_find(&without->by_key, bfi_follow_key(f, &with->plan->files[i])) == NULL)
			files[(*n)++] = &with->plan->files[i];
}

static BfStatus
trace(Tracing *t, const BfIceSnapshot *s, BfError *err)
{
	BfFollow *f = t->follow;
	const BfiSnapshotFiles *before, *after;
	const BfIceDataFile **files; /* the removed ones, and then the added ones */
	int32_t n = 0, n_removed;
	bool by_partition = true;
	Inputs *in;

	BF_TRY(bfi_follow_snapshot(f, bf_ice_ancestor(f->in.table->metadata, s), &before, err));
	BF_TRY(bfi_follow_snapshot(f, s, &after, err));
	t->is_mixed = before->plan == NULL || after->plan == NULL;
	if (t->is_mixed)
		return BF_OK;
	BF_NEW(f->arena, files, (int64_t) before->plan->n_files + after->plan->n_files, err);
	add_files_only_in(f, before, after, files, &n);
	n_removed = n;
	add_files_only_in(f, after, before, files, &n);
	for (int32_t i = 0; i < n; i++)
		by_partition &= files[i]->spec_id == files[0]->spec_id;
	bf_map_clear(&t->inputs);
	for (int32_t i = 0; i < n_removed && !t->is_mixed; i++)
	{
		BfiCandidate *deleter = bfi_follow_find(&t->deleters, bfi_follow_key(f, files[i]));

		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		BF_TRY(inputs_of(t, files[i], by_partition, &in, err));
		in->has_others |= deleter == NULL;
		in->deleter = deleter != NULL ? deleter : in->deleter;
		t->is_mixed = in->deleter != NULL &&
					  (in->has_others || (n > n_removed && bf_ice_effect(s) != BF_ICE_MOVES));
		BF_TRY(set_deleter(t, bfi_follow_key(f, files[i]), NULL, err));
	}
	for (int32_t i = n_removed; i < n && !t->is_mixed; i++)
	{
		BF_TRY(inputs_of(t, files[i], by_partition, &in, err));
		BF_TRY(set_deleter(t, bfi_follow_key(f, files[i]), in->deleter, err));
	}
	return BF_OK;
}

static bool
has_lost_whole_file(const BfiCandidate *s)
{
	return s->file == NULL && !s->is_settled && s->change->is_whole;
}

static BfStatus
take_files(Tracing *t, BfError *err)
{
	BfFollow *f = t->follow;

	for (int32_t i = 0; i < f->n_candidates; i++)
		f->candidates[i].is_settled |= has_lost_whole_file(&f->candidates[i]);
	for (int32_t i = 0; i < f->in.plan->n_files; i++)
	{
		const BfIceDataFile *file = &f->in.plan->files[i];
		const BfiCandidate *deleter = bfi_follow_find(&t->deleters, bfi_follow_key(f, file));
		BfFollowPlace *place;

		if (deleter == NULL)
			continue;
		BF_TRY(bfi_follow_place(f, file, bfi_follow_key(f, file), &place, err));
		place->whole = deleter->change;
	}
	return BF_OK;
}

/* If all such files have digests, those are used, because they need no history. */
BfStatus
bfi_follow_whole_files(BfFollow *f, BfError *err)
{
	const BfIceSnapshot **removers;
	int64_t seen = INT64_MAX;
	bool has_digests = true;
	Tracing t = {.follow = f};

	bf_map_init(&t.deleters, f->arena, 0);
	bf_map_init(&t.inputs, f->arena, 0);
	for (BfiCandidate *s = f->candidates; s < f->candidates + f->n_candidates; s++)
		if (has_lost_whole_file(s))
		{
			has_digests &= s->has_digests;
			seen = BF_MIN(seen, s->seen);
			BF_TRY(set_deleter(&t, s->change->file_key, s, err));
		}
	if (has_digests)
		return BF_OK;
	BF_TRY(bf_buffer_new(f->arena, BF_ICE_RECORD_BYTES_MAX, &t.key, err));
	BF_TRY(bfi_follow_removers(f, seen, &removers, err));
	for (; *removers != NULL && !t.is_mixed; removers++)
		BF_TRY(trace(&t, *removers, err));
	/* No snapshot that is left has removed such a file. */
	for (const BfiCandidate *s = f->candidates; s < f->candidates + f->n_candidates; s++)
		if (has_lost_whole_file(s) && bfi_follow_find(&t.deleters, s->change->file_key) != NULL)
			return BF_OK;
	return t.is_mixed ? BF_OK : take_files(&t, err);
}
