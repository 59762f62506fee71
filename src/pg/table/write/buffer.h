/*
 * pg/table/write/buffer.h: rows of a statement as column vectors, until they go to a ledger.
 *
 * Setting one up costs more than filling it with a few rows, so a binding keeps the last one for
 * the next statement. While a statement has it, it goes with that statement's memory, also on an
 * error.
 */
#ifndef BIFANG_PG_TABLE_WRITE_BUFFER_H
#define BIFANG_PG_TABLE_WRITE_BUFFER_H

#include "postgres.h"

#include "executor/tuptable.h"
#include "write/partition_groups.h"

#include "pg/table/binding.h"

/* Of strings; a larger row makes a batch of its own. */
#define BIFANG_BUFFER_BYTES ((size_t) 1 << 20)

typedef struct BifangBuffer
{
	MemoryContext cxt;	   /* has all of this */
	MemoryContext row_cxt; /* what a conversion leaves behind */
	BfArena *arena;		   /* the batch */
	BfArena *bytes;		   /* its strings */
	BfBatch *batch;
	int32 room;				   /* rows */
	BfPartitionGroups *groups; /* of its rows, by partition; NULL = there is one */
} BifangBuffer;

/* An empty one, under the current context. */
extern BifangBuffer *bifang_buffer_take(const BifangBinding *to);
/* Converts the slot's values, which are all there. true: the buffer is full now. */
extern bool bifang_buffer_add(BifangBuffer *b, const BifangBinding *to, const TupleTableSlot *slot);
/* For a caller that fills the vectors itself: gives them room for a whole batch. */
extern void bifang_buffer_make_room(BifangBuffer *b);

static inline bool
bifang_buffer_is_full(const BifangBuffer *b)
{
	return b->batch->n_rows == BF_BATCH_ROWS || bf_arena_used(b->bytes) >= BIFANG_BUFFER_BYTES;
}

extern void bifang_buffer_clear(BifangBuffer *b);
/* It is empty, and not the caller's any more. */
extern void bifang_buffer_leave(BifangBuffer *b, const BifangBinding *to);

#endif
