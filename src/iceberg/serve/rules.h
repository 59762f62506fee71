/*
 * iceberg/serve/rules.h: the directories that a client of the REST catalog may
 * choose.
 */
#ifndef BF_ICEBERG_SERVE_RULES_H
#define BF_ICEBERG_SERVE_RULES_H

#include "base/arena.h"

/*
 * Returns a path's canonical spelling, in which s3a:// and s3:// are the same. NULL, and a path
 * without a canonical form, are returned unchanged.
 */
extern const char *bf_ice_serve_canonical(BfArena *a, const char *path);
/* True if the path has no empty component, "." or "..". */
extern bool bf_ice_serve_is_plain(const char *path, const char *canonical);
/*
 * True if `dir` contains the directory of the table with this metadata file, or lies within it.
 * Both paths must be canonical.
 */
extern bool bf_ice_serve_overlaps_table(const char *dir, const char *metadata_path);

/* The directories of a foreign server, as its options spell them. */
typedef struct BfIceServerDirs
{
	const char *warehouse;
	const char *offload; /* directory of the offload files; may be NULL */
	const char *live;
	const char *data; /* PostgreSQL's data directory */
} BfIceServerDirs;

/*
 * True if the canonical path is <warehouse>/<namespace>/<table>, so that no other table can come to
 * lie within it. Inside PostgreSQL's data directory, <warehouse>/<table> counts too. False if the
 * path overlaps the live directory, or an offload directory that does not contain the warehouse.
 */
extern bool bf_ice_serve_is_table_place(BfArena *a, const BfIceServerDirs *server, const char *dir);

#endif
