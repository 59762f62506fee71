/*
 * engine/pipeline/sums.c: see sums.h.
 */
#include "engine/pipeline/sums.h"

void
bf_operator_add_up(const BfOperator *op, const BfOperator *const *inputs, int32_t n_inputs,
				   BfOperatorSums *sums)
{
	for (int32_t i = 0; i < n_inputs; i++)
		if (inputs[i] == op)
			return;
	sums->spilled += op->count.spilled_bytes;
	sums->partitioned += op->count.partitioned_rows;
	sums->rejected += op->count.rejected_rows;
	sums->one_by_one += op->count.fallback_rows;
	sums->reversals += op->count.reversals;
	for (int32_t i = 0; i < op->n_inputs; i++)
		bf_operator_add_up(op->inputs[i], inputs, n_inputs, sums);
}
