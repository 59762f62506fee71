/*
 * lake/maintain/owner_markers.h: reads the ownership marker of a directory
 * (log/ledger/owner_marker.h).
 */
#ifndef BF_LAKE_MAINTAIN_OWNER_MARKERS_H
#define BF_LAKE_MAINTAIN_OWNER_MARKERS_H

#include "io/source.h"

#define BF_OWNER_MARKER_BYTES_MAX 8192

/* A cache of the ownership markers that were fetched from stores. Setting `first` to NULL forgets
 * them. */
typedef struct BfMarkerCache
{
	BfArena *arena; /* holds the cached markers; NULL disables the cache */
	struct BfKnownMarker *first;
} BfMarkerCache;

/* Enables the cache of markers until the arena is freed. `known` must outlive the arena. */
extern BfStatus bf_marker_cache_begin(BfMarkerCache *known, BfArena *a, BfError *err) BF_MUST_CHECK;
/* Reads a directory's ownership marker, from the cache if possible. A local marker is also found
 * under its old name. */
extern BfStatus bf_owner_marker_fetch(BfMarkerCache *known, BfArena *a, BfStore *store,
									  const char *dir, BfView *bytes, BfError *err) BF_MUST_CHECK;

/* Identifies one version of an ownership marker's file. A marker is replaced and never changed, so
 * equal stamps mean the same text. */
typedef struct BfMarkerStamp
{
	char path[1024];
	BfPathInfo file;
} BfMarkerStamp;

/*
 * Gets the path and file status of a directory's ownership marker. Returns false if the directory
 * is not local, has no marker under the current name, or has too long a path.
 */
extern bool bf_marker_stamp(const BfHost *host, const char *dir, BfMarkerStamp *out);
extern bool bf_marker_stamp_equal(const BfMarkerStamp *a, const BfMarkerStamp *b);

#endif
