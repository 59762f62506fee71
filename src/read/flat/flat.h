/*
 * read/flat/flat.h: CSV and JSON files as column batches; README.md has the rules.
 *
 *   source -> decompressed -> UTF-8 -> records -> cells or JSON nodes -> vectors of declared types
 *             io/stream.h     input.c  split.c, json.c                   column.c
 *
 * Opening reads the head of a file, and finds its delimiter, its header and the table's columns in
 * it. A malformed file gives BF_ERR_VALUE, with a line number in the message and a hint.
 */
#ifndef BF_READ_FLAT_FLAT_H
#define BF_READ_FLAT_FLAT_H

#include "base/notices.h"
#include "read/reader.h"
#include "read/value/decode.h"
#include "io/source.h"

/* Maximum size of a CSV or JSON record, in UTF-8 and without its line end. */
#define BF_FLAT_RECORD_BYTES_MAX ((uint32_t) 4 << 20)
/* Files are divided into splits at multiples of this size. Finding the record boundary there can
 * take a read of the longest record. */
#define BF_FLAT_CHUNK_BYTES ((int64_t) 16 << 20)

/* Options that say which lines of a CSV file are skipped. */
typedef struct BfFlatLines
{
	bool has_first; /* skip_lines is set; otherwise title lines are detected */
	int32_t first;
	bool has_last; /* skip_last_lines is set; if it is 0, a row of totals is read as data */
	/* Number of final lines to skip, not counting comments and lines of only blanks and
	 * delimiters. */
	int32_t last;
	int32_t below_header;
	uint8_t comment; /* character that begins a comment line; 0 for none */
} BfFlatLines;

/* How a column's numbers and dates are written. A member is 0 if that is not known. */
typedef struct BfFlatSpelling
{
	uint8_t decimal_separator;
	BfDateOrder date_order;
} BfFlatSpelling;

/* In the option inferred_options, this word says that the columns have inferred options too. */
#define BF_INFERRED_COLUMNS "columns"

/* The CSV layout that a table's files shared at its creation. A member is 0 if they disagreed. It
 * resolves ambiguities in a file that agrees with it, and is ignored for other files. */
typedef struct BfFlatUsual
{
	/* True if the layout was recorded; false for a table of release 0.4, and for one that was
	 * made before its files. */
	bool is_known;
	uint8_t delimiter;
	BfFlatHeader header;
	int32_t n_title_lines;
	BfFlatSpelling spelling; /* on which the columns agreed; see follow.c */
	bool knows_columns; /* the columns have their own spellings; false in a table of release 0.5 */
} BfFlatUsual;

typedef struct BfFlatOptions
{
	bool json;
	BfFlatHeader header;
	BfFlatLines lines;
	BfFlatUsual usual;
	/* The unparsed values of the four options of these names; NULL if not set. */
	const char *null_words;
	const char *number_symbols;
	const char *date_format;
	const char *array_path;
	BfBadRecords bad_records;
	uint8_t delimiter; /* field delimiter; 0 to detect it in each file */
	uint8_t quote;	   /* quote character; 0 disables quoting */
	bool has_quote;	   /* an option has set it */
	uint8_t escape;
	const char *null;
	uint8_t decimal_separator; /* '.' or ','; 0 to detect it in each file */
	BfDateOrder date_order;
	const char *encoding; /* of files without a byte order mark, for iconv; NULL for UTF-8 */
	bool checks_text;	  /* invalid UTF-8 is an error; otherwise it is passed on */
	bool replaces_text;	  /* invalid UTF-8 that is passed on will become U+FFFD */
	bool allows_missing;  /* records may lack columns */
	bool allows_narrow;	  /* a whole file may lack columns */
	bool needs_names; /* a header without the columns' names is an error, even with option header */
	bool keeps_empty_rows; /* a line whose fields are all empty is a row */
	const char *zone_dir;  /* directory of time zone files, as in BfValueSpec */
	uint32_t record_bytes_max;
	int64_t chunk_bytes;
} BfFlatOptions;

/* The kind of value that a STRING field holds, for types that the caller parses further. */
typedef enum BfFlatContent
{
	BF_FLAT_AS_TYPED, /* the field's own type describes the value */
	BF_FLAT_TEXT,	  /* text: blanks are significant, and it can be empty */
	BF_FLAT_OR_EMPTY, /* a type other than text that may have an empty value */
	/* Money: the number is rewritten with a decimal point and without thousands separators; JSON
	 * must have the point. */
	BF_FLAT_MONEY,
	BF_FLAT_DATES, /* a date, or arrays or ranges of dates; rewritten with the year first */
	BF_FLAT_ARRAY, /* an array; parts[0] describes every element */
	BF_FLAT_RECORD /* a composite value or a range, with a part for each field */
} BfFlatContent;

typedef struct BfFlatLiteral
{
	BfFlatContent content;
	int32_t n_parts;
	const struct BfFlatLiteral *parts;
} BfFlatLiteral;

