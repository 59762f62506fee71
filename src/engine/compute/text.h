/*
 * engine/compute/text.h: the functions of BF_OP_TEXT.
 *
 * They are PostgreSQL's, for a deterministic collation. Texts are valid UTF-8, or have one byte for
 * each character if the expression is `single`. Where PostgreSQL raises an error, or where a result
 * would be very large, there is BF_ERR_VALUE.
 *
 * A case table maps characters one by one:
 *
 *   OFFSET        SIZE  DESCRIPTION
 *   0             1     1 if it maps ASCII as C does to lower case, 2 to upper case, else 0
 *   1             512   for each 256 code points, their page from 1; 0: they stay as they are
 *   513 + 2048 n  2048  page n + 1; for each code point a length, then up to 7 bytes of UTF-8
 *
 * The length 0 means that the character stays, BF_CASE_UNKNOWN that its neighbours decide. Code
 * points from BF_CASE_CODE_END on stay.
 */
#ifndef BF_ENGINE_COMPUTE_TEXT_H
#define BF_ENGINE_COMPUTE_TEXT_H

#define BF_CASE_ASCII_LOWER 1
#define BF_CASE_ASCII_UPPER 2
#define BF_CASE_CODE_END 0x20000
#define BF_CASE_HEAD_BYTES (1 + BF_CASE_CODE_END / 256)
#define BF_CASE_ENTRY_BYTES 8
#define BF_CASE_PAGE_BYTES (256 * BF_CASE_ENTRY_BYTES)
#define BF_CASE_UNKNOWN 255

/* The functions of texts. The first argument of each is the text. */
typedef enum BfTextFunction
{
	/* These functions return an INT. */
	BF_TEXT_LENGTH,
	BF_TEXT_POSITION, /* position of a substring, from 1; 0 if it does not occur */
	BF_TEXT_MATCH,	  /* 1 if the text matches a pattern of LIKE, else 0 */
	/* 1 if the text matches a compiled regular expression (engine/regex/regex.h), else 0. */
	BF_TEXT_REGEX_TEST,
	/* Parses a date or time with bf_iso_parse (vec/iso.h); the second argument is its BfKind. */
	BF_TEXT_TIME,
	/* These functions return BYTES. */
	BF_TEXT_SUBSTRING, /* substring(text, start [, length]) */
	BF_TEXT_LEFT,
	BF_TEXT_RIGHT,
	BF_TEXT_SPLIT_PART,
	BF_TEXT_TRIM_LEFT, /* ltrim(text, characters), for ASCII characters */
	BF_TEXT_TRIM_RIGHT,
	BF_TEXT_CASE,	/* converts to upper or lower case by a case table; UTF-8 only */
	BF_TEXT_LIMIT,	/* the text itself; fails if it has more characters than the second argument */
	BF_TEXT_CONCAT, /* concatenates all arguments */
	BF_TEXT_JOIN,	/* concat_ws, with the first argument as the separator */
	BF_TEXT_JOIN_SOME, /* concat_ws, but NULL if all arguments after the separator are NULL */
	BF_TEXT_MD5,
	BF_TEXT_UUID,		 /* parses a UUID into its 16 bytes */
	BF_TEXT_JSON_STRING, /* quotes and escapes the text as a JSON string */
	BF_TEXT_REPLACE,
	/*
	 * Returns a capturing group of the first match, or an empty text without a match. Its further
	 * arguments are the compiled regular expression and the group's number.
	 */
	BF_TEXT_REGEX_PART,
	/*
	 * These replace the first match, or all matches, of a compiled regular expression. In the
	 * replacement, a zero byte and a group's number stand for that capturing group.
	 */
	BF_TEXT_REGEX_REPLACE,
	BF_TEXT_REGEX_REPLACE_ALL
} BfTextFunction;

#endif
