/*
 * read/key_index/pred_values.h: the values of a key column that a predicate allows.
 */
#ifndef BF_READ_KEY_INDEX_PRED_VALUES_H
#define BF_READ_KEY_INDEX_PRED_VALUES_H

#include "vec/pred.h"

/* The count that stands for an unrestricted column, or for too many values for an index look-up. */
#define BF_PK_ANY_VALUE 100001

typedef struct BfPkValues
{
	int32_t field;
	BfType type;
	const BfValue **all; /* the allowed values, which point into the predicate and may repeat */
	int32_t n;
} BfPkValues;

/* Returns how many values the predicate allows for the column, up to BF_PK_ANY_VALUE. */
extern int64_t bf_pk_count_values(const BfPred *p, const BfPkValues *column);
/* Lists the values that the predicate allows in column->all. They must be fewer than
 * BF_PK_ANY_VALUE. */
extern BfStatus
bf_pk_list_values(BfArena *a, const BfPred *p, BfPkValues *column, BfError *err) BF_MUST_CHECK;

/* Initializes the n columns of a key, and returns how many combinations of values the predicate
 * allows, up to BF_PK_ANY_VALUE. */
extern int64_t bf_pk_count_keys(const BfPred *p, const BfSchema *schema, const int32_t *fields,
								int32_t n, BfPkValues *columns);
/* Sets `out` to the combination of key values with this number. bf_pk_list_values() must have
 * filled the columns. */
extern void bf_pk_nth_values(const BfPkValues *columns, int32_t n, int64_t number, BfValue *out);

#endif
