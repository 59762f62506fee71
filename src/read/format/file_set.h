/*
 * read/format/file_set.h: the plain files of one location, and which files belong to it.
 */
#ifndef BF_READ_FORMAT_FILE_SET_H
#define BF_READ_FORMAT_FILE_SET_H

#include "read/format/format.h"
#include "read/format/hive.h"

/* The unit of a column of durations or periods, in the first file that has one. */
typedef struct BfFileUnit
{
	BfFileColumn column; /* the name of a struct's member is column.member */
	BfMeaning unit;
	const char *path;
	struct BfFileUnit *next;
} BfFileUnit;

/* The plain (non-Iceberg) files of one location. All pointers are borrowed. */
struct BfFileSet
{
	const BfHost *host;
	const BfFileFormat *format;
	const char *location;
	BfHiveLayout layout;
	const BfFileRef *files;
	int32_t n_files;
	/* The table's declared columns and options, for a text format. */
	BfFlatTable declared;
	int32_t n_surveyed;		/* number of files whose heads were searched for decimal commas */
	bool has_decimal_comma; /* one of the examined files has a decimal comma */
	BfFileUnit *units;		/* as far as they were needed */
};

/* Returns the length of a file name without a compression suffix such as .gz. */
extern size_t bf_file_uncompressed_length(const char *name);
/* Returns the length of a file name without the format's extension and a compression suffix. */
extern size_t bf_file_stem_length(const BfFileFormat *format, const char *name);
/*
 * Sets *out to whether a file belongs to the location's file set. A file always counts if the
 * location names it. In a binary format, other files count by their extension or their content. In
 * a text format, they count if they have the format's extension, the location's or none, except for
 * names such as README and LICENSE, bare or with .txt.
 */
extern BfStatus
bf_file_belongs_to_set(const BfHost *host, const BfFileFormat *format, const char *location,
					   BfFileRef file, bool *out, BfError *err) BF_MUST_CHECK;
/* True for a file that is empty or describes other files, such as a README or a checksum. */
extern bool bf_file_has_no_rows(BfFileRef file);
/* Estimates the number of rows of an unopened file from its size. */
extern int64_t bf_file_guess_rows(const BfFileFormat *format, const char *path, int64_t bytes);

/* Returns the Hive partition key that supplies the column's value instead of the file, or NULL. */
extern const BfHiveKey *bf_file_key_for(BfHiveKeys keys, const BfFileColumn *c, bool is_in_file);
/* True if two lists of n fields have the same types at every depth. */
extern bool bf_file_same_types(const BfField *a, const BfField *b, int32_t n);
/* Starts to fetch the columns with these names, but no nested ones, and sets *bytes to their size.
 * The file's format has row groups. `read` needs no projection. */
extern BfStatus
bf_file_prefetch_columns(BfArena *a, const BfOpenFile *f, BfFileRead read, const char *const *names,
						 int32_t n, int64_t *bytes, BfError *err) BF_MUST_CHECK;

#endif
