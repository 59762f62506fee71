/*
 * read/flat/layout.c: the delimiter and the header of a CSV file; see internal.h.
 *
 * The head of the file is split with each possible delimiter. A record that has names of the
 * table's columns settles both. Without one, the shape decides: the delimiter that gives the most
 * records one width, and the first record that fills that width. What stands above it is a title,
 * unless titles.c finds that it fits the table.
 * If an option promises a header, it need not fill the width. A line that can be the header as well
 * as data is an error.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

/* Records that decide about the delimiter and the header, and about spellings. */
#define TRIAL_RECORDS 100
#define SAMPLE_RECORDS 1000
#define SAMPLE_CELLS_MAX (1 << 20)
/* The head grows until it has so many. */
#define RECORDS_MIN 32

/* The first wins a tie, because commas are more common inside values than the others. */
static const uint8_t delimiters[] = {'\t', ';', '|', ',', BFI_NO_DELIMITER};

typedef struct Doubt
{
	const char *text;
	const char *hint;
} Doubt;

static const Doubt header_or_data = {"the line can be a header or data",
									 "Set option \"header\" to true or false."};
static const Doubt title_or_header = {
	"the line can be the header below a title, or data below a header with fewer fields",
	"Set option \"missing_columns\" to 'null' if the first line is the header. Otherwise give the "
	"columns the names that this line has, or set option \"skip_lines\"."};

static const Doubt title_or_row = {"the line stands above the header, but fits the table",
								   "If it is a title, set option \"skip_lines\" to the number of "
								   "lines above the header. If it is a "
								   "row, move the header to the top."};
static const Doubt skipped_header = {
	"the line has the names of the columns, but option \"skip_lines\" skips it",
	"Drop the option, so that each file's header is found by its names. Set option \"header\" to "
	"false if the header is meant to be skipped."};
static const Doubt commented_header = {
	"the line has the names of the columns, but option \"comment\" skips it",
	"Drop the option. If the line is meant to be skipped and the columns are in the table's order, "
	"set option \"header\" to false."};
static const Doubt two_headers = {
	"the line is a header with rows, but a header with other columns follows",
	"Move each header and its rows into a file of their own, or choose one table with the options "
	"\"skip_lines\" and \"skip_last_lines\"."};
static const Doubt header_or_row = {
	"the line can be a row, but option \"header\" makes it a part of the header",
	"If it is a row, set option \"header\" to true. Otherwise set option \"skip_lines\" to the "
	"number of lines above the header, even if that is 0."};
static const Doubt below_empty_line = {
	"the line can be a part of the header, but option \"header\" has counted an empty line instead",
	"If it belongs to the header, raise option \"header\". If it is a row, set that option to "
	"true."};

typedef struct Choice
{
	uint8_t delimiter;
	int32_t first; /* the header, or the first record of data */
	bool has_header;
	int32_t n_names;	/* of the table, in that record */
	bool fits_table;	/* without names: it has a cell for each column */
	int32_t n_agreeing; /* records from there on that have one width */
	int32_t n_cells;	/* of the data below a header that has fewer; else 0 */
	bool has_typed;		/* that record has a typed cell */
	bool begins_typed;
	const Doubt *doubt; /* about the first record; NULL: none */
} Choice;

typedef struct Finder
{
	BfArena *arena;
	BfiTextInput *in;
	const BfFlatTable *table;
	const BfFlatOptions *options;
	BfMap names;	  /* hashes of the table's */
	int32_t n_needed; /* columns that only the file can give */
	BfiCell *cells;
	BfiTop top;
} Finder;

/* ---- records ---- */

