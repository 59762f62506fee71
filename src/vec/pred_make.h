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

/* Stands for infinity: greater than every value of every type, with headroom for arithmetic. */
#define BF_NUMBER_INFINITY (((bf_i128) 3) << 125)
/* The bounds of a BfNumberSpan that is unbounded below or above. */
#define BF_SPAN_NO_LOW (-(((bf_i128) 7) << 124))
#define BF_SPAN_NO_HIGH (((bf_i128) 7) << 124)

/* State for building predicates. The caller sets the first two members, and zeroes the others. */
typedef struct BfPredMaker
{
	BfArena *arena;
	BfError *err;
	BfStatus status;
	BfPred unknown; /* the UNKNOWN node that is returned after an allocation failure */
} BfPredMaker;

/* A column as it is stored, and how its values may differ from those that a query sees. */
typedef struct BfPredColumn
{
	int32_t field; /* the column's field number in the BfPred */
	BfType type;
	bool loses;			 /* true if a stored value that is not NULL may be read as NULL */
	bool changes;		 /* true if a query may see a different text than the stored text */
	bool is_literal;	 /* true if values are stored as their SQL text, not as their raw bytes */
	bool has_infinities; /* of plain files and records; see vec/server_time.h */
	/* A query may see a time that is up to this far from the stored one. */
	int64_t slack_us;
	/* A query sees no blanks behind this many characters of a text; 0: it sees all. */
	int32_t chars_max;
} BfPredColumn;

/* A number rounded down to an integer, with a flag for whether the rounding was exact. */
typedef struct BfFloor
{
	bf_i128 floor;
	bool exact;
} BfFloor;

typedef struct BfNumberSpan
{
	bf_i128 low; /* lower bound; both `low` and `high` are inclusive */
	bf_i128 high;
	bool outside; /* true to select the numbers outside the bounds instead */
} BfNumberSpan;

/* Returns the negation of a comparison operator, such as >= for <. */
extern BfPredKind bf_pred_negated(BfPredKind op);
/* True if the predicate contains a range comparison: <, <=, > or >=. */
extern bool bf_pred_has_range(const BfPred *pred);

/* Returns a constant predicate: FALSE, TRUE or UNKNOWN. */
extern BfPred *bf_pred_constant(BfPredMaker *m, BfPredKind kind);
/* Returns the AND or OR of n predicates. The array is copied; a single child is returned itself. */
extern BfPred *bf_pred_join(BfPredMaker *m, BfPredKind kind, BfPred *const *children, int32_t n);
/* Returns the AND or OR of x and y. If either is NULL, returns the other. */
extern const BfPred *
bf_pred_pair(BfPredMaker *m, BfPredKind kind, const BfPred *x, const BfPred *y);
extern BfPred *bf_pred_null_test(BfPredMaker *m, const BfPredColumn *c, bool is_null);
/*
 * Returns a comparison of the column with n values of its type, which are copied and sorted. Their
 * bytes are borrowed.
 */
extern BfPred *bf_pred_leaf(BfPredMaker *m, const BfPredColumn *c, BfPredKind kind,
							const BfValue *values, int32_t n);
/*
 * Combines the comparisons with an array's elements by ANY or ALL, as IN or NOT_IN where possible.
 * The array of leaves is overwritten.
 */
extern BfPred *
bf_pred_quantified(BfPredMaker *m, const BfPredColumn *c, bool any, BfPred **leaves, int32_t n);

/* These round n * 10^scale, or a double, down to an integer. NaN is above all numbers. */
extern BfFloor bf_floor_of_int(int64_t n, int scale);
extern BfFloor bf_floor_of_double(double d);
/*
 * Parses a number, multiplies it by 10^scale and rounds down. The text has digits with an optional
 * minus sign and point, or is "Infinity", "-Infinity" or "NaN".
 */
extern BfFloor bf_floor_of_text(const char *text, int scale);
/* Returns the range of the integers x that satisfy `x op value`. */
extern BfNumberSpan bf_number_span(BfPredKind op, BfFloor value);

/* Returns the predicate that an integer or decimal column's unscaled value is in the span. */
extern BfPred *bf_pred_numbers(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan span);
/*
 * Returns the predicate that a date or time column's value is in the span. The span has
 * microseconds since 1970, or since midnight. A date counts as its midnight, and nanoseconds are
 * rounded down.
 */
extern BfPred *bf_pred_times(BfPredMaker *m, const BfPredColumn *c, BfNumberSpan span);
/* Returns the predicate `column op d` for a column of floats. */
extern BfPred *bf_pred_float(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, double d);
/*
 * Returns the predicate `column op bytes` for a text or binary column. `op` may also be
 * BF_PRED_PREFIX. The bytes are copied.
 */
extern BfPred *bf_pred_bytes(BfPredMaker *m, const BfPredColumn *c, BfPredKind op, BfView bytes);
/* Returns a predicate for LIKE: a prefix test, or equality if the pattern has no wildcard. */
extern BfPred *bf_pred_like(BfPredMaker *m, const BfPredColumn *c, BfView pattern);
/*
 * Returns an UNKNOWN predicate with a hint for an index: the list column must contain one of the n
 * > 0 texts.
 */
extern BfPred *bf_pred_has(BfPredMaker *m, const BfPredColumn *c, const BfView *texts, int32_t n);

#endif
