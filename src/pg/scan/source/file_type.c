/*
 * pg/scan/source/file_type.c: see file_type.h.
 */
#include "pg/scan/source/file_type.h"

#include "common/string.h"
#include "miscadmin.h"

#include "base/ascii.h"
#include "pg/server/storage/storage.h"

const BifangFileType bifang_parquet_files = {"Parquet", {".parquet"}, false};
static const BifangFileType csv_files = {"CSV", {".csv", ".tsv", ".psv", ".tab", ".txt"}, true};
static const BifangFileType json_files = {"JSON", {".json", ".jsonl", ".ndjson"}, true};

const BifangFileType *
bifang_file_type(const BifangFormat *format)
{
	return !bifang_format_takes(format, BIFANG_OPTIONS_TEXT)	 ? &bifang_parquet_files
		   : bifang_format_takes(format, BIFANG_OPTIONS_MEMBERS) ? &json_files
																 : &csv_files;
}

/* Of the first n bytes of a name. */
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
bifang_uncompressed_length(const char *name)
{
	static const char *const compressions[] = {".gz", ".gzip", ".zst", ".zstd", NULL};

	return length_without(name, strlen(name), compressions);
}

size_t
bifang_stem_length(const BifangFileType *type, const char *name)
{
	if (type->is_text)
		return length_without(name, bifang_uncompressed_length(name), type->extensions);
	return strlen(name) > strlen(type->extensions[0]) && pg_str_endswith(name, type->extensions[0])
			   ? strlen(name) - strlen(type->extensions[0])
			   : strlen(name);
}

/* "" if it has none. A date or a number behind the last point is none. */
static const char *
extension_of(const char *path, size_t n)
{
	const char *point = strrchr(pnstrdup(path, n), '.');

	return point != NULL && strchr(point, '/') == NULL && !bf_ascii_digit(point[1]) ? point : "";
}

/* README and its like, bare or as .txt. Of the others only the capitals are no name for data. */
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
bifang_file_counts(const BifangFileType *type, const char *location, BfFileRef file)
{
	const size_t n = type->is_text ? bifang_uncompressed_length(file.uri) : strlen(file.uri);
	const char *extension;

	CHECK_FOR_INTERRUPTS();
	if (type->is_text && strcmp(location, file.uri) != 0 && is_about_files(file.uri))
		return false;
	if (strcmp(location, file.uri) == 0 || length_without(file.uri, n, type->extensions) < n)
		return true;
	if (!type->is_text)
		return bifang_has_parquet_magic(file, ERROR);
	extension = extension_of(file.uri, n);
	return extension[0] == '\0' ||
		   strcmp(extension, extension_of(location, bifang_uncompressed_length(location))) == 0;
}
