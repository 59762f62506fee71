/*
 * read/flat/copy_block.h: the CSV of PostgreSQL's COPY FROM, in blocks that any thread can parse.
 *
 * The parser takes only what it is sure that COPY reads in the same way, and raises no error.
 *
 *   a value that is not plain (plain.h)      is left, for the type's input function
 *   a record that is not RFC 4180, has       ends the block's rows, and COPY's own parser must read
 *   another width or line end, or begins     on from there
 *   with \. ; text that is not UTF-8
 *
 * A block begins at a record, and is followed by BF_COPY_PADDING readable bytes. Unless it ends
 * with a line end, these are line feeds.
 */
#ifndef BF_READ_FLAT_COPY_BLOCK_H
#define BF_READ_FLAT_COPY_BLOCK_H

#include "read/value/clock.h"
#include "vec/batch.h"

#define BF_COPY_PADDING 16

/* One field of each record. */
typedef struct BfCopyField
{
	BfType type;		  /* BF_KIND_NULL: all its values are left */
	bool leaves_nulls;	  /* NULL is left too, because it is an error */
	bool is_numeric;	  /* a STRING has the texts of numbers */
	uint32_t bytes_max;	  /* of another STRING */
	int64_t time_unit_us; /* a timestamp that is no multiple of this is left */
} BfCopyField;

typedef struct BfCopyFormat
{
	uint8_t delimiter;
	uint8_t quote;
	uint8_t escape;
	bool has_returns; /* lines end with CR LF */
	BfView null;
	const BfClock *clock; /* of timestamps without a zone */
	bool knows_z;		  /* Z is UTC */
	int32_t n_fields;
	const BfCopyField *fields;
} BfCopyFormat;

typedef enum BfCopyState : uint8_t
{
	BF_COPY_NULL,
	BF_COPY_VALUE,
	BF_COPY_LEFT
} BfCopyState;

typedef struct BfCopyColumn
{
	BfVector values; /* flat, with any number of rows and no validity */
	BfCopyState *states;
} BfCopyColumn;

typedef struct BfCopyBlock
{
	BfView text;	/* borrowed; set by the caller */
	BfArena *arena; /* borrowed: has all else, and is reset by the parser */
	int32_t n_rows;
	int64_t n_lines;	   /* of those rows, as COPY counts them */
	uint32_t *starts;	   /* of each row's record in the text, and of what follows the last */
	bool *has_left;		   /* for each row: is one of its values left? */
	BfCopyColumn *columns; /* for each field */
	struct BfiCell *cells;
} BfCopyBlock;

/*
 * Sets has_returns by the text's first record, and returns that record's length with its line end.
 * Returns 0 if the parser would not take the record, whatever its width.
 */
extern uint32_t bf_copy_first_record(BfArena *a, BfCopyFormat *f, BfView text);
/* Returns the length of the text's complete records. It is a guess, which the parser checks. */
extern uint32_t bf_copy_cut(const BfCopyFormat *f, BfView text);
/* Counts the lines that end in the text. In a file's first record, COPY counts CR, and not LF. */
extern int64_t bf_copy_lines(const BfCopyFormat *f, BfView text, bool is_first_record);

/* Returns the length of the records that became rows. None do if memory is short. */
extern uint32_t bf_copy_parse(const BfCopyFormat *f, BfCopyBlock *b);
/* Returns a row's record, without its line end. */
extern BfView bf_copy_record(const BfCopyFormat *f, const BfCopyBlock *b, int32_t row);
/* Gives the text of each of a row's fields; `ptr` is NULL for NULL. */
extern BfStatus bf_copy_texts(const BfCopyFormat *f, BfCopyBlock *b, int32_t row, BfView *texts,
							  BfError *err) BF_MUST_CHECK;

typedef struct BfCopyRows
{
	int32_t first;
	int32_t n;
	int32_t at;		/* the first one's place in the vector */
	BfArena *bytes; /* gets copies of texts */
} BfCopyRows;

/* Copies rows of a column to a flat vector of its type. A value that was left becomes NULL. */
extern BfStatus bf_copy_append(const BfCopyColumn *from, const BfCopyRows *rows, BfVector *to,
							   BfError *err) BF_MUST_CHECK;

#endif
