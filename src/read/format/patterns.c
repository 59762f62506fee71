/*
 * read/format/patterns.c: see patterns.h.
 */
#include "read/format/patterns.h"

#include <string.h>

#include "store/uri.h"

size_t
bf_pattern_root(const char *pattern)
{
	const size_t n = bf_is_uri(pattern) ? strcspn(pattern, ":") + strlen("://") : 0;

	return n > 0 ? n + strcspn(pattern + n, "/") : 0;
}

size_t
bf_pattern_base(const char *pattern)
{
	size_t n = strcspn(pattern, BF_PATTERN_WILDCARDS);

	while (n > 0 && pattern[n] != '/')
		n--;
	return n;
}

BfPathKind
bf_pattern_kind(const char *location, const char *path)
{
	const size_t n = strlen(location);

	if (strncmp(location, path, n) != 0 || (path[n] != '\0' && path[n] != '/'))
		return BF_PATH_MISSING;
	return path[n] == '/' ? BF_PATH_DIR : BF_PATH_FILE;
}

bool
bf_name_is_bookkeeping(const char *name, bool is_directory)
{
	if (name[0] == '_')
		return !(is_directory && name[strcspn(name, ".=")] == '=');
	return is_directory && strcmp(name, "lost+found") == 0;
}

char *
bf_pattern_of_one_depth(char *pattern)
{
	for (char *at = strstr(pattern, "/**/"); at != NULL; at = strstr(at, "/**/"))
		memmove(at + 1, at + 2, strlen(at + 2) + 1);
	return pattern;
}
