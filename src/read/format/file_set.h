/*
 * read/format/file_set.h: the plain files of one location, and which files belong to it.
 */
#ifndef BF_READ_FORMAT_FILE_SET_H
#define BF_READ_FORMAT_FILE_SET_H

#include "read/format/format.h"
#include "read/format/hive.h"

/* All is borrowed. */
struct BfFileSet
{
	const BfHost *host;
	const BfFileFormat *format;
	const char *location;
	BfHiveLayout layout;
	const BfFileRef *files;
	int32_t n_files;
	/* For a text format. */
	BfFlatTable declared;
	int32_t n_surveyed;		/* files whose heads were searched for decimal commas */
	bool has_decimal_comma; /* one of them has one */
};

/* The length of a name without the extension of a compression. */
extern size_t bf_file_uncompressed_length(const char *name);
/* The length of a name without one of the format's extensions, and that of a compression. */
extern size_t bf_file_stem_length(const BfFileFormat *format, const char *name);
/* A file counts if the location names it, or if its extension says so. Other binary files count by
 * their content. Other text files count if they have no extension, or the location's own. A README
 * or LICENSE counts only if the location names it. */
extern BfStatus bf_file_counts(const BfHost *host, const BfFileFormat *format, const char *location,
							   BfFileRef file, bool *out, BfError *err) BF_MUST_CHECK;
/* A guess at the number of rows of a file that nobody has opened. */
extern int64_t bf_file_guess_rows(const BfFileFormat *format, const char *path, int64_t bytes);

/* The key that gives the column its value, in place of the file; NULL: none does. */
extern const BfHiveKey *bf_file_key_for(BfHiveKeys keys, const BfFileColumn *c, bool is_in_file);
/* Have the n fields of two files the same types, at every depth? */
extern bool bf_file_same_types(const BfField *a, const BfField *b, int32_t n);
/* Starts to fetch the columns with these names, but no nested ones, and sets *bytes to their size.
 * The file's format has row groups. */
extern BfStatus bf_file_prefetch_columns(BfArena *a, const BfOpenFile *f, const char *const *names,
										 int32_t n, int64_t *bytes, BfError *err) BF_MUST_CHECK;

#endif
