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
extern void bifang_buffer_clear(BifangBuffer *b);
/* It is empty, and not the caller's any more. */
extern void bifang_buffer_leave(BifangBuffer *b, const BifangBinding *to);

#endif
