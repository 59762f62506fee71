/*
 * pg/dml/load/chunk_columns.c: see chunk_columns.h.
 */
#include "pg/dml/load/chunk_columns.h"

#include "mb/pg_wchar.h"

#include "pg/scan/read/vectors.h"
#include "pg/server/lists.h"

static BfLaneSource
source_of(const BifangField *field, BfType type)
{
	BfLaneSource s = {.lane = -1};

	if (field != NULL)
		s = (BfLaneSource){bifang_lane_rule_of_form(&field->form), field->lane,
						   field->form.type == NUMERICOID, field->ragged};
	if (!bf_lane_source_fills(&s, type) ||
		(s.rule.bytes == BF_FEED_UTF8 && GetDatabaseEncoding() != PG_UTF8))
		s.lane = -1;
	return s;
}

BifangChunkColumns
bifang_chunk_columns(BifangTopNode *input, const BifangColumnIn *to, AttrNumber *from, int n)
{
	BfLaneSource *sources = palloc(sizeof *sources * (Size) n);

	for (int i = 0; i < n; i++)
		sources[i] =
			source_of(from[i] != 0 && to[i].needs == 0 ? bifang_sink_field(input, from[i]) : NULL,
					  to[i].field->type);
	return (BifangChunkColumns){input, n, to, from, sources};
}

static void
store_datum(const BifangChunkColumns *c, BifangBuffer *b, int column, int32 at, int32 row)
{
	const BifangColumnIn *to = &c->to[column];
	const NullableDatum d = c->from[column] == 0
								? (NullableDatum){0, to->field->write_default == NULL}
								: bifang_sink_datum(c->input, c->from[column], row);

	bifang_in_store(to, &b->batch->cols[column], at, d.value, d.isnull, b->bytes);
}

/* Defaults are computed row by row, as the executor does. A row that is larger than a buffer goes
 * through Datums, which checks its size. */
BfLaneRows
bifang_chunk_columns_fill(const BifangChunkColumns *c, const BfChunk *chunk, BifangBuffer *b,
						  const uint16 *rows, int32 n)
{
	MemoryContext caller = MemoryContextSwitchTo(b->row_cxt);
	BfLaneRows add = {chunk->lanes, rows, .at = b->batch->n_rows, .bytes = b->bytes};
	const int32 fit = bf_lanes_rows_within(add.lanes, bifang_sink_lanes(c->input), rows,
										   Min(n, BF_BATCH_ROWS - add.at), BIFANG_BUFFER_BYTES);
	List *by_datums = NIL;

	for (int i = 0; i < c->n; i++)
		if (c->sources[i].lane < 0 || fit == 0)
			by_datums = lappend_int(by_datums, i);
	for (add.n = by_datums == NIL ? fit : 0; add.n < Max(fit, 1) && !bifang_buffer_is_full(b);
		 add.n++)
		bifang_foreach_int (column, by_datums)
			store_datum(c, b, column, add.at + add.n, rows[add.n]);
	add.borrows = add.n < n || add.at + add.n > BF_BATCH_ROWS / 2;
	for (int i = 0; i < c->n && fit > 0; i++)
		if (c->sources[i].lane >= 0 &&
			!bf_vector_of_lanes(&c->sources[i], &add, &b->batch->cols[i]))
			for (int32 k = 0; k < add.n; k++)
				store_datum(c, b, i, add.at + k, rows[k]);
	MemoryContextSwitchTo(caller);
	bifang_sink_take(c->input, rows, add.n);
	return add;
}
