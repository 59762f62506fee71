/*
 * engine/group/merger.c: aggregates a partition by itself; see internal.h.
 *
 * A partition whose groups do not fit in memory is divided again, with another seed.
 */
#include "engine/group/internal.h"
#include "engine/group/percentile.h"

/* Beyond this, a few huge keys fill the memory, and dividing them does not help. */
#define DEPTH_MAX 8
#define SUBPARTS 16

typedef struct Level
{
	BfCollector *collector; /* NULL until needed */
	int32_t part;			/* the next of its input */
	int32_t end;
} Level;

struct BfiMerger
{
	const BfCollecting *how;
	BfParts *const *inputs;
	int32_t n_inputs;
	BfArena *arena;
	BfArena *scratch;
	BfPartsReader *reader;
	Level levels[DEPTH_MAX];
	int32_t depth;
	bool giving; /* the groups of that level's table, from this one on */
	uint32_t group;
};

BfStatus
bfi_merger_new(BfArena *a, const BfCollecting *how, BfParts *const *inputs, int32_t n_inputs,
			   BfiMerger **out, BfError *err)
{
	BfiMerger *m;

	BF_NEW(a, m, 1, err);
	*m = (BfiMerger){how, inputs, n_inputs, .arena = a};
	*out = m;
	BF_TRY(bf_arena_child(a, "percentiles", SIZE_MAX, &m->scratch, err));
	return bf_parts_reader_new(a, &how->shape, &m->reader, err);
}

void
bfi_merger_begin(BfiMerger *m, int32_t part)
{
	m->levels->part = part;
	m->levels->end = part + 1;
}

static BfStatus
make_collector(BfiMerger *m, BfError *err)
{
	BfCollecting how = *m->how;

	how.n_sets = 0;
	how.cutoff = NULL;
	how.what.of_partition = true;
	how.shape.n_parts = SUBPARTS;
	how.shape.seed += ((uint64_t) m->depth + 1) * UINT64_C(0xd6e8feb86659fd93);
	if (m->depth == DEPTH_MAX - 1)
		how.what.bytes_max = SIZE_MAX / 2;
	return bf_collector_new(m->arena, &how, &m->levels[m->depth].collector, err);
}

/* `counting`: the rows go into the table whatever the collector would do, until it overflows. */
static BfStatus
collect(BfiMerger *m, BfCollector *c, bool counting, BfError *err)
{
	BfStates s = {.n_keys = c->how.what.n_keys};

	bf_parts_rewind(m->reader);
	while (!(counting && bf_collector_overflows(c)))
	{
		BF_TRY(bf_parts_read(m->reader, &s.lanes, &s.n, err));
		if (s.n == 0)
			return BF_OK;
		bf_bits_first(s.rows, s.n, BF_VALIDITY_WORDS);
		BF_TRY(counting ? bf_aggregate_add_states(c->table, &s, err)
						: bf_collector_add(c, &s, err));
	}
	return BF_OK;
}

static BfStatus
collect_percentiles(BfiMerger *m, BfCollector *c, BfError *err)
{
	BF_TRY(collect(m, c, true, err));
	if (!bf_collector_overflows(c))
		return bf_percentiles_select(m->scratch, &c->how.what, c->table, m->reader, err);
	bf_aggregate_clear(c->table);
	return collect(m, c, false, err);
}

static BfStatus
enter_part(BfiMerger *m, Level *level, BfError *err)
{
	BfCollector *c;

	if (level->collector == NULL)
		BF_TRY(make_collector(m, err));
	c = level->collector;
	bf_collector_reset(c);
	if (m->depth == 0)
		bf_parts_seek(m->reader, m->inputs, m->n_inputs, level->part++);
	else
		bf_parts_seek(m->reader, &level[-1].collector->parts, 1, level->part++);
	BF_TRY(c->how.keeps_rows ? collect_percentiles(m, c, err) : collect(m, c, false, err));
	m->giving = c->parts == NULL;
	m->group = 0;
	if (m->giving)
		return BF_OK;
	m->depth++;
	level[1].part = 0;
	level[1].end = SUBPARTS;
	return bf_collector_flush(c, err);
}

BfStatus
bfi_merger_next(BfiMerger *m, BfStates *out, BfError *err)
{
	for (out->n = 0; out->n == 0;)
	{
		Level *level = &m->levels[m->depth];

		if (m->giving)
		{
			BF_TRY(bf_aggregate_states(level->collector->table, m->group, out, err));
			m->group += (uint32_t) out->n;
			m->giving = out->n > 0;
		}
		else if (level->part < level->end)
			BF_TRY(enter_part(m, level, err));
		else if (m->depth == 0)
			break;
		else
		{
			bf_aggregate_clear(level->collector->table);
			m->depth--;
		}
	}
	return BF_OK;
}
