/*
 * json/choice.c: see choice.h.
 *
 * The sample is spread evenly over the documents, and is visited in a scattered order. The trie of
 * its paths stops growing at a fixed size. By then it has met every frequent member, also if the
 * documents are sorted.
 */
#include "json/choice.h"

#include "base/map.h"
#include "base/minmax.h"
#include "base/sort.h"
#include "base/text.h"

#define SAMPLE_MIN 1024
#define SAMPLE_MAX 8192
/* A prime above SAMPLE_MAX, so its multiples reach every place of a sample. */
#define SAMPLE_STRIDE UINT64_C(2654435761)
#define OCCURRENCES_MIN 16
#define RARITY_MAX 2048
#define MAP_KEYS 768
#define MAP_RARITY_MAX 64
#define MEAN_BYTES_MAX 512

#define PATHS_MAX 16384
#define KEYS_MAX 4096 /* that are counted in one object */
#define SLOTS (2 * PATHS_MAX)
#define SCRATCH_BYTES_MAX ((size_t) 64 << 20)
/* An escape takes at most six bytes for one. */
#define KEY_BYTES_MAX (6 * BF_CHOICE_NAME_BYTES_MAX + 2)

const BfMemberLimits bf_member_widest_limits = {BF_CHOICE_MEMBERS_MAX, RARITY_MAX, UINT32_MAX};

typedef struct Path
{
	BfView name;
	int32_t parent;
	int32_t depth;
	int32_t n_keys;
	int32_t node; /* in the choice; 0 for a member that is not chosen */
	BfMemberCounts counts;
} Path;

typedef struct Trie
{
	BfArena *arena;
	Path *paths; /* parents come first */
	int32_t n;
	uint16_t *slots; /* indexes into `paths`; 0 = free */
} Trie;

/* ---- counting ---- */

/* Sets *out to the path of a key in an object, or to 0 if it is not counted. */
static BfStatus
find_path(Trie *t, int32_t parent, BfView key, int32_t *out, BfError *err)
{
	uint8_t room[KEY_BYTES_MAX];
	BfView name;
	size_t slot;

	*out = 0;
	if (key.len > sizeof room)
		return BF_OK;
	name = bf_json_has_escapes(key) ? bf_json_string(key, room) : bf_json_inside(key);
	slot = bf_hash((uint64_t) parent, name.ptr, name.len) % SLOTS;
	for (; t->slots[slot] != 0; slot = (slot + 1) % SLOTS)
	{
		const Path *p = &t->paths[t->slots[slot]];

		if (p->parent == parent && bf_view_equal(p->name, name))
		{
			*out = t->slots[slot];
			return BF_OK;
		}
	}
	if (t->n == PATHS_MAX || t->paths[parent].n_keys == KEYS_MAX ||
		name.len > BF_CHOICE_NAME_BYTES_MAX || !bf_utf8_is_valid(name))
		return BF_OK;
	BF_TRY_PTR(t->arena, name.ptr, bf_arena_memdup(t->arena, name.ptr, name.len), err);
	t->paths[t->n] = (Path){.name = name, .parent = parent, .depth = t->paths[parent].depth + 1};
	t->paths[parent].n_keys++;
	t->slots[slot] = (uint16_t) t->n;
	*out = t->n++;
	return BF_OK;
}

static BfStatus
count_value(Trie *t, int32_t path, BfView value, BfError *err)
{
	BfMemberCounts *c = &t->paths[path].counts;
	const BfJsonKind kind = bf_json_kind(value);
	int64_t number = 0;
	const BfMemberPart part = bf_member_part_of(value, &number);
	BfView key;

	c->n++;
	c->kinds[kind]++;
	c->parts[part]++;
	if (part == BF_MEMBER_DECIMAL)
		c->scale_max = BF_MAX(c->scale_max, (int32_t) (number & BF_MEMBER_DECIMAL_SCALE));
	if (kind != BF_JSON_OBJECT)
		c->bytes += value.len;
	if (kind != BF_JSON_OBJECT || t->paths[path].depth == BF_CHOICE_DEPTH_MAX)
		return BF_OK;
	for (BfJsonWalk w = bf_json_walk(value); bf_json_next(&w, &key, &value);)
	{
		int32_t inner;

		BF_TRY(find_path(t, path, key, &inner, err));
		if (inner > 0)
			BF_TRY(count_value(t, inner, value, err));
	}
	return BF_OK;
}

static BfStatus
count_sample(Trie *t, const BfView *documents, int32_t n, int32_t n_sampled, BfError *err)
{
	BfMemberNode root = {.parent = -1, .n_nodes = 1};
	const BfMemberTree alone = {1, &root};
	BfMemberPicker *checker;

	BF_TRY(bf_member_picker_new(t->arena, &alone, &checker, err));
	for (uint64_t i = 0; i < (uint64_t) n_sampled; i++)
	{
		const int64_t place = (int64_t) (i * SAMPLE_STRIDE % (uint64_t) n_sampled);
		const int64_t first = place * n / n_sampled;
		const int64_t width = (place + 1) * n / n_sampled - first;
		/* A fixed step would miss the members of documents that take turns. */
		const BfView text =
			documents[first + (int64_t) (bf_hash(0, &place, sizeof place) % (uint64_t) width)];
		const BfMemberHit *hits;

		BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		if (bf_member_pick(checker, text, &hits) > 0)
			BF_TRY(count_value(t, 0, bf_json_trim(text), err));
	}
	return BF_OK;
}

