/*
 * json/pred.h: predicates over the parts of members (members.h), by which row groups are pruned.
 *
 * A condition on a member is the OR of one predicate for each part. A value that would be an error,
 * or whose result is not known here, may match. Failures go to the maker (vec/pred_make.h).
 */
#ifndef BF_JSON_PRED_H
#define BF_JSON_PRED_H

#include "json/members.h"
#include "json/test.h"

/* The bit for the JSON literal NULL, FALSE or TRUE in a mask `words`. */
#define BF_JSON_WORD(kind) (1U << BF_JSON_##kind)
#define BF_JSON_BOOLEANS (BF_JSON_WORD(FALSE) | BF_JSON_WORD(TRUE))

/*
 * The JSON member columns that one predicate refers to, allocated in the arena of the predicate
 * builder `maker`. The caller sets only `maker`.
 */
typedef struct BfMemberFields
{
	BfPredMaker *maker;
	BfMemberColumn *columns;
	int32_t n, room;
} BfMemberFields;

/* A member: a path in a column of documents. Without names it is the whole document. */
typedef struct BfPathPlace
{
	BfMemberFields *all;
	int32_t field;
	int32_t n_names;
	const BfView *names;
} BfPathPlace;

/*
 * Returns the path extended by the key `name`. The name's bytes are borrowed until the predicate is
 * complete.
 */
extern BfPathPlace bf_place_inside(BfPathPlace at, BfView name);
/*
 * Returns the predicate's column for one typed part of the member, and registers it if it is new.
 */
extern BfPredColumn bf_place_column(BfPathPlace at, BfMemberPart part);
/* Returns x OR y. If either is NULL, returns the other. */
extern BfPred *bf_place_or(BfPathPlace at, BfPred *x, BfPred *y);

extern BfPred *bf_place_has(BfPathPlace at, BfMemberPart part);
/* Returns the predicate that the member's typed columns before the part `end` are all NULL. */
extern BfPred *bf_place_lacks(BfPathPlace at, BfMemberPart end);
/*
 * Returns the predicate that the member has a value. The literals null, false and true count only
 * if they are in the mask `words`.
 */
extern BfPred *bf_place_has_value(BfPathPlace at, unsigned words);
/*
 * Returns the predicate that the member's column of JSON texts has a value. The literals null,
 * false and true count only if they are in the mask `words`.
 */
extern BfPred *bf_place_has_json(BfPathPlace at, unsigned words);
extern BfPred *bf_place_json(BfPathPlace at, BfPredKind op, const char *text);

extern BfPred *bf_place_integers(BfPathPlace at, BfNumberSpan span);
/*
 * Returns the predicate `member op value` for numbers. `floors` has the value times 1 and times
 * 10^7, rounded down.
 */
extern BfPred *bf_place_numbers(BfPathPlace at, BfPredKind op, const BfFloor *floors);
/* Returns a predicate for the numbers that may satisfy `op value` once they are cast to floats. */
extern BfPred *bf_place_floats(BfPathPlace at, BfPredKind op, double value);
/*
 * Returns a predicate for the non-string values that may print as `text`, or with NULL as any text.
 */
extern BfPred *bf_place_prints_as(BfPathPlace at, const char *text);
/* Returns a predicate for the rows whose member may pass the test. */
extern BfPred *bf_place_may_pass(BfPathPlace at, const BfJsonTest *test);

#endif
