/*
 * store/store.h: the one interface to the files of a warehouse, wherever they are.
 *
 * A store has no rename, no fsync and no directories. A file appears complete and durable, or not
 * at all. A file's name is an absolute local path or a URI (store/uri.h), whose scheme selects the
 * driver (store/driver.h).
 *
 * A BfStore is one user's access: a configuration and the counters of its requests. It is cheap,
 * and is made for each scan or maintenance step. Connections and caches belong to the BfStoreHost
 * and outlive it. The store NULL reaches local files only.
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

/* The file of the cache on disk (store/remote/cache.h). Any thread may call these; false means that
 * nothing, or only a part, was done. */
typedef struct BfCacheFile
{
	bool (*read)(int64_t pos, void *buf, size_t n);
	bool (*write)(int64_t pos, const void *buf, size_t n);
	bool (*clear)(int64_t size); /* leaves that many zeros */
	bool (*lock)(void);			 /* against threads and processes; it gives up soon */
	void (*unlock)(void);
} BfCacheFile;

/* What the stores of a process share. Its settings may change between two statements. */
typedef struct BfStoreHost
{
	const BfNetHost *net;
	const BfStoreScheme *schemes; /* bf_store_schemes, or a test's own */
	/* Called around every wait for a store, on the waiting thread. May be NULL. */
	void (*waiting)(bool begins);
	const BfCacheFile *cache; /* NULL = no cache on disk */
	int64_t cache_bytes_max;
	int64_t prefetch_bytes_max; /* announced bytes that may be held in memory; 0 = no prefetching */
	int32_t repeat_ms;			/* a read is sent again after so long without a byte; 0 = never */
	_Atomic int32_t hurry_s;	/* the most that store_timeout may be; 0 = no limit */
	const char *test_dir;		/* of the test driver; NULL = it refuses all calls */
	const char *test_faults;	/* see store/test/test.h */
	_Atomic int64_t test_requests;
	BfOutbox *_Atomic outbox; /* see store/outbox.h; NULL = none is open */
} BfStoreHost;

/* Requests to stores other than the local one. Drivers add to them from any thread. */
typedef struct BfStoreCounters
{
	_Atomic int64_t requests; /* including retries */
	_Atomic int64_t retries;
	_Atomic int64_t errors; /* requests that failed for good */
	_Atomic int64_t bytes_fetched;
	_Atomic int64_t bytes_sent;
	_Atomic int64_t cache_hits; /* ranges that the disk cache served */
	_Atomic int64_t cache_bytes;
	_Atomic int64_t waits; /* times that a caller had to wait for an answer */
} BfStoreCounters;

typedef struct BfStore
{
	BfStoreHost *host; /* borrowed */
	BfStoreConfig config;
	BfStoreCounters counters;
} BfStore;

/* A file to read, and what is known of it. */
typedef struct BfFileRef
{
	BfStore *store; /* borrowed; may be NULL for a local path */
	const char *uri;
	int64_t size; /* or BF_STORE_SIZE_UNKNOWN */
	/* Its name never gets other content, as with the files that a manifest names. It is cached by
	 * its URI, and the store is not asked whether it changed. */
	bool immutable;
	/* Of a file that can change, from stat or list, together with the size; NULL = unknown. It is
	 * cached under this version, and reading any other one is BF_ERR_CONFLICT. */
	const char *version;
} BfFileRef;

typedef struct BfStoreRange
{
	int64_t pos;
	int64_t len;
} BfStoreRange;

typedef struct BfStoreInfo
{
	/* For bf_same_file. Of an object, the driver sets kind, size and mtime_us, and the inode is a
	 * hash of the version. */
	BfPathInfo file;
	char version[BF_STORE_VERSION_MAX]; /* the ETag; "" for a local file */
} BfStoreInfo;

typedef enum BfStoreCreate
{
	BF_STORE_IF_ABSENT, /* finish gives BF_ERR_CONFLICT if another's file has the name */
	BF_STORE_REPLACE,
	/* As the first, for a name that no other writer can choose. An outbox may take the file. */
	BF_STORE_UNIQUE
} BfStoreCreate;

/* `name` is what follows the listed prefix and one slash. It ends with no slash, and begins with
 * one only if the key has two in a row. A status other than BF_OK ends the listing and is returned.
 * It may call the store. */
typedef BfStatus (*BfStoreEntry)(void *arg, const char *name, const BfStoreInfo *info,
								 BfError *err);

