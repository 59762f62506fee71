/*
 * store/driver.h: the interface of a storage driver. A new store is one folder and one row in
 * schemes.c.
 *
 * store.c parses the URI, checks it against allowed_locations, checks ranges against the size, and
 * names the URI in errors. A driver takes memory and `cancelled` from the host of the arena that it
 * is given, notices a cancel request within a second, and retries what is worth retrying.
 *
 * A missing file is BF_ERR_NOTFOUND, refused or missing credentials are BF_ERR_AUTH, and a store
 * that cannot be reached is bf_net_unreachable. Good credentials that lack a right are BF_ERR_AUTH
 * with sys_errno EACCES.
 */
#ifndef BF_STORE_DRIVER_H
#define BF_STORE_DRIVER_H

#include "base/ascii.h"
#include "store/store.h"

typedef struct BfStoreDriver
{
	/* Opens a file for reading and sets *size. Makes no request if ref->size is known. Otherwise it
	 * asks for the size, preferably with a request that also returns data. `uri` and `ref` live as
	 * long as the arena. */
	BfStatus (*open)(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file, int64_t *size,
					 BfError *err);
	/* Starts to fetch ranges, given in the order in which they will be read, and does not wait. It
	 * may merge, split, delay or ignore them. Until this file is closed, they serve reads through
	 * every file of the same store and URI. A failure is left for the read. May be NULL. */
	void (*prefetch)(void *file, const BfStoreRange *ranges, int32_t n);
	/* Reads exactly len bytes at pos. A file that ends earlier is BF_ERR_CORRUPT. */
	BfStatus (*read)(void *file, int64_t pos, void *buf, size_t len, BfError *err);
	/* Returns the file's current size. See bf_store_refresh_size. May be NULL. */
	BfStatus (*size)(void *file, int64_t *size, BfError *err);
	/* Closes the file. Called once, perhaps while a transaction aborts: it drops requests and never
	 * waits. */
	void (*close)(void *file);

	/* Starts a new file. In a read-only store this is NULL, as are write, finish, abort and
	 * remove. */
	BfStatus (*create)(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how,
					   void **writer, BfError *err);
	BfStatus (*write)(void *writer, const void *bytes, size_t n, BfError *err);
	/* Appends a range of an open local file without reading it into memory. May be NULL. */
	BfStatus (*copy)(void *writer, int from_file, int64_t pos, int64_t len, BfError *err);
	/* Completes the file, which is durable on return. A retry after a lost response must not report
	 * the writer's own file as a conflict. */
	BfStatus (*finish)(void *writer, BfError *err);
	/* Starts the background upload of a whole file with a unique name, as an alternative to write
	 * and finish. The bytes live as long as the arena. `step` advances the upload. Neither blocks
	 * if the protocol allows that. Both may be NULL. */
	BfStatus (*send)(void *writer, BfView bytes, BfError *err);
	BfStatus (*step)(void *writer, bool *done, BfError *err);
	/* Discards an unfinished file; called once unless finish succeeded. It waits for the store only
	 * with `may_wait`, which is true right after write or finish failed, but false after a cancel
	 * and when the arena is freed. */
	void (*abort)(void *writer, bool may_wait);

	/* True if the store has turned out to ignore the condition of BF_STORE_IF_ABSENT, so that the
	 * driver can only look before it writes. Makes no request. May be NULL. */
	bool (*ignores_condition)(BfArena *a, BfStore *store, const BfUri *uri);

	/* Returns a file's size, time and version. A missing file, or a mere key prefix, gives BF_OK
	 * with BF_PATH_MISSING. */
	BfStatus (*stat)(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err);
	/* Calls `each` for every entry below uri + "/", in any order; an empty result is BF_OK. The key
	 * has no final slash and may be empty. Unless recursive, each common prefix comes as a
	 * BF_PATH_DIR. Directory marker objects are never reported as files. If keys go on with a
	 * second slash, their common prefix has the name "/", and the driver is then asked again with a
	 * final slash in the key. NULL for a store without listing. */
	BfStatus (*list)(BfArena *a, BfStore *store, const BfUri *uri, bool recursive,
					 BfStoreEntry each, void *arg, BfError *err);
	/* Deletes any number of files with the same scheme and authority. A missing file is not an
	 * error. */
	BfStatus (*remove)(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err);

	/* The HTTP protocol callbacks (remote/request.h); NULL if the store does not use HTTP. */
	const struct BfProtocol *protocol;
	int64_t gap_bytes;	  /* two ranges with a smaller gap are best read in one request */
	int32_t requests_max; /* maximum number of concurrent requests */
} BfStoreDriver;

/* After a file was created with BF_STORE_IF_ABSENT: true if two writers can both succeed in that.
 */
extern bool bf_store_ignores_condition(BfArena *a, BfStore *store, const char *uri);

/* Error hints: for each kind of request, a sentence that names the permission that the store
 * requires. */
typedef struct BfStoreRights
{
	const char *login;
	const char *list;
	const char *read;
	const char *write;
	const char *remove;
} BfStoreRights;

/* A URI scheme and the driver that handles it. */
struct BfStoreScheme
{
	const char *name;	   /* the scheme, such as "s3a"; NULL ends the table */
	const char *canonical; /* "s3": the spelling by which URIs are compared */
	const BfStoreDriver *driver;
	const BfStoreRights *rights; /* hints that name the store's permissions; may be NULL */
	/* True if a table's file names are normalized to the canonical scheme. Pending deletes are
	 * stored under the normalized name, so this flag must never change for a scheme. */
	bool respelled;
	bool file_system; /* true if a//b and a/b are the same file, unlike in an object store */
};

/* Every scheme that the product knows. Local paths have none. */
extern const BfStoreScheme bf_store_schemes[];
/* Finds the scheme named by the first n bytes of `name`, ignoring case. Returns NULL if unknown. */
static inline const BfStoreScheme *
bf_store_scheme(const BfStoreScheme *schemes, const char *name, size_t n)
{
	for (const BfStoreScheme *s = schemes; s->name != NULL; s++)
		if (strlen(s->name) == n && bf_ascii_same_bytes(s->name, name, n))
			return s;
	return NULL;
}

#endif
