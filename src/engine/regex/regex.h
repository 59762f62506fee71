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

/* Number of parts of a match: the whole match, and the groups \1 to \9. */
#define BF_REGEX_PARTS 10

/* Number of character classes, such as \w and [:alpha:]. Their members depend on the collation. */
#define BF_REGEX_CLASSES 5
/* End of the code points that a character class's bitmap covers. The lowest bit comes first. */
#define BF_REGEX_CODE_END 0x20000
#define BF_REGEX_MEMBERS_BYTES (BF_REGEX_CODE_END / 8)

typedef struct BfRegexOptions
{
	bool ignore_case;	/* match case-insensitively; ASCII letters must have the C locale's cases */
	bool ascii_classes; /* true if character classes have the C locale's members */
	/*
	 * Each class's bitmap of code points, unless ascii_classes is set; borrowed; NULL if unknown.
	 */
	const uint8_t *members[BF_REGEX_CLASSES];
	/*
	 * Bitmask of the groups that bf_regex_find must report, with bit 0 for the whole match; 0 to
	 * test only.
	 */
	uint32_t parts;
} BfRegexOptions;

typedef struct BfRegex
{
	int32_t n_groups;
	BfView like;	 /* a prefilter: a BF_OP_LIKE pattern that matches at least the same texts */
	bool like_exact; /* true if `like` matches exactly the same texts as the expression */
	BfView automata; /* the compiled automata; empty if too large, inexact, or `lacks` is not 0 */
	/* Bitmask of the character classes whose bitmaps are needed but were not given. */
	uint32_t lacks;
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
	/*
	 * PostgreSQL must decide. A character is beyond the bitmaps of the classes, or the search takes
	 * too long.
	 */
	BF_REGEX_UNKNOWN
} BfRegexAnswer;

/* The state of searching one text, with the budget of steps that is left for all its searches. */
typedef struct BfRegexSearch
{
	const void *automata; /* the compiled pattern; borrowed */
	BfView text;		  /* the text to search; borrowed */
	int64_t steps;
	BfRegexPart parts[BF_REGEX_PARTS];
} BfRegexSearch;

/* Returns the name of a character class in brackets, such as "[:alpha:]". */
extern const char *bf_regex_class_name(int32_t number);

/* Compiles a pattern. Fails with BF_ERR_UNSUPPORTED if it is outside the supported syntax. */
extern BfStatus bf_regex_compile(BfArena *a, BfView pattern, const BfRegexOptions *options,
								 BfRegex *out, BfError *err) BF_MUST_CHECK;

extern void bf_regex_begin(BfRegexSearch *s, const void *automata, BfView text);
/* Tests whether the text has a match. The pattern must be compiled with `parts` = 0. */
extern BfRegexAnswer bf_regex_test(BfRegexSearch *s);
/*
 * Finds the first match at byte `from` or later, and sets s->parts. The pattern must be compiled
 * with nonzero `parts`.
 */
extern BfRegexAnswer bf_regex_find(BfRegexSearch *s, uint32_t from);

#endif
