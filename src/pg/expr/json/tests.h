/*
 * pg/expr/json/tests.h: translates jsonb patterns and paths into tests of the core.
 */
#ifndef BIFANG_PG_EXPR_JSON_TESTS_H
#define BIFANG_PG_EXPR_JSON_TESTS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "engine/compute/json.h"
#include "json/test.h"

/*
 * Builds the test `value ? key`, for all of the keys (C strings) or for any. Returns NULL if there
 * are no keys, or too many.
 */
extern const BfJsonTest *bifang_test_keys(const List *keys, bool all);
/* Builds the test `value @> pattern`. Returns NULL if the pattern cannot be translated. */
extern const BfJsonTest *bifang_test_contains(Datum pattern);
/*
 * Builds the test `value = scalar`, or with `negate` `value <> scalar`. Returns NULL if `scalar` is
 * an array or an object.
 */
extern const BfJsonTest *bifang_test_equals(Datum scalar, bool negate);
/*
 * Builds the test `value @@ path` if `is_predicate`, and else `value @? path`. Returns NULL if the
 * path is strict, or cannot be translated.
 */
extern const BfJsonTest *bifang_test_path(Datum path, bool is_predicate);

/* Appends the BfJsonSteps of a lax path that has only keys and positions. Returns false for any
 * other path. */
extern bool bifang_steps_of_path(Datum path, List **steps);

/*
 * Returns the leading keys of an SQL/JSON path, as BfJsonSteps. The path reads nothing outside the
 * value at these keys.
 */
extern List *bifang_prefix_of_path(Datum path);

#endif
