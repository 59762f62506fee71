/*
 * Shared code of the unit tests and the fuzz target of variants: a file of texts, and the
 * comparison of its members and their statistics with the members of its texts.
 */
#ifndef TEST_UNIT_TEST_PARQUET_VARIANTS_H
#define TEST_UNIT_TEST_PARQUET_VARIANTS_H

#include "json/walk.h"
#include "parquet/members.h"
#include "parquet/variant_text.h"
#include "parquet/write/writer.h"

#define VARIANT_NODES 8
#define VARIANT_PARTS (VARIANT_NODES * BF_MEMBER_PARTS + 1)
#define VARIANT_NAME(text)                         \
	{                                              \
		(const uint8_t *) (text), sizeof(text) - 1 \
	}
#define VARIANT_HOLDS(condition)                                                    \
	do                                                                              \
	{                                                                               \
		if (!(condition))                                                           \
			return bf_error(err, BF_ERR_CONFLICT, "does not hold: %s", #condition); \
	} while (0)

/* Writes JSON texts as a Parquet file with one variant column. A text without a pointer is NULL.
 * The rows come in batches of `batch_rows`. */
static inline BfStatus
variants_write(BfArena *a, const BfView *texts, int32_t n, int32_t batch_rows,
			   const BfParquetWriteOptions *options, BfBuffer **out, BfError *err)
{
	BfField field = {.id = 1, .name = "doc", .type = BF_TYPE(VARIANT)};
	const BfSchema schema = {.n_fields = 1, .fields = &field};
	BfParquetWritten written;
	BfParquetWriter *w;
	BfBatch *batch;

	BF_TRY(bf_buffer_new(a, (size_t) 128 << 20, out, err));
	BF_TRY(bf_batch_new(a, &field, 1, &batch, err));
	BF_TRY(bf_parquet_writer_new(a, bf_output_buffer(*out), &schema, options, &w, err));
	for (int32_t i = 0; i < n; i++)
	{
		batch->cols->data.view[batch->n_rows] = texts[i];
		bf_validity_set(batch->cols->validity, batch->n_rows, texts[i].ptr != NULL);
		batch->cols->n = ++batch->n_rows;
		if (batch->n_rows < batch_rows && i + 1 < n)
			continue;
		BF_TRY(bf_parquet_writer_write(w, batch, err));
		batch->n_rows = 0;
	}
	VARIANT_HOLDS(bf_parquet_writer_rows(w) == n);
	BF_TRY(bf_parquet_writer_close(w, &written, err));
	VARIANT_HOLDS(written.rows == n && written.columns->field_id == 1 &&
				  written.columns->values == n);
	return BF_OK;
}

static inline BfStatus
variants_open(BfArena *a, const uint8_t *bytes, size_t n, BfParquetFile **out, BfError *err)
{
	BfSource *source;

	BF_TRY(bf_source_memory(a, bytes, n, "variants", &source, err));
	return bf_parquet_open(a, source, NULL, out, err);
}

static inline BfStatus
variants_scan(BfArena *a, BfParquetFile *f, int32_t field, bool keeps_types, BfParquetScan **out,
			  BfError *err)
{
	const BfField want = {.name = "doc", .type = BF_TYPE(VARIANT), .keeps_types = keeps_types};
	const BfMapping *mappings[1];
	BfMapping *mapping;

	BF_TRY(bf_mapping_new(a, &bf_parquet_schema(f)->fields[field], &want, false, &mapping, err));
	mappings[0] = mapping;
	return bf_parquet_scan_new_mapped(a, f, &field, mappings, 1, NULL, out, err);
}

/* Copies the texts of a column, in the form that variants_write takes. */
static inline BfStatus
variants_read(BfArena *a, BfParquetFile *f, int32_t field, bool keeps_types, BfView **out,
			  BfError *err)
{
	BfParquetScan *scan;
	const BfBatch *b;
	BfValue v;
	BfView *to;

	BF_NEW(a, to, bf_parquet_n_rows(f), err);
	*out = to;
	BF_TRY(variants_scan(a, f, field, keeps_types, &scan, err));
	for (int32_t rg = 0; rg < bf_parquet_n_row_groups(f); rg++)
	{
		BF_TRY(bf_parquet_scan_row_group(scan, rg, err));
		do
		{
			BF_TRY(bf_parquet_scan_next(scan, &b, err));
			for (int32_t row = 0; b != NULL && row < b->n_rows; row++, to++)
				if (bf_vector_get(b->cols, row, &v))
					*to = (BfView){bf_arena_memdup(a, v.v.view.ptr, v.v.view.len), v.v.view.len};
		} while (b != NULL);
	}
	return BF_OK;
}

/* ---- members ---- */

typedef struct VariantMembers
{
	BfMemberNode nodes[VARIANT_NODES];
	BfMemberTree tree;
	BfView names[VARIANT_NODES][3];
	BfMemberColumn parts[VARIANT_PARTS];
	BfMemberPicker *picker;
	BfParquetMembers *reader;
	bool is_read[VARIANT_NODES]; /* whether each node is read from columns in this row group */
	BfVector vectors[VARIANT_PARTS];
	BfColumnStats stats[VARIANT_PARTS];
	const BfParquetPages *pages[VARIANT_PARTS];
	int64_t n_compared; /* number of values compared */
	int64_t n_bounded;	/* number of compared values that had bounds in statistics */
} VariantMembers;

static inline BfStatus
variant_members_new(BfArena *a, BfParquetFile *f, int32_t field, VariantMembers *m, BfError *err)
{
	*m = (VariantMembers){.nodes = {{{NULL, 0}, -1, 8, false},
									{VARIANT_NAME("a"), 0, 1, true},
									{VARIANT_NAME("b"), 0, 1, false},
									{VARIANT_NAME("c"), 0, 4, false},
									{VARIANT_NAME("a"), 3, 1, true},
									{VARIANT_NAME("b"), 3, 2, false},
									{VARIANT_NAME("d"), 5, 1, true},
									{VARIANT_NAME("d"), 0, 1, true}},
						  .tree = {VARIANT_NODES, m->nodes}};
	for (int32_t i = 0; i < VARIANT_NODES; i++)
	{
		const BfMemberNode *node = &m->nodes[i];
		const int32_t n = i > 0 ? m->parts[BF_MEMBER_PARTS * node->parent].n_names + 1 : 0;

		for (int32_t k = 0; k < n; k++)
			m->names[i][k] = k + 1 < n ? m->names[node->parent][k] : node->name;
		for (int32_t part = 0; part < BF_MEMBER_PARTS; part++)
			m->parts[BF_MEMBER_PARTS * i + part] =
				(BfMemberColumn){0, n, m->names[i], (BfMemberPart) part, node->whole};
	}
	m->parts[VARIANT_PARTS - 1].part = BF_PARQUET_DOCUMENTS;
	BF_TRY(bf_member_picker_new(a, &m->tree, &m->picker, err));
	return bf_parquet_members_new(a, f, field, m->parts, VARIANT_PARTS, BF_PRUNE_PAGE, NULL,
								  &m->reader, err);
}

static inline bool
variant_is_within(const BfColumnStats *s, const BfValue *v)
{
	if (v->is_null)
		return !s->known || s->null_count != 0;
	return !s->known || ((s->null_count < 0 || s->null_count < s->row_count) &&
						 (!s->has_min || bf_value_compare(&s->min, v) <= 0) &&
						 (!s->has_max || bf_value_compare(&s->max, v) >= 0));
}

static inline bool
variant_part_equals(BfMemberPart part, const BfValue *v, BfView text)
{
	uint8_t room[BF_MEMBER_NUMBER_BYTES];

	if (part == BF_MEMBER_JSON)
		return bf_view_equal(v->v.view, text);
	if (part == BF_MEMBER_STRING)
		return bf_json_kind(text) == BF_JSON_STRING && bf_json_string_compare(text, v->v.view) == 0;
	return bf_view_equal(
		(BfView){room, (uint32_t) (bf_member_print_number(part, v->v.i64, room) - room)}, text);
}

/* Compares one row's members and statistics with its document. `row` counts in the row group, and
 * `at` in the batch. */
static inline BfStatus
variant_compare_row(VariantMembers *m, BfView document, int64_t row, int32_t at, BfError *err)
{
	BfView texts[VARIANT_NODES] = {0};
	const BfMemberHit *hits = NULL;
	const int32_t n = document.ptr != NULL ? bf_member_pick(m->picker, document, &hits) : 0;

	if (document.ptr != NULL && n == 0)
		return BF_OK;
	for (int32_t i = 0; i < n; i++)
		texts[hits[i].node] = hits[i].text;
	VARIANT_HOLDS(!m->is_read[0] ||
				  bf_valid(m->vectors[VARIANT_PARTS - 1].validity, at) == (document.ptr != NULL));
	for (int32_t i = 0; i < VARIANT_PARTS - 1; i++)
	{
		BfView *text = &texts[i / BF_MEMBER_PARTS];
		int32_t page = 0;
		BfValue v;

		if (!m->is_read[i / BF_MEMBER_PARTS])
			continue;
		if (bf_vector_get(&m->vectors[i], at, &v))
		{
			VARIANT_HOLDS(text->ptr != NULL && i != BF_MEMBER_STRING);
			VARIANT_HOLDS(variant_part_equals(m->parts[i].part, &v, *text));
			text->ptr = NULL;
			m->n_compared++;
			m->n_bounded += m->stats[i].has_min;
		}
		VARIANT_HOLDS(m->parts[i].part != BF_MEMBER_JSON || text->ptr == NULL);
		VARIANT_HOLDS(variant_is_within(&m->stats[i], &v));
		while (m->pages[i] != NULL && m->pages[i]->first_row[page + 1] <= row)
			page++;
		VARIANT_HOLDS(m->pages[i] == NULL || variant_is_within(&m->pages[i]->stats[page], &v));
	}
	return BF_OK;
}

static inline BfStatus
variant_seek(BfArena *a, VariantMembers *m, int32_t rg, BfError *err)
{
	BF_TRY(bf_parquet_members_seek(m->reader, rg, err));
	for (int32_t i = 0; i < VARIANT_PARTS - 1; i++)
	{
		const bool is_read = bf_parquet_member_place(m->reader, i) != BF_MEMBER_IN_TEXT &&
							 !(m->parts[i].whole && bf_parquet_member_has_objects(m->reader, i));

		m->is_read[i / BF_MEMBER_PARTS] = is_read;
		if (!is_read || !bf_parquet_member_stats(m->reader, i, &m->stats[i]))
			m->stats[i] = (BfColumnStats){0};
		if (is_read)
			BF_TRY(bf_parquet_member_pages(m->reader, a, i, &m->pages[i], err));
	}
	return BF_OK;
}

/* Reads the members in batches of up to `step` rows, and leaves out every third batch.
 * BF_ERR_CONFLICT: they differ from those of the texts. `texts` NULL: nothing is compared. */
static inline BfStatus
variant_members_compare(BfArena *a, BfParquetFile *f, VariantMembers *m, const BfView *texts,
						int32_t step, BfError *err)
{
	for (int32_t rg = 0; rg < bf_parquet_n_row_groups(f); rg++)
	{
		const int64_t first = bf_parquet_row_group_first_row(f, rg);
		const int64_t n_rows = bf_parquet_row_group_rows(f, rg);

		BF_TRY(variant_seek(a, m, rg, err));
		for (int64_t row = 0; row < n_rows; row += row / step % 3 == 1 ? 2 * step : step)
		{
			const int32_t n = n_rows - row < step ? (int32_t) (n_rows - row) : step;

			for (int32_t i = 0; i < VARIANT_PARTS; i++)
				if (m->is_read[i / BF_MEMBER_PARTS % VARIANT_NODES])
					BF_TRY(bf_parquet_member_read(m->reader, i, row, n, NULL, &m->vectors[i], err));
			for (int32_t at = 0; texts != NULL && at < n; at++)
				BF_TRY(variant_compare_row(m, texts[first + row + at], row + at, at, err));
		}
	}
	return BF_OK;
}

#endif
