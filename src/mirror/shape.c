/*
 * mirror/shape.c: see shape.h.
 */
#include "mirror/shape.h"
#include "base/ascii.h"
#include "base/same_text.h"

/* Values of relreplident. */
#define IDENTITY_FULL 'f'
#define IDENTITY_NOTHING 'n'

bool
bf_source_ids_have(BfSourceIds ids, uint32_t id)
{
	for (int32_t i = 0; i < ids.n; i++)
		if (ids.all[i] == id)
			return true;
	return false;
}

static bool
is_subset(BfSourceIds part, BfSourceIds whole)
{
	for (int32_t i = 0; i < part.n; i++)
		if (!bf_source_ids_have(whole, part.all[i]))
			return false;
	return true;
}

void
bf_shape_order_leaf(const BfSourceShape *shape, BfSourceLeaf *leaf, uint32_t *room)
{
	const BfSourceIds own = leaf->attnums;

	if (own.n != shape->attnums.n)
	{
		leaf->attnums = leaf->order = shape->attnums;
		return;
	}
	for (int32_t i = 0; i < own.n; i++)
	{
		int32_t rank = 0;

		for (int32_t k = 0; k < own.n; k++)
			rank += own.all[k] < own.all[i] || (own.all[k] == own.all[i] && k < i);
		room[rank] = shape->attnums.all[i];
	}
	leaf->order = (BfSourceIds){own.n, room};
}

/* ---- one shape ---- */

BfSourceColumn *
bf_shape_column(const BfSourceShape *shape, int32_t attnum)
{
	for (int32_t i = 0; i < shape->n_columns; i++)
		if (shape->columns[i].attnum == attnum)
			return &shape->columns[i];
	return NULL;
}

BfSourceColumn *
bf_shape_column_named(const BfSourceShape *shape, const char *name)
{
	for (int32_t i = 0; i < shape->n_columns; i++)
		if (strcmp(shape->columns[i].name, name) == 0)
			return &shape->columns[i];
	return NULL;
}

const BfSourceColumn *
bf_shape_source_of(const BfSourceShape *shape, int32_t target)
{
	for (int32_t i = 0; shape != NULL && target > 0 && i < shape->n_columns; i++)
		if (shape->columns[i].target == target)
			return &shape->columns[i];
	return NULL;
}

const BfSourceLeaf *
bf_shape_leaf(const BfSourceShape *shape, uint32_t relid)
{
	for (int32_t i = 0; i < shape->n_leaves; i++)
		if (shape->leaves[i].relid == relid)
			return &shape->leaves[i];
	return NULL;
}

/* If whole rows are logged, any unique index without NULLs will do. */
BfSourceIds
bf_shape_key(const BfSourceShape *shape)
{
	const BfSourceUnique *best = NULL;
	bool is_full = shape->n_leaves > 0;

	for (int32_t i = 0; i < shape->n_leaves; i++)
		is_full &= shape->leaves[i].identity == IDENTITY_FULL;
	for (int32_t i = 0; i < shape->n_uniques; i++)
	{
		const BfSourceUnique *u = &shape->uniques[i];

		if (u->is_identity)
			return u->attnums;
		if (u->is_primary || (best == NULL && is_full && u->has_no_nulls))
			best = u;
	}
	return best != NULL ? best->attnums : (BfSourceIds){0};
}

bool
bf_shape_is_unique(const BfSourceShape *shape, BfSourceIds attnums)
{
	return bf_shape_stayed_unique(shape, shape, attnums);
}

bool
bf_shape_leaves_log(const BfSourceShape *shape, BfSourceIds attnums)
{
	for (int32_t i = 0; i < shape->n_leaves; i++)
	{
		const BfSourceIds logged = shape->leaves[i].logged;

		if (logged.n > 0 && (attnums.n == 0 || !is_subset(attnums, logged)))
			return false;
	}
	return true;
}

const BfSourceLeaf *
bf_shape_leaf_without(const BfSourceShape *shape, BfSourceIds attnums)
{
	const bool key_has_them = attnums.n > 0 && is_subset(attnums, bf_shape_key(shape));

	for (int32_t i = 0; i < shape->n_leaves; i++)
	{
		const char identity = shape->leaves[i].identity;

		if (identity == IDENTITY_NOTHING || (identity != IDENTITY_FULL && !key_has_them))
			return &shape->leaves[i];
	}
	return NULL;
}

bool
bf_shape_lacks_identity(const BfSourceShape *shape)
{
	const BfSourceIds key = bf_shape_key(shape);

	return bf_shape_leaf_without(shape, key) != NULL || !bf_shape_leaves_log(shape, key);
}

bool
bf_source_texts_have(BfSourceTexts texts, const char *text)
{
	for (int32_t i = 0; i < texts.n; i++)
		if (strcmp(texts.all[i], text) == 0)
			return true;
	return false;
}

bool
bf_shape_is_partitioned_by(const BfSourceShape *shape, const BfSourceColumn *c)
{
	for (int32_t i = 0; i < shape->n_leaves; i++)
		for (int32_t k = 0; k < shape->leaves[i].n_bounds; k++)
			if (bf_source_texts_have(shape->leaves[i].bounds[k].key, c->name))
				return true;
	return false;
}

