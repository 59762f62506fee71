/*
 * Finding a table's newest metadata file.
 *
 * Three namings live in the wild: v12.metadata.json (file-system tables, with a version hint),
 * 00012-<uuid>.metadata.json (tables of a catalog) and v<epoch seconds>.metadata.json (exports);
 * each may be gzipped under two spellings.
 *
 * A remote directory is listed once, and that listing answers every question about its names. Where
 * listing is refused, the version hint leads the way.
 */
#include "iceberg/table/table.h"

#include <stdlib.h>

#include "base/ascii.h"
#include "base/map.h"
#include "base/names.h"
#include "iceberg/table/internal.h"

#define HINT_BYTES_MAX 256
#define NAME_MAX_BYTES 256
#define VERSION_DIGITS_MAX 18
#define HINT_NAME "version-hint.text"
#define UUID_CHARACTERS 36

static const char *const suffixes[] = {".metadata.json", ".gz.metadata.json", ".metadata.json.gz"};

#define N_SUFFIXES (sizeof suffixes / sizeof suffixes[0])

typedef struct Newest
{
	int64_t version;
	int32_t n_numbered; /* files with that version */
	int32_t n_other;	/* metadata files without a number */
	char name[NAME_MAX_BYTES];
	char second[NAME_MAX_BYTES];
} Newest;

/* A table's directory "metadata". */
typedef struct Directory
{
	BfArena *arena;
	BfStore *store;
	const char *path;
	bool listed;
	BfMap names;	  /* of its metadata files, once it is listed */
	BfStoreInfo hint; /* likewise */
	Newest newest;
} Directory;

static bool
ends_with(const char *s, const char *end)
{
	size_t n = strlen(s), m = strlen(end);

	return n >= m && strcmp(s + n - m, end) == 0;
}

static bool
is_metadata_name(const char *name)
{
	return name[0] != '.' && (ends_with(name, ".metadata.json") || ends_with(name, suffixes[2]));
}

/* The number in a metadata file's name, -1 when it has none. */
int64_t
bfi_metadata_version(const char *name)
{
	const char *p = name[0] == 'v' ? name + 1 : name;
	int64_t version;
	size_t digits = bf_ascii_number(p, strlen(p), INT64_MAX, &version);

	BF_ASSERT(strchr(name, '/') == NULL);
	p += digits;
	if (digits == 0 || digits > VERSION_DIGITS_MAX || !is_metadata_name(name))
		return -1;
	if (*p == '-')
		return name[0] != 'v' ? version : -1;
	for (size_t i = 0; i < N_SUFFIXES; i++)
		if (strcmp(p, suffixes[i]) == 0)
			return version;
	return -1;
}

/* <dir>/<stem><suffix>, the first that exists; *out = NULL when none does. */
static BfStatus
probe(Directory *d, const char *stem, const char **out, BfError *err)
{
	*out = NULL;
	for (size_t i = 0; i < N_SUFFIXES && *out == NULL; i++)
	{
		BfStoreInfo info = {.file.kind = BF_PATH_MISSING};
		const char *path, *name;

		BF_TRY_PTR(d->arena, path, bf_arena_printf(d->arena, "%s/%s%s", d->path, stem, suffixes[i]),
				   err);
		name = path + strlen(d->path) + 1;
		if (!d->listed)
			BF_TRY(bf_store_stat(d->arena, d->store, path, &info, err));
		else if (bf_map_find(&d->names, name, strlen(name),
							 bf_map_hash(&d->names, name, strlen(name))) != NULL)
			info.file.kind = BF_PATH_FILE;
		if (info.file.kind == BF_PATH_FILE)
			*out = path;
	}
	return BF_OK;
}

static BfStatus
probe_version(Directory *d, int64_t version, const char **out, BfError *err)
{
	BF_ASSERT(version >= 0);
	char stem[32];

	snprintf(stem, sizeof stem, "v%lld", (long long) version);
	return probe(d, stem, out, err);
}

