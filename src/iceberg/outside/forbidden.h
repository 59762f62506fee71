/*
 * iceberg/outside/forbidden.h: the keys of metadata that another engine's commit must not set.
 */
#ifndef BF_ICEBERG_OUTSIDE_FORBIDDEN_H
#define BF_ICEBERG_OUTSIDE_FORBIDDEN_H

#include "iceberg/spec/metadata.h"

typedef enum BfIceForbidden
{
	BF_ICE_ALL_ALLOWED,
	BF_ICE_OUR_SUMMARY_KEY, /* a summary says which rows of the log a snapshot has */
	BF_ICE_OUR_PROPERTY,
	BF_ICE_PATH_PROPERTY
} BfIceForbidden;

/* Finds the first *key that `next` sets although a client may not. `base` is NULL for a new table.
 */
extern BfIceForbidden bf_ice_find_forbidden(const BfIceMetadata *base, const BfIceMetadata *next,
											bool may_set_paths, const char **key);

#endif
