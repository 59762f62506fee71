/*
 * read/flat/csv.c: the records of a CSV file as rows; see internal.h.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"
#include "kernels/kernels.h"
#include "vec/fill.h"

#define QUOTE_HINT                                                                              \
	"Set option \"escape\" to '\\' if backslashes escape quotes, or option \"quote\" to '' if " \
	"quotes are ordinary characters. Also check the options \"delimiter\" and \"bad_records\"."

#define JSON_HINT                                                                                 \
	"Set option \"format\" to 'json'. To read the lines as text, set the options \"header\" and " \
	"\"delimiter\"."

#define LINES_HINT                                                                      \
	"The value has several lines. Look for a misplaced quote, or set option \"quote\" " \
	"to '' if quotes are ordinary characters."

/* ---- columns ---- */

static int64_t
hash_of(const char *name)
{
	return bfi_name_hash((BfView){(const uint8_t *) name, (uint32_t) strlen(name)});
}

static int32_t
find_exactly(const BfiLayout *l, const BfFlatColumn *c)
{
	int32_t occurrence = c->occurrence;

	for (int32_t i = 0; i < l->n_cells; i++)
		if (strcmp(l->names[i], c->field.name) == 0 && --occurrence == 0)
			return i;
	return -1;
}

/* A cell that another column names exactly is not taken. Of several alike, none is. */
static int32_t
find_alike(const BfiLayout *l, const int64_t *hashes, const bool *taken, const BfFlatColumn *c)
{
	const int64_t hash = hash_of(c->field.name);
	int32_t found = -1;

	for (int32_t i = 0; i < l->n_cells && c->occurrence == 1; i++)
		if (hashes[i] == hash && !taken[i])
		{
			if (found >= 0)
				return -1;
			found = i;
		}
	return found;
}

static BfStatus
bind_by_name(BfFlatFile *f, BfError *err)
{
	const BfiLayout *l = &f->layout;
	int64_t *hashes;
	bool *taken;

	BF_NEW(f->arena, hashes, l->n_cells, err);
	BF_NEW(f->arena, taken, l->n_cells, err);
	for (int32_t i = 0; i < l->n_cells; i++)
	{
		const char *name = l->names[i];

		if (name[0] == '\0')
			BF_TRY_PTR(f->arena, name, bf_arena_printf(f->arena, "column_%d", i + 1), err);
		hashes[i] = hash_of(name);
	}
	for (int32_t i = 0; i < f->table.n_columns; i++)
	{
		f->columns[i].cell = find_exactly(l, &f->table.columns[i]);
		if (f->columns[i].cell >= 0)
			taken[f->columns[i].cell] = true;
	}
	for (int32_t i = 0; i < f->table.n_columns; i++)
		if (f->columns[i].cell < 0)
			f->columns[i].cell = find_alike(l, hashes, taken, &f->table.columns[i]);
	return BF_OK;
}

static bool
is_empty_column(const BfiLayout *l, int32_t cell)
{
	for (const BfiRecord *r = l->sample; r < l->sample + l->n_sample; r++)
		if (cell < r->n && bfi_cell_trimmed(&r->cells[cell]).len > 0)
			return false;
	return true;
}

/* Columns that directories give have no cell, unless the file has one for every column. */
static BfStatus
bind_by_position(BfFlatFile *f, BfError *err)
{
	const BfiLayout *l = &f->layout;
	int32_t n_columns = 0, n = 0;
	bool has_all;

	for (int32_t i = 0; i < f->table.n_columns; i++)
		n_columns += !f->table.columns[i].is_reason;
	has_all = l->n_cells == n_columns && !is_empty_column(l, l->n_cells - 1);
	for (int32_t i = 0; i < f->table.n_columns; i++)
		if (!f->table.columns[i].is_reason && (has_all || !f->table.columns[i].in_path))
		{
			f->columns[i].cell = n < l->n_cells ? n : -1;
			n++;
		}
	if (n == 0 || n == l->n_cells || (n == l->n_cells - 1 && is_empty_column(l, n)) ||
		(n > l->n_cells && (f->table.options->allows_missing || f->table.options->allows_narrow)))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT,
			 "the record has %d field%s for %d columns, and no header has their names", l->n_cells,
			 l->n_cells == 1 ? "" : "s", n);
	err->hint = "Declare a column for each field, or set option \"delimiter\" or \"skip_lines\".";
	return bfi_input_blame(&f->in, l->n_sample > 0 ? l->sample->start : f->in.pos, err);
}

