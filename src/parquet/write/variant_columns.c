/*
 * The columns of a variant, and their vectors. ../variant_shred.c describes shredded variants.
 *
 *     optional group doc (VARIANT) {
 *         required binary metadata;
 *         optional binary value;                      the other members, or what is no object
 *         optional group typed_value {
 *             required group price {                  one for each member, in the order of names
 *                 optional binary value;              a value of another type, or JSON's null
 *                 optional int64 typed_value (DECIMAL(18, 2));
 *             } } }
 *
 * A member's typed_value has the type that most of its sampled values have. A decimal goes there
 * only if it has the column's scale, so 1.5 and 1.50 both come back as they were written. Arrays
 * are not shredded.
 */
#include "base/ascii.h"
#include "base/sort.h"
#include "parquet/write/variant.h"

#define DECIMAL_DIGITS 18
/* The types of columns are numbered: a kind, or BF_KIND_COUNT plus the scale of a decimal. */
#define N_TYPES (BF_KIND_COUNT + DECIMAL_DIGITS + 1)
#define NO_TYPE ((int) BF_KIND_NULL)

typedef int32_t Votes[N_TYPES];

static BfView
name_of(const BfField *f)
{
	return (BfView){(const uint8_t *) f->name, (uint32_t) strlen(f->name)};
}

/* Loads a node as its column would hold it, and returns that column's type. Spark has no columns
 * of times, nanoseconds and UUIDs. */
static int
typed_value(const BfiVariantDocument *d, const BfiVariantNode *n, BfValue *v)
{
	BfError ignored;
	size_t used;

	if (n->basic != BFI_VARIANT_PRIMITIVE ||
		bfi_variant_load((BfView){d->bytes->data + n->at, n->size}, v, &used, &ignored) != BF_OK)
		return NO_TYPE;
	switch (v->type.kind)
	{
		case BF_KIND_INT8:
		case BF_KIND_INT16:
		case BF_KIND_INT32: *v = (BfValue){.v.i64 = v->v.i32}; return BF_KIND_INT64;
		case BF_KIND_DECIMAL:
			if (v->type.scale > DECIMAL_DIGITS || v->v.i128 >= bf_power_of_ten(DECIMAL_DIGITS) ||
				v->v.i128 <= -bf_power_of_ten(DECIMAL_DIGITS))
				return NO_TYPE;
			*v = (BfValue){.type = v->type, .v.i64 = (int64_t) v->v.i128};
			return BF_KIND_COUNT + v->type.scale;
		case BF_KIND_TIME:
		case BF_KIND_TIMESTAMP_NS:
		case BF_KIND_TIMESTAMPTZ_NS:
		case BF_KIND_UUID: return NO_TYPE;
		default: return (int) v->type.kind;
	}
}

/* ---- choosing columns ---- */

static void
vote(const BfiVariantDocument *d, const BfMemberTree *tree, int32_t member, const BfiVariantNode *n,
	 Votes *votes)
{
	BfValue ignored;

	votes[member][typed_value(d, n, &ignored)]++;
	if (n->basic != BFI_VARIANT_OBJECT || tree->nodes[member].n_nodes == 1)
		return;
	for (uint32_t part = n->first; part != 0; part = bfi_variant_node(d, part)->next)
	{
		const BfiVariantNode *inner = bfi_variant_node(d, part);
		const int32_t child = bf_member_child(tree, member, bfi_variant_name(d, inner->name));

		if (child >= 0)
			vote(d, tree, child, inner, votes);
	}
}

/* Returns the type NULL if no value had a type. */
static BfType
most_voted(const Votes votes)
{
	int best = NO_TYPE;

	for (int i = NO_TYPE + 1; i < N_TYPES; i++)
		if (votes[i] > (best == NO_TYPE ? 0 : votes[best]))
			best = i;
	return best < BF_KIND_COUNT
			   ? (BfType){.kind = (BfKind) best}
			   : (BfType){BF_KIND_DECIMAL, DECIMAL_DIGITS, best - BF_KIND_COUNT, 0};
}

