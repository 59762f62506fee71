/*
 * The rows of a file that has variants.
 *
 * A file has one schema, and the columns of a variant depend on its documents. So rows are held, in
 * packed form, until they are enough to choose from. Later rows take the same way in smaller
 * portions, which makes their vectors flat and the file independent of how they were batched.
 * Variants inside structs, lists and maps are not shredded.
 */
#include "base/minmax.h"
#include "json/choice.h"
#include "parquet/write/internal.h"
#include "parquet/write/variant.h"
#include "vec/packed.h"

#define FIRST_BYTES ((size_t) 8 << 20)
#define PORTION_BYTES ((size_t) 1 << 20)
#define BYTES_MAX ((size_t) 1 << 30)
/* A member costs the writer, and every reader of whole documents, time in each row, also in the
 * rows that lack it. Its columns hold buffers, and each of their chunks has its path in the footer.
 */
#define COLUMN_MEMBERS_MAX 256
#define FILE_MEMBERS_MAX 512
#define RARITY_MAX 32
#define PATH_BYTES_MAX 128
/* Held rows are taken to become this many times smaller in the file. */
#define COMPRESSION 4

struct BfiVariantRows
{
	BfArena *arena;						  /* borrowed */
	const BfSchema *schema;				  /* borrowed */
	const BfParquetWriteOptions *options; /* borrowed */
	BfSchema stored;  /* with the variants' columns; without fields until they are chosen */
	BfBuffer *held;	  /* packed rows */
	BfBuffer *starts; /* size_t: where each of them begins */
	size_t n_given;	  /* of them to the writer */
	BfBatch *unpacked;
	BfArena *scratch; /* owned; of one batch */
	BfiVariantDocument document;
	int32_t n_members; /* that the variants have got so far */
};

static bool
lacks_columns(const BfField *fields, int32_t n)
{
	for (const BfField *f = fields; f < fields + n; f++)
		if (f->n_children == 0 ? f->type.kind == BF_KIND_VARIANT
							   : lacks_columns(f->children, f->n_children))
			return true;
	return false;
}

BfStatus
bfi_variant_rows_new(BfArena *a, const BfSchema *schema, const BfParquetWriteOptions *options,
					 BfiVariantRows **out, BfError *err)
{
	BfiVariantRows *r;

	*out = NULL;
	if (!lacks_columns(schema->fields, schema->n_fields))
		return BF_OK;
	BF_NEW(a, r, 1, err);
	*r = (BfiVariantRows){.arena = a, .schema = schema, .options = options};
	BF_TRY(bf_buffer_new(a, BYTES_MAX, &r->held, err));
	BF_TRY(bf_buffer_new(a, BYTES_MAX, &r->starts, err));
	BF_TRY(bf_batch_new(a, schema->fields, schema->n_fields, &r->unpacked, err));
	BF_TRY(bf_arena_child(a, "variants", BYTES_MAX, &r->scratch, err));
	*out = r;
	return bfi_variant_document_new(a, &r->document, err);
}

static size_t
n_held(const BfiVariantRows *r)
{
	return r->starts->len / sizeof(size_t);
}

/* Makes r->unpacked the held rows from *row on, and moves *row behind them. */
static BfStatus
unpack(BfiVariantRows *r, size_t *row, BfError *err)
{
	const size_t *starts = (const size_t *) (const void *) r->starts->data;

	bf_packed_clear(r->unpacked);
	for (; *row < n_held(r) && r->unpacked->n_rows < BFI_PIECE_ROWS; ++*row)
		BF_TRY(bf_packed_append(r->arena, r->unpacked, r->held->data + starts[*row], err));
	return BF_OK;
}

/* ---- choosing columns ---- */

/* The variants from `column` on have equal shares of the members that earlier ones have left. */
static int32_t
share_of_members(const BfiVariantRows *r, int32_t column)
{
	int32_t n = 1;

	for (int32_t i = column + 1; i < r->schema->n_fields; i++)
		n += r->schema->fields[i].type.kind == BF_KIND_VARIANT;
	return BF_MIN(COLUMN_MEMBERS_MAX, (FILE_MEMBERS_MAX - r->n_members) / n);
}

static BfStatus
choose_members(BfiVariantRows *r, int32_t column, BfField *group, BfError *err)
{
	const BfVector *texts = &r->unpacked->cols[column];
	const BfMemberLimits limits = {share_of_members(r, column), RARITY_MAX, PATH_BYTES_MAX};
	BfMemberChoice choice;
	BfView *sample;
	int32_t n = 0;

	bf_arena_reset(r->scratch);
	BF_NEW(r->scratch, sample, n_held(r), err);
	for (size_t row = 0; row < n_held(r);)
	{
		BF_TRY(unpack(r, &row, err));
		for (int32_t i = 0; i < texts->n; i++)
			if (bf_valid(texts->validity, i))
				sample[n++] = texts->data.view[i];
	}
	BF_TRY(bf_member_choose(r->scratch, sample, n, limits, &choice, err));
	r->n_members += choice.tree.n - 1;
	return bfi_variant_columns(r->arena, &r->document, &choice.tree, sample, n, group, err);
}