/* Does the text begin with an object that has a name, perhaps inside an array? */
static bool
is_like_json(const BfiTextInput *in)
{
	const uint8_t *p = in->pos;

	while (p < in->end && (*p == '[' || bf_ascii_space(*p)))
		p++;
	if (*p++ != '{')
		return false;
	while (p < in->end && bf_ascii_space(*p))
		p++;
	return *p == '"';
}

/* Options or declared columns can read JSON's lines as text on purpose. */
static BfStatus
find_layout(BfFlatFile *f, BfError *err)
{
	const BfFlatOptions *o = f->table.options;
	const bool is_json = is_like_json(&f->in);

	if (bfi_layout_find(f->arena, &f->in, &f->table, &f->layout, err) != BF_OK)
		return is_json && err->code == BF_ERR_VALUE ? bfi_hinted(err, JSON_HINT) : err->code;
	if (!is_json || f->table.n_columns > 0 || o->delimiter != 0 || o->header != BF_HEADER_AUTO ||
		o->lines.has_first || strchr("\t;|", f->layout.dialect.delimiter) != NULL)
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "the file has JSON objects, and no CSV");
	err->hint = JSON_HINT;
	return bfi_input_blame_offset(&f->in, 0, err);
}

BfStatus
bfi_csv_open(BfFlatFile *f, BfError *err)
{
	f->totals.offset = -1;
	BF_NEW_RAW(f->arena, f->record.cells, BFI_CELLS_MAX, err);
	BF_TRY(find_layout(f, err));
	BF_TRY(bfi_layout_check(f, err));
	if (f->layout.n_cells == 0)
		return BF_OK;
	f->before = f->layout.header.ptr == NULL && f->layout.n_cells == 1 ? '\n' : 0;
	BF_TRY(f->layout.by_position ? bind_by_position(f, err) : bind_by_name(f, err));
	for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		c->in_file = c->cell >= 0;
		if (c->in_file)
			BF_TRY(bfi_flat_column_learn(c, &f->layout, err));
	}
	bfi_follow_usual(f);
	bfi_totals_learn(f);
	return BF_OK;
}

/* ---- records ---- */

/* If a misplaced quote has joined rows, only the first line is a bad record. */
static BfStatus
refuse_width(BfFlatFile *f, BfError *err)
{
	const BfiRecord *r = &f->record;
	const BfiJoined joined = bfi_csv_joined(&f->layout, r);

	if (joined == BFI_JOINS_ROWS)
		f->in.pos = bfi_line_end(r->start);
	if (r->n > BFI_CELLS_MAX)
		bf_error(err, BF_ERR_LIMIT, "the record has more than %d fields", BFI_CELLS_MAX);
	else
		bf_error(err, BF_ERR_CORRUPT, "the record has %d field%s instead of %d", r->n,
				 r->n == 1 ? "" : "s", f->layout.n_cells);
	if (joined == BFI_JOINS_EITHER)
	{
		err->hint = LINES_HINT;
		return bfi_input_blame(&f->in, r->start, err);
	}
	if (*r->start == '#')
		err->hint = "Set option \"comment\" to '#' if such lines are comments.";
	else if (r->n < f->layout.n_cells)
		err->hint =
			"If the line is a footnote, set option \"skip_last_lines\", and if a title stands "
			"above "
			"the header, \"skip_lines\". Otherwise set option "
			"\"missing_columns\" to 'null' to read NULL for the rest, or \"bad_records\" to "
			"'skip'.";
	else if (r->n == f->layout.n_cells + 1 && r->n <= BFI_CELLS_MAX &&
			 bfi_cell_is_blank(&r->cells[r->n - 1]))
		err->hint =
			"If a value contains the delimiter, it needs quotes. If the line only ends with "
			"a delimiter, declare one more column, skip the header with the options "
			"\"skip_lines\" and \"header\" 'false', and set \"missing_columns\" to 'null'.";
	else
		err->hint = "A value that contains the delimiter needs quotes. Check the options "
					"\"delimiter\", \"quote\", \"skip_lines\" and \"skip_last_lines\", or set "
					"\"bad_records\" "
					"to 'skip'.";
	return bfi_record_blame(f, r->start, r->start, err);
}

