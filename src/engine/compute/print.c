/*
 * engine/compute/print.c: lanes of values as texts; see print.h.
 *
 * Days, months and small numbers repeat. So the texts of INTs become a dictionary, which makes
 * groups and further functions of them cheap. A table remembers the entry of each recent value.
 * When a dictionary has filled up and few values have repeated, the next batches do without one.
 */
#include "engine/compute/print.h"

#include "engine/compute/numeric.h"
#include "engine/compute/print_internal.h"
#include "engine/compute/text_internal.h"

#define SLOTS 8192
#define ENTRIES_MAX 16384
/* A dictionary pays if its entries are used so often. */
#define USES_MIN 3
#define FLAT_BATCHES 256

struct BfiPrinted
{
	uint64_t batch; /* the last one */
	int32_t flat;	/* batches that are still to do without a dictionary, with that one */
	int64_t n_rows; /* that the dictionary has served */
	int64_t keys[SLOTS];
	uint16_t codes[SLOTS]; /* 0: the slot is free. That entry stands for rows without a result. */
};

/* out->ptr is NULL if the row has no result. */
static inline BfStatus
print_row(BfiNode *node, const BfLane *x, int32_t row, size_t bytes_max, BfView *out, BfError *err)
{
	BfiTexts *t = node->texts;
	uint8_t *end = NULL;
	BfDecimal d;

	BF_TRY(bfi_texts_reserve(t, bytes_max, err));
	if (node->expr.low != BF_PRINT_NUMERIC)
		end = bfi_print_value(t->at, &node->expr, x, row);
	else if (bf_numeric_decode(bf_lane_view(x, row), &d))
		end = bfi_print_decimal(t->at, d.value, d.scale);
	*out = end == NULL ? (BfView){0} : bfi_texts_finish(t, end);
	if (end == NULL && bfi_gives_up(node, row))
		BF_FAIL(err, BF_ERR_VALUE, "a value needs the server for its text");
	return BF_OK;
}

/* Results of the same batch stay, since other lanes may point to them. */
static BfStatus
print_flat(BfiNode *node, const BfLane *x, const BfiTextCall *call, BfError *err)
{
	const size_t bytes_max = bfi_print_bytes_max(&node->expr);
	BfView *views = node->room.data;

	if (node->texts->batch != call->batch)
		bfi_texts_reset(node->texts, call->batch);
	memset(views, 0, (size_t) call->n * sizeof *views);
	for (int32_t w = 0; w < bf_lane_words(call->n); w++)
		for (uint64_t left = node->rows[w] & bf_lane_valid(x, w); left != 0; left &= left - 1)
		{
			const int32_t row = w * 64 + __builtin_ctzll(left);

			BF_TRY(print_row(node, x, row, bytes_max, &views[row], err));
		}
	return BF_OK;
}

/* ---- dictionaries ---- */

static int32_t
count_entries(const BfiTexts *t)
{
	return (int32_t) (t->entries->len / sizeof(BfView));
}

/* Decides whether a new batch gets a dictionary, and whether that is a new one. */
static BfStatus
begin_batch(BfiNode *node, BfError *err)
{
	BfiPrinted *p = node->printed;
	BfiTexts *t = node->texts;

	if (p->flat > 0)
		p->flat--;
	else if (count_entries(t) > ENTRIES_MAX && p->n_rows < USES_MIN * count_entries(t))
		p->flat = FLAT_BATCHES;
	if (p->flat > 0 || (count_entries(t) > 0 && count_entries(t) <= ENTRIES_MAX))
		return BF_OK;
	bfi_texts_reset(t, 0);
	memset(p->codes, 0, sizeof p->codes);
	p->n_rows = 0;
	return bf_buffer_append(t->entries, &(BfView){0}, sizeof(BfView), err);
}

static BfStatus
add_entry(BfiNode *node, const BfLane *x, int32_t row, uint16_t *code, BfError *err)
{
	BfView text;

	*code = 0;
	if (count_entries(node->texts) > UINT16_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "results are too many to be kept");
	BF_TRY(print_row(node, x, row, bfi_print_bytes_max(&node->expr), &text, err));
	if (text.ptr == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_append(node->texts->entries, &text, sizeof text, err));
	*code = (uint16_t) (count_entries(node->texts) - 1);
	return BF_OK;
}

static BfStatus
print_entries(BfiNode *node, const BfLane *x, int32_t n, BfError *err)
{
	const int64_t step = node->expr.low == BF_PRINT_TIME ? node->expr.high : 1;
	BfiPrinted *p = node->printed;
	uint32_t *codes = node->room.data;
	int64_t *keys = (int64_t *) node->room.data + BF_BATCH_ROWS; /* the room's second half */

	if (step > 1)
		bfi_divide_by_constant(BF_MATH_FLOOR, x->data.ints, step, n, keys);
	else
		memcpy(keys, x->data.ints, (size_t) n * sizeof *keys);
	memset(codes, 0, (size_t) n * sizeof *codes);
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		for (uint64_t left = node->rows[w] & bf_lane_valid(x, w); left != 0; left &= left - 1)
		{
			const int32_t row = w * 64 + __builtin_ctzll(left);
			/* A prime spreads multiples of ten, and keeps neighbours apart. */
			const size_t slot = (uint64_t) keys[row] % (SLOTS - 1);

			if (p->codes[slot] == 0 || p->keys[slot] != keys[row])
				BF_TRY(add_entry(node, x, row, &p->codes[slot], err));
			p->keys[slot] = keys[row];
			codes[row] = p->codes[slot];
			p->n_rows++;
		}
	node->lane.data.raw = node->texts->entries->data;
	node->lane.codes = codes;
	node->lane.n_entries = count_entries(node->texts);
	node->lane.epoch = node->texts->epoch;
	return BF_OK;
}

BfStatus
bfi_compute_print(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err)
{
	const BfLane *x = call->args[0];

	BF_TRY(bfi_texts_prepare(a, node, err));
	bfi_strict_validity(node, call->args, 1, call->n);
	if (x->kind != BF_LANE_INT)
		return print_flat(node, x, call, err);
	if (node->printed == NULL)
		BF_NEW(a, node->printed, 1, err);
	if (node->printed->batch != call->batch)
		BF_TRY(begin_batch(node, err));
	node->printed->batch = call->batch;
	return node->printed->flat > 0 ? print_flat(node, x, call, err)
								   : print_entries(node, x, call->n, err);
}
