/*
 * lake/moved_rows/candidates.c: which rows of which changes are displaced, and their digests.
 *
 * A change without usable digests gets them from its data file, as long as a snapshot has that.
 */
#include "lake/moved_rows/internal.h"

#include "base/sort.h"
#include "iceberg/table/history.h"

/* So many rows of files that were deleted whole are followed one by one. */
#define WHOLE_ROWS_MAX 5000000

/* ---- candidates ---- */

static bool
has_later_deletes(const BfIceDataFile *file, int64_t seen)
{
	for (int32_t i = 0; i < bf_ice_n_deletes(file); i++)
		if (bf_ice_delete(file, i)->sequence_number > seen)
			return true;
	return false;
}

/* TRUNCATE means every row, whatever has become of it. */
static bool
may_share_rows(const BfFollowChange *c, const BfIceDataFile *file)
{
	return (!c->is_whole || c->drops_file) && has_later_deletes(file, c->seen);
}

static BfStatus
find_candidates(BfFollow *f, BfArena *scratch, BfError *err)
{
	BfiCandidate last = {.seen = INT64_MIN};
	int64_t n_max = 0;
	BfMap files;

	BF_TRY(bfi_follow_index(f, scratch, f->in.plan, &files, err));
	for (int32_t i = 0; i < f->in.n_changes; i++)
	{
		BfFollowChange *c = &f->in.changes[i];
		BfiCandidate s = {
			.change = c, .file = bfi_follow_find(&files, c->file_key), .seen = c->seen};

		if (s.file != NULL && !may_share_rows(c, s.file))
			continue;
		c->has_lost_file = s.file == NULL;
		s.others =
			s.seen == last.seen ? last.others : bf_ice_others_since(f->in.table->metadata, s.seen);
		last = s;
		c->may_be_displaced = s.file == NULL || bf_ice_others_change_rows(&s.others);
		if (!c->may_be_displaced)
			continue;
		BF_TRY(
			bfi_follow_grow(f->arena, &f->candidates, sizeof s, f->n_candidates, 1, &n_max, err));
		f->candidates[f->n_candidates++] = s;
	}
	return BF_OK;
}

BfStatus
bf_follow_new(BfArena *a, const BfFollowInput *in, BfFollow **out, BfError *err)
{
	BfArena *scratch;
	BfFollow *f;

	BF_NEW(a, f, 1, err);
	*f = (BfFollow){.in = *in, .places_end = &f->out.places};
	BF_TRY(bf_arena_child(a, "displaced rows", BFI_FOLLOW_BYTES_MAX, &f->arena, err));
	BF_TRY(bf_arena_child(a, "files", BF_SCAN_METADATA_BYTES_MAX, &scratch, err));
	bf_map_init(&f->snapshots, f->arena, 0);
	bf_map_init(&f->places, f->arena, 0);
	BF_TRY(find_candidates(f, scratch, err));
	bf_arena_reset(scratch);
	*out = f->n_candidates > 0 ? f : NULL;
	return BF_OK;
}

/* ---- their rows ---- */

typedef struct Collecting
{
	BfArena *arena;
	BfiCandidate *candidate;
	const BfRows *only; /* NULL = all */
	int64_t n_max;
	BfStatus status;
	BfError *err;
} Collecting;

static void
collect_row(void *arg, int64_t row, int64_t ordinal)
{
	Collecting *c = arg;
	BfiCandidate *s = c->candidate;

	if (c->status != BF_OK || (c->only != NULL && !bf_rows_has(c->only, (uint64_t) row)))
		return;
	c->status =
		bfi_follow_grow(c->arena, &s->rows, sizeof *s->rows, s->n_rows, 1, &c->n_max, c->err);
	if (c->status == BF_OK)
		s->rows[s->n_rows++] = (BfiTakenRow){row, ordinal};
}

/* A whole file has the rows that were digested, without those that earlier changes have taken. */
static BfStatus
collect_whole(BfFollow *f, Collecting *c, BfError *err)
{
	const BfDigestedRows *digests = &c->candidate->record.digests;
	BfRows earlier;

	bf_rows_init(&earlier, f->arena);
	BF_TRY(f->in.supply->single_rows(f->in.arg, c->candidate->change, &earlier, err));
	for (int64_t i = 0; i < digests->n; i++)
		if (!bf_rows_has(&earlier, (uint64_t) digests->all[i].row))
			collect_row(c, digests->all[i].row, -1);
	return BF_OK;
}

