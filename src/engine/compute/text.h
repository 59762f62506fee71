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

/* The first argument is the text. */
typedef enum BfTextFunction
{
	/* INT */
	BF_TEXT_LENGTH,
	BF_TEXT_POSITION,	/* of a part */
	BF_TEXT_MATCH,		/* 1 if it matches a pattern of LIKE, else 0 */
	BF_TEXT_REGEX_TEST, /* the same for automata of engine/regex/regex.h */
	BF_TEXT_TIME,		/* by bf_iso_parse (vec/iso.h), whose kind is the second argument */
	/* BYTES */
	BF_TEXT_SUBSTRING, /* from a start, and perhaps of a length */
	BF_TEXT_LEFT,
	BF_TEXT_RIGHT,
	BF_TEXT_SPLIT_PART,
	BF_TEXT_TRIM_LEFT, /* of these characters, which are ASCII */
	BF_TEXT_TRIM_RIGHT,
	BF_TEXT_CASE,	/* by a case table; UTF-8 only */
	BF_TEXT_LIMIT,	/* the text, which must not have more characters */
	BF_TEXT_CONCAT, /* of all arguments */
	BF_TEXT_JOIN,	/* concat_ws: the text stands between those other arguments that are not NULL */
	BF_TEXT_JOIN_SOME, /* the same, but NULL if all of them are */
	BF_TEXT_MD5,
	BF_TEXT_UUID,		 /* its 16 bytes */
	BF_TEXT_JSON_STRING, /* in quotes, and escaped */
	BF_TEXT_REPLACE,
	/* These functions take automata. This one gives the part with that number of the first match,
	 * which is empty if there is no match. */
	BF_TEXT_REGEX_PART,
	/* In the replacement, a zero byte and the number of a part stand for that part. */
	BF_TEXT_REGEX_REPLACE,
	BF_TEXT_REGEX_REPLACE_ALL
} BfTextFunction;

#endif
