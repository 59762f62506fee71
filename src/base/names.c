/*
 * base/names.c: see names.h.
 */
#include "base/names.h"

#include <string.h>

#include "base/sort.h"

#define NAMES_FIRST 16

BfStatus
bf_names_add(BfArena *a, BfNames *names, const char *name, BfError *err)
{
	if (name == NULL)
		return bf_arena_fail(a, 0, err);
	if (names->n == names->n_max)
	{
		const char **all;
		int32_t n_max;

		if (names->n > INT32_MAX / 2)
			BF_FAIL(err, BF_ERR_LIMIT, "too many names");
		n_max = names->n == 0 ? NAMES_FIRST : names->n * 2;
		BF_NEW_RAW(a, all, n_max, err);
		for (int32_t i = 0; i < names->n; i++)
			all[i] = names->all[i];
		*names = (BfNames){all, names->n, n_max};
	}
	names->all[names->n++] = name;
	return BF_OK;
}

static int
compare_names(const void *x, const void *y)
{
	return strcmp(*(const char *const *) x, *(const char *const *) y);
}

void
bf_names_sort(BfNames *names)
{
	if (names->n > 1)
		bf_sort((void *) names->all, (size_t) names->n, sizeof *names->all, compare_names);
}

const char *
bf_path_name(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash != NULL ? slash + 1 : path;
}

size_t
bf_path_length_above(const char *path, int n_parts)
{
	size_t length = strlen(path);

	for (size_t i = length; n_parts > 0 && i-- > 0;)
		if (path[i] == '/')
		{
			length = i;
			n_parts--;
		}
	return length;
}

bool
bf_path_is_below(const char *dir, const char *path)
{
	const size_t n = strlen(dir);

	return strncmp(path, dir, n) == 0 && path[n] == '/';
}

bool
bf_path_is_within(const char *dir, const char *path)
{
	return dir != NULL && strncmp(dir, path, strlen(dir)) == 0 &&
		   (path[strlen(dir)] == '/' || path[strlen(dir)] == '\0');
}

bool
bf_path_same_directory(const char *x, const char *y)
{
	const size_t n = (size_t) (bf_path_name(x) - x);

	return strncmp(x, y, n) == 0 && strchr(y + n, '/') == NULL;
}

int
bf_word_number(const char *value, const char *const *words)
{
	for (int i = 0; words[i] != NULL; i++)
		if (strcmp(value, words[i]) == 0)
			return i;
	return -1;
}
