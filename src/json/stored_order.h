/*
 * json/stored_order.h: the order in which jsonb stores the children of an array or object.
 */
#ifndef BF_JSON_STORED_ORDER_H
#define BF_JSON_STORED_ORDER_H

#include "base/json_pick.h"

/*
 * Lists the children of an array or object in jsonb's order, and returns their number. An array's
 * keep their order. An object's are sorted by name, shorter ones first, and of equal names only the
 * last is listed. `parts` has room for all of them.
 */
extern uint32_t bf_json_stored_parts(const BfJsonNode *node, const BfJsonNode **parts);

#endif
