/*
 * pg/dml/change/batch_order.h: the input of a large DELETE or UPDATE, in the order of its places.
 *
 * A join that spills, or that has the target in its table, gives rows from all over the target.
 * Each would need a record of its own instead of a bit, and every later one would pass those
 * records. So the rows are watched as they come. Once they prove scattered, the rest of them is
 * sorted.
 */
#ifndef BIFANG_PG_DML_CHANGE_BATCH_ORDER_H
#define BIFANG_PG_DML_CHANGE_BATCH_ORDER_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "utils/tuplesort.h"

#include "exec/delete/scatter.h"

typedef struct BifangRowOrder
{
	/* Columns of the input; the other members are zeroed at first. */
	AttrNumber ctid;
	AttrNumber table; /* invalid if the statement has one table */
	BfScatter scatter;
	Tuplesortstate *sorted; /* NULL: rows come as the input gives them */
	TupleTableSlot *slot;
} BifangRowOrder;

/* The next row, or NULL at the end. */
extern TupleTableSlot *bifang_row_order_next(BifangRowOrder *o, PlanState *input);
/* Is called for each row of a lake table. */
extern void bifang_row_order_watch(BifangRowOrder *o, TupleTableSlot *row);
extern void bifang_row_order_end(BifangRowOrder *o);

#endif
