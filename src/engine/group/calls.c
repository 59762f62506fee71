/*
 * engine/group/calls.c: turns the calls of a grouping into folds; see internal.h.
 */
#include "engine/group/internal.h"

#include "engine/compute/interval.h"

/* The first failure is kept, and what follows it does nothing. */
typedef struct Builder
{
	BfArena *arena;
	BfiAccumulators *to;
	BfShape input;
	int32_t shift;
	BfStatus status;
	BfError *err;
} Builder;

static int32_t
emit(Builder *b, BfExpr e)
{
	int32_t number = BF_EXPR_NONE;

	if (b->status == BF_OK)
		b->status = bf_program_add(b->to->what.program, &e, &number, b->err);
	if (b->status == BF_OK && number == BF_EXPR_NONE)
		b->status = bf_error(b->err, BF_ERR_LIMIT, "a query has too many aggregates");
	return number;
}

static int32_t
input_of(Builder *b, int32_t lane)
{
	return emit(b, (BfExpr){BF_OP_INPUT, b->input.kinds[lane], .value.v.i = lane});
}

static int32_t
argument(Builder *b, const BfCall *call, int32_t i)
{
	return input_of(b, call->lanes[i] + b->shift);
}

static BfLaneKind
kind_of(const Builder *b, const BfCall *call)
{
	return b->input.kinds[call->lanes[0] + b->shift];
}

static int32_t
test(Builder *b, BfOp op, int32_t x)
{
	return emit(b, (BfExpr){op, BF_LANE_TRUTH, 1, .args = {x}});
}

static int32_t
append_fold(Builder *b, BfFold fold)
{
	BfAggregation *what = &b->to->what;

	b->to->needs_owner |= fold.collation != NULL && fold.collation->needs_owner;
	what->folds[what->n_folds] = fold;
	return what->n_folds++;
}

static BfFold
fold_of(BfFoldKind kind, int32_t value)
{
	return (BfFold){.kind = kind, .value = value, .condition = BF_EXPR_NONE};
}

/* Equal folds are one. A sum counts its values too. */
static int32_t
share_fold(Builder *b, BfFoldKind kind, int32_t value)
{
	const BfAggregation *what = &b->to->what;

	for (int32_t i = 0; i < what->n_folds; i++)
		if (what->folds[i].value == value && what->folds[i].condition == BF_EXPR_NONE &&
			(what->folds[i].kind == kind ||
			 (kind == BF_FOLD_COUNT &&
			  (what->folds[i].kind == BF_FOLD_SUM || what->folds[i].kind == BF_FOLD_SPREAD))))
			return i;
	return append_fold(b, fold_of(kind, value));
}

static int32_t
add_pick(Builder *b, int32_t value, int flags, const BfCollation *collation)
{
	BfFold fold = fold_of(BF_FOLD_PICK, value);

	fold.flags = (int16_t) flags;
	fold.collation = collation;
	return append_fold(b, fold);
}

/* A value in an overflow lane is summed as a numeric, and counts as 0 in its INT lane. */
static void
add_sum(Builder *b, const BfCall *call, int32_t *folds)
{
	int32_t value = argument(b, call, 0);

	if (call->n_lanes > 1)
	{
		const int32_t overflow = argument(b, call, 1);
		BfExpr choice = {BF_OP_IF, BF_LANE_INT, 3,
						 .args = {test(b, BF_OP_IS_NULL, overflow), value}};

		choice.args[2] = emit(b, (BfExpr){.op = BF_OP_CONST, .kind = BF_LANE_INT});
		value = emit(b, choice);
		folds[1] = share_fold(b, BF_FOLD_NUMERIC, overflow);
	}
	folds[0] = share_fold(b,
						  kind_of(b, call) == BF_LANE_BYTES ? BF_FOLD_NUMERIC
						  : call->single					? BF_FOLD_SUM_SINGLE
															: BF_FOLD_SUM,
						  value);
}