/* The hint's text, trimmed; "" when there is none or it can't be part of a file name. */
static BfStatus
read_hint(Directory *d, char hint[HINT_BYTES_MAX + 1], BfError *err)
{
	const char *path;
	BfView text;
	size_t n = 0;

	hint[0] = '\0';
	BF_TRY_PTR(d->arena, path, bf_arena_printf(d->arena, "%s/" HINT_NAME, d->path), err);
	if (!d->listed)
		BF_TRY(bf_store_stat(d->arena, d->store, path, &d->hint, err));
	if (d->hint.file.kind != BF_PATH_FILE || d->hint.file.size > HINT_BYTES_MAX)
		return BF_OK;
	/* Not by its version: a writer may replace it at any moment. */
	BF_TRY(bf_source_read_file(d->arena, bf_file_ref(d->store, path), HINT_BYTES_MAX, NULL, &text,
							   err));
	while (text.len > 0 && bf_ascii_space(text.ptr[text.len - 1]))
		text.len--;
	for (uint32_t i = 0; i < text.len; i++)
	{
		uint8_t c = text.ptr[i];

		if (n == 0 && bf_ascii_space(c))
			continue;
		if (!bf_ascii_letter(c) && !bf_ascii_digit(c) && c != '-' && c != '_' &&
			(c != '.' || n == 0))
		{
			hint[0] = '\0';
			return BF_OK;
		}
		hint[n++] = (char) c;
	}
	BF_ASSERT(n <= HINT_BYTES_MAX);
	hint[n] = '\0';
	return BF_OK;
}

/* What the hint names, and what follows it; *out = NULL when it names nothing. */
static BfStatus
follow_hint(Directory *d, const char **out, BfError *err)
{
	char hint[HINT_BYTES_MAX + 1];
	const char *next;
	int64_t version;
	size_t digits;

	*out = NULL;
	BF_TRY(read_hint(d, hint, err));
	if (hint[0] == '\0')
		return BF_OK;
	digits = bf_ascii_number(hint, strlen(hint), INT64_MAX, &version);
	if (hint[digits] != '\0' || digits > VERSION_DIGITS_MAX)
		return probe(d, hint, out, err);
	BF_TRY(probe_version(d, version, out, err));
	if (*out == NULL)
		return probe(d, hint, out, err);
	for (;;)
	{
		BF_TRY(bf_check_cancel(bf_arena_host(d->arena), err));
		BF_TRY(probe_version(d, ++version, &next, err));
		if (next == NULL)
			return BF_OK;
		*out = next;
	}
}

static BfStatus
visit_name(void *arg, const char *name, const BfStoreInfo *info, BfError *err)
{
	Directory *d = arg;
	Newest *newest = &d->newest;
	int64_t version = bfi_metadata_version(name);
	size_t n = strlen(name);
	int64_t *ignored;

	if (strcmp(name, HINT_NAME) == 0)
		d->hint = *info;
	if (info->file.kind != BF_PATH_FILE || n >= NAME_MAX_BYTES || !is_metadata_name(name))
		return BF_OK;
	BF_TRY(bf_map_put(&d->names, name, n, bf_map_hash(&d->names, name, n), 0, &ignored, err));
	if (version < 0)
	{
		newest->n_other++;
		if (newest->n_numbered == 0)
			memcpy(newest->name, name, strlen(name) + 1);
	}
	else if (newest->n_numbered == 0 || version > newest->version)
	{
		newest->version = version;
		newest->n_numbered = 1;
		memcpy(newest->name, name, strlen(name) + 1);
	}
	else if (version == newest->version)
	{
		newest->n_numbered++;
		memcpy(newest->second, name, strlen(name) + 1);
	}
	return BF_OK;
}

static BfStatus
list_directory(Directory *d, BfError *err)
{
	BF_TRY(bf_store_list(d->arena, d->store, d->path, false, visit_name, d, err));
	d->listed = true;
	return BF_OK;
}

static BfStatus
find_greatest(Directory *d, const char **out, BfError *err)
{
	const Newest *newest = &d->newest;

	if (!d->listed)
		BF_TRY(list_directory(d, err));
	if (newest->n_numbered > 1)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"%.150s and %.150s have the same version, and only a catalog knows which counts: "
				"give the path of one of them",
				newest->name, newest->second);
	if (newest->n_numbered == 0 && newest->n_other != 1)
		BF_FAIL(err, BF_ERR_NOTFOUND, "the directory has %s",
				newest->n_other == 0 ? "no metadata file"
									 : "several metadata files and none has a version number");
	BF_ASSERT(newest->name[0] != '\0');
	BF_TRY_PTR(d->arena, *out, bf_arena_printf(d->arena, "%s/%s", d->path, newest->name), err);
	return BF_OK;
}

