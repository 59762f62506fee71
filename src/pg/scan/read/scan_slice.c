/*
 * pg/scan/read/scan_slice.c: rows of a batch as Datums, column by column.
 */
#include "pg/scan/read/internal.h"

#include "datatype/timestamp.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "pg/server/encoding.h"

#define UNIX_MSECS ((int64) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * SECS_PER_DAY * 1000)

/* Datums of a slice may take this much, one row's worth at least; wide rows make short slices. */
#define SLICE_BYTES ((int64) 8 * 1024 * 1024)

/* Rows of the first slice of a scan, and how many times as many each one behind it has: whoever
 * wants one row has not made two thousand. */
#define SLICE_ROWS_FIRST 64
#define SLICE_ROWS_FACTOR 8
/* A slice is made by columns and read by rows, so it is to stay in the CPU's cache. */
#define SLICE_DATUMS 4096
#define SLICE_ROWS_MIN 256

static void
fill_same(BifangColumn *c, int32 n, Datum value, bool isnull)
{
	memset(c->isnull, isnull, (size_t) n);
	for (int32 i = 0; i < n; i++)
		c->values[i] = value;
}

/* The same for all rows of a unit, so made once. */
static Datum
unit_text(BifangScan *s, BifangColumn *c, const char *text)
{
	if (c->text_of != s->open.number)
	{
		MemoryContext old = MemoryContextSwitchTo(s->open.cxt);

		c->text = CStringGetTextDatum(bifang_shown(text));
		c->text_of = s->open.number;
		MemoryContextSwitchTo(old);
	}
	return c->text;
}

/* What the file says of the row, else what is true of all rows that it says nothing of. */
static void
fill_lineage(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows, int32 vector, int64 base,
			 bool by_row)
{
	const BfVector *v = s->open.lineage_vector < 0 ? NULL : &s->open.batch->cols[vector];
	BfValue value;

	Assert(v == NULL || v->storage == BF_STORE_I64);
	for (int32 i = 0; i < rows->n; i++)
	{
		c->isnull[i] = false;
		if (v != NULL && bf_vector_get(v, bifang_row(rows, i), &value))
			c->values[i] = Int64GetDatum(value.v.i64);
		else if (v == NULL || base < 0)
			c->isnull[i] = true;
		else
			c->values[i] =
				Int64GetDatum(base + (by_row ? s->open.batch->first_row + bifang_row(rows, i) : 0));
	}
}

static void
fill_meta(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows)
{
	const BfBatch *b = s->open.batch;
	int32 n = rows->n;

	Assert(c->kind == BIFANG_FROM_META && s->open.unit != NULL);
	switch ((BfFact) c->number)
	{
		case BF_FACT_LEDGER:
			fill_same(c, n, Int64GetDatum(s->open.unit->ledger_id), s->open.unit->ledger_id < 0);
			break;
		case BF_FACT_ENTRY:
			for (int32 i = 0; i < n; i++)
			{
				c->isnull[i] = b->entry == NULL;
				c->values[i] =
					b->entry == NULL ? (Datum) 0 : Int64GetDatum(b->entry[bifang_row(rows, i)]);
			}
			break;
		case BF_FACT_TIMESTAMP:
			for (int32 i = 0; i < n; i++)
			{
				int64 ms = b->timestamp == NULL ? -1 : b->timestamp[bifang_row(rows, i)];

				c->isnull[i] = ms < 0 || ms > PG_INT64_MAX / 1000;
				c->values[i] = c->isnull[i] ? (Datum) 0 : Int64GetDatum((ms - UNIX_MSECS) * 1000);
			}
			break;
		case BF_FACT_TIER:
			fill_same(c, n, unit_text(s, c, bifang_unit_tier(s->work, s->open.unit)), false);
			break;
		case BF_FACT_FILE: fill_same(c, n, unit_text(s, c, s->open.unit->path), false); break;
		case BF_FACT_CHANGE:
			fill_same(c, n, unit_text(s, c, bf_scan_unit_change(s->open.unit)), false);
			break;
		case BF_FACT_POS:
			for (int32 i = 0; i < n; i++)
			{
				c->isnull[i] = b->first_row < 0;
				c->values[i] = Int64GetDatum(b->first_row + bifang_row(rows, i));
			}
			break;
		case BF_FACT_ROW_ID:
			fill_lineage(s, c, rows, s->open.lineage_vector,
						 s->open.unit->file == NULL ? -1 : s->open.unit->file->first_row_id, true);
			break;
		case BF_FACT_SEQUENCE:
			fill_lineage(s, c, rows, s->open.lineage_vector + 1,
						 s->open.unit->file == NULL ? -1 : s->open.unit->file->sequence_number,
						 false);
			break;
		case BF_FACT_NONE:
		case BF_FACT_COUNT: break;
	}
}

