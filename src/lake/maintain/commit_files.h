/*
 * lake/maintain/commit_files.h: files of commits that don't count, or not any more.
 *
 * A commit writes manifests, a manifest list and a metadata file, and counts when the catalog's
 * pointer moves. One that is rolled back, lost in a crash, or comes second leaves them behind:
 *
 *   00007-<uuid>.metadata.json   when the catalog or the metadata's log names another file of its
 *                                number, or none that is as high. Older ones than the log goes back
 *                                may have counted once: they stay unless the table's property
 *                                write.metadata.delete-after-commit.enabled says that they go,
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
 * The same goes for lists and manifests of snapshots that have expired. A ledger's vector or the
 * commit marker in `metadata` is release 0.4's, and goes once the private directory has its name.
 * The metadata file that a copy marker (commit_marker.h) names stays, with its lists and manifests.
 *
 * Only names as we make them are looked at. A manifest list is read only if there is a manifest
 * whose own commit is not among the snapshots: where nothing failed, none is.
 */
#ifndef BF_LAKE_MAINTAIN_COMMIT_FILES_H
#define BF_LAKE_MAINTAIN_COMMIT_FILES_H

#include "lake/maintain/file_search.h"

/* Finds the files of commits that nothing in the table's metadata names, and that are superseded or
 * past the grace period. `dir` has the current metadata file. `private_dir` may be NULL. */
extern BfStatus bf_search_commit_files(BfFileSearch *s, const char *dir, const char *private_dir,
									   BfNames *out, BfError *err) BF_MUST_CHECK;

/* By its name. */
extern bool bf_is_manifest(const char *path);
/* Is it the name of a commit's file through which a search finds no other file? */
extern bool bf_commit_file_stands_alone(const char *name);
/* The number with which the name of a metadata file begins. */
extern int64_t bf_metadata_version(const char *path);

#endif