static void
add_extreme(Builder *b, const BfCall *call, int32_t *folds)
{
	const bool greatest = call->kind == BF_CALL_MAX;
	const int flags = greatest ? BF_FOLD_DESCENDING : 0;

	if (kind_of(b, call) == BF_LANE_BYTES)
		folds[0] = add_pick(
			b, argument(b, call, 0),
			flags | (call->collation == &bf_numeric_order || call->collation == &bf_interval_order
						 ? BF_FOLD_LAST
						 : 0),
			call->collation);
	else
		folds[0] = share_fold(b, greatest ? BF_FOLD_MAX : BF_FOLD_MIN, argument(b, call, 0));
	if (call->n_lanes > 1)
		folds[1] = add_pick(b, argument(b, call, 1), flags, &bf_numeric_order);
}

/* Calls of the same pair share their folds. */
static void
add_paired(Builder *b, const BfCall *call, int32_t *folds)
{
	BfExpr both = {BF_OP_AND, BF_LANE_TRUTH, 2, .args = {0}};

	for (const BfCall *other = b->to->calls; other < call; other++)
		if (other->kind == call->kind && other->lanes[0] == call->lanes[0] &&
			other->lanes[1] == call->lanes[1])
		{
			memcpy(folds, b->to->folds[other - b->to->calls], sizeof *b->to->folds);
			return;
		}
	for (int32_t i = 0; i < 2; i++)
		both.args[i] = test(b, BF_OP_NOT, test(b, BF_OP_IS_NULL, argument(b, call, i)));
	for (int32_t i = 0; i < BFI_CALL_FOLDS_MAX; i++)
	{
		BfFold fold = fold_of(BF_FOLD_PAIRED, argument(b, call, i % 2));

		fold.condition = emit(b, both);
		fold.flags = i > 0 ? BF_FOLD_FOLLOWS : 0;
		folds[i] = append_fold(b, fold);
	}
}

static int32_t
unless_null(Builder *b, int32_t tested, BfCell otherwise, int32_t value)
{
	BfExpr choice = {BF_OP_IF, BF_LANE_INT, 3, .args = {test(b, BF_OP_IS_NULL, tested), 0, value}};

	choice.args[1] = emit(b, (BfExpr){.op = BF_OP_CONST, .kind = BF_LANE_INT, .value = otherwise});
	return emit(b, choice);
}

/* An order begins with a pick that leaves out the rows that do not count. If the first key is an
 * INT, that pick has it too, with an extreme for NULL, and so drops most rows in one pass. */
static int32_t
add_first_key(Builder *b, const BfCall *call)
{
	const int direction = call->descending ? BF_FOLD_DESCENDING : 0;
	const BfCell extreme = {.v.i = call->nulls_first == call->descending ? INT64_MAX : INT64_MIN};
	const int32_t key = argument(b, call, 0);

	if (call->n_lanes > 1)
	{
		int32_t head = argument(b, call, 1);

		if (kind_of(b, call) == BF_LANE_INT)
			head =
				unless_null(b, head, (BfCell){.is_null = true}, unless_null(b, key, extreme, key));
		(void) add_pick(b, head, BF_FOLD_STRICT | direction, NULL);
	}
	return add_pick(b, key,
					BF_FOLD_FOLLOWS | direction | (call->nulls_first ? BF_FOLD_NULLS_FIRST : 0),
					call->collation);
}

/* The fold's own value only tells the kind of the result. */
static int32_t
add_percentile(Builder *b, const BfCall *call)
{
	const int32_t value = argument(b, call, 0);
	BfFold fold = fold_of(BF_FOLD_PERCENTILE, value);

	if (call->continuous)
		fold.value = emit(b, (BfExpr){.op = BF_OP_CONST, .kind = BF_LANE_FLOAT});
	fold.source = (int16_t) share_fold(b, BF_FOLD_VALUES, value);
	fold.flags = (int16_t) ((call->descending ? BF_FOLD_DESCENDING : 0) |
							(call->continuous ? BF_FOLD_CONTINUOUS : 0));
	fold.fraction = call->fraction;
	b->to->has_percentiles = true;
	return append_fold(b, fold);
}

