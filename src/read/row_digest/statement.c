/*
 * read/row_digest/statement.c: see statement.h.
 */
#include "read/row_digest/statement.h"

#include "base/sort.h"

/* ---- notes: the id of a change -> BfBuffer * of BfDigestedRow ---- */

#define NOTES_BYTES_MAX ((size_t) 2 << 30)

BfStatus
bf_digests_note(BfMap *notes, int64_t change_id, const BfDigestedRow *row, BfError *err)
{
	int64_t *known;

	BF_TRY(bf_map_put_number(notes, change_id, 0, &known, err));
	if (*known == 0)
	{
		BfBuffer *rows;

		BF_TRY(bf_buffer_new(notes->arena, NOTES_BYTES_MAX, &rows, err));
		*known = (intptr_t) rows;
	}
	return bf_buffer_append((BfBuffer *) (intptr_t) *known, row, sizeof *row, err);
}

static int
compare_rows(const void *a, const void *b)
{
	const BfDigestedRow *x = a;
	const BfDigestedRow *y = b;

	return (x->row > y->row) - (x->row < y->row);
}

BfDigestedRows
bf_digests_noted(const BfMap *notes, int64_t change_id)
{
	const int64_t *known = bf_map_find_number(notes, change_id);
	const BfBuffer *bytes = known != NULL ? (const BfBuffer *) (intptr_t) *known : NULL;
	BfDigestedRows rows = {NULL, 0};
	size_t n;

	if (bytes == NULL)
		return rows;
	rows.all = (BfDigestedRow *) (void *) bytes->data;
	n = bytes->len / sizeof *rows.all;
	bf_sort(rows.all, n, sizeof *rows.all, compare_rows);
	for (size_t i = 0; i < n; i++)
		if (i == 0 || rows.all[i].row != rows.all[rows.n - 1].row)
			rows.all[rows.n++] = rows.all[i];
	return rows;
}

/* ---- rivals: a digest -> the sequence number of its file ---- */

/* Row ids are left aside, because not every engine keeps them. */
static const BfRowDigest *
digest_of(const BfDigestRecord *r, int64_t i)
{
	return r->scheme.kind == BF_DIGEST_KEY ? &r->digests.all[i].identity
										   : &r->digests.all[i].values;
}

BfStatus
bf_digest_concurrent_add(BfMap *rivals, const BfDigestRecord *r, BfError *err)
{
	for (int64_t i = 0; i < r->digests.n; i++)
	{
		const BfRowDigest *digest = digest_of(r, i);
		int64_t *unused;

		BF_TRY(bf_check_cancel(bf_arena_host(rivals->arena), err));
		BF_TRY(bf_map_put_borrowed(rivals, digest, sizeof *digest,
								   bf_map_hash(rivals, digest, sizeof *digest), r->file_sequence,
								   &unused, err));
	}
	return BF_OK;
}

BfStatus
bf_digest_concurrent_overlap(const BfMap *rivals, const BfDigestRecord *own, bool *out,
							 BfError *err)
{
	*out = false;
	for (int64_t i = 0; !*out && i < own->digests.n; i++)
	{
		const BfRowDigest *digest = digest_of(own, i);
		const int64_t *file_sequence = bf_map_find(rivals, digest, sizeof *digest,
												   bf_map_hash(rivals, digest, sizeof *digest));

		BF_TRY(bf_check_cancel(bf_arena_host(rivals->arena), err));
		*out = file_sequence != NULL && *file_sequence != own->file_sequence;
	}
	return BF_OK;
}
