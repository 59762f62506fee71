/*
 * vec/column_block_pack.c: makes packed columns; see column_block.h.
 */
#include "vec/column_block.h"

#include "base/map.h"
#include "kernels/kernels.h"

/* Texts have no dictionary if nearly all of the first ones differ. */
#define TRIAL_ROWS 2048
#define TRIAL_ENTRIES_MAX (TRIAL_ROWS - TRIAL_ROWS / 16)
/* Short texts are copied and compared in words, which may reach beyond their end. */
#define SLACK_BYTES 16

bool
bf_can_pack(BfStorage storage)
{
	return storage != BF_STORE_NONE && storage != BF_STORE_NESTED;
}

BfStatus
bf_packer_init(BfArena *a, BfPacker *p, BfStorage storage, BfError *err)
{
	BF_ASSERT(bf_can_pack(storage));
	*p = (BfPacker){.storage = storage};
	BF_TRY(bf_buffer_new(a, INT32_MAX, &p->validity, err));
	BF_TRY(bf_buffer_new(a, INT32_MAX, &p->values, err));
	return bf_buffer_new(a, INT32_MAX, &p->texts, err);
}

void
bf_packer_reset(BfPacker *p)
{
	p->n_rows = p->n_nulls = 0;
	p->validity->len = p->values->len = p->texts->len = 0;
}

size_t
bf_packer_bytes(const BfPacker *p)
{
	return p->values->len + p->texts->len;
}

/* ---- collecting ---- */

/* The bits are those of NULLs until the column is finished. */
static BfStatus
add_nulls(BfPacker *p, const uint64_t *validity, int32_t n, BfError *err)
{
	BF_TRY(bf_buffer_grow(p->validity, (size_t) (p->n_rows + n + 63) / 64 * 8, err));
	for (int32_t w = 0; validity != NULL && w * 64 < n; w++)
		for (uint64_t nulls = ~validity[w]; nulls != 0; nulls &= nulls - 1)
		{
			const int32_t row = w * 64 + __builtin_ctzll(nulls);

			if (row >= n)
				break;
			bf_validity_set((uint64_t *) (void *) p->validity->data, p->n_rows + row, true);
			p->n_nulls++;
		}
	return BF_OK;
}

static inline void
copy_text(uint8_t *to, BfView text)
{
	if (text.len > 16)
		memcpy(to, text.ptr, text.len);
	else if (text.len >= 8)
	{
		memcpy(to, text.ptr, 8);
		memcpy(to + text.len - 8, text.ptr + text.len - 8, 8);
	}
	else if (text.len >= 4)
	{
		memcpy(to, text.ptr, 4);
		memcpy(to + text.len - 4, text.ptr + text.len - 4, 4);
	}
	else if (text.len > 0)
	{
		to[0] = text.ptr[0];
		to[text.len / 2] = text.ptr[text.len / 2];
		to[text.len - 1] = text.ptr[text.len - 1];
	}
}

static BfStatus
add_texts(BfPacker *p, const BfView *texts, int32_t n, BfError *err)
{
	size_t end = p->texts->len, bytes = 0;
	uint32_t *ends;
	uint8_t *data;

	for (int32_t i = 0; i < n; i++)
		bytes += texts[i].len;
	BF_TRY(bf_buffer_reserve(p->texts, bytes + SLACK_BYTES, err));
	BF_TRY(bf_buffer_reserve(p->values, (size_t) n * sizeof *ends, err));
	ends = (uint32_t *) (void *) p->values->data + p->n_rows;
	data = p->texts->data;
	for (int32_t i = 0; i < n; i++)
	{
		copy_text(data + end, texts[i]);
		end += texts[i].len;
		ends[i] = (uint32_t) end;
	}
	memset(data + end, 0, SLACK_BYTES);
	p->texts->len = end;
	p->values->len += (size_t) n * sizeof *ends;
	return BF_OK;
}

/* All integers are collected with 64 bits. */
static BfStatus
add_short_integers(BfPacker *p, const int32_t *x, int32_t n, BfError *err)
{
	BF_TRY(bf_buffer_reserve(p->values, (size_t) n * sizeof(int64_t), err));
	bf_kernels()->widen(x, n, 0, (int64_t *) (void *) p->values->data + p->n_rows);
	p->values->len += (size_t) n * sizeof(int64_t);
	return BF_OK;
}