/* A column of a foreign table over CSV or JSON files. */
typedef struct BfFlatColumn
{
	BfField field; /* name and type, as in decode.h; not nested for CSV */
	int32_t occurrence;
	BfValueMember member; /* how the value is found; without a path, by the field's name */
	bool in_path; /* a key=value directory gives its value, so the file may lack the column */
	BfFlatLiteral literal;
	int32_t number;		  /* the caller's own number for the column */
	BfFlatSpelling given; /* the column's options that a user has set; they hold for all files */
	BfFlatSpelling usual; /* the column's inferred options; BfFlatUsual says when they hold */
	bool is_inferred;	  /* the column's type was inferred, not declared by a user */
	bool was_inferred;	  /* a numeric type was inferred, even if a user has changed it since */
	bool is_reason;		  /* the column shows why a record is bad, and is in no file */
} BfFlatColumn;

typedef struct BfFlatTable
{
	const BfFlatOptions *options;
	/* All of the table's columns, so that no query changes how a file is understood. */
	const BfFlatColumn *columns;
	int32_t n_columns;
} BfFlatTable;

/* One split of a file: number `piece` of `pieces`. All splits must give the same file size. If the
 * file cannot be divided, its first split has all rows. */
typedef struct BfFlatPiece
{
	int32_t piece;
	int32_t pieces;
	int64_t file_bytes;
} BfFlatPiece;

typedef struct BfFlatFile BfFlatFile;

/* Opens a CSV or JSON file and detects its layout. The source and the table's options and columns
 * are borrowed. */
extern BfStatus bf_flat_open(BfArena *a, BfSource *source, BfFlatTable table, BfFlatFile **out,
							 BfError *err) BF_MUST_CHECK;
/*
 * True if the CSV header, or one of the first JSON records, has the column. Always true for the
 * column that shows why a record is bad.
 */
extern bool bf_flat_has(const BfFlatFile *f, int32_t column);
/* True if the column is a CSV field that is found by its position, and not by its name. */
extern bool bf_flat_is_by_position(const BfFlatFile *f, int32_t column);
/* False for an empty file, which lacks no column. */
extern bool bf_flat_needs_columns(const BfFlatFile *f);

/* Whether reading a column relies on the guess that the point in 1.234 is a decimal point. */
typedef enum BfFlatPoint
{
	BF_POINT_SETTLED,
	BF_POINT_UNSEEN, /* the first records have no value like 1.234, but later ones may */
	BF_POINT_GUESSED
} BfFlatPoint;

extern BfFlatPoint bf_flat_point(const BfFlatFile *f, int32_t column);
/* True if the file's first records have a number with a decimal comma. */
extern bool bf_flat_has_comma(const BfFlatFile *f);
/* Makes ambiguous numbers like 1.234 an error, in columns whose own values do not show the decimal
 * separator. */
extern void bf_flat_doubt_point(BfFlatFile *f);

/*
 * Creates the reader of one split; call it only once for an open file. `columns` has the table's
 * column for each field of the projection's schema, or -1 for a field that has its initial default
 * in all rows. The projection and `columns` are borrowed.
 */
extern BfStatus
bf_flat_reader(BfFlatFile *f, const BfProjection *projection, const int32_t *columns,
			   BfFlatPiece piece, BfReader **out, BfError *err) BF_MUST_CHECK;

/* The reasons why a line that can be a row gives none, with the more serious one first. */
typedef enum BfLeftOutKind
{
	BF_LEFT_BAD,
	BF_LEFT_EMPTY,
	BF_LEFT_KINDS
} BfLeftOutKind;

/* The lines that readers have left out. The struct starts zeroed, and has no pointer, so that
 * processes can share it. */
typedef struct BfLeftOut
{
	int64_t n_lines[BF_LEFT_KINDS];
	/* The first line of the most serious kind. */
	struct
	{
		int64_t file; /* BfFlatCounters.file */
		int64_t offset;
		char column[BF_ERROR_COLUMN_MAX];
		char text[BF_ERROR_TEXT_MAX];
	} first;
} BfLeftOut;

/* What a file's reader adds to. The pointers are borrowed, and may be NULL. */
typedef struct BfFlatCounters
{
	int64_t *n_bad_records;
	BfLeftOut *left_out;
	int64_t file; /* the file's position among the table's files */
} BfFlatCounters;

/* Sets the counters of a file. Call it before bf_flat_reader(). */
extern void bf_flat_count_in(BfFlatFile *f, BfFlatCounters counters);
/* Has the values that judge->wants, by the table's columns, checked while their record can still be
 * a bad one. The judge is borrowed, and may be NULL. */
extern void bf_flat_judge_by(BfFlatFile *f, BfValueJudge *judge);
extern void bf_left_out_add(BfLeftOut *to, const BfLeftOut *from);
extern int64_t bf_left_out_count(const BfLeftOut *l);
/* Adds the notice about at least one line that was left out. `file` is the one of l->first, and is
 * read again up to that line. */
