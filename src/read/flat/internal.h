/*
 * read/flat/internal.h: shared inside the folder.
 */
#ifndef BF_READ_FLAT_INTERNAL_H
#define BF_READ_FLAT_INTERNAL_H

#include "base/map.h"
#include "read/flat/flat.h"
#include "read/value/internal.h"
#include "io/stream.h"

/* As many as a spreadsheet has. */
#define BFI_CELLS_MAX 16384
#define BFI_BELOW_HEADER_MAX 2
#define BFI_SCRATCH_BYTES_MAX ((size_t) 256 << 20)
/* As a delimiter: each line is one cell. */
#define BFI_NO_DELIMITER '\n'

/* ---- input.c ---- */

typedef enum BfiTextEncoding
{
	BFI_UTF8,
	BFI_UTF16LE,
	BFI_UTF16BE,
	BFI_CODE_PAGE
} BfiTextEncoding;

/* A window that moves over a file's text. Eight line feeds stand behind `end`. */
typedef struct BfiTextInput
{
	const uint8_t *pos; /* the first byte that is still needed */
	const uint8_t *end;
	bool at_end; /* no text follows the window */
	int64_t end_offset;
	BfSource *source;
	const BfFlatOptions *options;
	BfFileStream *stream;
	BfiTextEncoding encoding;
	BfBuffer *window;
	BfBuffer *raw; /* bytes of another encoding that are not converted yet */
	/* While a code page's bytes are valid UTF-8 too: their characters beyond ASCII; else -1. */
	int64_t n_like_utf8;
	int32_t utf8_rest; /* continuation bytes that the last of them still needs */
	bool after_letter; /* the last byte was a letter of ASCII */
	BfBuffer
		*held; /* text behind `end` that may be the file's last lines; NULL: none are skipped */
} BfiTextInput;

/* Reads a file a second time, forward only. It begins as zeros. */
typedef struct BfiLineCounter
{
	BfiTextInput in;
	int64_t line;
	uint8_t before; /* the byte before in.pos */
} BfiLineCounter;

/* With the head of the file in the window. */
extern BfStatus bfi_input_open(BfArena *a, BfSource *source, const BfFlatOptions *options,
							   BfiTextInput *in, BfError *err) BF_MUST_CHECK;
/* With an empty window, over a range of a file whose offsets are those of its text. */
extern BfStatus bfi_input_open_range(BfArena *a, const BfiTextInput *whole, BfStoreRange range,
									 BfiTextInput *in, BfError *err) BF_MUST_CHECK;
extern bool bfi_input_can_seek(const BfiTextInput *in);
/* From now on, the text ends before the last lines that the options skip. */
extern BfStatus bfi_input_hide_last_lines(BfArena *a, BfiTextInput *in, BfError *err) BF_MUST_CHECK;
/* Drops the text before `pos`, and adds about as much as is left, or `bytes` if that is more.
 * Pointers into the window become invalid. */
extern BfStatus bfi_input_more(BfiTextInput *in, size_t bytes, BfError *err) BF_MUST_CHECK;
/* Adds the file and the line of that place in the window to a BF_ERR_CORRUPT, which becomes
 * BF_ERR_VALUE, or to a BF_ERR_LIMIT. */
extern BfStatus
bfi_input_blame(const BfiTextInput *in, const uint8_t *at, BfError *err) BF_MUST_CHECK;
/* The same for an offset in the text. */
extern BfStatus
bfi_input_blame_offset(const BfiTextInput *in, int64_t offset, BfError *err) BF_MUST_CHECK;
/* The same with a counter that serves many errors, in the order of their offsets. */
extern BfStatus bfi_input_blame_next(BfArena *a, const BfiTextInput *in, BfiLineCounter *counter,
									 int64_t offset, BfError *err) BF_MUST_CHECK;
