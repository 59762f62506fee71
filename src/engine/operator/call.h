/*
 * engine/operator/call.h: a function of many rows, as an aggregate or a window computes it.
 *
 * Arguments are lanes, and results are lanes too. Whatever else SQL asks for, such as an average or
 * a FILTER, is an expression before or behind. NULL arguments are left out, unless a call's comment
 * says otherwise.
 */
#ifndef BF_ENGINE_OPERATOR_CALL_H
#define BF_ENGINE_OPERATOR_CALL_H

#include "engine/compute/aggregate.h"
#include "engine/compute/array.h"
#include "engine/compute/chunk.h"

#define BF_CALL_LANES_MAX 8

typedef enum BfCallKind
{
	/* These calls work in groups and in windows. */
	BF_CALL_COUNT, /* counts a column's non-NULL values, or without a column the rows */
	/* Sums INTs, FLOATs or numerics; an INT sum's second result holds sums beyond 64 bits. */
	BF_CALL_SUM,
	/* The least value; an optional second argument and result hold numerics beyond 64 bits. */
	BF_CALL_MIN,
	BF_CALL_MAX,
	BF_CALL_VARIANCE, /* variance state of FLOATs: the count, the sum and the squared deviations */
	/* These calls work only in groups. */

	/*
	 * Regression state of x and y: the count, the sum and squared deviations of each, and their
	 * co-deviations.
	 */
	BF_CALL_REGRESSION,
	/* Any value of the group. Adjacent calls take theirs from the same row. */
	BF_CALL_ANY,
	BF_CALL_BIT_AND,
	BF_CALL_BIT_OR,
	BF_CALL_BIT_XOR,
	BF_CALL_PERCENTILE,
	BF_CALL_COUNT_DISTINCT, /* counts distinct values; with several columns, NULLs count too */
	BF_CALL_MODE,
	/*
	 * A sort key for choosing each group's first row; it has no result. Adjacent keys form one
	 * order. The first key has a second column, which is NULL in rows to ignore. The BF_CALL_FIRST
	 * calls after the keys return the first row's values, even NULLs.
	 */
	BF_CALL_FIRST_KEY,
	BF_CALL_FIRST,
	/* These calls work only in windows. */
	BF_CALL_ROW_NUMBER,
	BF_CALL_RANK,
	BF_CALL_DENSE_RANK,
	BF_CALL_PERCENT_RANK,
	BF_CALL_CUME_DIST,
	BF_CALL_NTILE,	   /* ntile with `number` buckets */
	BF_CALL_NEW_PEERS, /* 1 in the first row of each peer group, else NULL */
	/* These calls return their columns' values from another row, even NULLs. */
	BF_CALL_LEAD_LAG, /* lead or lag: the row `number` rows later in the partition */
	BF_CALL_NTH,	  /* nth_value: row `number` of the frame, counted from 0 */
	BF_CALL_LAST,
	/* These calls aggregate the whole partition, and are NULL in all its rows but the last. */
	BF_CALL_SORTED_PERCENTILE, /* percentile_disc, over rows that are sorted with NULLs last */
	BF_CALL_CONCAT,			   /* string_agg: takes the texts, and the delimiter before each */
	/* array_agg of the first column, with NULLs, where the second column is not NULL. */
	BF_CALL_ARRAY,
	BF_CALL_JSON_ARRAY /* json_agg of JSON texts, with the same arguments as BF_CALL_ARRAY */
} BfCallKind;

typedef struct BfCall
{
	BfCallKind kind;
	int32_t n_lanes;
	int32_t lanes[BF_CALL_LANES_MAX];
	int32_t scale;	  /* decimal scale of the values in a sum of INTs */
	bool single;	  /* a sum of FLOAT is rounded to 32 bits at each step */
	bool descending;  /* sort direction of a percentile, a mode or a BF_CALL_FIRST_KEY */
	bool nulls_first; /* true if a BF_CALL_FIRST_KEY sorts NULLs first */
	bool continuous;  /* true for percentile_cont, false for percentile_disc */
	double fraction;
	int64_t number;
	const BfCollation *collation; /* compares BYTES values; borrowed; NULL means memcmp */
	BfArrayLayout array;
} BfCall;

/*
 * Sets the kinds of the call's result columns, and returns their number, which is at most
 * BF_CALL_LANES_MAX.
 */
extern int32_t bf_call_results(const BfCall *call, BfShape input, BfLaneKind *kinds);

/*
 * Converts a 128-bit sum to two cells: the INT value, and a numeric that is NULL unless the sum
 * overflows 64 bits. `long_sum` is a further numeric to add, or NULL. The numeric is allocated in
 * `a`.
 */
extern BfStatus bf_call_split_sum(BfArena *a, int32_t scale, bf_i128 sum, const BfView *long_sum,
								  BfCell *out, BfError *err) BF_MUST_CHECK;

#endif
