/*
 * log/ledger/keys_internal.h: runs of a key index (keys.h), for those in this folder who keep them.
 */
#ifndef BF_LOG_KEYS_INTERNAL_H
#define BF_LOG_KEYS_INTERNAL_H

#include "log/ledger/keys.h"

#define BFI_KEY_RUN_ENTRIES_MAX (1 << 20)
#define BFI_KEY_HEAD_BYTES 36
#define BFI_KEY_SLOT_BYTES 6
#define BFI_KEY_PAGE_SLOTS 682

_Static_assert(BFI_KEY_PAGE_SLOTS *BFI_KEY_SLOT_BYTES + 4 == BF_INDEX_PAGE_BYTES,
			   "slots and their checksum fill a page");

/* A batch of a segment. */
typedef struct BfiKeyStamp
{
	int64_t position;
	uint32_t crc;
} BfiKeyStamp;

typedef struct BfiKeyRun
{
	int64_t position; /* in the store */
	int64_t end;
	int32_t field_id;
	BfRange entries;
	int32_t n_slots;
	int32_t n_pages;
	BfiKeyStamp last_batch;
	const uint8_t *head; /* owned by the arena */
} BfiKeyRun;

/* The runs that count. */
typedef struct BfiKeyIndex
{
	BfKeyStore store;
	BfIndexStats *stats; /* borrowed; added to */
	int32_t n;
	BfiKeyRun *runs;
} BfiKeyIndex;

/* Is it a failure that costs a hint, and no more? */
extern bool bfi_keys_spared(BfStatus status);
/* BfKeyStore.read of a BfSource. */
extern BfStatus
bfi_keys_read(void *source, int64_t position, uint8_t *to, size_t n, BfError *err) BF_MUST_CHECK;
/* Reads the heads of the runs that go on from entry `first`. */
extern BfStatus bfi_keys_open(BfArena *a, const BfKeyStore *store, int64_t first,
							  BfIndexStats *stats, BfiKeyIndex *out, BfError *err) BF_MUST_CHECK;
/* Takes entries out of `ranges` that certainly have none of the hashes. */
extern BfStatus bfi_keys_narrow(BfArena *a, const BfiKeyIndex *ix, const BfKeyLookup *lookup,
								BfRangeSet *ranges, BfError *err) BF_MUST_CHECK;

/* Makes one run after the other. */
typedef struct BfiKeyMaker
{
	const BfKeyHasher *hasher; /* borrowed */
	int64_t first;
	int32_t n_entries;
	BfBuffer *slots; /* uint64_t, in the order of entries where hashes are the same */
	BfBuffer *spare;
} BfiKeyMaker;

extern BfStatus bfi_key_maker_init(BfArena *a, const BfKeyHasher *hasher, int64_t first,
								   BfiKeyMaker *out, BfError *err) BF_MUST_CHECK;
/* The next entries, for which the run has room. */
extern BfStatus
bfi_key_maker_add(BfiKeyMaker *m, const BfView *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* The same, as a run has them. After a failure the maker has some of them. */
extern BfStatus bfi_key_maker_take(BfiKeyMaker *m, const BfiKeyIndex *ix, const BfiKeyRun *run,
								   BfError *err) BF_MUST_CHECK;
/* Appends the run, which has entries; the next one begins. */
extern BfStatus bfi_key_maker_finish(BfiKeyMaker *m, BfiKeyStamp last_batch, BfBuffer *out,
									 BfError *err) BF_MUST_CHECK;

/* keys_live.c: no index of the directory tells of entries from `end` on any more. */
extern BfStatus bfi_keys_cut(BfArena *a, BfLogDir *d, int64_t end, BfError *err) BF_MUST_CHECK;

#endif
