/*
 * exec/compute/aggregate_merge.c: groups go from one aggregate into another; see aggregate.h.
 *
 * A chunk of packed groups is in the machine's byte order, since only this process reads it:
 *
 *   chunk   Header, group ...
 *   group   a bit for each NULL key (32), key ..., [count, fold ...] if there are folds
 *   key     nothing if it is NULL, else 64 bits, or a length (32) and bytes
 *   fold    its result unless it is a count; with Header.rare also its wraps and missed rows
 */
#include "exec/compute/aggregate_internal.h"

#include "base/map.h"

#define CHUNK_BYTES ((size_t) 16 << 10)
#define FOLD_WORDS 3

typedef struct Header
{
	int32_t n;
	int32_t rare;
} Header;

static BfLaneKind
kind_of_key(const BfAggregate *g, int32_t key)
{
	return bf_program_expr(g->what.program, g->what.keys[key])->kind;
}

static BfStatus
make_rooms(BfAggregate *g, BfError *err)
{
	if (g->groups == NULL)
		BF_TRY(bfi_aggregate_begin(g, err));
	if (g->rooms != NULL)
		return BF_OK;
	BF_NEW(g->arena, g->rooms, g->what.n_keys, err);
	for (int32_t k = 0; k < g->what.n_keys; k++)
		BF_TRY(bf_lane_room(g->arena, kind_of_key(g, k), &g->rooms[k], err));
	return BF_OK;
}

/* Sets g->ids to the groups of the n keys in the rooms. Each fold is to take all of them. */
static BfStatus
find_in_rooms(BfAggregate *g, int32_t n, BfError *err)
{
	BfLane lanes[BF_GROUPS_KEYS_MAX];
	const BfLane *keys[BF_GROUPS_KEYS_MAX];
	uint64_t rows[BF_VALIDITY_WORDS];

	for (int32_t k = 0; k < g->what.n_keys; k++)
	{
		lanes[k] = bf_lane_close(&g->rooms[k], kind_of_key(g, k), n);
		keys[k] = &lanes[k];
	}
	bf_bits_first(rows, n, BF_VALIDITY_WORDS);
	for (int32_t i = 0; i < g->what.n_folds; i++)
		memcpy(g->folds[i].rows, rows, sizeof rows);
	return bfi_aggregate_find_groups(g, keys, rows, n, err);
}

/* Merging ------------------------------------------------------------------------------------- */

/* Of n groups from `first` on, which are g->ids here; `from` may end before. */
static BfStatus
merge_counts(BfAggregate *g, BfBuffer *to, const BfBuffer *from, uint32_t first, int32_t n,
			 BfError *err)
{
	BF_TRY(bfi_compute_grow(to, from->len > 0 ? g->counts->len : 0, err));
	for (size_t i = 0; i < (size_t) n && first + i < from->len / sizeof(int64_t); i++)
		BFI_COUNTS(to)[g->ids[i]] += BFI_COUNTS(from)[first + i];
	return BF_OK;
}

static BfStatus
count_members(BfAggregate *g, const BfAggregate *from, uint32_t first, int32_t n, BfError *err)
{
	BF_TRY(bfi_compute_grow(g->members, bf_aggregate_groups(g) * sizeof(int64_t), err));
	for (uint32_t i = 0; i < (uint32_t) n; i++)
		BFI_COUNTS(g->members)
	[g->ids[i]] += !bf_groups_key(from->groups, first + i, g->what.n_keys).is_null;
	return BF_OK;
}

