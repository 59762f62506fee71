/*
 * lake/write/input_rows.h: rows on their way into new data files, with the places that they came
 * from.
 *
 * To a sort, a row is an item of bytes that compare as the rows do (vec/packed.h):
 *
 *   key | the row's number, so that equal keys keep their order | row | place | uint32 where
 *   the row begins
 *
 * The key of a grouped sort is the uint32 of the group.
 */
#ifndef BF_LAKE_WRITE_INPUT_ROWS_H
#define BF_LAKE_WRITE_INPUT_ROWS_H

#include "base/bytes.h"
#include "iceberg/spec/sort_order.h"
#include "vec/batch.h"

/*
 * The origin of a row: the number of a job's input, and the row's position in that data file or its
 * entry in that ledger.
 */
typedef struct BfInputRow
{
	int64_t row;
	int64_t input;
} BfInputRow;

/* Appends a row, encoded as a sort item. Without an order, rows are grouped by place->input.
 * *number counts the rows. */
extern BfStatus bf_sort_item_append(BfBuffer *item, const BfIceSortOrder *order, BfValue *number,
									const BfBatch *batch, int32_t row, const BfInputRow *place,
									BfError *err) BF_MUST_CHECK;
/*
 * Decodes a sort item: appends its row to the batch, which then points into the item, and sets
 * *place to the row's origin.
 */
extern BfStatus bf_sort_item_take(BfArena *a, BfBatch *batch, BfView item, BfInputRow *place,
								  BfError *err) BF_MUST_CHECK;
/* Returns the batch restricted to the rows of input `number`, or with `others` to all other rows.
 * `bits` holds the selection. */
extern BfBatch bf_rows_of_input(const BfInputRow *places, const BfBatch *batch, int64_t number,
								bool others, uint64_t *bits);

#endif
