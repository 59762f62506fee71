/*
 * store/directory.h: directories, local or in a store.
 *
 * A URI is looked up in a BfListing, which caches the store's responses. A local path is looked up
 * in the file system each time. With a NULL listing, only local paths can be used.
 */
#ifndef BF_STORE_DIRECTORY_H
#define BF_STORE_DIRECTORY_H

#include "base/names.h"
#include "store/listing.h"

/* Returns the names in a directory, sorted bytewise; none if it does not exist. Pass `deep` if
 * subdirectories will be read too. The names live in `a` or in the listing. */
extern BfStatus bf_directory_names(BfArena *a, BfListing *l, const char *dir, bool deep,
								   BfNames *out, BfError *err) BF_MUST_CHECK;
/* Returns the names in an object store's directory, including keys with extra slashes: dir//x has
 * the name "/x". bf_directory_names omits such keys, since they are never a table's own files. */
extern BfStatus bf_directory_keys(BfArena *a, BfListing *l, const char *dir, bool deep,
								  BfNames *out, BfError *err) BF_MUST_CHECK;
/* True if the path is a directory. For a URI, only entries already cached in the listing count. */
extern bool bf_directory_is_known(const BfHost *h, const BfListing *l, const char *path);
/* Returns a reference to a file, with its size and version if the listing has them. The result
 * points to `path` and into the listing. Makes no request. */
extern BfFileRef bf_directory_file(const BfListing *l, BfStore *store, const char *path);
/* Returns the kind, size and time of a local path or URI. A key prefix is reported as
 * BF_PATH_DIR. */
extern BfStatus bf_directory_stat(const BfHost *h, BfListing *l, const char *path, BfPathInfo *out,
								  BfError *err) BF_MUST_CHECK;

#endif
