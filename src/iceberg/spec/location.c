/*
 * Paths of files: written in many ways, recorded for another place, or relative. All comparison is
 * between canonical ones.
 */
#include "iceberg/spec/location.h"

#include <string.h>

#include "base/ascii.h"
#include "store/driver.h"

#define METADATA_DIR "metadata"

/* A path in pieces; scheme and authority are empty for local files. */
typedef struct Parts
{
	const char *scheme; /* lower case */
	const char *authority;
	const char *path; /* normalized: no slash at the end but in "/"; relative ones begin without */
	const char *key;  /* the same, but in an object store with its slashes as they were written */
} Parts;

static const BfStoreScheme *
scheme_row(const char *scheme)
{
	return bf_store_scheme(bf_store_schemes, scheme, strlen(scheme));
}

static bool
same_bucket(const Parts *a, const Parts *b)
{
	const BfStoreScheme *x = scheme_row(a->scheme), *y = scheme_row(b->scheme);

	return strcmp(x != NULL ? x->canonical : a->scheme, y != NULL ? y->canonical : b->scheme) ==
			   0 &&
		   strcmp(a->authority, b->authority) == 0;
}

/* Without slashes at the end, but for those of "/", "file:/" and "file:///". */
static BfStatus
trim(BfArena *a, const char *path, const char **out, BfError *err)
{
	size_t n = strlen(path);

	while (n > 0 && path[n - 1] == '/')
		n--;
	if (n == 0 || path[n - 1] == ':')
		n = strlen(path);
	BF_TRY_PTR(a, *out, bf_arena_strndup(a, path, n), err);
	return BF_OK;
}

/* Length of a leading scheme as in RFC 3986, 0 if there is none. */
static size_t
scheme_length(const char *path)
{
	size_t n = 0;

	if (!bf_ascii_letter(path[0]))
		return 0;
	while (bf_ascii_letter(path[n]) || bf_ascii_digit(path[n]) || path[n] == '+' ||
		   path[n] == '-' || path[n] == '.')
		n++;
	return path[n] == ':' ? n : 0;
}

/* Collapses slashes, resolves "." and "..". */
static BfStatus
normalize(BfArena *a, const char *in, const char **out, BfError *err)
{
	bool relative = in[0] != '/';
	size_t n = 0;
	char *s;

	/* Every segment is written with a slash before it. */
	BF_TRY_PTR(a, s, bf_arena_alloc(a, strlen(in) + 2), err);
	for (const char *p = in; *p != '\0';)
	{
		size_t len = strcspn(p, "/");

		BF_ASSERT(n == 0 || s[0] == '/');
		if (len == 2 && p[0] == '.' && p[1] == '.')
		{
			if (n == 0)
				BF_FAIL(err, BF_ERR_CORRUPT, "path \"%.200s\" leaves its root by \"..\"", in);
			while (s[--n] != '/')
				;
		}
		else if (len > 0 && (len != 1 || p[0] != '.'))
		{
			s[n++] = '/';
			memcpy(s + n, p, len);
			n += len;
		}
		p += len + (p[len] == '/' ? 1 : 0);
	}
	if (n == 0 && relative)
		BF_FAIL(err, BF_ERR_CORRUPT, "path \"%.200s\" is empty", in);
	if (n == 0)
		s[n++] = '/';
	BF_ASSERT(n <= strlen(in) + 1);
	s[n] = '\0';
	*out = relative ? s + 1 : s;
	return BF_OK;
}

/* A store has no URI with "." or ".." in it, so such a path was not meant as a key. */
static bool
is_key(const BfStoreScheme *row, const char *path)
{
	if (row == NULL || row->file_system || path[0] != '/' || path[strspn(path, "/")] == '\0')
		return false;
	for (const char *p = strstr(path, "/."); p != NULL; p = strstr(p + 1, "/."))
		if (strcspn(p + 1, "/") <= 2 && strcspn(p + 1, "/") == strspn(p + 1, "."))
			return false;
	return true;
}

