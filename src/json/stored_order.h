/*
 * json/stored_order.h: the order in which jsonb stores the children of an array or object.
 */
#ifndef BF_JSON_STORED_ORDER_H
#define BF_JSON_STORED_ORDER_H

#include "base/bytes.h"
#include "base/json_pick.h"

/*
 * Lists the children of an array or object in jsonb's order, and returns their number. An array's
 * keep their order. An object's are sorted by name, shorter ones first, and of equal names only the
 * last is listed. `parts` has room for all of them.
 */
extern uint32_t bf_json_stored_parts(const BfJsonNode *node, const BfJsonNode **parts);

/* The keys of one object's text, in jsonb's order and each once. */
typedef struct BfJsonKeys
{
	BfBuffer *list;
	BfBuffer *unescaped;
} BfJsonKeys;

extern BfStatus bf_json_keys_init(BfArena *a, BfJsonKeys *out, BfError *err) BF_MUST_CHECK;
/* Lists the keys of a checked text, which is borrowed, and sets *n to their number. */
extern BfStatus
bf_json_list_keys(BfJsonKeys *keys, BfView object, int64_t *n, BfError *err) BF_MUST_CHECK;
/* Returns a key as it is written, with its quotes. */
extern BfView bf_json_listed_key(const BfJsonKeys *keys, int64_t i);

#endif