static BfStatus
merge_some(BfAggregate *g, const BfAggregate *from, uint32_t first, int32_t n, BfError *err)
{
	for (int32_t k = 0; k < g->what.n_keys; k++)
	{
		const BfLaneKind kind = kind_of_key(g, k);

		for (int32_t i = 0; i < n; i++)
			bf_lane_put(&g->rooms[k], kind, i,
						bf_groups_key(from->groups, first + (uint32_t) i, k));
	}
	BF_TRY(find_in_rooms(g, n, err));
	for (int32_t i = 0; i < g->what.n_folds; i++)
	{
		BfiFold *f = &g->folds[i];

		if (f->kind != BF_FOLD_COUNT)
			bfi_aggregate_fold_ints(f, BFI_COUNTS(from->folds[i].results) + first, g->ids, n);
		BF_TRY(merge_counts(g, f->wraps, from->folds[i].wraps, first, n, err));
		BF_TRY(merge_counts(g, f->missed, from->folds[i].missed, first, n, err));
	}
	if (g->what.n_keys < from->what.n_keys)
		BF_TRY(count_members(g, from, first, n, err));
	return merge_counts(g, g->counts, from->counts, first, n, err);
}

static BfStatus
merge_all(BfAggregate *g, BfAggregate *from, BfError *err)
{
	uint32_t n;

	BF_ASSERT(g->what.n_folds == from->what.n_folds);
	BF_TRY(bf_groups_settle(from->groups, err));
	n = bf_aggregate_groups(from);
	for (uint32_t first = 0; first < n; first += BF_BATCH_ROWS)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(g->arena), err));
		BF_TRY(merge_some(g, from, first,
						  (int32_t) (n - first < BF_BATCH_ROWS ? n - first : BF_BATCH_ROWS), err));
	}
	bf_aggregate_clear(from);
	return BF_OK;
}

BfStatus
bf_aggregate_merge(BfAggregate *g, BfAggregate *from, BfError *err)
{
	BF_ASSERT(g->what.n_keys == from->what.n_keys);
	if (from->groups == NULL)
		return BF_OK;
	if (g->what.n_keys > 0)
		BF_TRY(make_rooms(g, err));
	BF_TRY(bf_groups_take_unsettled(g->groups, from->groups, g->ids, err));
	return merge_all(g, from, err);
}

BfStatus
bf_aggregate_roll_up(BfAggregate *g, BfAggregate *from, BfError *err)
{
	BF_ASSERT(g->what.n_keys + 1 == from->what.n_keys && g->what.keeps_order);
	if (from->groups == NULL)
		return BF_OK;
	if (g->what.n_keys > 0)
		BF_TRY(make_rooms(g, err));
	return merge_all(g, from, err);
}

int64_t
bf_aggregate_members(const BfAggregate *g, uint32_t group)
{
	BF_ASSERT(group < g->members->len / sizeof(int64_t));
	return BFI_COUNTS(g->members)[group];
}

/* Packing ------------------------------------------------------------------------------------- */

static int64_t
word_at(const BfBuffer *b, uint32_t group)
{
	return group < b->len / sizeof(int64_t) ? BFI_COUNTS(b)[group] : 0;
}

