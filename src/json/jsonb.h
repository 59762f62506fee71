/*
 * json/jsonb.h: arrays and objects in the stored form of PostgreSQL's jsonb.
 *
 *   uint32 header    the number of elements or members, and BF_JSONB_ARRAY or BF_JSONB_OBJECT
 *   uint32 entries[] one for each element; in an object one for each name, then one for each value
 *   data             in the order of the entries; numerics and containers are 4-byte aligned
 *
 * An entry has a type and the length of its data. Every BF_JSONB_STRIDE-th entry has the end of its
 * data instead, and BF_JSONB_HAS_END.
 */
#ifndef BF_JSON_JSONB_H
#define BF_JSON_JSONB_H

#include "base/json_pick.h"

#define BF_JSONB_OBJECT 0x20000000U
#define BF_JSONB_ARRAY 0x40000000U

#define BF_JSONB_STRING 0x00000000U
#define BF_JSONB_NUMERIC 0x10000000U
#define BF_JSONB_FALSE 0x20000000U
#define BF_JSONB_TRUE 0x30000000U
#define BF_JSONB_NULL 0x40000000U
#define BF_JSONB_CONTAINER 0x50000000U
#define BF_JSONB_HAS_END 0x80000000U
#define BF_JSONB_STRIDE 32

/*
 * Callback that converts a JSON number which is long or has an exponent to a numeric at *to, and
 * advances *to.
 */
typedef BfStatus (*BfJsonbNumber)(BfView text, char **to, BfError *err);

/*
 * Returns an upper bound on the jsonb size, with its length word, of the array or object that was
 * parsed from `text`. The result is a multiple of 8.
 */
extern size_t bf_jsonb_room(const BfJsonNode *nodes, BfView text);
/* Writes an array or object as jsonb at *to, which must be 4-byte aligned, and advances *to. */
extern BfStatus bf_jsonb_write(const BfJsonNode *nodes, BfJsonbNumber any_number, char **to,
							   BfError *err) BF_MUST_CHECK;

#endif