static BfStatus
is_file(BfArena *a, BfStore *store, const char *path, bool *out, BfError *err)
{
	BfStoreInfo info;

	if (bf_is_uri(path))
	{
		*out = is_metadata_name(strrchr(path, '/') + 1);
		return BF_OK;
	}
	BF_TRY(bf_store_stat(a, store, path, &info, err));
	*out = info.file.kind == BF_PATH_FILE;
	return BF_OK;
}

static BfStatus
open_directory(Directory *d, bool *exists, BfError *err)
{
	BfStoreInfo info;
	BfStatus status;

	if (!bf_is_uri(d->path))
	{
		BF_TRY(bf_store_stat(d->arena, d->store, d->path, &info, err));
		*exists = info.file.kind == BF_PATH_DIR;
		return BF_OK;
	}
	status = list_directory(d, err);
	*exists = !d->listed || d->names.n > 0;
	if (status != BF_ERR_AUTH && status != BF_ERR_UNSUPPORTED)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

/* Moves *hinted to *passed if a file with a catalog's naming has a higher number. */
static BfStatus
pass_hint(Directory *d, const char **hinted, const char **passed, BfError *err)
{
	if (*hinted == NULL)
		return BF_OK;
	if (!bf_is_uri(d->path))
		BF_TRY(list_directory(d, err));
	if (d->newest.n_numbered > 0 && d->newest.name[0] != 'v' &&
		d->newest.version > bfi_metadata_version(bf_path_name(*hinted)))
	{
		*passed = *hinted;
		*hinted = NULL;
	}
	return BF_OK;
}

BfStatus
bf_ice_find_metadata(BfArena *a, BfStore *store, const char *dir_or_file, const char **out,
					 BfError *err)
{
	return bfi_find_metadata(a, store, dir_or_file, NULL, out, err);
}

BfStatus
bfi_find_metadata(BfArena *a, BfStore *store, const char *dir_or_file, const char **passed,
				  const char **out, BfError *err)
{
	size_t n = strlen(dir_or_file);
	Directory d = {.arena = a, .store = store};
	bool found;

	while (n > 1 && dir_or_file[n - 1] == '/')
		n--;
	BF_TRY_PTR(a, *out, bf_arena_strndup(a, dir_or_file, n), err);
	BF_TRY(is_file(a, store, *out, &found, err));
	if (found)
		return BF_OK;
	BF_TRY_PTR(a, d.path, bf_arena_printf(a, "%s/metadata", *out), err);
	bf_map_init(&d.names, a, 0);
	BF_TRY(open_directory(&d, &found, err));
	if (!found)
	{
		bf_error(err, BF_ERR_NOTFOUND, "not an Iceberg table: there is no directory \"metadata\"");
		return bf_error_object(err, dir_or_file);
	}
	if (follow_hint(&d, out, err) != BF_OK ||
		(passed != NULL && pass_hint(&d, out, passed, err) != BF_OK))
		return bf_error_object(err, d.path);
	if (*out == NULL && find_greatest(&d, out, err) != BF_OK)
		return bf_error_object(err, d.path);
	return BF_OK;
}

BfStatus
bf_ice_metadata_file(BfArena *a, BfStore *store, const char *path, BfFileRef *out, BfError *err)
{
	const char *slash = strrchr(path, '/');
	const char *dash = slash != NULL ? strchr(slash, '-') : NULL;
	BfStoreInfo *info;

	*out = bf_file_ref_immutable(store, path, 0);
	if (!bf_is_uri(path) ||
		(dash != NULL && strspn(dash + 1, "0123456789abcdef-") == UUID_CHARACTERS))
		return BF_OK;
	BF_NEW(a, info, 1, err);
	BF_TRY(bf_store_stat(a, store, path, info, err));
	*out = bf_file_ref_listed(store, path, info);
	return BF_OK;
}
