/*
 * read/format/format.h: a file format, as one row of functions.
 *
 * Plain files and the data files of Iceberg tables are read through the same rows. Other code asks
 * a row what the format can do, and never which format it is.
 *
 *   which files     extensions, recognize
 *   their columns   schema (without a table), column (for a table)
 *   their rows      first_read -> bf_file_open -> bf_file_read
 *   statistics      row_groups
 */
#ifndef BF_READ_FORMAT_FORMAT_H
#define BF_READ_FORMAT_FORMAT_H

#include "read/flat/flat.h"
#include "read/keep/keep.h"
#include "read/readers/counted.h"
#include "read/readers/footer_cache.h"
#include "iceberg/table/table.h"

typedef struct BfFileFormat BfFileFormat;
typedef struct BfFileSet BfFileSet; /* read/format/file_set.h */

typedef enum BfPartCoding
{
	BF_PART_CODING_UNKNOWN,
	BF_PART_PLAIN,	   /* without a dictionary: writers give it up when there are many values */
	BF_PART_DICTIONARY /* perhaps not for all values */
} BfPartCoding;

/* The statistics of one column in a file or row group. */
typedef struct BfColumnPart
{
	BfColumnStats stats; /* row_count must be known */
	int64_t distinct;	 /* different values that are not NULL; -1 = unknown */
	int64_t bytes;		 /* encoded, before compression; -1 = unknown */
	BfPartCoding coding;
} BfColumnPart;

/* The columns of one file. A text format guesses them, and says what it has assumed. */
typedef BfFlatGuess BfFileSchema;

/* How a file is opened. All is borrowed, and every pointer may be NULL. */
typedef struct BfFileAccess
{
	BfFileRef ref;
	BfFooterCache *footers;
	BfIoCounters *io;
	BfFileSet *set; /* that a plain file belongs to; a text format needs it */
} BfFileAccess;

/* An open file. It lives in the arena that it was opened in. */
typedef struct BfOpenFile
{
	const BfFileFormat *format;
	BfFileAccess access;
	const BfSchema *schema; /* NULL: only a reader knows the types */
	int64_t n_rows;			/* -1: only reading tells */
	int32_t n_groups;		/* of a format with row groups */
	int64_t n_rows_claimed; /* by bf_file_expect_rows; -1: no number is expected */
	bool needs_columns; /* a column that the file lacks is an error, unless an option allows it */
	const BfError *notice; /* a doubt that the user should hear of; NULL = none */
	void *own;			   /* the format's handle */
} BfOpenFile;

/* A column of a foreign table over plain files. */
typedef struct BfFileColumn
{
	const char *name;	/* UTF-8 */
	int32_t occurrence; /* among the file's columns of that name, from 1 */
	int32_t declared;	/* its number in BfFileSet.declared, for a text format */
} BfFileColumn;

/* What is read of a file. The projection and the constants are borrowed by the reader. */
typedef struct BfFileRead
{
	const BfProjection *projection;
	const BfConstants *constants; /* may be NULL */
	const BfRowFilter *filter;	  /* may be NULL */
	/* For a text format: BfFileColumn.declared for each field of the projection's schema, or -1 for
	 * a field that has its initial default in all rows. */
	const int32_t *declared;
	bool verify_checksums;
	/* The split: row groups [first_group, end_group) if the format has them, and else `piece`. */
	int32_t first_group;
	int32_t end_group;
	BfFlatPiece piece;
	BfKept *kept;				 /* the rescan cache's entry for the split; may be NULL */
	int64_t n_rows_estimated;	 /* for that cache */
	BfStash *shared_pages;		 /* may be NULL */
	BfParquetCounters *counters; /* of row groups and pages; may be NULL */
	int64_t *n_bad_records;		 /* is added to; may be NULL */
} BfFileRead;

/* The functions of a format whose footer describes row groups. Its files have `schema` and
 * `n_rows`, and its reader applies the whole filter itself, also BfRowFilter.rows. */
typedef struct BfRowGroupCalls
{
	int64_t (*rows)(const BfOpenFile *f, int32_t group);
	/* False: the row group has no statistics of the field. */
	bool (*statistics)(const BfOpenFile *f, int32_t group, int32_t field, BfColumnPart *out);
	/* Can a reader skip pages of the row group? */
	bool (*has_page_index)(const BfOpenFile *f, int32_t group);
	/* Sets out[g] to whether the statistics of row group g allow a row that the filter matches. */
	BfStatus (*may_match)(BfArena *a, const BfOpenFile *f, const BfFileRead *read, bool *out,
						  BfError *err);
	/* Starts to fetch what a reader of the remote file needs first, and sets *bytes to its size. */
	BfStatus (*prefetch)(BfArena *a, const BfOpenFile *f, const BfFileRead *read, int64_t *bytes,
						 BfError *err);
	/* As bf_file_member_places. */
	BfStatus (*member_places)(BfArena *a, const BfOpenFile *f, const BfField *field,
							  bool *in_columns, bool *in_text, BfError *err);
	/* As bf_file_peek. */
	bool (*peek)(const BfFooterCache *footers, BfFileRef ref, BfOpenFile *out);
	/* A number that grows when readers have added to the statistics of a cached footer. */
	int64_t (*statistics_version)(const BfOpenFile *f);
	/* From now on, the file's readers use none of the process's own caches. */
	void (*give_to_thread)(const BfOpenFile *f);
} BfRowGroupCalls;

