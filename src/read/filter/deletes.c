/*
 * read/filter/deletes.c: see deletes.h.
 */
#include "read/filter/deletes.h"

/* A set of keys and where its columns are among the fields of the whole. */
typedef struct KeysUse
{
	BfKeySet *keys;
	int32_t *columns;
} KeysUse;

struct BfDeletes
{
	const BfHost *host;
	int64_t sequence; /* of the data file */
	bool by_entry;
	BfDeletes *later; /* NULL = none; its keys are among the fields here */
	int32_t n_sets;
	int32_t sets_room;
	BfRows **sets;
	int32_t n_keys;
	int32_t keys_room;
	KeysUse *keys;
	int32_t n_fields;
	BfField *fields;
	const BfVector **columns;  /* of the batch, by fields */
	const BfVector **selected; /* of one set of keys */
};

BfStatus
bf_deletes_new(BfArena *a, int64_t sequence, BfDeletes **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	(*out)->host = bf_arena_host(a);
	(*out)->sequence = sequence;
	return BF_OK;
}

BfStatus
bf_deletes_of_entries(BfArena *a, BfDeletes **out, BfError *err)
{
	BF_TRY(bf_deletes_new(a, 0, out, err));
	(*out)->by_entry = true;
	return BF_OK;
}

bool
bf_deletes_by_entry(const BfDeletes *d)
{
	return d->by_entry;
}

/* Makes room for one more of n things. */
static BfStatus
grow(BfArena *a, size_t size, int32_t n, int32_t *room, void **things, BfError *err)
{
	int32_t more = n == 0 ? 4 : 2 * n;
	void *old = *things;

	BF_ASSERT(n >= 0 && n <= *room);
	if (n < *room)
		return BF_OK;
	if (n > INT32_MAX / 2)
		BF_FAIL(err, BF_ERR_LIMIT, "too many deletes of one file");
	BF_TRY_PTR(a, *things, bf_arena_alloc_array(a, (size_t) more, size), err);
	if (n > 0)
		memcpy(*things, old, (size_t) n * size);
	*room = more;
	return BF_OK;
}

BfStatus
bf_deletes_add_rows(BfArena *a, BfDeletes *d, BfRows *rows, BfError *err)
{
	void *sets = d->sets;

	if (rows->n == 0)
		return BF_OK;
	BF_TRY(grow(a, sizeof *d->sets, d->n_sets, &d->sets_room, &sets, err));
	d->sets = sets;
	BF_ASSERT(d->n_sets < d->sets_room);
	d->sets[d->n_sets++] = rows;
	return BF_OK;
}

/* By the id of the leaf: members of one struct are columns of their own. */
static int32_t
field_index(const BfDeletes *d, int32_t id)
{
	for (int32_t i = 0; i < d->n_fields; i++)
		if (bf_key_leaf(&d->fields[i])->id == id)
			return i;
	return -1;
}

/* Where the set's columns are; new ones are added. */
static BfStatus
add_fields(BfArena *a, BfDeletes *d, KeysUse *use, BfError *err)
{
	BfField *fields;
	const BfField *of_keys;
	int32_t n;

	of_keys = bf_key_set_fields(use->keys, &n);
	BF_NEW(a, fields, d->n_fields + n, err);
	BF_NEW(a, d->columns, d->n_fields + n, err);
	BF_NEW(a, d->selected, d->n_fields + n, err);
	BF_NEW(a, use->columns, n, err);
	if (d->n_fields > 0)
		memcpy(fields, d->fields, (size_t) d->n_fields * sizeof *fields);
	d->fields = fields;
	for (int32_t k = 0; k < n; k++)
	{
		int32_t at = field_index(d, bf_key_leaf(&of_keys[k])->id);

		if (at < 0)
		{
			at = d->n_fields++;
			d->fields[at] = of_keys[k];
		}
		BF_ASSERT(at < d->n_fields && bf_type_equal(d->fields[at].type, of_keys[k].type));
		use->columns[k] = at;
	}
	return BF_OK;
}

BfStatus
bf_deletes_add_keys(BfArena *a, BfDeletes *d, BfKeySet *keys, BfError *err)
{
	void *uses = d->keys;

	if (bf_key_set_n(keys) == 0)
		return BF_OK;
	for (int32_t i = 0; i < d->n_keys; i++)
		if (d->keys[i].keys == keys)
			return BF_OK;
	BF_TRY(grow(a, sizeof *d->keys, d->n_keys, &d->keys_room, &uses, err));
	d->keys = uses;
	BF_ASSERT(d->n_keys < d->keys_room);
	d->keys[d->n_keys].keys = keys;
	BF_TRY(add_fields(a, d, &d->keys[d->n_keys], err));
	d->n_keys++;
	return BF_OK;
}

BfStatus
bf_deletes_until(BfArena *a, BfDeletes *d, BfDeletes *later, BfError *err)
{
	BF_ASSERT(d->later == NULL && later->later == NULL && d->by_entry == later->by_entry);
	for (int32_t i = 0; i < later->n_keys; i++)
		BF_TRY(add_fields(a, d, &later->keys[i], err));
	d->later = later;
	return BF_OK;
}

BfStatus
bf_deletes_rows(const BfDeletes *d, BfRows *out, BfError *err)
{
	BF_ASSERT(d->later == NULL);
	for (int32_t i = 0; i < d->n_sets; i++)
		BF_TRY(bf_rows_add_all(out, d->sets[i], err));
	return BF_OK;
}

bool
bf_deletes_any(const BfDeletes *d)
{
	return d->n_sets > 0 || d->n_keys > 0 || d->later != NULL;
}

