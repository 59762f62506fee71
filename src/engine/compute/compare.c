/*
 * engine/compute/compare.c: comparisons, patterns and sets.
 */
#include "engine/compute/internal.h"

#include "base/map.h"
#include "base/minmax.h"
#include "engine/compute/key_set.h"
#include "kernels/kernels.h"

/* Texts that lie no further apart are searched as one: a page has their lengths between them. */
#define GAP_MAX 4

struct BfiSet
{
	BfMap members;
	BfIntKeySet numbers; /* rules out most other INTs, or all */
	uint64_t lengths;	 /* of BYTES: a bit for each, modulo 64 */
};

static inline void
set_if(uint64_t *bits, int64_t i, bool test)
{
	bits[i / 64] |= (uint64_t) test << (i % 64);
}

static bool
few_entries(const BfLane *x, int32_t n)
{
	return x->codes != NULL && x->n_entries <= n;
}

static void
entries_to_rows(const uint64_t *entries, const BfLane *x, int32_t n, uint64_t *truth)
{
	BF_ASSERT(x->codes != NULL);
	bf_kernels()->test_bits(entries, (uint32_t) BF_MAX(x->n_entries - 1, 0), x->codes, n, truth);
}

static inline bool
compare_views(bool less, BfView a, BfView b)
{
	return less ? bf_view_compare(a, b) < 0 : bf_view_equal(a, b);
}

void
bfi_compute_compare(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	uint64_t entries[BF_VALIDITY_WORDS] = {0};
	uint64_t *truth = node->room.data;
	bool less = node->expr.op == BF_OP_LESS;

	BF_ASSERT(x->kind == y->kind && x->kind != BF_LANE_TRUTH);
	memset(truth, 0, sizeof entries);
	if (x->kind == BF_LANE_INT && less && (x->high < y->low || x->low >= y->high))
		bf_bits_first(truth, x->high < y->low ? n : 0, BF_VALIDITY_WORDS);
	else if (x->kind == BF_LANE_INT)
		(less ? bf_kernels()->less : bf_kernels()->equal)(x->data.ints, y->data.ints, n, truth);
	else if (x->kind == BF_LANE_FLOAT)
		for (int32_t i = 0; i < n; i++)
		{
			int64_t a = bf_float_rank(x->data.floats[i]);
			int64_t b = bf_float_rank(y->data.floats[i]);

			set_if(truth, i, less ? a < b : a == b);
		}
	else if (few_entries(x, n) && few_entries(y, 1))
	{
		for (int32_t i = 0; i < x->n_entries; i++)
			set_if(entries, i, compare_views(less, x->data.views[i], y->data.views[0]));
		entries_to_rows(entries, x, n, truth);
	}
	else
		BF_EACH_ROW(node->rows, n,
					set_if(truth, i, compare_views(less, bf_lane_view(x, i), bf_lane_view(y, i))));
}

/* ---- patterns ---- */

/* What stands before the first wildcard, or all of it. */
static BfView
first_part(BfView pattern)
{
	const uint8_t *wildcard = memchr(pattern.ptr, 0, pattern.len);

	return (BfView){pattern.ptr,
					wildcard == NULL ? pattern.len : (uint32_t) (wildcard - pattern.ptr)};
}

static BfView
behind(BfView v, uint32_t n)
{
	BF_ASSERT(n <= v.len);
	return n == 0 ? v : (BfView){v.ptr + n, v.len - n};
}

/* Taking each part at its first place leaves most for the others, so nothing is tried twice. */
static bool
matches(BfView text, BfView pattern)
{
	for (bool first = true;; first = false)
	{
		BfView part = first_part(pattern);
		int64_t at = 0;

		if (part.len > text.len)
			return false;
		if (part.len == pattern.len)
			return bf_view_equal(first ? text : behind(text, text.len - part.len), part);
		if (first && !bf_view_equal((BfView){text.ptr, part.len}, part))
			return false;
		if (!first && part.len > 0)
			at = bf_kernels()->find(text.ptr, text.len, part);
		if (at < 0)
			return false;
		text = behind(text, (uint32_t) at + part.len);
		pattern = behind(pattern, part.len + 1);
	}
}

