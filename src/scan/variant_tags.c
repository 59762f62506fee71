/*
 * scan/variant_tags.c: see variant_tags.h.
 */
#include "scan/variant_tags.h"

#include "parquet/variant_text.h"
#include "scan/data_file.h"

#define WINDOW_ROWS 8192
#define LONE_ROWS 2

typedef struct Window
{
	const BfIceTable *table;
	const BfIceDataFile *file;
	int64_t first;
	int32_t n;
	int16_t *tagged; /* as in BfVariantTags.windows */
} Window;

BfStatus
bf_variant_tags_init(BfVariantTags *t, BfArena *a, const BfSchema *schema, const int32_t *fields,
					 int32_t n, BfError *err)
{
	*t = (BfVariantTags){.arena = a, .schema = *schema, .columns = {&t->schema, fields, n, false}};
	bf_map_init(&t->windows, a, 0);
	return bf_variant_keep_types(a, &t->schema.fields, t->schema.n_fields, err);
}

static int16_t
first_tagged(const BfVariantTags *t, const BfBatch *b, int32_t row)
{
	for (int32_t i = 0; i < t->columns.n_fields; i++)
		if (bf_variant_has_tags(&t->schema.fields[t->columns.fields[i]], &b->cols[i], row))
			return (int16_t) (i + 1);
	return 0;
}

static BfStatus
read_rows(const BfVariantTags *t, BfArena *a, Window *w, BfError *err)
{
	const BfRangeSet rows = {1, &(BfRange){w->first, w->first + w->n - 1}};
	const BfRowFilter filter = {.rows = &rows};
	const BfBatch *b;
	BfReader *reader;

	BF_TRY(bf_scan_data_file_filtered(a, w->table, w->file, &t->columns, &filter, &reader, err));
	for (;;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(reader->next(reader, &b, err));
		/* Only Parquet numbers its rows, and no other format has variants that can be read. */
		if (b == NULL || b->first_row < 0)
			return BF_OK;
		for (int32_t row = bf_batch_next(b, 0); row >= 0; row = bf_batch_next(b, row + 1))
		{
			const int64_t at = b->first_row + row - w->first;
			const int16_t column = first_tagged(t, b, row);

			if (column == 0 || at < 0 || at >= w->n)
				continue;
			if (w->tagged == NULL)
				BF_NEW(t->arena, w->tagged, w->n, err);
			w->tagged[at] = column;
		}
	}
}

static BfStatus
read_window(const BfVariantTags *t, Window *w, BfError *err)
{
	BfArena *a = bf_arena_new(bf_arena_host(t->arena), "variants", BF_SCAN_READER_BYTES_MAX);
	const BfStatus status =
		a != NULL ? read_rows(t, a, w, err) : bf_error(err, BF_ERR_NOMEM, "out of memory");

	bf_arena_free(a);
	return status;
}

BfStatus
bf_variant_tags_find(BfVariantTags *t, const BfIceTable *table, const BfIceDataFile *f,
					 int32_t number, int64_t row, int32_t *field, BfError *err)
{
	Window w = {table, f, row - row % WINDOW_ROWS, WINDOW_ROWS, NULL};
	int64_t *known;
	int column;

	BF_TRY(bf_map_put_number(&t->windows, (int64_t) number << 32 | row / WINDOW_ROWS, -1, &known,
							 err));
	if (*known >= 0)
		w.tagged = (int16_t *) (intptr_t) *known;
	else if (*known >= -LONE_ROWS)
	{
		--*known;
		w = (Window){table, f, row, 1, NULL};
		BF_TRY(read_window(t, &w, err));
	}
	else
	{
		BF_TRY(read_window(t, &w, err));
		*known = (intptr_t) w.tagged;
	}
	column = w.tagged != NULL ? w.tagged[row - w.first] : 0;
	*field = column != 0 ? t->columns.fields[column - 1] : -1;
	return BF_OK;
}
