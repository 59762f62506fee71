/*
 * json/values.h: PostgreSQL's operators that take a part of one JSON value.
 *
 * The texts have been checked, as in walk.h. Whatever is rare is declined, so that the server
 * decides.
 */
#ifndef BF_JSON_VALUES_H
#define BF_JSON_VALUES_H

#include "json/members.h"
#include "json/walk.h"

/* Returns the JSON type of a member's value, which must not be missing. */
static inline BfJsonKind
bf_member_kind(const BfMemberValue *v)
{
	return v->part == BF_MEMBER_JSON	 ? bf_json_kind(v->text)
		   : v->part == BF_MEMBER_STRING ? BF_JSON_STRING
										 : BF_JSON_NUMBER;
}

/*
 * One step of a JSON path. A step of `->` has a key or a position, and a step of `#>` may have
 * both.
 */
typedef struct BfJsonStep
{
	bool has_key;
	bool has_position;
	BfView key;
	int32_t position; /* array index; a negative index counts from the end */
} BfJsonStep;

/*
 * Builds a path step from one element of a `#>` path, which it borrows. Returns false if PostgreSQL
 * might parse it as an array index that is not supported here, such as "+1".
 */
extern bool bf_json_step_of_name(const char *name, BfJsonStep *out);

/*
 * Replaces *value by its child at one path step; the result may be missing. With `lax`, the step
 * belongs to an SQL/JSON path. Returns false if PostgreSQL must decide.
 */
extern bool bf_json_follow(BfMemberValue *value, const BfJsonStep *step, bool lax);

/*
 * True if a round trip through jsonb leaves the value's text unchanged. Returns false in doubtful
 * cases, such as \u escapes.
 */
extern bool bf_json_prints_as_written(BfView value);

#endif