static bool
has_rare_words(const BfAggregate *g)
{
	int64_t any = 0;

	for (const BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
	{
		any |= f->missed->len > 0;
		for (uint32_t group = 0; group < f->wraps->len / sizeof(int64_t); group++)
			any |= BFI_COUNTS(f->wraps)[group];
	}
	return any != 0;
}

static inline uint8_t *
put(uint8_t *at, const void *bytes, size_t n)
{
	memcpy(at, bytes, n);
	return at + n;
}

static inline uint8_t *
put_word(uint8_t *at, int64_t word)
{
	return put(at, &word, sizeof word);
}

typedef struct Packing
{
	const BfAggregate *from;
	const BfAggregateSink *sink;
	BfLaneKind kinds[BF_GROUPS_KEYS_MAX];
	bool rare;
	BfBuffer *chunks[BF_AGGREGATE_PARTS]; /* each begins with room for its header */
	int32_t n[BF_AGGREGATE_PARTS];
} Packing;

static BfStatus
end_chunk(Packing *p, int32_t part, BfError *err)
{
	BfBuffer *chunk = p->chunks[part];

	if (p->n[part] == 0)
		return BF_OK;
	put(chunk->data, &(Header){p->n[part], p->rare}, sizeof(Header));
	BF_TRY(p->sink->write(p->sink->arg, part, chunk->data, chunk->len, err));
	chunk->len = sizeof(Header);
	p->n[part] = 0;
	return bf_check_cancel(bf_arena_host(p->from->arena), err);
}

static uint8_t *
put_folds(const Packing *p, uint8_t *at, uint32_t group)
{
	const BfAggregate *g = p->from;

	if (g->what.n_folds > 0)
		at = put_word(at, BFI_COUNTS(g->counts)[group]);
	for (const BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
	{
		if (f->kind != BF_FOLD_COUNT)
			at = put_word(at, BFI_RESULTS(f)[group].i);
		if (p->rare)
			at = put_word(put_word(at, word_at(f->wraps, group)), word_at(f->missed, group));
	}
	return at;
}

static BfStatus
pack_group(Packing *p, uint32_t group, BfError *err)
{
	const BfAggregate *g = p->from;
	BfCell keys[BF_GROUPS_KEYS_MAX];
	size_t bytes = (size_t) (2 + g->what.n_keys + FOLD_WORDS * g->what.n_folds) * sizeof(int64_t);
	uint64_t hash = p->sink->seed;
	uint32_t nulls = 0;
	int32_t part;
	uint8_t *at;

	for (int32_t k = 0; k < g->what.n_keys; k++)
	{
		keys[k] = bf_groups_key(g->groups, group, k);
		nulls |= (uint32_t) keys[k].is_null << k;
		if (!keys[k].is_null && p->kinds[k] == BF_LANE_BYTES)
		{
			bytes += keys[k].v.view.len;
			hash = bf_hash(hash, keys[k].v.view.ptr, keys[k].v.view.len);
		}
		else
			hash = bfi_compute_mix(hash, keys[k].is_null ? 0 : (uint64_t) keys[k].v.i);
	}
	part = (int32_t) (bfi_compute_mix(hash, p->sink->seed) % BF_AGGREGATE_PARTS);
	BF_TRY(bf_buffer_reserve(p->chunks[part], bytes, err));
	at = put(p->chunks[part]->data + p->chunks[part]->len, &nulls, sizeof nulls);
	for (int32_t k = 0; k < g->what.n_keys; k++)
		if (!keys[k].is_null && p->kinds[k] != BF_LANE_BYTES)
			at = put_word(at, keys[k].v.i);
		else if (!keys[k].is_null)
			at = put(put(at, &keys[k].v.view.len, sizeof(uint32_t)), keys[k].v.view.ptr,
					 keys[k].v.view.len);
	p->chunks[part]->len = (size_t) (put_folds(p, at, group) - p->chunks[part]->data);
	if (++p->n[part] == BF_BATCH_ROWS || p->chunks[part]->len >= CHUNK_BYTES)
		BF_TRY(end_chunk(p, part, err));
	return BF_OK;
}

BfStatus
bf_aggregate_pack(BfAggregate *g, const BfAggregateSink *sink, BfError *err)
{
	Packing p = {.from = g, .sink = sink};

	if (g->groups == NULL)
		return BF_OK;
	BF_TRY(bf_groups_settle(g->groups, err));
	p.rare = has_rare_words(g);
	for (int32_t k = 0; k < g->what.n_keys; k++)
		p.kinds[k] = kind_of_key(g, k);
	for (int32_t part = 0; part < BF_AGGREGATE_PARTS; part++)
	{
		BF_TRY(bf_buffer_new(g->arena, SIZE_MAX, &p.chunks[part], err));
		BF_TRY(bfi_compute_grow(p.chunks[part], sizeof(Header), err));
	}
	for (uint32_t group = 0, n = bf_aggregate_groups(g); group < n; group++)
		BF_TRY(pack_group(&p, group, err));
	for (int32_t part = 0; part < BF_AGGREGATE_PARTS; part++)
		BF_TRY(end_chunk(&p, part, err));
	bf_aggregate_clear(g);
	return BF_OK;
}

/* Unpacking ----------------------------------------------------------------------------------- */

static inline const uint8_t *
take(const uint8_t *at, void *out, size_t n)
{
	memcpy(out, at, n);
	return at + n;
}

static const uint8_t *
take_keys(BfAggregate *g, const BfLaneKind *kinds, const uint8_t *at, int32_t row)
{
	uint32_t nulls;

	at = take(at, &nulls, sizeof nulls);
	for (int32_t k = 0; k < g->what.n_keys; k++)
	{
		BfCell key = {.is_null = (nulls >> k & 1) != 0};

		if (!key.is_null && kinds[k] != BF_LANE_BYTES)
			at = take(at, &key.v.i, sizeof key.v.i);
		else if (!key.is_null)
		{
			key.v.view.ptr = take(at, &key.v.view.len, sizeof(uint32_t));
			at = key.v.view.ptr + key.v.view.len;
		}
		bf_lane_put(&g->rooms[k], kinds[k], row, key);
	}
	return at;
}

/* Reads the next word of each group's folds. */
static void
take_words(const uint8_t **folds, int32_t n, int64_t *words)
{
	for (int32_t i = 0; i < n; i++)
		folds[i] = take(folds[i], &words[i], sizeof *words);
}

static BfStatus
add_words(BfAggregate *g, BfBuffer *to, const uint8_t **folds, int32_t n, BfError *err)
{
	BF_TRY(bfi_compute_grow(to, g->counts->len, err));
	for (int32_t i = 0; i < n; i++)
	{
		int64_t word;

		folds[i] = take(folds[i], &word, sizeof word);
		BFI_COUNTS(to)[g->ids[i]] += word;
	}
	return BF_OK;
}

static BfStatus
take_folds(BfAggregate *g, const Header *h, const uint8_t **folds, BfError *err)
{
	int64_t results[BF_BATCH_ROWS];

	BF_TRY(add_words(g, g->counts, folds, h->n, err));
	for (BfiFold *f = g->folds; f < g->folds + g->what.n_folds; f++)
	{
		if (f->kind != BF_FOLD_COUNT)
		{
			take_words(folds, h->n, results);
			bfi_aggregate_fold_ints(f, results, g->ids, h->n);
		}
		if (h->rare)
		{
			BF_TRY(add_words(g, f->wraps, folds, h->n, err));
			BF_TRY(add_words(g, f->missed, folds, h->n, err));
		}
	}
	return BF_OK;
}

BfStatus
bf_aggregate_unpack(BfAggregate *g, const uint8_t *chunk, BfError *err)
{
	const uint8_t *folds[BF_BATCH_ROWS];
	BfLaneKind kinds[BF_GROUPS_KEYS_MAX];
	size_t words = g->what.n_folds > 0;
	Header h;
	const uint8_t *at = take(chunk, &h, sizeof h);

	BF_NEVER(err, h.n < 1 || h.n > BF_BATCH_ROWS);
	BF_TRY(make_rooms(g, err));
	for (int32_t k = 0; k < g->what.n_keys; k++)
		kinds[k] = kind_of_key(g, k);
	for (int32_t i = 0; i < g->what.n_folds; i++)
		words += (size_t) (g->folds[i].kind != BF_FOLD_COUNT) + (h.rare ? 2 : 0);
	for (int32_t i = 0; i < h.n; i++)
	{
		folds[i] = take_keys(g, kinds, at, i);
		at = folds[i] + words * sizeof(int64_t);
	}
	BF_TRY(find_in_rooms(g, h.n, err));
	return g->what.n_folds > 0 ? take_folds(g, &h, folds, err) : BF_OK;
}
