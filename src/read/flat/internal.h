/*
 * read/flat/internal.h: declarations shared by the files of the CSV and JSON reader.
 */
#ifndef BF_READ_FLAT_INTERNAL_H
#define BF_READ_FLAT_INTERNAL_H

#include "base/map.h"
#include "read/flat/flat.h"
#include "read/value/internal.h"
#include "io/recode.h"
#include "io/stream.h"

/* Maximum number of cells in a record, as in a spreadsheet. */
#define BFI_CELLS_MAX 16384
#define BFI_BELOW_HEADER_MAX 2
#define BFI_SCRATCH_BYTES_MAX ((size_t) 256 << 20)
/* The delimiter value that makes each line a single cell. */
#define BFI_NO_DELIMITER '\n'

/* ---- reading a file's text as UTF-8 (input.c) ---- */

/*
 * A sliding buffer (window) over a file's text in UTF-8. Eight line feeds follow `end` as
 * sentinels.
 */
typedef struct BfiTextInput
{
	const uint8_t *pos; /* the first byte that is still needed */
	const uint8_t *end;
	bool at_end; /* the buffered text reaches the end of the input */
	int64_t end_offset;
	BfSource *source;
	const BfFlatOptions *options;
	BfFileStream *stream;
	BfRecoder *recoder; /* NULL if the file is in UTF-8 */
	BfBuffer *window;
	BfBuffer *raw; /* bytes of another encoding that are not converted yet */
	/* Text after `end` that skip_last_lines may skip; NULL if no lines are skipped. */
	BfBuffer *held;
} BfiTextInput;

/* Finds line numbers for errors by reading the file a second time, forward only. Starts zeroed. */
typedef struct BfiLineCounter
{
	BfiTextInput in;
	int64_t line;
	uint8_t before; /* the byte before in.pos */
} BfiLineCounter;

/* Opens a file's text, and reads its beginning into the input buffer. */
extern BfStatus bfi_input_open(BfArena *a, BfSource *source, const BfFlatOptions *options,
							   BfiTextInput *in, BfError *err) BF_MUST_CHECK;
/*
 * Opens a byte range of a file, with an empty input buffer. The file's offsets must equal those of
 * its decoded text.
 */
extern BfStatus bfi_input_open_range(BfArena *a, const BfiTextInput *whole, BfStoreRange range,
									 BfiTextInput *in, BfError *err) BF_MUST_CHECK;
extern bool bfi_input_can_seek(const BfiTextInput *in);
/* Makes the text end before the lines that option skip_last_lines skips. */
extern BfStatus bfi_input_hide_last_lines(BfArena *a, BfiTextInput *in, BfError *err) BF_MUST_CHECK;
/*
 * Refills the input buffer. Drops the text before `pos`, and reads about as much as is left, or
 * `bytes` if that is more. Pointers into the buffer become invalid.
 */
extern BfStatus bfi_input_more(BfiTextInput *in, size_t bytes, BfError *err) BF_MUST_CHECK;
/*
 * Adds the file name and the line number of `at` to *err, and returns its code. Only BF_ERR_LIMIT
 * and BF_ERR_CORRUPT get a line number, and the latter becomes BF_ERR_VALUE.
 */
extern BfStatus
bfi_input_blame(const BfiTextInput *in, const uint8_t *at, BfError *err) BF_MUST_CHECK;
/* Adds the file and the line at a text offset to an error, like bfi_input_blame(). */
extern BfStatus
bfi_input_blame_offset(const BfiTextInput *in, int64_t offset, BfError *err) BF_MUST_CHECK;
/* Adds the file and line to an error, reusing one line counter for many errors. Offsets must
 * ascend. */
extern BfStatus bfi_input_blame_next(BfArena *a, const BfiTextInput *in, BfiLineCounter *counter,
									 int64_t offset, BfError *err) BF_MUST_CHECK;