struct BfFileFormat
{
	const char *name;		   /* for messages: "Parquet" */
	const char *extensions[6]; /* the usual one first; NULL ends them */
	BfIceFormat in_manifests;  /* BF_ICE_FORMAT_OTHER: Iceberg has no such data files */
	bool is_text;			   /* it has no magic and no types, and may be compressed as a whole */
	bool is_sparse;			   /* any record may lack any column */
	bool needs_common_columns; /* only the names of their columns show that files belong together */
	/* Scans cut its files into splits. If a plain file cannot be cut, its first split has all rows.
	 */
	bool splits;

	/* ---- plain files; NULL in a format that only Iceberg tables have ---- */

	/* Does the content of the file show this format? NULL in a text format. */
	BfStatus (*recognize)(BfArena *a, BfFileRef ref, bool *out, BfError *err);
	/* `n_earlier` files of the same set have shown their columns before. */
	BfStatus (*schema)(BfArena *a, BfFileRef ref, const BfFlatOptions *text, int32_t n_earlier,
					   BfFileSchema *out, BfError *err);
	/* Finds a table's column in the file. *out is the field that the reader is asked for, also if
	 * the file lacks the column. */
	BfStatus (*column)(BfArena *a, const BfOpenFile *f, const BfFileColumn *c, BfField *out,
					   bool *found, BfError *err);
	/* Has the file's writer meant NULL by a directory key=null? NULL: no writer has. */
	bool (*means_null_key)(const BfOpenFile *f);
	/* Would a column with one name find the other? NULL: if they differ only in ASCII case. */
	bool (*same_name)(const BfFlatOptions *text, const char *a, const char *b);
	/* A type that reads the values of two guessed types. NULL: the types are not guessed. */
	BfType (*wider_guess)(BfType a, BfType b);
	/* Adds up what makes a guessed column text in several files. NULL as wider_guess is. */
	void (*add_obstacles)(BfFlatObstacles *to, const BfFlatObstacles *from);

	/* ---- reading ---- */

	/* The bytes that opening a remote file will read; none if the length is 0. */
	BfStoreRange (*first_read)(const BfFooterCache *footers, BfFileRef ref);
	/* Fills in the file, which has `format` and `access`. */
	BfStatus (*open)(BfArena *a, BfOpenFile *f, BfError *err);
	/* Without row groups, the reader gives whole batches, and ignores `filter` and `kept`. */
	BfStatus (*read)(BfArena *a, const BfOpenFile *f, const BfFileRead *read, BfReader **out,
					 BfError *err);
	const BfRowGroupCalls *row_groups; /* NULL: it has none */
};

extern BfStatus bf_file_open(BfArena *a, const BfFileFormat *format, BfFileAccess access,
							 BfOpenFile **out, BfError *err) BF_MUST_CHECK;
/* Another number of rows is BF_ERR_CORRUPT: at once, or else when the reader ends. A negative
 * number expects nothing. */
extern BfStatus bf_file_expect_rows(BfOpenFile *f, int64_t n, BfError *err) BF_MUST_CHECK;
/* The rows of a split that pass the filter, as read/filter/filter.h promises it. Once for a file.
 */
extern BfStatus bf_file_read(BfArena *a, const BfOpenFile *f, const BfFileRead *read,
							 BfReader **out, BfError *err) BF_MUST_CHECK;

/* For each node of field->members: sets in_columns[node] if some row group can give it without the
 * documents' texts, and in_text[node] if some cannot. Nothing is cleared, so calls for several
 * files add up. `field` is as in a projection. A remote file may be read. */
extern BfStatus bf_file_member_places(BfArena *a, const BfOpenFile *f, const BfField *field,
									  bool *in_columns, bool *in_text, BfError *err) BF_MUST_CHECK;

/* The range for a format that first reads the end of a file. */
static inline BfStoreRange
bf_file_end(BfFileRef ref, int64_t bytes)
{
	return (BfStoreRange){ref.size > bytes ? ref.size - bytes : 0, bytes};
}

#endif
