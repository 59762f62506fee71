/*
 * vec/digits.h: the decimal digits of integer kinds.
 */
#ifndef BF_VEC_DIGITS_H
#define BF_VEC_DIGITS_H

#include "vec/type.h"

/* Returns the decimal digits that suffice for every value of an integer kind; 0 for other kinds. */
static inline int32_t
bf_integer_digits(BfKind k)
{
	switch (k)
	{
		case BF_KIND_INT8:
		case BF_KIND_UINT8: return 3;
		case BF_KIND_INT16:
		case BF_KIND_UINT16: return 5;
		case BF_KIND_INT32:
		case BF_KIND_UINT32: return 10;
		case BF_KIND_INT64: return 19;
		case BF_KIND_UINT64: return 20;
		default: return 0;
	}
}

#endif