int64_t
bf_deletes_behind(const BfDeletes *d, int64_t n_rows)
{
	int64_t n = 0;

	for (int32_t i = 0; i < d->n_sets && n_rows >= 0; i++)
		n += (int64_t) bf_rows_from(d->sets[i], (uint64_t) n_rows);
	return n;
}

const BfField *
bf_deletes_fields(const BfDeletes *d, int32_t *n)
{
	*n = d->n_fields;
	return d->fields;
}

/* Numbers of a batch's rows. */
typedef struct Numbers
{
	int32_t n;
	int64_t first;
	const int64_t *each; /* NULL: one follows the other */
} Numbers;

static void
clear_set(BfRows *set, Numbers numbers, uint64_t *rows)
{
	if (numbers.each == NULL)
		bf_rows_clear(set, (uint64_t) numbers.first, numbers.n, rows);
	else
		for (int32_t i = 0; i < numbers.n; i++)
			if (bf_rows_has(set, (uint64_t) numbers.each[i]))
				rows[i >> 6] &= ~((uint64_t) 1 << (i & 63));
}

/* What d deletes, with the columns of `whole`. */
static BfStatus
clear_deleted(BfDeletes *whole, const BfDeletes *d, Numbers numbers, uint64_t *rows, BfError *err)
{
	for (int32_t i = 0; i < d->n_sets; i++)
		clear_set(d->sets[i], numbers, rows);
	for (int32_t i = 0; i < d->n_keys; i++)
	{
		const KeysUse *use = &d->keys[i];
		int32_t n;

		(void) bf_key_set_fields(use->keys, &n);
		for (int32_t k = 0; k < n; k++)
			whole->selected[k] = whole->columns[use->columns[k]];
		BF_TRY(bf_key_set_clear(use->keys, d->sequence, numbers.n, whole->selected, rows, err));
	}
	return BF_OK;
}

static BfStatus
apply(BfDeletes *d, Numbers numbers, uint64_t *rows, BfError *err)
{
	uint64_t left[BF_VALIDITY_WORDS];

	BF_NEVER(err, numbers.first < 0 || numbers.n < 0 || numbers.n > BF_BATCH_ROWS);
	BF_TRY(bf_check_cancel(d->host, err));
	BF_ASSERT(bf_deletes_any(d));
	BF_TRY(clear_deleted(d, d, numbers, rows, err));
	if (d->later == NULL)
		return BF_OK;
	memcpy(left, rows, sizeof left);
	BF_TRY(clear_deleted(d, d->later, numbers, left, err));
	for (int32_t i = 0; i < BF_VALIDITY_WORDS; i++)
		rows[i] &= ~left[i];
	return BF_OK;
}

BfStatus
bf_deletes_apply(BfDeletes *d, int64_t first_row, int32_t n_rows, BfColumnOf column_of, void *arg,
				 uint64_t *rows, BfError *err)
{
	BF_ASSERT(!d->by_entry);
	for (int32_t i = 0; i < d->n_fields; i++)
	{
		d->columns[i] = column_of(arg, i);
		BF_NEVER(err, d->columns[i] == NULL || d->columns[i]->n < n_rows ||
						  d->columns[i]->storage != bf_type_storage(d->fields[i].type));
	}
	return apply(d, (Numbers){n_rows, first_row, NULL}, rows, err);
}

BfStatus
bf_deletes_apply_entries(BfDeletes *d, const int64_t *entries, int32_t n_rows, uint64_t *rows,
						 BfError *err)
{
	bool gaps;

	BF_NEVER(err, entries == NULL || n_rows <= 0);
	BF_ASSERT(d->by_entry && d->n_fields == 0);
	gaps = entries[n_rows - 1] - entries[0] != n_rows - 1;
	return apply(d, (Numbers){n_rows, entries[0], gaps ? entries : NULL}, rows, err);
}

static BfStatus
add_kept(BfBuffer *kept, BfRange r, BfError *err)
{
	BfRange *last = kept->len > 0 ? (BfRange *) (void *) (kept->data + kept->len) - 1 : NULL;

	if (last == NULL || last->last + 1 != r.first)
		return bf_buffer_append(kept, &r, sizeof r, err);
	last->last = r.last;
	return BF_OK;
}

BfStatus
bf_deletes_narrow(BfArena *a, const BfDeletes *d, const BfRangeSet *entries, BfRangeSet *out,
				  BfError *err)
{
	const int64_t end = entries->ranges[entries->n - 1].last;
	uint64_t left[BF_VALIDITY_WORDS];
	BfBuffer *kept;

	BF_ASSERT(d->by_entry && d->later == NULL);
	BF_TRY(bf_buffer_new(a, INT32_MAX, &kept, err));
	for (const BfRange *r = entries->ranges; r < entries->ranges + entries->n; r++)
		for (int64_t first = r->first; first <= r->last; first += BF_BATCH_ROWS)
		{
			memset(left, 0xff, sizeof left);
			for (int32_t i = 0; i < d->n_sets; i++)
				bf_rows_clear(d->sets[i], (uint64_t) first, BF_BATCH_ROWS, left);
			for (int64_t w = 0; w < BF_VALIDITY_WORDS && first + 64 * w <= r->last; w++)
			{
				const BfRange part = {
					first + 64 * w, first + 64 * w + 63 < r->last ? first + 64 * w + 63 : r->last};

				if (left[w] != 0 || part.last == end)
					BF_TRY(add_kept(kept, part, err));
			}
		}
	return bf_rangeset_make(a, (BfRange *) (void *) kept->data,
							(int32_t) (kept->len / sizeof(BfRange)), out, err);
}
