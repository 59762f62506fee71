/*
 * mirror/older_writers.c: see older_writers.h.
 */
#include "mirror/older_writers.h"

#include "mirror/labels.h"
#include "mirror/transactions.h"

#include <string.h>

/* ---- the hashes of events; 0: there is no such event ---- */

static uint32_t
mix(uint32_t hash, uint32_t more)
{
	hash = (hash ^ more) * UINT32_C(16777619);
	hash ^= hash >> 15;
	return hash != 0 ? hash : 1;
}

static uint32_t
of_leaf(const BfSourceLeaf *leaf)
{
	return leaf->published != NULL ? bf_label_hash(leaf->published) : 0;
}

static uint32_t
of_type(const BfSourceShape *table, const BfSourceColumn *c)
{
	return c != NULL && c->type_parts.n > 0
			   ? mix(mix(mix(0, table->relid), (uint16_t) c->attnum), c->typid)
			   : 0;
}

static uint32_t
of_parts(const BfSourceShape *table, const BfSourceColumn *c)
{
	uint32_t hash = of_type(table, c);

	for (int32_t i = 0; hash != 0 && i < c->type_parts.n; i++)
		hash = mix(hash, bf_label_hash(c->type_parts.all[i]));
	return hash;
}

/* The shape's entries are numbered: first those of the leaves, then two for each column. */
static int32_t
count_awaited(const BfSourceShape *shape, BfAwaited awaited)
{
	return awaited == BF_AWAITS_NOTHING
			   ? 0
			   : shape->n_leaves + (awaited == BF_AWAITS_ALL ? 2 * shape->n_columns : 0);
}

/* With `in`, the entry that the same column has there. */
static uint32_t
entry_at(const BfSourceShape *shape, int32_t i, const BfSourceShape *in)
{
	const int32_t k = i - shape->n_leaves;
	const BfSourceColumn *c;

	if (k < 0)
		return of_leaf(&shape->leaves[i]);
	c = in != NULL ? bf_shape_column(in, shape->columns[k / 2].attnum) : &shape->columns[k / 2];
	return (k % 2 == 0 ? of_type : of_parts)(in != NULL ? in : shape, c);
}

/* Returns the place of the entry's transaction id, or NULL. */
static uint32_t *
find(BfSourceIds numbers, uint32_t entry)
{
	for (int32_t i = 0; entry != 0 && i + 1 < numbers.n; i += 2)
		if (numbers.all[i] == entry)
			return &numbers.all[i + 1];
	return NULL;
}

static uint32_t
id_of(BfSourceIds numbers, uint32_t entry)
{
	const uint32_t *below = find(numbers, entry);

	return below != NULL ? *below : 0;
}

static bool
precedes(uint32_t a, uint32_t b)
{
	return a - b > INT32_MAX;
}

/* ---- waiting ---- */

int32_t
bf_entries_room(const BfSourceShape *shape)
{
	return 2 * count_awaited(shape, BF_AWAITS_ALL);
}

/* Is it the entry of a column's type, whose texts have changed since they got their entry? Then the
 * type is as little known as a new one. Added labels come last, and change no text. */
static bool
is_outworn(const BfEntries *e, int32_t i)
{
	const int32_t k = i - e->shape->n_leaves;
	const BfSourceColumn *c = k >= 0 && k % 2 == 0 ? &e->shape->columns[k / 2] : NULL;
	uint32_t hash = of_type(e->shape, c);
	bool is_changed = c != NULL && find(e->numbers, hash) != NULL;

	for (int32_t n = 0; is_changed && n < c->type_parts.n; n++)
	{
		hash = mix(hash, bf_label_hash(c->type_parts.all[n]));
		is_changed = find(e->numbers, hash) == NULL;
	}
	return is_changed;
}

/* An id that seems to lie ahead is from before a wraparound. */
BfSourceIds
bf_entries_renew(const BfEntries *e, const BfSourceShape *stored, uint32_t next, uint32_t *room)
{
	BfSourceIds out = {0, room};

	for (int32_t i = 0; i < count_awaited(e->shape, BF_AWAITS_ALL); i++)
	{
		const uint32_t entry = entry_at(e->shape, i, NULL);
		const bool is_new = is_outworn(e, i);
		const uint32_t *known = is_new ? NULL : find(e->numbers, entry);

		if (entry == 0 || find(out, entry) != NULL)
			continue;
		if (known == NULL && !is_new && i >= count_awaited(e->shape, e->awaited) &&
			(i < e->shape->n_leaves || (stored != NULL && entry_at(e->shape, i, stored) == entry)))
			continue;
		room[out.n++] = entry;
		room[out.n++] = known != NULL && (*known == 0 || !precedes(next, *known)) ? *known : next;
	}
	return out;
}

