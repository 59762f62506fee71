/*
 * base/name_map.h: a map (map.h) whose keys are C strings.
 */
#ifndef BF_BASE_NAME_MAP_H
#define BF_BASE_NAME_MAP_H

#include <string.h>

#include "base/map.h"

/* Returns a pointer to the name's value, or NULL if it is absent. */
static inline int64_t *
bf_map_find_name(const BfMap *m, const char *name)
{
	return bf_map_find(m, name, strlen(name), bf_map_hash(m, name, strlen(name)));
}

/* Adds a copy of the name with this value. An existing name keeps its old value. */
static inline BfStatus
bf_map_add_name(BfMap *m, const char *name, int64_t value, BfError *err)
{
	int64_t *ignored;

	return bf_map_put(m, name, strlen(name), bf_map_hash(m, name, strlen(name)), value, &ignored,
					  err);
}

#endif
