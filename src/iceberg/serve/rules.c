/*
 * iceberg/serve/rules.c: see rules.h.
 */
#include "iceberg/serve/rules.h"

#include <string.h>

#include "base/names.h"
#include "iceberg/spec/location.h"

#define METADATA_DIR "/metadata"

const char *
bf_ice_serve_canonical(BfArena *a, const char *path)
{
	BfError ignored = {0};
	const char *out;

	return path != NULL && bf_location_canonical(a, path, &out, &ignored) == BF_OK ? out : path;
}

static const char *
after_scheme(const char *path)
{
	return bf_is_uri(path) ? strstr(path, "://") : path;
}

bool
bf_ice_serve_is_plain(const char *path, const char *canonical)
{
	const bool ends_upward = strchr(path, '/') != NULL && strcmp(bf_path_name(path), "..") == 0;

	return strstr(path, "/../") == NULL && !ends_upward &&
		   strcmp(after_scheme(canonical), after_scheme(path)) == 0;
}

/* The rest of the path after the directory and its slash; "" for the directory itself. NULL: the
 * path lies elsewhere. */
static const char *
path_below(const char *dir, const char *path)
{
	const size_t n = dir != NULL ? strlen(dir) : 0;

	if (dir == NULL || strncmp(dir, path, n) != 0 || (path[n] != '/' && path[n] != '\0'))
		return NULL;
	return path[n] == '/' ? path + n + 1 : "";
}

static bool
overlap(const char *a, const char *b)
{
	return a != NULL && b != NULL && (path_below(a, b) != NULL || path_below(b, a) != NULL);
}

/* The length of the parent of a path's first n bytes. */
static size_t
parent_length(const char *path, size_t n)
{
	while (n > 0 && path[n - 1] != '/')
		n--;
	return n > 1 ? n - 1 : n;
}

bool
bf_ice_serve_overlaps_table(const char *dir, const char *metadata_path)
{
	const size_t suffix = strlen(METADATA_DIR);
	const size_t n_dir = strlen(dir);
	size_t n = parent_length(metadata_path, strlen(metadata_path));

	if (n >= suffix && memcmp(metadata_path + n - suffix, METADATA_DIR, suffix) == 0)
		n = parent_length(metadata_path, n);
	if (n_dir < n)
		return bf_path_is_below(dir, metadata_path);
	return strncmp(metadata_path, dir, n) == 0 && (dir[n] == '/' || dir[n] == '\0');
}

bool
bf_ice_serve_is_table_place(BfArena *a, const BfIceServerDirs *server, const char *dir)
{
	const char *warehouse = bf_ice_serve_canonical(a, server->warehouse);
	const char *offload = bf_ice_serve_canonical(a, server->offload);
	const char *rest = path_below(warehouse, dir);
	const char *slash = rest != NULL ? strchr(rest, '/') : NULL;

	if (rest == NULL || rest[0] == '\0' || overlap(server->live, dir) ||
		(overlap(offload, dir) && path_below(offload, warehouse) == NULL))
		return false;
	if (slash == NULL)
		return path_below(server->data, dir) != NULL;
	return strchr(slash + 1, '/') == NULL;
}
