/*
 * engine/build/functions.h: PostgreSQL's aggregates and window functions, as calls of the engine.
 *
 * A formula is in postfix notation. The letters A to F are the results of the call's kind:
 *
 *   sum      count, sum
 *   spread   count, sum, and the squared deviations; of exact numbers the sum of the squares
 *   paired   count, the sum and deviations of x, those of y, and the co-deviations
 *
 * `a b ?` is a where b is not 0, and else NULL. `a b |` is COALESCE(a, b), and `r` the square root.
 */
#ifndef BF_ENGINE_BUILD_FUNCTIONS_H
#define BF_ENGINE_BUILD_FUNCTIONS_H

#include "engine/operator/call.h"

typedef struct BfNamedFunction
{
	const char *name;
	BfCallKind kind;
	/* Postfix formula over the call's results, such as sum / count; NULL: take the first result. */
	const char *formula;
	const char *exact_formula; /* the formula for integers and numerics; NULL: use `formula` */
} BfNamedFunction;

/* Looks up an aggregate or a window function by its SQL name. Returns NULL if it is unsupported. */
extern const BfNamedFunction *bf_function_named(const char *name, bool is_aggregate);

#endif
