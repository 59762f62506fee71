/*
 * engine/compute/aggregate.h: counts, sums, extremes and first rows by group.
 *
 * The results are partial ones: when memory is full the caller takes the groups, clears the
 * aggregate and goes on, so one key may come more than once. Sums of integers are exact; floats are
 * added in the order of the rows.
 */
#ifndef BF_ENGINE_COMPUTE_AGGREGATE_H
#define BF_ENGINE_COMPUTE_AGGREGATE_H

#include "engine/compute/expr.h"
#include "engine/compute/groups.h"
#include "engine/compute/states.h"

typedef enum BfFoldKind
{
	BF_FOLD_COUNT,
	BF_FOLD_SUM,
	BF_FOLD_SUM_SINGLE, /* of FLOAT, rounded to 32 bits at each step */
	BF_FOLD_MIN,		/* of equal floats, 0 and -0, the last */
	BF_FOLD_MAX,
	BF_FOLD_SPREAD,		/* of FLOAT: the sum and the squared deviations, by Youngs and Cramer */
	BF_FOLD_VALUES,		/* only counts, but the states of its rows have their values */
	BF_FOLD_PERCENTILE, /* of those of the fold `source`; engine/group/percentile.h finds it */
	BF_FOLD_PICK,		/* of any kind, and NULL too: the first value in an order */
	BF_FOLD_BIT_AND,
	BF_FOLD_BIT_OR,
	BF_FOLD_BIT_XOR,
	BF_FOLD_NUMERIC, /* the sum of BYTES that are numerics (numeric.h) */
	/* Three of these follow each other, over the same rows: spreads of x and of y, and one whose
	 * deviations are the sum of the products of theirs. */
	BF_FOLD_PAIRED
} BfFoldKind;

/* The flags of percentiles and picks. */
#define BF_FOLD_CONTINUOUS 1
#define BF_FOLD_DESCENDING 2
#define BF_FOLD_NULLS_FIRST 4
/* This pick breaks the ties of the one before it, and both keep the values of one row. */
#define BF_FOLD_FOLLOWS 8
/* All values but NULL tie for this pick, so it keeps the first. */
#define BF_FOLD_ANY 16
/* Of values that tie, this pick keeps the last. */
#define BF_FOLD_LAST 32
/* All values tie for this pick, NULL too. */
#define BF_FOLD_CARRIED 64
/* This pick and those that follow it leave out the rows in which it is NULL. */
#define BF_FOLD_STRICT 128

#define BF_ABBREVIATION_BYTES_MAX 64

/* An order of BYTES. Only equal values tie. */
typedef struct BfCollation
{
	BfStatus (*compare)(const struct BfCollation *c, BfView a, BfView b, int *order, BfError *err);
	bool needs_owner; /* only the owner's thread may ask for it */
	/* Writes *n bytes such that values whose bytes differ are in the order of memcmp. Any thread
	 * may call it. It may be NULL. */
	BfStatus (*abbreviate)(const struct BfCollation *c, BfView value, uint8_t *to, uint32_t *n,
						   BfError *err);
} BfCollation;

/* The order of numerics (numeric.h). */
extern const BfCollation bf_numeric_order;

/* What is done with the values that are not NULL. Numbers are those of expressions. */
typedef struct BfFold
{
	BfFoldKind kind;
	int32_t value;	   /* INT or FLOAT; for COUNT anything, or BF_EXPR_NONE for rows */
	int32_t condition; /* BF_EXPR_NONE: all rows, which a pick must have */
	int16_t flags;
	int16_t source; /* of a percentile, as is the next */
	double fraction;
	const BfCollation *collation; /* of a pick of BYTES; borrowed. NULL: the order of memcmp. */
} BfFold;

/* All of it is borrowed. */
typedef struct BfAggregation
{
	BfProgram *program;
	int32_t n_keys; /* at most BF_GROUPS_KEYS_MAX */
	int32_t *keys;
	int32_t n_folds;
	BfFold *folds;
	size_t bytes_max;
	bool of_partition; /* keys are far apart, so no large array is made for their range */
} BfAggregation;

typedef struct BfAggregate BfAggregate;

extern BfStatus bf_aggregate_new(BfArena *a, const BfAggregation *what, BfAggregate **out,
								 BfError *err) BF_MUST_CHECK;
/* Those of the n rows of the program's batch whose bits are set. BF_ERR_VALUE: a sum of floats
 * has overflowed. */
extern BfStatus
bf_aggregate_add(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* Like bf_aggregate_add, but with the groups of bf_groups_of_runs(): an empty aggregate gets one
 * for each run of equal keys, or stays empty. It must be emptied before it takes more. */
extern BfStatus
bf_aggregate_add_runs(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* Rows of which nothing is known but, by fold, how many values are to be counted. There are no
 * keys. */
extern BfStatus bf_aggregate_count_more(BfAggregate *g, int64_t rows, const int64_t *values,
										BfError *err) BF_MUST_CHECK;
/* Takes groups of the same keys and folds. */
extern BfStatus
bf_aggregate_add_states(BfAggregate *g, const BfStates *s, BfError *err) BF_MUST_CHECK;
/* Sets *ids to the groups, by row, of states that have been added. */
extern BfStatus bf_aggregate_find(BfAggregate *g, const BfStates *s, const uint32_t **ids,
								  BfError *err) BF_MUST_CHECK;
extern void bf_aggregate_set_result(BfAggregate *g, uint32_t group, int32_t fold, int64_t bits);
/* Takes all of such an aggregate, and clears it. */
extern BfStatus bf_aggregate_merge(BfAggregate *g, BfAggregate *from, BfError *err) BF_MUST_CHECK;

/* See bf_groups_repeats(). */
extern int32_t bf_aggregate_repeats(const BfAggregate *g);
/* Has it reached bytes_max? A batch is always taken whole. */
extern bool bf_aggregate_full(const BfAggregate *g);
/* Its size, or 0 if it finds groups without hashing. */
extern size_t bf_aggregate_hashed_bytes(const BfAggregate *g);
extern void bf_aggregate_clear(BfAggregate *g);
/* The same, but it keeps its memory for about as many groups. */
extern void bf_aggregate_empty(BfAggregate *g);

/* Groups of keys without folds may be missing until states are asked for. */
extern uint32_t bf_aggregate_groups(const BfAggregate *g);
/* A batch of groups from `first` on, which stays until the aggregate is used again. Keys without
 * folds may come out in order, which spares a sort of them most of its work. */
extern BfStatus
bf_aggregate_states(BfAggregate *g, uint32_t first, BfStates *out, BfError *err) BF_MUST_CHECK;
/* Like bf_aggregate_add, but each row becomes a group of its own, which is not added. */
extern BfStatus bf_aggregate_row_states(BfAggregate *g, const uint64_t *rows, int32_t n,
										BfStates *out, BfError *err) BF_MUST_CHECK;
/* Of a lane of such states. */
extern BfLaneKind bf_aggregation_kind(const BfAggregation *what, int32_t lane);

#endif