static inline bool
is_too_long(const BfiTextInput *in, const BfiRecord *r)
{
	return (size_t) (r->end - r->start) > in->options->record_bytes_max;
}

/* As a bad record it is only its first line, lest one quote cost many rows. Succeeds if the window
 * lacks the end of that line. */
static BfStatus
refuse_grammar(BfFlatFile *f, BfiSplit result, BfError *err)
{
	BfiTextInput *in = &f->in;
	BfiRecord *r = &f->record;
	const uint8_t *at = result == BFI_SPLIT_STRAY ? r->end : r->start;

	if (in->options->bad_records != BF_BAD_ERROR && bfi_csv_recover(in, r) == BFI_CUT_NEEDS_MORE)
		return BF_OK;
	if (is_too_long(in, r))
		return bfi_input_too_long(in, r->start, err);
	in->pos = r->end;
	bf_error(err, BF_ERR_CORRUPT,
			 result == BFI_SPLIT_STRAY ? "text follows a closing quote" : "a quote is not closed");
	err->hint = QUOTE_HINT;
	return bfi_record_blame(f, r->start, at, err);
}

/* Files that were joined have it several times, perhaps behind a byte order mark. */
static inline bool
repeats_header(const BfiLayout *l, const BfiRecord *r)
{
	const size_t n = (size_t) (r->end - r->start);

	for (int i = 0; i < BFI_BELOW_HEADER_MAX; i++)
		if (n == l->below_header[i].len && memcmp(r->start, l->below_header[i].ptr, n) == 0)
			return true;
	return (n == l->header.len || (n == l->header.len + 3 && *r->start == 0xef)) &&
		   l->header.ptr != NULL && !l->header_is_like_data && r->n > 1 &&
		   memcmp(r->end - l->header.len, l->header.ptr, l->header.len) == 0;
}

/* Returns whether a line of empty fields is a row. An empty file has no columns to keep it in. */
static bool
keeps_empty_row(const BfFlatFile *f)
{
	if (f->table.options->keeps_empty_rows && f->layout.n_cells > 0)
		return true;
	bfi_leave_out(f, BF_LEFT_EMPTY, bfi_input_offset(&f->in, f->record.start), 1, NULL);
	return false;
}

/* In a single column, COPY writes NULL as an empty line. Passes the line ends at the input's
 * position, and returns true at an empty line that has become the record. */
static bool
take_empty_line(BfFlatFile *f)
{
	BfiTextInput *in = &f->in;
	BfiRecord *r = &f->record;

	while (in->pos < in->end && (*in->pos == '\n' || *in->pos == '\r'))
	{
		const bool is_empty = f->before == '\n' || (f->before == '\r' && *in->pos == '\r');

		r->start = r->end = in->pos;
		f->before = *in->pos++;
		if (is_empty && keeps_empty_row(f))
		{
			r->n = 1;
			r->cells[0] = (BfiCell){.ptr = r->start};
			return true;
		}
	}
	f->before = in->pos < in->end ? 0 : f->before;
	return false;
}

/* Counts an empty row that is left out. */
static inline bool
is_row(const BfFlatFile *f)
{
	const BfiRecord *r = &f->record;
	const BfiLayout *l = &f->layout;

	if (bfi_record_is_empty(r))
		return (r->n > 1 || l->n_cells == 1) &&
			   (*r->start != l->dialect.comment || *r->start == 0) && keeps_empty_row(f);
	return !repeats_header(l, r);
}

/* Many writers of TSV quote nothing. Two stray quotes then join whole rows into one of the right
 * width, whereas a quoted value seldom has lines with a tab for each column. */
static inline bool
may_join_rows(const BfFlatFile *f, const BfiRecord *r)
{
	return f->layout.dialect.delimiter == '\t' && !f->table.options->has_quote &&
		   memchr(r->start, '"', (size_t) (r->end - r->start)) != NULL && r->n > 1 &&
		   bfi_csv_joined(&f->layout, r) != BFI_JOINS_NOTHING;
}