static BfStatus
split(BfArena *a, const char *path, Parts *out, BfError *err)
{
	size_t n = scheme_length(path);
	const char *rest = path + n + (n > 0 ? 1 : 0);
	const BfStoreScheme *row = bf_store_scheme(bf_store_schemes, path, n);

	out->scheme = out->authority = "";
	if (n > 0)
	{
		char *scheme;

		BF_TRY_PTR(a, scheme, bf_arena_strndup(a, path, n), err);
		for (char *p = scheme; *p != '\0'; p++)
			*p = (char) bf_ascii_lower(*p);
		out->scheme = row != NULL && row->respelled ? row->canonical : scheme;
		if (rest[0] == '/' && rest[1] == '/')
		{
			size_t len = strcspn(rest + 2, "/");

			BF_TRY_PTR(a, out->authority, bf_arena_strndup(a, rest + 2, len), err);
			rest += 2 + len;
		}
		if (strcmp(out->scheme, "file") == 0)
		{
			/* file://data/x was meant as a relative path: file names have no hosts. */
			if (out->authority[0] != '\0' && strcmp(out->authority, "localhost") != 0)
				rest = path + n + 3;
			out->scheme = out->authority = "";
		}
		else if (rest[0] == '\0')
			rest = "/";
	}
	BF_TRY(normalize(a, rest, &out->path, err));
	out->key = out->path;
	return is_key(row, rest) && strstr(rest, "//") != NULL ? trim(a, rest, &out->key, err) : BF_OK;
}

static BfStatus
join(BfArena *a, const Parts *p, const char **out, BfError *err)
{
	BF_ASSERT(p->scheme[0] != '\0' || p->authority[0] == '\0');
	if (p->scheme[0] == '\0')
		*out = p->path;
	else
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s://%s%s", p->scheme, p->authority, p->path), err);
	return BF_OK;
}

BfStatus
bf_location_canonical(BfArena *a, const char *path, const char **out, BfError *err)
{
	Parts p;

	BF_TRY(split(a, path, &p, err));
	return join(a, &p, out, err);
}

static BfStatus
name_of(BfArena *a, const Parts *p, const char **out, BfError *err)
{
	Parts named = *p;

	named.path = p->scheme[0] != '\0' && strcmp(p->key, "/") == 0 ? "" : p->key;
	return join(a, &named, out, err);
}

BfStatus
bf_location_name(BfArena *a, const char *path, const char **out, BfError *err)
{
	Parts p;

	BF_TRY(split(a, path, &p, err));
	return name_of(a, &p, out, err);
}

/* What follows the directory in the path ("" or "/..."), NULL when the path is not under it. */
static const char *
path_below(const char *dir, const char *path)
{
	size_t n = strlen(dir);

	BF_ASSERT(n == 1 || n == 0 || dir[n - 1] != '/');
	if (strcmp(dir, "/") == 0)
		return path[0] == '/' ? path : NULL;
	if (strncmp(dir, path, n) != 0 || (path[n] != '/' && path[n] != '\0'))
		return NULL;
	return path + n;
}

static const char *
parts_below(const Parts *dir, const Parts *path)
{
	if (dir->scheme[0] != '\0' && path->scheme[0] != '\0' && !same_bucket(dir, path))
		return NULL;
	return path_below(dir->path, path->path);
}

/* What stands in the path's key for `below`, which is an end of its normalized form. */
static const char *
key_below(const Parts *path, const char *below)
{
	const char *key = path->key;

	for (const char *p = path->path; p < below; p += 1 + strcspn(p + 1, "/"))
	{
		key += strspn(key, "/");
		key += strcspn(key, "/");
	}
	return path->key == path->path ? below : key;
}

/* Hadoop's Path collapses the slashes of a table's location, and so did releases 0.2 and 0.3. A
 * directory therefore has its files under its key or under the normalized key. */
static bool
holds(const Parts *dir, const Parts *path)
{
	return path_below(dir->key, path->key) != NULL || path_below(dir->path, path->key) != NULL;
}

/* Release 0.3 reached a table at the root of a bucket only as an allowed location. So its pending
 * deletes name the files of such a table by their recorded scheme. */
static bool
keeps_spelling(const Parts *dir)
{
	return dir->scheme[0] != '\0' && strcmp(dir->path, "/") == 0;
}

/* Without the last segment; "/" stays. */
static BfStatus
parent(BfArena *a, const char *path, const char **out, BfError *err)
{
	const char *slash = strrchr(path, '/');

	BF_ASSERT(path[0] == '/' || bf_is_uri(path));
	if (slash > path && slash[-1] == '/' && slash[-2] == ':')
		slash += strlen(slash); /* a bucket */
	BF_TRY_PTR(a, *out, bf_arena_strndup(a, path, slash == path ? 1 : (size_t) (slash - path)),
			   err);
	return BF_OK;
}

