/*
 * Any bytes as a key index. The last byte of the input tells whether the checksums of its first run
 * are put right before. Then the same bytes as hashes of rows: a run that is made of them finds
 * every one.
 */
#include "fuzz/fuzz.h"

#include "codec/codec.h"
#include "log/ledger/keys_internal.h"

#define FIELD_ID 1

static void
mend(uint8_t *p, size_t size)
{
	size_t slots = size >= BFI_KEY_HEAD_BYTES ? bf_load32be(p + 20) : SIZE_MAX / 8;
	size_t head = BFI_KEY_HEAD_BYTES + (slots + BFI_KEY_PAGE_SLOTS - 1) / BFI_KEY_PAGE_SLOTS * 4;
	uint8_t whose[8];

	if (head + 4 > size)
		return;
	bf_store32be(whose, bf_crc32c(p, head));
	memcpy(p + head, whose, 4);
	for (size_t page = 0, at = head + 4, n; slots > 0;
		 page++, slots -= n, at += BF_INDEX_PAGE_BYTES)
	{
		n = slots < BFI_KEY_PAGE_SLOTS ? slots : BFI_KEY_PAGE_SLOTS;
		if (at + n * BFI_KEY_SLOT_BYTES + 4 > size)
			return;
		bf_store32be(whose + 4, (uint32_t) page);
		bf_store32be(p + at + n * BFI_KEY_SLOT_BYTES,
					 bf_crc32c_extend(bf_crc32c(whose, 8), p + at, n * BFI_KEY_SLOT_BYTES));
	}
}

static BfiKeyIndex
open_index(BfArena *a, const uint8_t *bytes, size_t size)
{
	static BfIndexStats stats;
	BfSource *source;
	BfiKeyIndex ix;
	BfError err;

	FUZZ_CHECK(bf_source_memory(a, bytes, size, "memory", &source, &err) == BF_OK);
	FUZZ_CHECK(bfi_keys_open(a, &(BfKeyStore){source, (int64_t) size, bfi_keys_read, NULL}, 0,
							 &stats, &ix, &err) == BF_OK);
	return ix;
}

static BfRangeSet
left_for(BfArena *a, const BfiKeyIndex *ix, uint32_t hash)
{
	static BfRange all = {0, BF_ENTRY_MAX};
	BfRangeSet left = {1, &all};
	BfError err;

	FUZZ_CHECK(bfi_keys_narrow(a, ix, &(BfKeyLookup){FIELD_ID, 1, &hash}, &left, &err) == BF_OK);
	FUZZ_CHECK(bf_rangeset_contains(&left, ix->n > 0 ? ix->runs[ix->n - 1].entries.last + 1 : 0));
	return left;
}

static uint32_t
hash_in(const uint8_t *p)
{
	return bf_load32be(p) >> (32 - BF_KEY_HASH_BITS);
}

static BfStatus
hash_rows(void *arg, const BfView *rows, int32_t n, uint32_t *hashes, BfError *err)
{
	(void) arg, (void) err;
	for (int32_t i = 0; i < n; i++)
		hashes[i] = hash_in(rows[i].ptr);
	return BF_OK;
}

int
bf_fuzz_keys(const uint8_t *data, size_t size)
{
	static const BfKeyHasher hasher = {FIELD_ID, NULL, hash_rows};
	BfArena *a = fuzz_arena((size_t) 64 << 20);
	uint8_t *bytes = malloc(size + 1);
	size_t step = size / 8 + 1;
	BfiKeyMaker maker;
	BfiKeyIndex ix;
	BfBuffer *made;
	BfError err;

	FUZZ_CHECK(bytes != NULL);
	if (size > 0)
		memcpy(bytes, data, size);
	if (size > 0 && (data[--size] & 1) != 0)
		mend(bytes, size);
	ix = open_index(a, bytes, size);
	for (size_t at = BFI_KEY_HEAD_BYTES + 8; at + 4 <= size; at += step * BFI_KEY_SLOT_BYTES)
		(void) left_for(a, &ix, hash_in(bytes + at));
	FUZZ_CHECK(bfi_key_maker_init(a, &hasher, 0, &maker, &err) == BF_OK);
	if (ix.n > 0)
		FUZZ_CHECK(bfi_key_maker_take(&maker, &ix, ix.runs, &err) != BF_ERR_LIMIT);

	FUZZ_CHECK(bfi_key_maker_init(a, &hasher, 0, &maker, &err) == BF_OK);
	FUZZ_CHECK(bf_buffer_new(a, (size_t) 8 << 20, &made, &err) == BF_OK);
	for (size_t at = 0; at + 4 <= size; at++)
		FUZZ_CHECK(bfi_key_maker_add(&maker, &(BfView){data + at, 4}, 1, &err) == BF_OK);
	if (maker.n_entries > 0)
		FUZZ_CHECK(bfi_key_maker_finish(&maker, (BfiKeyStamp){0, 0}, made, &err) == BF_OK);
	ix = open_index(a, made->data, made->len);
	for (size_t at = 0; at + 4 <= size; at += step)
	{
		BfRangeSet left = left_for(a, &ix, hash_in(data + at));

		FUZZ_CHECK(ix.n == 1 && bf_rangeset_contains(&left, (int64_t) at));
	}
	free(bytes);
	bf_arena_free(a);
	return 0;
}