/* Of values that are equally frequent, the mode is the first in the order. */
static int32_t
add_set(Builder *b, const BfCall *call, int32_t *values)
{
	const bool of_mode = call->kind == BF_CALL_MODE;
	BfExpr nothing = {.op = BF_OP_CONST, .kind = BF_LANE_INT, .value.is_null = of_mode};

	for (int32_t i = 0; i < call->n_lanes; i++)
		values[i] = argument(b, call, i);
	b->to->sets[b->to->n_sets++] =
		(BfValueSet){values, call->n_lanes, b->to->what.n_folds, of_mode};
	/* A constant of its own keeps other calls from sharing the fold. */
	nothing.low = b->to->n_sets;
	if (!of_mode)
		return append_fold(b, fold_of(BF_FOLD_SUM, emit(b, nothing)));
	(void) add_pick(b, emit(b, nothing), BF_FOLD_DESCENDING, NULL);
	nothing.kind = kind_of(b, call);
	return add_pick(b, emit(b, nothing),
					BF_FOLD_FOLLOWS | (call->descending ? BF_FOLD_DESCENDING : 0), call->collation);
}

static BfStatus
add_call(Builder *b, const BfCall *call, int32_t *folds, BfError *err)
{
	static const BfFoldKind plain[] = {[BF_CALL_COUNT] = BF_FOLD_COUNT,
									   [BF_CALL_VARIANCE] = BF_FOLD_SPREAD,
									   [BF_CALL_BIT_AND] = BF_FOLD_BIT_AND,
									   [BF_CALL_BIT_OR] = BF_FOLD_BIT_OR,
									   [BF_CALL_BIT_XOR] = BF_FOLD_BIT_XOR};
	int32_t *values;

	folds[0] = folds[1] = folds[2] = -1;
	switch (call->kind)
	{
		case BF_CALL_SUM: add_sum(b, call, folds); break;
		case BF_CALL_MIN:
		case BF_CALL_MAX: add_extreme(b, call, folds); break;
		case BF_CALL_REGRESSION: add_paired(b, call, folds); break;
		case BF_CALL_ANY:
			folds[0] = add_pick(
				b, argument(b, call, 0),
				BF_FOLD_ANY |
					(call > b->to->calls && call[-1].kind == BF_CALL_ANY ? BF_FOLD_FOLLOWS : 0),
				NULL);
			break;
		case BF_CALL_FIRST_KEY: folds[0] = add_first_key(b, call); break;
		case BF_CALL_FIRST:
			folds[0] = add_pick(b, argument(b, call, 0), BF_FOLD_FOLLOWS | BF_FOLD_CARRIED, NULL);
			break;
		case BF_CALL_PERCENTILE: folds[0] = add_percentile(b, call); break;
		case BF_CALL_COUNT_DISTINCT:
		case BF_CALL_MODE:
			BF_NEW(b->arena, values, call->n_lanes, err);
			folds[0] = add_set(b, call, values);
			break;
		default:
			BF_NEVER(err, call->kind > BF_CALL_BIT_XOR);
			folds[0] = share_fold(b, plain[call->kind],
								  call->n_lanes > 0 ? argument(b, call, 0) : BF_EXPR_NONE);
	}
	return b->status;
}

BfStatus
bfi_accumulators_init(BfArena *a, const BfGrouping *how, BfShape input, int32_t shift,
					  BfiAccumulators *out, BfError *err)
{
	Builder b = {a, out, input, shift, BF_OK, err};

	*out =
		(BfiAccumulators){.what.n_keys = how->n_keys, .n_calls = how->n_calls, .calls = how->calls};
	BF_TRY(bf_program_new(a, 0, &out->what.program, err));
	BF_NEW(a, out->what.keys, how->n_keys, err);
	BF_NEW(a, out->what.folds, how->n_calls * BFI_CALL_FOLDS_MAX + 1, err);
	BF_NEW(a, out->sets, how->n_calls, err);
	BF_NEW(a, out->folds, how->n_calls, err);
	for (int32_t k = 0; k < how->n_keys; k++)
		out->what.keys[k] = input_of(&b, how->keys[k]);
	for (int32_t i = 0; i < how->n_calls; i++)
		BF_TRY(add_call(&b, &how->calls[i], out->folds[i], err));
	if (how->n_keys == 0 && how->n_calls == 0)
		(void) share_fold(&b, BF_FOLD_COUNT, BF_EXPR_NONE);
	return b.status;
}
