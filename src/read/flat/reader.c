/*
 * read/flat/reader.c: a file, or a piece of it, as batches; see flat.h.
 *
 * A piece has whole chunks of the file. It begins at the cut that is found in its first chunk, and
 * ends at the first cut behind its last one. Neighbours search the same bytes in the same way, so
 * they agree without talking. A chunk without a cut belongs to the piece before it.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"
#include "vec/fill.h"

/* Text stays in the CPU's cache between the read and the batch's consumer. */
#define READ_BYTES ((size_t) 496 << 10)

typedef struct Reader
{
	BfReader base; /* first: what the caller has */
	BfFlatFile *file;
	BfFlatPiece piece;
	bool has_begun;
	bool has_ended;
	BfBatch batch;
} Reader;

BfStatus
bf_flat_open(BfArena *a, BfSource *source, BfFlatTable table, BfFlatFile **out, BfError *err)
{
	BfFlatFile *f;

	BF_NEW(a, f, 1, err);
	*f = (BfFlatFile){
		.arena = a, .table = table, .has_first = true, .has_last = true, .bad.offset = -1};
	BF_TRY(bfi_flat_values_init(a, table.options, &f->values, err));
	BF_NEW(a, f->columns, table.n_columns, err);
	for (int32_t i = 0; i < table.n_columns; i++)
		BF_TRY(bfi_flat_column_init(a, table.options, &table.columns[i], &f->values, &f->columns[i],
									err));
	BF_TRY(bfi_input_open(a, source, table.options, &f->in, err));
	*out = f;
	return table.options->json ? bfi_json_open(f, err) : bfi_csv_open(f, err);
}

bool
bf_flat_has(const BfFlatFile *f, int32_t column)
{
	return f->columns[column].in_file || f->table.columns[column].is_reason;
}

bool
bf_flat_is_by_position(const BfFlatFile *f, int32_t column)
{
	const BfFlatColumn *c = &f->table.columns[column];

	return f->layout.by_position && !c->in_path && !c->is_reason;
}

bool
bf_flat_needs_columns(const BfFlatFile *f)
{
	return f->layout.n_cells > 0 || f->has_objects;
}

BfFlatPoint
bf_flat_point(const BfFlatFile *f, int32_t column)
{
	return f->columns[column].point;
}

void
bf_flat_count_in(BfFlatFile *f, BfFlatCounters counters)
{
	f->counters = counters;
}

bool
bf_flat_has_comma(const BfFlatFile *f)
{
	return f->layout.has_comma;
}

void
bf_flat_doubt_point(BfFlatFile *f)
{
	for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		c->doubts_point = true;
		c->separator = c->has_usual_separator ? 0 : c->separator;
	}
}

/* ---- pieces ---- */

/* An array of JSON has no place that can be told from the inside of an element. */
static bool
can_cut(const BfFlatFile *f)
{
	return bfi_input_can_seek(&f->in) &&
		   (f->table.options->json ? f->has_json_lines : f->layout.n_cells > 0);
}

typedef struct Cut
{
	int64_t offset; /* -1: there is none */
	uint8_t before; /* the byte before it */
} Cut;

static BfStatus
search(BfArena *a, BfFlatFile *f, int64_t from, Cut *cut, BfError *err)
{
	const int64_t chunk_bytes = f->table.options->chunk_bytes;
	const BfStoreRange rest = {from, bf_source_size(f->in.source) - from};
	BfiCut result = BFI_CUT_NEEDS_MORE;
	const uint8_t *at = NULL;
	BfiTextInput in;

	BF_TRY(bfi_input_open_range(a, &f->in, rest, &in, err));
	while (result == BFI_CUT_NEEDS_MORE && bfi_input_can_grow(&in))
	{
		BF_TRY(bfi_input_more(&in, BF_STREAM_HEAD_BYTES + BF_STREAM_HEAD_BYTES / 32, err));
		result = f->table.options->json ? bfi_json_cut(&in, &at)
										: bfi_csv_cut(&f->layout, &in, f->record.cells, &at);
	}
	if (result == BFI_CUT_FOUND && at - in.pos < chunk_bytes)
		*cut = (Cut){bfi_input_offset(&in, at), at[-1]};
	return bf_check_cancel(bf_arena_host(a), err);
}

/* The first cut in the chunks from `first` to before `end`. */
static BfStatus
find_cut(BfFlatFile *f, int64_t first, int64_t end, Cut *cut, BfError *err)
{
	const int64_t data = bfi_input_offset(&f->in, f->in.pos);

	cut->offset = -1;
	for (int64_t chunk = first; cut->offset < 0 && chunk < end; chunk++)
	{
		const int64_t from = chunk * f->table.options->chunk_bytes;
		BfArenaMark mark = bf_arena_mark(f->arena);

		if (from >= data && from < bf_source_size(f->in.source))
			BF_TRY(search(f->arena, f, from, cut, err));
		bf_arena_rewind(f->arena, mark);
	}
	return BF_OK;
}

