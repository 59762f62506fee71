/*
 * read/format/table_markers.h: finds out whether files belong to a table whose log or metadata
 * decides which of them count. Read as plain files, they would give deleted and outdated rows.
 */
#ifndef BF_READ_FORMAT_TABLE_MARKERS_H
#define BF_READ_FORMAT_TABLE_MARKERS_H

#include "base/names.h"

#define BF_LINK_TARGET_BYTES 4096

/* Callbacks through which the search for table formats examines paths. Neither fails. */
typedef struct BfMarkerProbe
{
	bool (*exists)(void *arg, const char *path);
	/* Resolves a local symbolic link completely. Returns false if the path is not such a link. */
	bool (*follow_link)(const char *path, char target[BF_LINK_TARGET_BYTES]);
	void *arg;
} BfMarkerProbe;

typedef struct BfTableMarkers
{
	/*
	 * Name of the format of the first table found, whose directory is `dir`; NULL if none was
	 * found.
	 */
	const char *format;
	const char *dir;
	const char *log; /* the name that marks the table; NULL for Iceberg */
} BfTableMarkers;

/* True for the name of an Iceberg table's metadata file. */
extern bool bf_is_metadata_name(const char *name);

/* Looks for a Delta Lake, Hudi or Iceberg table, or the output of a Spark stream, in the
 * directories above the sorted paths, and above the targets of links among them. An Iceberg table
 * is recognized only if the paths include its metadata files. */
extern BfStatus bf_find_table_markers(BfArena *a, const BfMarkerProbe *probe, BfNames paths,
									  BfTableMarkers *out, BfError *err) BF_MUST_CHECK;

#endif
