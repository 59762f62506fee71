/*
 * store/listing.h: the keys of a store as a tree of directories.
 *
 * A store has keys and no directories, and each look-up costs a request. A listing caches the
 * responses, so that a walk over a tree lists it once and takes sizes, times and versions from the
 * cache. Entries never expire, so use a listing for one walk only. All paths are URIs.
 */
#ifndef BF_STORE_LISTING_H
#define BF_STORE_LISTING_H

#include "store/store.h"

typedef struct BfListing BfListing;

/* The cached entry for one URI. A key can be an object and a prefix at once; then it is a
 * directory. */
typedef struct BfListed
{
	const char *path;
	BfPathInfo info;
	const char *version; /* the object's version, usually its ETag; or NULL */
	bool listed;		 /* true if the list at `first` has all of the directory's children */
	bool linked;		 /* true if this entry is in its parent's list of children */
	struct BfListed *first;
	struct BfListed *next;
} BfListed;

/* Creates an empty listing, whose entries will be allocated in the arena. Makes no request. */
extern BfStatus
bf_listing_new(BfArena *a, BfStore *store, BfListing **out, BfError *err) BF_MUST_CHECK;
/* Lists a directory, named without a trailing slash. Pass `deep` if subdirectories will be read
 * too. *out is NULL if the directory is known not to exist. */
extern BfStatus bf_listing_read(BfListing *l, const char *dir, bool deep, const BfListed **out,
								BfError *err) BF_MUST_CHECK;
/* Returns the kind, size and time of a URI, from the cache if possible. A key prefix is reported as
 * BF_PATH_DIR. */
extern BfStatus
bf_listing_stat(BfListing *l, const char *path, BfPathInfo *out, BfError *err) BF_MUST_CHECK;
/* Returns the cached entry for a path, or NULL. Makes no request. `l` may be NULL. */
extern const BfListed *bf_listing_find(const BfListing *l, const char *path);
/* Adds the object dir/name, which the caller has listed itself, to the cache. */
extern BfStatus bf_listing_add(BfListing *l, const char *dir, const char *name, BfPathInfo info,
							   BfError *err) BF_MUST_CHECK;

#endif
