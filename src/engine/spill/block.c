/*
 * engine/spill/block.c: see block.h.
 */
#include "engine/spill/block.h"

/* The entries of a dictionary stand behind the codes in a lane's room. */
#define ENTRIES_MAX (BF_BATCH_ROWS / 2)

typedef struct Head
{
	int64_t low; /* of its numbers, lengths or codes */
	int64_t high;
	size_t offset;
	int32_t n_entries; /* 0: it is no dictionary */
	uint8_t kind;
	uint8_t width;
	bool has_nulls;
	bool absent;
} Head;

static inline size_t
padded(size_t n)
{
	return (n + 7) & ~(size_t) 7;
}

static uint8_t
width_for(int64_t low, int64_t high)
{
	const uint64_t span = (uint64_t) high - (uint64_t) low;

	return span == 0			? 0
		   : span <= UINT8_MAX	? 1
		   : span <= UINT16_MAX ? 2
		   : span <= UINT32_MAX ? 4
								: 8;
}

/* Runs `statement` with `Word` as the type of a width that is not 0. */
#define BY_WIDTH(width, statement) \
	do                             \
	{                              \
		if ((width) == 1)          \
		{                          \
			typedef uint8_t Word;  \
			statement;             \
		}                          \
		else if ((width) == 2)     \
		{                          \
			typedef uint16_t Word; \
			statement;             \
		}                          \
		else if ((width) == 4)     \
		{                          \
			typedef uint32_t Word; \
			statement;             \
		}                          \
		else if ((width) == 8)     \
		{                          \
			typedef uint64_t Word; \
			statement;             \
		}                          \
	} while (0)

/* Writing ------------------------------------------------------------------------------------- */

void
bf_block_encoder_init(BfBlockEncoder *c, const BfChunk *chunk, int32_t n_lanes)
{
	c->lanes = chunk->lanes;
	c->n_lanes = n_lanes;
	c->next = 0;
	c->n = chunk->n_selected == 0 ? 0 : bf_bits_list(chunk->rows, chunk->n, c->list);
}

static BfStatus
extend(BfBuffer *b, size_t bytes, void **out, BfError *err)
{
	BF_TRY(bf_buffer_reserve(b, padded(bytes) + 8, err));
	*out = b->data + b->len;
	bf_store64le(b->data + b->len + (bytes & ~(size_t) 7), 0);
	b->len += padded(bytes);
	return BF_OK;
}

static BfStatus
put_validity(BfBuffer *b, Head *h, const uint64_t *valid, const uint16_t *list, int32_t n,
			 BfError *err)
{
	uint64_t words[BF_VALIDITY_WORDS];

	for (int32_t first = 0; valid != NULL && first < n; first += 64)
	{
		uint64_t word = UINT64_MAX;

		for (int32_t i = (n - first < 64 ? n : first + 64) - 1; i >= first; i--)
			word = word << 1 | (valid[list[i] / 64] >> list[i] % 64 & 1);
		words[first / 64] = word;
		h->has_nulls |= word != UINT64_MAX;
	}
	return h->has_nulls ? bf_buffer_append(b, words, (size_t) bf_lane_words(n) * 8, err) : BF_OK;
}

static BfStatus
put_numbers(BfBuffer *b, Head *h, const BfLane *l, const uint16_t *list, int32_t n, BfError *err)
{
	const uint8_t *from = l->data.raw;
	uint64_t low;
	void *to;

	h->low = l->kind == BF_LANE_INT ? l->low : INT64_MIN;
	h->high = l->kind == BF_LANE_INT ? l->high : INT64_MAX;
	h->width = width_for(h->low, h->high);
	low = h->width == 8 ? 0 : (uint64_t) h->low;
	BF_TRY(extend(b, (size_t) n * h->width, &to, err));
	BY_WIDTH(h->width, for (int32_t i = 0; i < n; i++)((Word *) to)[i] =
						   (Word) (bf_load64le(from + (size_t) list[i] * 8) - low));
	return BF_OK;
}

