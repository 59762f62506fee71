/*
 * vec/pred_make.h: makes the nodes of a BfPred from comparisons of a column with a value.
 *
 * Whatever has an order of whole numbers (integers, decimals, dates, times) is compared in that
 * order. The value becomes a position at or between two whole numbers, and the operator a span of
 * them, which is cut to what the column's storage can hold. So `int_column < 1.5` is `int_column <=
 * 1`. An operator is one of BF_PRED_EQ to BF_PRED_GE. A comparison that does not suit the column's
 * type becomes NOT_NULL.
 *
 * A maker remembers its first failure, and gives UNKNOWN nodes from then on. The caller checks
 * `status` once, when the tree is complete.
 */
#ifndef BF_VEC_PRED_MAKE_H
#define BF_VEC_PRED_MAKE_H

#include "vec/pred.h"

/* Beyond every value of every type, with room for calculations behind it. */
#define BF_NUMBER_INFINITY (((bf_i128) 3) << 125)
/* The ends of a span that is open on that side. */
#define BF_SPAN_NO_LOW (-(((bf_i128) 7) << 124))
#define BF_SPAN_NO_HIGH (((bf_i128) 7) << 124)

/* The caller sets the first two members, and the others to 0. */
typedef struct BfPredMaker
{
	BfArena *arena;
	BfError *err;
	BfStatus status;
	BfPred unknown; /* stands for the nodes that could not be made */
} BfPredMaker;

/* A column as it is stored, and how its values may differ from those that a query sees. */
typedef struct BfPredColumn
{
	int32_t field; /* its number in the BfPred */
	BfType type;
	bool loses;		 /* a stored value that is not NULL may be read as NULL */
	bool changes;	 /* a stored text may be read as another one */
	bool is_literal; /* a stored string is the text of a value, and not its bytes */
} BfPredColumn;

/* A number as the whole number at or below it. */
typedef struct BfFloor
{
	bf_i128 floor;
	bool exact;
} BfFloor;

typedef struct BfNumberSpan
{
	bf_i128 low; /* both ends are included */
	bf_i128 high;
	bool outside; /* the numbers that are not in the span are meant */
} BfNumberSpan;

/* The operator that is true where this one is false. */
extern BfPredKind bf_pred_negated(BfPredKind op);
/* Has the predicate a comparison, from BF_PRED_LT to BF_PRED_GE? */
extern bool bf_pred_has_range(const BfPred *pred);

/* FALSE, TRUE or UNKNOWN. */
extern BfPred *bf_pred_constant(BfPredMaker *m, BfPredKind kind);
/* AND or OR. The array is copied, and a single child stands for itself. */
extern BfPred *bf_pred_join(BfPredMaker *m, BfPredKind kind, BfPred *const *children, int32_t n);
/* The same for two children. If one is NULL, the other stands alone. */
extern const BfPred *
bf_pred_pair(BfPredMaker *m, BfPredKind kind, const BfPred *x, const BfPred *y);
extern BfPred *bf_pred_null_test(BfPredMaker *m, const BfPredColumn *c, bool is_null);
/* A leaf with copies of n values, which have the column's type. Their bytes are borrowed. */
extern BfPred *bf_pred_leaf(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind,
							const BfValue *values, int32_t n);
/* ANY or ALL of comparisons with the elements of an array, as IN or NOT_IN where it can. The array
 * of leaves is overwritten. */
extern BfPred *
bf_pred_quantified(BfPredMaker *m, const BfPredColumn *c, bool any, BfPred **leaves, int32_t n);

/* These give a number times 10^scale. NaN is above all numbers. */
extern BfFloor bf_floor_of_int(int64_t n, int scale);
extern BfFloor bf_floor_of_double(double d);
/* Of digits with a sign and a point, or of "Infinity", "-Infinity" or "NaN". */
extern BfFloor bf_floor_of_text(const char *text, int scale);
/* The whole numbers x for which `x op value`. */
extern BfNumberSpan bf_number_span(BfPredKind op, BfFloor value);

/* For a column of integers or decimals, whose unscaled values are in the span. */
extern BfPred *bf_pred_numbers(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan span);
/* For a column of dates or times. The span has microseconds since 1970, or since midnight. A date
 * counts as its midnight, and nanoseconds are rounded down. */
extern BfPred *bf_pred_times(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan span);
/* For a column of floats. */
extern BfPred *bf_pred_float(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, double d);
/* `op` may also be BF_PRED_PREFIX. The bytes are copied. */
extern BfPred *bf_pred_bytes(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, BfView bytes);
/* The prefix of a pattern of LIKE, or equality if the pattern has no wildcard. */
extern BfPred *bf_pred_like(BfPredMaker *m, const BfPredColumn *c, BfView pattern);
/* UNKNOWN, with n > 0 texts of which a list must have one, for an index. */
extern BfPred *bf_pred_has(BfPredMaker *m, const BfPredColumn *c, const BfView *texts, int32_t n);

#endif