/* Some readers take names that differ only in case for one column. */
static bool
can_be_column(const BfField *object, const char *name, uint32_t len)
{
	for (int32_t i = 0; i < object->n_children; i++)
		if (bf_ascii_same(object->children[i].name, name))
			return false;
	return len > 0 && strlen(name) == len;
}

static int
compare_names(const void *a, const void *b)
{
	return bf_view_compare(name_of(a), name_of(b));
}

/* Appends value, and typed_value if there is one, to the children of `group`. */
static BfStatus
add_pair(BfArena *a, const BfMemberTree *tree, int32_t member, Votes *votes, BfField *group,
		 BfError *err)
{
	const int32_t end = member + tree->nodes[member].n_nodes;
	BfField typed = {.name = "typed_value", .type = BF_TYPE(STRUCT)};

	BF_NEW(a, typed.children, end - member, err);
	for (int32_t i = member + 1; i < end; i += tree->nodes[i].n_nodes)
	{
		const BfView name = tree->nodes[i].name;
		BfField inner = {.name = "", .type = BF_TYPE(STRUCT), .required = true};

		if (name.len > 0)
			BF_TRY_PTR(a, inner.name, bf_arena_strndup(a, (const char *) name.ptr, name.len), err);
		if (!can_be_column(&typed, inner.name, name.len))
			continue;
		BF_NEW(a, inner.children, 2, err);
		BF_TRY(add_pair(a, tree, i, votes, &inner, err));
		typed.children[typed.n_children++] = inner;
	}
	bf_sort(typed.children, (size_t) typed.n_children, sizeof *typed.children, compare_names);
	if (typed.n_children == 0)
		typed.type = member == 0 ? BF_TYPE(NULL) : most_voted(votes[member]);
	group->children[group->n_children++] =
		(BfField){.name = "value",
				  .type = BF_TYPE(BINARY),
				  .required = member == 0 && typed.type.kind == BF_KIND_NULL};
	if (typed.type.kind != BF_KIND_NULL)
		group->children[group->n_children++] = typed;
	return BF_OK;
}

BfStatus
bfi_variant_columns(BfArena *a, BfiVariantDocument *d, const BfMemberTree *members,
					const BfView *sample, int32_t n_sample, BfField *group, BfError *err)
{
	const BfMemberTree none = {1, &(BfMemberNode){.parent = -1, .n_nodes = 1}};
	const BfMemberTree *tree = members != NULL ? members : &none;
	Votes *votes;

	BF_NEW(a, votes, tree->n, err);
	for (int32_t i = 0; tree->n > 1 && i < n_sample; i++)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bfi_variant_read(d, sample[i], err));
		vote(d, tree, 0, bfi_variant_node(d, 0), votes);
	}
	BF_NEW(a, group->children, 3, err);
	group->children[0] = (BfField){.name = "metadata", .type = BF_TYPE(BINARY), .required = true};
	group->n_children = 1;
	return add_pair(a, tree, 0, votes, group, err);
}

/* ---- vectors ---- */

/* Makes vectors in which all that is optional is NULL. */
static BfStatus
make_vector(BfArena *a, const BfField *f, int32_t n, BfVector *v, BfError *err)
{
	*v = (BfVector){.type = f->type,
					.storage = bf_type_storage(f->type),
					.n = n,
					.capacity = n,
					.n_children = f->n_children};
	if (!f->required)
		BF_NEW(a, v->validity, BF_VALIDITY_WORDS + n / 64, err);
	if (f->n_children == 0)
		BF_NEW(a, v->data.u8, (size_t) n * bf_storage_size(v->storage), err);
	else
		BF_NEW(a, v->children, f->n_children, err);
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(make_vector(a, &f->children[i], n, &v->children[i], err));
	return BF_OK;
}

