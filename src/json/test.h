/*
 * json/test.h: conditions on a JSON value, as data.
 *
 * `?`, `@>`, equality with a scalar and the simple filters of lax SQL/JSON paths all become such
 * tests. A test is true, false or unknown of one value:
 *
 *   KIND         IS
 *   TRUE         always true
 *   AND, OR      of x and y, as in SQL
 *   NOT          of x, likewise
 *   IS_TRUE      x, with false in place of unknown
 *   KEY          x of the member `text` of an object; false if there is no such member
 *   ELEMENTS     the OR of x over the elements of an array; false of other values
 *   UNWRAP       the same of an array, and x itself of other values
 *   IS_KIND      whether the value is an array, or an object
 *   COMPARE      the comparison with a scalar, by the rules of SQL/JSON paths. JSON's null equals
 *                only itself, and is neither less nor greater. Other values of different types, and
 *                arrays and objects, give unknown.
 *   STARTS_WITH  whether a string begins with `text`; unknown of other values
 *
 *   $.a ? (@ > 1)     UNWRAP(KEY a (UNWRAP(IS_TRUE(UNWRAP(COMPARE > 1)))))
 *   @> '{"a": [1]}'   KEY a (ELEMENTS(IS_TRUE(COMPARE = 1)))
 */
#ifndef BF_JSON_TEST_H
#define BF_JSON_TEST_H

#include "base/json_pick.h"
#include "json/members.h"
#include "vec/pred_make.h"

/* Greatest nesting depth of a test, which is evaluated recursively. */
#define BF_JSON_TEST_DEPTH_MAX 100

typedef enum BfJsonTestKind
{
	BF_JSON_TEST_TRUE,
	BF_JSON_TEST_AND,
	BF_JSON_TEST_OR,
	BF_JSON_TEST_NOT,
	BF_JSON_TEST_IS_TRUE,
	BF_JSON_TEST_KEY,
	BF_JSON_TEST_ELEMENTS,
	BF_JSON_TEST_UNWRAP,
	BF_JSON_TEST_IS_KIND,
	BF_JSON_TEST_COMPARE,
	BF_JSON_TEST_STARTS_WITH
} BfJsonTestKind;

typedef struct BfJsonTest
{
	BfJsonTestKind kind;
	const struct BfJsonTest *x;
	const struct BfJsonTest *y;
	BfJsonKind type; /* the JSON type that IS_KIND tests for, or of COMPARE's scalar */
	BfPredKind op;	 /* the operator of COMPARE: BF_PRED_EQ to BF_PRED_GE */
	BfView text; /* the operand: a key, a string without escapes, or a number without an exponent */
	/* COMPARE's number times 1 and times 10^7, rounded down, for INTEGER and DECIMAL columns. */
	BfFloor floors[2];
} BfJsonTest;

/* The result of a test, ordered so that AND is the minimum of two results, and OR the maximum. */
typedef enum BfJsonAnswer
{
	BF_JSON_NO,
	BF_JSON_UNKNOWN,
	BF_JSON_YES,
	BF_JSON_DECLINED /* the value is unusual, so PostgreSQL must evaluate the test */
} BfJsonAnswer;

/* Returns the JSON test `value op number`. The number's text is borrowed. */
extern BfJsonTest bf_json_test_number(BfPredKind op, const char *number);

/* Tests a value that is not missing. An object must have all members that the test asks for. */
extern BfJsonAnswer bf_json_test(const BfJsonTest *t, const BfMemberValue *value);

#endif