/* Of a file that is still there, only the rows that the lake has deleted are displaced. */
static BfStatus
collect(BfFollow *f, BfiCandidate *s, BfError *err)
{
	Collecting c = {.arena = f->arena, .candidate = s, .err = err};

	if (s->file != NULL)
		BF_TRY(bfi_deleted_rows_of(f, &f->deleted, s->file, &c.only, err));
	BF_TRY(s->change->is_whole
			   ? collect_whole(f, &c, err)
			   : f->in.supply->visit_rows(f->in.arg, s->change, collect_row, &c, err));
	return c.status;
}

/* ---- stored digests ---- */

static BfStatus
find_returned(BfFollow *f, BfiCandidate *s, BfError *err)
{
	const char *text = s->record.covered;
	int32_t n = 0;

	BF_TRY(bf_coverage_parse(f->arena, text, strlen(text), &s->returned, err));
	for (int32_t i = 0; i < s->returned.n; i++)
	{
		struct BfCoverageItem item = s->returned.items[i];

		BF_TRY(bf_rangeset_subtract(f->arena, &s->returned.items[i].ranges,
									bf_coverage_of(&f->in.plan->covered_parquet, item.ledger_id),
									&item.ranges, err));
		if (item.ranges.n > 0)
			s->returned.items[n++] = item;
	}
	s->returned.n = n;
	return BF_OK;
}

static BfStatus
load_digests(BfFollow *f, BfiCandidate *s, BfError *err)
{
	const BfSchema *schema = f->in.table->schema;
	BfDigestRecord *r = &s->record;
	bool found;

	BF_TRY(f->in.supply->stored_digests(f->in.arg, f->arena, s->change, r, &found, err));
	if (!found)
		return BF_OK;
	r->has_values &= r->shape == bf_digest_shape(schema, r->scheme.last_id);
	s->has_digests = bf_digest_scheme_fit(&r->scheme, schema) &&
					 (r->has_values || r->scheme.kind != BF_DIGEST_VALUES);
	r->shape = bf_digest_shape(schema, r->scheme.last_id);
	if (s->file != NULL)
		return BF_OK;
	if (r->seen != s->seen)
		s->others = bf_ice_others_since(f->in.table->metadata, r->seen);
	s->seen = r->seen;
	s->was_set_back =
		s->others.before >= 0 && s->others.before < r->file_sequence && r->file_sequence <= r->seen;
	return find_returned(f, s, err);
}

/* ---- digests from the data file ---- */

/* An upsert has digested only the key. The values are needed where the row may have been updated.
 */
static bool
lacks_digests(const BfiCandidate *s)
{
	return !s->has_digests ||
		   (s->file == NULL && !s->record.has_values && bf_ice_others_change_rows(&s->others));
}

/* Finds the candidate's file in the oldest snapshot that had it before a removal. */
static BfStatus
find_old_file(BfFollow *f, const BfiCandidate *s, const BfIcePlan **plan,
			  const BfIceDataFile **file, BfError *err)
{
	const BfIceSnapshot **removers;

	BF_TRY(bfi_follow_removers(f, s->seen, &removers, err));
	for (*file = NULL; *file == NULL && *removers != NULL; removers++)
	{
		const BfiSnapshotFiles *files;

		BF_TRY(
			bfi_follow_snapshot(f, bf_ice_ancestor(f->in.table->metadata, *removers), &files, err));
		*plan = files->plan;
		if (files->plan != NULL)
			*file = bfi_follow_find(&files->by_key, s->change->file_key);
	}
	return BF_OK;
}

