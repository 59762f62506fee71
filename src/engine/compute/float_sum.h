/*
 * engine/compute/float_sum.h: PostgreSQL's steps for sums and variances of floats.
 *
 * A step returns false if finite values have led to an infinite one, which is an error.
 */
#ifndef BF_ENGINE_COMPUTE_FLOAT_SUM_H
#define BF_ENGINE_COMPUTE_FLOAT_SUM_H

#include <errno.h>
#include <math.h>

#include "base/status.h"

static inline BfStatus
bf_float_overflow(BfError *err)
{
	const BfStatus status = bf_error(err, BF_ERR_VALUE, "value out of range: overflow");

	err->sys_errno = ERANGE;
	return bf_failed_(status);
}

/*
 * Computes a * b + c, rounded as in the server.
 *
 * Where the CPU can fuse both steps into one rounding, as every ARM64 can, the server's compiler
 * does so. This library is compiled with -ffp-contract=off, so that its results do not depend on
 * inlining, and fuses only here. test/platforms/floats.sql compares the two.
 */
static inline double
bf_float_multiply_add(double a, double b, double c)
{
#if defined(FP_FAST_FMA) || defined(__aarch64__) || defined(__FMA__)
	return fma(a, b, c);
#else
	return a * b + c;
#endif
}

static inline bool
bf_float_sum_add(double *sum, double x, bool single)
{
	const double before = *sum;

	*sum = single ? (float) (before + x) : before + x;
	return BF_LIKELY(!isinf(*sum)) || isinf(before) || isinf(x);
}

/* The state of a variance: the count, the sum and the sum of squared deviations of the values. */
typedef struct BfVarianceState
{
	double n;
	double sum;
	double deviations;
} BfVarianceState;

/* Returns the difference between the means of two states, multiplied by both of their counts. */
static inline double
bf_variance_mean_gap(BfVarianceState s, BfVarianceState more)
{
	return more.n == 1 ? bf_float_multiply_add(more.sum, s.n + 1, -(s.sum + more.sum))
					   : more.sum * s.n - s.sum * more.n;
}

/*
 * Adds the state `more` to *s. `between` is the term that the difference of their means adds to the
 * squared deviations. Returns false on overflow.
 */
static inline bool
bf_variance_add(BfVarianceState *s, BfVarianceState more, double between)
{
	const BfVarianceState before = *s;

	s->n += more.n;
	s->sum += more.sum;
	s->deviations =
		before.n > 0 ? before.deviations + (more.deviations + between) : more.deviations;
	if (BF_LIKELY(isfinite(s->sum) && !isinf(s->deviations)))
		return true;
	s->deviations = NAN;
	return !isfinite(before.sum) || !isfinite(more.sum);
}

/* Merges two variance states by the method of Youngs and Cramer. Returns false on overflow. */
static inline bool
bf_variance_merge(BfVarianceState *s, BfVarianceState more)
{
	const double gap = bf_variance_mean_gap(*s, more);

	return bf_variance_add(s, more, gap * gap / ((s->n + more.n) * s->n * more.n));
}

#endif
