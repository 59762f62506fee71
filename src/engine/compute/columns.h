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
	/*
	 * Each row's 8-byte value or uint32_t dictionary code; empty while the column is absent (all
	 * NULL).
	 */
	BfBuffer values;
	BfBuffer valid;	  /* a validity byte for each row; empty while no row is NULL */
	BfBuffer entries; /* the dictionary of a BYTES column, an array of BfView */
	BfMap known;	  /* maps the dictionary's first texts to their codes, to deduplicate them */
	int64_t low;	  /* `low` and `high` bound the values of an INT column */
	int64_t high;
	uint64_t epoch;
} BfColumn;

typedef struct BfColumns
{
	BfArena *texts;
	int32_t n_columns;
	BfColumn *list;
	uint32_t n;		   /* number of rows, including the placeholder row 0 */
	uint32_t expected; /* number of rows to preallocate; the caller may set it */
} BfColumns;

/*
 * One writer's state for appending: which entries of its input's dictionaries are copied already.
 */
typedef struct BfColumnsWriter BfColumnsWriter;

extern BfStatus
bf_columns_new(BfArena *a, BfShape shape, BfColumns **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_columns_writer_new(BfArena *a, int32_t n_columns, BfColumnsWriter **out,
									  BfError *err) BF_MUST_CHECK;
/* Removes all rows. With `release`, it also frees their memory. */
extern void bf_columns_clear(BfColumns *c, bool release);
extern size_t bf_columns_bytes(const BfColumns *c);

/* Appends the chunk's selected rows. */
extern BfStatus bf_columns_append(BfColumns *c, BfColumnsWriter *w, const BfChunk *chunk,
								  BfError *err) BF_MUST_CHECK;

/* True if the column stores nothing, because all its rows are NULL. */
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

/* Returns the value in a row, which must not be row 0. */
extern BfCell bf_column_cell(const BfColumn *c, uint32_t row);

/*
 * Gathers the n listed rows of a column into a vector. With `may_lack`, the row number 0 yields
 * NULL. `room` is the result's buffer, which is allocated in `a` on first use.
 */
extern BfStatus
bf_column_fetch(BfArena *a, const BfColumn *c, const uint32_t *rows, int32_t n, bool may_lack,
				BfLaneRoom *room, BfLane *out, BfError *err) BF_MUST_CHECK;

/* Reusable buffers for building an output chunk. */
typedef struct BfFetcher
{
	BfArena *arena;
	BfLaneRoom *rooms;
	BfLane *lanes;
	BfChunk chunk;
} BfFetcher;

extern BfStatus
bf_fetcher_init(BfArena *a, int32_t n_lanes, BfFetcher *f, BfError *err) BF_MUST_CHECK;
/* Gathers n rows into f->chunk: the listed `rows`, or if that is NULL the rows from `first` on. */
extern BfStatus bf_columns_fetch(const BfColumns *c, const uint32_t *rows, uint32_t first,
								 int32_t n, BfFetcher *f, BfError *err) BF_MUST_CHECK;

/*
 * Removes the unselected rows from f->chunk. Its lanes must be f->lanes, and must not use the
 * buffers f->rooms yet.
 */
extern BfStatus bf_fetcher_compact(BfFetcher *f, int32_t n_lanes, BfError *err) BF_MUST_CHECK;

#endif