static BfStatus
take_sample(const Finder *f, uint8_t delimiter, int32_t most, BfiSample *s, BfError *err)
{
	const BfiDialect d = {delimiter, f->options->quote,			f->options->escape,
						  false,	 f->options->lines.comment, false};
	const uint8_t *p = f->in->pos;
	int32_t n_cells = 0;

	*s = (BfiSample){.options = f->options};
	BF_NEW_RAW(f->arena, s->records, most, err);
	while (s->n < most && n_cells < SAMPLE_CELLS_MAX)
	{
		BfiRecord r = {.start = bfi_skip_line_ends(p, f->in->end), .cells = f->cells};
		BfiSplit result =
			r.start < f->in->end ? bfi_csv_split(&d, f->in, &r) : BFI_SPLIT_NEEDS_MORE;

		if (result == BFI_SPLIT_NEEDS_MORE)
			break;
		if (result != BFI_SPLIT_DONE)
			BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		p = bfi_line_end(
			result != BFI_SPLIT_DONE && f->options->bad_records != BF_BAD_ERROR ? r.start : r.end);
		if (result == BFI_SPLIT_DONE && bfi_record_is_empty(&r))
		{
			if (s->n == 0 && r.n > s->empty_width)
				s->empty_width = r.n;
			continue;
		}
		r.n = result == BFI_SPLIT_DONE && r.n <= BFI_CELLS_MAX ? r.n : 0;
		BF_TRY_PTR(f->arena, r.cells,
				   bf_arena_memdup(f->arena, f->cells, (size_t) r.n * sizeof *r.cells), err);
		bfi_line_tell_kinds(f->options, &r);
		s->records[s->n++] = r;
		n_cells += r.n;
	}
	s->has_all = f->in->at_end && bfi_skip_line_ends(p, f->in->end) >= f->in->end;
	return BF_OK;
}

static int32_t
count_width(const BfiSample *s, int32_t from, int32_t width)
{
	int32_t n = 0;

	for (int32_t i = from; i < s->n; i++)
		n += s->records[i].n == width;
	return n;
}

/* ---- choices ---- */

static bool
is_name(const Finder *f, const BfiCell *c)
{
	return !bfi_cell_is_blank(c) &&
		   bf_map_find_number(&f->names, bfi_name_hash((BfView){c->ptr, c->len})) != NULL;
}

static bool
has_word_as_name(const Finder *f, const BfiRecord *r, uint32_t least_bytes)
{
	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		if (bfi_cell_trimmed(c).len >= least_bytes && is_name(f, c) && bfi_cell_is_word(c))
			return true;
	return false;
}

/* Numbers that equal names are values, if a record of the table stands above them. */
static int32_t
count_names(const Finder *f, const BfiSample *s, int32_t at)
{
	const BfiRecord *r = &s->records[at];
	int32_t n = 0;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		n += is_name(f, c);
	if (n == 0 || has_word_as_name(f, r, 1))
		return n;
	for (const BfiRecord *above = s->records; above < r; above++)
		if (above->n == r->n && bfi_line_fills(above, r->n))
			return 0;
	return n;
}

/* A value can happen to equal a column's name, so a few names count only where the shape has the
 * header. */
static bool
is_chance(const Finder *f, const Choice *c, const Choice *shape)
{
	return (c->n_names < 2 || 2 * c->n_names <= f->n_needed) &&
		   (c->first != shape->first || !shape->has_header);
}

static bool
is_better(const Choice *a, const Choice *b)
{
	if (a->n_names != b->n_names)
		return a->n_names > b->n_names;
	if (a->fits_table != b->fits_table)
		return a->fits_table;
	if (a->n_agreeing != b->n_agreeing)
		return a->n_agreeing > b->n_agreeing;
	/* In 1,Ann,Oslo|Rome only the comma sets a value apart. */
	return a->n_agreeing > 0 && a->n_names == 0 && !a->has_header && a->has_typed &&
		   !b->has_typed && b->delimiter != '\t' && (b->has_header || a->begins_typed);
}

/* Returns the shape's choice if no record has names. A record of nothing but names is no title,
 * even if a longer header was appended later. A name among the first values is a reason for doubt,
 * unless it is one letter. */
static Choice
by_names(const Finder *f, const BfiSample *s, const Choice *shape)
{
	Choice best = *shape;

	for (int32_t i = 0; i < s->n && f->options->header != BF_HEADER_OFF && f->names.n > 0; i++)
	{
		Choice c = {.first = i, .has_header = true, .n_names = count_names(f, s, i)};
		const bool only_names = c.n_names > 1 && c.n_names == s->records[i].n;

		if (c.n_names == 0 || (!only_names && is_chance(f, &c, shape)))
			continue;
		c.n_agreeing = count_width(s, i, s->records[i].n);
		if (is_better(&c, &best))
			best = c;
		if (only_names)
			break;
	}
	if (f->options->header == BF_HEADER_AUTO && !best.has_header && s->n > 0 &&
		has_word_as_name(f, s->records, 2))
		best.doubt = &header_or_data;
	return best;
}

