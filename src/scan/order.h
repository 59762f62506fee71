/*
 * scan/order.h: proves that the tasks of a work list hold their rows in the order of one column.
 *
 * The caller reads the column of all tasks, and adds each batch. If each task is in order and no
 * two overlap, the tasks can be arranged so that the whole scan is in order. A NULL is out of
 * order.
 */
#ifndef BF_SCAN_ORDER_H
#define BF_SCAN_ORDER_H

#include "manifest/work.h"

typedef struct BfOrderProof BfOrderProof;

/* Returns a value's rank, which ascends along the sort order, also if that is descending. */
static inline int64_t
bf_order_rank(int64_t value, bool descending)
{
	return descending ? ~value : value;
}

/* Begins a check that the list's tasks hold their rows in order. The list is borrowed. */
extern BfStatus bf_order_proof_new(BfArena *a, BfScanList *list, bool descending,
								   BfOrderProof **out, BfError *err) BF_MUST_CHECK;
/*
 * Checks the order of the task's next n values, as selected by `rows`. `valid` may be NULL. Returns
 * false if a value is NULL or out of order.
 */
extern bool bf_order_proof_add(BfOrderProof *p, const BfScanUnit *task, const int64_t *values,
							   const uint64_t *valid, const uint64_t *rows, int32_t n);
/*
 * Sorts the list's tasks so that the whole scan is in order. Returns false, and leaves the list as
 * it is, if two overlap.
 */
extern bool bf_order_proof_arrange(BfOrderProof *p);

#endif
