/*
 * engine/regex/internal.h: private declarations of the regular expression engine (regex.h).
 *
 *   parse.c (pattern to positions) --> automata.c (sets of positions to states) --> match.c
 *
 * A position stands for one byte of a text, as in Glushkov's automaton. A character that need not
 * be ASCII has two: its first byte, and any number of continuation bytes.
 *
 * Whether a class of characters takes a first byte depends on the bytes behind it. So if a pattern
 * has classes, a first byte leads to the state BFI_UNKNOWN. The search then looks up the classes of
 * the whole character, and goes on by the column for those classes and that byte.
 */
#ifndef BF_ENGINE_REGEX_INTERNAL_H
#define BF_ENGINE_REGEX_INTERNAL_H

#include "engine/regex/regex.h"

#define BFI_POSITIONS_MAX 256
#define BFI_SEGMENTS_MAX (2 * BF_REGEX_PARTS)
/* Bytes from this value on are taken as the first byte of a multibyte UTF-8 character. */
#define BFI_FIRST_LEAD 0xc0
/*
 * The first two rows of the transition table: no match is possible, and a character's classes must
 * be looked up.
 */
#define BFI_DEAD 0
#define BFI_UNKNOWN 1

/* A set of 256 bits, for positions in a pattern or for byte values. */
typedef struct BfiBits
{
	uint64_t words[4];
} BfiBits;

/* A subexpression of the pattern, with the positions at which its matches can begin and end. */
typedef struct BfiFragment
{
	BfiBits first;
	BfiBits last;
	bool nullable; /* true if the fragment matches the empty text */
} BfiFragment;

typedef struct BfiRegexSegment
{
	BfiFragment fragment;
	int32_t start; /* the segment's first position; positions are numbered from left to right */
	int32_t group; /* number of the capturing group that the segment is, or 0 */
} BfiRegexSegment;

typedef struct BfiPattern
{
	int32_t n_positions;
	BfiBits bytes[BFI_POSITIONS_MAX];
	BfiBits follow[BFI_POSITIONS_MAX];
	/*
	 * For each character class, the positions whose `bytes` test is inverted for the first byte of
	 * a character in that class.
	 */
	BfiBits of_class[BF_REGEX_CLASSES];
	int32_t n_segments;
	BfiRegexSegment segments[BFI_SEGMENTS_MAX];
	bool at_start;
	bool at_end;
	/* True if automata of these positions could not give the requested result exactly. */
	bool inexact;
} BfiPattern;

/*
 * A compiled pattern: a header and the transition table of its automata. A state is the index of
 * its row in `table`. A row has the flags, then the next state in a column for each set of like
 * bytes; columns count from 1. The members of the classes follow the table.
 */
typedef struct BfiAutomata
{
	uint8_t columns[256];
	/* Table column for a UTF-8 lead byte, by the bitmask of its character's classes. */
	uint8_t lead_columns[1 << BF_REGEX_CLASSES][256 - BFI_FIRST_LEAD];
	uint32_t members_at[BF_REGEX_CLASSES]; /* byte offset of each class's bitmap from this struct */
	uint8_t classes;  /* bitmask of the character classes that the pattern uses */
	uint16_t unknown; /* the state that means a character's classes must be looked up */
	bool at_start;
	bool at_end;
	/*
	 * Number of segments (pieces of the pattern between group boundaries), up to the last requested
	 * capturing group.
	 */
	uint8_t n_segments;
	uint8_t groups[BFI_SEGMENTS_MAX];	 /* each segment's capturing group, or 0 */
	uint16_t whole;						 /* start state for the whole pattern */
	uint16_t segments[BFI_SEGMENTS_MAX]; /* start state for each piece of the pattern */
	/* Start state for the rest of the pattern after each segment. */
	uint16_t rests[BFI_SEGMENTS_MAX];
	uint16_t table[];
} BfiAutomata;

#define BFI_STATE_ACCEPTS 1
#define BFI_STATE_FINAL 2 /* flag of a state in which no further byte changes the result */
#define BFI_STATE_UNKNOWN 4

/* Parses a regular expression into `pattern`, and sets all members of `out` but the automata. */
extern BfStatus bfi_regex_parse(BfArena *a, BfView text, const BfRegexOptions *options,
								BfiPattern *pattern, BfRegex *out, BfError *err) BF_MUST_CHECK;

static inline bool
bfi_bits_has(const BfiBits *b, int32_t i)
{
	return (b->words[i / 64] >> (i % 64) & 1) != 0;
}

static inline void
bfi_bits_add(BfiBits *b, int32_t first, int32_t last)
{
	for (int32_t i = first; i <= last; i++)
		b->words[i / 64] |= UINT64_C(1) << (i % 64);
}

static inline BfiBits
bfi_bits_or(BfiBits a, BfiBits b)
{
	for (int w = 0; w < 4; w++)
		a.words[w] |= b.words[w];
	return a;
}

static inline BfiBits
bfi_bits_and(BfiBits a, BfiBits b)
{
	for (int w = 0; w < 4; w++)
		a.words[w] &= b.words[w];
	return a;
}

static inline bool
bfi_bits_any(BfiBits b)
{
	return (b.words[0] | b.words[1] | b.words[2] | b.words[3]) != 0;
}

/* Returns the concatenation of two fragments. It does not update their positions' follow sets. */
static inline BfiFragment
bfi_fragment_then(BfiFragment a, BfiFragment b)
{
	return (BfiFragment){a.nullable ? bfi_bits_or(a.first, b.first) : a.first,
						 b.nullable ? bfi_bits_or(a.last, b.last) : b.last,
						 a.nullable && b.nullable};
}

#endif