/* ---- choosing ---- */

static bool
is_worth_a_column(const Trie *t, const Path *p, int32_t n, int32_t n_sampled)
{
	const int64_t count = p->counts.n;
	const int64_t rarity_max = t->paths[p->parent].n_keys > MAP_KEYS ? MAP_RARITY_MAX : RARITY_MAX;

	return count * rarity_max >= n_sampled && count * n >= (int64_t) OCCURRENCES_MIN * n_sampled &&
		   p->counts.bytes <= count * MEAN_BYTES_MAX;
}

static bool
keeps_limits(const Trie *t, const Path *p, int32_t n_sampled, BfMemberLimits limits)
{
	uint32_t path_bytes = 0;

	for (const Path *step = p; step->parent >= 0; step = &t->paths[step->parent])
		path_bytes += step->name.len;
	return (int64_t) p->counts.n * limits.rarity >= n_sampled && path_bytes <= limits.path_bytes;
}

/* An object comes before its members, because it is at least as frequent. */
static int
compare_frequencies(const void *x, const void *y)
{
	const Path *a = *(Path *const *) x;
	const Path *b = *(Path *const *) y;

	return a->counts.n != b->counts.n ? b->counts.n - a->counts.n : (a > b) - (a < b);
}

static int
compare_names(const void *x, const void *y)
{
	return bf_view_compare((*(Path *const *) x)->name, (*(Path *const *) y)->name);
}

/* Appends the node of a path, and the nodes inside it. A chosen path whose object was not chosen is
 * never reached. */
static BfStatus
add_nodes(BfArena *a, Trie *t, Path *p, Path *const *chosen, int32_t n_chosen, BfMemberChoice *out,
		  BfError *err)
{
	BfMemberNode *node = &out->tree.nodes[out->tree.n];

	p->node = out->tree.n++;
	out->counts[p->node] = p->counts;
	*node = (BfMemberNode){.name = p->name, .parent = p->node > 0 ? t->paths[p->parent].node : -1};
	if (p->node > 0)
		BF_TRY_PTR(a, node->name.ptr, bf_arena_memdup(a, p->name.ptr, p->name.len), err);
	for (int32_t i = 0; i < n_chosen && p->n_keys > 0; i++)
		if (&t->paths[chosen[i]->parent] == p)
			BF_TRY(add_nodes(a, t, chosen[i], chosen, n_chosen, out, err));
	node->n_nodes = out->tree.n - p->node;
	return BF_OK;
}

static BfStatus
choose(BfArena *a, Trie *t, const BfView *documents, int32_t n, BfMemberLimits limits,
	   BfMemberChoice *out, BfError *err)
{
	const int32_t n_sampled = BF_MIN(n, BF_MAX(SAMPLE_MIN, BF_MIN(SAMPLE_MAX, n / 4)));
	const bool is_enough = n >= BF_CHOICE_DOCUMENTS_MIN;
	int32_t n_chosen = 0;
	Path **chosen;

	BF_NEW_RAW(t->arena, t->paths, is_enough ? PATHS_MAX : 1, err);
	t->paths[t->n++] = (Path){.parent = -1};
	if (is_enough)
	{
		BF_NEW(t->arena, t->slots, SLOTS, err);
		BF_TRY(count_sample(t, documents, n, n_sampled, err));
	}
	BF_NEW_RAW(t->arena, chosen, t->n, err);
	for (int32_t i = 1; i < t->n && t->paths[0].counts.kinds[BF_JSON_OBJECT] * 2 >= n_sampled; i++)
		if (is_worth_a_column(t, &t->paths[i], n, n_sampled) &&
			keeps_limits(t, &t->paths[i], n_sampled, limits))
			chosen[n_chosen++] = &t->paths[i];
	bf_sort(chosen, (size_t) n_chosen, sizeof(Path *), compare_frequencies);
	n_chosen = BF_MIN(n_chosen, limits.members);
	bf_sort(chosen, (size_t) n_chosen, sizeof(Path *), compare_names);
	*out = (BfMemberChoice){0};
	BF_NEW(a, out->tree.nodes, n_chosen + 1, err);
	BF_NEW(a, out->counts, n_chosen + 1, err);
	return add_nodes(a, t, t->paths, chosen, n_chosen, out, err);
}

BfStatus
bf_member_choose(BfArena *a, const BfView *documents, int32_t n, BfMemberLimits limits,
				 BfMemberChoice *out, BfError *err)
{
	Trie t = {0};
	BfStatus status;

	BF_ASSERT(n >= 0 && limits.members >= 0 && limits.members <= BF_CHOICE_MEMBERS_MAX);
	BF_TRY_PTR(a, t.arena, bf_arena_new(bf_arena_host(a), "paths of documents", SCRATCH_BYTES_MAX),
			   err);
	status = choose(a, &t, documents, n, limits, out, err);
	bf_arena_free(t.arena);
	return status;
}
