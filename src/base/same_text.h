/*
 * base/same_text.h: compares texts that may be missing.
 */
#ifndef BF_BASE_SAME_TEXT_H
#define BF_BASE_SAME_TEXT_H

#include <stdbool.h>
#include <string.h>

/* True if two strings are equal. NULL equals only NULL. */
static inline bool
bf_same_text(const char *a, const char *b)
{
	return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

#endif
