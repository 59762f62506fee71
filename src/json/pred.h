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

/* A mask of the words of JSON. */
#define BF_JSON_WORD(kind) (1U << BF_JSON_##kind)
#define BF_JSON_BOOLEANS (BF_JSON_WORD(FALSE) | BF_JSON_WORD(TRUE))

/* The fields of one predicate, in the maker's arena. The caller sets only the maker. */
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

/* The name's bytes are borrowed until the predicate is complete. */
extern BfPathPlace bf_place_inside(BfPathPlace at, BfView name);
/* The field of a part, which is added if it is new. */
extern BfPredColumn bf_place_column(BfPathPlace at, BfMemberPart part);
/* Either predicate may be NULL. */
extern BfPred *bf_place_either(BfPathPlace at, BfPred *x, BfPred *y);

extern BfPred *bf_place_has(BfPathPlace at, BfMemberPart part);
/* All parts before `end` are NULL. */
extern BfPred *bf_place_lacks(BfPathPlace at, BfMemberPart end);
/* The member is in a part for numbers or strings, or else any text of JSON but the words that are
 * not in the mask. */
extern BfPred *bf_place_has_value(BfPathPlace at, unsigned words);
/* The part JSON has any text but the words that are not in the mask. */
extern BfPred *bf_place_has_json(BfPathPlace at, unsigned words);
extern BfPred *bf_place_json(BfPathPlace at, BfPredKind op, const char *text);

extern BfPred *bf_place_integers(BfPathPlace at, BfNumberSpan span);
/* `floors` has the value for the parts INTEGER and DECIMAL. */
extern BfPred *bf_place_numbers(BfPathPlace at, BfPredKind op, const BfFloor *floors);
/* The numbers whose floats may compare so with a value. */
extern BfPred *bf_place_floats(BfPathPlace at, BfPredKind op, double value);
/* What is no string and may print as the text. With NULL: as any text. */
extern BfPred *bf_place_prints_as(BfPathPlace at, const char *text);
extern BfPred *bf_place_may_pass(BfPathPlace at, const BfJsonTest *test);

#endif
