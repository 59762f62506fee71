/*
 * lake/maintain/commit_marker.h: the files that tell a recovery what was committed.
 *
 * A table's private directory has a commit marker with the name of its current metadata file. An
 * offload file whose rows may not have been committed has an empty file beside it.
 * pg/table/owner/witness.h says when they are written.
 *
 * A copy of the cluster that accepts an engine's commit before it has adopted the directory puts
 * an empty copy marker beside the commit marker, named after that metadata file. The directory's
 * owner then keeps the commit's files (commit_files.h), until either of the two calls
 * bifang.adopt(). Each commit has its own marker, because it may yet be rolled back, and because
 * there may be several copies.
 */
#ifndef BF_LAKE_MAINTAIN_COMMIT_MARKER_H
#define BF_LAKE_MAINTAIN_COMMIT_MARKER_H

#include "io/source.h"

/*
 * Reads a commit marker, the file with the name of the last committed metadata file. *text is NULL
 * if there is no such file, and "" if it cannot be read. Fails only for a cancellation, an I/O
 * error of an object store, or a lack of memory.
 */
extern BfStatus bf_commit_marker_read(BfArena *a, BfStore *store, const char *path,
									  const char **text, BfError *err) BF_MUST_CHECK;

extern BfStatus bf_copy_marker_write(BfArena *a, BfStore *store, const char *table_dir,
									 const char *metadata_path, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_copy_markers_remove(BfArena *a, BfStore *store, const char *table_dir,
									   BfError *err) BF_MUST_CHECK;

/* The paths of a marker file in a local directory. */
typedef struct BfMarkerFile
{
	const char *dir;
	const char *path;
	const char *next; /* temporary path of new content, before it is renamed */
} BfMarkerFile;

/* Replace or remove a marker file, durably. Of two concurrent replacements the older may win, or
 * the file may be left empty. Either outcome only gives a recovery less information. */
extern BfStatus bf_marker_replace(const BfHost *h, const BfMarkerFile *f, const char *text,
								  BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_marker_remove(const BfHost *h, const BfMarkerFile *f, BfError *err) BF_MUST_CHECK;

#endif