BfStatus
bfi_csv_next(BfFlatFile *f, bool *found, BfError *err)
{
	BfiTextInput *in = &f->in;
	BfiRecord *r = &f->record;

	do
	{
		BfiSplit result;

		*found = f->layout.n_cells == 1 && take_empty_line(f);
		if (*found)
			return BF_OK;
		r->start = in->pos = bfi_skip_line_ends(in->pos, in->end);
		if (in->pos == in->end)
			return BF_OK;
		result = bfi_csv_split(&f->layout.dialect, in, r);
		if (result != BFI_SPLIT_DONE || is_too_long(in, r))
			return result == BFI_SPLIT_NEEDS_MORE && !is_too_long(in, r)
					   ? BF_OK
					   : refuse_grammar(f, result, err);
		in->pos = r->end;
	} while (!is_row(f));
	if (!bfi_layout_fits(&f->layout, in->options, r))
		return refuse_width(f, err);
	if (may_join_rows(f, r))
		return bfi_input_fail(in, r->start, "the quoted value has lines that can be rows",
							  "Set option \"quote\" to '' if quotes are ordinary characters, or to "
							  "'\"' if the lines are one value.",
							  err);
	/* This is no bad record, since the rows below it would be misread. */
	if (bfi_layout_is_like_header(&f->layout, r))
		return bfi_input_fail(in, r->start, "the line is the header in another order or spelling",
							  "Move it and the rows below it into a file of their own. Set option "
							  "\"header\" to false if both lines are data.",
							  err);
	*found = true;
	return BF_OK;
}

/* ---- rows ---- */

/* If the value has lines with delimiters, a misplaced quote may have joined rows. The search for a
 * cut cannot know that, so the lines cannot be read one by one. */
static BfStatus
refuse_cell(BfFlatFile *f, const BfiFlatColumn *c, const BfiRecord *r, BfError *err)
{
	const BfiCell *cell = &r->cells[c->cell];
	const uint8_t *end = cell->ptr + cell->len;
	const uint8_t *line_end = bfi_line_end(cell->ptr);

	(void) bf_error_column(err, c->put.field->name);
	if (line_end >= end ||
		memchr(line_end, f->layout.dialect.delimiter, (size_t) (end - line_end)) == NULL)
		return bfi_record_blame(f, r->start, cell->ptr, err);
	err->hint = LINES_HINT;
	return bfi_input_blame(&f->in, cell->ptr, err);
}

static inline BfStatus
put_cell(BfFlatFile *f, BfiFlatColumn *c, const BfiRecord *r, int32_t row, BfError *err)
{
	const BfiCell *cell = &r->cells[c->cell];
	const bool is_text = c->shortcut == BFI_AS_TEXT;
	BfView text;

	if (c->cell >= r->n || (bfi_cell_is_null(f->table.options, cell, is_text) &&
							!(cell->quoted && (c->shortcut == BFI_AS_BYTES ||
											   c->literal->content == BF_FLAT_OR_EMPTY))))
	{
		bf_fill_begin(c->put.vector, row, false);
		return BF_OK;
	}
	text = (BfView){cell->ptr, cell->len};
	if (cell->escaped)
		BF_TRY(bfi_cell_text(f->values.source.of_batch, &f->layout.dialect, cell, &text, err));
	if (is_text)
		c->put.vector->data.view[row] = text;
	else if (bfi_flat_put_text(c, text, row, err) != BF_OK)
		return refuse_cell(f, c, r, err);
	return BF_OK;
}

/* A row of units below the header and a row of totals at the end must not pass for data just
 * because the query skips the columns that show it. */
static BfStatus
check_other_columns(BfFlatFile *f, const uint8_t *start, BfError *err)
{
	BfiRecord *r = &f->record;

	r->start = start;
	BF_NEVER(err, bfi_csv_split(&f->layout.dialect, &f->in, r) != BFI_SPLIT_DONE);
	for (const BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		BfiFlatColumn own = *c;
		BfVector v;

		if (c->put.vector != NULL || c->cell < 0 || c->cell >= r->n ||
			(c->shortcut != BFI_AS_NUMBER && c->shortcut != BFI_AS_TIME) ||
			bfi_text_kind(bfi_cell_trimmed(&r->cells[c->cell])) != BF_KIND_STRING)
			continue;
		BF_TRY(bf_vector_init_field(f->values.source.of_batch, &v, c->put.field, 1, err));
		own.put.vector = &v;
		own.put.member = &own.member;
		BF_TRY(put_cell(f, &own, r, 0, err));
	}
	return BF_OK;
}

