/*
 * engine/compute/columns.h: rows in memory, stored by columns, that can be fetched by their
 * numbers.
 *
 * Rows are numbered from 1. Row 0 stands for "no row", and is NULL when it is fetched. BYTES are
 * codes of a dictionary. Its entries may repeat, but those of an input's dictionary are copied
 * once.
 */
#ifndef BF_ENGINE_COMPUTE_COLUMNS_H
#define BF_ENGINE_COMPUTE_COLUMNS_H

#include "base/map.h"
#include "engine/compute/chunk.h"

#define BF_COLUMNS_ROWS_MAX (UINT32_C(1) << 30)

typedef struct BfColumn
{
	BfLaneKind kind;
	BfBuffer values;  /* by row, 8 bytes or a uint32_t code; empty while the column is absent */
	BfBuffer valid;	  /* by row, a byte; empty while no row is NULL */
	BfBuffer entries; /* BfView */
	BfMap known;	  /* the codes of the first entries */
	int64_t low;	  /* INT: all values lie between */
	int64_t high;
	uint64_t epoch;
} BfColumn;

typedef struct BfColumns
{
	BfArena *texts;
	int32_t n_columns;
	BfColumn *list;
	uint32_t n;		   /* with row 0 */
	uint32_t expected; /* rows for which memory is taken at once; the caller may set it */
} BfColumns;

/* The dictionaries of its input that one writer has already copied. */
typedef struct BfColumnsWriter BfColumnsWriter;

extern BfStatus
bf_columns_new(BfArena *a, BfShape shape, BfColumns **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_columns_writer_new(BfArena *a, int32_t n_columns, BfColumnsWriter **out,
									  BfError *err) BF_MUST_CHECK;
/* Forgets the rows. With `release`, it also gives their memory back. */
extern void bf_columns_clear(BfColumns *c, bool release);
extern size_t bf_columns_bytes(const BfColumns *c);

/* Adds the rows that count. */
extern BfStatus bf_columns_append(BfColumns *c, BfColumnsWriter *w, const BfChunk *chunk,
								  BfError *err) BF_MUST_CHECK;

static inline bool
bf_column_is_absent(const BfColumn *c)
{
	return c->values.len == 0;
}

static inline bool
bf_column_valid(const BfColumn *c, uint32_t row)
{
	return c->valid.len == 0 ? c->values.len != 0 : c->valid.data[row] != 0;
}

static inline const int64_t *
bf_column_words(const BfColumn *c)
{
	return (const int64_t *) (const void *) c->values.data;
}

static inline const uint32_t *
bf_column_codes(const BfColumn *c)
{
	return (const uint32_t *) (const void *) c->values.data;
}

static inline const BfView *
bf_column_entries(const BfColumn *c)
{
	return (const BfView *) (const void *) c->entries.data;
}

static inline BfView
bf_column_view(const BfColumn *c, uint32_t row)
{
	return bf_column_entries(c)[bf_column_codes(c)[row]];
}

/* The value in a row, which must not be row 0. */
extern BfCell bf_column_cell(const BfColumn *c, uint32_t row);

/* Makes a lane of n rows. `may_lack`: a row that counts may be 0. See bf_lane_gather for `room`. */
extern BfStatus
bf_column_fetch(BfArena *a, const BfColumn *c, const uint32_t *rows, int32_t n, bool may_lack,
				BfLaneRoom *room, BfLane *out, BfError *err) BF_MUST_CHECK;

/* Makes chunks of all columns. */
typedef struct BfFetcher
{
	BfArena *arena;
	BfLaneRoom *rooms;
	BfLane *lanes;
	BfChunk chunk;
} BfFetcher;

extern BfStatus
bf_fetcher_init(BfArena *a, int32_t n_lanes, BfFetcher *f, BfError *err) BF_MUST_CHECK;
/* Fetches the listed rows into f->chunk, or without a list the rows from `first` on. */
extern BfStatus bf_columns_fetch(const BfColumns *c, const uint32_t *rows, uint32_t first,
								 int32_t n, BfFetcher *f, BfError *err) BF_MUST_CHECK;

/* Makes f->chunk dense. Its lanes are f->lanes, and none of them is in f->rooms yet. */
extern BfStatus bf_fetcher_compact(BfFetcher *f, int32_t n_lanes, BfError *err) BF_MUST_CHECK;

#endif