static BfStatus
put_texts(BfBuffer *b, const BfView *texts, int32_t n, uint8_t width, BfError *err)
{
	size_t bytes = 0;
	uint8_t *at;
	void *to;

	for (int32_t i = 0; i < n; i++)
		bytes += texts[i].len;
	BF_TRY(extend(b, (size_t) n * width, &to, err));
	BY_WIDTH(width, for (int32_t i = 0; i < n; i++)((Word *) to)[i] = (Word) texts[i].len);
	BF_TRY(extend(b, bytes, &to, err));
	at = to;
	for (int32_t i = 0; i < n; at += texts[i++].len)
		if (texts[i].len > 0)
			memcpy(at, texts[i].ptr, texts[i].len);
	return BF_OK;
}

static size_t
bytes_of_entries(const BfLane *l)
{
	size_t bytes = 0;

	for (int32_t i = 0; i < l->n_entries; i++)
		bytes += l->data.views[i].len;
	return bytes;
}

/* A dictionary that no block can hold would only make the blocks short. */
static inline bool
stays_dictionary(const BfLane *l, int32_t n, size_t bytes_max)
{
	return l->codes != NULL && l->n_entries > 0 && l->n_entries <= n / 2 &&
		   l->n_entries <= ENTRIES_MAX && bytes_of_entries(l) <= bytes_max;
}

static BfStatus
put_bytes(BfBuffer *b, Head *h, const BfLane *l, const uint16_t *list, int32_t n, size_t bytes_max,
		  BfError *err)
{
	BfView texts[BF_BATCH_ROWS];
	void *to;

	if (stays_dictionary(l, n, bytes_max))
	{
		h->n_entries = l->n_entries;
		h->width = l->n_entries <= UINT8_MAX ? 1 : 2;
		BF_TRY(extend(b, (size_t) n * h->width, &to, err));
		BY_WIDTH(h->width,
				 for (int32_t i = 0; i < n; i++)((Word *) to)[i] = (Word) l->codes[list[i]]);
		return put_texts(b, l->data.views, l->n_entries, sizeof(uint32_t), err);
	}
	for (int32_t i = 0; i < n; i++)
	{
		texts[i] = bf_valid(l->valid, list[i]) ? bf_lane_view(l, list[i]) : (BfView){NULL, 0};
		h->high |= texts[i].len;
	}
	h->width = width_for(0, h->high | 1);
	return put_texts(b, texts, n, h->width, err);
}

/* A NULL row may have the code of any entry. */
static inline size_t
bytes_of_row(const BfLane *l, int32_t row)
{
	return bf_valid(l->valid, row) ? bf_lane_view(l, row).len : 0;
}

/* Returns the row, among the next n, with which their texts pass the limit; n if none does. */
static int32_t
first_row_beyond(const BfBlockEncoder *c, int32_t n, size_t bytes_max)
{
	size_t bytes = 0;

	for (int32_t i = 0; i < n; i++)
	{
		for (const BfLane *l = c->lanes; l < c->lanes + c->n_lanes; l++)
			if (l->kind == BF_LANE_BYTES && !bf_lane_is_absent(l))
				bytes += bytes_of_row(l, c->list[c->next + i]);
		if (bytes > bytes_max)
			return i;
	}
	return n;
}

/* How many of the next n rows have texts of so many bytes? At least one. */
static int32_t
rows_that_fit(const BfBlockEncoder *c, int32_t n, size_t bytes_max)
{
	for (;;)
	{
		size_t bytes = 0;
		int32_t fitting;

		for (const BfLane *l = c->lanes; l < c->lanes + c->n_lanes; l++)
			if (l->kind == BF_LANE_BYTES && stays_dictionary(l, n, bytes_max))
				bytes += bytes_of_entries(l);
			else if (l->kind == BF_LANE_BYTES && !bf_lane_is_absent(l))
				for (int32_t i = c->next; i < c->next + n; i++)
					bytes += bytes_of_row(l, c->list[i]);
		if (bytes <= bytes_max || n == 1)
			return n;
		fitting = first_row_beyond(c, n, bytes_max);
		n = fitting == n ? n / 2 : fitting > 0 ? fitting : 1;
	}
}