/* The most common one above 1, else 1. */
static int32_t
usual_width(const BfiSample *s)
{
	int32_t width = 1;
	int32_t most = 0;

	for (int32_t i = 0; i < s->n; i++)
	{
		int32_t own = s->records[i].n;
		int32_t n = own > 1 && own != width ? count_width(s, i, own) : 0;

		if (n > most || (n > 0 && n == most && own > width))
		{
			most = n;
			width = own;
		}
	}
	return width;
}

/* R's write.table quotes the names of columns and of rows, and has no name above the latter. */
static bool
lacks_first_name(const BfiRecord *header, const BfiRecord *rows, int32_t n_rows)
{
	bool has_last = false;

	for (const BfiCell *c = header->cells; c < header->cells + header->n; c++)
		if (!c->quoted)
			return false;
	for (const BfiRecord *r = rows; r < rows + n_rows; r++)
	{
		if (r->n != header->n + 1 || !r->cells->quoted)
			return false;
		has_last |= !bfi_cell_is_blank(&r->cells[header->n]);
	}
	return has_last && header->n > 0;
}

/* A quoted title above a quoted header has the same shape. A title is mostly one cell, so below one
 * cell the row must be data, and below several it must only be no sure header. */
static bool
is_header_of_named_rows(const BfiSample *s, int32_t at)
{
	if (!lacks_first_name(s->records + at, s->records + at + 1, s->n - at - 1))
		return false;
	if (s->records[at].n == 1)
		return bfi_line_reading(s, at + 1) == BFI_READS_AS_DATA ||
			   (bfi_line_reading(s, at + 1) == BFI_READS_AS_EITHER &&
				!s->records[at + 1].cells[1].quoted);
	return !bfi_line_has_word_above_values(s, at + 1) &&
		   bfi_line_reading_of_values(s, at + 1) != BFI_READS_AS_HEADER;
}

/* Does a blank follow each delimiter? */
static bool
is_padded(const BfiRecord *r)
{
	for (int32_t i = 1; i < r->n; i++)
	{
		const BfiCell *c = &r->cells[i];

		if (c->quoted ? c->ptr[-2] != ' ' : c->len == 0 || c->ptr[0] != ' ')
			return false;
	}
	return r->n > 1;
}

/* A sentence can have more commas than the header below it. Its blanks set it apart from a header
 * above short records. */
static bool
is_wide_title(const BfiSample *s, int32_t at, int32_t width)
{
	if (s->options->allows_missing || s->records[at].n <= width || !is_padded(&s->records[at]))
		return false;
	while (at < s->n && s->records[at].n != width)
		at++;
	return at < s->n && !is_padded(&s->records[at]) && bfi_line_has_word_above_values(s, at);
}

/* Records of data may end with a delimiter that the header lacks. */
static bool
begins_table(const BfiSample *s, int32_t at, int32_t width)
{
	const BfiRecord *r = &s->records[at];

	if (is_header_of_named_rows(s, at))
		return true;
	return bfi_line_fills(r, width) && !is_wide_title(s, at, width) &&
		   (r->n >= width || (r->n > 1 && r->n == width - 1 && at + 1 < s->n && r[1].n == width &&
							  bfi_cell_is_blank(&r[1].cells[r->n])));
}

/* A title counts only above a header. Without agreeing records, the delimiter is a poor choice. */
static Choice
by_shape(const Finder *f, const BfiSample *s)
{
	const BfFlatHeader header = f->options->header;
	int32_t width = usual_width(s);
	Choice c = {0};

	if (s->n == 0)
		return c;
	while (header != BF_HEADER_OFF && !f->options->lines.has_first && width > 1 && c.first < s->n &&
		   !begins_table(s, c.first, width))
		c.first++;
	if (c.first == s->n || bfi_line_reading(s, c.first) == BFI_READS_AS_DATA ||
		2 * count_width(s, c.first + 1, width) < s->n - c.first)
		c.first = 0;
	c.has_header = header == BF_HEADER_ON;
	if (header == BF_HEADER_AUTO)
	{
		const BfiReading reading = bfi_line_reading(s, c.first);

		c.has_header = reading != BFI_READS_AS_DATA;
		c.doubt = reading == BFI_READS_AS_EITHER ? &header_or_data : NULL;
	}
	c.fits_table = s->records[c.first].n == f->n_needed && width > 1;
	if (c.doubt != NULL && c.first == 0 && c.fits_table &&
		f->options->usual.header == BF_HEADER_OFF)
		c = (Choice){.fits_table = true};
	if (s->records[c.first].n > 1 || is_header_of_named_rows(s, 0) ||
		(f->options->allows_missing && f->n_needed > 1 && width > 1))
		c.n_agreeing = count_width(s, c.first, width);
	return c;
}