/* Returns a new error with this text and hint, and with the file and line of `at`. */
extern BfStatus bfi_input_fail(const BfiTextInput *in, const uint8_t *at, const char *text,
							   const char *hint, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_input_too_long(const BfiTextInput *in, const uint8_t *at, BfError *err) BF_MUST_CHECK;
/*
 * Checks that a part of the buffered text is UTF-8 without zero bytes, and returns NULL if so.
 * Otherwise it sets *err and returns the bad byte's address, for bfi_input_blame().
 */
extern const uint8_t *bfi_input_bad_text(const BfiTextInput *in, BfView text, BfError *err);

static inline size_t
bfi_input_left(const BfiTextInput *in)
{
	return (size_t) (in->end - in->pos);
}

static inline int64_t
bfi_input_offset(const BfiTextInput *in, const uint8_t *at)
{
	return in->end_offset - (in->end - at);
}

/* Returns the next line end from p on, or the end of the buffered text if there is none. */
static inline const uint8_t *
bfi_line_end(const uint8_t *p)
{
	while (*p != '\n' && *p != '\r')
		p++;
	return p;
}

/*
 * True if more text can be buffered without consuming any: the input has not ended, and the buffer
 * is within its size limit.
 */
static inline bool
bfi_input_can_grow(const BfiTextInput *in)
{
	return !in->at_end && bfi_input_left(in) <= 2 * (size_t) in->options->record_bytes_max;
}

/* The result of a search for the beginning of a record. */
typedef enum BfiCut
{
	BFI_CUT_FOUND,
	BFI_CUT_NEEDS_MORE,
	BFI_CUT_NONE
} BfiCut;

/* ---- lists in option values (list.c) ---- */

/* Returns the next item of a comma-separated list, trimmed. *rest becomes NULL after the last. */
extern BfView bfi_list_next(const char **rest);
/* Adds an item to a comma-separated list, unless it is there already. Returns false if there is no
 * room, or if the text cannot be an item. */
extern bool bfi_list_add(char list[BF_FLAT_LIST_BYTES], BfView item);

/* ---- splitting CSV into records and cells (split.c) ---- */

typedef struct BfiLayout BfiLayout;

typedef struct BfiDialect
{
	uint8_t delimiter;
	uint8_t quote;
	uint8_t escape;
	bool padded; /* a blank follows each delimiter */
	uint8_t comment;
	bool strict; /* a quote may stand only at both ends of a cell */
} BfiDialect;

typedef struct BfiCell
{
	const uint8_t *ptr; /* the cell's text, without the quotes */
	uint32_t len;
	bool quoted;
	bool escaped;
	/*
	 * The BfKind of a sampled text cell under the options date_format and number_symbols; 0 if they
	 * were not applied.
	 */
	uint8_t told_kind;
} BfiCell;

typedef struct BfiRecord
{
	const uint8_t *start;
	const uint8_t *end; /* the record's line end, or where splitting has stopped */
	int32_t n;			/* number of cells; the first BFI_CELLS_MAX are stored */
	BfiCell *cells;
} BfiRecord;

typedef enum BfiSplit
{
	BFI_SPLIT_DONE,
	BFI_SPLIT_NEEDS_MORE,
	BFI_SPLIT_UNCLOSED, /* the file ends inside quotes */
	BFI_SPLIT_STRAY		/* text follows a closing quote, or precedes a strict opening one */
} BfiSplit;

/* Splits the record at r->start into r->cells. r->start must be before in->end. */
extern BfiSplit bfi_csv_split(const BfiDialect *d, const BfiTextInput *in, BfiRecord *r);
/* Whether a misplaced quote has joined several rows into a record of the wrong width. It has if all
 * the record's lines have the table's width, and has not if at most half of them do. */
typedef enum BfiJoined
{
	BFI_JOINS_NOTHING,
	BFI_JOINS_ROWS,
	BFI_JOINS_EITHER
} BfiJoined;

extern BfiJoined bfi_csv_joined(const BfiLayout *l, const BfiRecord *r);
/*
 * Recovers from a malformed or overlong CSV record by ending it at its first line end. Returns
 * BFI_CUT_NONE if even that line is too long, and BFI_CUT_NEEDS_MORE if it is not completely
 * buffered.
 */
extern BfiCut bfi_csv_recover(const BfiTextInput *in, BfiRecord *r);
/*
 * Finds a position in the buffered text at which a CSV record begins, whether or not the text
 * starts inside quotes. `cells` is scratch space.
 */
extern BfiCut
bfi_csv_cut(const BfiLayout *l, const BfiTextInput *in, BfiCell *cells, const uint8_t **out);
/* Returns a cell's unescaped text, which is allocated in `a` if the cell had escapes. */
extern BfStatus bfi_cell_text(BfArena *a, const BfiDialect *d, const BfiCell *c, BfView *out,
							  BfError *err) BF_MUST_CHECK;
/* Returns a cell's text without blanks and no-break spaces at both ends. */
extern BfView bfi_cell_trimmed(const BfiCell *c);
/* True if the record has only blanks and delimiters. */
extern bool bfi_record_is_empty(const BfiRecord *r);

/* True if the cell stands for NULL. As in COPY, a quoted NULL string is a value in a text column.
 * The caller says by `is_text` which types count as text. */
static inline bool
bfi_cell_is_null(const BfFlatOptions *o, const BfiCell *c, bool is_text)
{
	if (o->null_words != NULL && !(is_text && c->quoted) &&
		bf_flat_list_has(o->null_words, bfi_cell_trimmed(c)))
		return true;
	if (c->len > 0 && c->ptr[0] > ' ' && c->ptr[0] < 0x80 && c->ptr[0] != (uint8_t) o->null[0])
		return false;
	if (!(is_text && c->quoted) && c->len == strlen(o->null) &&
		memcmp(c->ptr, o->null, c->len) == 0)
		return true;
	return !is_text && bfi_cell_trimmed(c).len == 0;
}

static inline const uint8_t *
bfi_skip_line_ends(const uint8_t *p, const uint8_t *end)
{
	while (p < end && (*p == '\n' || *p == '\r'))
		p++;
	return p;
}

/* ---- numbers, dates and names as people write them (spelling.c) ---- */

/* Rewrites a number that has this decimal separator, and perhaps thousands separators, with a
 * decimal point and no grouping. Returns false if the text is no such number. */
extern bool bfi_number_respell(BfView text, uint8_t separator, char out[BFI_SCALAR_BYTES]);
/* Returns the only decimal separator with which the text is a number; else 0. */
extern uint8_t bfi_number_separator(BfView text);
/* True if storing the text as a number would lose information, such as a postal code's leading
 * zero. */
extern bool bfi_number_is_code(BfView text);
/* Returns the only order of day and month with which the text is a date; else
 * BF_DATES_UNORDERED. */
extern BfDateOrder bfi_date_order(BfView text);
/* Returns the BfFlatReading bits of a date, or else of a number. */
extern uint32_t bfi_readings_of(BfView text, bool is_date);
/* Is the text one date with the day first, and another with the month first? */
extern bool bfi_date_is_ambiguous(BfView text);
/* True if the text is a timestamp with a time other than midnight. */
extern bool bfi_has_time_of_day(BfView text, BfiTimeRules rules);
/* Returns the number between the signs and symbols of an amount; empty if it has no digit. */
extern BfView bfi_money_number(BfView text);

/* A date of three numbers that does not begin with the year. */
typedef struct BfiDateParts
{
	BfView all;
	BfView numbers[3];
} BfiDateParts;

/*
 * Advances *d to the next date that does not begin with the year, in the text of an array or range.
 * *d starts zeroed. Returns false if there is no further date.
 */
extern bool bfi_date_next(BfView text, BfiDateParts *d);
/* True if the text begins with three numbers and the first is not a year, so that the order of day
 * and month matters. */
extern bool bfi_date_needs_order(BfView text);
/* Returns the type that a text suggests, one of the types listed at BfFlatGuess.schema. */
extern BfKind bfi_text_kind(BfView text);
/* True for a number that bfi_text_kind() calls a string, such as 007, 1e5 or Infinity. */
extern bool bfi_may_be_number(BfView text);
/*
 * True if a date or time column could read the text. With `of_day`, for a column that has a time of
 * day, epoch numbers count too.
 */
extern bool bfi_may_be_time(BfView text, bool of_day);
/* Is the text NA or another usual word for a missing value? */
extern bool bfi_is_null_word(BfView text);
/* True if the text has digits and no letters, as codes and amounts of money do. */
extern bool bfi_is_figure(BfView text);
/* Do two codes or amounts (see bfi_is_figure) differ only in their numbers and signs? */
extern bool bfi_figures_are_alike(BfView a, BfView b);
/*
 * Hashes a column name, ignoring case, blanks, underscores, hyphens, points, double quotes and
 * backslashes.
 */
extern int64_t bfi_name_hash(BfView name);

/* ---- currencies, percent signs and brackets around numbers (symbols.c) ---- */

/* Strips the listed symbols from a number, and returns the result in `room`. Any other text is
 * returned unchanged. */
extern BfView bfi_number_unwrap(const char *symbols, BfView text, char room[BFI_SCALAR_BYTES]);
/* True if the text is a number with a currency, a percent sign or brackets. These symbols are then
 * added to the list. */
extern bool bfi_number_find_symbols(BfView text, char list[BF_FLAT_LIST_BYTES]);

/* ---- the option date_format (date_format.c) ---- */

/* Rewrites a date that matches the format in ISO order, in `room`. The result's `ptr` is NULL if it
 * does not match. */
extern BfView bfi_date_reformat(const char *format, BfView text, char room[BFI_SCALAR_BYTES]);

/* ---- why an inferred column is text (obstacles.c) ---- */

/* Records a value that made a column text. Returns true if no option or declared type would read it
 * as anything else. */
extern bool bfi_obstacles_note(BfFlatObstacles *o, const BfFlatOptions *options, BfView text);

/* ---- lines.c: telling a header line from data ---- */

typedef struct BfiSample
{
	const BfFlatOptions *options;
	BfiRecord *records; /* the sampled non-empty records; a malformed record has no cells */
	int32_t n;
	int32_t empty_width; /* cell count of the widest empty record above the sample */
	bool has_all;		 /* the sample has all of the file's records */
} BfiSample;

typedef enum BfiReading
{
	BFI_READS_AS_DATA,
	BFI_READS_AS_EITHER,
	BFI_READS_AS_HEADER
} BfiReading;

extern bool bfi_cell_is_blank(const BfiCell *c);
/* Returns the type that a cell's text suggests, or its `told_kind` if the options have set that. */
extern BfKind bfi_cell_kind(const BfiCell *c);
/* Sets `told_kind` of the text cells that the options date_format and number_symbols turn into
 * dates or numbers. */
extern void bfi_line_tell_kinds(const BfFlatOptions *o, BfiRecord *r);
/* True if the cell is a number, a time, a boolean or a UUID. */
extern bool bfi_cell_is_typed(const BfiCell *c);
/* True if the cell is plain text: not blank, and no number, time, boolean or UUID. */
extern bool bfi_cell_is_word(const BfiCell *c);
/* Returns the year from 1900 to 2100 that the cell holds, or 0. */
extern int64_t bfi_cell_year(const BfiCell *c);
/* True if the record has too many non-blank cells to be a title line. */
extern bool bfi_line_fills(const BfiRecord *r, int32_t width);
extern bool bfi_line_has_values(const BfiSample *s, int32_t at);
extern bool bfi_line_has_word_above_values(const BfiSample *s, int32_t at);
/*
 * Classifies a sampled record as header or data by its numbers, dates and codes, ignoring its
 * words.
 */
extern BfiReading bfi_line_reading_of_values(const BfiSample *s, int32_t at);
/* Classifies a sampled record as header or data. */
extern BfiReading bfi_line_reading(const BfiSample *s, int32_t at);
/* True if a sampled record that reads as a header resembles the rows below it too. */
extern bool bfi_line_is_like_rows(const BfiSample *s, int32_t at);
/* True for 0,1,2 and so on, which is the header of columns without names in pandas. */
extern bool bfi_line_counts_columns(const BfiRecord *r);

/* ---- title lines above a header (titles.c) ---- */

/* The kinds of lines that can precede a header with the table's column names. */
typedef enum BfiAbove
{
	BFI_ABOVE_TITLES,
	BFI_ABOVE_ROWS,		   /* the header has moved below rows, as in a sorted file */
	BFI_ABOVE_EITHER,	   /* a line can be a title or a row */
	BFI_ABOVE_OTHER_HEADER /* another header, with rows of its own */
} BfiAbove;

/* Classifies the lines above the header. Sets *line to the first record that is no title. */
extern BfiAbove
bfi_lines_above(const BfiSample *s, const BfFlatTable *table, int32_t header, int32_t *line);
/*
 * Returns the first title line above the header that could be read as a row, or -1. A line with one
 * non-blank cell counts only if some row of data also has just one.
 */
extern int32_t bfi_title_that_fits(const BfiSample *s, const BfFlatTable *table, int32_t header);

/* ---- skipping lines at the top of a CSV file (top.c) ---- */

/* Describes the lines that were skipped at the top of a CSV file. */
typedef struct BfiTop
{
	uint8_t delimiter; /* delimiter of Excel's line "sep=;"; 0: there is none */
	int32_t n_lines;   /* number of lines skipped */
	/* Offset of a skipped line that has the table's column names; otherwise -1. */
	int64_t header_offset;
	bool header_is_comment;
	/* The header is the last skipped line, and has the names in the table's order. */
	bool header_can_go;
} BfiTop;

/* Skips Excel's "sep=" line and the lines of option skip_lines, and notes a header among them.
 * `names` maps the hashes of the table's column names to their positions. `n_needed` of the columns
 * must be in the file. */
extern BfStatus bfi_top_skip(BfiTextInput *in, const BfMap *names, int32_t n_needed, BfiTop *out,
							 BfError *err) BF_MUST_CHECK;
/* Counts the line ends from p to `end`. CRLF counts once. */
extern int32_t bfi_count_line_ends(const uint8_t *p, const uint8_t *end);

/* ---- detecting a CSV file's delimiter and header (layout.c) ---- */

struct BfiLayout
{
	BfiDialect dialect;
	BfView header; /* a copy of the header line; ptr is NULL without a header */
	/* Copies of the header's further lines, if they are not data. */
	BfView below_header[BFI_BELOW_HEADER_MAX];
	bool header_is_like_data; /* the header looks like data, so a record that equals it is a row */
	/*
	 * The sum of the hashes of the header's names, and the set of their initials. They detect a
	 * repeated header with its names in another order.
	 */
	uint64_t header_sum;
	bool header_initials[128];
	/* Number of title lines, including empty lines; 0 if no record is a title. */
	int32_t n_title_lines;
	bool is_usual;	 /* the file's delimiter and header match the table's recorded layout */
	int32_t n_cells; /* number of cells of each record; 0: the file is empty */
	bool by_position;
	bool has_comma;		/* the file uses a decimal comma */
	bool doubts_point;	/* the file may come from a locale where points group thousands */
	const char **names; /* column name of each cell; "" for none */
	/*
	 * The first records of data. They point into the input buffer, and are valid until it is
	 * refilled.
	 */
	BfiRecord *sample;
	int32_t n_sample;
	bool has_all_records; /* the sample covers the whole file */
};

static inline bool
bfi_layout_fits(const BfiLayout *l, const BfFlatOptions *o, const BfiRecord *r)
{
	return r->n == l->n_cells || (r->n < l->n_cells && o->allows_missing);
}

/* Detects a CSV file's dialect, titles and header. Leaves the input at the first record of data. */
extern BfStatus bfi_layout_find(BfArena *a, BfiTextInput *in, const BfFlatTable *table,
								BfiLayout *out, BfError *err) BF_MUST_CHECK;

/* True if the record has the header's names, in any order and spelling. */
extern bool bfi_layout_is_like_header(const BfiLayout *l, const BfiRecord *r);

/* ---- converting cells and JSON members to column values (column.c) ---- */

typedef enum BfiShortcut
{
	BFI_AS_OTHER,
	BFI_AS_TEXT,
	BFI_AS_NUMBER,
	BFI_AS_TIME,
	BFI_AS_BYTES
} BfiShortcut;

/* The state for reading one table column from one CSV or JSON file. */
typedef struct BfiFlatColumn
{
	BfiMemberColumn put; /* the output column; without a vector, the column is not read */
	BfValueMember member;
	bool in_file;
	int32_t cell; /* index of the column's cell in a CSV record; -1 for none */
	/* State for JSON files. */
	const BfJsonNode *node; /* the column's value in the current record; NULL: none */
	int64_t name_hash;
	bool has_rival; /* a column with a different name has the same name_hash */
	const BfFlatLiteral *literal;
	BfiShortcut shortcut;
	uint8_t separator;	  /* decimal separator; 0 if unknown */
	BfFlatSpelling given; /* by an option of the column or of the table */
	BfFlatSpelling usual; /* as given, or else as inferred for the column or for the table */
	uint32_t readings;	  /* of the first values, as far as they were needed */
	bool has_plain_date;  /* one of those dates begins with its year */
	bool doubts_point;	  /* 1.234 is ambiguous while `separator` is unknown */
	/* `separator` comes from the table's recorded layout, not from the column's values. */
	bool has_usual_separator;
	BfFlatPoint point;
	bool is_inferred;
	bool is_inferred_number;
	bool may_have_total;
	const BfFlatOptions *options;
	/* Sum of an inferred column over the sample without its last record, to detect a row of
	 * totals. */
	double sum;
	int32_t n_terms; /* number of nonzero values in `sum` */
} BfiFlatColumn;

/* Conversion state that all columns of a file share. */
typedef struct BfiFlatValues
{
	/*
	 * The current error concerns an ambiguous value, so it ends the scan whatever bad_records says.
	 */
	bool is_ambiguous;
	BfiSource source;
	BfiZones zones;
} BfiFlatValues;

extern BfStatus bfi_flat_values_init(BfArena *a, const BfFlatOptions *options, BfiFlatValues *v,
									 BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_flat_column_init(BfArena *a, const BfFlatOptions *options, const BfFlatColumn *of_table,
					 BfiFlatValues *v, BfiFlatColumn *c, BfError *err) BF_MUST_CHECK;
/*
 * Infers the column's decimal separator and date order from the sampled records, unless options set
 * them.
 */
extern BfStatus
bfi_flat_column_learn(BfiFlatColumn *c, const BfiLayout *layout, BfError *err) BF_MUST_CHECK;
extern BfFlatPoint bfi_flat_column_point(const BfiFlatColumn *c, const BfiLayout *layout);
/* Returns a JSON node's text. A string is unquoted and unescaped, and valid until the next record
 * is read. Other values are as in the file. */
extern BfView bfi_member_text(const BfiSource *s, const BfJsonNode *n);
/* Converts the JSON value c->node, and stores it in a row of the column's vector. */
extern BfStatus bfi_flat_put_member(BfiFlatColumn *c, int32_t row, BfError *err) BF_MUST_CHECK;
/* Converts a non-NULL cell, and stores it in a row of the column's vector. The row is marked as
 * valid already. */
extern BfStatus
bfi_flat_put_text(BfiFlatColumn *c, BfView text, int32_t row, BfError *err) BF_MUST_CHECK;

/* ---- the spelling of a column that a file does not show (follow.c) ---- */

/* Gives a column whose decimal separator or date order is still unknown the one that was recorded
 * at the table's creation. */
extern void bfi_follow_usual(BfFlatFile *f);

/* ---- array, range and composite literals (literal.c) ---- */

/* A callback that may rewrite *text, which holds an amount of money or dates. */
typedef BfStatus (*BfiVisitor)(BfiFlatColumn *c, BfFlatContent content, BfView *text, BfError *err);

/*
 * Calls `visit` for the amounts of money and the dates in an array, range or composite literal of
 * this shape, and reassembles the literal in the batch's arena.
 */
extern BfStatus bfi_literal_visit(BfiFlatColumn *c, const BfFlatLiteral *shape, BfiVisitor visit,
								  BfView *text, BfError *err) BF_MUST_CHECK;

/* ---- detecting a final row of totals (totals.c) ---- */

typedef struct BfiTotals
{
	int64_t summed_offset; /* offset of the record before which the columns' sums end */
	bool has_blank_firsts; /* one of the summed records begins with a blank cell */
	bool repeats_label;	   /* the record at summed_offset begins like one of the summed ones */
	int64_t offset;		   /* offset of the latest record, if that looks like totals; else -1 */
} BfiTotals;

/* Sums the sample's numeric columns, to detect a row of totals later. Call it while the sample is
 * valid, after bfi_flat_column_learn(). */
extern void bfi_totals_learn(BfFlatFile *f);
/*
 * True if the record would count as a row of totals, were it the file's last. Always false for a
 * table without inferred columns.
 */
extern bool bfi_totals_match(const BfFlatFile *f, const BfiRecord *r);

/* ---- the option bad_records (bad_records.c) ---- */

typedef struct BfiBadRecords
{
	/* Offset of the record that the current error is about; -1: the error ends the scan. */
	int64_t offset;
	int32_t n_lines;   /* of that record */
	BfVector *reasons; /* output vector of error messages; NULL if the query does not read it */
	BfiLineCounter lines;
} BfiBadRecords;

/* Reports an error at `at` in the record that begins at `start`. It becomes a bad record if the
 * options allow that, and otherwise gets its file and line. The input must be past the record. */
extern BfStatus bfi_record_blame(BfFlatFile *f, const uint8_t *start, const uint8_t *at,
								 BfError *err) BF_MUST_CHECK;
/* True if the last failure was only a bad record, so that reading can continue. Clears that
 * state. */
extern bool bfi_record_was_bad(BfFlatFile *f);
/* Shows the row to the file's judge, which must exist. Its record begins at `start`. */
extern BfStatus
bfi_record_judge(BfFlatFile *f, const uint8_t *start, int32_t row, BfError *err) BF_MUST_CHECK;
/* Handles a failed record as option bad_records says: skips it, or makes row *n_rows NULL and
 * increments *n_rows. Any other error is returned. */
extern BfStatus bfi_put_bad_record(BfFlatFile *f, int32_t *n_rows, BfError *err) BF_MUST_CHECK;

/* ---- lines that give no row (left_out.c) ---- */

/* Counts lines that begin at a text offset. `why` is the error of a bad record, and else NULL. */
extern void bfi_leave_out(const BfFlatFile *f, BfLeftOutKind kind, int64_t offset, int64_t n_lines,
						  const BfError *why);

/* ---- arrays of rows inside JSON documents (envelope.c) ---- */

/* The state of the search for the arrays of rows inside enclosing JSON documents. */
typedef struct BfiEnvelope
{
	BfiPath path;	   /* path to the arrays; has no steps if no document encloses the rows */
	int64_t depth;	   /* number of open objects and arrays */
	int32_t n_on_path; /* number of open containers that lie on the path */
	/* Index of the next element, if the innermost container on the path is an array; otherwise
	 * -1. */
	int64_t index;
	bool name_matches; /* the last string was the path's next step */
	bool value_matches;
	bool in_string;
	bool is_escaped;
	bool has_array; /* the array was found in the current document */
} BfiEnvelope;

/*
 * Advances the input to the opening bracket of the next JSON array of rows. *found is false if the
 * buffered text has none.
 */
extern BfStatus bfi_envelope_seek(BfFlatFile *f, bool *found, BfError *err) BF_MUST_CHECK;

/* ---- reading CSV and JSON records as rows (csv.c, json.c) ---- */

typedef enum BfiJsonPlace
{
	BFI_JSON_OUTSIDE,
	BFI_JSON_BEFORE_ELEMENT,
	BFI_JSON_AFTER_ELEMENT
} BfiJsonPlace;

struct BfFlatFile
{
	BfArena *arena;
	BfFlatTable table;
	BfiTextInput in;
	BfiFlatValues values;
	BfiFlatColumn *columns;
	BfiFlatColumn **wanted;
	int32_t n_wanted;
	bool has_first; /* the first record of the file is still to come */
	bool has_last;	/* the input ends where the file does */
	BfiLayout layout;
	BfiRecord record;
	uint8_t before; /* the line end that the input has just passed, else 0; for a single column */
	BfValueJudge *judge; /* borrowed; may be NULL */
	BfFlatCounters counters;
	BfiTotals totals;
	/* End offset of the buffered text for which `checks_cells` was computed. */
	int64_t checked_offset;
	bool checks_cells;
	BfiBadRecords bad;
	BfiEnvelope envelope;
	bool has_json_lines; /* the rows are top-level values, not elements of an array */
	BfiJsonPlace place;
	bool has_objects; /* the head of the JSON file has one */
	/* Hashes of the JSON record's names, in their order; NULL: not needed yet. */
	int64_t *member_hashes;
};

/* Prepares a CSV file for reading: finds its layout and the cell of each column. */

extern BfStatus bfi_csv_open(BfFlatFile *f, BfError *err) BF_MUST_CHECK;
/*
 * Reads the next CSV record into f->record, and leaves out empty rows and repeated headers. *found
 * is false if the input buffer has no further complete record; it is not refilled.
 */
extern BfStatus bfi_csv_next(BfFlatFile *f, bool *found, BfError *err) BF_MUST_CHECK;
/*
 * Converts up to a batch of buffered CSV records into the vectors of the wanted columns, and sets
 * *n_rows.
 */
extern BfStatus bfi_csv_fill(BfFlatFile *f, int32_t *n_rows, BfError *err) BF_MUST_CHECK;

/* Refuses a CSV layout that is in doubt (layout_check.c). */
extern BfStatus bfi_layout_check(const BfFlatFile *f, BfError *err) BF_MUST_CHECK;

extern BfStatus bfi_json_open(BfFlatFile *f, BfError *err) BF_MUST_CHECK;
/*
 * Reads the next JSON record into f->values.source.top. *found is false if the input buffer has no
 * further complete record; it is not refilled.
 */
extern BfStatus bfi_json_next(BfFlatFile *f, bool *found, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_fill(BfFlatFile *f, int32_t *n_rows, BfError *err) BF_MUST_CHECK;
/* Sets c->node to the column's value in the current JSON record. */
extern BfStatus bfi_json_find_member(BfFlatFile *f, BfiFlatColumn *c, BfError *err) BF_MUST_CHECK;
/* Returns the BfFlatReading bits of c->node, if the column has dates. */
extern uint32_t bfi_json_readings(const BfFlatFile *f, const BfiFlatColumn *c);
/* Hashes the name of a JSON member for loose matching, like bfi_name_hash(). */
extern int64_t bfi_json_name_hash(BfView name);
/*
 * Finds a position in the buffered text at which a JSON record begins, whatever came before that
 * text.
 */
extern BfiCut bfi_json_cut(const BfiTextInput *in, const uint8_t **out);

#endif
