/*
 * engine/operator/rows.h: a source of rows that the host makes one by one, such as those of any
 * plan.
 */
#ifndef BF_ENGINE_OPERATOR_ROWS_H
#define BF_ENGINE_OPERATOR_ROWS_H

#include "engine/pipeline/operator.h"

/* The buffer into which PostgreSQL puts rows. */
typedef struct BfRowBuffer BfRowBuffer;

/* The host's callback that produces the rows. It runs on the main thread. */
typedef struct BfRowSupply
{
	/* Adds rows until the buffer is full. Sets *ended if there are no more. */
	BfStatus (*fill)(struct BfRowSupply *s, BfRowBuffer *buffer, bool *ended, BfError *err);
} BfRowSupply;

extern bool bf_row_buffer_is_full(const BfRowBuffer *b);
/* Appends a row, given as one cell for each column. The cells' bytes are copied. */
extern BfStatus bf_row_buffer_add(BfRowBuffer *b, const BfCell *cells, BfError *err) BF_MUST_CHECK;

/*
 * Creates an operator that outputs the rows of the callback `supply`. `shape` and `supply` are
 * borrowed.
 */
extern BfStatus bf_rows_new(BfEngine *e, BfShape shape, BfRowSupply *supply, BfOperator **out,
							BfError *err) BF_MUST_CHECK;

#endif