static BfStatus
begin_piece(Reader *r, BfError *err)
{
	BfFlatFile *f = r->file;
	const BfFlatPiece p = r->piece;
	const int64_t size = bf_source_size(f->in.source);
	const int64_t chunks = can_cut(f) ? p.file_bytes / f->table.options->chunk_bytes : 0;
	const int64_t first = (chunks * p.piece + p.pieces - 1) / p.pieces;
	const int64_t next = (chunks * (p.piece + 1) + p.pieces - 1) / p.pieces;
	Cut from = {bfi_input_offset(&f->in, f->in.pos), f->before};
	Cut to;
	BfiTextInput range;

	if (p.piece > 0)
		BF_TRY(find_cut(f, first, next, &from, err));
	r->has_ended = from.offset < 0;
	if (r->has_ended)
		return BF_OK;
	BF_TRY(find_cut(f, next, chunks, &to, err));
	f->has_first = p.piece == 0;
	f->has_last = to.offset < 0;
	f->before = from.before;
	if (f->has_first && f->has_last)
		return BF_OK;
	BF_TRY(bfi_input_open_range(
		f->arena, &f->in,
		(BfStoreRange){from.offset, (f->has_last ? size : to.offset) - from.offset}, &range, err));
	f->in = range;
	return BF_OK;
}

/* ---- batches ---- */

static BfStatus
reader_next(BfReader *base, const BfBatch **out, BfError *err)
{
	Reader *r = (Reader *) (void *) base;
	BfFlatFile *f = r->file;
	int32_t n = 0;

	*out = NULL;
	if (!r->has_begun)
		BF_TRY(begin_piece(r, err));
	r->has_begun = true;
	bf_arena_reset(f->values.source.of_batch);
	for (int32_t i = 0; i < f->n_wanted; i++)
		bf_vector_restore(f->wanted[i]->put.vector);
	if (f->bad.reasons != NULL)
		bf_vector_restore(f->bad.reasons);
	for (int32_t row = 0; f->bad.reasons != NULL && row < BF_BATCH_ROWS; row++)
		bf_fill_begin(f->bad.reasons, row, false);
	while (!r->has_ended)
	{
		BF_TRY(f->table.options->json ? bfi_json_fill(f, &n, err) : bfi_csv_fill(f, &n, err));
		if (n > 0)
			break;
		r->has_ended = f->in.at_end;
		if (!r->has_ended)
			BF_TRY(bfi_input_more(&f->in, READ_BYTES, err));
	}
	for (BfVector *v = r->batch.cols; v < r->batch.cols + r->batch.n_cols; v++)
		if (v->form == BF_VEC_CONST)
			v->n = n;
		else
			bf_fill_end(v, n);
	r->batch.n_rows = n;
	*out = n > 0 ? &r->batch : NULL;
	return BF_OK;
}

static const char *
reader_name(const BfReader *base)
{
	return bf_source_name(((const Reader *) (const void *) base)->file->in.source);
}

/* Where bad records are skipped, a file's own column of that name is read. */
static bool
has_reasons(const BfFlatFile *f, const BfFlatColumn *c)
{
	return c->is_reason && (f->table.options->bad_records == BF_BAD_NULL || c->occurrence > 1);
}

static BfStatus
make_vector(BfFlatFile *f, const BfField *field, int32_t column, BfVector *v, BfError *err)
{
	BfiFlatColumn *c = column < 0 ? NULL : &f->columns[column];

	if (c == NULL && field->has_default)
		return bf_vector_init_const(f->arena, v, field, &field->initial_default, 0, err);
	if (c != NULL && has_reasons(f, &f->table.columns[column]))
	{
		f->bad.reasons = v;
		return bf_vector_init_field(f->arena, v, c->put.field, BF_BATCH_ROWS, err);
	}
	if (c == NULL || (!c->in_file && !f->table.options->json))
	{
		bf_vector_set_null(v, field->type, 0);
		return BF_OK;
	}
	BF_ASSERT(c->put.vector == NULL);
	c->put.vector = v;
	f->wanted[f->n_wanted++] = c;
	return bf_vector_init_field(f->arena, v, c->put.field, BF_BATCH_ROWS, err);
}

/* Which records are bad must not depend on the query. */
static BfStatus
want_other_columns(BfFlatFile *f, BfError *err)
{
	for (int32_t i = 0; i < f->table.n_columns; i++)
	{
		const BfFlatColumn *c = &f->table.columns[i];
		BfVector *v;

		if (f->columns[i].put.vector != NULL || has_reasons(f, c))
			continue;
		BF_NEW(f->arena, v, 1, err);
		BF_TRY(make_vector(f, &c->field, i, v, err));
	}
	return BF_OK;
}

BfStatus
bf_flat_reader(BfFlatFile *f, const BfProjection *projection, const int32_t *columns,
			   BfFlatPiece piece, BfReader **out, BfError *err)
{
	Reader *r;

	BF_ASSERT(f->wanted == NULL && piece.piece >= 0 && piece.piece < piece.pieces);
	BF_NEW(f->arena, r, 1, err);
	*r = (Reader){.base = {reader_next, reader_name},
				  .file = f,
				  .piece = piece,
				  .batch = {.n_cols = projection->n_fields, .first_row = -1}};
	BF_NEW(f->arena, r->batch.cols, projection->n_fields, err);
	BF_TRY_PTR(f->arena, f->wanted,
			   bf_arena_alloc_array(f->arena, (size_t) f->table.n_columns, sizeof(void *)), err);
	for (int32_t i = 0; i < projection->n_fields; i++)
	{
		const int32_t field = projection->fields[i];

		BF_TRY(make_vector(f, &projection->schema->fields[field], columns[field], &r->batch.cols[i],
						   err));
	}
	*out = &r->base;
	return f->table.options->bad_records != BF_BAD_ERROR ? want_other_columns(f, err) : BF_OK;
}
