/*
 * pg/dml/unload/vectors.c: a query's chunks go into a buffer; see unload.h.
 */
#include "pg/dml/unload/internal.h"

#include "miscadmin.h"

#include "pg/dml/load/chunk_columns.h"

static void
begin_rows(DestReceiver *receiver, int operation, TupleDesc desc)
{
}

static void
end_rows(DestReceiver *receiver)
{
}

BifangUnload
bifang_unload_new(void)
{
	return (BifangUnload){{NULL, begin_rows, end_rows, end_rows, DestTuplestore}};
}

bool
bifang_unload_claims(QueryDesc *query)
{
	if (query->dest == NULL)
		return false;
	if (query->dest->rStartup != begin_rows)
		return bifang_unload_claims_csv(query);
	((BifangUnload *) query->dest)->query = query;
	return true;
}

void
bifang_unload_chunks(BifangUnload *u, const BifangColumnIn *columns, BifangBuffer *b)
{
	BifangTopNode *input = u->query != NULL ? bifang_sink_of(u->query->planstate) : NULL;
	const int n_columns = b->batch->n_cols;
	BifangChunkColumns c;
	AttrNumber *from;
	const BfChunk *chunk;
	uint64 n_rows = 0;

	if (input == NULL)
		return;
	from = palloc((Size) n_columns * sizeof *from);
	for (int i = 0; i < n_columns; i++)
		from[i] = (AttrNumber) (i + 1);
	c = bifang_chunk_columns(input, columns, from, n_columns);
	while ((chunk = bifang_sink_offer(input)) != NULL)
	{
		uint16 rows[BF_BATCH_ROWS];
		const int32 n = bf_bits_list(chunk->rows, chunk->n, rows);

		for (int32 done = 0; done < n;)
		{
			const BfLaneRows added = bifang_chunk_columns_fill(&c, chunk, b, rows + done, n - done);

			u->added(u, added.n, added.borrows);
			done += added.n;
			CHECK_FOR_INTERRUPTS();
		}
		n_rows += (uint64) n;
	}
	u->query->estate->es_processed += n_rows;
	elog(DEBUG1, "the export has taken " UINT64_FORMAT " rows in chunks", n_rows);
}
