/*
 * exec/regex/automata.c: deterministic automata out of positions; see internal.h.
 *
 * A state is the set of positions that the next byte can take, and whether the text so far matches.
 */
#include "exec/regex/internal.h"

#include "base/map.h"

/* Of all automata of a pattern. This bounds the time to plan a query. */
#define STATES_MAX 1024
#define DEAD 0
#define UNKNOWN 1

typedef struct State
{
	BfiBits next;
	uint64_t accepts;
} State;

typedef struct Builder
{
	BfArena *arena;
	const BfiPattern *pattern;
	BfiAutomata *out;
	int32_t width;			  /* of a row */
	BfiBits positions[257];	  /* by class: those that take it */
	bool may_be_digit[257];	  /* by class */
	State states[STATES_MAX]; /* by the number of the row */
	int32_t n_states;
	int32_t states_max;
	BfMap known; /* the states of the automaton that is being built */
	bool full;
} Builder;

/* Can a decimal digit of Unicode begin with this byte? The first is U+0660, and there are none from
 * U+2000 to U+9FFF. */
static bool
may_begin_digit(int32_t byte)
{
	return byte >= 0xd9 && (byte < 0xe2 || byte > 0xe9);
}

/* Bytes that no position tells apart share a class. */
static void
find_classes(Builder *b)
{
	b->width = 1;
	for (int32_t byte = 0; byte < 256; byte++)
	{
		const bool digit = may_begin_digit(byte) && bfi_bits_any(b->pattern->digits);
		BfiBits takers = {0};
		int32_t k = 1;

		for (int32_t i = 0; i < b->pattern->n_positions; i++)
			takers.words[i / 64] |= (uint64_t) bfi_bits_has(&b->pattern->bytes[i], byte)
									<< (i % 64);
		while (k < b->width && (memcmp(&b->positions[k], &takers, sizeof takers) != 0 ||
								b->may_be_digit[k] != digit))
			k++;
		b->positions[k] = takers;
		b->may_be_digit[k] = digit;
		b->width += k == b->width;
		/* Bytes that UTF-8 lacks share a class, so there are fewer than 255. */
		b->out->classes[byte] = (uint8_t) k;
	}
	b->states_max = UINT16_MAX / b->width < STATES_MAX ? UINT16_MAX / b->width : STATES_MAX;
}

static BfStatus
row_of(Builder *b, const State *s, uint16_t *row, BfError *err)
{
	int64_t *number;

	*row = DEAD;
	if (!s->accepts && !bfi_bits_any(s->next))
		return BF_OK;
	BF_TRY(bf_map_put(&b->known, s, sizeof *s, bf_map_hash(&b->known, s, sizeof *s), b->n_states,
					  &number, err));
	b->full |= *number == b->states_max;
	if (b->full)
		return BF_OK;
	if (*number == b->n_states)
		b->states[b->n_states++] = *s;
	*row = (uint16_t) (*number * b->width);
	return BF_OK;
}

static BfiBits
followers(const BfiPattern *p, BfiBits taken)
{
	BfiBits next = {0};

	for (int32_t w = 0; w < 4; w++)
		for (uint64_t left = taken.words[w]; left != 0; left &= left - 1)
			next = bfi_bits_or(next, p->follow[w * 64 + __builtin_ctzll(left)]);
	return next;
}

/* A state is final if it accepts and leads only to such states. */
static void
mark_final_states(Builder *b, int32_t first)
{
	uint16_t *table = b->out->table;

	for (bool changed = true; changed;)
	{
		changed = false;
		for (int32_t row = (b->n_states - 1) * b->width; row >= first * b->width; row -= b->width)
			for (int32_t k = 1; k < b->width && (table[row] & BFI_STATE_FINAL) != 0; k++)
				if (table[table[row + k]] != (BFI_STATE_ACCEPTS | BFI_STATE_FINAL))
				{
					table[row] = BFI_STATE_ACCEPTS;
					changed = true;
				}
	}
}

/* The automaton of the segments from `first` to before `end`. If it `searches`, it accepts the
 * texts that contain a match. */
