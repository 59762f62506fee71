/*
 * From the nodes of a document to metadata and binary values. ../variant.c describes the encoding.
 *
 * One sort of all keys gives the dictionary and the order of every object's members. Values lie in
 * the order of their names too, which the format does not ask for, but some readers assume.
 */
#include "base/sort.h"
#include "parquet/write/internal.h"
#include "parquet/write/variant.h"

#define BUFFER_BYTES_MAX ((size_t) 512 << 20)
#define VALUE_BYTES_MAX ((uint64_t) 512 << 20)
#define METADATA_VERSION 1
#define METADATA_SORTED 0x10

BfStatus
bfi_variant_document_new(BfArena *a, BfiVariantDocument *d, BfError *err)
{
	BF_TRY(bf_buffer_new(a, BUFFER_BYTES_MAX, &d->nodes, err));
	BF_TRY(bf_buffer_new(a, BUFFER_BYTES_MAX, &d->keys, err));
	BF_TRY(bf_buffer_new(a, BUFFER_BYTES_MAX, &d->names, err));
	return bf_buffer_new(a, BUFFER_BYTES_MAX, &d->bytes, err);
}

static inline uint32_t
bytes_for(uint32_t n)
{
	return 1U + (n > 0xff) + (n > 0xffff) + (n > 0xffffff);
}

static inline uint8_t *
put_number(uint8_t *to, uint32_t n, uint32_t size)
{
	for (uint32_t i = 0; i < size; i++)
		*to++ = (uint8_t) (n >> 8 * i);
	return to;
}

static inline uint32_t
n_names(const BfiVariantDocument *d)
{
	return (uint32_t) (d->names->len / sizeof(BfView));
}

/* ---- names and sizes ---- */

static int
compare_keys(const void *a, const void *b)
{
	const BfiVariantKey *x = a;
	const BfiVariantKey *y = b;

	if (x->prefix != y->prefix)
		return x->prefix < y->prefix ? -1 : 1;
	return bf_view_compare(x->name, y->name);
}

/* Makes the dictionary, and gives the objects their members. */
static BfStatus
link_members(BfiVariantDocument *d, BfError *err)
{
	BfiVariantKey *keys = (BfiVariantKey *) (void *) d->keys->data;
	const size_t n = d->keys->len / sizeof *keys;

	d->names->len = 0;
	for (size_t i = 0; i < n; i++)
	{
		keys[i].name.ptr = keys[i].name.len > 0 ? d->bytes->data + keys[i].at : NULL;
		keys[i].prefix = bfi_view_key(keys[i].name);
	}
	if (n > 1)
		bf_sort(keys, n, sizeof *keys, compare_keys);
	for (size_t i = 0; i < n; i++)
	{
		if (i == 0 || compare_keys(&keys[i - 1], &keys[i]) != 0)
			BF_TRY(bf_buffer_append(d->names, &keys[i].name, sizeof keys[i].name, err));
		bfi_variant_node(d, keys[i].node)->name = n_names(d) - 1;
	}
	for (size_t i = n; i-- > 0;)
	{
		BfiVariantNode *object = bfi_variant_node(d, keys[i].parent);
		BfiVariantNode *member = bfi_variant_node(d, keys[i].node);

		if (object->first != 0 && bfi_variant_node(d, object->first)->name == member->name)
			BF_FAIL(err, BF_ERR_CORRUPT, "an object of a variant has a name twice");
		member->next = object->first;
		object->first = keys[i].node;
	}
	d->id_size = bytes_for(n > 0 ? n_names(d) - 1 : 0);
	return BF_OK;
}

static uint64_t
encoded_size(const BfiVariantDocument *d, const BfiVariantNode *n)
{
	const uint64_t id_size = n->basic == BFI_VARIANT_OBJECT ? d->id_size : 0;

	if (n->basic == BFI_VARIANT_PRIMITIVE)
		return n->size;
	return (n->n_parts > UINT8_MAX ? 5U : 2U) + n->n_parts * id_size +
		   ((uint64_t) n->n_parts + 1) * bytes_for(n->size) + n->size;
}