/* A file that can change, of which nothing is known. */
static inline BfFileRef
bf_file_ref(BfStore *store, const char *uri)
{
	return (BfFileRef){.store = store, .uri = uri, .size = BF_STORE_SIZE_UNKNOWN};
}

/* A file that never changes. A size of 0 or less is taken as unknown. */
static inline BfFileRef
bf_file_ref_immutable(BfStore *store, const char *uri, int64_t size)
{
	return (BfFileRef){.store = store,
					   .uri = uri,
					   .size = size > 0 ? size : BF_STORE_SIZE_UNKNOWN,
					   .immutable = true};
}

/* A file as stat or list found it. The reference borrows the version. */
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

/* Is the scheme known, and the URI among the allowed locations? Every call below checks this. */
extern BfStatus
bf_store_check(BfArena *a, const BfStore *store, const char *uri, BfError *err) BF_MUST_CHECK;

/* The same check, for a name that a table's metadata has outside the table's own places: there, a
 * server without allowed_locations allows nothing. */
extern bool bf_store_lists_location(BfArena *a, const BfStore *store, const char *uri);
/* Has the table's catalog given credentials for a directory with that name in it? */
extern BfStatus bf_store_vends_location(const BfStore *store, const char *uri, bool *vended,
										BfError *err) BF_MUST_CHECK;

/* The file is closed with the arena. No request is made if the size is known. */
extern BfStatus
bf_store_open(BfArena *a, BfFileRef ref, BfStoreFile **out, BfError *err) BF_MUST_CHECK;
extern int64_t bf_store_size(const BfStoreFile *f);
/* For a local file that grows or shrinks. An object keeps its size, unless a read has failed
 * because that was given wrongly. */
extern BfStatus bf_store_refresh_size(BfStoreFile *f, BfError *err) BF_MUST_CHECK;
/* Announces ranges that will be read, through this file or another one of the same store and URI.
 * Ranges are clipped to the file. Returns false if nothing is fetched ahead for this file. */
extern bool bf_store_prefetch(BfStoreFile *f, const BfStoreRange *ranges, int32_t n);
/* Announces the last bytes of a remote file of known size, until the arena is freed. A failure is
 * left for the read. */
extern void bf_store_prefetch_end(BfArena *a, BfFileRef ref, int64_t bytes);
/* Exactly len bytes, which the caller has checked against the size. */
extern BfStatus
bf_store_read(BfStoreFile *f, int64_t pos, void *buf, size_t len, BfError *err) BF_MUST_CHECK;
/* Closes early; the arena's hook then does nothing. */
extern void bf_store_close(BfStoreFile *f);

/* Freeing the arena before bf_store_finish discards the file. So does any failure. */
extern BfStatus bf_store_create(BfArena *a, BfStore *store, const char *uri, BfStoreCreate how,
								BfStoreWriter **out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_store_write(BfStoreWriter *w, const void *bytes, size_t n, BfError *err) BF_MUST_CHECK;
/* Appends a range of a local file that the host has open. */
extern BfStatus bf_store_copy(BfStoreWriter *w, int from_file, int64_t pos, int64_t len,
							  BfError *err) BF_MUST_CHECK;
extern BfStatus bf_store_finish(BfStoreWriter *w, BfError *err) BF_MUST_CHECK;

/* A missing file is BF_OK and BF_PATH_MISSING. Only a local path can be a BF_PATH_DIR. */
extern BfStatus bf_store_stat(BfArena *a, BfStore *store, const char *uri, BfStoreInfo *info,
							  BfError *err) BF_MUST_CHECK;
/* What is below the prefix, in any order; nothing if the prefix does not exist. Without
 * `recursive`, the next level of longer names is given as BF_PATH_DIR. */
extern BfStatus bf_store_list(BfArena *a, BfStore *store, const char *prefix, bool recursive,
							  BfStoreEntry each, void *arg, BfError *err) BF_MUST_CHECK;
/* Missing files are BF_OK. After a failure, any of the files may be gone. */
extern BfStatus bf_store_remove(BfArena *a, BfStore *store, const char *const *uris, int32_t n,
								BfError *err) BF_MUST_CHECK;

/* One of two independent hashes of the name, whichever way its scheme is spelled. */
extern uint64_t bf_store_uri_hash(const char *uri, bool is_second);

#endif
