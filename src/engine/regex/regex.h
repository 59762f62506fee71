/*
 * engine/regex/regex.h: PostgreSQL's regular expressions over UTF-8, for a subset of their syntax.
 *
 * The subset has literals, `.`, bracket expressions, classes, groups, alternatives and quantifiers,
 * and the anchors `^` and `$` at the two ends. It has no back references and no constraints. Every
 * pattern in it is valid for PostgreSQL, which decides about all others.
 *
 * A pattern is compiled to deterministic automata. They are plain bytes without pointers, so they
 * can be copied, to a place that is aligned to 8 bytes.
 *
 * A match is the leftmost one, and then the longest. The pattern is divided into segments at its
 * capturing groups. From left to right, each segment takes the longest text that lets the rest
 * match. Those are PostgreSQL's rules if all quantifiers are greedy.
 */
#ifndef BF_ENGINE_REGEX_REGEX_H
#define BF_ENGINE_REGEX_REGEX_H

#include "base/bytes.h"

/* The whole match, and the groups that a replacement can name. */
#define BF_REGEX_PARTS 10

/* The classes of characters, such as \w and [:alpha:]. Their members depend on the collation. */
#define BF_REGEX_CLASSES 5
/* The members of a class are a bitmap of the code points below this, the lowest bit first. */
#define BF_REGEX_CODE_END 0x20000
#define BF_REGEX_MEMBERS_BYTES (BF_REGEX_CODE_END / 8)

typedef struct BfRegexOptions
{
	bool ignore_case;	/* ASCII letters must have the cases that they have in C */
	bool ascii_classes; /* classes have the members that they have in C, ... */
	const uint8_t *members[BF_REGEX_CLASSES]; /* ... or else these; borrowed; NULL: not known */
	uint32_t parts; /* a bit for each part that bf_regex_find has to give; 0: only test */
} BfRegexOptions;

typedef struct BfRegex
{
	int32_t n_groups;
	BfView like;	 /* a pattern of BF_OP_LIKE that matches at least the same texts ... */
	bool like_exact; /* ... or exactly those */
	BfView automata; /* empty: they would be too large, or not exact */
	uint32_t lacks;	 /* a bit for each class whose members the automata need and did not get */
} BfRegex;

typedef struct BfRegexPart
{
	uint32_t start;
	uint32_t end;
} BfRegexPart;

typedef enum BfRegexAnswer
{
	BF_REGEX_NO,
	BF_REGEX_YES,
	/* A character is beyond the bitmaps of the classes, or the search takes too long. */
	BF_REGEX_UNKNOWN
} BfRegexAnswer;

/* One text, and the steps that all searches in it may still take. */
typedef struct BfRegexSearch
{
	const void *automata; /* borrowed */
	BfView text;		  /* borrowed */
	int64_t steps;
	BfRegexPart parts[BF_REGEX_PARTS];
} BfRegexSearch;

/* The name of a class in brackets, such as "[:alpha:]". */
extern const char *bf_regex_class_name(int32_t number);

/* BF_ERR_UNSUPPORTED: the pattern is not in the subset. */
extern BfStatus bf_regex_compile(BfArena *a, BfView pattern, const BfRegexOptions *options,
								 BfRegex *out, BfError *err) BF_MUST_CHECK;

extern void bf_regex_begin(BfRegexSearch *s, const void *automata, BfView text);
/* Tests for a match, with automata that have no parts. */
extern BfRegexAnswer bf_regex_test(BfRegexSearch *s);
/* Finds the first match that starts at this byte or later, with automata that have parts. */
extern BfRegexAnswer bf_regex_find(BfRegexSearch *s, uint32_t from);

#endif
