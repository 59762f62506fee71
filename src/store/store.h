/*
 * store/store.h: the one interface to the files of a warehouse, wherever they are.
 *
 * A store has no rename, no fsync and no directories. A file appears complete and durable, or not
 * at all. A file's name is an absolute local path or a URI (store/uri.h), whose scheme selects the
 * driver (store/driver.h).
 *
 * A BfStore is one user's access: a configuration and the counters of its requests. It is cheap,
 * and is made for each scan or maintenance step. Connections and caches belong to the BfStoreHost
 * and outlive it. A NULL store reaches local files only.
 *
 * Any thread may open, read, prefetch and stat, with an arena of its own. A file is used by one
 * thread at a time. Everything else is for the thread that made the store.
 */
#ifndef BF_STORE_STORE_H
#define BF_STORE_STORE_H

#include <stdatomic.h>

#include "net/outside.h"
#include "store/config.h"
#include "store/uri.h"

#define BF_STORE_VERSION_MAX 128
#define BF_STORE_SIZE_UNKNOWN ((int64_t) -1)

typedef struct BfOutbox BfOutbox;
typedef struct BfStoreScheme BfStoreScheme;
typedef struct BfStoreFile BfStoreFile;
typedef struct BfStoreWriter BfStoreWriter;

/* Callbacks that access the disk cache's file (store/disk_cache.h). Any thread may call them.
 * They return false if the operation failed or was incomplete. */
typedef struct BfCacheFile
{
	bool (*read)(const struct BfCacheFile *f, int64_t pos, void *buf, size_t n);
	bool (*write)(const struct BfCacheFile *f, int64_t pos, const void *buf, size_t n);
	/* Resets the file to `size` zero bytes. */
	bool (*clear)(const struct BfCacheFile *f, int64_t size);
	/* Excludes other threads and processes; gives up after a short wait. */
	bool (*lock)(const struct BfCacheFile *f);
	void (*unlock)(const struct BfCacheFile *f);
} BfCacheFile;

/* The state that all stores of a process share. Its settings may change between two statements. */
typedef struct BfStoreHost
{
	const BfNetHost *net;
	const BfStoreScheme *schemes; /* the scheme table: bf_store_schemes, except in tests */
	/* Called around every wait for a store, on the waiting thread. May be NULL. */
	void (*waiting)(bool begins);
	const BfCacheFile *cache; /* the disk cache's file; NULL = no disk cache */
	int64_t cache_bytes_max;
	int64_t prefetch_bytes_max; /* memory budget for prefetched data; 0 = no prefetching */
	int32_t repeat_ms;			/* a read is sent again after so long without a byte; 0 = never */
	_Atomic int32_t hurry_s;	/* a temporary cap on store_timeout; 0 = no cap */
	const char *test_dir;		/* the test driver's directory; NULL disables that driver */
	const char *test_faults;	/* faults that the test driver injects (store/test/test.h) */
	_Atomic int64_t test_requests;
	BfOutbox *_Atomic outbox; /* the open background upload queue (store/outbox.h), or NULL */
} BfStoreHost;

/* Statistics of the requests to remote stores. Drivers add to them from any thread. */
typedef struct BfStoreCounters
{
	_Atomic int64_t requests; /* requests sent, including retries */
	_Atomic int64_t retries;
	_Atomic int64_t errors; /* requests that failed for good, other than for a missing file */
	_Atomic int64_t bytes_fetched;
	_Atomic int64_t bytes_sent;
	_Atomic int64_t cache_hits; /* ranges that the disk cache served */
	_Atomic int64_t cache_bytes;
	_Atomic int64_t waits; /* times that a caller had to wait for an answer */
} BfStoreCounters;

typedef struct BfStore
{
	BfStoreHost *host; /* the process-wide state; borrowed */
	BfStoreConfig config;
	BfStoreCounters counters;
} BfStore;

/* A file to read, with its size and version if they are known. */
typedef struct BfFileRef
{
	BfStore *store; /* the file's store; borrowed; may be NULL for a local path */
	const char *uri;
	int64_t size; /* size in bytes, or BF_STORE_SIZE_UNKNOWN */
	/* True if the file's content never changes, as with the files that a manifest names. Such a
	 * file is cached by its URI, and the store is not asked whether it changed. */
	bool immutable;
	/* The version of a mutable file (usually its ETag), from the same stat or list call as `size`;
	 * NULL = unknown. The file is cached under this version, and reading another version is
	 * BF_ERR_CONFLICT. */
	const char *version;
} BfFileRef;

typedef struct BfStoreRange
{
	int64_t pos;
	int64_t len;
} BfStoreRange;

typedef struct BfStoreInfo
{
	/* The file's attributes, comparable with bf_same_file. For an object, the driver sets kind,
	 * size and mtime_us, and the inode is a hash of the version. */
	BfPathInfo file;
	char version[BF_STORE_VERSION_MAX]; /* the ETag; "" for a local file */
} BfStoreInfo;

typedef enum BfStoreCreate
{
	/* bf_store_finish returns BF_ERR_CONFLICT if another writer's file has the name. */
	BF_STORE_IF_ABSENT,
	BF_STORE_REPLACE,
	/*
	 * Creates a file that must not exist, under a name that no other writer can choose. An open
	 * outbox may upload the file in the background.
	 */
	BF_STORE_UNIQUE
} BfStoreCreate;