static void
fill_ctids(BifangScan *s, const BifangRowNumbers *rows)
{
	const BfBatch *b = s->open.batch;
	BifangSource source = s->open.source;

	for (int32 i = 0; i < rows->n; i++)
	{
		int32 row = bifang_row(rows, i);

		if (source.key == 0)
			ItemPointerSetInvalid(&s->slice.ctids[i]);
		else
			s->slice.ctids[i] =
				bifang_ctid_of(source, source.file != NULL ? b->first_row + row : b->entry[row]);
	}
}

void
bifang_scan_want_ctids(BifangScan *s, bool to_delete)
{
	Assert(s->count.units_read == 0);
	s->use.deletes = to_delete;
	s->slice.ctids = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *s->slice.ctids);
	s->cols.want_entry = true;
}

void
bifang_scan_narrow_batch(BifangScan *s, const BfFeed *f)
{
	const BfBatch *b = s->open.batch;
	BifangScanCut *l = &s->cut;
	int32 n = bf_validity_count(f->rows, f->n);

	Assert(l->at == 0 && b != &l->narrowed);
	if (n == bf_batch_n(b))
		return;
	if (f->list == NULL)
		memcpy(l->wanted, f->rows, sizeof l->wanted);
	else
	{
		memset(l->wanted, 0, sizeof l->wanted);
		BF_EACH_ROW(f->rows, f->n, bf_validity_set(l->wanted, f->list[i], true));
	}
	l->narrowed = *b;
	l->narrowed.selected = l->wanted;
	l->narrowed.n_selected = n;
	s->open.batch = &l->narrowed;
}

int32
bifang_scan_rows_that_fit(const BifangScan *s, const BifangColumn *c, const BifangRowNumbers *rows)
{
	return c->vector < 0
			   ? rows->n
			   : bifang_out_fit(c->out, &s->open.batch->cols[c->vector], rows, SLICE_BYTES);
}

void
bifang_scan_fill_column(BifangScan *s, BifangColumn *c, const BifangRowNumbers *rows)
{
	c->has_nulls = true;
	if (c->vector < 0)
		fill_meta(s, c, rows);
	else
		c->has_nulls =
			bifang_out_convert(c->out, &s->open.batch->cols[c->vector], rows, c->values, c->isnull);
}

void
bifang_scan_fill_slice(BifangScan *s)
{
	const BfBatch *b = s->open.batch;
	BifangRowNumbers rows = {.list = b->selected == NULL ? NULL : s->cut.rows + s->cut.at,
							 .first = s->cut.at,
							 .n = bf_batch_n(b) - s->cut.at};

	Assert(rows.n > 0 && rows.n <= BF_BATCH_ROWS);
	if (s->cut.at == 0 && b->selected != NULL)
		bf_bits_list(b->selected, b->n_rows, s->cut.rows);
	if (s->cut.rows_max < BF_BATCH_ROWS)
	{
		s->cut.rows_max =
			s->cut.rows_max == 0 ? SLICE_ROWS_FIRST : s->cut.rows_max * SLICE_ROWS_FACTOR;
		rows.n = Min(rows.n, s->cut.rows_max);
	}
	if (s->cols.n > 1)
		rows.n = Min(rows.n, Max(SLICE_DATUMS / s->cols.n, SLICE_ROWS_MIN));
	for (int32 i = 0; i < s->cols.n; i++)
		rows.n = bifang_scan_rows_that_fit(s, &s->cols.list[i], &rows);
	for (int32 i = 0; i < s->cols.n; i++)
		bifang_scan_fill_column(s, &s->cols.list[i], &rows);
	if (s->slice.ctids != NULL)
		fill_ctids(s, &rows);
	Assert(rows.n > 0 && s->cut.at + rows.n <= bf_batch_n(b));
	s->cut.at += rows.n;
	s->slice.row = 0;
	s->slice.n = rows.n;
	s->count.rows_out += rows.n;
}

void
bifang_scan_make_room(BifangScan *s)
{
	s->cut.rows = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *s->cut.rows);
	for (int32 i = 0; i < s->cols.n; i++)
	{
		BifangColumn *c = &s->cols.list[i];

		c->values = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *c->values);
		c->isnull = MemoryContextAlloc(s->cxt, BF_BATCH_ROWS * sizeof *c->isnull);
	}
}

BifangSlice *
bifang_scan_slice(BifangScan *s)
{
	return &s->slice;
}

void
bifang_scan_copy_row(const BifangScan *s, Datum *values, bool *isnull)
{
	for (const BifangColumn *c = s->cols.list; c < s->cols.list + s->cols.n; c++)
	{
		values[c->attnum - 1] = c->values[s->slice.row];
		isnull[c->attnum - 1] = c->isnull[s->slice.row];
	}
}

bool
bifang_scan_batch_is_done(const BifangScan *s)
{
	return s->slice.row >= s->slice.n && s->open.batch != NULL &&
		   s->cut.at == bf_batch_n(s->open.batch);
}

void
bifang_scan_take_batch(BifangScan *s)
{
	s->cut.at = bf_batch_n(s->open.batch);
	s->count.rows_out += s->cut.at;
}
