/*
 * iceberg/spec/json.h: JSON for the clients of catalogs, whose answers have table metadata in them.
 *
 * A new object is json_pack("{}"): the server has a symbol json_object of its own.
 */
#ifndef BF_ICEBERG_JSON_H
#define BF_ICEBERG_JSON_H

#include <jansson.h>

#include "iceberg/spec/metadata.h"

/*
 * Parses JSON text, within the size limits of metadata.h. The tree is freed with the arena; `what`
 * is for messages.
 */
extern BfStatus bf_ice_json_load(BfArena *a, BfView text, const char *what, json_t **out,
								 BfError *err) BF_MUST_CHECK;
/*
 * Serializes a JSON tree, and takes ownership of it. A NULL `json`, from a failed Jansson
 * constructor, gives an error.
 */
extern BfStatus
bf_ice_json_take(BfArena *a, json_t *json, const char **out, BfError *err) BF_MUST_CHECK;
/* Parses table metadata from a JSON tree. `root` is borrowed. */
extern BfStatus
bf_ice_json_metadata(BfArena *a, json_t *root, BfIceMetadata **out, BfError *err) BF_MUST_CHECK;

/* Returns a string member of a JSON object, or NULL if it is missing or has another type. */
static inline const char *
bf_ice_json_text(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

#endif
