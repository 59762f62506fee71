/*
 * io/page_cache.h: decompressed pages and columns of the log, in one file that all processes map.
 *
 *   index (shared memory)   buckets of slots; a slot leads to an entry, or notes a miss
 *   file                    | shelf 0: entry, entry, ... | shelf 1: ... |
 *   entry                   lengths and checksums, the key, the head, the body
 *
 * A body is read in place, and the kernel decides which parts of the file stay in memory. Readers
 * take no lock. They pin the entry's shelf, and a pinned shelf is never overwritten.
 *
 * Admission. A page comes in when a second scan has missed it, so a single scan writes nothing. A
 * full cache gives up a whole shelf, and only one that has hardly been read since the page's
 * earlier miss. So a repeated scan of more than fits keeps a part, and leaves alone what others
 * use.
 *
 * Damage. An entry that fails its checksum is a miss. The head is verified at each look-up, and the
 * body when a process first reads it.
 */
#ifndef BF_IO_PAGE_CACHE_H
#define BF_IO_PAGE_CACHE_H

#include "base/arena.h"
#include "base/stash.h"

#define BF_PAGE_CACHE_BYTES_MAX (INT64_C(64) << 30)
#define BF_PAGE_SHELVES_MAX 2048
/* So many bytes behind a body are readable. */
#define BF_PAGE_SLACK 1024
#define BF_PAGE_PARTS_MAX 2
#define BF_PAGE_VERIFIED_SLOTS (1 << 17)

typedef struct BfPageIndex BfPageIndex;
typedef struct BfPageCache BfPageCache;

/* One process's way to the cache. The host fills in all but the last two fields, which begin 0. */
struct BfPageCache
{
	BfPageIndex *index;
	const uint8_t *mapping; /* of BF_PAGE_CACHE_BYTES_MAX, or of the most that any access allows */
	/* Excludes all other threads and processes. It gives up after a moment. */
	bool (*lock)(BfPageCache *c);
	void (*unlock)(BfPageCache *c);
	/* Writes the parts one behind the other. A part without a pointer stands for zeros. */
	bool (*write)(BfPageCache *c, int64_t at, const BfView *parts, int32_t n_parts);
	/* Gives a range of the file back to the disk. */
	bool (*discard)(BfPageCache *c, int64_t at, int64_t bytes);
	_Atomic uint32_t pins[BF_PAGE_SHELVES_MAX]; /* those of this process */
	_Atomic uint32_t verified[BF_PAGE_VERIFIED_SLOTS];
};

/* What one scan may do with the cache. */
typedef struct BfPageAccess
{
	BfPageCache *cache; /* NULL: nothing */
	int64_t bytes_max;	/* it writes only to the beginning of the file */
	uint32_t scan;		/* from bf_page_cache_next_scan */
} BfPageAccess;

typedef struct BfPageValue
{
	const void *head;
	size_t head_bytes;
	BfView body[BF_PAGE_PARTS_MAX]; /* its parts, one behind the other */
	bool is_urgent;					/* it takes free room at its first miss */
	/* Gives an admitted value the form that is stored; may be NULL. */
	void (*rewrite)(struct BfPageValue *v);
} BfPageValue;

/* Holds at most one entry in place. */
typedef struct BfPagePin BfPagePin;

/* The memory for the index of a cache of about that size. */
extern size_t bf_page_index_bytes(int64_t cache_bytes);
/* Makes an index of zeroed memory. Sixteen extents make a shelf, and the file grows by whole
 * extents. `seed` is for hashing keys. */
extern BfPageIndex *
bf_page_index_init(void *memory, size_t bytes, int64_t extent_bytes, uint64_t seed);
/* Returns a new number. Misses under one number count as one. */
extern uint32_t bf_page_cache_next_scan(BfPageCache *c);

/* The pin lets go when the arena ends. */
extern BfStatus
bf_page_pin_new(BfArena *a, BfPageCache *c, BfPagePin **out, BfError *err) BF_MUST_CHECK;
/* Moves the pin to the key's entry, and copies its head. After a miss the pin holds nothing. */
extern bool bf_page_find(BfPagePin *pin, const BfStashKey *key, void *head, size_t head_bytes);
/* The body of the pin's entry, aligned to 64 bytes. Its pointer is NULL if it is damaged. */
extern BfView bf_page_body(BfPagePin *pin);
/* Notes a miss of the key, and stores the value if it is admitted. */
extern void bf_page_offer(const BfPageAccess *access, const BfStashKey *key, BfPageValue *v);

/* The size below which the file lacks entries. */
extern int64_t bf_page_cache_end(const BfPageCache *c);
/* Makes misses of the entries in all shelves that reach beyond `from`. False: it is busy. */
extern bool bf_page_cache_forget(BfPageCache *c, int64_t from);
/* Gives the room of forgotten entries back to the disk. False: some are left, such as pinned ones.
 */
extern bool bf_page_cache_discard(BfPageCache *c);
/* Lets go of all pins of a process that ends. */
extern void bf_page_cache_leave(BfPageCache *c);

#endif
