/*
 * options/location.c: see location.h.
 */
#include "options/location.h"

#include "base/ascii.h"
#include "store/driver.h"

/* The server's paths have 1024 bytes, and the names of a table's files need 100. */
#define PATH_BYTES_MAX (1024 - 100)

/* What follows file:, or the path itself; NULL: that is no absolute path of this machine. */
static const char *
absolute_part(const char *path)
{
	if (strncmp(path, "file:", 5) == 0)
	{
		path += 5;
		if (strncmp(path, "//", 2) == 0 && path[2] != '/')
			return NULL; /* file://host/... is someone else's file */
	}
	return path[0] == '/' ? path : NULL;
}

static bool
is_remote(const char *text)
{
	return bf_is_uri(text) && strncmp(text, "file:", 5) != 0;
}

static bool
has_known_scheme(const char *uri)
{
	return bf_store_scheme(bf_store_schemes, uri, strcspn(uri, ":")) != NULL;
}

/* Why a URI of a known scheme is no location in a store, as a sentence; NULL if it is one. */
static const char *
uri_problem(const char *uri)
{
	const char *authority = strstr(uri, "://") + 3;
	size_t n = strcspn(authority, "/");
	const char *at = memchr(authority, '@', n);

	if (n == 0)
		return "It names no bucket or host.";
	if ((at != NULL && memchr(authority, ':', (size_t) (at - authority)) != NULL) ||
		(bf_ascii_same_bytes(uri, "http", 4) && (at != NULL || strchr(uri, '?') != NULL)))
		return "A password, token or query cannot be part of it. Credentials belong in a user "
			   "mapping.";
	return strlen(uri) >= PATH_BYTES_MAX ? "It is too long." : NULL;
}

bool
bf_location_is_valid(const char *text, bool may_be_uri)
{
	const char *path = absolute_part(text);

	if (may_be_uri && is_remote(text))
		return has_known_scheme(text) && uri_problem(text) == NULL;
	return path != NULL && strlen(path) < PATH_BYTES_MAX;
}

BfStatus
bf_location_check(const char *text, bool may_be_uri, const char *what, BfRefusal *r)
{
	if (bf_location_is_valid(text, may_be_uri))
		return BF_OK;
	if (may_be_uri && is_remote(text))
		return bf_refuse(r, BF_REFUSED_VALUE,
						 has_known_scheme(text)
							 ? uri_problem(text)
							 : bf_arena_printf(r->arena, "Scheme \"%.*s\" is not supported.",
											   (int) strcspn(text, ":"), text),
						 "Write it as s3://bucket/prefix, for example, or as /dir/name.",
						 "%s is not a valid URI of a store", what);
	if (absolute_part(text) != NULL)
		return bf_refuse(r, BF_REFUSED_VALUE, NULL, NULL, "%s is too long", what);
	return bf_refuse(r, BF_REFUSED_VALUE, NULL, "Write it as /dir/name or file:///dir/name.",
					 "%s must be an absolute local path: \"%s\"", what, text);
}

char *
bf_location_normalize(char *text)
{
	char *end = text;

	BF_ASSERT(bf_location_is_valid(text, true));
	if (is_remote(text))
	{
		for (char *p = text; *p != ':'; p++)
			*p = (char) bf_ascii_lower(*p);
		end += strlen(text);
	}
	else
		for (const char *p = absolute_part(text); *p != '\0'; p++)
			if (*p != '/' || end == text || end[-1] != '/')
				*end++ = *p;
	while (end > text + 1 && end[-1] == '/')
		end--;
	*end = '\0';
	return text;
}
