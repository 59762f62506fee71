/*
 * avro/recent.h: the JSON trees of the schemas that this process has parsed last.
 *
 * All manifests of a table repeat one schema, and parsing it takes longer than reading a small
 * manifest. Any thread may call these functions.
 */
#ifndef BF_AVRO_RECENT_H
#define BF_AVRO_RECENT_H

#include <jansson.h>

/* Returns a new reference to the cached JSON tree of exactly this schema text, or NULL. The tree
 * must not be changed. */
extern json_t *bfi_avro_recent_tree(const char *text, size_t n);
/* Caches a schema's JSON tree, unless the text is long. The cache takes its own reference. */
extern void bfi_avro_remember_tree(const char *text, size_t n, json_t *tree);

#endif
