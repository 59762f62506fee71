/*
 * engine/compute/text_table.c: see text_table.h.
 *
 * A table of words numbers the texts' 64-bit hashes. New texts are then copied and the others
 * compared, each in a loop of its own, whose cache misses overlap. A text whose hash belongs to
 * another text tries the following words, until one is free or its own.
 *
 * Many columns are mostly empty texts. These are looked up once for a batch.
 */
#include "engine/compute/text_table.h"

#include "engine/compute/hash.h"

#define ROWS_AHEAD 8

BfStatus
bfi_text_table_init(BfArena *a, BfArena *bytes, uint64_t seed, BfiTextTable *t, BfError *err)
{
	*t = (BfiTextTable){{seed, .n_words = 1, .n_hashed = 1}, .bytes = bytes};
	BF_TRY(bfi_word_table_init(a, &t->hashes, err));
	return bf_buffer_new(a, SIZE_MAX, &t->texts, err);
}

static BfStatus
copy_texts(BfiTextTable *t, const BfView *texts, const uint16_t *list, int32_t n, BfError *err)
{
	size_t bytes = 0;
	BfView *copies;
	uint8_t *to;

	if (n == 0)
		return BF_OK;
	for (int32_t i = 0; i < n; i++)
		bytes += texts[list[i]].len;
	BF_NEW_RAW(t->bytes, to, bytes, err);
	BF_TRY(bf_buffer_reserve(t->texts, (size_t) n * sizeof *copies, err));
	copies = (BfView *) (void *) (t->texts->data + t->texts->len);
	t->texts->len += (size_t) n * sizeof *copies;
	for (int32_t i = 0; i < n; to += copies[i++].len)
	{
		const BfView text = texts[list[i]];

		BF_ASSERT(text.len == 0 || text.ptr != NULL);
		copies[i] = (BfView){to, text.len};
		if (text.len > 0)
			memcpy(to, text.ptr, text.len);
	}
	return BF_OK;
}

/* Finds one text, by the words from `word` on. */
static BfStatus
find_one(BfiTextTable *t, BfView text, uint64_t word, uint32_t *id, BfError *err)
{
	const uint32_t n = t->hashes.n;
	const uint16_t row = 0;

	do
		BF_TRY(bfi_word_table_find(&t->hashes, &(const int64_t *){&(int64_t){(int64_t) word++}},
								   &row, 1, id, err));
	while (*id < n && !bf_view_equal(bfi_text_table_texts(t)[*id], text));
	return copy_texts(t, &text, &row, *id == n, err);
}

static BfStatus
find_listed(BfiTextTable *t, const BfView *texts, const int64_t *hashes, const uint16_t *list,
			int32_t n_listed, uint32_t *ids, BfError *err)
{
	uint16_t fresh[BF_BATCH_ROWS];
	uint16_t known[BF_BATCH_ROWS];
	const uint32_t before = t->hashes.n;
	int32_t n_fresh = 0;
	int32_t n_known = 0;

	BF_TRY(bfi_word_table_find(&t->hashes, &hashes, list, n_listed, ids, err));
	for (int32_t i = 0; i < n_listed; i++)
	{
		const bool is_fresh = ids[list[i]] == before + (uint32_t) n_fresh;

		fresh[n_fresh] = known[n_known] = list[i];
		n_fresh += is_fresh;
		n_known += !is_fresh;
	}
	BF_TRY(copy_texts(t, texts, fresh, n_fresh, err));
	for (int32_t i = 0; i < n_known; i++)
	{
		const BfView *copies = bfi_text_table_texts(t);
		const uint16_t row = known[i];

		if (i + 2 * ROWS_AHEAD < n_known)
		{
			__builtin_prefetch(&copies[ids[known[i + 2 * ROWS_AHEAD]]]);
			__builtin_prefetch(copies[ids[known[i + ROWS_AHEAD]]].ptr);
		}
		if (BF_UNLIKELY(!bf_view_equal(copies[ids[row]], texts[row])))
			BF_TRY(find_one(t, texts[row], (uint64_t) hashes[row], &ids[row], err));
	}
	return BF_OK;
}

BfStatus
bfi_text_table_find(BfiTextTable *t, const BfView *texts, const uint64_t *rows, int32_t n,
					uint32_t *ids, BfError *err)
{
	int64_t hashes[BF_BATCH_ROWS];
	uint16_t list[BF_BATCH_ROWS];
	const int32_t n_listed = bf_hash_texts(&(BfLane){BF_LANE_BYTES, .data.views = texts},
										   t->hashes.seed, rows, n, list, hashes);

	if (n_listed < bf_validity_count(rows, n))
	{
		uint32_t empty;

		BF_TRY(find_one(t, (BfView){0}, 0, &empty, err));
		BF_EACH_ROW(rows, n, ids[i] = empty);
	}
	return n_listed > 0 ? find_listed(t, texts, hashes, list, n_listed, ids, err) : BF_OK;
}