/* What the values of one row are put with. */
typedef struct Row
{
	BfArena *arena;
	const BfiVariantDocument *document;
	int32_t number;
} Row;

static BfStatus put_pair(const Row *r, BfiVariantNode *n, const BfField *pair, int32_t n_columns,
						 BfVector *vectors, BfError *err);

/* Moves the members that have columns out of the object. Both are in the order of their names. */
static BfStatus
put_members(const Row *r, BfiVariantNode *object, const BfField *typed, BfVector *v, BfError *err)
{
	uint32_t *link = &object->first;

	for (int32_t c = 0; *link != 0 && c < typed->n_children;)
	{
		BfiVariantNode *member = bfi_variant_node(r->document, *link);
		const BfField *f = &typed->children[c];
		const int order = bf_view_compare(bfi_variant_name(r->document, member->name), name_of(f));

		if (order < 0)
			link = &member->next;
		else if (order == 0)
		{
			bfi_variant_remove(r->document, object, link);
			BF_TRY(put_pair(r, member, f->children, f->n_children, v->children[c].children, err));
		}
		c += order >= 0;
	}
	return BF_OK;
}

/* Sets *fits to whether the value has the column's type. */
static BfStatus
put_typed(const Row *r, const BfiVariantNode *n, BfVector *v, bool *fits, BfError *err)
{
	const size_t size = bf_storage_size(v->storage);
	BfValue value;

	*fits = typed_value(r->document, n, &value) ==
			(v->type.kind == BF_KIND_DECIMAL ? BF_KIND_COUNT + v->type.scale : (int) v->type.kind);
	if (!*fits)
		return BF_OK;
	if (v->storage == BF_STORE_VIEW)
		BF_TRY_PTR(r->arena, value.v.view.ptr,
				   bf_arena_memdup(r->arena, value.v.view.ptr, value.v.view.len), err);
	memcpy(v->data.u8 + (size_t) r->number * size, &value.v, size);
	return BF_OK;
}

/* `pair` and `vectors` are value, and typed_value if there are two columns. */
static BfStatus
put_pair(const Row *r, BfiVariantNode *n, const BfField *pair, int32_t n_columns, BfVector *vectors,
		 BfError *err)
{
	bool is_typed = false;

	if (n_columns > 1 && pair[1].n_children == 0)
		BF_TRY(put_typed(r, n, &vectors[1], &is_typed, err));
	else if (n_columns > 1 && n->basic == BFI_VARIANT_OBJECT)
	{
		BF_TRY(put_members(r, n, &pair[1], &vectors[1], err));
		is_typed = true;
	}
	if (is_typed)
		bf_validity_set(vectors[1].validity, r->number, true);
	if (is_typed && n->n_parts == 0)
		return BF_OK;
	if (!pair->required)
		bf_validity_set(vectors->validity, r->number, true);
	return bfi_variant_encode(r->document, n, r->arena, &vectors->data.view[r->number], err);
}

BfStatus
bfi_variant_vector(BfArena *a, BfiVariantDocument *d, const BfField *group, const BfVector *texts,
				   BfVector *out, BfError *err)
{
	BF_ASSERT(texts->form == BF_VEC_FLAT && texts->storage == BF_STORE_VIEW);
	BF_TRY(make_vector(a, group, texts->n, out, err));
	out->validity = texts->validity;
	for (Row r = {a, d, 0}; r.number < texts->n; r.number++)
	{
		if (!bf_valid(texts->validity, r.number))
			continue;
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		BF_TRY(bfi_variant_read(d, texts->data.view[r.number], err));
		BF_TRY(bfi_variant_metadata(d, a, &out->children->data.view[r.number], err));
		BF_TRY(put_pair(&r, bfi_variant_node(d, 0), group->children + 1, group->n_children - 1,
						out->children + 1, err));
	}
	return BF_OK;
}
