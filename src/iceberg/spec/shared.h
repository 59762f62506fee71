/*
 * iceberg/spec/shared.h: how metadata says that it is a mirror (iceberg/mirror/mirror.h).
 *
 * A mirror has two directories. Its own one, BfLocation.found, holds its metadata files, the
 * private branch and the offload files. BfLocation.shared is the table's location in the outside
 * catalog, and holds data files and the manifests of main.
 */
#ifndef BF_ICEBERG_SHARED_H
#define BF_ICEBERG_SHARED_H

#include "iceberg/spec/location.h"
#include "iceberg/spec/metadata.h"

/* Properties of the mirror, which no other engine sees. */
#define BF_ICE_MIRROR_BASE "bifang.mirror.base"			/* name of the file with the base */
#define BF_ICE_MIRROR_VERSION "bifang.mirror.version"	/* BfIceOutside.version of the base */
#define BF_ICE_MIRROR_SEQUENCE "bifang.mirror.sequence" /* last sequence number of the base */
#define BF_ICE_MIRROR_UUID "bifang.mirror.uuid" /* missing until the catalog has the table */
#define BF_ICE_MIRROR_LOCATION "bifang.mirror.location" /* missing until it is known */
#define BF_ICE_MIRROR_CREATED "bifang.mirror.created"	/* the table was created from here */
#define BF_ICE_MIRROR_HOME "bifang.mirror.home"			/* of a view: the mirror's own directory */
#define BF_ICE_MIRROR_VIEW "bifang.mirror.view" /* of a view: the directory that it lies in */

#define BF_ICE_MIRROR_BASE_SUFFIX ".catalog.json"

/* In the mirror's copy of a snapshot that another writer made. */
#define BF_ICE_FOREIGN "bifang.foreign"

static inline bool
bf_ice_is_mirror(const BfIceMetadata *m)
{
	return bf_ice_property(m, BF_ICE_MIRROR_BASE) != NULL;
}

static inline int64_t
bf_ice_mirror_sequence(const BfIceMetadata *m)
{
	return bf_ice_property_number(m, BF_ICE_MIRROR_SEQUENCE, 0, INT64_MAX, 0);
}

static inline bool
bf_ice_is_foreign(const BfIceSnapshot *s)
{
	return bf_ice_summary(s, BF_ICE_FOREIGN) != NULL;
}

/* The directory under which other engines expect the table's files. BF_ERR_UNSUPPORTED: it is a
 * mirror of a table that its catalog has not created yet. */
extern BfStatus bf_ice_table_dir(const BfIceMetadata *m, const BfLocation *l, const char **out,
								 BfError *err) BF_MUST_CHECK;
/* Completes the location of a table that was just parsed. Does nothing unless it is a mirror. */
extern BfStatus
bf_ice_locate_shared(BfArena *a, const BfIceMetadata *m, BfLocation *l, BfError *err) BF_MUST_CHECK;

#endif
