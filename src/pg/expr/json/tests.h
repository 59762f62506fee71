/*
 * pg/expr/json/tests.h: translates jsonb patterns and paths into tests of the core.
 */
#ifndef BIFANG_PG_EXPR_JSON_TESTS_H
#define BIFANG_PG_EXPR_JSON_TESTS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "engine/compute/json.h"
#include "json/test.h"

/* `value ? key`, for all of these C strings or for any. */
extern const BfJsonTest *bifang_test_keys(const List *keys, bool all);
/* `value @> pattern` */
extern const BfJsonTest *bifang_test_contains(Datum pattern);
/* `value = scalar`, or `value <> scalar` */
extern const BfJsonTest *bifang_test_equals(Datum scalar, bool negate);
/* `value @@ path` if `is_predicate`, and else `value @? path` */
extern const BfJsonTest *bifang_test_path(Datum path, bool is_predicate);

/* Appends the BfJsonSteps of a lax path that has only keys and positions. Returns false for any
 * other path. */
extern bool bifang_steps_of_path(Datum path, List **steps);

/* Returns the keys, as BfJsonSteps, below which lies all that any path looks at. */
extern List *bifang_prefix_of_path(Datum path);

#endif
