/*
 * engine/operator/project.h: the operator that filters rows and computes columns.
 */
#ifndef BF_ENGINE_OPERATOR_PROJECT_H
#define BF_ENGINE_OPERATOR_PROJECT_H

#include "engine/operator/evaluator.h"

/*
 * Creates a filter and projection. Its output columns are the `kept` columns of the input, and then
 * the results. The list is borrowed.
 */
extern BfStatus
bf_project_new(BfOperator *input, const int32_t *kept, int32_t n_kept, const BfEvaluation *what,
			   BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