size_t
bf_location_original_length(const char *dir)
{
	static const char copies[] = "/" BF_COPIES_DIR "/";
	const size_t end = strlen(copies) + BF_COPY_ID_LENGTH;
	const size_t n = strlen(dir);

	return n > end && strncmp(dir + n - end, copies, strlen(copies)) == 0 &&
				   strspn(dir + n - BF_COPY_ID_LENGTH, "0123456789abcdef") == BF_COPY_ID_LENGTH
			   ? n - end
			   : 0;
}

/* Sets the root of a copy. A table that was created in a directory of that form is none. */
static BfStatus
find_original(BfArena *a, BfLocation *l, BfError *err)
{
	const size_t n = bf_location_original_length(l->found);

	if (n > 0 && bf_location_original_length(l->written) == 0)
		BF_TRY_PTR(a, l->original, bf_arena_strndup(a, l->found, n), err);
	return BF_OK;
}

BfStatus
bf_location_new(BfArena *a, const char *recorded, const char *metadata_path, BfLocation *out,
				BfError *err)
{
	const char *dir;
	const char *name;
	Parts was;
	Parts is;

	*out = (BfLocation){0};
	BF_TRY(split(a, recorded, &was, err));
	BF_TRY(join(a, &was, &out->recorded, err));
	BF_TRY(trim(a, recorded, &out->written, err));

	BF_TRY(split(a, metadata_path, &is, err));
	if (is.path[0] != '/' || (is.scheme[0] != '\0' && !bf_is_uri(metadata_path)))
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "metadata file \"%.200s\" is not an absolute local path",
				metadata_path);
	BF_TRY(parent(a, is.scheme[0] != '\0' ? metadata_path : is.path, &dir, err));
	name = strrchr(dir, '/') + 1;
	if (is.scheme[0] != '\0')
	{
		out->found = out->written;
		if (strcmp(name, METADATA_DIR) != 0 && strcmp(is.scheme, was.scheme) == 0 &&
			strcmp(is.authority, was.authority) == 0)
			return BF_OK;
		BF_TRY(parent(a, dir, &dir, err));
		BF_TRY(trim(a, dir, &out->found, err));
		return find_original(a, out, err);
	}
	if (strcmp(name, METADATA_DIR) != 0 && was.scheme[0] == '\0' && was.path[0] == '/')
	{
		out->found = was.path;
		return BF_OK;
	}
	BF_TRY(parent(a, dir, &out->found, err));
	return find_original(a, out, err);
}

BfStatus
bf_location_metadata_apart(BfArena *a, BfLocation *l, const char *metadata_path, const char *dir,
						   BfError *err)
{
	const char *wanted, *file, *actual;
	BfStatus status = bf_location_canonical(a, dir, &wanted, err);

	/* A property that is no path keeps nobody from reading. */
	if (status == BF_ERR_CORRUPT)
	{
		bf_error_clear(err);
		return BF_OK;
	}
	BF_TRY(status);
	BF_TRY(bf_location_canonical(a, metadata_path, &file, err));
	BF_TRY(parent(a, file, &actual, err));
	if (strcmp(wanted, actual) != 0)
		return BF_OK;
	if (l->recorded[0] == '/' && file[0] == '/')
		l->found = l->recorded;
	/* Only within one bucket, since the metadata could name any other. */
	else if (bf_is_uri(file) &&
			 strncmp(l->recorded, file,
					 (size_t) (strchr(strstr(file, "://") + 3, '/') - file) + 1) == 0)
		l->found = l->written;
	return BF_OK;
}

/* The usual case without taking paths apart: what follows the location as it was written, with
 * nothing to normalise in it. */
static const char *
plain_below(const BfLocation *l, const char *path)
{
	size_t n = strlen(l->written);

	BF_ASSERT(n > 0);
	if (strncmp(l->written, path, n) != 0 || path[n] != '/' ||
		(l->found[0] == '/' && strstr(path + n, "//") != NULL) || strstr(path + n, "/.") != NULL ||
		path[n + strlen(path + n) - 1] == '/')
		return NULL;
	return path + n;
}