/* NULL: the part is no label. */
const char *
bf_part_label(const char *part)
{
	const char *xmin = strchr(part, ':');
	const char *label = xmin != NULL ? strchr(xmin + 1, ':') : NULL;

	return label != NULL ? label + 1 : NULL;
}

static uint32_t
number_at(const char *digits)
{
	int64_t number = 0;

	(void) bf_ascii_number(digits, strlen(digits), UINT32_MAX, &number);
	return (uint32_t) number;
}

uint32_t
bf_part_xmin(const char *part)
{
	return number_at(strchr(part, ':') + 1);
}

bool
bf_shape_has_part_of(const BfSourceShape *shape, bool (*is_xid)(uint32_t xid),
					 bool (*is_composite)(uint32_t typid))
{
	for (const BfSourceColumn *c = shape->columns; c < shape->columns + shape->n_columns; c++)
		for (int32_t i = 0; i < c->type_parts.n; i++)
		{
			const char *part = c->type_parts.all[i];

			if (bf_part_label(part) != NULL ? is_xid(bf_part_xmin(part))
											: is_composite(number_at(part)))
				return true;
		}
	return false;
}

/* ---- two shapes ---- */

/* A leaf may get a TOAST table at any time. */
static bool
leaves_follow(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds pending)
{
	for (int32_t i = 0; i < old->n_leaves; i++)
	{
		const BfSourceLeaf *a = &old->leaves[i];
		const BfSourceLeaf *b = bf_shape_leaf(now, a->relid);

		if (b != NULL && !bf_source_ids_have(pending, a->relid) &&
			(a->filenode != b->filenode || !bf_same_text(a->attached, b->attached) ||
			 !bf_same_text(a->published, b->published) ||
			 (a->toast_filenode != 0 && a->toast_filenode != b->toast_filenode)))
			return false;
	}
	return true;
}

/* Both lists have the same order. A new label of an enum changes no value. */
static bool
parts_remain(BfSourceTexts old, BfSourceTexts now)
{
	int32_t found = 0;

	for (int32_t i = 0; i < now.n; i++)
		found += found < old.n && strcmp(old.all[found], now.all[i]) == 0;
	return found == old.n;
}

/* A change names its columns, but does not number them. Their positions tell them apart as long as
 * columns were only dropped, or only added, and none has come and gone unseen. */
static bool
columns_follow(const BfSourceShape *old, const BfSourceShape *now)
{
	int32_t n_added = 0;
	int32_t n_kept = 0;

	for (int32_t i = 0; i < now->n_columns; i++)
	{
		const BfSourceColumn *b = &now->columns[i];
		const BfSourceColumn *a = bf_shape_column(old, b->attnum);

		if (a == NULL && b->attnum <= old->natts)
			return false;
		if (a != NULL && a->target != 0 &&
			(a->typid != b->typid || !parts_remain(a->type_parts, b->type_parts)))
			return false;
		n_added += a == NULL;
		n_kept += a != NULL;
	}
	return n_added == now->natts - old->natts && (n_added == 0 || n_kept == old->n_columns);
}

bool
bf_shape_follows(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds pending)
{
	return old->json != NULL && now->problem == NULL && old->relid == now->relid &&
		   old->names == now->names && leaves_follow(old, now, pending) && columns_follow(old, now);
}

/* Empty if the shape has no such table. */
static BfSourceIds
order_of(const BfSourceShape *shape, uint32_t relid)
{
	const BfSourceLeaf *leaf = bf_shape_leaf(shape, relid);

	return leaf != NULL ? leaf->order : relid == shape->relid ? shape->attnums : (BfSourceIds){0};
}

static bool
is_column(const BfSourceColumn *c, const BfPgColumn *sent)
{
	return c != NULL && strcmp(c->name, sent->name) == 0 &&
		   (c->target == 0 || c->typid == sent->typid);
}

bool
bf_shape_map_columns(const BfSourceShape *old, const BfSourceShape *now, const BfPgLayout *layout,
					 int32_t *positions)
{
	const BfSourceIds before = order_of(old, layout->relid);
	const BfSourceIds after = order_of(now, layout->relid);
	const BfSourceIds order = layout->n == before.n ? before : after;

	if (layout->n != order.n && (layout->n < before.n || layout->n > after.n))
		return false;
	for (int32_t i = 0; i < layout->n; i++)
	{
		const int32_t attnum = (int32_t) order.all[i];
		const BfSourceColumn *c = bf_shape_column(now, attnum);

		if (!is_column(c, &layout->columns[i]) &&
			!is_column(bf_shape_column(old, attnum), &layout->columns[i]))
			return false;
		positions[i] = c == NULL ? -1 : (int32_t) (c - now->columns);
	}
	return true;
}

const char *
bf_shape_initial_value(const BfSourceShape *old, const BfSourceColumn *c)
{
	for (int32_t i = 0; i < c->initial.lacking.n; i++)
		if (bf_shape_leaf(old, c->initial.lacking.all[i]) != NULL)
			return NULL;
	return c->initial.text;
}

