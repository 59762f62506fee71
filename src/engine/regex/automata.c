/*
 * engine/regex/automata.c: deterministic automata out of positions; see internal.h.
 *
 * A state is the set of positions that the next byte can take, and whether the text so far matches.
 */
#include "engine/regex/internal.h"

#include "base/map.h"

/* The most states of all automata of a pattern. This bounds the time to plan a query. */
#define STATES_MAX 1024
/* The most columns of a row. A byte holds the number of a column. */
#define WIDTH_MAX 256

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
	int32_t width;				  /* of a row */
	BfiBits positions[WIDTH_MAX]; /* by column: those that take its bytes */
	int32_t first_plain;		  /* the columns before it lead to BFI_UNKNOWN */
	State states[STATES_MAX];	  /* by the number of the row */
	int32_t n_states;
	int32_t states_max;
	BfMap known; /* the states of the automaton that is being built */
	bool full;
} Builder;

/* Bytes that no position tells apart share a column. */
static uint8_t
column_of(Builder *b, BfiBits takers)
{
	int32_t k = b->first_plain;

	while (k < b->width && memcmp(&b->positions[k], &takers, sizeof takers) != 0)
		k++;
	b->full |= k == WIDTH_MAX;
	if (b->full)
		return 0;
	b->positions[k] = takers;
	b->width += k == b->width;
	return (uint8_t) k;
}

/* The columns of a first byte, for each combination of the pattern's classes. */
static void
add_lead_columns(Builder *b, int32_t byte, BfiBits takers)
{
	for (uint32_t classes = 0; classes < 1U << BF_REGEX_CLASSES; classes++)
	{
		BfiBits opposite = {0};

		if ((classes & ~(uint32_t) b->out->classes) != 0)
			continue;
		for (int32_t i = 0; i < BF_REGEX_CLASSES; i++)
			if ((classes >> i & 1) != 0)
				opposite = bfi_bits_or(opposite, b->pattern->of_class[i]);
		for (int w = 0; w < 4; w++)
			opposite.words[w] ^= takers.words[w];
		b->out->lead_columns[classes][byte - BFI_FIRST_LEAD] = column_of(b, opposite);
	}
	b->out->columns[byte] = 1;
}

static void
find_columns(Builder *b)
{
	for (int32_t i = 0; i < BF_REGEX_CLASSES; i++)
		b->out->classes |= (uint8_t) (bfi_bits_any(b->pattern->of_class[i]) << i);
	b->width = b->first_plain = b->out->classes != 0 ? 2 : 1;
	for (int32_t byte = 0; byte < 256; byte++)
	{
		BfiBits takers = {0};

		for (int32_t i = 0; i < b->pattern->n_positions; i++)
			takers.words[i / 64] |= (uint64_t) bfi_bits_has(&b->pattern->bytes[i], byte)
									<< (i % 64);
		if (byte >= BFI_FIRST_LEAD && b->out->classes != 0)
			add_lead_columns(b, byte, takers);
		else
			b->out->columns[byte] = column_of(b, takers);
	}
	b->out->unknown = (uint16_t) (BFI_UNKNOWN * b->width);
	b->states_max = UINT16_MAX / b->width < STATES_MAX ? UINT16_MAX / b->width : STATES_MAX;
}

static BfStatus
row_of(Builder *b, const State *s, uint16_t *row, BfError *err)
{
	int64_t *number;

	*row = BFI_DEAD;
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
			for (int32_t k = b->first_plain; k < b->width && (table[row] & BFI_STATE_FINAL) != 0;
				 k++)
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
		for (int32_t k = 1; k < b->first_plain; k++)
			row[k] = b->out->unknown;
		for (int32_t k = b->first_plain; k < b->width; k++)
		{
			const BfiBits taken = bfi_bits_and(s->next, b->positions[k]);
			const State next = {bfi_bits_or(bfi_bits_and(followers(p, taken), own), restart.next),
								restart.accepts || bfi_bits_any(bfi_bits_and(taken, f.last))};

			if (searches && !p->at_end && s->accepts)
				row[k] = (uint16_t) (i * b->width);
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

/* Copies the members of the classes behind the table. Returns the size of the whole. */
static uint32_t
append_members(const Builder *b, const BfRegexOptions *options)
{
	size_t size = sizeof *b->out + (size_t) b->n_states * (size_t) b->width * 2;

	for (int32_t i = 0; i < BF_REGEX_CLASSES; i++)
		if ((b->out->classes >> i & 1) != 0)
		{
			b->out->members_at[i] = (uint32_t) size;
			memcpy((uint8_t *) b->out + size, options->members[i], BF_REGEX_MEMBERS_BYTES);
			size += BF_REGEX_MEMBERS_BYTES;
		}
	return (uint32_t) size;
}

static BfStatus
build_all(BfArena *a, const BfiPattern *p, const BfRegexOptions *options, BfView *automata,
		  BfError *err)
{
	BfiAutomata head = {.at_start = p->at_start, .at_end = p->at_end};
	Builder *b;

	if (p->inexact || !find_groups(p, options->parts, &head))
		return BF_OK;
	BF_NEW(a, b, 1, err);
	b->arena = a;
	b->pattern = p;
	b->out = &head;
	find_columns(b);
	BF_TRY_PTR(
		a, b->out,
		bf_arena_alloc(a, sizeof head + (size_t) b->states_max * (size_t) b->width * 2 +
							  (size_t) __builtin_popcount(head.classes) * BF_REGEX_MEMBERS_BYTES),
		err);
	memcpy(b->out, &head, sizeof head);
	memset(b->out->table, 0, (size_t) b->width * 2 * sizeof *b->out->table);
	b->out->table[BFI_DEAD] = BFI_STATE_FINAL;
	b->out->table[head.unknown] = BFI_STATE_FINAL | BFI_STATE_UNKNOWN;
	b->n_states = 2;
	BF_TRY(build(b, 0, p->n_segments, options->parts == 0, &b->out->whole, err));
	for (int32_t i = 0; i < head.n_segments; i++)
	{
		BF_TRY(build(b, i, i + 1, false, &b->out->segments[i], err));
		BF_TRY(build(b, i + 1, p->n_segments, false, &b->out->rests[i], err));
	}
	if (!b->full)
		*automata = (BfView){(const uint8_t *) b->out, append_members(b, options)};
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
	if (status == BF_OK && out->lacks == 0)
		status = build_all(work, p, options, &out->automata, err);
	if (status == BF_OK && out->automata.len > 0)
		BF_TRY_PTR(a, out->automata.ptr, bf_arena_memdup(a, out->automata.ptr, out->automata.len),
				   err);
	bf_arena_reset(work);
	return status;
}
