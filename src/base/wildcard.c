/*
 * base/wildcard.c: see wildcard.h.
 */
#include "base/wildcard.h"

#include <string.h>

#include "base/ascii.h"

/* After a mismatch, only the last * needs to take one more character. */
static bool
matches(const char *pattern, const char *name, bool loosely)
{
	const char *star = NULL;
	const char *taken = NULL;

	while (*name != '\0')
		if (*pattern == '*')
		{
			star = ++pattern;
			taken = name;
		}
		else if (*pattern == *name || (loosely && (*pattern == '?' || bf_ascii_lower(*pattern) ==
																		  bf_ascii_lower(*name))))
		{
			pattern++;
			name++;
		}
		else if (star != NULL)
		{
			pattern = star;
			name = ++taken;
		}
		else
			return false;
	return pattern[strspn(pattern, "*")] == '\0';
}

bool
bf_wildcard_match(const char *pattern, const char *name)
{
	return matches(pattern, name, false);
}

bool
bf_wildcard_match_loosely(const char *pattern, const char *name)
{
	return matches(pattern, name, true);
}
