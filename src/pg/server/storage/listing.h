/*
 * pg/server/storage/listing.h: directories, wherever they are.
 *
 * A listing serves one walk over a tree. It remembers what a store has answered
 * (store/directory.h), and passes local paths to the file system each time.
 *
 * The listing NULL reaches local paths only. Names are palloc'd.
 */
#ifndef BIFANG_PG_SERVER_STORAGE_LISTING_H
#define BIFANG_PG_SERVER_STORAGE_LISTING_H

#include "pg/server/storage/storage.h"
#include "store/directory.h"

typedef struct BifangListing BifangListing;

/* Makes an empty listing in the current memory context, without a request. */
extern BifangListing *bifang_listing(BfStore *store);
extern BfStore *bifang_listing_store(const BifangListing *l);

/* The texts of a List of char *, which are borrowed. */
extern BfNames bifang_names_of_list(const List *list);
/* The reverse, with copies. */
extern List *bifang_list_of_names(BfNames names);
/* bf_directory_names and bf_directory_keys. */
extern BfStatus bifang_listing_read(BifangListing *l, const char *dir, bool deep, List **names,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bifang_listing_keys(BifangListing *l, const char *dir, bool deep, List **names,
									BfError *err) BF_MUST_CHECK;
/* As bifang_listing_read, but raises its errors. */
extern List *bifang_names_in(BifangListing *l, const char *dir);
/* The same for a walk over many directories: an unreadable one gives a WARNING and no names. */
extern List *bifang_names_if_readable(BifangListing *l, const char *dir);

/* The directory of a metadata file's table. */
extern char *bifang_table_directory(const char *metadata_path);
/* A prefix of keys is a BF_PATH_DIR. Raises if the answer cannot be had. */
extern BfPathInfo bifang_listing_stat(BifangListing *l, const char *path);
/* A file with what is known of it. It borrows `path` and from the listing. Makes no request. */
extern BfFileRef bifang_listing_file(const BifangListing *l, const char *path);
/* Is it a directory? Of a store, only if the listing has met it already. */
extern bool bifang_listing_knows_directory(const BifangListing *l, const char *path);

#endif
