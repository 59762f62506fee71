/*
 * iceberg/outside/forbidden.h: the keys of metadata that another engine's commit must not set.
 */
#ifndef BF_ICEBERG_OUTSIDE_FORBIDDEN_H
#define BF_ICEBERG_OUTSIDE_FORBIDDEN_H

#include "iceberg/spec/metadata.h"

typedef enum BfIceForbidden
{
	BF_ICE_ALL_ALLOWED,
	/* A reserved summary key; such keys record a snapshot's rows of the log. */
	BF_ICE_OUR_SUMMARY_KEY,
	BF_ICE_OUR_PROPERTY,
	BF_ICE_PATH_PROPERTY
} BfIceForbidden;

/* True for a table property that says where files are written. */
extern bool bf_ice_property_names_path(const char *key);
/*
 * Finds the first *key that `next` sets but that is forbidden to clients. `base` is NULL for a new
 * table.
 */
extern BfIceForbidden bf_ice_find_forbidden(const BfIceMetadata *base, const BfIceMetadata *next,
											bool may_set_paths, const char **key);
/*
 * Fails with a message for the client if `next` sets a forbidden key: BF_ERR_AUTH for a path
 * property, and otherwise BF_ERR_VALUE.
 */
extern BfStatus bf_ice_check_keys(const BfIceMetadata *base, const BfIceMetadata *next,
								  bool may_set_paths, BfError *err) BF_MUST_CHECK;

#endif