/* A relative path counts from a directory that nobody recorded, but it leads through the table's
 * own: what follows the one component that is called like the directory where the table was found.
 * NULL when there is no such component or more than one. */
static const char *
relative_below(const BfLocation *l, const char *path)
{
	const char *base = strrchr(bf_location_root(l), '/') + 1;
	const char *below = NULL;
	size_t n = strlen(base);

	BF_ASSERT(path[0] != '/');
	for (const char *p = path; n > 0;)
	{
		size_t len = strcspn(p, "/");

		if (p[len] == '\0')
			break;
		if (len == n && memcmp(p, base, n) == 0)
		{
			if (below != NULL)
				return NULL;
			below = p + len;
		}
		p += len + 1;
	}
	return below;
}

/* The pair with the longest prefix of the path; *below = what follows it. NULL: none has. */
static const BfLocationPair *
map_pair(const BfLocationMap *map, const Parts *path, const char **below)
{
	for (int32_t i = 0; i < map->n; i++)
	{
		const BfLocationPair *pair = &map->pairs[i];
		Parts dir = {pair->scheme, pair->authority, pair->path, pair->path};

		BF_ASSERT(i == 0 || strlen(pair[-1].path) >= strlen(pair->path));
		*below = parts_below(&dir, path);
		if (*below != NULL)
			return pair;
	}
	return NULL;
}

/* A table that was not moved keeps the scheme with which a path reaches its directory. */
static BfStatus
keep_scheme(BfArena *a, const Parts *own, const Parts *path, const char **dir, BfError *err)
{
	Parts found;

	if (path->scheme[0] == '\0' || (*dir)[0] == '/' || strcmp(own->scheme, path->scheme) == 0)
		return BF_OK;
	BF_TRY(split(a, *dir, &found, err));
	if (!same_bucket(own, &found) || strcmp(own->key, found.key) != 0)
		return BF_OK;
	found.scheme = path->scheme;
	return name_of(a, &found, dir, err);
}

/* Where the path leads by the table's location or the map; *dir = NULL: nowhere. */
static BfStatus
look_up(BfArena *a, const BfLocation *l, const char *recorded_path, Parts *path, const char **dir,
		const char **below, BfError *err)
{
	const BfLocationPair *pair = NULL;
	const char *below_pair;
	Parts own;

	*dir = bf_location_root(l);
	*below = plain_below(l, recorded_path);
	if (*below != NULL && l->map == NULL)
		return BF_OK;
	BF_TRY(split(a, l->written, &own, err));
	BF_TRY(split(a, recorded_path, path, err));
	*below = parts_below(&own, path);
	if (l->map != NULL)
		pair = map_pair(l->map, path, &below_pair);
	if (pair != NULL && (*below == NULL || strlen(pair->path) >= strlen(own.path)))
	{
		*dir = pair->local;
		*below = below_pair;
	}
	else if (*below != NULL)
		BF_TRY(keep_scheme(a, &own, path, dir, err));
	else if (path->scheme[0] == '\0' && path->path[0] != '/')
		*below = relative_below(l, path->path);
	if (*below == NULL)
		*dir = NULL;
	else if ((*dir)[0] != '/')
		*below = strcmp(*below, "/") == 0 ? "" : key_below(path, *below);
	return BF_OK;
}

/* *out = NULL: the path is in none of a local copy's directories. A key with more slashes on its
 * way to the directory would lie outside, so it stands for the normalized key, as in release 0.3.
 */
static BfStatus
name_in_local_copy(BfArena *a, const BfLocation *l, const char *recorded_path, Parts path,
				   const char **out, BfError *err)
{
	const char *const dirs[] = {l->shared, l->view};

	*out = NULL;
	for (size_t i = 0; i < sizeof dirs / sizeof dirs[0]; i++)
	{
		Parts dir;

		if (dirs[i] == NULL)
			continue;
		BF_TRY(split(a, dirs[i], &dir, err));
		if (!same_bucket(&dir, &path) || path_below(dir.path, path.path) == NULL)
			continue;
		if (keeps_spelling(&dir))
			BF_TRY_PTR(a, path.scheme,
					   bf_arena_strndup(a, recorded_path, scheme_length(recorded_path)), err);
		if (!holds(&dir, &path))
			path.key = path.path;
		return name_of(a, &path, out, err);
	}
	return BF_OK;
}

