/*
 * vec/copy.c: see copy.h. Measuring is copying to nowhere.
 */
#include "vec/copy.h"

#define BITS_BYTES (BF_VALIDITY_WORDS * sizeof(uint64_t))

typedef struct Block
{
	uint8_t *start; /* NULL: nowhere */
	size_t used;
} Block;

static void *
take(Block *to, size_t bytes)
{
	size_t at = to->used;

	to->used += (bytes + 15) & ~(size_t) 15;
	return to->start == NULL ? NULL : to->start + at;
}

static void *
put(Block *to, const void *from, size_t bytes)
{
	void *p = from == NULL ? NULL : take(to, bytes);

	return p == NULL ? NULL : memcpy(p, from, bytes);
}

static BfView *
put_views(Block *to, const BfVector *v, int32_t n, const uint64_t *rows)
{
	BfView *out = take(to, (size_t) n * sizeof *out);
	uint8_t *bytes = take(to, 0);
	size_t used = 0;

	for (int32_t i = 0; i < n; i++)
	{
		BfView view = {NULL, 0};

		if (bf_valid(rows, i) && bf_valid(v->validity, i))
			view = v->form == BF_VEC_DICT ? v->dict->data.view[v->codes[i]] : v->data.view[i];
		if (out != NULL)
			out[i] = (BfView){bytes + used, view.len};
		if (out != NULL && view.len > 0)
			memcpy(bytes + used, view.ptr, view.len);
		used += view.len;
	}
	take(to, used);
	return out;
}

static BfVector
put_vector(Block *to, const BfVector *v, int32_t n, const uint64_t *rows, uint64_t epoch)
{
	BfVector out = {.type = v->type, .storage = v->storage, .form = v->form, .n = n};

	BF_ASSERT(v->storage != BF_STORE_NESTED);
	out.validity = put(to, v->validity, BITS_BYTES);
	if (v->form == BF_VEC_CONST)
	{
		n = 1;
		rows = NULL;
	}
	if (v->form == BF_VEC_DICT && (v->storage != BF_STORE_VIEW || v->dict->n <= n / 8))
	{
		BfVector dict = put_vector(to, v->dict, v->dict->n, NULL, epoch);

		out.dict = put(to, &dict, sizeof dict);
		out.codes = put(to, v->codes, (size_t) n * sizeof *v->codes);
		out.dict_epoch = epoch;
	}
	else if (v->storage == BF_STORE_VIEW)
	{
		out.data.view = put_views(to, v, n, rows);
		out.form = v->form == BF_VEC_DICT ? BF_VEC_FLAT : v->form;
	}
	else
		out.data.raw = put(to, v->data.raw, (size_t) n * bf_storage_size(v->storage));
	return out;
}

static const BfBatch *
put_batch(Block *to, const BfBatch *b, uint64_t epoch)
{
	BfBatch out = *b;

	out.cols = take(to, (size_t) b->n_cols * sizeof *b->cols);
	out.selected = put(to, b->selected, BITS_BYTES);
	out.entry = put(to, b->entry, (size_t) b->n_rows * sizeof *b->entry);
	out.timestamp = put(to, b->timestamp, (size_t) b->n_rows * sizeof *b->timestamp);
	out.unseen_nulls = put(to, b->unseen_nulls, (size_t) b->n_cols * sizeof *b->unseen_nulls);
	for (int32_t i = 0; i < b->n_cols; i++)
	{
		BfVector v = put_vector(to, &b->cols[i], b->n_rows, b->selected, epoch);

		if (out.cols != NULL)
			out.cols[i] = v;
	}
	return put(to, &out, sizeof out);
}

size_t
bf_batch_copy_bytes(const BfBatch *b)
{
	Block nowhere = {NULL, 0};

	for (int32_t i = 0; i < b->n_cols; i++)
		if (b->cols[i].storage == BF_STORE_NESTED)
			return SIZE_MAX;
	put_batch(&nowhere, b, 0);
	return nowhere.used;
}

const BfBatch *
bf_batch_copy(const BfBatch *b, uint64_t epoch, void *to)
{
	BF_ASSERT(to != NULL && (uintptr_t) to % 16 == 0);
	return put_batch(&(Block){to, 0}, b, epoch);
}