extern void bf_left_out_tell(const BfLeftOut *l, BfFileRef file, const BfFlatOptions *options,
							 const char *table, BfNotices *out);

#define BF_FLAT_VALUE_BYTES 68
#define BF_FLAT_LIST_BYTES 48

/* The reasons why a column was inferred as text and not as numbers or dates. */
typedef struct BfFlatObstacles
{
	int64_t n_values; /* count of numbers and dates, also in spellings that need an option */
	int64_t n_words;
	/* The different words, unless `has_codes`: there are many, or one has several digits. */
	char words[BF_FLAT_LIST_BYTES];
	bool has_codes;
	/*
	 * A value that made the column text, formatted for a message after a blank; or "". The first
	 * value that no option would help with is preferred.
	 */
	char first[BF_FLAT_VALUE_BYTES];
	/* The option values with which the column could be read as numbers or dates. */
	char null_words[BF_FLAT_LIST_BYTES];
	char number_symbols[BF_FLAT_LIST_BYTES];
	uint8_t decimal_separator;
	bool needs_date_format;
	uint32_t unfit_date_formats; /* bit i is set if bf_flat_date_formats[i] does not fit */
	/* Number of final lines that hold all of the column's text values; 0 if some are elsewhere. */
	int32_t last_lines;
	/* Number of header lines that would cover all of the column's text values; 0 if none would. */
	int32_t header_lines;
	bool needs_type; /* no option helps, but a declared type would read the values */
} BfFlatObstacles;

/* Common date patterns that need the option date_format, terminated by NULL. */
extern const char *const bf_flat_date_formats[];

/* What a column's values show about their spelling. */
typedef enum BfFlatReading
{
	BF_READS_POINT = 1 << 0, /* a number is valid only with a decimal point */
	BF_READS_COMMA = 1 << 1,
	BF_READS_EITHER_POINT = 1 << 2, /* as 1.234 */
	BF_READS_EITHER_COMMA = 1 << 3,
	BF_READS_WHOLE = 1 << 4, /* a number has no separator */
	BF_READS_OF_NUMBERS = (1 << 5) - 1,
	BF_READS_DAY_FIRST = 1 << 5, /* a date is valid only with the day first */
	BF_READS_MONTH_FIRST = 1 << 6,
	BF_READS_EITHER_FIRST = 1 << 7
} BfFlatReading;

/* May a column whose numbers have only these readings take the decimal separator of other columns?
 */
extern bool bf_flat_may_follow(uint32_t readings, bool is_declared_integer, uint8_t separator);
extern bool bf_flat_is_declared_integer(const BfFlatColumn *c);

/* The schema and layout that were inferred from a file's first records. */
typedef struct BfFlatGuess
{
	/* The inferred columns. Each has type NULL, BOOL, INT64, DECIMAL without a precision, DATE,
	 * TIME, TIMESTAMP, TIMESTAMPTZ, UUID, STRING or JSON. */
	BfSchema schema;
	BfFlatObstacles *obstacles; /* for each field, why it was inferred as text */
	uint32_t *readings;			/* for each field or declared column, BfFlatReading bits */
	bool is_partial;			/* the file has more records than were sampled */
	/* Results for CSV files. */
	/* The detected delimiter; a line feed for a single column, 0 for an empty file. */
	uint8_t delimiter;
	bool has_header;
	int32_t n_title_lines;
	bool is_by_position; /* no header has the names of the table's columns */
	/* Results for JSON files. */
	const char *array_name; /* path of an array that may hold the rows, quoted for SQL; or NULL */
	bool *has_column;		/* for each declared column, whether the file has it */
} BfFlatGuess;

/* Infers the schema and layout from the first `bytes` of the file's text. A layout that is in doubt
 * gives BF_ERR_VALUE, with the option that settles it in the hint. */
extern BfStatus bf_flat_guess(BfArena *a, BfSource *source, const BfFlatOptions *options,
							  int64_t bytes, BfFlatGuess *out, BfError *err) BF_MUST_CHECK;
/* Infers the layout of a file with declared columns. The result is as from bf_flat_guess(), without
 * `schema`, `obstacles` and `array_name`. The file cannot be read afterwards. */
extern BfStatus
bf_flat_survey(BfFlatFile *f, int64_t bytes, BfFlatGuess *out, BfError *err) BF_MUST_CHECK;
/* Merges into `to` the reasons why the same column is text in a later file. */
extern void bf_flat_obstacles_add(BfFlatObstacles *to, const BfFlatObstacles *from);
/* True if a table column named `a` would match a file column named `b`. */
extern bool bf_flat_same_name(const BfFlatOptions *options, const char *a, const char *b);
/* Returns a type that can hold the values of both inferred types. */
extern BfType bf_flat_wider(BfType a, BfType b);

/* True if the item is in a comma-separated list like "a, b". NULL is an empty list. */
extern bool bf_flat_list_has(const char *list, BfView item);
extern bool bf_flat_is_date_format(const char *format);

#endif
