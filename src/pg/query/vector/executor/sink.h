/*
 * pg/query/vector/executor/sink.h: the input of a statement that writes, as chunks.
 *
 * The node "Vector Write" stands below ModifyTable, and gives it rows like any other node. A table
 * that can write whole chunks takes its rows directly from the node's chunks instead. The rows that
 * it leaves still go to the executor, which converts them or raises their errors.
 * The same node stands at the top of an export's query.
 */
#ifndef BIFANG_PG_QUERY_VECTOR_EXECUTOR_SINK_H
#define BIFANG_PG_QUERY_VECTOR_EXECUTOR_SINK_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "engine/compute/chunk.h"
#include "engine/operator/csv_lines.h"
#include "pg/expr/compute/form.h"

typedef struct BifangTopNode BifangTopNode;
typedef struct BifangChunkTest BifangChunkTest;

/* Returns the plan state as a "Vector Write" node, or NULL if it is another node. */
extern BifangTopNode *bifang_sink_of(PlanState *ps);
/*
 * Returns the field that has a column's vectors. NULL: the column is a default such as nextval(),
 * which the backend computes when the row is read. Such a column is never NULL.
 */
extern const BifangField *bifang_sink_field(const BifangTopNode *n, AttrNumber column);
extern bool bifang_sink_has_defaults(const BifangTopNode *n);
extern int32 bifang_sink_lanes(const BifangTopNode *n);
/*
 * Returns the address of a pointer in which the consumer of the chunks keeps its state; that
 * pointer is NULL at first.
 */
extern void **bifang_sink_consumer_state(BifangTopNode *n);
/* Returns a value of the current chunk, in the current memory context. */
extern NullableDatum bifang_sink_datum(const BifangTopNode *n, AttrNumber column, int32 row);

/*
 * Returns the current chunk's rows that the executor has not received, or else the next chunk.
 * NULL: the rows have ended, or this chunk was offered before.
 */
extern const BfChunk *bifang_sink_offer(BifangTopNode *n);
/*
 * Marks the listed rows of the offered chunk as consumed, so that the executor does not get them.
 */
extern void bifang_sink_take(BifangTopNode *n, const uint16 *rows, int32 count);

/*
 * Before the first row, replaces the node's chunks by those of one lane, which has the first
 * columns as lines of CSV. The executor must get no row then.
 */
extern void bifang_sink_make_lines(BifangTopNode *n, BfCsvStyle style);

/* Compiles conditions over the columns. Returns NULL if only the executor can test them. */
extern BifangChunkTest *bifang_sink_test(BifangTopNode *n, List *conditions);
/* Do all rows of the chunk pass? A row whose test raises an error does not. */
extern bool bifang_sink_passes(BifangChunkTest *test, BfChunk chunk);

#endif
