/*
 * base/json_pick.h: the wanted members of a JSON text, in one pass that also checks all of it.
 *
 * This is a shortcut for usual documents and no judge: what it takes is JSON (RFC 8259; the
 * encoding is the caller's concern), what it declines goes to a complete parser, which has the
 * messages. It declines \u escapes, escapes in names that it would have to compare, and whatever is
 * beyond the limits below.
 */
#ifndef BF_BASE_JSON_PICK_H
#define BF_BASE_JSON_PICK_H

#include "base/bytes.h"

#define BF_JSON_BYTES_MAX (1 << 20)
#define BF_JSON_DEPTH_MAX 32
#define BF_JSON_NODES_MAX 1024
#define BF_JSON_NUMBER_BYTES_MAX 64 /* and three digits of an exponent */

/* What is wanted of a value. Of one that is no object it is all, whatever is said here. */
typedef struct BfMembers
{
	BfView name; /* of the value in its object; a zero byte follows */
	int32_t n;	 /* 0: all of it */
	struct BfMembers *list;
	bool is_shallow; /* with n = 0: the members of an object may be left out */
} BfMembers;

typedef enum BfJsonKind
{
	BF_JSON_NULL,
	BF_JSON_FALSE,
	BF_JSON_TRUE,
	BF_JSON_NUMBER,
	BF_JSON_STRING,
	BF_JSON_ESCAPED, /* a string that has backslashes */
	BF_JSON_ARRAY,
	BF_JSON_OBJECT
} BfJsonKind;

/* Values in the order of the text, each container before its parts. Names may repeat. */
typedef struct BfJsonNode
{
	BfJsonKind kind;
	int32_t n_nodes; /* itself and all that is in it */
	BfView name;	 /* of a member */
	BfView text;	 /* of a number, or between the quotes of a string */
} BfJsonNode;

/* What is wanted of a member of the object; NULL: nothing. */
extern const BfMembers *bf_members_find(const BfMembers *of, BfView name);
/* Into BF_JSON_NODES_MAX nodes; false: declined. */
extern bool bf_json_pick(BfView text, const BfMembers *wanted, BfJsonNode *nodes);
/* Of a node that is BF_JSON_ESCAPED; the end of what was written, which is less than it has. */
extern uint8_t *bf_json_unescape(BfView text, uint8_t *to);

#endif
