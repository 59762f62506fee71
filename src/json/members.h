/*
 * json/members.h: members of JSON documents as columns.
 *
 * A member is the value at a path of object keys. A tree lists members, each before those inside
 * it, and node 0 is the document itself. The values of one member stand in four columns, its parts.
 * A row has a value in at most one part, and in none if the document lacks the member:
 *
 *   PART     TYPE    HOLDS
 *   INTEGER  INT64   a number that is written as the integer prints, such as -12
 *   DECIMAL  INT64   a number with 1 to 7 digits after its point: 8 * (number * 10^7) + digits
 *   STRING   STRING  a string, without its quotes and escapes
 *   JSON     JSON    the text of any value. An object is only "{}", unless the node is `whole`.
 *
 * A value may stand in the JSON part although another part could hold it. Only objects have
 * members, so the nodes inside an array or a scalar are missing. Node 0 uses its STRING part in
 * another way: it has the whole text of a document that the picker declined, and then no other part
 * of any node has a value.
 *
 *   {"a": {"b": 1.50}, "c": [1]}     node   0     a     a.b          c      d
 *                                    part   JSON  JSON  DECIMAL      JSON   none
 *                                    value  {}    {}    120000002    [1]
 *
 * A *member vector* stands for a vector of documents. It has the type below, and the validity of
 * the documents. Its child BF_MEMBER_PARTS * node + part is that part, in any form, DICT included.
 */
#ifndef BF_JSON_MEMBERS_H
#define BF_JSON_MEMBERS_H

#include "vec/batch.h"

#define BF_MEMBER_DECIMAL_SCALE 7
#define BF_MEMBER_DECIMAL_ONE 10000000
#define BF_MEMBER_DECIMAL_SHIFT 3
/* Buffer size for the text of any number in a member's INTEGER or DECIMAL column. */
#define BF_MEMBER_NUMBER_BYTES 24

typedef enum BfMemberPart
{
	BF_MEMBER_INTEGER,
	BF_MEMBER_DECIMAL,
	BF_MEMBER_STRING,
	BF_MEMBER_JSON,
	BF_MEMBER_PARTS
} BfMemberPart;

typedef struct BfMemberNode
{
	BfView name;	 /* the key in its parent, without escapes */
	int32_t parent;	 /* index of the enclosing object's node; -1 for the root, node 0 */
	int32_t n_nodes; /* number of nodes in this subtree, including this node */
	bool whole;		 /* true if an object's full text is wanted; such a node has no children */
} BfMemberNode;

typedef struct BfMemberTree
{
	int32_t n;
	BfMemberNode *nodes;
} BfMemberTree;

/* One typed column (part) of one JSON member of a table's column, for use in a predicate. */
typedef struct BfMemberColumn
{
	int32_t field; /* index of the JSON column in the schema of the scan's projection */
	int32_t n_names;
	const BfView *names;
	BfMemberPart part;
	bool whole; /* true if objects have their full text instead of "{}"; predicates accept both */
} BfMemberColumn;

extern const BfView bf_member_object; /* the text "{}", the placeholder for an object */

/* Decodes a value of a member's DECIMAL column: returns its unscaled digits, and sets *scale. */
static inline int64_t
bf_member_unscaled(int64_t decimal, int *scale)
{
	const int64_t n = decimal >> BF_MEMBER_DECIMAL_SHIFT;

	/* Constant divisors become multiplications. */
	switch (*scale = (int) (decimal & ((1 << BF_MEMBER_DECIMAL_SHIFT) - 1)))
	{
		case 0: return n / 10000000;
		case 1: return n / 1000000;
		case 2: return n / 100000;
		case 3: return n / 10000;
		case 4: return n / 1000;
		case 5: return n / 100;
		case 6: return n / 10;
		default: return n;
	}
}

/*
 * The type of a vector of shredded JSON documents. Its `length` distinguishes it from a struct that
 * is read as JSON.
 */
#define BF_MEMBER_VECTOR_TYPE ((BfType){.kind = BF_KIND_STRUCT, .length = BF_MEMBER_PARTS})

static inline bool
bf_is_member_vector(const BfVector *v)
{
	return v->type.kind == BF_KIND_STRUCT && v->type.length == BF_MEMBER_PARTS;
}

/* True if the type can hold JSON documents, whose members may be split into columns. */
static inline bool
bf_type_holds_documents(BfType type)
{
	return type.kind == BF_KIND_STRING || type.kind == BF_KIND_JSON || type.kind == BF_KIND_VARIANT;
}

extern BfType bf_member_part_type(BfMemberPart part);
/* Returns the node inside `parent` that has the name, or -1. */
extern int32_t bf_member_child(const BfMemberTree *tree, int32_t parent, BfView name);

/* ---- from documents to members ---- */

typedef struct BfMemberHit
{
	int32_t node;
	BfView text; /* the member's JSON text; "{}" for an object unless the node is `whole` */
} BfMemberHit;

/*
 * A parser that finds a tree's members in one pass, and checks the syntax of the whole document. It
 * serves one thread, and borrows the tree.
 */
typedef struct BfMemberPicker BfMemberPicker;

extern BfStatus bf_member_picker_new(BfArena *a, const BfMemberTree *tree, BfMemberPicker **out,
									 BfError *err) BF_MUST_CHECK;
/*
 * Sets *hits to the members that the document has, in any order; they are valid until the next
 * call. Returns their number, or 0 if it declines the document, which PostgreSQL must then parse.
 * It declines all that jsonb refuses, except invalid UTF-8, which is the caller's concern. It also
 * declines a key of the tree that repeats, and extreme depths, keys and numbers.
 */
extern int32_t bf_member_pick(BfMemberPicker *p, BfView text, const BfMemberHit **hits);
/* True if the text is valid JSON without extreme nesting or numbers. UTF-8 is not checked. */
extern bool bf_json_is_supported(BfView text);
/* True if, in any document so far, the object at this node had a key that the tree lacks. */
extern bool bf_member_picker_saw_other_keys(const BfMemberPicker *p, int32_t node);

/*
 * Returns the typed column (part) that best holds a JSON value, and sets *number for INTEGER and
 * DECIMAL. The value of the part STRING is made by bf_json_string (walk.h).
 */
extern BfMemberPart bf_member_part_of(BfView text, int64_t *number);

/* ---- from members to documents ---- */

/* The value of a member in one row. `part` is BF_MEMBER_PARTS if the member is missing. */
typedef struct BfMemberValue
{
	BfMemberPart part;
	int64_t number; /* the value, if the part is INTEGER or DECIMAL */
	BfView text;	/* the value, if the part is STRING or JSON */
} BfMemberValue;

/* Callback that returns the current row's value of the member `node`. */
typedef BfMemberValue (*BfMemberOf)(const void *arg, int32_t node);

/* Writes the text of a number, and returns its end. */
extern uint8_t *bf_member_print_number(BfMemberPart part, int64_t number, uint8_t *to);
/* Appends the text of a node's value, which must not be missing. Its objects have only the tree's
 * members. */
extern BfStatus bf_member_text(const BfMemberTree *tree, int32_t node, BfMemberOf of,
							   const void *arg, BfBuffer *out, BfError *err) BF_MUST_CHECK;
/*
 * Appends the JSON text of the document in one row of a vector of shredded members. The row must
 * not be NULL.
 */
extern BfStatus bf_member_vector_text(const BfMemberTree *tree, const BfVector *v, int32_t row,
									  BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