/* Do all records of that width end with a delimiter? */
static bool
end_blank(const BfiSample *s, int32_t width)
{
	for (const BfiRecord *r = s->records; r < s->records + s->n; r++)
		if (r->n == width && !bfi_cell_is_blank(&r->cells[width - 1]))
			return false;
	return true;
}

/* Shorter lines stand above c->first. They are titles if the values below show it to be a header.
 * If records may end early, the first line is the header, as in COPY. */
static void
weigh_short_lines(const Finder *f, const BfiSample *s, Choice *c)
{
	if (bfi_line_has_values(s, c->first)
			? bfi_line_reading_of_values(s, c->first) == BFI_READS_AS_HEADER
			: bfi_line_has_word_above_values(s, c->first))
		return;
	if (!f->options->allows_missing)
	{
		c->doubt = &title_or_header;
		return;
	}
	c->has_header = s->empty_width < 2;
	c->first = 0;
	for (const BfiRecord *r = s->records + c->has_header; r < s->records + s->n; r++)
		c->n_cells = r->n > c->n_cells ? r->n : c->n_cells;
}

/* Where no name shows a promised header, it is the first line of the table's width, however blank.
 * Taking that for a title would lose a row. Only a guess of columns, which tells of the titles that
 * it skips, may look further down. */
static void
take_promised_header(const Finder *f, const BfiSample *s, Choice *c)
{
	const bool guesses = f->names.n == 0;
	int32_t width;

	if (f->options->header != BF_HEADER_ON || c->n_names > 0 || s->n == 0 ||
		f->options->lines.has_first || (guesses && bfi_line_has_word_above_values(s, c->first)))
		return;
	width = s->records[c->first].n;
	if (width < f->n_needed && f->n_needed > 1 && usual_width(s) == f->n_needed)
	{
		width = f->n_needed;
		c->fits_table = true;
		c->n_agreeing = count_width(s, 0, width);
	}
	if (width < 2)
		return;
	width -= width > 2 && end_blank(s, width);
	c->has_header = s->empty_width < width;
	c->first = 0;
	while (c->has_header && s->records[c->first].n < width)
		c->first++;
	if (!guesses && c->has_header && (c->first > 0 || s->empty_width > 1))
		weigh_short_lines(f, s, c);
}

static BfStatus
choose(Finder *f, uint8_t given, Choice *best, BfError *err)
{
	*best = (Choice){0};
	for (size_t i = 0; i < (given != 0 ? 1 : sizeof delimiters); i++)
	{
		const uint8_t delimiter = given != 0 ? given : delimiters[i];
		const bool is_last = given != 0 || delimiter == BFI_NO_DELIMITER;
		BfArenaMark mark = bf_arena_mark(f->arena);
		BfiSample s;
		Choice c;

		if (!is_last && memchr(f->in->pos, delimiter, bfi_input_left(f->in)) == NULL)
			continue;
		BF_TRY(take_sample(f, delimiter, TRIAL_RECORDS, &s, err));
		c = by_shape(f, &s);
		c = by_names(f, &s, &c);
		take_promised_header(f, &s, &c);
		c.delimiter = delimiter;
		for (int32_t k = 0; s.n > 0 && k < s.records[c.first].n; k++)
		{
			c.has_typed |= bfi_cell_is_typed(&s.records[c.first].cells[k]);
			c.begins_typed |= c.has_typed && k == 0;
		}
		if (is_better(&c, best) || (is_last && best->delimiter == 0))
			*best = c;
		bf_arena_rewind(f->arena, mark);
	}
	return BF_OK;
}

/* ---- the header further down ---- */

