/*
 * read/key_index/pred_values.h: the values of a key column that a predicate allows.
 */
#ifndef BF_READ_KEY_INDEX_PRED_VALUES_H
#define BF_READ_KEY_INDEX_PRED_VALUES_H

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

/* Sets up the n columns of a key, and counts the combinations of their values likewise. */
extern int64_t bf_pk_count_keys(const BfPred *p, const BfSchema *schema, const int32_t *fields,
								int32_t n, BfPkValues *columns);
/* The combination with that number, of columns whose values are listed. */
extern void bf_pk_nth_values(const BfPkValues *columns, int32_t n, int64_t number, BfValue *out);

#endif
