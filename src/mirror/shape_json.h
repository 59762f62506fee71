/*
 * mirror/shape_json.h: parses a source table's definition from the JSON that the query of the
 * source's catalog returns.
 *
 * The text is a jsonb as the server prints it, in any of its encodings. A member that is missing
 * counts as empty, or as 0. The results are allocated in the arena, and borrow nothing.
 */
#ifndef BF_MIRROR_SHAPE_JSON_H
#define BF_MIRROR_SHAPE_JSON_H

#include "base/arena.h"
#include "mirror/shape.h"

/*
 * Parses a source table's definition. Its `json` and its columns' targets stay unset, and the names
 * of its leaves are neither qualified nor quoted.
 */
extern BfStatus
bf_shape_read(BfArena *a, const char *json, BfSourceShape *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_collation_read(BfArena *a, const char *json, BfSourceCollation *out, BfError *err) BF_MUST_CHECK;

#endif