/* *is_read is false if the file is gone, or too large. */
static BfStatus
read_digests(BfFollow *f, const BfIceDataFile *file, const BfRows *rows, BfDigestRecord *r,
			 bool *is_read, BfError *err)
{
	const BfDigestRequest what = {.scheme = &r->scheme, .values = true, .rows = rows};
	BfStatus status;

	*is_read = false;
	f->n_whole_rows += rows == NULL ? bf_ice_rows(file->record_count, file->file_size) : 0;
	if (rows == NULL && f->n_whole_rows > WHOLE_ROWS_MAX)
		return BF_OK;
	status = bfi_follow_digests(f, f->arena, file, &what, &r->digests, err);
	*is_read = status == BF_OK;
	if (status != BF_ERR_NOTFOUND && status != BF_ERR_UNSUPPORTED)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

/* The n candidates name one file, and are in the order of their changes. */
static BfStatus
digest_file(BfFollow *f, BfArena *scratch, BfiCandidate *const *all, int32_t n, BfError *err)
{
	const BfIcePlan *plan = NULL;
	const BfIceDataFile *file;
	bool whole = false, is_read;
	BfDigestScheme scheme;
	BfDeleteSet *deletes;
	BfDigestRecord r;
	BfRows rows;

	BF_TRY(f->in.supply->scheme(f->in.arg, &scheme, err));
	BF_TRY(find_old_file(f, all[0], &plan, &file, err));
	if (file == NULL)
		return BF_OK;
	bf_rows_init(&rows, scratch);
	for (int32_t k = 0; k < n; k++)
	{
		whole |= all[k]->change->is_whole;
		for (int64_t i = 0; i < all[k]->n_rows; i++)
			BF_TRY(bf_rows_add(&rows, (uint64_t) all[k]->rows[i].row, err));
	}
	BF_TRY(
		bf_file_digest_record(f->arena, f->in.table, plan, &scheme, file, all[0]->seen, &r, err));
	BF_TRY(read_digests(f, file, whole ? NULL : &rows, &r, &is_read, err));
	if (!is_read)
		return BF_OK;
	bf_rows_init(&rows, scratch);
	BF_TRY(bf_delete_set_new(scratch, f->in.table, true, NULL, NULL, &deletes, err));
	BF_TRY(bf_delete_set_rows(deletes, file, &rows, err));
	bf_digests_remove(&r.digests, &rows);
	for (int32_t k = 0; k < n; k++)
	{
		all[k]->record = r;
		all[k]->has_digests = true;
	}
	return BF_OK;
}

static int
compare_candidates(const void *a, const void *b)
{
	const BfFollowChange *x = (*(BfiCandidate *const *) a)->change;
	const BfFollowChange *y = (*(BfiCandidate *const *) b)->change;

	if (x->file_key != y->file_key)
		return x->file_key < y->file_key ? -1 : 1;
	return (x->id > y->id) - (x->id < y->id);
}

static BfStatus
digest_files(BfFollow *f, BfError *err)
{
	BfiCandidate **all;
	BfArena *scratch;
	int32_t n = 0;

	BF_TRY(bf_arena_child(f->arena, "deleted rows", BF_SCAN_READER_BYTES_MAX, &scratch, err));
	BF_NEW(f->arena, all, f->n_candidates, err);
	for (int32_t i = 0; i < f->n_candidates; i++)
		if (!f->candidates[i].is_settled && lacks_digests(&f->candidates[i]))
			all[n++] = &f->candidates[i];
	bf_sort(all, (size_t) n, sizeof *all, compare_candidates);
	for (int32_t start = 0, end; start < n; start = end)
	{
		for (end = start; end < n && all[end]->change->file_key == all[start]->change->file_key;)
			end++;
		BF_TRY(digest_file(f, scratch, all + start, end - start, err));
		bf_arena_reset(scratch);
	}
	return BF_OK;
}

BfStatus
bfi_follow_examine(BfFollow *f, BfError *err)
{
	int32_t n = 0;

	for (BfiCandidate *s = f->candidates; s < f->candidates + f->n_candidates; s++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		if (!s->change->is_whole)
		{
			BF_TRY(collect(f, s, err));
			if (s->n_rows == 0)
				continue;
		}
		BF_TRY(load_digests(f, s, err));
		s->is_settled = s->others.replaces;
		f->candidates[n++] = *s;
	}
	f->n_candidates = n;
	BF_TRY(bfi_follow_whole_files(f, err));
	BF_TRY(digest_files(f, err));
	for (BfiCandidate *s = f->candidates; s < f->candidates + n; s++)
		if (s->change->is_whole && s->has_digests && !s->is_settled)
			BF_TRY(collect(f, s, err));
	return BF_OK;
}