/* As bfi_input_blame, with a new error. */
extern BfStatus bfi_input_fail(const BfiTextInput *in, const uint8_t *at, const char *text,
							   const char *hint, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_input_too_long(const BfiTextInput *in, const uint8_t *at, BfError *err) BF_MUST_CHECK;
/* NULL if this part of the window is UTF-8 without zero bytes. Else the place, for which the caller
 * blames the error. */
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

/* The window's end, if it has no line end from p on. */
static inline const uint8_t *
bfi_line_end(const uint8_t *p)
{
	while (*p != '\n' && *p != '\r')
		p++;
	return p;
}

/* May the window grow further while nothing is consumed? */
static inline bool
bfi_input_can_grow(const BfiTextInput *in)
{
	return !in->at_end && bfi_input_left(in) <= 2 * (size_t) in->options->record_bytes_max;
}

/* What a search for the beginning of a record has found. */
typedef enum BfiCut
{
	BFI_CUT_FOUND,
	BFI_CUT_NEEDS_MORE,
	BFI_CUT_NONE
} BfiCut;

/* ---- list.c ---- */

/* The first item, without blanks around it. *rest becomes NULL after the last. */
extern BfView bfi_list_next(const char **rest);
/* Unless it is there already. false: there is no room, or it cannot be an item. */
extern bool bfi_list_add(char list[BF_FLAT_LIST_BYTES], BfView item);

/* ---- split.c ---- */

typedef struct BfiLayout BfiLayout;

typedef struct BfiDialect
{
	uint8_t delimiter;
	uint8_t quote;
	uint8_t escape;
	bool padded; /* a blank follows each delimiter */
	uint8_t comment;
} BfiDialect;

typedef struct BfiCell
{
	const uint8_t *ptr; /* without the quotes */
	uint32_t len;
	bool quoted;
	bool escaped;
	uint8_t told_kind; /* a BfKind: what the options make of a word in a sample; else 0 */
} BfiCell;

typedef struct BfiRecord
{
	const uint8_t *start;
	const uint8_t *end; /* its line end, or where splitting has stopped */
	int32_t n;			/* of cells; the first BFI_CELLS_MAX are stored */
	BfiCell *cells;
} BfiRecord;

typedef enum BfiSplit
{
	BFI_SPLIT_DONE,
	BFI_SPLIT_NEEDS_MORE,
	BFI_SPLIT_UNCLOSED, /* the file ends inside quotes */
	BFI_SPLIT_STRAY		/* text follows a closing quote */
} BfiSplit;

/* The record at r->start, which is before the window's end, into r->cells. */
extern BfiSplit bfi_csv_split(const BfiDialect *d, const BfiTextInput *in, BfiRecord *r);
/* Has a misplaced quote joined rows in a record of a wrong width? It has if all the record's lines
 * have the table's width, and has not if at most half of them do. */
typedef enum BfiJoined
{
	BFI_JOINS_NOTHING,
	BFI_JOINS_ROWS,
	BFI_JOINS_EITHER
} BfiJoined;

extern BfiJoined bfi_csv_joined(const BfiLayout *l, const BfiRecord *r);
/* Ends a record that breaks the grammar, joins rows or is too long, at its first line end.
 * BFI_CUT_NONE: even that line is too long. */
extern BfiCut bfi_csv_recover(const BfiTextInput *in, BfiRecord *r);
/* A place in the window at which a record begins, whatever came before the window. `cells` is room.
 */
extern BfiCut
bfi_csv_cut(const BfiLayout *l, const BfiTextInput *in, BfiCell *cells, const uint8_t **out);
/* Without escapes; in `a` if it had any. */
extern BfStatus bfi_cell_text(BfArena *a, const BfiDialect *d, const BfiCell *c, BfView *out,
							  BfError *err) BF_MUST_CHECK;
/* Without blanks and no-break spaces at both ends. */
extern BfView bfi_cell_trimmed(const BfiCell *c);
/* Has it nothing but blanks and delimiters? */
extern bool bfi_record_is_empty(const BfiRecord *r);

/* As in COPY, quotes make a text of the NULL string. Other types are the caller's matter. */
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

/* ---- spelling.c ---- */

/* A number with that decimal separator, and perhaps with groups of thousands, as one with a point
 * and no groups. */
extern bool bfi_number_respell(BfView text, uint8_t separator, char out[BFI_SCALAR_BYTES]);
/* The only decimal separator with which the text is a number; else 0. */
extern uint8_t bfi_number_separator(BfView text);
/* Is it a number that would lose something as one, like a postal code with a leading zero? */
extern bool bfi_number_is_code(BfView text);
/* The only order of day and month with which the text is a date; else BF_DATES_UNORDERED. */
extern BfDateOrder bfi_date_order(BfView text);
/* Is it one date with the day first, and another with the month first? */
extern bool bfi_date_is_ambiguous(BfView text);
/* Is it a timestamp at another time than midnight? */
extern bool bfi_has_time_of_day(BfView text, BfiTimeRules rules);
/* The number between the signs and symbols of an amount; empty if it has no digit. */
extern BfView bfi_money_number(BfView text);

/* Three numbers of which the first is no year. */
typedef struct BfiDateParts
{
	BfView all;
	BfView numbers[3];
} BfiDateParts;

/* Moves *d, which begins as zeros, to the next one in an array or a range. */
extern bool bfi_date_next(BfView text, BfiDateParts *d);
/* The type that a text suggests, of those of BfFlatGuess. */
extern BfKind bfi_text_kind(BfView text);
/* A number that bfi_text_kind() calls a string, such as 007, 1e5 or Infinity. */
extern bool bfi_may_be_number(BfView text);
/* Could a column of dates or times read it? `of_day`: the column is no date, and takes epochs. */
extern bool bfi_may_be_time(BfView text, bool of_day);
/* Is it NA or another usual word for a missing value? */
extern bool bfi_is_null_word(BfView text);
/* Has it digits and no letters, as codes and amounts of money do? */
extern bool bfi_is_figure(BfView text);
/* Do two such texts differ only in their numbers and signs? */
extern bool bfi_figures_are_alike(BfView a, BfView b);
/* The same for names that differ only in case, blanks, underscores, hyphens and points. */
extern int64_t bfi_name_hash(BfView name);

/* ---- symbols.c ---- */

/* The number between symbols of that list, in `room`. Any other text is returned as it is. */
extern BfView bfi_number_unwrap(const char *symbols, BfView text, char room[BFI_SCALAR_BYTES]);
/* Is it a number with a currency, a percent sign or brackets? Then they are added to the list. */
extern bool bfi_number_find_symbols(BfView text, char list[BF_FLAT_LIST_BYTES]);

/* ---- date_format.c ---- */

/* The text in ISO's order, in `room`, if it matches the format; else `ptr` is NULL. */
extern BfView bfi_date_reformat(const char *format, BfView text, char room[BFI_SCALAR_BYTES]);
/* Does it begin with three numbers of which the first is no year? */
extern bool bfi_date_needs_order(BfView text);

/* ---- obstacles.c ---- */

/* Notes a value that is text. Returns whether it is a word, which nothing reads as another type. */
extern bool bfi_obstacles_note(BfFlatObstacles *o, const BfFlatOptions *options, BfView text);

/* ---- lines.c: what a line is, by its values and those below it ---- */

typedef struct BfiSample
{
	const BfFlatOptions *options;
	BfiRecord *records; /* not empty ones; one that breaks the grammar has no cells */
	int32_t n;
	int32_t empty_width; /* of the widest empty record above them */
	bool has_all;		 /* of the file's records */
} BfiSample;

typedef enum BfiReading
{
	BFI_READS_AS_DATA,
	BFI_READS_AS_EITHER,
	BFI_READS_AS_HEADER
} BfiReading;

extern bool bfi_cell_is_blank(const BfiCell *c);
/* As bfi_text_kind, with what bfi_line_tell_kinds has found. */
extern BfKind bfi_cell_kind(const BfiCell *c);
/* Marks the words that the options date_format and number_symbols make values of. */
extern void bfi_line_tell_kinds(const BfFlatOptions *o, BfiRecord *r);
/* A number, a time, a boolean or a UUID. */
extern bool bfi_cell_is_typed(const BfiCell *c);
/* Neither blank nor typed. */
extern bool bfi_cell_is_word(const BfiCell *c);
/* 0 if it is none. */
extern int64_t bfi_cell_year(const BfiCell *c);
/* Has the record too many values for a title? */
extern bool bfi_line_fills(const BfiRecord *r, int32_t width);
extern bool bfi_line_has_values(const BfiSample *s, int32_t at);
extern bool bfi_line_has_word_above_values(const BfiSample *s, int32_t at);
/* Of a record that has values, without regard to its words. */
extern BfiReading bfi_line_reading_of_values(const BfiSample *s, int32_t at);
extern BfiReading bfi_line_reading(const BfiSample *s, int32_t at);
/* Does more speak for a header than that the record has only words? */
extern bool bfi_line_is_sure_header(const BfiSample *s, int32_t at);

/* ---- titles.c ---- */

/* What stands above a header that has names of the table. */
typedef enum BfiAbove
{
	BFI_ABOVE_TITLES,
	BFI_ABOVE_ROWS,		   /* the header has moved below rows, as in a sorted file */
	BFI_ABOVE_EITHER,	   /* a line can be a title or a row */
	BFI_ABOVE_OTHER_HEADER /* with rows of its own */
} BfiAbove;

/* Sets *line to the first record that is no title. */
extern BfiAbove
bfi_lines_above(const BfiSample *s, const BfFlatTable *table, int32_t header, int32_t *line);
/* The first title that could be read as a row, or -1. A single cell counts only if a row has no
 * more. */
extern int32_t bfi_title_that_fits(const BfiSample *s, const BfFlatTable *table, int32_t header);

/* ---- top.c ---- */

/* What stands above the records of a CSV file. */
typedef struct BfiTop
{
	uint8_t delimiter;	   /* of Excel's line "sep=;"; 0: there is none */
	int32_t n_lines;	   /* that the input was moved over */
	int64_t header_offset; /* of a skipped line that has the table's names; else -1 */
	bool header_is_comment;
	bool header_can_go; /* it is the last skipped line, and has the names in the table's order */
} BfiTop;

/* `names` has the positions of the table's names by their hashes. Of those, `n_needed` must be in
 * the file. */
extern BfStatus bfi_top_skip(BfiTextInput *in, const BfMap *names, int32_t n_needed, BfiTop *out,
							 BfError *err) BF_MUST_CHECK;
/* CRLF is one. */
extern int32_t bfi_count_line_ends(const uint8_t *p, const uint8_t *end);

/* ---- layout.c ---- */

struct BfiLayout
{
	BfiDialect dialect;
	BfView header; /* a copy of its line; ptr NULL: there is none */
	BfView
		below_header[BFI_BELOW_HEADER_MAX]; /* copies of its further lines, if they are no data */
	bool header_is_like_data;				/* so a record that equals it is a row */
	/* To know it in another order: the sum of its names' hashes, and the initials that they have.
	 */
	uint64_t header_sum;
	bool header_initials[128];
	int32_t n_title_lines;	/* with empty ones; 0 if no record is a title */
	bool is_usual;			/* its delimiter and header are those of BfFlatUsual */
	bool has_fitting_title; /* that could be read as a row */
	int64_t title_offset;	/* of the first such one */
	int32_t n_cells;		/* of each record; 0: the file is empty */
	bool by_position;
	bool doubts_header;
	bool has_comma;		/* as a decimal separator */
	bool doubts_point;	/* it may be from a place where points group thousands */
	const char **names; /* by cell; "" for none */
	/* The first records of data. They point into the window, until that moves. */
	BfiRecord *sample;
	int32_t n_sample;
	bool has_all_records; /* in the sample */
};

static inline bool
bfi_layout_fits(const BfiLayout *l, const BfFlatOptions *o, const BfiRecord *r)
{
	return r->n == l->n_cells || (r->n < l->n_cells && o->allows_missing);
}

/* Leaves the input at the first record of data. */
extern BfStatus bfi_layout_find(BfArena *a, BfiTextInput *in, const BfFlatTable *table,
								BfiLayout *out, BfError *err) BF_MUST_CHECK;

/* Has the record the names of the header, in any order and spelling? */
extern bool bfi_layout_is_like_header(const BfiLayout *l, const BfiRecord *r);

/* ---- column.c ---- */

typedef enum BfiShortcut
{
	BFI_AS_OTHER,
	BFI_AS_TEXT,
	BFI_AS_NUMBER,
	BFI_AS_TIME,
	BFI_AS_BYTES
} BfiShortcut;

/* A column of the table in one file. */
typedef struct BfiFlatColumn
{
	BfiMemberColumn put; /* without a vector, it is not read */
	BfValueMember member;
	bool in_file;
	int32_t cell; /* of a CSV record; -1: none */
	/* JSON. */
	const BfJsonNode *node; /* in the current record; NULL: none */
	int64_t name_hash;
	bool has_rival; /* another column has another name with that hash */
	const BfFlatLiteral *literal;
	BfiShortcut shortcut;
	uint8_t separator;		  /* of decimals; 0: unknown */
	bool doubts_point;		  /* without a separator, 1.234 is ambiguous */
	bool has_usual_separator; /* no value of its own has decided */
	BfFlatPoint point;
	bool is_inferred;
	bool may_have_total;
	const BfFlatOptions *options;
	/* Of the sample without its last record, if the column is inferred. */
	double sum;
	int32_t n_terms; /* other than 0 */
} BfiFlatColumn;

/* What the columns of a file share. */
typedef struct BfiFlatValues
{
	BfValueSeen seen; /* first: what the source has */
	bool doubts_unit;
	bool is_ambiguous; /* the error is a question about the table, and no fault of one record */
	BfiSource source;
	BfiZones zones;
} BfiFlatValues;

extern BfStatus bfi_flat_values_init(BfArena *a, const BfFlatOptions *options, BfiFlatValues *v,
									 BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_flat_column_init(BfArena *a, const BfFlatOptions *options, const BfFlatColumn *of_table,
					 BfiFlatValues *v, BfiFlatColumn *c, BfError *err) BF_MUST_CHECK;
/* Lets the sample settle what the options leave open. */
extern BfStatus
bfi_flat_column_learn(BfiFlatColumn *c, const BfiLayout *layout, BfError *err) BF_MUST_CHECK;
/* Then lets the table's other files settle the rest, unless one of the columns contradicts them. */
extern void bfi_flat_columns_assume(BfiFlatColumn *columns, int32_t n, const BfiLayout *layout);
/* Of a string, without quotes and escapes, until the next record is read. Else as in the file. */
extern BfView bfi_member_text(const BfiSource *s, const BfJsonNode *n);
/* From c->node. */
extern BfStatus bfi_flat_put_member(BfiFlatColumn *c, int32_t row, BfError *err) BF_MUST_CHECK;
/* From a cell that is not NULL. The row is marked as valid already. */
extern BfStatus
bfi_flat_put_text(BfiFlatColumn *c, BfView text, int32_t row, BfError *err) BF_MUST_CHECK;

/* ---- literal.c ---- */

/* May replace the text of an amount of money or of dates. */
typedef BfStatus (*BfiVisitor)(BfiFlatColumn *c, BfFlatContent content, BfView *text, BfError *err);

/* Visits those in a text of that shape, and puts it together again in the arena of the batch. */
extern BfStatus bfi_literal_visit(BfiFlatColumn *c, const BfFlatLiteral *shape, BfiVisitor visit,
								  BfView *text, BfError *err) BF_MUST_CHECK;

/* ---- totals.c ---- */

typedef struct BfiTotals
{
	int64_t summed_offset; /* of the record before which the columns' sums end */
	bool has_blank_firsts; /* one of the summed records begins with a blank cell */
	bool repeats_label;	   /* that record begins like one of the summed ones */
	int64_t offset;		   /* of the latest record, if that looks like totals; else -1 */
} BfiTotals;

/* While the sample is valid, and after the columns have learned from it. */
extern void bfi_totals_learn(BfFlatFile *f);
/* Would the record be a row of totals if it were the last? Never without inferred columns. */
extern bool bfi_totals_match(const BfFlatFile *f, const BfiRecord *r);

/* ---- bad_records.c ---- */

typedef struct BfiBadRecords
{
	int64_t offset; /* of the record that the current error is about; -1: the error ends the scan */
	int64_t *count; /* may be NULL */
	BfVector *reasons; /* NULL: the query does not read them */
	BfiLineCounter lines;
} BfiBadRecords;

/* For an error at that place of the record that begins at `start`. The input is behind the record.
 */
extern BfStatus bfi_record_blame(BfFlatFile *f, const uint8_t *start, const uint8_t *at,
								 BfError *err) BF_MUST_CHECK;
/* After a failure: was it only a bad record, so that reading can go on? */
extern bool bfi_record_was_bad(BfFlatFile *f);
/* After a failure: makes row *n_rows what the options want for a bad record, and counts it if it
 * stays. Any other error is returned. */
extern BfStatus bfi_put_bad_record(BfFlatFile *f, int32_t *n_rows, BfError *err) BF_MUST_CHECK;

/* ---- envelope.c ---- */

/* A search through the JSON documents around the arrays of rows. */
typedef struct BfiEnvelope
{
	BfiPath path;	   /* without steps, there are no such documents */
	int64_t depth;	   /* of open objects and arrays */
	int32_t n_on_path; /* those of them that the path leads through */
	int64_t index;	   /* of the next element, if the innermost of these is an array; else -1 */
	bool name_matches; /* the last string was the path's next step */
	bool value_matches;
	bool in_string;
	bool is_escaped;
	bool has_array; /* in this document */
} BfiEnvelope;

/* Moves to the opening bracket of the next array. Without *found, the window has none. */
extern BfStatus bfi_envelope_seek(BfFlatFile *f, bool *found, BfError *err) BF_MUST_CHECK;

/* ---- csv.c, json.c ---- */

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
	BfiTotals totals;
	int64_t checked_offset; /* the end of the window that checks_cells is about */
	bool checks_cells;
	BfiBadRecords bad;
	BfiEnvelope envelope;
	bool has_json_lines; /* its rows are in no array */
	BfiJsonPlace place;
	int64_t *member_hashes; /* of the JSON record's names, in their order; NULL: not needed yet */
};

/* Both of the *_next functions read a record from the window, and never move the window. Without
 * *found, it has no further complete record. */

extern BfStatus bfi_csv_open(BfFlatFile *f, BfError *err) BF_MUST_CHECK;
/* Into f->record. */
extern BfStatus bfi_csv_next(BfFlatFile *f, bool *found, BfError *err) BF_MUST_CHECK;
/* Fills the vectors of the wanted columns from the window. */
extern BfStatus bfi_csv_fill(BfFlatFile *f, int32_t *n_rows, BfError *err) BF_MUST_CHECK;

extern BfStatus bfi_json_open(BfFlatFile *f, BfError *err) BF_MUST_CHECK;
/* Into f->values.source.top. */
extern BfStatus bfi_json_next(BfFlatFile *f, bool *found, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_json_fill(BfFlatFile *f, int32_t *n_rows, BfError *err) BF_MUST_CHECK;
/* Sets c->node, in the current record. */
extern BfStatus bfi_json_find_member(BfFlatFile *f, BfiFlatColumn *c, BfError *err) BF_MUST_CHECK;
/* bfi_name_hash() for members. */
extern int64_t bfi_json_name_hash(BfView name);
/* As bfi_csv_cut. */
extern BfiCut bfi_json_cut(const BfiTextInput *in, const uint8_t **out);

#endif
