/*
 * lake/inspect/metadata_files.h: which of the metadata files in a table's directory is current,
 * when no catalog says so.
 *
 * A file with a higher version than the last known commit may be of a transaction that was rolled
 * back, or of one that committed. Either may lack rows of the other, so only the user can choose.
 */
#ifndef BF_LAKE_INSPECT_METADATA_FILES_H
#define BF_LAKE_INSPECT_METADATA_FILES_H

#include "base/arena.h"

typedef struct BfMetadataFiles
{
	const char *const *names; /* names of all files in the directory */
	int32_t n_names;
	const char *chosen;	   /* the file chosen by the user, perhaps for another table; "": none */
	const char *committed; /* the last file that is known to be committed; "": none */
	bool is_final;		   /* a catalog has recorded that no later file counts */
} BfMetadataFiles;

/* Sets *name to the current metadata file, and *question to NULL. If that is in doubt, *name is the
 * newest file, and *question asks the user to choose. Both are NULL if there is no metadata
 * file. */
extern BfStatus bf_choose_metadata_file(BfArena *a, const BfMetadataFiles *files, const char **name,
										const char **question, BfError *err) BF_MUST_CHECK;

#endif
