/*
 * read/format/table_markers.h: finds out whether files belong to a table whose log or metadata
 * decides which of them count. Read as plain files, they would give deleted and outdated rows.
 */
#ifndef BF_READ_FORMAT_TABLE_MARKERS_H
#define BF_READ_FORMAT_TABLE_MARKERS_H

#include "base/names.h"

#define BF_LINK_TARGET_BYTES 4096

/* How the search looks at paths. Neither call fails. */
typedef struct BfMarkerProbe
{
	bool (*is_directory)(void *arg, const char *path);
	/* False: the path is no local symbolic link. The target has no further links. */
	bool (*follow_link)(const char *path, char target[BF_LINK_TARGET_BYTES]);
	void *arg;
} BfMarkerProbe;

typedef struct BfTableMarkers
{
	/* The first table that was found; format NULL: there is none. */
	const char *format;
	const char *dir;
	const char *log; /* the name of the directory that marks it; NULL for Iceberg */
	/* The directories of Spark's streams that were passed before it. */
	BfNames streams;
} BfTableMarkers;

/* Searches the directories above the sorted paths, and above the targets of links among them. An
 * Iceberg table is recognized only if the paths include its metadata files. */
extern BfStatus bf_find_table_markers(BfArena *a, const BfMarkerProbe *probe, BfNames paths,
									  BfTableMarkers *out, BfError *err) BF_MUST_CHECK;

#endif
