/*
 * vec/null_flags.h: a vector's validity bits as the server's flags for NULL.
 */
#ifndef BF_VEC_NULL_FLAGS_H
#define BF_VEC_NULL_FLAGS_H

#include <string.h>

#include "vec/batch.h"

/* Fills `isnull` for n rows from `first` on. Returns true if any of them is NULL. */
static inline bool
bf_vector_null_flags(const BfVector *v, int32_t first, int32_t n, bool *isnull)
{
	bool any = false;

	if (v->validity == NULL)
	{
		memset(isnull, false, (size_t) n);
		return false;
	}
	for (int32_t i = 0; i < n; i++)
	{
		int32_t r = first + i;

		isnull[i] = ((v->validity[r >> 6] >> (r & 63)) & 1) == 0;
		any |= isnull[i];
	}
	return any;
}

#endif
