/*
 * read/format/file_set.c: see file_set.h.
 */
#include "read/format/file_set.h"

#include "base/ascii.h"
#include "base/names.h"

#define COMPRESSED_ROW_BYTES 24
#define TEXT_ROW_BYTES 100
#define RECOGNIZE_BYTES_MAX ((size_t) 1 << 30)

/* The length of the first n bytes of a name without one of the extensions. */
static size_t
length_without(const char *name, size_t n, const char *const *extensions)
{
	for (; *extensions != NULL; extensions++)
	{
		size_t k = strlen(*extensions);

		if (n > k && bf_ascii_same_bytes(name + n - k, *extensions, k))
			return n - k;
	}
	return n;
}

size_t
bf_file_uncompressed_length(const char *name)
{
	static const char *const compressions[] = {".gz", ".gzip", ".zst", ".zstd", NULL};

	return length_without(name, strlen(name), compressions);
}

size_t
bf_file_stem_length(const BfFileFormat *format, const char *name)
{
	const size_t n = strlen(name);
	const size_t k = strlen(format->extensions[0]);

	if (format->is_text)
		return length_without(name, bf_file_uncompressed_length(name), format->extensions);
	return n > k && strcmp(name + n - k, format->extensions[0]) == 0 ? n - k : n;
}

/* The extension of the first n bytes of a path. A date or a number behind the last point is none.
 */
static BfView
extension_of(const char *path, size_t n)
{
	size_t at = n;

	while (at > 0 && path[at - 1] != '.' && path[at - 1] != '/')
		at--;
	if (at == 0 || path[at - 1] == '/' || (at < n && bf_ascii_digit(path[at])))
		return (BfView){NULL, 0};
	return (BfView){(const uint8_t *) path + at - 1, (uint32_t) (n - at + 1)};
}

/* Is it a README or the like, bare or as .txt? The other names count only in capitals. */
static bool
is_about_files(const char *path)
{
	static const char *const names[] = {"LICENSE", "LICENCE",	"COPYING",	 "NOTICE",
										"AUTHORS", "CHANGELOG", "CHECKSUMS", "SHA256SUMS",
										"MD5SUMS", NULL};
	const char *name = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
	const size_t n = length_without(name, strlen(name), (const char *const[]){".txt", NULL});

	for (const char *const *known = names; *known != NULL; known++)
		if (n == strlen(*known) && strncmp(name, *known, n) == 0)
			return true;
	return n == strlen("readme") && bf_ascii_same_bytes(name, "readme", n);
}

bool
bf_file_has_no_rows(BfFileRef file)
{
	static const char *const extensions[] = {".md",	 ".rst",	  ".pdf",  ".yml",	  ".yaml",
											 ".crc", ".md5",	  ".sha1", ".sha256", ".sig",
											 ".ini", "Thumbs.db", NULL};
	const size_t n = strlen(file.uri);
	const size_t dir = (size_t) (bf_path_name(file.uri) - file.uri);

	return file.size == 0 || is_about_files(file.uri) ||
		   length_without(file.uri, n, extensions) < n ||
		   length_without(file.uri, dir, (const char *const[]){"/metadata/", NULL}) < dir;
}

static bool
has_extension_of(const char *path, const char *location)
{
	const BfView own = extension_of(path, bf_file_uncompressed_length(path));
	const BfView wanted = extension_of(location, bf_file_uncompressed_length(location));

	return own.len == 0 || (own.len == wanted.len && memcmp(own.ptr, wanted.ptr, own.len) == 0);
}

BfStatus
bf_file_belongs_to_set(const BfHost *host, const BfFileFormat *format, const char *location,
					   BfFileRef file, bool *out, BfError *err)
{
	const size_t n = format->is_text ? bf_file_uncompressed_length(file.uri) : strlen(file.uri);
	const bool has_extension = length_without(file.uri, n, format->extensions) < n;
	BfStatus status;
	BfArena *a;

	*out = strcmp(location, file.uri) == 0;
	if (format->is_text)
		*out |=
			!is_about_files(file.uri) && (has_extension || has_extension_of(file.uri, location));
	else
		*out |= has_extension;
	if (*out || format->is_text)
		return BF_OK;
	a = bf_arena_new(host, "magic of a file", RECOGNIZE_BYTES_MAX);
	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	status = format->recognize(a, file, out, err);
	bf_arena_free(a);
	return status;
}

int64_t
bf_file_guess_rows(const BfFileFormat *format, const char *path, int64_t bytes)
{
	const bool is_plain_text = format->is_text && bf_file_uncompressed_length(path) == strlen(path);

	return bytes / (is_plain_text ? TEXT_ROW_BYTES : COMPRESSED_ROW_BYTES) + 1;
}

const BfHiveKey *
bf_file_key_for(BfHiveKeys keys, const BfFileColumn *c, bool is_in_file)
{
	const BfHiveKey *key = c->occurrence == 1 ? bf_hive_find(keys, c->name) : NULL;

	return key != NULL && (!is_in_file || (key->wins && !key->may_be_null)) ? key : NULL;
}

bool
bf_file_same_types(const BfField *a, const BfField *b, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
		if (!bf_type_equal(a[i].type, b[i].type) || !bf_meaning_equal(a[i].meaning, b[i].meaning) ||
			a[i].n_children != b[i].n_children ||
			!bf_file_same_types(a[i].children, b[i].children, a[i].n_children))
			return false;
	return true;
}

BfStatus
bf_file_prefetch_columns(BfArena *a, const BfOpenFile *f, BfFileRead read, const char *const *names,
						 int32_t n, int64_t *bytes, BfError *err)
{
	BfProjection projection = {.schema = f->schema};
	int32_t *fields;

	BF_NEW_RAW(a, fields, n, err);
	projection.fields = fields;
	for (int32_t i = 0; i < n; i++)
	{
		int32_t field = bf_schema_find_name(f->schema, names[i]);

		if (field >= 0 && f->schema->fields[field].n_children == 0)
			fields[projection.n_fields++] = field;
	}
	read.projection = &projection;
	return f->format->row_groups->prefetch(a, f, &read, bytes, err);
}
