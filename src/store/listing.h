/*
 * store/listing.h: the keys of a store as a tree of directories.
 *
 * A store has keys and no directories, and each question costs a request. A listing remembers the
 * answers, so that a walk over a tree lists it once and takes sizes, times and versions from that.
 * It never forgets, so it serves one walk. All paths are URIs.
 */
#ifndef BF_STORE_LISTING_H
#define BF_STORE_LISTING_H

#include "store/store.h"

typedef struct BfListing BfListing;

/* What is known of one URI. A key can be an object and a prefix at once; then it is a directory. */
typedef struct BfListed
{
	const char *path;
	BfPathInfo info;
	const char *version; /* NULL = none */
	bool listed;		 /* `first` leads to all of its children */
	bool linked;		 /* into its parent's children */
	struct BfListed *first;
	struct BfListed *next;
} BfListed;

/* Makes no request. The arena gets everything that is listed. */
extern BfStatus
bf_listing_new(BfArena *a, BfStore *store, BfListing **out, BfError *err) BF_MUST_CHECK;
/* Lists a directory, which has no slash at its end. With `deep`, the caller will ask for what is
 * below, too. *out is NULL if the directory is known not to exist. */
extern BfStatus bf_listing_read(BfListing *l, const char *dir, bool deep, const BfListed **out,
								BfError *err) BF_MUST_CHECK;
/* A prefix of keys is a BF_PATH_DIR. */
extern BfStatus
bf_listing_stat(BfListing *l, const char *path, BfPathInfo *out, BfError *err) BF_MUST_CHECK;
/* Returns NULL unless the listing, which may be NULL, has met the path. Makes no request. */
extern const BfListed *bf_listing_find(const BfListing *l, const char *path);
/* Adds an object that the caller has listed itself. */
extern BfStatus bf_listing_note(BfListing *l, const char *dir, const char *name, BfPathInfo info,
								BfError *err) BF_MUST_CHECK;

#endif
