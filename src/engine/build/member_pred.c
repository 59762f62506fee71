/*
 * engine/build/member_pred.c: see member_pred.h.
 */
#include "engine/build/member_pred.h"

static unsigned
failing_words(const BfJsonCall *call)
{
	return call->conversion == BF_JSON_BY_CAST ? BF_JSON_WORD(NULL) : 0;
}

static BfPred *
numbers_that_pass(BfPathPlace at, BfJsonFunction function, BfPredKind op, const BfMemberNumber *n)
{
	BfPred *p;

	if (function == BF_JSON_AS_DOUBLE || function == BF_JSON_AS_REAL)
		return bf_place_floats(at, op, n->as_float);
	if (function == BF_JSON_AS_NUMERIC)
		return bf_place_numbers(at, op, n->floors);
	p = bf_place_or(at, bf_place_integers(at, bf_number_span(op, *n->floors)),
					bf_place_has(at, BF_MEMBER_DECIMAL));
	if (n->most == 0)
		return p;
	return bf_place_or(at, p, bf_place_integers(at, (BfNumberSpan){-n->most - 1, n->most, true}));
}

BfPred *
bf_member_pred_number(BfPathPlace at, const BfJsonCall *call, BfPredKind op,
					  const BfMemberNumber *n)
{
	BfPred *p = bf_place_or(at, numbers_that_pass(at, call->function, op, n),
							bf_place_has(at, BF_MEMBER_STRING));

	return bf_place_or(at, p, bf_place_has_json(at, failing_words(call) | BF_JSON_BOOLEANS));
}

BfPred *
bf_member_pred_boolean(BfPathPlace at, const BfJsonCall *call, BfPredKind op, bool value)
{
	const unsigned equal = value ? BF_JSON_WORD(TRUE) : BF_JSON_WORD(FALSE);

	return bf_place_has_value(at,
							  failing_words(call) | (op != BF_PRED_EQ ? BF_JSON_BOOLEANS : equal));
}

BfPred *
bf_member_pred_null(BfPathPlace at, const BfJsonCall *call, bool is_null)
{
	const bool is_text = call->function == BF_JSON_AS_TEXT && !call->is_lax;

	if (!is_null)
		return bf_place_has_value(at, BF_JSON_BOOLEANS | (is_text ? 0 : BF_JSON_WORD(NULL)));
	if (!is_text && call->function != BF_JSON_VALUE)
		return bf_pred_constant(at.all->maker, BF_PRED_UNKNOWN);
	return bf_place_or(at, bf_place_lacks(at, BF_MEMBER_PARTS),
					   is_text ? bf_place_json(at, BF_PRED_EQ, "null") : NULL);
}
