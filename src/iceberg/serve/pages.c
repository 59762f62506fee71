/*
 * iceberg/serve/pages.c: see pages.h.
 */
#include "iceberg/serve/pages.h"

#include <string.h>

static const char digits[] = "0123456789abcdef";

static BfStatus
token_of(BfArena *a, const char *name, const char **out, BfError *err)
{
	const size_t n = strlen(name);
	char *token;

	BF_NEW(a, token, 2 * n + 1, err);
	for (size_t i = 0; i < n; i++)
	{
		token[2 * i] = digits[(uint8_t) name[i] >> 4];
		token[2 * i + 1] = digits[(uint8_t) name[i] & 15];
	}
	*out = token;
	return BF_OK;
}

BfStatus
bf_ice_serve_page(BfArena *a, BfNames *names, const char *token, int64_t size, const char **next,
				  BfError *err)
{
	const BfArenaMark mark = bf_arena_mark(a);
	int32_t first = 0;
	int32_t n = 0;

	if (size < 1 || (token != NULL && token[strspn(token, digits)] != '\0'))
		BF_FAIL(err, BF_ERR_VALUE,
				"The pageSize must be at least 1, and the pageToken must be empty or come from an "
				"earlier answer");
	*next = NULL;
	bf_names_sort(names);
	for (; token != NULL && first < names->n; first++)
	{
		const char *own;

		BF_TRY(token_of(a, names->all[first], &own, err));
		if (strcmp(own, token) > 0)
			break;
		bf_arena_rewind(a, mark);
	}
	for (int32_t i = first; i < names->n && *next == NULL; i++)
	{
		if (n > 0 && strcmp(names->all[n - 1], names->all[i]) == 0)
			continue;
		if (token != NULL && n == size)
			BF_TRY(token_of(a, names->all[n - 1], next, err));
		else
			names->all[n++] = names->all[i];
	}
	names->n = n;
	return BF_OK;
}