/* Gives the variants in a copy of a field their columns, without members. */
static BfStatus
add_plain_columns(BfiVariantRows *r, BfField *f, BfError *err)
{
	if (!lacks_columns(f, 1))
		return BF_OK;
	if (f->type.kind == BF_KIND_VARIANT)
		return bfi_variant_columns(r->arena, &r->document, NULL, NULL, 0, f, err);
	BF_TRY_PTR(r->arena, f->children,
			   bf_arena_memdup(r->arena, f->children, (size_t) f->n_children * sizeof *f), err);
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(add_plain_columns(r, &f->children[i], err));
	return BF_OK;
}

BfStatus
bfi_variant_rows_choose(BfiVariantRows *r, const BfSchema **out, BfError *err)
{
	r->stored = *r->schema;
	BF_NEW(r->arena, r->stored.fields, r->stored.n_fields, err);
	for (int32_t i = 0; i < r->stored.n_fields; i++)
	{
		BfField *f = &r->stored.fields[i];

		*f = r->schema->fields[i];
		if ((f->type.kind == BF_KIND_VARIANT && r->options->shreds_variants
				 ? choose_members(r, i, f, err)
				 : add_plain_columns(r, f, err)) != BF_OK)
			return bf_error_column(err, f->name);
	}
	*out = &r->stored;
	return BF_OK;
}

/* ---- rows ---- */

static BfStatus
convert(BfiVariantRows *r, const BfField *stored, const BfVector *v, BfVector *out, BfError *err)
{
	if (stored->type.kind == BF_KIND_VARIANT)
		return bfi_variant_vector(r->scratch, &r->document, stored, v, out, err);
	*out = *v;
	if (v->n_children > 0)
		BF_NEW(r->scratch, out->children, v->n_children, err);
	for (int32_t i = 0; i < v->n_children; i++)
		BF_TRY(convert(r, &stored->children[i], &v->children[i], &out->children[i], err));
	return BF_OK;
}

BfStatus
bfi_variant_rows_next(BfiVariantRows *r, BfBatch *out, size_t *text_bytes, BfError *err)
{
	BF_ASSERT(r->stored.fields != NULL);
	BF_TRY(unpack(r, &r->n_given, err));
	*out = *r->unpacked;
	*text_bytes = 0;
	for (int32_t i = 0; i < out->n_cols; i++)
		if (lacks_columns(&r->schema->fields[i], 1))
			*text_bytes += bfi_raw_bytes(&out->cols[i], 0, out->n_rows);
	if (out->n_rows == 0)
	{
		r->held->len = r->starts->len = r->n_given = 0;
		return BF_OK;
	}
	bf_arena_reset(r->scratch);
	BF_NEW(r->scratch, out->cols, out->n_cols, err);
	for (int32_t i = 0; i < out->n_cols; i++)
		if (convert(r, &r->stored.fields[i], &r->unpacked->cols[i], &out->cols[i], err) != BF_OK)
			return bf_error_column(err, r->stored.fields[i].name);
	return BF_OK;
}

BfStatus
bfi_variant_rows_hold(BfiVariantRows *r, const BfBatch *batch, int32_t row, bool *is_full,
					  BfError *err)
{
	size_t bytes;

	BF_TRY(bf_buffer_append(r->starts, &r->held->len, sizeof r->held->len, err));
	BF_TRY(bf_packed_row(r->held, batch, row, err));
	bytes = r->held->len + r->starts->len;
	*is_full = bytes >= r->options->row_group_bytes ||
			   (r->stored.fields == NULL ? bytes >= FIRST_BYTES
										 : bytes >= PORTION_BYTES || n_held(r) == BFI_PIECE_ROWS);
	return BF_OK;
}

int64_t
bfi_variant_rows_count(const BfiVariantRows *r)
{
	return r != NULL ? (int64_t) n_held(r) : 0;
}

size_t
bfi_variant_rows_bytes(const BfiVariantRows *r)
{
	return r != NULL ? r->held->len / COMPRESSION : 0;
}

void
bfi_variant_metrics(const BfParquetWriter *w, BfParquetColumnMetrics *columns)
{
	BfParquetColumnMetrics *all = columns;

	for (int32_t i = 0; i < w->n_leaves; i++)
	{
		const BfField *f = &w->schema->fields[w->leaves[i].top];
		const bool is_shredded = f->n_children > 2;

		if (f->type.kind != BF_KIND_VARIANT)
			continue;
		if (w->leaves[i].field != f->children)
		{
			all->bytes += columns[i].bytes;
			continue;
		}
		all = &columns[i];
		*all = (BfParquetColumnMetrics){.field_id = f->id,
										.type = f->type,
										.bytes = all->bytes,
										.values = all->values,
										.nulls = all->nulls,
										.has_lower = is_shredded,
										.has_upper = is_shredded,
										.lower_exact = true,
										.upper_exact = true,
										.lower.type = f->type,
										.upper.type = f->type};
	}
}