static BfStatus
build(Builder *b, int32_t first, int32_t end, bool searches, uint16_t *start, BfError *err)
{
	const BfiPattern *p = b->pattern;
	const int32_t first_state = b->n_states;
	BfiFragment f = {.nullable = true};
	BfiBits own = {0};
	State restart = {0};

	for (int32_t i = first; i < end; i++)
		f = bfi_fragment_then(f, p->segments[i].fragment);
	/* Positions are never followed by those of an earlier segment. */
	bfi_bits_add(&own, 0, (end < p->n_segments ? p->segments[end].start : p->n_positions) - 1);
	if (searches && !p->at_start)
		restart = (State){f.first, f.nullable};
	bf_map_init(&b->known, b->arena, 0);
	BF_TRY(row_of(b, &(State){f.first, f.nullable}, start, err));
	for (int32_t i = first_state; i < b->n_states && !b->full; i++)
	{
		const State *s = &b->states[i];
		uint16_t *row = b->out->table + (size_t) i * (size_t) b->width;

		row[0] = s->accepts ? BFI_STATE_ACCEPTS | BFI_STATE_FINAL : 0;
		for (int32_t k = 1; k < b->width; k++)
		{
			const BfiBits taken = bfi_bits_and(s->next, b->positions[k]);
			const State next = {bfi_bits_or(bfi_bits_and(followers(p, taken), own), restart.next),
								restart.accepts || bfi_bits_any(bfi_bits_and(taken, f.last))};

			if (searches && !p->at_end && s->accepts)
				row[k] = (uint16_t) (i * b->width);
			else if (b->may_be_digit[k] && bfi_bits_any(bfi_bits_and(s->next, p->digits)))
				row[k] = (uint16_t) (UNKNOWN * b->width);
			else
				BF_TRY(row_of(b, &next, &row[k], err));
		}
	}
	if (!b->full)
		mark_final_states(b, first_state);
	return BF_OK;
}

/* false: a group that is asked for is not a segment. */
static bool
find_groups(const BfiPattern *p, uint32_t parts, BfiAutomata *out)
{
	uint32_t missing = parts & ~1U;

	for (int32_t i = 0; i < p->n_segments && missing != 0; i++)
	{
		const int32_t group = p->segments[i].group < BF_REGEX_PARTS ? p->segments[i].group : 0;

		missing &= ~(1U << group);
		out->groups[out->n_segments++] = (uint8_t) group;
	}
	return missing == 0;
}

static BfStatus
build_all(BfArena *a, const BfiPattern *p, uint32_t parts, BfView *automata, BfError *err)
{
	BfiAutomata head = {.at_start = p->at_start, .at_end = p->at_end};
	Builder *b;

	if (p->inexact || !find_groups(p, parts, &head))
		return BF_OK;
	BF_NEW(a, b, 1, err);
	b->arena = a;
	b->pattern = p;
	b->out = &head;
	find_classes(b);
	BF_TRY_PTR(a, b->out,
			   bf_arena_alloc(a, sizeof head + (size_t) b->states_max * (size_t) b->width * 2),
			   err);
	memcpy(b->out, &head, sizeof head);
	memset(b->out->table, 0, (size_t) b->width * 2 * sizeof *b->out->table);
	b->out->table[DEAD] = BFI_STATE_FINAL;
	b->out->table[(size_t) UNKNOWN * (size_t) b->width] = BFI_STATE_FINAL | BFI_STATE_UNKNOWN;
	b->n_states = 2;
	BF_TRY(build(b, 0, p->n_segments, parts == 0, &b->out->whole, err));
	for (int32_t i = 0; i < head.n_segments; i++)
	{
		BF_TRY(build(b, i, i + 1, false, &b->out->segments[i], err));
		BF_TRY(build(b, i + 1, p->n_segments, false, &b->out->rests[i], err));
	}
	if (!b->full)
		*automata =
			(BfView){(const uint8_t *) b->out,
					 (uint32_t) (sizeof head + (size_t) b->n_states * (size_t) b->width * 2)};
	return BF_OK;
}

/* The work is done in an arena of its own, since it needs much more memory than the result. */
BfStatus
bf_regex_compile(BfArena *a, BfView pattern, const BfRegexOptions *options, BfRegex *out,
				 BfError *err)
{
	BfiPattern *p;
	BfArena *work;
	BfStatus status;

	BF_TRY(bf_arena_child(a, "regular expression", SIZE_MAX, &work, err));
	BF_NEW(work, p, 1, err);
	status = bfi_regex_parse(a, pattern, options, p, out, err);
	if (status == BF_OK)
		status = build_all(work, p, options->parts, &out->automata, err);
	if (status == BF_OK && out->automata.len > 0)
		BF_TRY_PTR(a, out->automata.ptr, bf_arena_memdup(a, out->automata.ptr, out->automata.len),
				   err);
	bf_arena_reset(work);
	return status;
}
