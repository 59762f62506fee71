/*
 * engine/compute/json.h: the functions of BF_OP_JSON, which are PostgreSQL's.
 *
 * An operation finds a value in each document, and computes a function of that value. Its documents
 * are the texts of its one argument. Without an argument they are *member lanes*: inputs of the
 * program that hold the parts of a tree's members (json/members.h), in the order of a member
 * vector's children. No document stands whole in node 0's STRING part there.
 *
 * A missing value gives NULL. Where PostgreSQL raises an error, and for whatever is rare, there is
 * BF_ERR_VALUE.
 */
#ifndef BF_ENGINE_COMPUTE_JSON_H
#define BF_ENGINE_COMPUTE_JSON_H

#include "engine/compute/lane.h"
#include "json/test.h"
#include "json/values.h"

typedef enum BfJsonFunction
{
	/* These functions return BYTES. */
	BF_JSON_VALUE,	 /* a JSON text of the value */
	BF_JSON_AS_TEXT, /* the value as the operator ->> returns it */
	BF_JSON_TYPEOF,
	BF_JSON_AS_NUMERIC,
	BF_JSON_AS_UUID,
	BF_JSON_KEY, /* a key whose bytes are equal for equal values; takes binary jsonb, not text */
	/* These functions return an INT. */
	BF_JSON_AS_INT,
	BF_JSON_AS_BOOLEAN,
	BF_JSON_LENGTH, /* number of elements of an array */
	BF_JSON_TEST,	/* result of the call's `test`: 1, 0, or NULL for unknown */
	/* These functions return a FLOAT. */
	BF_JSON_AS_DOUBLE,
	BF_JSON_AS_REAL
} BfJsonFunction;

/* How a JSON value is converted to an SQL value. */
typedef enum BfJsonConversion
{
	BF_JSON_BY_TEXT,	 /* the SQL type parses the text that ->> returns */
	BF_JSON_BY_CAST,	 /* a cast of jsonb */
	BF_JSON_BY_NULL_CAST /* a cast of jsonb that turns JSON's null into SQL's NULL */
} BfJsonConversion;

typedef struct BfJsonCall
{
	BfJsonFunction function;
	BfJsonConversion conversion;
	const BfJsonTest *test;
	/*
	 * The JSON members that the input columns hold. If the documents are texts, the tree is the
	 * beginning of the path, or NULL if the texts are validated and have no blanks around them.
	 */
	const BfMemberTree *tree;
	int32_t first_input;
	int32_t node; /* the node of `tree` at which the path `steps` begins */
	int32_t n_steps;
	const BfJsonStep *steps;
	bool keeps_text; /* true if the documents have the type json, not jsonb */
	bool is_lax;	 /* the path is that of JSON_VALUE, which takes only scalars */
} BfJsonCall;

static inline BfLaneKind
bf_json_result_kind(BfJsonFunction f)
{
	return f < BF_JSON_AS_INT ? BF_LANE_BYTES : f < BF_JSON_AS_DOUBLE ? BF_LANE_INT : BF_LANE_FLOAT;
}

/* Returns the kind of a shredded JSON member's column. `lane` counts from the first of these. */
static inline BfLaneKind
bf_member_lane_kind(int32_t lane)
{
	return lane % BF_MEMBER_PARTS <= BF_MEMBER_DECIMAL ? BF_LANE_INT : BF_LANE_BYTES;
}

/* Identifies one row in the columns of shredded JSON members, for reading its values. */
typedef struct BfMemberRow
{
	const BfLane *lanes;
	int32_t row;
} BfMemberRow;

extern BfMemberValue bf_member_in_lanes(const void *row, int32_t node);

#endif
