/*
 * engine/compute/feed_take.c: lanes that have a vector's own values; see feed.h.
 */
#include "engine/compute/feed_internal.h"

#include "kernels/kernels.h"

/* Texts that are looked at as one; a letter that is not ASCII costs a second look at as many. */
#define RUN_TEXTS 128

typedef int8_t Bytes16 __attribute__((vector_size(16)));

/* Bytes that are 0, or above 127. */
static size_t
count_odd_bytes(const uint8_t *p, size_t n)
{
	size_t odd = n;
	size_t at = 0;

	while (at + 64 <= n)
	{
		Bytes16 plain = {0};

		for (int round = 0; round < 31 && at + 64 <= n; round++, at += 64)
#pragma GCC unroll 4
			for (size_t part = 0; part < 64; part += 16)
			{
				Bytes16 bytes;

				memcpy(&bytes, p + at + part, sizeof bytes);
				plain -= bytes > 0;
			}
		for (int i = 0; i < 16; i++)
			odd -= (size_t) plain[i];
	}
	for (; at < n; at++)
		odd -= (int8_t) p[at] > 0;
	return odd;
}

/* Texts of a page follow each other, with nothing between them or with their lengths. They are
 * ASCII if all of that has no odd bytes but those of the lengths. false: not known. */
static bool
run_is_ascii(const BfView *texts, int32_t n, uint32_t bytes_max)
{
	uintptr_t end = (uintptr_t) texts[0].ptr;
	size_t odd = 0;

	BF_ASSERT(n > 0);
	for (const BfView *v = texts; v < texts + n; v++)
	{
		uintptr_t gap = (uintptr_t) v->ptr - end;

		if (v->len > bytes_max || (gap & ~(uintptr_t) 4) != 0)
			return false;
		if (gap > 0)
			odd +=
				BF_LIKELY(bf_load32le(v->ptr - 4) - 1 < 127) ? 3 : count_odd_bytes(v->ptr - 4, 4);
		end = (uintptr_t) v->ptr + v->len;
	}
	return count_odd_bytes(texts[0].ptr, end - (uintptr_t) texts[0].ptr) == odd;
}

static bool
is_text(const BfFeedRule *rule, BfView v)
{
	return rule->bytes != BF_FEED_ASCII ? bf_kernels()->is_text(v.ptr, v.len)
										: count_odd_bytes(v.ptr, v.len) == 0;
}

bool
bfi_feed_are_texts(const BfFeedRule *rule, const BfView *texts, int32_t n)
{
	for (int32_t first = 0; rule->bytes != BF_FEED_BINARY && first < n; first += RUN_TEXTS)
	{
		int32_t end = n - first < RUN_TEXTS ? n : first + RUN_TEXTS;

		if (run_is_ascii(texts + first, end - first, rule->text_bytes_max))
			continue;
		for (int32_t i = first; i < end; i++)
			if (texts[i].len > rule->text_bytes_max || !is_text(rule, texts[i]))
				return false;
	}
	return true;
}

static bool
is_checked(const BfVector *v)
{
	return v->texts.views != NULL && v->texts.views == v->data.raw;
}

/* The texts are some of the flat vector `of`. `valid` may be NULL. */
static bool
are_taken(const BfFeedRule *rule, const BfVector *of, const BfView *texts, const uint64_t *valid,
		  int32_t n)
{
	for (int32_t i = 0; rule->bytes == BF_FEED_JSON && i < n; i++)
		if (bf_valid(valid, i) && !bf_json_is_supported(texts[i]))
			return false;
	return (is_checked(of) && of->texts.longest <= rule->text_bytes_max &&
			(of->texts.are_ascii || rule->bytes != BF_FEED_ASCII)) ||
		   bfi_feed_are_texts(rule, texts, n);
}

static bool
entries_are_plain(BfFeedInput *in, const BfVector *v, BfLane *l)
{
	BF_ASSERT(v->form == BF_VEC_DICT);
	if (in->dict != v->dict || in->dict_epoch != v->dict_epoch)
	{
		in->dict = v->dict;
		in->dict_epoch = v->dict_epoch;
		in->epoch = bf_lane_new_epoch();
		in->dict_plain = are_taken(&in->rule, v->dict, l->data.views, NULL, l->n_entries);
	}
	l->epoch = in->epoch;
	return in->dict_plain;
}

bool
bfi_feed_take(BfFeed *f, int32_t input, const BfVector *v)
{
	BfFeedInput *in = &f->inputs[input];
	const BfFeedRule *rule = &in->rule;
	const BfVector *values = v->form == BF_VEC_DICT ? v->dict : v;
	BfLane *l = &f->lanes[input];

	if (!bf_lane_of_vector(v, f->list, f->n, rule->plus, &in->room, l) ||
		(l->kind == BF_LANE_INT && (l->low < rule->low || l->high > rule->high)))
		return rule->overflows && bfi_feed_make(f, input, v);
	BF_ASSERT(l->kind == rule->kind);
	if (l->kind != BF_LANE_BYTES)
		return true;
	/* Scattered texts that no check has touched would be one cache miss after the other. */
	for (int32_t i = 0; f->list != NULL && l->codes == NULL && i < f->n; i++)
	{
		__builtin_prefetch(l->data.views[i].ptr);
		__builtin_prefetch(
			(const void *) ((uintptr_t) l->data.views[i].ptr + l->data.views[i].len));
	}
	l->ascii = is_checked(values) && values->texts.are_ascii ? l->data.raw : NULL;
	return l->codes != NULL ? entries_are_plain(in, v, l)
							: are_taken(rule, v, l->data.views, l->valid, f->n);
}
