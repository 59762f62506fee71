/*
 * iceberg/spec/shared.h: how metadata says that it is a local copy (iceberg/outside/outside.h).
 *
 * A local copy has two directories. Its own one, BfLocation.found, holds its metadata files, the
 * private branch and the offload files. BfLocation.shared is the table's location in the outside
 * catalog, and holds data files and the manifests of main.
 */
#ifndef BF_ICEBERG_SHARED_H
#define BF_ICEBERG_SHARED_H

#include "iceberg/spec/location.h"
#include "iceberg/spec/metadata.h"

/* Properties of the local copy, which no other engine sees. */

/* Name of the file with the base, which is the catalog's last known state. */
#define BF_ICE_LOCAL_BASE "bifang.mirror.base"
/* The catalog's version token (BfIceOutside.version) for its last known state. */
#define BF_ICE_LOCAL_VERSION "bifang.mirror.version"
/* The last sequence number in the catalog's last known state. */
#define BF_ICE_LOCAL_SEQUENCE "bifang.mirror.sequence"
/* The table's uuid in the catalog; missing until the catalog has the table. */
#define BF_ICE_LOCAL_UUID "bifang.mirror.uuid"
/* The table's location in the catalog; missing until it is known. */
#define BF_ICE_LOCAL_LOCATION "bifang.mirror.location"
/* Set if this database created the table in the catalog. */
#define BF_ICE_LOCAL_CREATED "bifang.mirror.created"
/* In read-only metadata from bf_ice_local_view, the local copy's own directory. */
#define BF_ICE_LOCAL_HOME "bifang.mirror.home"
/* In read-only metadata from bf_ice_local_view, the directory of that metadata. */
#define BF_ICE_LOCAL_VIEW "bifang.mirror.view"
/*
 * Properties that record main's ledger entries and head snapshot from when an engine last removed
 * main, as it does to replace the table.
 */
#define BF_ICE_LOCAL_REPLACED "bifang.mirror.replaced"
#define BF_ICE_LOCAL_REPLACED_HEAD "bifang.mirror.replaced-head"

#define BF_ICE_LOCAL_BASE_SUFFIX ".catalog.json"

/*
 * Summary key of the snapshots that our local copy sends to the outside catalog. Its value is the
 * local copy's uuid.
 */
#define BF_ICE_OUTSIDE_WRITER "bifang_fdw.mirror"

/* Summary key that marks, in a local copy, the snapshots that other writers made. */
#define BF_ICE_FOREIGN "bifang.foreign"

static inline bool
bf_ice_is_local_copy(const BfIceMetadata *m)
{
	return bf_ice_property(m, BF_ICE_LOCAL_BASE) != NULL;
}

static inline int64_t
bf_ice_local_sequence(const BfIceMetadata *m)
{
	return bf_ice_property_number(m, BF_ICE_LOCAL_SEQUENCE, 0, INT64_MAX, 0);
}

static inline bool
bf_ice_is_foreign(const BfIceSnapshot *s)
{
	return bf_ice_summary(s, BF_ICE_FOREIGN) != NULL;
}

/*
 * Returns the directory under which other engines expect the table's files. BF_ERR_UNSUPPORTED: it
 * is a local copy of a table that its catalog has not created yet.
 */
extern BfStatus bf_ice_table_dir(const BfIceMetadata *m, const BfLocation *l, const char **out,
								 BfError *err) BF_MUST_CHECK;
/* Adds a local copy's directories from its properties to *l. Does nothing for other tables. */
extern BfStatus
bf_ice_locate_shared(BfArena *a, const BfIceMetadata *m, BfLocation *l, BfError *err) BF_MUST_CHECK;

#endif
