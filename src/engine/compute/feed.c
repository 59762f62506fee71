/*
 * engine/compute/feed.c: see feed.h.
 */
#include "engine/compute/feed.h"

#include "engine/compute/feed_internal.h"
#include "vec/server_typmod.h"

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
bf_feed_load(BfFeed *f, const BfBatch *b, int32_t input)
{
	const BfFeedRule *rule = &f->inputs[input].rule;
	const BfVector *v = rule->kinds == 0 ? NULL : &b->cols[rule->vector];

	if (v != NULL && rule->members != NULL)
		return bfi_feed_members(f, input, v);
	if (v != NULL && rule->bytes == BF_FEED_NUMERIC && bf_is_member_vector(v))
		return bfi_feed_make(f, input, v);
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

BfFeedRule
bf_feed_numeric_rule(int32_t typmod)
{
	BfFeedRule rule = {.kinds = UINT64_C(1) << BF_KIND_DECIMAL | UINT64_C(1) << BF_KIND_STRING,
					   .scale = -1,
					   .precision_max = INT32_MAX,
					   .bytes = BF_FEED_NUMERIC,
					   .kind = BF_LANE_BYTES};

	if (typmod < BF_TYPMOD_MIN)
		return rule;
	rule.kinds = UINT64_C(1) << BF_KIND_DECIMAL;
	/* A negative scale stays unsigned, so that it is not taken for "any". */
	rule.scale = (typmod - BF_TYPMOD_MIN) & 0x7ff;
	rule.precision_max = bf_typmod_precision(typmod);
	return rule;
}
