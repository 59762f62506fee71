/*
 * base/stash.h: bytes by key, in a block of memory that processes and threads share.
 *
 * A stash may forget anything at any time, and never gives other bytes than those that were put
 * under exactly that key. Values are copied in and out: nothing is held between calls, nobody
 * waits for anybody, and no call fails. A key keeps its last value, or either of two put at once.
 */
#ifndef BF_BASE_STASH_H
#define BF_BASE_STASH_H

#include "base/bytes.h"

#define BF_STASH_BYTES_MIN ((size_t) 64 << 10)
#define BF_STASH_BYTES_MAX (UINT64_C(64) << 30)

typedef struct BfStash BfStash;

typedef struct BfStashKey
{
	BfView of;		 /* a file, say */
	int64_t part[4]; /* and where in it */
} BfStashKey;

/* Makes an empty stash of a block that is aligned to 16 bytes, for entries of about the usual
 * size. It holds no pointers: each process may see it at another address. */
extern BfStash *bf_stash_init(void *block, size_t bytes, size_t usual_bytes);
/* The value is the parts, one behind the other. One of more than an eighth of the stash, or than
 * 32 MiB, is not taken. */
extern void bf_stash_put(BfStash *s, const BfStashKey *key, const BfView *parts, int32_t n_parts);
/* The length of the value, -1: it is not there. Copies what it has of [from, from + n). */
extern int64_t bf_stash_get(BfStash *s, const BfStashKey *key, size_t from, void *to, size_t n);
/* Forgets all entries and overwrites their bytes. Returns false if it has met a copy in progress;
 * it has to be called again then. */
extern bool bf_stash_wipe(BfStash *s);

#endif