BfStatus
bf_block_encode(BfBlockEncoder *c, int32_t rows_max, size_t text_bytes_max, BfBuffer *out,
				int32_t *n, BfError *err)
{
	const uint16_t *list = c->list + c->next;
	void *heads;

	*n = rows_that_fit(c, c->n - c->next < rows_max ? c->n - c->next : rows_max, text_bytes_max);
	c->next += *n;
	out->len = 0;
	BF_TRY(extend(out, (size_t) c->n_lanes * sizeof(Head), &heads, err));
	for (int32_t i = 0; i < c->n_lanes; i++)
	{
		const BfLane *l = &c->lanes[i];
		Head h = {.offset = out->len, .kind = (uint8_t) l->kind, .absent = bf_lane_is_absent(l)};

		if (!h.absent)
		{
			BF_TRY(put_validity(out, &h, l->valid, list, *n, err));
			BF_TRY(l->kind == BF_LANE_BYTES ? put_bytes(out, &h, l, list, *n, text_bytes_max, err)
											: put_numbers(out, &h, l, list, *n, err));
		}
		memcpy(out->data + (size_t) i * sizeof h, &h, sizeof h);
	}
	return BF_OK;
}

/* Reading ------------------------------------------------------------------------------------- */

static void
take_texts(const void *from, int32_t n, uint8_t width, BfView *out)
{
	const uint8_t *at = (const uint8_t *) from + padded((size_t) n * width);

	BY_WIDTH(width, for (int32_t i = 0; i < n; at += out[i++].len) out[i] =
						((BfView){at, (uint32_t) ((const Word *) from)[i]}));
}

static void
take_dictionary(const Head *h, const void *from, int32_t n, BfLaneRoom *room, BfLane *out)
{
	BfView *entries = (BfView *) room->data + BF_BATCH_ROWS - ENTRIES_MAX;
	uint32_t *codes = room->data;

	BY_WIDTH(h->width,
			 for (int32_t i = 0; i < n; i++) codes[i] = (uint32_t) ((const Word *) from)[i]);
	take_texts((const uint8_t *) from + padded((size_t) n * h->width), h->n_entries,
			   sizeof(uint32_t), entries);
	out->codes = codes;
	out->data.views = entries;
	out->n_entries = h->n_entries;
	out->epoch = bf_lane_new_epoch();
}

static void
take_numbers(const Head *h, const void *from, int32_t n, int64_t *restrict to)
{
	const int64_t low = h->low;

	for (int32_t i = 0; h->width == 0 && i < n; i++)
		to[i] = low;
	BY_WIDTH(h->width,
			 for (int32_t i = 0; i < n; i++) to[i] = low + (int64_t) ((const Word *) from)[i]);
}

BfStatus
bf_block_lane(BfArena *a, const uint8_t *block, int32_t lane, int32_t n, BfLaneRoom *room,
			  BfLane *out, BfError *err)
{
	const Head *h = (const Head *) (const void *) block + lane;
	const uint8_t *at = block + h->offset;

	*out = bf_lane_nulls((BfLaneKind) h->kind);
	if (h->absent)
		return BF_OK;
	*out = (BfLane){.kind = out->kind, .low = h->low, .high = h->high};
	if (h->has_nulls)
	{
		out->valid = memcpy(room->valid, at, (size_t) bf_lane_words(n) * 8);
		at += (size_t) bf_lane_words(n) * 8;
	}
	out->data.raw = at;
	if (out->kind != BF_LANE_BYTES && h->width == 8)
		return BF_OK;
	if (room->data == NULL)
		BF_TRY_PTR(a, room->data, bf_arena_alloc(a, BF_BATCH_ROWS * bf_lane_value_bytes(out->kind)),
				   err);
	out->data.raw = room->data;
	if (out->kind != BF_LANE_BYTES)
		take_numbers(h, at, n, room->data);
	else if (h->n_entries > 0)
		take_dictionary(h, at, n, room, out);
	else
		take_texts(at, n, h->width, room->data);
	return BF_OK;
}
