/*
 * lake/maintain/commit_files.h: finds the orphan files of failed and expired commits.
 *
 * A commit writes manifests, a manifest list and a metadata file, and takes effect when the
 * catalog's pointer moves. A commit that is rolled back, crashes or loses a race leaves them
 * behind. A file is an orphan in these cases:
 *
 *   00007-<uuid>.metadata.json   when the catalog or the metadata's log names another file of its
 *                                number, or none that is as high. Files older than the log may once
 *                                have been current. They are deleted only with the table's property
 *                                write.metadata.delete-after-commit.enabled,
 *                                which is the default of our own tables
 *   snap-<id>-1-<uuid>.avro      when no snapshot names it
 *   <uuid>-m0.avro               when no manifest list of any snapshot names it
 *   _deleted-<number>.puffin     when neither the table nor a snapshot has it as a ledger's vector
 *   _<number>.branch.json        when the table has another one as its private branch, whose lists
 *                                and manifests have an underscore before their names, too
 *   _<number>.catalog.json       when a local copy has another base; so does its note of a
 *                                rollback
 *   any of these, unfinished     with the ".tmp.<digits>" of io/publish.h
 *
 * Lists and manifests of expired snapshots are orphans too. A ledger's vector or the commit marker
 * in `metadata` was written by release 0.4, and is deleted once the private directory has a file of
 * that name. The metadata file that a copy marker (commit_marker.h) names stays, with its lists and
 * manifests.
 *
 * Only file names of the forms that we write are considered. A manifest list is read only if there
 * is a manifest whose own commit is not among the snapshots, so none is read if no commit failed.
 */
#ifndef BF_LAKE_MAINTAIN_COMMIT_FILES_H
#define BF_LAKE_MAINTAIN_COMMIT_FILES_H

#include "lake/maintain/file_search.h"

/*
 * Finds the orphan manifests, manifest lists and other metadata files that are superseded or past
 * the grace period. `dir` has the current metadata file. `private_dir` may be NULL.
 */
extern BfStatus bf_search_commit_files(BfFileSearch *s, const char *dir, const char *private_dir,
									   BfNames *out, BfError *err) BF_MUST_CHECK;

/* True if the file's name is that of a manifest. */
extern bool bf_is_manifest(const char *path);
/*
 * True if the name is that of a commit's file which the orphan search can judge alone, because it
 * leads to no other file.
 */
extern bool bf_commit_file_stands_alone(const char *name);
/* Returns the number with which the name of a metadata file begins. */
extern int64_t bf_metadata_version(const char *path);

#endif
