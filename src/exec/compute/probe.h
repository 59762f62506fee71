/*
 * exec/compute/probe.h: takes the rows of a batch through a series of hash joins.
 *
 * Rows stay where they are. A join only narrows their set and notes each row's match, and the
 * program fetches a joined column when an expression asks for it (BF_OP_JOINED). Where a row has
 * several matches the batch goes on once for each, in rounds.
 */
#ifndef BF_EXEC_COMPUTE_PROBE_H
#define BF_EXEC_COMPUTE_PROBE_H

#include "exec/compute/expr.h"
#include "exec/compute/join_table.h"

typedef enum BfJoinKind
{
	BF_JOIN_INNER,
	BF_JOIN_LEFT,
	BF_JOIN_SEMI,
	BF_JOIN_ANTI,
	/* The table notes its matches, and its other rows follow at the end. */
	BF_JOIN_RIGHT,
	BF_JOIN_FULL
} BfJoinKind;

/* Numbers are those of expressions. The program's joined columns are the columns behind the keys,
 * of one table after another. */
typedef struct BfJoin
{
	BfJoinKind kind;
	const BfJoinTable *table; /* borrowed */
	int32_t keys[BF_JOIN_KEYS_MAX];
	int32_t on;	   /* what a match must fulfil besides; may be BF_EXPR_NONE */
	int32_t after; /* a condition on the join's result; likewise */
} BfJoin;

/* Takes joined rows. With `trial` it only finds out whether it could. BF_ERR_VALUE: it cannot, and
 * has taken none. */
typedef BfStatus (*BfJoinedVisit)(void *arg, const uint64_t *rows, int32_t n, bool trial,
								  BfError *err);

/* Can it give a row more than once? Its table is finished. */
static inline bool
bf_join_multiplies(const BfJoin *j)
{
	return j->table->next != NULL && j->kind != BF_JOIN_SEMI && j->kind != BF_JOIN_ANTI;
}

/* Does a row of the batch go on without a match? */
static inline bool
bf_join_keeps_unmatched(BfJoinKind kind)
{
	return kind == BF_JOIN_LEFT || kind == BF_JOIN_ANTI || kind == BF_JOIN_FULL;
}

typedef struct BfProbe BfProbe;

/* One for each thread. There may be no joins. */
extern BfStatus bf_probe_new(BfArena *a, BfProgram *p, const BfJoin *joins, int32_t n_joins,
							 BfProbe **out, BfError *err) BF_MUST_CHECK;
/* From now on the rows have passed so many joins, and these lanes have those joins' columns. */
extern void bf_probe_skip(BfProbe *p, int32_t n_joins, const BfLane *columns);
/* For those of the n rows of the program's batch whose bits are set. BF_ERR_VALUE (expr.h): `visit`
 * has taken nothing. */
extern BfStatus bf_probe_run(BfProbe *p, const uint64_t *rows, int32_t n, BfJoinedVisit visit,
							 void *arg, BfError *err) BF_MUST_CHECK;

/* The same through only the first of its joins. */
extern BfStatus bf_probe_first(BfProbe *p, int32_t n_joins, const uint64_t *rows, int32_t n,
							   BfJoinedVisit visit, void *arg, BfError *err) BF_MUST_CHECK;

/* Takes n rows of a join's table through the joins behind it. The program's batch has n rows, and
 * all its inputs are NULL. */
extern BfStatus bf_probe_unmatched(BfProbe *p, int32_t join, const uint32_t *table_rows, int32_t n,
								   BfJoinedVisit visit, void *arg, BfError *err) BF_MUST_CHECK;

#endif
