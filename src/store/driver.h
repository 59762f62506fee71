/*
 * store/driver.h: what a driver provides. A new store is one folder and one row in schemes.c.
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
	/* Makes no request if ref->size is known. Otherwise it finds the size, best with a request that
	 * also brings bytes. Sets *size either way. `uri` and `ref` live as long as the arena. */
	BfStatus (*open)(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file, int64_t *size,
					 BfError *err);
	/* Starts to fetch ranges, given in the order in which they will be read, and does not wait. It
	 * may merge, split, delay or ignore them. Until this file is closed, they serve reads through
	 * every file of the same store and URI. A failure is left for the read. May be NULL. */
	void (*prefetch)(void *file, const BfStoreRange *ranges, int32_t n);
	/* Exactly len bytes. A file that ends before is BF_ERR_CORRUPT. */
	BfStatus (*read)(void *file, int64_t pos, void *buf, size_t len, BfError *err);
	/* The size that the file has by now. See bf_store_refresh_size. May be NULL. */
	BfStatus (*size)(void *file, int64_t *size, BfError *err);
	/* Called once, perhaps while a transaction aborts: it drops requests and never waits. */
	void (*close)(void *file);

	/* NULL for a store that cannot be written, as are write, finish, abort and remove. */
	BfStatus (*create)(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how,
					   void **writer, BfError *err);
	BfStatus (*write)(void *writer, const void *bytes, size_t n, BfError *err);
	/* Appends a range of a host's file without reading it into memory. May be NULL. */
	BfStatus (*copy)(void *writer, int from_file, int64_t pos, int64_t len, BfError *err);
	/* The file is durable on return. A lost answer must not turn its own file into a conflict. */
	BfStatus (*finish)(void *writer, BfError *err);
	/* In place of write and finish: starts the upload of a whole file with a unique name. The bytes
	 * live as long as the arena. `step` takes it further, and neither waits if the protocol allows
	 * that. Both may be NULL. */
	BfStatus (*send)(void *writer, BfView bytes, BfError *err);
	BfStatus (*step)(void *writer, bool *done, BfError *err);
	/* Called once unless finish succeeded. Only with `may_wait` does it wait for the store: that is
	 * so right after write or finish failed, and not when the arena is freed. */
	void (*abort)(void *writer, bool may_wait);

	/* A missing file is BF_OK and BF_PATH_MISSING, as is a mere prefix of keys. */
	BfStatus (*stat)(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err);
	/* Everything below uri + "/", in any order; nothing there is BF_OK. The key has no final slash
	 * and may be empty. Unless recursive, each common prefix comes as a BF_PATH_DIR. Objects that
	 * stand for directories are never given as files. If keys go on with a second slash, their
	 * common prefix has the name "/", and the driver is then asked again with a final slash in the
	 * key. NULL for a store without listing. */
	BfStatus (*list)(BfArena *a, BfStore *store, const BfUri *uri, bool recursive,
					 BfStoreEntry each, void *arg, BfError *err);
	/* Any number of files of one scheme and authority. Missing ones are BF_OK. */
	BfStatus (*remove)(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err);

	/* Of a store that is reached by HTTP (remote/request.h); otherwise NULL. */
	const struct BfProtocol *protocol;
	int64_t gap_bytes;	  /* two ranges that are closer are better read as one */
	int32_t requests_max; /* at a time */
} BfStoreDriver;

/* For each kind of request, a sentence that names the right which a store demands. */
typedef struct BfStoreRights
{
	const char *login;
	const char *list;
	const char *read;
	const char *write;
	const char *remove;
} BfStoreRights;

struct BfStoreScheme
{
	const char *name;	   /* "s3a"; NULL ends the table */
	const char *canonical; /* "s3": the spelling by which URIs are compared */
	const BfStoreDriver *driver;
	const BfStoreRights *rights; /* NULL = it has no names for them */
	/* A table's files are known under the canonical scheme. Pending deletes are stored by that
	 * name, so a scheme's value never changes. */
	bool respelled;
	bool file_system; /* a//b and a/b are one file, where an object store has two */
};

/* Every scheme that the product knows. Local paths have none. */
extern const BfStoreScheme bf_store_schemes[];
/* The row for the first n bytes of a name, in any case of letters; NULL if there is none. */
static inline const BfStoreScheme *
bf_store_scheme(const BfStoreScheme *schemes, const char *name, size_t n)
{
	for (const BfStoreScheme *s = schemes; s->name != NULL; s++)
		if (strlen(s->name) == n && bf_ascii_same_bytes(s->name, name, n))
			return s;
	return NULL;
}

#endif