BfStatus
bfi_variant_read(BfiVariantDocument *d, BfView text, BfError *err)
{
	BF_TRY(bfi_variant_parse(d, text, err));
	BF_TRY(link_members(d, err));
	for (uint32_t i = (uint32_t) (d->nodes->len / sizeof(BfiVariantNode)); i-- > 0;)
	{
		BfiVariantNode *n = bfi_variant_node(d, i);
		uint64_t size = n->size;

		for (uint32_t part = n->first; part != 0; part = bfi_variant_node(d, part)->next)
		{
			size += encoded_size(d, bfi_variant_node(d, part));
			n->n_parts++;
		}
		if (size > VALUE_BYTES_MAX)
			BF_FAIL(err, BF_ERR_LIMIT, "a variant has more than %d MB",
					(int) (VALUE_BYTES_MAX >> 20));
		n->size = (uint32_t) size;
	}
	return BF_OK;
}

void
bfi_variant_remove(const BfiVariantDocument *d, BfiVariantNode *object, uint32_t *link)
{
	const BfiVariantNode *member = bfi_variant_node(d, *link);

	BF_ASSERT(*link != 0 && object->n_parts > 0 && object->size >= encoded_size(d, member));
	object->size -= (uint32_t) encoded_size(d, member);
	object->n_parts--;
	*link = member->next;
}

/* ---- bytes ---- */

BfStatus
bfi_variant_metadata(const BfiVariantDocument *d, BfArena *a, BfView *out, BfError *err)
{
	const uint32_t n = n_names(d);
	uint32_t total = 0;
	uint32_t size;
	uint8_t *to;
	uint8_t *names;

	for (uint32_t i = 0; i < n; i++)
		total += bfi_variant_name(d, i).len;
	size = bytes_for(total > n ? total : n);
	out->len = 1 + (n + 2) * size + total;
	BF_NEW_RAW(a, to, out->len, err);
	out->ptr = to;
	names = to + out->len - total;
	*to++ = (uint8_t) (METADATA_VERSION | (n > 0 ? METADATA_SORTED : 0) | (size - 1) << 6);
	to = put_number(to, n, size);
	total = 0;
	for (uint32_t i = 0; i < n; i++)
	{
		const BfView name = bfi_variant_name(d, i);

		to = put_number(to, total, size);
		if (name.len > 0)
			memcpy(names + total, name.ptr, name.len);
		total += name.len;
	}
	to = put_number(to, total, size);
	BF_NEVER(err, to != names);
	return BF_OK;
}

/* Returns the end of the encoding. */
static uint8_t *
put_value(const BfiVariantDocument *d, const BfiVariantNode *n, uint8_t *to)
{
	const bool is_object = n->basic == BFI_VARIANT_OBJECT;
	const uint32_t is_large = n->n_parts > UINT8_MAX;
	const uint32_t id_size = is_object ? d->id_size : 0;
	const uint32_t offset_size = bytes_for(n->size);
	uint8_t *ids;
	uint8_t *offsets;
	uint8_t *values;

	if (n->basic == BFI_VARIANT_PRIMITIVE)
		return (uint8_t *) memcpy(to, d->bytes->data + n->at, n->size) + n->size;
	*to = (uint8_t) (n->basic | (offset_size - 1) << 2 |
					 (is_object ? (id_size - 1) << 4 | is_large << 6 : is_large << 4));
	ids = put_number(to + 1, n->n_parts, is_large ? 4 : 1);
	offsets = ids + (size_t) n->n_parts * id_size;
	to = values = offsets + ((size_t) n->n_parts + 1) * offset_size;
	for (uint32_t part = n->first; part != 0; part = bfi_variant_node(d, part)->next)
	{
		ids = put_number(ids, bfi_variant_node(d, part)->name, id_size);
		offsets = put_number(offsets, (uint32_t) (to - values), offset_size);
		to = put_value(d, bfi_variant_node(d, part), to);
	}
	(void) put_number(offsets, n->size, offset_size);
	BF_ASSERT(to == values + n->size);
	return to;
}

BfStatus
bfi_variant_encode(const BfiVariantDocument *d, const BfiVariantNode *node, BfArena *a, BfView *out,
				   BfError *err)
{
	uint8_t *to;

	BF_NEW_RAW(a, to, encoded_size(d, node), err);
	*out = (BfView){to, (uint32_t) (put_value(d, node, to) - to)};
	return BF_OK;
}
