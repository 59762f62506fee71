/*
 * pg/dml/load/chunk_columns.h: fills a buffer's vectors from the engine's chunks.
 *
 * A value that lake/write/lane_vectors.h declines goes through its Datum.
 */
#ifndef BIFANG_PG_DML_LOAD_CHUNK_COLUMNS_H
#define BIFANG_PG_DML_LOAD_CHUNK_COLUMNS_H

#include "postgres.h"

#include "pg/query/vector/executor/sink.h"
#include "pg/table/write/modify.h"
#include "lake/write/lane_vectors.h"

typedef struct BifangChunkColumns
{
	BifangTopNode *input;
	int n;
	const BifangColumnIn *to; /* the buffer's columns */
	AttrNumber *from;		  /* for each of them: the input's column, or 0 */
	BfLaneSource *sources;	  /* likewise; with lane -1 the values go through Datums */
} BifangChunkColumns;

/* `to` and `from` are borrowed. */
extern BifangChunkColumns
bifang_chunk_columns(BifangTopNode *input, const BifangColumnIn *to, AttrNumber *from, int n);
/*
 * Puts the first of the listed rows of the input's current chunk behind the buffer's rows, and
 * takes them from the input. The caller counts them in the buffer.
 */
extern BfLaneRows bifang_chunk_columns_fill(const BifangChunkColumns *c, const BfChunk *chunk,
											BifangBuffer *b, const uint16 *rows, int32 n);

#endif