/* A spreadsheet pads a footnote with delimiters. Tables without inferred options lack this rule. */
static inline bool
may_be_footnote(const BfFlatFile *f, const BfiRecord *r)
{
	for (int32_t i = r->n - 1; i > 0; i--)
		if (r->cells[i].len > 0)
			return false;
	return f->layout.n_cells > 1 && f->table.options->usual.is_known;
}

/* Empty rows may follow, so a later batch can be the one to find that `last` was the file's last.
 */
static BfStatus
check_totals(BfFlatFile *f, const uint8_t *last, bool has_ended, BfError *err)
{
	if (last != NULL)
	{
		f->record.start = last;
		BF_NEVER(err, bfi_csv_split(&f->layout.dialect, &f->in, &f->record) != BFI_SPLIT_DONE);
		f->totals.offset = bfi_totals_match(f, &f->record) ? bfi_input_offset(&f->in, last) : -1;
	}
	if (!has_ended || f->totals.offset < 0)
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "the last record looks like a row of totals");
	err->hint =
		f->table.options->lines.last > 0
			? "Raise option \"skip_last_lines\" to skip it too. To read it as a row, create "
			  "the table with a list of columns."
			: "Set option \"skip_last_lines\" to 1 to skip it, plus 1 for each footnote below "
			  "it, or to 0 to read it as a row.";
	return bfi_input_blame_offset(&f->in, f->totals.offset, err);
}

static BfStatus
check_texts(BfFlatFile *f, BfError *err)
{
	for (BfiFlatColumn **c = f->wanted; c < f->wanted + f->n_wanted; c++)
		if ((*c)->shortcut == BFI_AS_TEXT && (*c)->cell < f->record.n)
		{
			const BfiCell *cell = &f->record.cells[(*c)->cell];
			const uint8_t *bad = bfi_input_bad_text(&f->in, (BfView){cell->ptr, cell->len}, err);

			if (bad != NULL)
				return bfi_record_blame(f, f->record.start, bad, err);
		}
	return BF_OK;
}

/* Where some text of the window is not valid, each cell is checked. */
static bool
has_invalid_text(const BfFlatFile *f)
{
	const uint8_t *end = f->in.end;
	bool wants_text = false;

	for (int32_t i = 0; i < f->n_wanted; i++)
		wants_text |= f->wanted[i]->shortcut == BFI_AS_TEXT;
	while (!f->in.at_end && end > f->in.pos && end[-1] != '\n' && end[-1] != '\r')
		end--;
	return wants_text && f->table.options->checks_text &&
		   !bf_kernels()->is_text(f->in.pos, (size_t) (end - f->in.pos));
}

static inline BfStatus
put_next(BfFlatFile *f, int32_t row, bool *found, BfError *err)
{
	BF_TRY(bfi_csv_next(f, found, err));
	if (!*found)
		return BF_OK;
	for (int32_t i = 0; i < f->n_wanted; i++)
		BF_TRY(put_cell(f, f->wanted[i], &f->record, row, err));
	if (f->checks_cells)
		BF_TRY(check_texts(f, err));
	if (f->judge != NULL)
		BF_TRY(bfi_record_judge(f, f->record.start, row, err));
	return f->has_first ? check_other_columns(f, f->record.start, err) : BF_OK;
}

BfStatus
bfi_csv_fill(BfFlatFile *f, int32_t *n_rows, BfError *err)
{
	const uint8_t *last = NULL, *above_notes = NULL;
	bool found = true;
	int32_t row = 0;

	if (f->checked_offset != f->in.end_offset)
		f->checks_cells = has_invalid_text(f);
	f->checked_offset = f->in.end_offset;
	while (found && row < BF_BATCH_ROWS)
		if (put_next(f, row, &found, err) != BF_OK)
		{
			BF_TRY(bfi_put_bad_record(f, &row, err));
			found = true;
			last = NULL;
		}
		else if (found)
		{
			last = f->record.start;
			above_notes = may_be_footnote(f, &f->record) ? above_notes : last;
			f->has_first = false;
			row++;
		}
	*n_rows = row;
	BF_TRY(check_totals(f, above_notes, !found && f->in.at_end && f->has_last, err));
	if (last != NULL && f->has_last && f->in.at_end &&
		bfi_skip_line_ends(f->in.pos, f->in.end) == f->in.end)
		return check_other_columns(f, last, err);
	return BF_OK;
}
