/*
 * engine/compute/json.h: members of JSON texts, as PostgreSQL's operators find them.
 *
 * Whatever is rare is declined, so that the server decides: what base/json_pick.h declines, keys on
 * the path that repeat, and members that are objects or arrays.
 *
 * A path is a sequence of steps:
 *
 *   OFFSET  SIZE  DESCRIPTION
 *   0       4     the position in an array; BF_JSON_NO_STEP: an array has no such member
 *   4       4     the length of the key in an object, n; BF_JSON_NO_STEP: likewise, and n is 0
 *   8       n     that key
 */
#ifndef BF_ENGINE_COMPUTE_JSON_H
#define BF_ENGINE_COMPUTE_JSON_H

#include "base/json_pick.h"

#define BF_JSON_NO_STEP UINT32_MAX
#define BF_JSON_STEP_BYTES 8

/* Sets the kind and the text of the value at the path. A value that is missing counts as null.
 * Returns false if it declines. */
extern bool bf_json_member(BfView text, BfView path, BfJsonNode *member);
/* Would both of the server's types take the text? */
extern bool bf_json_is_plain(BfView text);
/* Does jsonb print the number as it is written? */
extern bool bf_json_number_stays(BfView number);

/* These append a step to a path. `key` may be NULL. */
extern BfStatus
bf_json_path_add(BfBuffer *path, uint32_t position, const char *key, BfError *err) BF_MUST_CHECK;
/* A name of #>, which is a key and may also be a position. Fails with BF_ERR_UNSUPPORTED if
 * PostgreSQL might read it as a number in another way. */
extern BfStatus bf_json_path_add_name(BfBuffer *path, const char *name, BfError *err) BF_MUST_CHECK;

#endif
