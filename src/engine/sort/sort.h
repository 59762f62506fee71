/*
 * engine/sort/sort.h: the operator for ORDER BY, also with a LIMIT.
 *
 * Each worker sorts the rows that it gets. Many rows are then merged in ranges (ranges.h), with a
 * task for each; few are one task. Rows that tie come in any order, unless the sort is stable.
 */
#ifndef BF_ENGINE_SORT_SORT_H
#define BF_ENGINE_SORT_SORT_H

#include "engine/operator/limit.h"
#include "engine/sort/order.h"

/*
 * Creates the sort operator. With a `range`, which is borrowed, it may omit the rows beyond OFFSET
 * and LIMIT. Its output columns are the first `n_kept` of the input.
 */
extern BfStatus bf_sort_new(BfOperator *input, BfOrder order, int32_t n_kept, bool stable,
							BfRowRange *range, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
