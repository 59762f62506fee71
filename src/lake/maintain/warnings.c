/*
 * lake/maintain/warnings.c: see warnings.h.
 */
#include "lake/maintain/warnings.h"

#include <string.h>

#define DIGITS "0123456789"

bool
bf_warnings_are_alike(const char *a, const char *b)
{
	for (bool quoted = false;; a++, b++)
	{
		a += quoted ? 0 : strspn(a, DIGITS);
		b += quoted ? 0 : strspn(b, DIGITS);
		if (*a != *b || *a == '\0')
			return *a == *b;
		quoted ^= *a == '"';
	}
}
