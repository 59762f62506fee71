/*
 * exec/value/internal.h: shared inside the folder. What makes a record bad is BF_ERR_CORRUPT.
 */
#ifndef BF_EXEC_VALUE_INTERNAL_H
#define BF_EXEC_VALUE_INTERNAL_H

#include "base/json_pick.h"
#include "vec/batch.h"

/* json.c. Unlike bf_json_pick it takes any JSON and says what is wrong. A node's text is all of it,
 * quotes included; names are unescaped, in `a`. The buffer is cleared first. */
extern BfStatus bfi_json_parse(BfArena *a, BfView text, BfBuffer *nodes, const BfJsonNode **root,
							   BfError *err) BF_MUST_CHECK;
/* Of parsed text. Escapes of what is no text (U+0000, half a pair) fail. */
extern BfStatus bfi_json_unescape(BfArena *a, BfView text, BfView *out, BfError *err) BF_MUST_CHECK;
/* What a node of kind string says. */
extern BfStatus
bfi_json_string(BfArena *a, const BfJsonNode *n, BfView *out, BfError *err) BF_MUST_CHECK;
/* The last member of that name, else of one that differs in case; NULL = none. */
extern const BfJsonNode *bfi_json_member(const BfJsonNode *object, const char *name);
/* Bytes of the number that the text begins with; 0 = it does not. */
extern size_t bfi_json_number(BfView text);

/* scalar.c. Text as a row of a flat vector that is neither text nor nested; false: it does not
 * fit. UUID and BINARY take up to text.len bytes of `room`. */
extern bool bfi_value_scalar(BfView text, bool quoted, uint8_t *room, BfVector *v, int32_t row);
/* Those of Protocol Buffers, from base64 in any number of lines. */
extern BfStatus bfi_descriptors(BfArena *a, BfView text, BfView *out, BfError *err) BF_MUST_CHECK;

#endif