BfStatus
bf_packer_add(BfPacker *p, const BfVector *v, int32_t n, BfError *err)
{
	BF_ASSERT(v->form == BF_VEC_FLAT && v->storage == p->storage);
	BF_ASSERT(n <= BF_PACKED_ROWS_MAX - p->n_rows);
	BF_TRY(add_nulls(p, v->validity, n, err));
	if (p->storage == BF_STORE_VIEW)
		BF_TRY(add_texts(p, v->data.view, n, err));
	else if (p->storage == BF_STORE_I32)
		BF_TRY(add_short_integers(p, v->data.i32, n, err));
	else
		BF_TRY(bf_buffer_append(p->values, v->data.raw, (size_t) n * bf_storage_size(p->storage),
								err));
	p->n_rows += n;
	return BF_OK;
}

/* Of a column that is being finished. */
static const uint64_t *
validity_of(const BfPacker *p)
{
	return p->n_nulls > 0 ? (const uint64_t *) (const void *) p->validity->data : NULL;
}

/* ---- integers ---- */

/* NULLs take the value of another row, so that they do not widen the bounds. */
static void
hide_nulls(int64_t *x, const uint64_t *validity, int32_t n)
{
	const int32_t other = bf_bits_next(validity, n, 0);

	for (int32_t w = 0; other >= 0 && w < n / 64; w++)
		for (uint64_t nulls = ~validity[w]; nulls != 0; nulls &= nulls - 1)
			x[w * 64 + __builtin_ctzll(nulls)] = x[other];
}

/* A fixed number of steps lets the compiler use vector instructions. */
#define NARROW(type, x, n, minus, out)                                            \
	for (int32_t at_ = 0; at_ < (n); at_ += 64)                                   \
	{                                                                             \
		type narrow_[64];                                                         \
                                                                                  \
		for (int32_t i_ = 0; i_ < 64; i_++)                                       \
			narrow_[i_] = (type) ((uint64_t) (x)[at_ + i_] - (uint64_t) (minus)); \
		memcpy((out) + (size_t) at_ * sizeof(type), narrow_, sizeof narrow_);     \
	}

static BfStatus
pack_integers(BfPacker *p, BfPackedHeader *h, BfBuffer *out, BfError *err)
{
	int64_t *x = (int64_t *) (void *) p->values->data;
	const int32_t full = (int32_t) bf_storage_size(p->storage);
	uint64_t span;
	uint8_t *to;

	if (p->n_nulls > 0)
		hide_nulls(x, validity_of(p), p->n_rows);
	bf_kernels()->bounds(x, p->n_rows, &h->low, &h->high);
	span = (uint64_t) h->high - (uint64_t) h->low;
	h->width = span == 0			? 0
			   : span <= UINT8_MAX	? 1
			   : span <= UINT16_MAX ? 2
			   : span <= INT32_MAX	? 4
									: full;
	BF_TRY(bf_buffer_reserve(out, (size_t) p->n_rows * (size_t) h->width, err));
	to = out->data + out->len;
	out->len += (size_t) p->n_rows * (size_t) h->width;
	if (h->width == 1)
		NARROW(uint8_t, x, p->n_rows, h->low, to)
	else if (h->width == 2)
		NARROW(uint16_t, x, p->n_rows, h->low, to)
	else if (h->width == 4)
		NARROW(uint32_t, x, p->n_rows, full == 4 ? 0 : h->low, to)
	else if (h->width == 8)
		memcpy(to, x, (size_t) p->n_rows * sizeof *x);
	return BF_OK;
}

/* ---- texts ---- */

typedef struct Slot
{
	uint64_t word; /* of a text of fewer than 8 bytes, all of it and its length; else its hash */
	uint32_t row;  /* the first that has it */
	uint32_t code; /* plus 1; 0: the slot is free */
} Slot;

typedef struct Dictionary
{
	const uint32_t *ends;
	const uint8_t *texts;
	uint64_t seed;
	Slot *slots;
	int bits;
	int32_t n_entries;
	uint32_t *rows; /* by entry */
	uint16_t *codes;
} Dictionary;

static inline BfView
text_at(const Dictionary *d, uint32_t row)
{
	const uint32_t start = row > 0 ? d->ends[row - 1] : 0;

	return (BfView){d->texts + start, d->ends[row] - start};
}

static inline uint16_t
code_of(Dictionary *d, uint32_t row)
{
	const BfView text = text_at(d, row);
	const uint64_t word = text.len < 8
							  ? (bf_load64le(text.ptr) & ((UINT64_C(1) << 8 * text.len) - 1)) << 8 |
									(uint64_t) text.len << 1
							  : bf_hash(d->seed, text.ptr, text.len) | 1;
	size_t at = ((word ^ d->seed) * UINT64_C(0x9e3779b97f4a7c15)) >> (64 - d->bits);

	for (; d->slots[at].code != 0; at = (at + 1) & (((size_t) 1 << d->bits) - 1))
	{
		const Slot *s = &d->slots[at];

		if (s->word == word &&
			(text.len < 8 || (text_at(d, s->row).len == text.len &&
							  memcmp(text_at(d, s->row).ptr, text.ptr, text.len) == 0)))
			return (uint16_t) (s->code - 1);
	}
	d->rows[d->n_entries] = row;
	d->slots[at] = (Slot){word, row, (uint32_t) ++d->n_entries};
	return (uint16_t) (d->n_entries - 1);
}

