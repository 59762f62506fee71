/*
 * engine/compute/feed_numbers.c: a lane of numerics, of the parts of a member vector; see feed.h.
 *
 * As long as a column has shown only few values, the lane is a dictionary of them.
 */
#include "engine/compute/feed_internal.h"

#include "engine/compute/numeric_held.h"

#define ENTRIES_MAX 256
#define SLOT_BITS 11

struct BfFeedNumbers
{
	uint64_t epoch;
	int32_t n_entries; /* above ENTRIES_MAX if there are too many values */
	uint16_t slots[BF_MEMBER_DECIMAL + 1][1 << SLOT_BITS]; /* by part: an entry's code; 0: free */
	int64_t numbers[ENTRIES_MAX];
	/* The entries, of which the first stands for the rows without a value; later a batch's rows. */
	BfiHeldNumerics made;
	uint8_t bytes[ENTRIES_MAX][BF_NUMERIC_BYTES];
};

/* The rows that count and have a value in one part. */
typedef struct Part
{
	BfLane values;
	uint64_t rows[BF_VALIDITY_WORDS];
} Part;

/* Most values of the part DECIMAL are stored without a division by their scale. */
static inline void
make_numeric(BfiHeldNumerics *made, int64_t at, BfMemberPart part, int64_t number, uint8_t *to)
{
	const int64_t padded = number >> BF_MEMBER_DECIMAL_SHIFT;
	const uint64_t size = (uint64_t) (padded < 0 ? -padded : padded);
	const int32_t scale = (int32_t) (number & BF_MEMBER_DECIMAL_SCALE);
	const BfiSmall d =
		part == BF_MEMBER_DECIMAL
			? (BfiSmall){bfi_without_zeros(padded, BF_MEMBER_DECIMAL_SCALE - scale), scale}
			: (BfiSmall){number, 0};

	_Static_assert(BF_MEMBER_DECIMAL_SCALE == 7,
				   "ten times the value has two stored digits behind");
	made->values[at] = bfi_hold_small(d);
	made->views[at] = part == BF_MEMBER_DECIMAL && size - 1 < (uint64_t) bf_powers_of_ten[15] - 1
						  ? bfi_small_put(size * 10, 2, number < 0, scale, to)
						  : bfi_small_encode(d, to);
}

/* Returns 0 if the dictionary is full. */
static inline uint32_t
code_of(BfFeedNumbers *d, BfMemberPart part, int64_t number)
{
	uint64_t at = (uint64_t) number * UINT64_C(0x9e3779b97f4a7c15) >> (64 - SLOT_BITS);
	uint16_t *slots = d->slots[part];

	for (; slots[at] != 0; at = (at + 1) % (1 << SLOT_BITS))
		if (d->numbers[slots[at]] == number)
			return slots[at];
	if (d->n_entries >= ENTRIES_MAX)
	{
		d->n_entries = ENTRIES_MAX + 1;
		return 0;
	}
	d->numbers[d->n_entries] = number;
	make_numeric(&d->made, d->n_entries, part, number, d->bytes[d->n_entries]);
	return slots[at] = (uint16_t) d->n_entries++;
}

static bool
make_codes(BfFeedNumbers *d, const Part *parts, int32_t n, uint32_t *codes)
{
	memset(codes, 0, (size_t) n * sizeof *codes);
	for (BfMemberPart part = 0; part <= BF_MEMBER_DECIMAL; part++)
		BF_EACH_ROW(parts[part].rows, n,
					codes[i] = code_of(d, part, parts[part].values.data.ints[i]));
	return d->n_entries <= ENTRIES_MAX;
}

static bool
make_views(BfArena *a, const Part *parts, int32_t n, BfiHeldNumerics *made)
{
	uint8_t *room = bf_arena_alloc_array(a, (size_t) n, BF_NUMERIC_BYTES);

	if (room == NULL)
		return false;
	bfi_held_clear(made, n);
	for (BfMemberPart part = 0; part <= BF_MEMBER_DECIMAL; part++)
		BF_EACH_ROW(parts[part].rows, n, {
			make_numeric(made, i, part, parts[part].values.data.ints[i], room);
			room += made->views[i].len;
		});
	return true;
}

/* Sets the validity in the input's room. Returns false if a value is no number. */
static bool
load_parts(const BfFeed *f, BfFeedInput *in, const BfVector *v, Part *parts)
{
	memset(in->room.valid, 0, sizeof in->room.valid);
	for (BfMemberPart part = 0; part < BF_MEMBER_PARTS; part++)
	{
		const BfVector *values = &v->children[part];
		BfLaneRoom room;

		if (values->form == BF_VEC_CONST && !bf_valid(values->validity, 0))
			continue;
		room.data = bf_arena_alloc_array(in->made, (size_t) f->n, sizeof(int64_t));
		if (part > BF_MEMBER_DECIMAL || values->form == BF_VEC_DICT || room.data == NULL ||
			!bf_lane_of_vector(values, f->list, f->n, 0, &room, &parts[part].values))
			return false;
		for (int32_t w = 0; w < bf_lane_words(f->n); w++)
		{
			parts[part].rows[w] =
				f->rows[w] & bf_lane_valid(&parts[part].values, w) & ~in->room.valid[w];
			in->room.valid[w] |= parts[part].rows[w];
		}
		parts[part].values.valid = NULL;
	}
	return true;
}

static BfFeedNumbers *
new_dictionary(BfArena *a)
{
	BfFeedNumbers *d = bf_arena_alloc(a, sizeof *d);

	if (d == NULL)
		return NULL;
	memset(d, 0, sizeof *d);
	d->epoch = bf_lane_new_epoch();
	make_numeric(&d->made, d->n_entries++, BF_MEMBER_INTEGER, 0, d->bytes[0]);
	return d;
}

bool
bfi_feed_numbers(BfFeed *f, int32_t input, const BfVector *v)
{
	BfFeedInput *in = &f->inputs[input];
	BfLane *out = &f->lanes[input];
	Part parts[BF_MEMBER_DECIMAL + 1] = {0};
	BfFeedNumbers *d = in->numbers = in->numbers != NULL ? in->numbers : new_dictionary(f->arena);

	bf_arena_reset(in->made);
	in->dict = NULL;
	if (d == NULL || !load_parts(f, in, v, parts))
		return false;
	*out = bf_lane_close(&in->room, BF_LANE_BYTES, f->n);
	out->held = out->data.raw = &d->made;
	if (d->n_entries > ENTRIES_MAX || !make_codes(d, parts, f->n, in->room.data))
		return make_views(in->made, parts, f->n, &d->made);
	out->codes = in->room.data;
	out->n_entries = d->n_entries;
	out->epoch = d->epoch;
	return true;
}