bool
bf_shape_stayed_unique(const BfSourceShape *old, const BfSourceShape *now, BfSourceIds attnums)
{
	for (int32_t i = 0; attnums.n > 0 && i < now->n_uniques; i++)
		for (int32_t k = 0; k < old->n_uniques; k++)
			if (now->uniques[i].id == old->uniques[k].id &&
				is_subset(now->uniques[i].attnums, attnums) &&
				is_subset(old->uniques[k].attnums, attnums))
				return true;
	return false;
}

bool
bf_shape_has_new_parts(const BfSourceShape *old, const BfSourceShape *now)
{
	for (const BfSourceColumn *b = now->columns; b < now->columns + now->n_columns; b++)
	{
		const BfSourceColumn *a = old != NULL ? bf_shape_column(old, b->attnum) : NULL;

		if (b->type_parts.n > 0 &&
			(a == NULL || a->typid != b->typid || !parts_remain(b->type_parts, a->type_parts)))
			return true;
	}
	return false;
}

static bool
has_new_texts(const BfSourceShape *old, const BfSourceColumn *c)
{
	const BfSourceColumn *before = old != NULL ? bf_shape_column(old, c->attnum) : NULL;

	return before != NULL && before->typid == c->typid
			   ? before->target != 0 && !parts_remain(before->type_parts, c->type_parts)
			   : c->type_parts.n > 0;
}

bool
bf_shape_has_new_texts(const BfSourceShape *old, const BfSourceShape *now)
{
	for (int32_t i = 0; i < now->n_columns; i++)
		if (has_new_texts(old, &now->columns[i]))
			return true;
	return false;
}

bool
bf_shape_oid_is_reused(const BfSourceShape *old, const BfSourceShape *now, bool lost_slot)
{
	return old != NULL && old->relid == now->relid &&
		   (old->cluster != 0 ? old->cluster != now->cluster : lost_slot);
}

bool
bf_leaves_share_bounds(const BfSourceLeaf *a, const BfSourceLeaf *b, int32_t levels)
{
	bool same = a->n_bounds >= levels && b->n_bounds >= levels;

	for (int32_t i = 0; same && i < levels; i++)
		same = strcmp(a->bounds[i].values, b->bounds[i].values) == 0;
	return same;
}

static bool
has_bounds_of(const BfSourceLeaf *a, const BfSourceLeaf *b)
{
	return a->n_bounds == b->n_bounds && bf_leaves_share_bounds(a, b, a->n_bounds);
}

bool
bf_shape_has_dropped(const BfSourceShape *now, const BfSourceLeaf *leaf, bool by_bounds)
{
	for (int32_t i = 0; i < now->n_leaves; i++)
	{
		const BfSourceLeaf *other = &now->leaves[i];

		if ((other->relid == leaf->relid &&
			 (!by_bounds || bf_same_text(other->name, leaf->name))) ||
			(by_bounds && has_bounds_of(leaf, other)))
			return false;
	}
	return true;
}

bool
bf_shape_take_targets(const BfSourceShape *old, BfSourceShape *now)
{
	bool same = old->n_columns == now->n_columns && old->n_leaves == now->n_leaves;

	for (int32_t i = 0; same && i < old->n_columns; i++)
	{
		const BfSourceColumn *a = &old->columns[i];
		BfSourceColumn *b = bf_shape_column(now, a->attnum);

		same = b != NULL && strcmp(a->name, b->name) == 0 && a->typid == b->typid &&
			   a->typmod == b->typmod;
		if (same)
			b->target = a->target;
	}
	for (int32_t i = 0; same && i < old->n_leaves; i++)
	{
		const BfSourceLeaf *a = &old->leaves[i];
		const BfSourceLeaf *b = bf_shape_leaf(now, a->relid);

		same = b != NULL && a->filenode == b->filenode && a->toast_filenode == b->toast_filenode;
	}
	return same;
}

static bool
has_base(const BfSourceColumn *c, uint32_t typid, int32_t typmod, bool is_array)
{
	return c->base == typid && c->base_typmod == typmod && (c->n_dims > 0) == is_array;
}

bool
bf_column_leaves_base(const BfSourceColumn *old, const BfSourceColumn *now, uint32_t typid,
					  int32_t typmod, bool is_array, bool leaves_collation)
{
	return old != NULL && has_base(old, typid, typmod, is_array) &&
		   (leaves_collation || !has_base(now, typid, typmod, is_array));
}

/* The lower bits of a numeric's modifier are its scale, with a sign. */
static int32_t
scale_of(int32_t typmod)
{
	const int32_t header = 4;

	return (((typmod - header) & 0x7ff) ^ 0x400) - 0x400;
}

bool
bf_column_may_round(const BfSourceColumn *c, bool is_numeric, int32_t typmod)
{
	if (typmod < 0 || c->base_typmod < 0)
		return typmod >= 0;
	return is_numeric ? scale_of(typmod) < scale_of(c->base_typmod) : typmod < c->base_typmod;
}