/* False: more than half of the texts differ, or there is none. A NULL gets no entry, because a
 * reader may convert all entries. */
static bool
find_codes(Dictionary *d, const uint64_t *validity, int32_t n)
{
	for (int32_t row = 0; row < n; row++)
	{
		d->codes[row] = bf_valid(validity, row) ? code_of(d, (uint32_t) row) : 0;
		if (d->n_entries > n / 2 || (row == TRIAL_ROWS && d->n_entries > TRIAL_ENTRIES_MAX))
			return false;
	}
	return d->n_entries > 0;
}

static BfStatus
write_dictionary(const Dictionary *d, BfPackedHeader *h, BfBuffer *out, BfError *err)
{
	uint32_t end = 0;

	h->n_entries = d->n_entries;
	h->width = d->n_entries <= UINT8_MAX + 1 ? 1 : 2;
	BF_TRY(bf_buffer_reserve(out, (size_t) h->n_rows * sizeof *d->codes, err));
	if (h->width == 1)
		NARROW(uint8_t, d->codes, h->n_rows, 0, out->data + out->len)
	else
		memcpy(out->data + out->len, d->codes, (size_t) h->n_rows * sizeof *d->codes);
	out->len += (size_t) h->n_rows * (size_t) h->width;
	for (int32_t i = 0; i < d->n_entries; i++)
	{
		end += text_at(d, d->rows[i]).len;
		BF_TRY(bf_buffer_append(out, &end, sizeof end, err));
	}
	for (int32_t i = 0; i < d->n_entries; i++)
		BF_TRY(bf_buffer_append(out, text_at(d, d->rows[i]).ptr, text_at(d, d->rows[i]).len, err));
	return BF_OK;
}

/* The dictionary is built in the room behind the ends of the texts. */
static BfStatus
pack_texts(BfPacker *p, uint64_t seed, BfPackedHeader *h, BfBuffer *out, BfError *err)
{
	const size_t n = (size_t) p->n_rows;
	Dictionary d = {.texts = p->texts->data, .seed = seed, .bits = 64 - __builtin_clzll(n - 1)};
	const size_t slot_bytes = sizeof(Slot) << d.bits;

	BF_TRY(bf_buffer_reserve(p->values, slot_bytes + n * (sizeof *d.rows + sizeof *d.codes), err));
	d.ends = (const uint32_t *) (const void *) p->values->data;
	d.slots = memset(p->values->data + p->values->len, 0, slot_bytes);
	d.rows = (uint32_t *) (void *) (p->values->data + p->values->len + slot_bytes);
	d.codes = (uint16_t *) (void *) (d.rows + n);
	if (find_codes(&d, validity_of(p), p->n_rows))
		return write_dictionary(&d, h, out, err);
	h->n_entries = p->n_rows;
	BF_TRY(bf_buffer_append(out, p->values->data, p->values->len, err));
	return bf_buffer_append(out, p->texts->data, p->texts->len, err);
}

BfStatus
bf_packer_finish(BfPacker *p, uint64_t seed, BfBuffer *out, BfError *err)
{
	BfPackedHeader h = {.n_rows = p->n_rows, .n_nulls = p->n_nulls};

	BF_ASSERT(p->n_rows > 0 && p->n_rows % 64 == 0);
	out->len = 0;
	BF_TRY(bf_buffer_grow(out, sizeof h, err));
	for (size_t i = 0; p->n_nulls > 0 && i < p->validity->len; i++)
		p->validity->data[i] ^= 0xff;
	if (p->n_nulls > 0)
		BF_TRY(bf_buffer_append(out, p->validity->data, p->validity->len, err));
	if (p->storage == BF_STORE_VIEW)
		BF_TRY(pack_texts(p, seed, &h, out, err));
	else if (p->storage == BF_STORE_I32 || p->storage == BF_STORE_I64)
		BF_TRY(pack_integers(p, &h, out, err));
	else
	{
		h.width = (int32_t) bf_storage_size(p->storage);
		BF_TRY(bf_buffer_append(out, p->values->data, p->values->len, err));
	}
	memcpy(out->data, &h, sizeof h);
	return BF_OK;
}
