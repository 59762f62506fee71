/*
 * avro/recent.h: the JSON trees of the schemas that this process has parsed last.
 *
 * All manifests of a table repeat one schema, and parsing it takes longer than reading a small
 * manifest. Any thread may call these functions.
 */
#ifndef BF_AVRO_RECENT_H
#define BF_AVRO_RECENT_H

#include <jansson.h>

/* A new reference to the tree of exactly that text, which nobody may change. NULL: it is unknown.
 */
extern json_t *bfi_avro_recent_tree(const char *text, size_t n);
/* Takes a reference of its own, unless the text is long. */
extern void bfi_avro_remember_tree(const char *text, size_t n, json_t *tree);

#endif
