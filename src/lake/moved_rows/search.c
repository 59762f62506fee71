/*
 * lake/moved_rows/search.c: the rows of the table that have certain identities.
 */
#include "lake/moved_rows/internal.h"

#include "base/minmax.h"

/* One call of bfi_follow_search. */
typedef struct Search
{
	BfFollow *follow;
	BfArena *arena;	  /* of the matches */
	BfArena *scratch; /* for one file or ledger */
	BfiMatches *matches;
} Search;

/* A row is taken by a change at its own place, or by an earlier search. */
static BfStatus
add_matches(const Search *s, const BfIceDataFile *file, int64_t key, BfDigestedRows digests,
			BfError *err)
{
	const BfFollow *f = s->follow;
	const BfFollowPlace *found = bfi_follow_find(&f->places, key);
	BfiMatches *m = s->matches;
	BfRows taken, spared;
	bool is_whole;

	if (digests.n == 0)
		return BF_OK;
	bf_rows_init(&taken, s->scratch);
	bf_rows_init(&spared, s->scratch);
	BF_TRY(f->in.supply->taken_rows(f->in.arg, file, key, &taken, &is_whole, &spared, err));
	if (found != NULL)
		BF_TRY(bf_rows_add_all(&taken, &found->rows, err));
	is_whole |= found != NULL && found->whole != NULL;
	BF_TRY(bfi_follow_grow(s->arena, &m->all, sizeof *m->all, m->n, digests.n, &m->n_max, err));
	for (int64_t i = 0; i < digests.n; i++, m->n++)
		m->all[m->n] =
			(BfiMatch){.digest = digests.all[i],
					   .key = key,
					   .file = file,
					   .order = m->n,
					   .is_taken = is_whole || bf_rows_has(&taken, (uint64_t) digests.all[i].row),
					   .is_spared = bf_rows_has(&spared, (uint64_t) digests.all[i].row)};
	return BF_OK;
}

static BfStatus
search_file(const Search *s, const BfDigestRequest *what, const BfIceDataFile *file, BfError *err)
{
	BfFollow *f = s->follow;
	const BfRows *deleted;
	BfDigestedRows digests;

	BF_TRY(bfi_follow_digests(f, s->scratch, file, what, &digests, err));
	if (digests.n == 0)
		return BF_OK;
	BF_TRY(bfi_deleted_rows_of(f, &f->deleted, file, &deleted, err));
	bf_digests_remove(&digests, deleted);
	return add_matches(s, file, bfi_follow_key(f, file), digests, err);
}

/* The log is read only once, so the values are digested right away. */
static BfStatus
search_ledger(const Search *s, BfDigestRequest what, const struct BfCoverageItem *returned,
			  BfError *err)
{
	const BfFollowInput *in = &s->follow->in;
	BfDigestedRows digests;
	BfProjection *columns;
	BfReader *reader;

	what.values = true;
	BF_NEW(s->scratch, columns, 1, err);
	BF_TRY(bf_digest_columns(s->scratch, &what, in->table->schema, columns, err));
	BF_TRY(in->supply->ledger_rows(in->arg, s->scratch, returned->ledger_id, &returned->ranges,
								   columns, &reader, err));
	if (reader == NULL)
		return BF_OK;
	BF_TRY(bf_digests_read(s->scratch, &what, columns, reader, &digests, err));
	return add_matches(s, NULL, returned->ledger_id, digests, err);
}

static int64_t
sequence_of(const BfiMatch *m)
{
	return m->file != NULL ? m->file->file_sequence_number : INT64_MAX;
}

/* Older files come first. A later change searches only newer files, and must still find a row. */
static int
compare_identities(const void *a, const void *b)
{
	const BfiMatch *x = a;
	const BfiMatch *y = b;

	if (x->digest.identity != y->digest.identity)
		return x->digest.identity < y->digest.identity ? -1 : 1;
	if (x->is_spared != y->is_spared)
		return x->is_spared ? 1 : -1;
	if (sequence_of(x) != sequence_of(y))
		return sequence_of(x) < sequence_of(y) ? -1 : 1;
	return (x->order > y->order) - (x->order < y->order);
}

BfStatus
bfi_follow_search(BfFollow *f, BfArena *a, const BfDigestRequest *what, int64_t seen, bool older,
				  const BfCoverage *returned, BfiMatches *out, BfError *err)
{
	Search s = {f, a, NULL, out};
	const BfIcePlan *plan = f->in.plan;

	*out = (BfiMatches){0};
	BF_TRY(bfi_follow_grow(a, &out->all, sizeof *out->all, 0, 1, &out->n_max, err));
	BF_TRY(bf_arena_child(a, "searched file", BF_SCAN_READER_BYTES_MAX, &s.scratch, err));
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *file = &plan->files[i];

		if (file->logical ||
			older == (file->file_sequence_number > seen || file->file_sequence_number < 1))
			continue;
		BF_TRY(search_file(&s, what, file, err));
		bf_arena_reset(s.scratch);
	}
	for (int32_t i = 0; older && i < returned->n; i++)
	{
		BF_TRY(search_ledger(&s, *what, &returned->items[i], err));
		bf_arena_reset(s.scratch);
	}
	return bfi_follow_sort(bf_arena_host(a), out->all, out->n, sizeof *out->all, compare_identities,
						   err);
}

BfStatus
bfi_follow_values(BfFollow *f, BfArena *a, const BfDigestScheme *scheme, BfiMatches *m,
				  BfError *err)
{
	BfiMatch **ordered;
	BfArena *scratch;

	BF_TRY(bf_arena_child(a, "searched file", BF_SCAN_READER_BYTES_MAX, &scratch, err));
	BF_NEW(a, ordered, m->n, err);
	for (int64_t i = 0; i < m->n; i++)
		ordered[m->all[i].order] = &m->all[i];
	for (int64_t start = 0, end; start < m->n && ordered[start]->file != NULL; start = end)
	{
		BfDigestedRows digests;
		BfRows rows;
		const BfDigestRequest what = {.scheme = scheme, .values = true, .rows = &rows};

		bf_rows_init(&rows, scratch);
		for (end = start; end < m->n && ordered[end]->file == ordered[start]->file; end++)
			BF_TRY(bf_rows_add(&rows, (uint64_t) ordered[end]->digest.row, err));
		BF_TRY(bfi_follow_digests(f, scratch, ordered[start]->file, &what, &digests, err));
		for (int64_t i = 0; i < BF_MIN(digests.n, end - start); i++)
			ordered[start + i]->digest.values = digests.all[i].values;
		bf_arena_reset(scratch);
	}
	return BF_OK;
}
