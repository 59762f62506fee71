/*
 * exec/compute/aggregate.h: counts, sums and extremes by group.
 *
 * The results are partial ones: when memory is full the caller takes the groups, clears the
 * aggregate and goes on, so one key may come more than once. Sums of integers are exact; floats are
 * added in the order of the rows.
 */
#ifndef BF_EXEC_COMPUTE_AGGREGATE_H
#define BF_EXEC_COMPUTE_AGGREGATE_H

#include "exec/compute/expr.h"
#include "exec/compute/groups.h"

typedef enum BfFoldKind
{
	BF_FOLD_COUNT,
	BF_FOLD_SUM,
	BF_FOLD_SUM_SINGLE, /* of FLOAT, rounded to 32 bits at each step */
	BF_FOLD_MIN,		/* of equal floats, 0 and -0, the last */
	BF_FOLD_MAX,
	BF_FOLD_BIT_AND,
	BF_FOLD_BIT_OR,
	BF_FOLD_BIT_XOR
} BfFoldKind;

/* What is done with the values that are not NULL. Numbers are those of expressions. */
typedef struct BfFold
{
	BfFoldKind kind;
	int32_t value;	   /* INT or FLOAT; for COUNT anything, or BF_EXPR_NONE for rows */
	int32_t condition; /* BF_EXPR_NONE: all rows */
} BfFold;

typedef union BfFolded
{
	bf_i128 sum; /* of INT */
	int64_t i;
	double f;
} BfFolded;

/* All of it is borrowed. */
typedef struct BfAggregation
{
	BfProgram *program;
	int32_t n_keys; /* at most BF_GROUPS_KEYS_MAX */
	int32_t *keys;
	int32_t n_folds;
	BfFold *folds;
	size_t bytes_max;
	bool keeps_order; /* groups are numbered as they first come, also without folds */
} BfAggregation;

typedef struct BfAggregate BfAggregate;

extern BfStatus bf_aggregate_new(BfArena *a, const BfAggregation *what, BfAggregate **out,
								 BfError *err) BF_MUST_CHECK;
/* Those of the n rows of the program's batch whose bits are set. BF_ERR_VALUE (expr.h; or floats so
 * large that their sums could overflow) leaves the aggregate as it was. */
extern BfStatus
bf_aggregate_add(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* The same as a BfJoinedVisit (probe.h). */
extern BfStatus bf_aggregate_visit(void *aggregate, const uint64_t *rows, int32_t n, bool trial,
								   BfError *err) BF_MUST_CHECK;
/* Rows of which nothing is known but, by fold, how many values are to be counted. There are no
 * keys. */
extern BfStatus bf_aggregate_count_more(BfAggregate *g, int64_t rows, const int64_t *values,
										BfError *err) BF_MUST_CHECK;
/* Takes all of an aggregate of the same keys and folds, none of them of floats, and clears it. */
extern BfStatus bf_aggregate_merge(BfAggregate *g, BfAggregate *from, BfError *err) BF_MUST_CHECK;
/* Likewise of an aggregate that has one more key; g must keep its order. It counts, for each of its
 * groups, the members whose last key is not NULL. */
extern BfStatus bf_aggregate_roll_up(BfAggregate *g, BfAggregate *from, BfError *err) BF_MUST_CHECK;
extern int64_t bf_aggregate_members(const BfAggregate *g, uint32_t group);

#define BF_AGGREGATE_PARTS 32

/* Takes chunks of groups. Under one seed, a key always goes to the same part. */
typedef struct BfAggregateSink
{
	uint64_t seed;
	BfStatus (*write)(void *arg, int32_t part, const uint8_t *chunk, size_t n, BfError *err);
	void *arg;
} BfAggregateSink;

/* Hands all groups to the sink and clears the aggregate, which has keys and no folds of floats. */
extern BfStatus
bf_aggregate_pack(BfAggregate *g, const BfAggregateSink *sink, BfError *err) BF_MUST_CHECK;
/* Merges a chunk that an aggregate of the same keys and folds has packed. */
extern BfStatus
bf_aggregate_unpack(BfAggregate *g, const uint8_t *chunk, BfError *err) BF_MUST_CHECK;

/* Has it reached bytes_max? A batch is always taken whole. */
extern bool bf_aggregate_full(const BfAggregate *g);
extern void bf_aggregate_clear(BfAggregate *g);

/* After adding or merging, before groups are asked for. Keys without folds may come out in order,
 * which spares a sort of them most of its work. */
extern BfStatus bf_aggregate_settle(BfAggregate *g, BfError *err) BF_MUST_CHECK;
extern uint32_t bf_aggregate_groups(const BfAggregate *g);
/* The groups, of which there are some, whose first key is not NULL. */
extern uint32_t bf_aggregate_count_keys(const BfAggregate *g);
extern BfCell bf_aggregate_key(const BfAggregate *g, uint32_t group, int32_t key);
/* How many values were folded; of none *out means nothing. */
extern int64_t
bf_aggregate_result(const BfAggregate *g, uint32_t group, int32_t fold, BfFolded *out);

#endif
