/*
 * exec/key_index/pred_values.h: the values of a key column that a predicate allows.
 */
#ifndef BF_EXEC_KEY_INDEX_PRED_VALUES_H
#define BF_EXEC_KEY_INDEX_PRED_VALUES_H

#include "vec/pred.h"

/* More values than a look-up is made for, or any value at all. */
#define BF_PK_ANY_VALUE 100001

typedef struct BfPkValues
{
	int32_t field;
	BfType type;
	const BfValue **all; /* point into the predicate; may repeat */
	int32_t n;
} BfPkValues;

/* How many values of the column the rows that pass may have, up to BF_PK_ANY_VALUE. */
extern int64_t bf_pk_count_values(const BfPred *p, const BfPkValues *column);
/* Lists them, if they are fewer than that. */
extern BfStatus
bf_pk_list_values(BfArena *a, const BfPred *p, BfPkValues *column, BfError *err) BF_MUST_CHECK;

#endif