static BfView
longest_part(BfView pattern)
{
	BfView longest = first_part(pattern);

	for (BfView part = longest; part.len < pattern.len;)
	{
		pattern = behind(pattern, part.len + 1);
		part = first_part(pattern);
		longest = part.len > longest.len ? part : longest;
	}
	return longest;
}

static inline uintptr_t
end_of(BfView v)
{
	return (uintptr_t) v.ptr + v.len;
}

/* Texts [first, end) follow each other in memory. Only those in which the needle may begin are
 * compared with the pattern. */
static void
match_run(const BfView *texts, int32_t first, int32_t end, BfView pattern, BfView needle,
		  uint64_t *truth)
{
	bool contains =
		pattern.len == needle.len + 2 && pattern.ptr[0] == 0 && pattern.ptr[pattern.len - 1] == 0;

	for (int32_t i = first; i < end; i++)
	{
		uintptr_t from = (uintptr_t) texts[i].ptr;
		int64_t at = bf_kernels()->find(texts[i].ptr, end_of(texts[end - 1]) - from, needle);

		if (at < 0)
			return;
		for (from += (uintptr_t) at; end_of(texts[i]) <= from;)
			i++;
		BF_ASSERT(i < end);
		set_if(truth, i,
			   (contains && from >= (uintptr_t) texts[i].ptr &&
				from + needle.len <= end_of(texts[i])) ||
				   matches(texts[i], pattern));
	}
}

static BfStatus
match_all(const BfHost *host, const BfView *texts, int32_t n, BfView pattern, uint64_t *truth,
		  BfError *err)
{
	BfView needle = longest_part(pattern);
	int32_t end;

	for (int32_t first = 0; first < n; first = end)
	{
		BF_TRY(bf_check_cancel(host, err));
		end = first + 1;
		while (needle.len > 0 && end < n && end - first < BF_BATCH_ROWS &&
			   (uintptr_t) texts[end].ptr - end_of(texts[end - 1]) <= GAP_MAX)
			end++;
		if (end - first > 1)
			match_run(texts, first, end, pattern, needle, truth);
		else
			set_if(truth, first, matches(texts[first], pattern));
	}
	return BF_OK;
}

/* ---- sets ---- */

static BfStatus
add_numbers(BfArena *a, BfView list, BfiSet *set, BfError *err)
{
	const int64_t *numbers = (const void *) list.ptr;
	const int32_t n = (int32_t) (list.len / sizeof *numbers);
	int64_t *value;

	BF_TRY(bf_key_set_init(a, numbers, n, &set->numbers, err));
	for (int32_t i = 0; set->numbers.shift != 0 && i < n; i++)
		BF_TRY(bf_map_put_number(&set->members, numbers[i], 0, &value, err));
	return BF_OK;
}

static BfStatus
add_texts(BfView list, BfiSet *set, BfError *err)
{
	while (list.len > 0)
	{
		const BfView text = {list.ptr + 4, bf_load32le(list.ptr)};
		int64_t *value;

		BF_TRY(bf_map_put_borrowed(&set->members, text.ptr, text.len,
								   bf_map_hash(&set->members, text.ptr, text.len), 0, &value, err));
		set->lengths |= UINT64_C(1) << (text.len % 64);
		list = behind(list, 4 + text.len);
	}
	return BF_OK;
}

static inline bool
has_text(const BfiSet *set, BfView text)
{
	return (set->lengths >> (text.len % 64) & 1) != 0 &&
		   bf_map_find(&set->members, text.ptr, text.len,
					   bf_map_hash(&set->members, text.ptr, text.len)) != NULL;
}