/* Callback for each entry of a listing. `name` is the part of the key after the listed prefix and
 * one slash. It ends with no slash, and begins with one only if the key has two in a row. A status
 * other than BF_OK ends the listing and is returned. The callback may use the store. */
typedef BfStatus (*BfStoreEntry)(void *arg, const char *name, const BfStoreInfo *info,
								 BfError *err);

/* Returns a reference to a mutable file of unknown size and version. */
static inline BfFileRef
bf_file_ref(BfStore *store, const char *uri)
{
	return (BfFileRef){.store = store, .uri = uri, .size = BF_STORE_SIZE_UNKNOWN};
}

/* Returns a reference to a file that never changes. A size of 0 or less is taken as unknown. */
static inline BfFileRef
bf_file_ref_immutable(BfStore *store, const char *uri, int64_t size)
{
	return (BfFileRef){.store = store,
					   .uri = uri,
					   .size = size > 0 ? size : BF_STORE_SIZE_UNKNOWN,
					   .immutable = true};
}

/* Returns a reference with the size and version that stat or list found. The reference borrows the
 * version. */
static inline BfFileRef
bf_file_ref_listed(BfStore *store, const char *uri, const BfStoreInfo *info)
{
	if (info->file.kind != BF_PATH_FILE)
		return bf_file_ref(store, uri);
	return (BfFileRef){.store = store,
					   .uri = uri,
					   .size = info->file.size,
					   .version = info->version[0] != '\0' ? info->version : NULL};
}

/* Checks that the URI's scheme is known and that allowed_locations permits the URI. Every store
 * operation makes this check. */
extern BfStatus
bf_store_check(BfArena *a, const BfStore *store, const char *uri, BfError *err) BF_MUST_CHECK;

/* True if allowed_locations is set and covers the URI. This stricter check is for files that a
 * table's metadata names outside the table's own directories. */
extern bool bf_store_lists_location(BfArena *a, const BfStore *store, const char *uri);
/* Sets *vended if the table's catalog has vended credentials for a directory that contains the
 * URI. */
extern BfStatus bf_store_vends_location(const BfStore *store, const char *uri, bool *vended,
										BfError *err) BF_MUST_CHECK;

/* Opens a file for reading. The file is closed with the arena. No request is made if the size is
 * known. */
extern BfStatus
bf_store_open(BfArena *a, BfFileRef ref, BfStoreFile **out, BfError *err) BF_MUST_CHECK;
extern int64_t bf_store_size(const BfStoreFile *f);
/* Updates the size of an open local file that grew or shrank. An object keeps its size, unless a
 * read has failed because the given size was wrong. */
extern BfStatus bf_store_refresh_size(BfStoreFile *f, BfError *err) BF_MUST_CHECK;
/* Starts to prefetch ranges that will be read, through this file or another one of the same store
 * and URI. Ranges are clipped to the file. Returns false if nothing is fetched ahead for this
 * file. */
extern bool bf_store_prefetch(BfStoreFile *f, const BfStoreRange *ranges, int32_t n);
/* Prefetches the last bytes of a remote file of known size, and keeps the file open until the arena
 * is freed. A failure is reported by the later read. */
extern void bf_store_prefetch_end(BfArena *a, BfFileRef ref, int64_t bytes);
/* Reads exactly len bytes at pos. The caller must have checked the range against the file's
 * size. */
extern BfStatus
bf_store_read(BfStoreFile *f, int64_t pos, void *buf, size_t len, BfError *err) BF_MUST_CHECK;
/* Closes the file before its arena is freed. */
extern void bf_store_close(BfStoreFile *f);

/* Starts a new file. Freeing the arena before bf_store_finish discards the file. So does any
 * failure. */
extern BfStatus bf_store_create(BfArena *a, BfStore *store, const char *uri, BfStoreCreate how,
								BfStoreWriter **out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_store_write(BfStoreWriter *w, const void *bytes, size_t n, BfError *err) BF_MUST_CHECK;
/* Appends a range of a local file that the host has open. */
extern BfStatus bf_store_copy(BfStoreWriter *w, int from_file, int64_t pos, int64_t len,
							  BfError *err) BF_MUST_CHECK;
extern BfStatus bf_store_finish(BfStoreWriter *w, BfError *err) BF_MUST_CHECK;

/* Returns a file's size, time and version. A missing file is BF_OK and BF_PATH_MISSING. Only a
 * local path can be a BF_PATH_DIR. */
extern BfStatus bf_store_stat(BfArena *a, BfStore *store, const char *uri, BfStoreInfo *info,
							  BfError *err) BF_MUST_CHECK;
/* Calls `each` for every file below the prefix, in any order. A missing prefix has no entries.
 * Without `recursive`, subdirectories are reported as BF_PATH_DIR and not entered. */
extern BfStatus bf_store_list(BfArena *a, BfStore *store, const char *prefix, bool recursive,
							  BfStoreEntry each, void *arg, BfError *err) BF_MUST_CHECK;
/* Deletes the files. Missing files are BF_OK. After a failure, any of the files may be gone. */
extern BfStatus bf_store_remove(BfArena *a, BfStore *store, const char *const *uris, int32_t n,
								BfError *err) BF_MUST_CHECK;

/* Hashes a URI, treating aliases of a scheme (s3, s3a) as equal. `is_second` selects a second,
 * independent hash function. */
extern uint64_t bf_store_uri_hash(const char *uri, bool is_second);

#endif
