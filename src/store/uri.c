/*
 * store/uri.c: see uri.h.
 */
#include "store/uri.h"

#include "base/ascii.h"

/* The length of the scheme; 0 if the name has none. */
static size_t
scheme_length(const char *name)
{
	size_t n = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789+-.");

	return strncmp(name + n, "://", 3) == 0 ? n : 0;
}

bool
bf_is_uri(const char *name)
{
	return name[0] != '/' && scheme_length(name) > 0;
}

BfStatus
bf_uri_parse(BfArena *a, const char *name, BfUri *out, BfError *err)
{
	size_t n = scheme_length(name);
	const char *authority;
	size_t length;
	char *scheme;

	*out = (BfUri){.text = name, .scheme = "", .authority = "", .key = name};
	if (n == 0)
		return BF_OK;
	authority = name + n + 3;
	length = strcspn(authority, "/");
	if (length == 0)
		BF_FAIL(err, BF_ERR_VALUE, "URI \"%.200s\" names no bucket or host", name);
	BF_TRY_PTR(a, scheme, bf_arena_strndup(a, name, n), err);
	for (size_t i = 0; i < n; i++)
		scheme[i] = (char) bf_ascii_lower(scheme[i]);
	BF_TRY_PTR(a, out->authority, bf_arena_strndup(a, authority, length), err);
	out->scheme = scheme;
	out->key = authority + length + (authority[length] == '/');
	return BF_OK;
}