static void
find_numbers(BfiNode *node, const BfLane *x, int32_t n)
{
	const BfiSet *set = node->set;
	uint64_t *truth = node->room.data;
	uint64_t candidates[BF_VALIDITY_WORDS];

	memcpy(candidates, node->rows, sizeof candidates);
	bf_key_set_narrow(&set->numbers, x, n, candidates);
	if (set->numbers.shift == 0)
		memcpy(truth, candidates, (size_t) bf_lane_words(n) * sizeof *truth);
	else
		BF_EACH_ROW(candidates, n,
					set_if(truth, i, bf_map_find_number(&set->members, x->data.ints[i]) != NULL));
}

/* ---- lanes ---- */

/* Those of a dictionary that have not been seen before. */
static BfStatus
match_entries(BfArena *a, BfiNode *node, const BfLane *x, BfError *err)
{
	int32_t word = node->epoch == x->epoch ? node->n_matched / 64 : 0;
	uint64_t *bits;

	if (node->matches == NULL)
		BF_TRY(bf_buffer_new(a, SIZE_MAX, &node->matches, err));
	else if (node->epoch == x->epoch && node->n_matched == x->n_entries)
		return BF_OK;
	BF_ASSERT(word * 64 <= x->n_entries);
	node->matches->len = (size_t) word * 8;
	node->epoch = x->epoch;
	node->n_matched = x->n_entries;
	BF_TRY(bf_buffer_grow(node->matches, ((size_t) x->n_entries / 64 + 1) * 8, err));
	bits = (uint64_t *) (void *) node->matches->data;
	if (node->expr.op == BF_OP_LIKE)
		return match_all(bf_arena_host(a), x->data.views + word * 64, x->n_entries - word * 64,
						 node->expr.value.v.view, bits + word, err);
	for (int32_t i = word * 64; i < x->n_entries; i++)
		set_if(bits, i, has_text(node->set, x->data.views[i]));
	return BF_OK;
}

BfStatus
bfi_compute_like(BfArena *a, BfiNode *node, const BfLane *x, int32_t n, BfError *err)
{
	uint64_t *truth = node->room.data;

	BF_ASSERT(x->kind == BF_LANE_BYTES && node->expr.value.v.view.ptr != NULL);
	memset(truth, 0, BF_VALIDITY_WORDS * sizeof *truth);
	if (x->codes == NULL)
		return match_all(bf_arena_host(a), x->data.views, n, node->expr.value.v.view, truth, err);
	BF_TRY(match_entries(a, node, x, err));
	entries_to_rows((const uint64_t *) (const void *) node->matches->data, x, n, truth);
	return BF_OK;
}

BfStatus
bfi_compute_in(BfArena *a, BfiNode *node, const BfLane *x, int32_t n, BfError *err)
{
	const BfView list = node->expr.value.v.view;
	uint64_t *truth = node->room.data;

	BF_ASSERT((x->kind == BF_LANE_INT || x->kind == BF_LANE_BYTES) && list.len > 0);
	if (node->set == NULL)
	{
		BfiSet *set;

		BF_NEW(a, set, 1, err);
		/* The members are the query's own, so the seed need not be secret. */
		bf_map_init(&set->members, a, 0);
		BF_TRY(x->kind == BF_LANE_INT ? add_numbers(a, list, set, err) : add_texts(list, set, err));
		node->set = set;
	}
	memset(truth, 0, BF_VALIDITY_WORDS * sizeof *truth);
	if (x->kind == BF_LANE_INT)
		find_numbers(node, x, n);
	else if (x->codes == NULL)
	{
		BF_EACH_ROW(node->rows, n, set_if(truth, i, has_text(node->set, x->data.views[i])));
	}
	else
	{
		BF_TRY(match_entries(a, node, x, err));
		entries_to_rows((const uint64_t *) (const void *) node->matches->data, x, n, truth);
	}
	return BF_OK;
}
