/*
 * base/version.c: see version.h.
 */
#include "base/version.h"

#include <string.h>

#include "base/ascii.h"

int
bf_release_of_version(const char *version)
{
	int64_t major = 0;
	int64_t minor = 0;
	const char *end = version + bf_ascii_number(version, strlen(version), 99, &major);

	if (*end != '.')
		return 0;
	(void) bf_ascii_number(end + 1, strlen(end + 1), 99, &minor);
	return major >= 0 && minor >= 0 ? (int) (100 * major + minor) : 0;
}
