/*
 * pg/server/storage/listing.h: lists directories, in the file system or in an object store.
 *
 * A listing serves one walk over a tree. It remembers what a store has answered
 * (store/directory.h), and passes local paths to the file system each time.
 *
 * A NULL listing reaches local paths only. Names are palloc'd.
 */
#ifndef BIFANG_PG_SERVER_STORAGE_LISTING_H
#define BIFANG_PG_SERVER_STORAGE_LISTING_H

#include "pg/server/storage/storage.h"
#include "store/directory.h"

typedef struct BifangListing BifangListing;

/* Creates an empty cache of directory listings in the current memory context, without a request. */
extern BifangListing *bifang_listing(BfStore *store);
extern BfStore *bifang_listing_store(const BifangListing *l);

/* Converts a List of char * to BfNames. The strings are borrowed. */
extern BfNames bifang_names_of_list(const List *list);
/* Converts BfNames to a List of char *. The strings are copied. */
extern List *bifang_list_of_names(BfNames names);
/*
 * List the names in a directory, sorted. The second function is for object stores, and includes
 * keys with extra slashes. With `deep`, the caller will list the subdirectories too.
 */
extern BfStatus bifang_listing_read(BifangListing *l, const char *dir, bool deep, List **names,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bifang_listing_keys(BifangListing *l, const char *dir, bool deep, List **names,
									BfError *err) BF_MUST_CHECK;
/* Returns the names in a directory. Raises an error if it cannot be read. */
extern List *bifang_names_in(BifangListing *l, const char *dir);
/*
 * Returns the names in a directory, or NIL and a WARNING if it cannot be read. For walks over many
 * directories.
 */
extern List *bifang_names_if_readable(BifangListing *l, const char *dir);

/* Returns the directory of a metadata file's table. */
extern char *bifang_table_directory(const char *metadata_path);
/*
 * Returns the status of a file or directory. A prefix of object keys counts as BF_PATH_DIR. Raises
 * an error if the look-up fails.
 */
extern BfPathInfo bifang_listing_stat(BifangListing *l, const char *path);
/*
 * Returns a reference to a file, with the attributes that the listing has cached. It borrows `path`
 * and from the listing. Makes no request.
 */
extern BfFileRef bifang_listing_file(const BifangListing *l, const char *path);
/*
 * True if the path is a directory. In an object store, only directories that the listing has
 * already seen count.
 */
extern bool bifang_listing_knows_directory(const BifangListing *l, const char *path);

#endif
