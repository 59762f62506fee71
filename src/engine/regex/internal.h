/*
 * engine/regex/internal.h: what the files of regex.h share.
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
/* Bytes from this one on begin a character that is not ASCII. */
#define BFI_FIRST_LEAD 0xc0
/* The numbers of the first two rows of states. */
#define BFI_DEAD 0
#define BFI_UNKNOWN 1

/* A set of positions, or of bytes. */
typedef struct BfiBits
{
	uint64_t words[4];
} BfiBits;

/* A part of the pattern. */
typedef struct BfiFragment
{
	BfiBits first;
	BfiBits last;
	bool nullable; /* it matches the empty text */
} BfiFragment;

typedef struct BfiRegexSegment
{
	BfiFragment fragment;
	int32_t start; /* its first position; they are numbered from left to right */
	int32_t group; /* the capturing group that it is; 0: none */
} BfiRegexSegment;

typedef struct BfiPattern
{
	int32_t n_positions;
	BfiBits bytes[BFI_POSITIONS_MAX];
	BfiBits follow[BFI_POSITIONS_MAX];
	/* Positions that give the opposite answer for the first byte of a member of a class. */
	BfiBits of_class[BF_REGEX_CLASSES];
	int32_t n_segments;
	BfiRegexSegment segments[BFI_SEGMENTS_MAX];
	bool at_start;
	bool at_end;
	bool inexact; /* the positions do not tell what the caller asks for */
} BfiPattern;

/*
 * The automata begin with this. A state is the index of its row in `table`. A row has the flags,
 * then the next state in a column for each set of like bytes; columns count from 1. The members of
 * the classes follow the table.
 */
typedef struct BfiAutomata
{
	uint8_t columns[256];
	uint8_t lead_columns[1 << BF_REGEX_CLASSES][256 - BFI_FIRST_LEAD]; /* by a bit for each class */
	uint32_t members_at[BF_REGEX_CLASSES]; /* bytes from the start of this struct */
	uint8_t classes;					   /* a bit for each that the pattern has */
	uint16_t unknown;					   /* the state of the row BFI_UNKNOWN */
	bool at_start;
	bool at_end;
	uint8_t n_segments;					 /* up to the last group that is asked for */
	uint8_t groups[BFI_SEGMENTS_MAX];	 /* by segment */
	uint16_t whole;						 /* first states: of the pattern, ... */
	uint16_t segments[BFI_SEGMENTS_MAX]; /* ... of each segment, ... */
	uint16_t rests[BFI_SEGMENTS_MAX];	 /* ... and of all segments behind it */
	uint16_t table[];
} BfiAutomata;

#define BFI_STATE_ACCEPTS 1
#define BFI_STATE_FINAL 2 /* no further byte changes the answer */
#define BFI_STATE_UNKNOWN 4

/* Sets all of `out` but the automata. */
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

/* One fragment behind the other. Their positions are not linked. */
static inline BfiFragment
bfi_fragment_then(BfiFragment a, BfiFragment b)
{
	return (BfiFragment){a.nullable ? bfi_bits_or(a.first, b.first) : a.first,
						 b.nullable ? bfi_bits_or(a.last, b.last) : b.last,
						 a.nullable && b.nullable};
}

#endif
