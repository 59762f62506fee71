/*
 * iceberg/table/private.h: a bifang branch that other engines do not see.
 *
 * Logical files have the format LOG, on which everything fails that looks at all snapshots of a
 * table. With the property bifang.private-branch the metadata file has neither the branch nor its
 * snapshots. They stand in a file of their own, which the property names by its number (0 = the
 * branch has no snapshot yet):
 *
 *   <table>/_bifang/_<number>.branch.json     {"ref": {...}, "snapshots": [...]}
 *
 * Both members have the form that they have in table metadata. Each of our commits writes a new
 * file before the metadata that names it, and other engines' commits keep the property. Loading
 * puts the two files together, so that all other code sees a table with a branch.
 *
 *   1. The manifest list of a private snapshot names logical manifests only. Other engines do not
 *      know of it when they expire snapshots, so it must not depend on a file of theirs. Its
 *      summary says which snapshot of main it was made on, and our expiry keeps that one for it.
 *   2. Private files lie in a directory of their own. Iceberg's removal of orphan files passes over
 *      names with an underscore, but other tools delete all that they do not know in `data` and
 *      `metadata`. Up to release 0.4 the files lay in `metadata`, where they are still found until
 *      the table is converted (commit/commit_gather.c).
 *   3. A table whose file is missing, such as a copy that another engine made, has no branch. That
 *      loses no row: what the branch named is live until the next commit.
 */
#ifndef BF_ICEBERG_PRIVATE_H
#define BF_ICEBERG_PRIVATE_H

#include "iceberg/spec/shared.h"
#include "iceberg/table/table.h"

#define BF_ICE_PRIVATE_BRANCH "bifang.private-branch"
/* Table property of a table whose private files all lie in their own directory. */
#define BF_ICE_PRIVATE_BY_DEFAULT "bifang.private-by-default"
#define BF_ICE_PRIVATE_DIR "_bifang"
#define BF_ICE_PRIVATE_PREFIX "_"
#define BF_ICE_PRIVATE_SUFFIX ".branch.json"

static inline bool
bf_ice_is_private(const BfIceMetadata *m)
{
	return bf_ice_property(m, BF_ICE_PRIVATE_BRANCH) != NULL;
}

/* False if the table still shows the branch, or may have private files in `metadata`. */
static inline bool
bf_ice_is_all_private(const BfIceMetadata *m)
{
	return bf_ice_is_local_copy(m) ||
		   (bf_ice_is_private(m) && bf_ice_property(m, BF_ICE_PRIVATE_BY_DEFAULT) != NULL);
}

/*
 * Returns the number in the name of the file that stores the hidden branch bifang, or 0 if there is
 * no such file.
 */
static inline int64_t
bf_ice_private_number(const BfIceMetadata *m)
{
	return bf_ice_property_number(m, BF_ICE_PRIVATE_BRANCH, 1, INT64_MAX, 0);
}

/*
 * Returns the subdirectory for files that no public manifest references. For a local copy it is
 * "metadata", since no other engine knows a local copy's directory.
 */
extern const char *bf_ice_private_dir(const BfIceTable *t);
/*
 * Returns the path that a file of the directory _bifang had in release 0.4, in the directory
 * `metadata`.
 */
extern BfStatus bf_ice_private_former_path(BfArena *a, const BfIceTable *t, const char *path,
										   const char **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_ice_private_path(BfArena *a, const BfIceTable *t, int64_t number,
									const char **out, BfError *err) BF_MUST_CHECK;

#endif