BfStatus
bf_location_resolve(BfArena *a, const BfLocation *l, const char *recorded_path, const char **out,
					BfError *err)
{
	const char *dir, *below;
	Parts path = {"", "", "", ""};
	bool allowed;

	BF_TRY(look_up(a, l, recorded_path, &path, &dir, &below, err));
	BF_ASSERT(dir == NULL || below != NULL);
	if (dir != NULL)
	{
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s%s", strcmp(dir, "/") == 0 ? "" : dir, below),
				   err);
		return BF_OK;
	}
	BF_TRY(name_in_local_copy(a, l, recorded_path, path, out, err));
	if (*out != NULL)
		return BF_OK;
	BF_TRY(name_of(a, &path, out, err));
	allowed = bf_store_lists_location(a, l->store, recorded_path);
	if (!allowed)
		BF_TRY(bf_store_vends_location(l->store, recorded_path, &allowed, err));
	if (allowed)
		return trim(a, recorded_path, out, err);
	if (path.scheme[0] != '\0' || (path.path[0] == '/' && l->found[0] != '/'))
	{
		bf_error(err, BF_ERR_UNSUPPORTED,
				 "path \"%.200s\" is outside the table and the server's allowed locations",
				 recorded_path);
		err->hint =
			"Add its prefix to the server's option \"allowed_locations\", beside those "
			"of its tables outside of the warehouse, or map it with option \"location_map\".";
		return err->code;
	}
	if (path.path[0] != '/')
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "path \"%.200s\" is relative and outside the table",
				recorded_path);
	/* The text began under the table: it has been led out of it on purpose. */
	if (strstr(recorded_path, "/../") != NULL)
		BF_FAIL(err, BF_ERR_CORRUPT, "path \"%.200s\" leaves the table by \"..\"", recorded_path);
	return BF_OK;
}

BfStatus
bf_location_share(BfArena *a, BfLocation *l, const char *location, BfError *err)
{
	Parts p, named;

	BF_TRY(split(a, location, &p, err));
	BF_TRY_PTR(a, l->shared_scheme, bf_arena_strndup(a, location, scheme_length(location)), err);
	named = p;
	if (keeps_spelling(&p))
	{
		named.scheme = l->shared_scheme;
		l->shared_scheme = NULL;
	}
	BF_TRY(name_of(a, &named, &l->shared, err));
	BF_DATA(err, l->shared[0] == '/' || strstr(l->shared, "://") != NULL, -1,
			"the table's location \"%.200s\" is not absolute", location);
	p.key = p.path;
	return name_of(a, &p, &l->shared_normalized, err);
}

bool
bf_location_is_shared(const BfLocation *l, const char *local_path)
{
	return l->shared != NULL && (path_below(l->shared, local_path) != NULL ||
								 path_below(l->shared_normalized, local_path) != NULL);
}

bool
bf_location_inside(const BfLocation *l, const char *local_path)
{
	bool inside = path_below(bf_location_root(l), local_path) != NULL;

	inside |= bf_location_is_shared(l, local_path);
	inside |= l->view != NULL && path_below(l->view, local_path) != NULL;
	for (int32_t i = 0; l->map != NULL && i < l->map->n; i++)
		inside |= path_below(l->map->pairs[i].local, local_path) != NULL;
	return inside && strstr(local_path, "/../") == NULL;
}

BfStatus
bf_location_record(BfArena *a, const BfLocation *l, const char *local_path, const char **out,
				   BfError *err)
{
	const char *below;
	Parts path;

	BF_TRY(split(a, local_path, &path, err));
	BF_NEVER(err, path.path[0] != '/');
	if (path.scheme[0] != '\0')
		path.path = local_path;
	below = path_below(bf_location_root(l), path.path);
	if (below == NULL && path.scheme[0] != '\0' && l->shared_scheme != NULL &&
		bf_location_is_shared(l, local_path))
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s%s", l->shared_scheme, strchr(local_path, ':')),
				   err);
	else if (below == NULL)
		BF_TRY_PTR(a, *out,
				   bf_arena_printf(a, "%s%s", path.scheme[0] != '\0' ? "" : "file://", path.path),
				   err);
	else if (l->written[strlen(l->written) - 1] == '/' && below[0] == '/')
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s%s", l->written, below + 1), err);
	else
		BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s%s", l->written, below), err);
	return BF_OK;
}