static BfView
name_in(const BfiCell *c)
{
	const uint32_t mark = c->len >= 3 && memcmp(c->ptr, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;

	return (BfView){c->ptr + mark, c->len - mark};
}

/* The first letter or digit; 0 if there is none, or if a character beyond ASCII comes first. */
static int
initial_of(const BfiCell *c)
{
	const BfView name = name_in(c);

	for (const uint8_t *p = name.ptr; p < name.ptr + name.len && *p < 0x80; p++)
		if (bf_ascii_digit(*p) || bf_ascii_letter(*p))
			return bf_ascii_lower(*p);
	return 0;
}

/* 0 for fewer than two names, which data can equal by chance. */
static uint64_t
sum_of_names(const BfiRecord *r)
{
	uint64_t sum = 0;
	int32_t n = 0;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		if (name_in(c).len > 0 && !bfi_cell_is_blank(c))
		{
			const int64_t hash = bfi_name_hash(name_in(c));

			sum += bf_hash(0, &hash, sizeof hash);
			n++;
		}
	return n > 1 ? sum : 0;
}

/* Most records fail at their first byte. */
bool
bfi_layout_is_like_header(const BfiLayout *l, const BfiRecord *r)
{
	if (l->header_sum == 0)
		return false;
	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		if (!l->header_initials[initial_of(c)])
			return false;
	return sum_of_names(r) == l->header_sum;
}

/* ---- the layout ---- */

/* The header's, unless all records differ from it by the same empty cells at the end. Bad records
 * that will be read past have no say. */
static int32_t
width_of_data(const Finder *f, const BfiLayout *l, const BfiRecord *header)
{
	const bool may_be_bad = f->options->bad_records != BF_BAD_ERROR;
	const int32_t width = l->n_sample == 0 ? 0
						  : may_be_bad
							  ? usual_width(&(BfiSample){.records = l->sample, .n = l->n_sample})
							  : l->sample->n;

	if (lacks_first_name(header, l->sample, l->n_sample))
		return header->n + 1;
	for (int32_t i = width; i < header->n; i++)
		if (!bfi_cell_is_blank(&header->cells[i]))
			return header->n;
	for (const BfiRecord *r = l->sample; r < l->sample + l->n_sample; r++)
	{
		if (r->n != width && (!may_be_bad || r->n == header->n))
			return header->n;
		for (int32_t i = header->n; i < width && r->n == width; i++)
			if (!bfi_cell_is_blank(&r->cells[i]))
				return header->n;
	}
	return width > 0 ? width : header->n;
}

static BfStatus
take_header(const Finder *f, const BfiRecord *r, BfiLayout *l, BfError *err)
{
	BfArena *a = f->arena;
	const bool has_row_names = lacks_first_name(r, l->sample, l->n_sample);
	const char **names = l->names + has_row_names;
	const uint8_t *bad;

	l->header.len = (uint32_t) (r->end - r->start);
	bad = f->options->checks_text
			  ? bfi_input_bad_text(f->in, (BfView){r->start, l->header.len}, err)
			  : NULL;
	if (bad != NULL)
		return bfi_input_blame(f->in, bad, err);
	BF_TRY_PTR(a, l->header.ptr, bf_arena_memdup(a, r->start, l->header.len), err);
	for (int32_t i = 0; i < r->n && i < l->n_cells; i++)
	{
		BfView name;

		BF_TRY(bfi_cell_text(a, &l->dialect, &r->cells[i], &name, err));
		name = bfi_cell_trimmed(&(BfiCell){.ptr = name.ptr, .len = name.len});
		BF_TRY_PTR(a, names[i], bf_arena_strndup(a, (const char *) name.ptr, name.len), err);
	}
	l->header_sum = l->header_is_like_data ? 0 : sum_of_names(r);
	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		l->header_initials[initial_of(c)] = true;
	f->in->pos = l->n_sample > 0 && l->sample->start < r->start ? l->sample->start : r->end;
	return BF_OK;
}

static bool
is_like_data(const BfiSample *s, int32_t at)
{
	const BfiRecord *r = &s->records[at];

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
		if (bfi_cell_is_word(c))
			return false;
	return bfi_line_reading_of_values(s, at) != BFI_READS_AS_HEADER;
}

/* The further lines of the header may be empty, and then are not in the sample. If titles were
 * guessed, one of them may be the header's first line, and the last line here a row. */
static BfStatus
skip_below_header(const Finder *f, const BfiSample *s, bool has_titles, BfiLayout *l, BfError *err)
{
	const BfFlatLines *lines = &f->options->lines;
	BfiTextInput *in = f->in;

	for (int32_t n = 0; n < lines->below_header && l->n_sample > 0;)
	{
		const int32_t at = (int32_t) (l->sample - s->records);
		const uint8_t *line = in->pos + 1 + (in->pos[0] == '\r' && in->pos[1] == '\n');

		n += lines->comment == 0 || *line != lines->comment;
		in->pos = bfi_line_end(line);
		if (line < l->sample->start && n == lines->below_header && in->pos == line &&
			bfi_line_has_word_above_values(s, at))
			return bfi_input_fail(in, l->sample->start, below_empty_line.text,
								  below_empty_line.hint, err);
		if (line < l->sample->start)
			continue;
		if (l->sample->n > 0)
			in->pos = l->sample->end;
		if (has_titles ? !bfi_line_has_word_above_values(s, at)
					   : !lines->has_first && bfi_line_reading(s, at) == BFI_READS_AS_DATA)
			return bfi_input_fail(in, line, header_or_row.text, header_or_row.hint, err);
		if (n <= BFI_BELOW_HEADER_MAX && l->sample->n > 1 && !is_like_data(s, at))
		{
			BfView *copy = &l->below_header[n - 1];

			copy->len = (uint32_t) (in->pos - line);
			BF_TRY_PTR(f->arena, copy->ptr, bf_arena_memdup(f->arena, line, copy->len), err);
		}
		l->sample++;
		l->n_sample--;
	}
	return BF_OK;
}

static bool
has_decimal_comma(const BfiLayout *l, const char *symbols)
{
	char room[BFI_SCALAR_BYTES];

	for (const BfiRecord *r = l->sample; r < l->sample + l->n_sample; r++)
		for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
			if (memchr(c->ptr, ',', c->len) != NULL &&
				bfi_number_separator(bfi_number_unwrap(symbols, bfi_cell_trimmed(c), room)) == ',')
				return true;
	return false;
}

/* Rows above the header change places with it in the sample. The reader then skips the header as it
 * skips a repeated one. */
static BfStatus
keep_rows_above(const Finder *f, Choice *c, BfiSample *s, BfError *err)
{
	const BfiRecord header = s->records[c->first];
	const Doubt *doubt = &title_or_row;
	int32_t line;

	switch (bfi_lines_above(s, f->table, c->first, &line))
	{
		case BFI_ABOVE_TITLES: return BF_OK;
		case BFI_ABOVE_OTHER_HEADER: doubt = &two_headers; break;
		case BFI_ABOVE_EITHER: break;
		case BFI_ABOVE_ROWS:
			if (header.n < 2 || is_like_data(s, c->first) || f->options->lines.below_header > 0)
				break;
			memmove(s->records + 1, s->records, (size_t) c->first * sizeof header);
			s->records[0] = header;
			c->first = 0;
			return BF_OK;
	}
	return bfi_input_fail(f->in, s->records[line].start, doubt->text, doubt->hint, err);
}

static bool
has_names_of(const BfiRecord *header, const BfiRecord *r)
{
	const BfiCell *name = header->cells;

	for (const BfiCell *c = r->cells; c < r->cells + r->n; c++)
	{
		const int64_t hash = bfi_name_hash(name_in(c));

		while (name < header->cells + header->n && bfi_name_hash(name_in(name)) != hash)
			name++;
		if (name++ == header->cells + header->n || bfi_cell_is_blank(c))
			return false;
	}
	return r->n > 1 && r->n < header->n;
}

/* A query would take an earlier header with some of the names for the file's own (by_names). */
static BfStatus
check_titles_of_guess(const Finder *f, const Choice *c, const BfiSample *s, BfError *err)
{
	for (const BfiRecord *r = s->records; f->names.n == 0 && r < s->records + c->first; r++)
		if (has_names_of(&s->records[c->first], r))
			return bfi_input_fail(f->in, r->start, two_headers.text, two_headers.hint, err);
	return BF_OK;
}

/* The first record of the most common width among those that would be bad; NULL: none would. */
static const BfiRecord *
usual_misfit(const Finder *f, const BfiLayout *l, int32_t *n_misfits, int32_t *n_fitting)
{
	const BfiSample rows = {.records = l->sample, .n = l->n_sample};
	const BfiRecord *found = NULL;

	*n_misfits = *n_fitting = 0;
	for (int32_t i = 0; i < rows.n; i++)
	{
		const BfiRecord *r = &rows.records[i];
		const bool fits = r->n > 0 && bfi_layout_fits(l, f->options, r);
		const int32_t n = fits ? 0 : count_width(&rows, i, r->n);

		*n_fitting += fits;
		found = n > *n_misfits ? r : found;
		*n_misfits = n > *n_misfits ? n : *n_misfits;
	}
	return found;
}

/* Reading past bad records must not hide that the width is wrong. Without a header it is only the
 * first record's, which can be the bad one. */
static BfStatus
check_width(const Finder *f, bool has_header, BfiLayout *l, BfError *err)
{
	int32_t n_misfits, n_fitting;
	const BfiRecord *r = usual_misfit(f, l, &n_misfits, &n_fitting);
	const bool is_guess = !has_header && l->n_cells != f->n_needed;

	if (r == NULL || n_misfits < n_fitting ||
		(!is_guess && (n_misfits == n_fitting || n_misfits == 1)))
		return BF_OK;
	if (is_guess && r->n > 1 && (f->n_needed > 0 ? r->n == f->n_needed : n_misfits > n_fitting))
	{
		l->n_cells = r->n;
		return BF_OK;
	}
	if (r->n == 0)
		bf_error(err, BF_ERR_CORRUPT, "too many of the first records have a misplaced quote");
	else
		bf_error(err, BF_ERR_CORRUPT, "too many of the first records have %d field%s instead of %d",
				 r->n, r->n == 1 ? "" : "s", l->n_cells);
	err->hint =
		"Option \"bad_records\" does not apply if the layout is in doubt. Check the options "
		"\"skip_lines\", \"skip_last_lines\", \"delimiter\", \"quote\", \"escape\" and "
		"\"missing_columns\".";
	return bfi_input_blame(f->in, r->start, err);
}

static bool
is_usual(const BfFlatOptions *o, const Choice *c)
{
	return (o->delimiter != 0 ||
			c->delimiter == (o->usual.delimiter != 0 ? o->usual.delimiter : BFI_NO_DELIMITER)) &&
		   (o->usual.header == BF_HEADER_AUTO ||
			(o->usual.header == BF_HEADER_ON) == c->has_header);
}

static BfStatus
describe(const Finder *f, Choice *c, BfiSample *s, BfiLayout *l, BfError *err)
{
	const BfiRecord *first;
	int32_t title = -1;

	if (c->n_names > 0)
	{
		BF_TRY(keep_rows_above(f, c, s, err));
		title = bfi_title_that_fits(s, f->table, c->first);
	}
	if (title >= 0)
		return bfi_input_fail(f->in, s->records[title].start, title_or_row.text, title_or_row.hint,
							  err);
	first = &s->records[c->first];
	l->has_all_records = s->has_all;
	l->dialect.padded = is_padded(first) && c->delimiter != ' ';
	if (c->first > 0)
		l->n_title_lines = f->top.n_lines + bfi_count_line_ends(f->in->pos, first->start);
	l->is_usual = is_usual(f->options, c);
	l->by_position = c->n_names == 0;
	l->sample = s->records + c->first + c->has_header;
	l->n_sample = s->n - c->first - c->has_header;
	l->has_comma = has_decimal_comma(l, f->options->number_symbols);
	l->doubts_point = c->delimiter == ';' || l->has_comma;
	if (f->names.n == 0 && f->options->header == BF_HEADER_AUTO &&
		(c->has_header ? bfi_line_is_like_rows(s, c->first) : bfi_line_counts_columns(first)))
		c->doubt = &header_or_data;
	l->n_cells = c->n_cells > 0	 ? c->n_cells
				 : c->has_header ? width_of_data(f, l, first)
								 : first->n;
	if (!c->has_header && f->options->allows_missing && l->n_cells < f->n_needed)
		l->n_cells = f->n_needed;
	l->header_is_like_data = c->has_header && is_like_data(s, c->first);
	if ((size_t) (first->end - first->start) > f->options->record_bytes_max)
		return bfi_input_too_long(f->in, first->start, err);
	if (c->doubt != NULL)
		return bfi_input_fail(f->in, first->start, c->doubt->text, c->doubt->hint, err);
	if (c->has_header && l->by_position && f->n_needed > 0 && f->options->header == BF_HEADER_AUTO)
		return bfi_input_fail(
			f->in, first->start, "the line may be a header, but has none of the table's columns",
			"Set option \"header\" to false if it is data, or to true to skip it and read the "
			"columns by position. Option \"delimiter\" sets another separator.",
			err);
	if (c->has_header && l->by_position && f->n_needed > 0 && f->options->needs_names)
		return bfi_input_fail(f->in, first->start, "the header has none of the table's columns",
							  "Correct the names in the header. To read such a file by position, "
							  "drop option \"match_by_name\".",
							  err);
	BF_TRY(check_titles_of_guess(f, c, s, err));
	if (!c->has_header && f->options->bad_records != BF_BAD_ERROR)
		BF_TRY(check_width(f, false, l, err));
	BF_NEW(f->arena, l->names, l->n_cells, err);
	for (int32_t i = 0; i < l->n_cells; i++)
		l->names[i] = "";
	if (!c->has_header)
		return BF_OK;
	BF_TRY(take_header(f, first, l, err));
	BF_TRY(skip_below_header(f, s, c->first > 0, l, err));
	return f->options->bad_records != BF_BAD_ERROR ? check_width(f, true, l, err) : BF_OK;
}

static BfStatus
add_names(Finder *f, const BfFlatTable *table, BfError *err)
{
	bf_map_init(&f->names, f->arena, 0);
	for (const BfFlatColumn *c = table->columns; c < table->columns + table->n_columns; c++)
	{
		BfView name = {(const uint8_t *) c->field.name, (uint32_t) strlen(c->field.name)};
		int64_t *ignored;

		BF_TRY(bf_map_put_number(&f->names, bfi_name_hash(name), f->n_needed, &ignored, err));
		f->n_needed += !c->in_path && !c->is_reason;
	}
	return BF_OK;
}

/* A file with fewer titles than the option skips would lose its first rows, or be read by position.
 */
static BfStatus
check_skipped(const Finder *f, const Choice *c, BfError *err)
{
	const BfFlatHeader header = f->options->header;
	const Doubt *doubt = f->top.header_is_comment ? &commented_header : &skipped_header;

	if (f->top.header_offset < 0 || c->n_names > 0 || header == BF_HEADER_OFF ||
		(f->top.header_can_go && !c->has_header))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "%s", doubt->text);
	err->hint = doubt->hint;
	return bfi_input_blame_offset(f->in, f->top.header_offset, err);
}

