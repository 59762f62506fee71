/*
 * pg/query/vector/executor/sink.h: the input of a statement that writes, as chunks.
 *
 * The node "Vector Write" stands below ModifyTable, and gives it rows like any other node. A table
 * that needs no rows takes them out of the node's chunks instead. The rows that it leaves still go
 * to the executor, which converts them or raises their errors.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_EXECUTOR_SINK_H
#define BIFANG_PG_QUERY_VECTOR_EXECUTOR_SINK_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "engine/compute/chunk.h"
#include "pg/expr/compute/form.h"

typedef struct BifangTopNode BifangTopNode;
typedef struct BifangChunkTest BifangChunkTest;

/* Returns NULL if the plan is no such node. */
extern BifangTopNode *bifang_sink_of(PlanState *ps);
/* The lanes of a column. NULL: it is a default such as nextval(), which the backend computes when
 * the row is read. Such a column is never NULL. */
extern const BifangField *bifang_sink_field(const BifangTopNode *n, AttrNumber column);
extern bool bifang_sink_has_defaults(const BifangTopNode *n);
extern int32 bifang_sink_lanes(const BifangTopNode *n);
/* A place for the state of whoever takes the chunks; NULL at first. */
extern void **bifang_sink_taker(BifangTopNode *n);
/* A value of the current chunk, in the current memory context. */
extern NullableDatum bifang_sink_datum(const BifangTopNode *n, AttrNumber column, int32 row);

/* The rows that the executor has not had of the current chunk, or the next chunk. NULL: the rows
 * have ended, or this chunk was offered before. */
extern const BfChunk *bifang_sink_offer(BifangTopNode *n);
/* The executor will not get the listed rows. */
extern void bifang_sink_take(BifangTopNode *n, const uint16 *rows, int32 count);

/* Compiles conditions over the columns. Returns NULL if only the executor can test them. */
extern BifangChunkTest *bifang_sink_test(BifangTopNode *n, List *conditions);
/* Do all rows of the chunk pass? A row whose test raises an error does not. */
extern bool bifang_sink_passes(BifangChunkTest *test, BfChunk chunk);

#endif