static bool
is_open(const BfEntries *e, uint32_t entry)
{
	const uint32_t *below = find(e->numbers, entry);

	return entry != 0 && (below == NULL || *below != 0);
}

bool
bf_copy_must_wait(const BfEntries *e, const BfSourceLeaf *leaf)
{
	for (int32_t i = e->shape->n_leaves; i < count_awaited(e->shape, e->awaited); i++)
		if (is_open(e, entry_at(e->shape, i, NULL)))
			return true;
	return e->awaited != BF_AWAITS_NOTHING && is_open(e, of_leaf(leaf));
}

uint32_t
bf_entries_newest(const BfEntries *e)
{
	uint32_t newest = 0;

	for (int32_t i = 0; i < count_awaited(e->shape, e->awaited); i++)
	{
		const uint32_t below = id_of(e->numbers, entry_at(e->shape, i, NULL));

		if (below != 0 && (newest == 0 || precedes(newest, below)))
			newest = below;
	}
	return newest;
}

void
bf_entries_close(const BfEntries *e)
{
	for (int32_t i = 0; i < count_awaited(e->shape, e->awaited); i++)
	{
		uint32_t *below = find(e->numbers, entry_at(e->shape, i, NULL));

		if (below != NULL)
			*below = 0;
	}
}

/* ---- doubts ---- */

bool
bf_stale_text_check(BfSourceIds entries, const BfSourceShape *old, const BfSourceColumn *c,
					BfStaleTextCheck *out)
{
	const BfSourceColumn *before = bf_shape_column(old, c->attnum);

	*out = (BfStaleTextCheck){
		c,
		{of_type(old, before) != of_type(old, c), id_of(entries, of_type(old, c))},
		{of_parts(old, before) != of_parts(old, c), id_of(entries, of_parts(old, c))}};
	return out->of_parts.all || out->of_type.below != 0 || out->of_parts.below != 0;
}

static bool
is_unaware(BfOlderWriters u, uint32_t xid)
{
	return u.all || (u.below != 0 && precedes(xid, u.below));
}

/* May the label have got its name after the transaction wrote? Nothing tells when the labels of a
 * column's new type were changed. For a label that was added to a known type, the order of the ids
 * stands for that of the commits, or each use of two new labels would cost a copy. */
static bool
is_recent(const BfStaleTextCheck *d, const char *part, uint32_t xid)
{
	const char *label = bf_part_label(part);

	return label != NULL && (bf_xid_is_recent(bf_part_xmin(part), xid) ||
							 (is_unaware(d->of_type, xid) &&
							  bf_source_texts_have(d->column->own_type.changed, label)));
}

/* A label can have taken the name of another one only if both have changed. */
static bool
may_be_reused(const BfStaleTextCheck *d, const char *part, uint32_t xid)
{
	int32_t n_recent = 0;

	if (!is_recent(d, part, xid))
		return false;
	for (int32_t i = 0; i < d->column->type_parts.n; i++)
		n_recent += is_recent(d, d->column->type_parts.all[i], xid);
	return n_recent > 1;
}

static bool
is_text_of(const char *text, const char *end, bool has_escapes, const char *label)
{
	for (; text < end; text++, label++)
	{
		text += has_escapes && *text == '\\';
		if (*label == '\0' || *text != *label)
			return false;
	}
	return *label == '\0';
}

static bool
allows_label(const BfStaleTextCheck *d, const char *text, const char *end, bool has_escapes,
			 uint32_t xid)
{
	const BfSourceTexts parts = d->column->type_parts;

	for (int32_t i = 0; d->column->own_type.is_enum && i < parts.n; i++)
	{
		const char *label = bf_part_label(parts.all[i]);

		if (label != NULL && is_text_of(text, end, has_escapes, label))
			return !may_be_reused(d, parts.all[i], xid);
	}
	return false;
}

static const char *
end_of_quoted(const char *text)
{
	while (*text != '\0' && *text != '"')
		text += text[0] == '\\' && text[1] != '\0' ? 2 : 1;
	return text;
}

bool
bf_text_is_current(const BfStaleTextCheck *d, const char *text, uint32_t xid)
{
	if (!is_unaware(d->of_type, xid) && !is_unaware(d->of_parts, xid))
		return true;
	if (d->column->n_dims == 0)
		return allows_label(d, text, text + strlen(text), false, xid);
	for (text += strspn(text, "{,}"); *text != '\0'; text += strspn(text, "{,}"))
	{
		const bool is_quoted = *text == '"';
		const char *end = is_quoted ? end_of_quoted(++text) : text + strcspn(text, "{,}");

		if ((is_quoted || !is_text_of(text, end, false, "NULL")) &&
			!allows_label(d, text, end, is_quoted, xid))
			return false;
		text = end + (is_quoted && *end == '"');
	}
	return true;
}
