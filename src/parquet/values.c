/*
 * The values of a column's page in storage form: decoded by their encoding (encoding/), then
 * converted where the storage of the table's type differs from the physical one; and the dictionary
 * of a chunk, whose entries are converted once.
 */
#include "parquet/internal.h"

#include "kernels/kernels.h"

#define BOUNDED_ENTRIES_MAX 32768

BfStatus
bfi_column_init_values(BfArena *a, BfiColumn *c, BfError *err)
{
	c->values = (BfiValues){
		.physical = c->leaf->physical,
		.width = c->leaf->width,
		.bytes_max = c->file->limits.page_bytes_max,
		.batch = c->batch.arena,
		.scratch = c->batch.codes,
		.spare = c->shared->native,
	};
	return bfi_values_init(a, &c->values, err);
}

static BfStatus
begin_section(BfiColumn *c, int32_t encoding, BfView section, int32_t n, BfError *err)
{
	if (c->page.direct.form == BFI_DIRECT_NONE)
		return bfi_values_begin(&c->values, encoding, section, n, c->page.at, err);
	return bfi_values_begin_with(&c->values, bfi_direct_methods(c->page.direct), section, n,
								 c->page.at, err);
}

BfStatus
bfi_column_begin_values(BfiColumn *c, BfError *err)
{
	return begin_section(c, c->page.encoding, c->page.body, c->page.n_values, err);
}

BfStatus
bfi_column_decode(BfiColumn *c, int32_t n, void *out, BfError *err)
{
	BF_ASSERT(n <= BF_BATCH_ROWS && n <= c->values.left);
	if (c->leaf->convert == BFI_CONVERT_NONE || bfi_column_is_of_dictionary(c))
		return bfi_values_decode(&c->values, n, out, err);
	BF_TRY(bfi_values_decode(&c->values, n, c->shared->native, err));
	return bfi_convert(c->leaf, c->shared->native, n, out, c->values.at, err);
}

/* Which pages can pick depends on the cache, so picking must not hide a value that fails. */
bool
bfi_column_can_pick(const BfiColumn *c)
{
	const size_t size = bf_storage_size(c->leaf->storage);

	return c->values.methods->pick != NULL &&
		   (c->leaf->convert == BFI_CONVERT_NONE || c->leaf->convert == BFI_CONVERT_I32_I64 ||
			bfi_column_is_of_dictionary(c)) &&
		   (size == 4 || size == 8) &&
		   ((BFI_FITS_INTEGERS | BFI_FITS_FLOATS) >> c->leaf->physical & 1) != 0;
}

BfStatus
bfi_column_pick(BfiColumn *c, int32_t n, BfiPicks picks, void *out, BfError *err)
{
	const bool converts = c->leaf->convert != BFI_CONVERT_NONE && !bfi_column_is_of_dictionary(c);
	const size_t size = bf_storage_size(c->leaf->storage);
	const uint8_t *dense = c->shared->dense;

	BF_TRY(c->values.methods->pick(&c->values, n, picks,
								   converts ? c->shared->native : c->shared->dense, err));
	c->values.left -= n;
	if (converts)
		BF_TRY(
			bfi_convert(c->leaf, c->shared->native, picks.n, c->shared->dense, c->values.at, err));
	for (int32_t i = 0; size == 4 && i < picks.n; i++)
		memcpy((uint32_t *) out + picks.rows[i], dense + (size_t) i * 4, 4);
	for (int32_t i = 0; size == 8 && i < picks.n; i++)
		memcpy((uint64_t *) out + picks.rows[i], dense + (size_t) i * 8, 8);
	return BF_OK;
}

/* Are the entries' bytes what their values are in storage? */
static bool
is_in_place(const BfiColumn *c)
{
	const BfiLeaf *leaf = c->leaf;
	size_t size = bf_storage_size(leaf->storage);

	return leaf->convert == BFI_CONVERT_NONE && leaf->storage != BF_STORE_VIEW &&
		   (leaf->physical == BFI_INT32 || leaf->physical == BFI_INT64 ||
			leaf->physical == BFI_FLOAT || leaf->physical == BFI_DOUBLE) &&
		   leaf->width == size && (uintptr_t) c->dict.page.ptr % size == 0;
}

/* The n entries, which are the values of a PLAIN page: where they are, or batch by batch. */
static BfStatus
decode_entries(BfiColumn *c, int32_t n, const void **values, BfError *err)
{
	size_t size = bf_storage_size(c->leaf->storage);

	BF_TRY(begin_section(c, BFI_PLAIN, c->dict.page, n, err));
	if (is_in_place(c))
	{
		*values = c->dict.page.ptr;
		return bfi_values_skip(&c->values, n, err);
	}
	c->dict.values->len = 0;
	BF_TRY(bf_buffer_reserve(c->dict.values, ((size_t) n + 1) * size, err));
	for (int32_t done = 0; done < n;)
	{
		int32_t k = n - done < BF_BATCH_ROWS ? n - done : BF_BATCH_ROWS;

		BF_TRY(bf_check_cancel(bf_arena_host(c->batch.arena), err));
		BF_TRY(bfi_column_decode(c, k, c->dict.values->data + (size_t) done * size, err));
		done += k;
	}
	*values = c->dict.values->data;
	return BF_OK;
}

/* Once for a few entries, instead of for each batch. */
static void
bound_entries(BfVector *dict)
{
	dict->bounded = dict->storage == BF_STORE_I64 && dict->n > 0 && dict->n <= BOUNDED_ENTRIES_MAX
						? dict->data.raw
						: NULL;
	if (dict->bounded != NULL)
		bf_kernels()->bounds(dict->data.i64, dict->n, &dict->low, &dict->high);
}

/* Quantities, rates, codes of states. */
static void
make_near(const BfVector *dict, BfNearNumbers *out)
{
	if (dict->bounded == NULL || dict->n > BF_NEAR_MAX ||
		(uint64_t) dict->high - (uint64_t) dict->low > UINT16_MAX)
		return;
	*out = (BfNearNumbers){.n = dict->n, .base = dict->low};
	for (int32_t i = 0; i < dict->n; i++)
	{
		out->low[i] = (uint8_t) (dict->data.i64[i] - dict->low);
		out->high[i] = (uint8_t) ((dict->data.i64[i] - dict->low) >> 8);
	}
}

BfStatus
bfi_dictionary_load(BfiColumn *c, int32_t n, BfError *err)
{
	const BfiLeaf *leaf = c->leaf;
	const void *values;

	BF_ASSERT(n >= 0 && c->values.dict.n < 0);
	BF_TRY(decode_entries(c, n, &values, err));
	BF_ASSERT(c->values.left == 0);
	c->values.dict = (BfiDictionary){
		.n = n,
		.value_bytes = (uint32_t) bf_storage_size(leaf->storage),
		.values = values,
	};
	c->dict.vec.type = leaf->type;
	c->dict.vec.storage = leaf->storage;
	c->dict.vec.form = BF_VEC_FLAT;
	c->dict.vec.n = n;
	c->dict.vec.data.raw = (void *) (uintptr_t) values;
	c->dict.vec.texts = (BfCheckedTexts){c->page.direct.are_texts ? values : NULL,
										 c->page.direct.longest, c->page.direct.are_ascii};
	bound_entries(&c->dict.vec);
	make_near(&c->dict.vec, &c->values.dict.near);
	c->dict.vec.dict_epoch = ++c->shared->epoch;
	return BF_OK;
}
