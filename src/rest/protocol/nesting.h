/*
 * rest/protocol/nesting.h: the depth of a JSON text that arrives in pieces.
 *
 * Only brackets and strings are recognized. The server parses the text.
 */
#ifndef BF_REST_PROTOCOL_NESTING_H
#define BF_REST_PROTOCOL_NESTING_H

#include "base/bytes.h"

/* The maximum JSON nesting depth of a request body. A struct within a struct takes three levels of
 * a schema's JSON. */
#define BF_API_NESTING_MAX 256

/* The state of the JSON depth check. Zero it before the first piece. */
typedef struct BfApiNesting
{
	int32_t depth;
	bool in_string;
	bool after_backslash;
} BfApiNesting;

/* Scans the next piece of a JSON text. Returns false as soon as the text is nested more than
 * BF_API_NESTING_MAX deep. */
extern bool bf_api_nesting_add(BfApiNesting *nesting, BfView piece);

#endif
