/*
 * iceberg/serve/rules.h: the directories that a client of the REST catalog may
 * choose.
 */
#ifndef BF_ICEBERG_SERVE_RULES_H
#define BF_ICEBERG_SERVE_RULES_H

#include "base/arena.h"

/* One spelling for s3a:// and s3://. NULL stays NULL, and so does a path that has none. */
extern const char *bf_ice_serve_canonical(BfArena *a, const char *path);
/* Is the path free of empty parts, "." and ".."? */
extern bool bf_ice_serve_is_plain(const char *path, const char *canonical);
/* Does the directory contain that of the table with this metadata file, or lie within it? Both are
 * canonical. */
extern bool bf_ice_serve_overlaps_table(const char *dir, const char *metadata_path);

/* The directories of a server, as its options spell them. */
typedef struct BfIceServerDirs
{
	const char *warehouse;
	const char *offload; /* may be NULL */
	const char *live;
	const char *data; /* PostgreSQL's data directory */
} BfIceServerDirs;

/* Is the canonical path <warehouse>/<namespace>/<table>, where no other table can come to lie
 * within it? The embedded warehouse has its tables one level higher. */
extern bool bf_ice_serve_is_table_place(BfArena *a, const BfIceServerDirs *server, const char *dir);

#endif
