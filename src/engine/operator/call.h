/*
 * engine/operator/call.h: a function of many rows, as an aggregate or a window computes it.
 *
 * Arguments are lanes, and results are lanes too. Whatever else SQL asks for, such as an average
 * or a FILTER, is an expression before or behind. NULL arguments are left out, unless it says so.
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
	BF_CALL_COUNT, /* of a lane's values, or without one of rows */
	BF_CALL_SUM,   /* of INT, with an overflow lane as second result; of FLOAT; of numerics */
	BF_CALL_MIN,   /* a second lane is the overflow lane of the first, and has a result too */
	BF_CALL_MAX,
	BF_CALL_SPREAD, /* of FLOAT: the count, the sum and the squared deviations */
	/* These calls work only in groups. */
	BF_CALL_PAIRED, /* of x and y: the count, sum and deviations of each, and their co-deviations */
	/* Any value of the group. Adjacent calls take theirs from the same row. */
	BF_CALL_ANY,
	BF_CALL_BIT_AND,
	BF_CALL_BIT_OR,
	BF_CALL_BIT_XOR,
	BF_CALL_PERCENTILE,
	BF_CALL_COUNT_DISTINCT, /* of one lane's values; of several lanes, NULLs count too */
	BF_CALL_MODE,
	/* Adjacent keys make an order, and have no results. The first has a second lane, which is NULL
	 * in the rows that do not count. The calls behind them give the first row's values, NULL or
	 * not. */
	BF_CALL_FIRST_KEY,
	BF_CALL_FIRST,
	/* These calls work only in windows. */
	BF_CALL_ROW_NUMBER,
	BF_CALL_RANK,
	BF_CALL_DENSE_RANK,
	BF_CALL_PERCENT_RANK,
	BF_CALL_CUME_DIST,
	BF_CALL_NTILE,	   /* of `number` buckets */
	BF_CALL_NEW_PEERS, /* 1 in the first row of its peers, else NULL */
	/* These give all their lanes of another row, NULL or not. */
	BF_CALL_SHIFTED, /* `number` rows later in the partition */
	BF_CALL_NTH,	 /* of the frame, from 0 */
	BF_CALL_LAST,
	/* These are of the whole partition, and are NULL in all its rows but the last. */
	BF_CALL_FRACTION,  /* like a discrete percentile, of rows that are sorted with their NULLs last
						*/
	BF_CALL_CONCAT,	   /* of texts, and the delimiters before them */
	BF_CALL_ARRAY,	   /* of a lane, NULL or not, in the rows where the second is not NULL */
	BF_CALL_JSON_ARRAY /* the same of texts of JSON, as one such text */
} BfCallKind;

typedef struct BfCall
{
	BfCallKind kind;
	int32_t n_lanes;
	int32_t lanes[BF_CALL_LANES_MAX];
	int32_t scale;	  /* of a sum of INT */
	bool single;	  /* a sum of FLOAT is rounded to 32 bits at each step */
	bool descending;  /* the order of a percentile, a mode or a key */
	bool nulls_first; /* a key */
	bool continuous;  /* a percentile */
	double fraction;
	int64_t number;
	const BfCollation *collation; /* of BYTES that are compared; borrowed. NULL: memcmp. */
	BfArrayLayout array;
} BfCall;

/* Sets the kinds of its results, and returns their number, which is at most BF_CALL_LANES_MAX. */
extern int32_t bf_call_results(const BfCall *call, BfShape input, BfLaneKind *kinds);

/* The two lanes of a sum of INT. `long_sum`: its numeric, if `sum` does not have all of it. Bytes
 * of the overflow lane are made in `a`. */
extern BfStatus bf_call_split_sum(BfArena *a, int32_t scale, bf_i128 sum, const BfView *long_sum,
								  BfCell *out, BfError *err) BF_MUST_CHECK;

#endif
