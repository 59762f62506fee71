/*
 * read/format/copy_text.c: see copy_text.h.
 */
#include "read/format/copy_text.h"

#include <string.h>

#include "base/ascii.h"

bool
bf_copy_has_suffix(const char *path, const char *suffix)
{
	return strlen(path) >= strlen(suffix) &&
		   bf_ascii_same(path + strlen(path) - strlen(suffix), suffix);
}

size_t
bf_copy_escape(const char *value, char *to)
{
	static const char special[] = "\\\t\n\r";

	for (size_t length = 0;; length += 2)
	{
		const size_t n = strcspn(value, special);

		if (to != NULL)
			memcpy(to + length, value, n);
		length += n;
		if (value[n] == '\0')
			return length;
		if (to != NULL)
		{
			to[length] = '\\';
			to[length + 1] = "\\tnr"[strchr(special, value[n]) - special];
		}
		value += n + 1;
	}
}
