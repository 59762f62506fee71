/*
 * read/flat/flat.h: CSV and JSON files as column batches; README.md has the rules.
 *
 *   source -> decompressed -> UTF-8 -> records -> cells or JSON nodes -> vectors of declared types
 *             io/stream.h     input.c  split.c, json.c                   column.c
 *
 * Opening reads the head of a file, and finds its delimiter, its header and the table's columns in
 * it. What a file does wrong is BF_ERR_VALUE, with the line in the text and a hint.
 */
#ifndef BF_READ_FLAT_FLAT_H
#define BF_READ_FLAT_FLAT_H

#include "read/reader.h"
#include "read/value/decode.h"
#include "io/source.h"

/* The longest record, in UTF-8 and without its line end. */
#define BF_FLAT_RECORD_BYTES_MAX ((uint32_t) 4 << 20)
/* Files are cut at multiples of this. Finding a cut can take a read of the longest record. */
#define BF_FLAT_CHUNK_BYTES ((int64_t) 16 << 20)

/* The lines of a CSV file that are no records. */
typedef struct BfFlatLines
{
	bool has_first; /* else titles are recognized */
	int32_t first;
	bool has_last; /* if that is 0, a row of totals is read */
	int32_t last;  /* without comments, and lines of only blanks and delimiters */
	int32_t below_header;
	uint8_t comment; /* 0: there are none */
} BfFlatLines;

/* What the table's files had in common at its creation; 0 where they had nothing. It settles the
 * doubts in a file that agrees with it, and counts for no other file. */
typedef struct BfFlatUsual
{
	bool
		is_known; /* false for a table of release 0.4, and for one that was made before its files */
	uint8_t delimiter;
	BfFlatHeader header;
	uint8_t decimal_separator;
	BfDateOrder date_order;
} BfFlatUsual;

typedef struct BfFlatOptions
{
	bool json;
	BfFlatHeader header;
	BfFlatLines lines;
	BfFlatUsual usual;
	/* Two lists, a pattern and a path, as their options have them; NULL: none. */
	const char *null_words;
	const char *number_symbols;
	const char *date_format;
	const char *array_path;
	BfBadRecords bad_records;
	uint8_t delimiter; /* 0: the file tells */
	uint8_t quote;	   /* 0: there are no quotes */
	uint8_t escape;
	const char *null;
	uint8_t decimal_separator; /* 0: the file tells */
	BfDateOrder date_order;
	/* The characters of the bytes from 128 on, 0 for none. NULL: UTF-8 or UTF-16. */
	const uint16_t *code_page;
	/* Those of two bytes, at 256 * (first - 128) + second. NULL: each character has one byte. */
	const uint16_t *code_pairs;
	bool checks_text;	  /* text that is no UTF-8 is an error; else it is passed on */
	bool replaces_text;	  /* what is passed on will become U+FFFD */
	bool allows_missing;  /* records may lack columns */
	bool allows_narrow;	  /* a whole file may */
	const char *zone_dir; /* as in BfValueSpec */
	uint32_t record_bytes_max;
	int64_t chunk_bytes;
} BfFlatOptions;

/* What a STRING field's text stands for, where the caller will parse it further. */
typedef enum BfFlatContent
{
	BF_FLAT_AS_TYPED, /* the field says all */
	BF_FLAT_TEXT,	  /* blanks count, and it can be empty */
	BF_FLAT_OR_EMPTY, /* no text, but its type may have an empty value */
	BF_FLAT_MONEY, /* its number gets a decimal point and loses its groups; JSON must have the point
					*/
	BF_FLAT_DATES, /* a date, or arrays or ranges of them: the year comes first */
	BF_FLAT_ARRAY, /* its one part is for each element */
	BF_FLAT_RECORD /* a composite value or a range, with a part for each field */
} BfFlatContent;

typedef struct BfFlatLiteral
{
	BfFlatContent content;
	int32_t n_parts;
	const struct BfFlatLiteral *parts;
} BfFlatLiteral;

/* A column of the table. */
typedef struct BfFlatColumn
{
	BfField field; /* as in decode.h; not nested for CSV */
	int32_t occurrence;
	BfValueMember member; /* without a path, the field's name finds it */
	bool in_path;		  /* a directory has a value for it, so the file need not */
	BfFlatLiteral literal;
	bool is_inferred;  /* a guess has made it a number, and no user */
	bool was_inferred; /* also if a user has changed its type since */
	bool is_reason;	   /* it says why a record is bad, and is in no file */
} BfFlatColumn;

typedef struct BfFlatTable
{
	const BfFlatOptions *options;
	const BfFlatColumn *columns; /* all, so that no query changes how a file is understood */
	int32_t n_columns;
} BfFlatTable;

/* Number `piece` of `pieces`. All must name the same size. The first piece of a file that cannot be
 * cut has all of its rows. */
typedef struct BfFlatPiece
{
	int32_t piece;
	int32_t pieces;
	int64_t file_bytes;
} BfFlatPiece;

typedef struct BfFlatFile BfFlatFile;

/* The source and what the table points to are borrowed. */
extern BfStatus bf_flat_open(BfArena *a, BfSource *source, BfFlatTable table, BfFlatFile **out,
							 BfError *err) BF_MUST_CHECK;
