/*
 * engine/compute/feed.c: see feed.h.
 */
#include "engine/compute/feed.h"

#include "kernels/kernels.h"
#include "engine/compute/feed_internal.h"

/* Texts that are looked at as one; a letter that is not ASCII costs a second look at as many. */
#define RUN_TEXTS 128

typedef int8_t Bytes16 __attribute__((vector_size(16)));

BfStatus
bf_feed_new(BfArena *a, BfProgram *p, const BfFeedRule *rules, int32_t n, BfFeed **out,
			BfError *err)
{
	BfFeed *f;

	BF_NEW(a, f, 1, err);
	f->arena = a;
	f->program = p;
	f->n_inputs = n;
	BF_NEW(a, f->inputs, n, err);
	BF_NEW(a, f->lanes, n, err);
	BF_NEW_RAW(a, f->list_room, BF_BATCH_ROWS, err);
	for (int32_t i = 0; i < n; i++)
	{
		BF_ASSERT(rules[i].kinds == 0 || rules[i].vector >= 0);
		f->inputs[i].rule = rules[i];
		BF_TRY(bf_lane_room(a, rules[i].kind, &f->inputs[i].room, err));
	}
	*out = f;
	return BF_OK;
}

/* ---- texts ---- */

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

/* `valid` may be NULL. */
static bool
are_taken(const BfFeedRule *rule, const BfView *texts, const uint64_t *valid, int32_t n)
{
	for (int32_t i = 0; rule->bytes == BF_FEED_JSON && i < n; i++)
		if (bf_valid(valid, i) && !bf_json_is_usual(texts[i]))
			return false;
	return bfi_feed_are_texts(rule, texts, n);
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
		in->dict_plain = are_taken(&in->rule, l->data.views, NULL, l->n_entries);
	}
	l->epoch = in->epoch;
	return in->dict_plain;
}

/* ---- batches ---- */

bool
bf_feed_takes(const BfFeedRule *rule, BfType type)
{
	return (rule->kinds >> type.kind & 1) != 0 &&
		   (type.kind != BF_KIND_DECIMAL ||
			((type.scale == rule->scale || rule->scale < 0) &&
			 type.precision <= rule->precision_max && bf_type_storage(type) != BF_STORE_VIEW));
}

static void
begin(BfFeed *f, const BfBatch *b, int64_t reader, bool gaps)
{
	for (int32_t i = 0; reader != f->reader && i < f->n_inputs; i++)
		f->inputs[i].dict = NULL;
	f->reader = reader;
	f->list = gaps || b->selected == NULL ? NULL : f->list_room;
	f->n = f->list == NULL ? b->n_rows : bf_bits_list(b->selected, b->n_rows, f->list_room);
	if (gaps)
		memcpy(f->rows, b->selected, sizeof f->rows);
	else
		bf_bits_first(f->rows, f->n, BF_VALIDITY_WORDS);
	if (f->program != NULL)
		bf_program_begin(f->program, f->lanes, f->n);
}

void
bf_feed_begin(BfFeed *f, const BfBatch *b, int64_t reader)
{
	begin(f, b, reader, false);
}

bool
bfi_feed_take(BfFeed *f, int32_t input, const BfVector *v)
{
	BfFeedInput *in = &f->inputs[input];
	const BfFeedRule *rule = &in->rule;
	BfLane *l = &f->lanes[input];

	if (!bf_lane_of_vector(v, f->list, f->n, rule->plus, &in->room, l) ||
		(l->kind == BF_LANE_INT && (l->low < rule->low || l->high > rule->high)))
		return rule->overflows && bfi_feed_make(f, input, v);
	BF_ASSERT(l->kind == rule->kind);
	if (l->kind != BF_LANE_BYTES)
		return true;
	return l->codes != NULL ? entries_are_plain(in, v, l)
							: are_taken(rule, l->data.views, l->valid, f->n);
}

bool
bf_feed_load(BfFeed *f, const BfBatch *b, int32_t input)
{
	const BfFeedRule *rule = &f->inputs[input].rule;
	const BfVector *v = rule->kinds == 0 ? NULL : &b->cols[rule->vector];

	if (v != NULL && rule->members != NULL)
		return bfi_feed_members(f, input, v);
	if (v == NULL || !bf_feed_takes(rule, v->type) ||
		(v->form == BF_VEC_DICT && v->storage != BF_STORE_VIEW))
		return false;
	if (rule->overflows)
		f->lanes[input + 1] = bf_lane_nulls(BF_LANE_BYTES);
	return (rule->bytes >= BF_FEED_NUMERIC ? bfi_feed_make : bfi_feed_take)(f, input, v);
}

void
bf_feed_begin_in_place(BfFeed *f, const BfBatch *b, int64_t reader)
{
	bool gaps = b->selected != NULL && (f->n_inputs == 0 || b->n_selected > b->n_rows / 2);

	/* Views of rows that don't count may point anywhere. */
	for (int32_t i = 0; i < b->n_cols; i++)
		gaps &= b->cols[i].storage < BF_STORE_VIEW || b->cols[i].form != BF_VEC_FLAT;
	begin(f, b, reader, gaps);
}

bool
bf_feed_batch(BfFeed *f, const BfBatch *b, int64_t reader)
{
	bf_feed_begin_in_place(f, b, reader);
	for (int32_t i = 0; i < f->n_inputs; i += 1 + f->inputs[i].rule.overflows)
		if (f->inputs[i].rule.follows == 0 && !bf_feed_load(f, b, i))
			return false;
	return true;
}

void
bf_feed_rows_in_batch(const BfFeed *f, const uint64_t *rows, uint64_t *out)
{
	memset(out, 0, BF_VALIDITY_WORDS * sizeof *out);
	if (f->list == NULL)
		memcpy(out, rows, (size_t) bf_lane_words(f->n) * sizeof *out);
	else
		BF_EACH_ROW(rows, f->n, bf_validity_set(out, f->list[i], true));
}

bool
bf_feed_stored_value(const BfFeedRule *rule, int64_t value, BfType type, BfValue *out)
{
	*out = (BfValue){.type = type};
	if (!bf_feed_takes(rule, type) || __builtin_sub_overflow(value, rule->plus, &value))
		return false;
	switch (bf_type_storage(type))
	{
		case BF_STORE_I32: out->v.i32 = (int32_t) value; return out->v.i32 == value;
		case BF_STORE_I64: out->v.i64 = value; return true;
		case BF_STORE_I128: out->v.i128 = value; return true;
		default: return false;
	}
}