/* A file without a header may have only empty rows, which show no width. */
static BfStatus
describe_empty(const Finder *f, BfiLayout *l, BfError *err)
{
	const BfFlatOptions *o = f->options;

	if (f->n_needed == 0 || bfi_input_left(f->in) == 0 || o->header == BF_HEADER_ON ||
		!(o->keeps_empty_rows || o->header == BF_HEADER_OFF || o->usual.header == BF_HEADER_OFF))
		return BF_OK;
	if (f->n_needed > 1 &&
		(o->delimiter == 0 || memchr(f->in->pos, o->delimiter, bfi_input_left(f->in)) == NULL))
		return BF_OK;
	l->n_cells = f->n_needed;
	l->by_position = true;
	BF_NEW(f->arena, l->names, l->n_cells, err);
	for (int32_t i = 0; i < l->n_cells; i++)
		l->names[i] = "";
	return BF_OK;
}

BfStatus
bfi_layout_find(BfArena *a, BfiTextInput *in, const BfFlatTable *table, BfiLayout *out,
				BfError *err)
{
	const BfFlatOptions *o = table->options;
	Finder f = {.arena = a, .in = in, .table = table, .options = o};
	Choice c;
	BfiSample s;

	BF_TRY(add_names(&f, table, err));
	BF_NEW_RAW(a, f.cells, BFI_CELLS_MAX, err);
	BF_TRY(bfi_input_hide_last_lines(a, in, err));
	BF_TRY(bfi_top_skip(in, &f.names, f.n_needed, &f.top, err));
	for (;;)
	{
		BfArenaMark mark = bf_arena_mark(a);

		BF_TRY(choose(&f, o->delimiter != 0 ? o->delimiter : f.top.delimiter, &c, err));
		BF_TRY(take_sample(&f, c.delimiter, SAMPLE_RECORDS, &s, err));
		if (s.n >= RECORDS_MIN || !bfi_input_can_grow(in))
			break;
		bf_arena_rewind(a, mark);
		BF_TRY(bfi_input_more(in, BF_STREAM_HEAD_BYTES, err));
	}
	*out = (BfiLayout){.dialect = {c.delimiter, o->quote, o->escape, false, o->lines.comment}};
	BF_TRY(check_skipped(&f, &c, err));
	/* Without a first record there is no width, and every other record would be a bad one. */
	if (s.n > 0 && s.records[c.first].n == 0 && o->bad_records != BF_BAD_ERROR)
		return bfi_input_fail(
			in, s.records[c.first].start, "the first record cannot be split into fields",
			"Set option \"skip_lines\" to skip it, or correct option \"quote\".", err);
	if (s.n == 0)
		return s.has_all ? describe_empty(&f, out, err) : BF_OK;
	/* What is wrong with a first record that cannot be split is for the reader to say. */
	return s.records[c.first].n == 0 ? BF_OK : describe(&f, &c, &s, out, err);
}