/* Has the header that column, or has one of the first JSON records? */
extern bool bf_flat_has(const BfFlatFile *f, int32_t column);
/* Is a column that the file does not have an error? */
extern bool bf_flat_needs_columns(const BfFlatFile *f);
/* Is a line skipped as a title, although it could be read as a row? Then `note` says which. */
extern bool bf_flat_doubts_title(const BfFlatFile *f, BfError *note);

/* Does the reading of a column rest on the guess that 1.234 is a fraction? */
typedef enum BfFlatPoint
{
	BF_POINT_SETTLED,
	BF_POINT_UNSEEN, /* the file's first records have no such value, but others follow */
	BF_POINT_GUESSED
} BfFlatPoint;

extern BfFlatPoint bf_flat_point(const BfFlatFile *f, int32_t column);
/* Have the file's first records a number with a decimal comma? */
extern bool bf_flat_has_comma(const BfFlatFile *f);
/* Makes such values an error, in the columns whose own values do not decide. */
extern void bf_flat_doubt_point(BfFlatFile *f);

/* Once for a file. `columns` has the table's column for each field of the projection's schema, or
 * -1 for a field that is its initial default in all rows. Both are borrowed. */
extern BfStatus
bf_flat_reader(BfFlatFile *f, const BfProjection *projection, const int32_t *columns,
			   BfFlatPiece piece, BfReader **out, BfError *err) BF_MUST_CHECK;
/* The file's reader will add to *n. */
extern void bf_flat_count_bad_records(BfFlatFile *f, int64_t *n);

#define BF_FLAT_VALUE_BYTES 68
#define BF_FLAT_LIST_BYTES 48

/* What keeps a column from being one of numbers or dates. */
typedef struct BfFlatObstacles
{
	int64_t n_values; /* numbers and dates, also in spellings that need an option */
	int64_t n_words;
	char first[BF_FLAT_VALUE_BYTES]; /* the first value that made it text, after a blank; or "" */
	/* What would read the values. */
	char null_words[BF_FLAT_LIST_BYTES];
	char number_symbols[BF_FLAT_LIST_BYTES];
	uint8_t decimal_separator;
	bool needs_date_format;
	uint32_t unfit_date_formats; /* bit i: bf_flat_date_formats[i] */
	int32_t last_lines;	  /* at the end, which have all its words; 0: words stand elsewhere */
	int32_t header_lines; /* of a header that would have all its words; 0: none would */
	bool needs_type;	  /* no option helps, but a declared type would read them */
} BfFlatObstacles;

/* Common patterns that are not read without the option. NULL ends them. */
extern const char *const bf_flat_date_formats[];

typedef struct BfFlatSpelling
{
	int64_t column; /* the hash of its name */
	bool has_comma;
} BfFlatSpelling;

/* What the first records of a file show. */
typedef struct BfFlatGuess
{
	/* NULL, BOOL, INT64, DECIMAL without a precision, DATE, TIME, TIMESTAMP, TIMESTAMPTZ, UUID,
	 * STRING or JSON. */
	BfSchema schema;
	BfFlatObstacles *obstacles; /* by field */
	bool is_partial;			/* more records follow */
	/* CSV. */
	uint8_t delimiter; /* a line feed: there is one column; 0: the file is empty */
	bool has_header;
	int32_t n_title_lines;
	bool lacks_header;		  /* the first record seems to be data, and no option says so */
	bool doubts_header;		  /* it is taken for the header, although little speaks for that */
	bool has_second_header;	  /* the first record of data seems to continue it */
	bool has_blank_delimiter; /* its one column seems to have numbers between blanks */
	bool has_point;			  /* a number can only have a decimal point */
	bool has_comma;
	BfFlatSpelling *spellings; /* of the columns that have a decimal comma or a value like 1.234 */
	int32_t n_spellings;
	bool has_day_first; /* a date can only have the day first */
	bool has_month_first;
	bool has_either_first;
	/* JSON. */
	const char *array_name; /* the path of what may be the rows, as SQL quotes it; or NULL */
	bool *has_column;		/* by declared column */
	bool *has_year;			/* by declared column: it is a date, and a number looks like a year */
} BfFlatGuess;

/* The columns of the records in the first `bytes` of the file's text. */
extern BfStatus bf_flat_guess(BfArena *a, BfSource *source, const BfFlatOptions *options,
							  int64_t bytes, BfFlatGuess *out, BfError *err) BF_MUST_CHECK;
/* The same for a file with declared columns, without `schema`, `obstacles` and `array_name`. The
 * file cannot be read afterwards. */
extern BfStatus
bf_flat_survey(BfFlatFile *f, int64_t bytes, BfFlatGuess *out, BfError *err) BF_MUST_CHECK;
/* Adds the obstacles of the same column in a later file. */
extern void bf_flat_obstacles_add(BfFlatObstacles *to, const BfFlatObstacles *from);
/* Would a table's column with one name find the other in a file? */
extern bool bf_flat_same_name(const BfFlatOptions *options, const char *a, const char *b);
/* Of two guessed types, one that reads the values of both. */
extern BfType bf_flat_wider(BfType a, BfType b);

/* Is the item in a list like "a, b"? NULL is an empty list. */
extern bool bf_flat_list_has(const char *list, BfView item);
extern bool bf_flat_is_date_format(const char *format);

#endif
