/*
 * read/flat/bad_records.c: the option bad_records; see internal.h.
 *
 * Finding an error's line reads the file again, so it is done only if a query reads the reasons.
 */
#include "read/flat/internal.h"

#include "base/text.h"
#include "vec/fill.h"

BfStatus
bfi_record_blame(BfFlatFile *f, const uint8_t *start, const uint8_t *at, BfError *err)
{
	if (f->table.options->bad_records == BF_BAD_ERROR || err->code != BF_ERR_CORRUPT ||
		f->values.is_ambiguous)
		return bfi_input_blame(&f->in, at, err);
	f->bad.offset = bfi_input_offset(&f->in, start);
	f->bad.n_lines = f->table.options->json ? 1 : 1 + bfi_count_line_ends(start, f->in.pos);
	return err->code;
}

void
bf_flat_judge_by(BfFlatFile *f, BfValueJudge *judge)
{
	f->judge = judge;
}

BfStatus
bfi_record_judge(BfFlatFile *f, const uint8_t *start, int32_t row, BfError *err)
{
	for (int32_t i = 0; i < f->n_wanted; i++)
	{
		const BfiFlatColumn *c = f->wanted[i];
		const int32_t column = (int32_t) (c - f->columns);

		if (!f->judge->wants[column])
			continue;
		bf_fill_end(c->put.vector, row + 1);
		if (f->judge->value(f->judge, column, c->put.vector, row, err) == BF_OK)
			continue;
		if (bf_error_column(err, c->put.field->name) != BF_ERR_CORRUPT)
			return err->code;
		return bfi_record_blame(f, start, start, err);
	}
	return BF_OK;
}

bool
bfi_record_was_bad(BfFlatFile *f)
{
	const bool was_bad = f->bad.offset >= 0;

	f->bad.offset = -1;
	return was_bad;
}

/* The reason may quote bytes that are no text. */
static BfStatus
put_reason(BfFlatFile *f, int64_t offset, int32_t row, BfError *err)
{
	BfArena *a = f->values.source.of_batch;
	uint8_t *text;
	uint32_t n;

	if (bfi_input_blame_next(f->arena, &f->in, &f->bad.lines, offset, err) != BF_ERR_VALUE)
		return err->code;
	n = (uint32_t) strlen(err->text);
	BF_TRY_PTR(a, text, bf_arena_memdup(a, err->text, n), err);
	for (uint32_t i = 0; i < n; i += bf_utf8_length(text + i, n - i))
		if (bf_utf8_length(text + i, n - i) == 0)
			text[i] = '?';
	bf_fill_begin(f->bad.reasons, row, true);
	f->bad.reasons->data.view[row] = (BfView){text, n};
	return BF_OK;
}

/* A row that is skipped is left valid, as the next record expects it. */
BfStatus
bfi_put_bad_record(BfFlatFile *f, int32_t *n_rows, BfError *err)
{
	const bool skips = f->table.options->bad_records == BF_BAD_SKIP;
	const int64_t offset = f->bad.offset;

	if (!bfi_record_was_bad(f))
		return err->code;
	if (f->counters.n_bad_records != NULL)
		++*f->counters.n_bad_records;
	if (skips)
		bfi_leave_out(f, BF_LEFT_BAD, offset, f->bad.n_lines, err);
	for (int32_t i = 0; i < f->n_wanted; i++)
		bf_fill_begin(f->wanted[i]->put.vector, *n_rows, skips);
	if (!skips && f->bad.reasons != NULL)
		BF_TRY(put_reason(f, offset, *n_rows, err));
	*n_rows += !skips;
	bf_error_clear(err);
	return bf_check_cancel(bf_arena_host(f->arena), err);
}
