/*
 * pg/expr/push/monotonic.h: comparisons of functions of a date or timestamp, as ranges of the
 * column.
 *
 * A function is a list of steps, from its result to the column:
 *
 *   ts::date                  DAY, TO_LOCAL
 *   date_trunc('month', ts)   FROM_LOCAL, TRUNC, TO_LOCAL
 *   extract(year FROM ts)     PART, TO_LOCAL
 *   extract(epoch FROM ts)::int / 60                         NUMBER, NUMBER, EPOCH
 *   extract(year FROM ts) * 100 + extract(month FROM ts)     SUM, TO_LOCAL
 *
 * A step never decreases, so its result reaches a given value from one argument on: the threshold.
 * A time zone is the exception, because its clock can be set back. Near such a change a threshold
 * is known only to lie between two times, and the caller asks for the one that keeps more rows.
 *
 * Times are microseconds since 1970, a date is its midnight, and numbers are millionths. Nothing
 * here raises an error for a wrong unit or zone; the executor does, if it meets a row.
 */
#ifndef BIFANG_PG_EXPR_PUSH_MONOTONIC_H
#define BIFANG_PG_EXPR_PUSH_MONOTONIC_H

#include "pg/expr/push/internal.h"

#include "scan/period.h"

typedef struct BifangMonotonicStep
{
	BfMonotonicStep is;
	BifangPushValue *name; /* name of the unit or time zone; NULL: none, or the session's zone */
} BifangMonotonicStep;

extern BifangMonotonicStep *bifang_step_new(BfStepKind kind, Expr *name);
/*
 * Decomposes a function call or an operator into monotonic steps, which it appends, and returns its
 * argument. Returns NULL if the function is not monotonic.
 */
extern Node *bifang_steps_add(List **steps, const Expr *e);
extern bool bifang_steps_have(const List *steps, BfStepKind kind);
/* True if a step converts a time by the session's time zone. */
extern bool bifang_steps_read_zone(const List *steps);
/*
 * True if all units and time zones of the steps are known, and each step is monotonic. They must
 * have been evaluated.
 */
extern bool bifang_steps_are_usable(const List *steps);

/*
 * Returns the column value at which the steps' result reaches `result`: the earliest possible
 * threshold, or with `latest` the latest. Below the earliest threshold the result is less than
 * `result`. From the latest on it is not.
 */
extern bf_i128 bifang_steps_threshold(const List *steps, bf_i128 result, bool latest);

#endif
