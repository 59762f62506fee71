/*
 * store/directory.h: directories, local or in a store.
 *
 * A URI is looked up in the listing, which remembers the store's answers. A local path goes to the
 * host each time. The listing NULL reaches only local paths.
 */
#ifndef BF_STORE_DIRECTORY_H
#define BF_STORE_DIRECTORY_H

#include "base/names.h"
#include "store/listing.h"

/* The names in a directory, sorted bytewise; none if it does not exist. With `deep`, the caller
 * will ask for what is below, too. The names live in `a` or in the listing. */
extern BfStatus bf_directory_names(BfArena *a, BfListing *l, const char *dir, bool deep,
								   BfNames *out, BfError *err) BF_MUST_CHECK;
/* The same for a URI, with the keys that have more slashes after the directory: dir//x has the name
 * "/x". No table's directory has such files of its own, so bf_directory_names leaves them out. */
extern BfStatus bf_directory_keys(BfArena *a, BfListing *l, const char *dir, bool deep,
								  BfNames *out, BfError *err) BF_MUST_CHECK;
/* Is it a directory? Of a store, only if the listing has met it already. */
extern bool bf_directory_is_known(const BfHost *h, const BfListing *l, const char *path);
/* A file with what the listing knows of it. It borrows `path` and from the listing. Makes no
 * request. */
extern BfFileRef bf_directory_file(const BfListing *l, BfStore *store, const char *path);
/* A prefix of keys is a BF_PATH_DIR. */
extern BfStatus bf_directory_stat(const BfHost *h, BfListing *l, const char *path, BfPathInfo *out,
								  BfError *err) BF_MUST_CHECK;

#endif
