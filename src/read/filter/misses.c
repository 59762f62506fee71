/*
 * read/filter/misses.c: see misses.h.
 */
#include "read/filter/misses.h"

#include "base/sort.h"

#define PREDICATE_BYTES_MAX 8192
#define RANGES_MAX 1024 /* of a part; further ones are not noted */

struct BfMisses
{
	BfStash *stash;		   /* borrowed */
	int64_t *rows_skipped; /* borrowed */
	BfStashKey key;
	int64_t origin;
	bool noting; /* a part has begun of which nothing was known */
	BfRangeSet failed;
};

/* A predicate as bytes, of which no other's are the beginning. */
typedef struct Spelling
{
	BfArena *arena;
	const BfMissesFile *file;
	const BfSchema *schema;
	uint8_t *at;
	uint8_t *end;
	bool refused;
} Spelling;

_Static_assert(sizeof(BfType) == 4 * sizeof(int32_t), "a type has no padding");

static void
put(Spelling *s, const void *p, size_t n)
{
	s->refused |= n > (size_t) (s->end - s->at);
	if (s->refused || n == 0)
		return;
	memcpy(s->at, p, n);
	s->at += n;
}

static void
spell_value(Spelling *s, const BfValue *v)
{
	BfStorage storage = bf_type_storage(v->type);

	put(s, &v->type, sizeof v->type);
	if (v->is_null || storage == BF_STORE_NESTED)
		s->refused = true;
	else if (storage != BF_STORE_VIEW)
		put(s, &v->v, bf_storage_size(storage));
	else
	{
		put(s, &v->v.view.len, sizeof v->v.view.len);
		put(s, v->v.view.ptr, v->v.view.len);
	}
}

static void
spell_member(Spelling *s, const BfMemberColumn *member)
{
	const int32_t n_names = member != NULL ? member->n_names : -1;

	put(s, &n_names, sizeof n_names);
	if (member != NULL)
		put(s, &member->part, sizeof member->part);
	for (int32_t i = 0; i < n_names; i++)
	{
		put(s, &member->names[i].len, sizeof member->names[i].len);
		put(s, member->names[i].ptr, member->names[i].len);
	}
}

static void
spell_leaf(Spelling *s, const BfPred *p)
{
	int32_t column = s->file->column_of(s->file->arg, p->field);

	BF_ASSERT(p->field >= 0 && p->field < s->schema->n_fields);
	s->refused |= column < 0;
	put(s, &column, sizeof column);
	spell_member(s, s->file->member_of != NULL ? s->file->member_of(s->file->arg, p->field) : NULL);
	put(s, &s->schema->fields[p->field].type, sizeof(BfType));
	put(s, &p->n_values, sizeof p->n_values);
	for (int32_t i = 0; i < p->n_values && !s->refused; i++)
		spell_value(s, &p->values[i]);
}

static int
compare_spellings(const void *x, const void *y)
{
	return bf_view_compare(*(const BfView *) x, *(const BfView *) y);
}

static BfStatus
spell(Spelling *s, const BfPred *p, int depth, BfError *err)
{
	BfView *children;
	uint8_t *start;

	s->refused |= depth >= BF_PRED_DEPTH_MAX;
	put(s, &p->kind, sizeof p->kind);
	if (s->refused || p->kind <= BF_PRED_UNKNOWN)
		return BF_OK;
	if (p->kind != BF_PRED_AND && p->kind != BF_PRED_OR)
	{
		spell_leaf(s, p);
		return BF_OK;
	}
	put(s, &p->n_children, sizeof p->n_children);
	start = s->at;
	BF_NEW(s->arena, children, p->n_children, err);
	for (int32_t i = 0; i < p->n_children && !s->refused; i++)
	{
		const uint8_t *from = s->at;

		BF_TRY(spell(s, p->children[i], depth + 1, err));
		children[i].len = (uint32_t) (s->at - from);
		BF_TRY_PTR(s->arena, children[i].ptr, bf_arena_memdup(s->arena, from, children[i].len),
				   err);
	}
	if (s->refused)
		return BF_OK;
	bf_sort(children, (size_t) p->n_children, sizeof *children, compare_spellings);
	s->at = start;
	for (int32_t i = 0; i < p->n_children; i++)
		put(s, children[i].ptr, children[i].len);
	BF_ASSERT(!s->refused);
	return BF_OK;
}

BfStatus
bf_misses_new(BfArena *a, BfStash *stash, const BfMissesFile *file, const BfSchema *schema,
			  const BfPred *pred, int64_t *rows_skipped, BfMisses **out, BfError *err)
{
	Spelling s = {.arena = a, .file = file, .schema = schema};
	uint8_t *key;
	BfMisses *m;

	*out = NULL;
	if (file->identity.len == 0)
		return BF_OK;
	BF_NEW_RAW(a, key, file->identity.len + PREDICATE_BYTES_MAX, err);
	s.at = key;
	s.end = key + file->identity.len + PREDICATE_BYTES_MAX;
	put(&s, file->identity.ptr, file->identity.len);
	put(&s, &file->verified, sizeof file->verified);
	BF_TRY(spell(&s, pred, 0, err));
	if (s.refused)
		return BF_OK;
	BF_NEW(a, m, 1, err);
	BF_NEW_RAW(a, m->failed.ranges, RANGES_MAX, err);
	m->stash = stash;
	m->rows_skipped = rows_skipped;
	m->key.of = (BfView){key, (uint32_t) (s.at - key)};
	*out = m;
	return BF_OK;
}

BfStatus
bf_misses_begin(BfMisses *m, BfArena *a, int64_t origin, BfRangeSet *rows, BfError *err)
{
	const BfRangeSet all = *rows;
	int64_t bytes;

	m->noting = false;
	if (all.n == 0 || all.n > BF_RANGESET_RANGES_MAX - RANGES_MAX)
		return BF_OK;
	m->origin = origin;
	m->key = (BfStashKey){m->key.of, {origin, all.ranges[0].first, bf_rangeset_count(&all)}};
	bytes = bf_stash_get(m->stash, &m->key, 0, m->failed.ranges, RANGES_MAX * sizeof(BfRange));
	m->noting = bytes < 0;
	m->failed.n = bytes < 0 ? 0 : (int32_t) ((size_t) bytes / sizeof(BfRange));
	BF_ASSERT(m->failed.n <= RANGES_MAX);
	BF_TRY(bf_rangeset_subtract(a, &all, &m->failed, rows, err));
	*m->rows_skipped += bf_rangeset_count(&all) - bf_rangeset_count(rows);
	return BF_OK;
}

void
bf_misses_note(BfMisses *m, int64_t first, int64_t n)
{
	BfRange *next;

	if (m == NULL || !m->noting)
		return;
	first -= m->origin;
	next = m->failed.ranges + m->failed.n;
	BF_ASSERT(n > 0 && first > (m->failed.n == 0 ? -1 : next[-1].last));
	if (m->failed.n > 0 && next[-1].last + 1 == first)
		next[-1].last += n;
	else if (m->failed.n < RANGES_MAX)
		m->failed.ranges[m->failed.n++] = (BfRange){first, first + n - 1};
}

void
bf_misses_end(BfMisses *m)
{
	BfView ranges;

	if (m == NULL || !m->noting)
		return;
	m->noting = false;
	ranges = (BfView){(const uint8_t *) m->failed.ranges,
					  (uint32_t) m->failed.n * (uint32_t) sizeof(BfRange)};
	if (ranges.len > 0)
		bf_stash_put(m->stash, &m->key, &ranges, 1);
}
