/*
 * log/ledger/keys.h: the key index of a ledger: which entries may have a key.
 *
 * An index is runs, one after the other. A run tells of at most 2^20 consecutive entries, those
 * that follow the last run's; what no run tells of has to be read. The bytes are the same wherever
 * they are kept: in <base>.keyindex beside a segment, with a tail's keeper, in an offload file.
 *
 * Numbers are big-endian. P = pages = ceil(slots / 682).
 *
 *   head   OFFSET SIZE DESCRIPTION
 *          0      4    magic "BFK1"
 *          4      4    field id of the key
 *          8      8    first entry
 *          16     4    entries
 *          20     4    slots: one for each entry whose key is not NULL
 *          24     8    position of the batch that has the last entry, and
 *          32     4    its checksum; they count beside a segment only
 *          36     4*P  the hash in each page's first slot
 *          36+4P  4    CRC-32C over all of the above
 *   pages  682 slots, the last page the rest, ascending through all pages; then CRC-32C over the
 *          head's checksum, the page's number (4 bytes each) and its slots. A full one has 4096
 * bytes. slot   6 bytes: 28 bits of hash, 20 bits entry - first entry
 *
 * A look-up reads each run's head and the page that the hash belongs into, or more where many
 * entries have it. What a key and its hash are is told by whoever knows the rows
 * (read/readers/ledger_keys.h).
 *
 * The index is a hint. A run counts only if its checksums are right and, beside a segment, if that
 * has the very batch that the head names: the file is never synced, and a copy may have taken it at
 * another moment than the log. A head that does not count ends the index, a page its run.
 *
 * Runs never change. A new one takes the place of those before it that are together with it eight
 * times as large as the first of them, so there are a few for each power of eight.
 */
#ifndef BF_LOG_KEYS_H
#define BF_LOG_KEYS_H

#include "log/kafka/segment.h"

#define BF_KEY_HASH_BITS 28
#define BF_KEY_NULL UINT32_MAX
/* Of rows that a hasher is shown at once. */
#define BF_KEY_ROWS_AT_ONCE 1024

typedef struct BfKeyHasher
{
	int32_t field_id;
	void *arg;
	/* Of each row a hash of BF_KEY_HASH_BITS, or BF_KEY_NULL. */
	BfStatus (*hash)(void *arg, const BfView *rows, int32_t n, uint32_t *hashes, BfError *err);
} BfKeyHasher;

/* Entries are wanted whose key has one of the hashes. */
typedef struct BfKeyLookup
{
	int32_t field_id;
	int32_t n;
	const uint32_t *hashes; /* ascending, all different */
} BfKeyLookup;

/* The bytes of an index. */
typedef struct BfKeyStore
{
	void *arg;
	int64_t size;
	BfIndexRead read;
	/* What stands from `position` on, where a run begins or all end, gives way to this run,
	 * whose last entry is `last`. */
	BfStatus (*replace)(void *arg, int64_t position, BfView run, int64_t last, BfError *err);
} BfKeyStore;

#endif
