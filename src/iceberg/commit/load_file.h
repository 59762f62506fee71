/*
 * iceberg/commit/load_file.h: the load file, which lists the Parquet files of a direct load.
 *
 * A load is a ledger whose rows are in data files that no snapshot names yet. Its load file is an
 * Iceberg manifest of the table's format version and of one partition spec, outside every manifest
 * list. The rows of the files, in the order of the manifest's entries, are the ledger's entries
 * 0, 1, 2 and so on. In place of a snapshot id each entry has the time of the load, in milliseconds
 * since 1970.
 */
#ifndef BF_ICEBERG_COMMIT_LOAD_FILE_H
#define BF_ICEBERG_COMMIT_LOAD_FILE_H

#include "iceberg/spec/manifest.h"
#include "iceberg/table/table.h"

typedef struct BfIceLoadedFile
{
	BfIceNewFile is; /* the data file, with a resolved path */
	BfRange entries;
} BfIceLoadedFile;

typedef struct BfIceLoaded
{
	int32_t n_files;
	BfIceLoadedFile *files;
	int64_t rows;
	int64_t bytes;
	int64_t time_ms;
} BfIceLoaded;

/*
 * Writes the manifest of a direct load to `path`. The files must be non-empty, and share one
 * partition spec.
 */
extern BfStatus
bf_ice_loaded_write(BfArena *a, const BfIceTable *t, const char *path, const BfIceNewFile *files,
					int32_t n_files, int64_t time_ms, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_ice_loaded_read(BfArena *a, const BfIceTable *t, BfFileRef ref, BfIceLoaded *out,
								   BfError *err) BF_MUST_CHECK;

#endif
