/*
 * lake/maintain/directories.h: the names of a table's directory, and of its contents.
 */
#ifndef BF_LAKE_MAINTAIN_DIRECTORIES_H
#define BF_LAKE_MAINTAIN_DIRECTORIES_H

#include "base/arena.h"

#define BF_PATH_PART_BYTES 101

/* The subdirectories of a table. Removing the last of them removes the table's directory too,
 * unless something else is in it. The one with the commit marker comes last. */
#define BF_TABLE_PARTS 5
extern const char *const bf_table_parts[BF_TABLE_PARTS];
/* Does the path end with the name of one of bf_table_parts? */
extern bool bf_is_table_part(const char *path);

/* Prefix of the directory in which release 0.6 kept a copied database's embedded table. */
#define BF_LINKED_COPY_PREFIX "+"

/* Converts a name to a path component that any file system and URI takes as it is. Returns whether
 * the name had to be changed. */
extern bool bf_path_part(const char *name, char out[BF_PATH_PART_BYTES]);
/*
 * True if the offload file `path` (<ledger>-<attempt>.bfo) is an earlier attempt than `other` in
 * the same directory, and so was left by a transaction that did not commit.
 */
extern bool bf_offload_is_earlier(const char *path, const char *other);
/* Returns the ledger id in a file name such as "12" or "12-1" plus the suffix, even if the file is
 * unfinished. Returns -1 for other names. */
extern int64_t bf_ledger_of_name(const char *name, const char *suffix);

/* Returns true if the local directory can be listed, and has no segment of a log. */
extern bool bf_directory_lacks_log(const BfHost *host, const char *dir);
/* Returns true if the local directory can be listed, and has at most ownership markers. */
extern bool bf_directory_has_only_marker(const BfHost *host, const char *dir);
/* Removes a table's directory when nothing but our ownership marker is left in it. After a failure
 * the directory stays, as it does if something else is in it. */
extern void bf_directory_remove_with_marker(const BfHost *host, const char *dir);
/*
 * Removes up to n directories above a local path, while they are empty. Truncates `path` in place.
 */
extern void bf_directory_remove_parents(const BfHost *host, char *path, int n);

/* Returns the oid that is the name of a database's directory, 0 for any other name. */
extern uint32_t bf_database_of_name(const char *name);

/* Gives the ownership marker of release 0.1 its present name, if there is such a file. */
extern BfStatus bf_directory_rename_marker(const BfHost *host, const char *old, const char *now,
										   BfError *err) BF_MUST_CHECK;

#endif
