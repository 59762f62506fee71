/*
 * engine/join/join.h: the hash join.
 *
 * All rows of the build side go into a table, and the rows of the probe side look for their matches
 * there. A match has equal keys and passes the test. Keys are equal when their bits are, and NULL
 * equals nothing. Without keys, all pairs are tested, unless the join has a range to search for.
 *
 *   SQL                     pairs   probe_rows   build_rows
 *   inner                   yes
 *   left, right, full       yes     UNMATCHED    UNMATCHED     (either or both)
 *   semi, anti              no      MATCHED or UNMATCHED, on the side that is returned
 *   IN or EXISTS as a value no      MARKED
 *
 * If the table outgrows the budget, both sides are divided into partitions by their keys, and each
 * pair of partitions is a task.
 *
 * Estimates of joins can be wrong by any factor. So an inner join can reverse its sides while it
 * runs: the probe side goes into the table, and the build side's rows look for their matches there.
 */
#ifndef BF_ENGINE_JOIN_JOIN_H
#define BF_ENGINE_JOIN_JOIN_H

#include "engine/compute/aggregate.h"
#include "engine/operator/evaluator.h"

#define BF_JOIN_KEYS_MAX 16
/* Pseudo column number for a mark join's flag, which is 1 if the row has a match, and else 0. */
#define BF_JOIN_MARK (-1)
#define BF_JOIN_NO_LANE (-2)
/* Pseudo column number for BfJoinOperand.unknown, which stands for a column without NULLs. */
#define BF_JOIN_EVERY_NULL (-3)

/* Selects the rows of one side that a join outputs unpaired, with NULLs for the other side. */
typedef enum BfJoinRows
{
	BF_JOIN_NONE,
	BF_JOIN_MATCHED,
	BF_JOIN_UNMATCHED,
	BF_JOIN_MARKED /* all rows, each with a flag (BF_JOIN_MARK) for whether it has a match */
} BfJoinRows;

typedef struct BfJoinLane
{
	bool of_build;
	int32_t lane;
} BfJoinLane;

/*
 * A column that a bound compares. A row with NULL there has no match, unless its value is unknown.
 * An unknown value, such as that of an expression which has failed, fulfils the bound with any
 * other.
 */
typedef struct BfJoinOperand
{
	int32_t lane;
	/* The column that is not NULL where a NULL means an unknown value, or BF_JOIN_NO_LANE. */
	int32_t unknown;
} BfJoinOperand;

/* An inequality that the join's test implies. Both columns have one kind. */
typedef struct BfJoinBound
{
	BfJoinOperand build; /* its lane is BF_JOIN_NO_LANE if the join lacks this bound */
	BfJoinOperand probe;
	bool strict;				  /* true if equal values do not match */
	const BfCollation *collation; /* compares BYTES; borrowed; NULL means memcmp */
} BfJoinBound;

/*
 * The bounds of a range join, which sorts each key's rows and searches them (range_internal.h).
 * Either side or both may have the intervals. The extremes of the build side filter the probe side.
 */
typedef struct BfJoinRange
{
	BfJoinBound upper; /* build <= probe */
	BfJoinBound lower; /* build >= probe */
} BfJoinRange;

typedef struct BfJoinTop BfJoinTop;

/* The keys, test and results of a join. All arrays are borrowed. */
typedef struct BfJoining
{
	bool pairs;
	BfJoinRows probe_rows;
	BfJoinRows build_rows;
	int32_t n_keys;
	const int32_t *probe_keys; /* the probe side's column for each join key */
	const int32_t *build_keys;
	int32_t n_outputs;
	const BfJoinLane *outputs;
	int32_t n_tested;
	const BfJoinLane *tested; /* the columns that the join condition `test` reads */
	BfEvaluation test;
	const BfJoinRange *range; /* the bounds of a range join; NULL for other joins */
	/*
	 * True for IN's semantics: the mark is NULL if a row has no match, but a key on either side is
	 * NULL.
	 */
	bool null_aware;
	bool keeps_table; /* true to reuse the hash table in rescans, since its rows do not change */
	/* True to keep the probe rows' order, even if the table exceeds the budget. */
	bool never_spills;
	/*
	 * Number of build rows above which the join swaps its sides. 0: never. It counts only for an
	 * inner join with keys or a range that may spill, and is no top-N join.
	 */
	double build_rows_max;
	double build_rows_expected;
	/* Order and limit of each row's matches in a top-N join (top.h); else NULL. */
	const BfJoinTop *top;
} BfJoining;

extern BfStatus bf_join_new(BfOperator *probe, BfOperator *build, const BfJoining *how,
							BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
