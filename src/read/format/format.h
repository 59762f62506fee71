/*
 * read/format/format.h: a file format, as a struct of callbacks.
 *
 * Plain files and the data files of Iceberg tables are read through the same callbacks. Other code
 * asks the struct what the format can do, and never which format it is.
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
typedef struct BfFileSet BfFileSet; /* the plain files of one location; see file_set.h */

typedef enum BfPartCoding
{
	BF_PART_CODING_UNKNOWN,
	BF_PART_PLAIN,	   /* without a dictionary: writers give it up when there are many values */
	BF_PART_DICTIONARY /* dictionary-encoded, perhaps not for all values */
} BfPartCoding;

/* The statistics of one column in a file or row group. */
typedef struct BfColumnPart
{
	BfColumnStats stats; /* bounds and counts; row_count must be known */
	int64_t distinct;	 /* number of distinct non-NULL values; -1 = unknown */
	int64_t bytes;		 /* encoded size before compression; -1 = unknown */
	BfPartCoding coding;
} BfColumnPart;

/*
 * The columns of one file. For a text format they are inferred, and the struct also records the
 * assumptions made.
 */
typedef BfFlatGuess BfFileSchema;

/*
 * Identifies a file to open, with its caches and counters. Every pointer is borrowed, and may be
 * NULL.
 */
typedef struct BfFileAccess
{
	BfFileRef ref;
	BfFooterCache *footers;
	BfIoCounters *io;
	BfFileSet *set; /* the files of the same location, for a plain file; a text format needs them */
} BfFileAccess;

/* An open file. It lives in the arena that it was opened in. */
typedef struct BfOpenFile
{
	const BfFileFormat *format;
	BfFileAccess access;
	const BfSchema *schema; /* the file's columns; NULL if only a reader knows the types */
	/* Of a plain file with a schema: its columns with their meanings, and then those that only its
	 * footer has. */
	const BfSchema *described;
	int64_t n_rows;			/* number of rows; -1 if unknown until the file is read */
	int32_t n_groups;		/* number of row groups, if the format has them */
	int64_t n_rows_claimed; /* row count set by bf_file_expect_rows; -1: no number is expected */
	bool needs_columns; /* a column that the file lacks is an error, unless an option allows it */
	void *own;			/* the format's private state for the file */
} BfOpenFile;

/* A column of a foreign table over plain files. */
typedef struct BfFileColumn
{
	const char *name;	/* the column's name, in UTF-8 */
	int32_t occurrence; /* position among the file's columns of that name, from 1 */
	int32_t declared;	/* the column's index in BfFileSet.declared, for a text format */
} BfFileColumn;

/* A request to read columns and rows of a file. The projection and the constants are borrowed by
 * the reader. */
typedef struct BfFileRead
{
	const BfProjection *projection;
	const BfConstants *constants; /* columns with one value for the whole file; may be NULL */
	const BfRowFilter *filter;	  /* selects the rows to return; may be NULL */
	/* For a text format: BfFileColumn.declared for each field of the projection's schema, or -1 for
	 * a field that has its initial default in all rows. */
	const int32_t *declared;
	bool verify_checksums;
	/* The split: row groups [first_group, end_group) if the format has them, and else `piece`. */
	int32_t first_group;
	int32_t end_group;
	BfFlatPiece piece;
	BfKept *kept;			  /* the rescan cache's entry for the split; may be NULL */
	int64_t n_rows_estimated; /* estimated row count, for the rescan cache */
	BfPageAccess pages;
	BfParquetCounters *counters; /* counters of row groups and pages; may be NULL */
	BfFlatCounters flat_counters;
	BfValueJudge *judge; /* for a text format, as in bf_flat_judge_by(); may be NULL */
} BfFileRead;

/* The functions of a format whose footer describes row groups. Its files have `schema` and
 * `n_rows`, and its reader applies the whole filter itself, also BfRowFilter.rows. */
typedef struct BfRowGroupCalls
{
	int64_t (*rows)(const BfOpenFile *f, int32_t group);
	/* Gets a field's statistics in a row group. Returns false if there are none. */
	bool (*statistics)(const BfOpenFile *f, int32_t group, int32_t field, BfColumnPart *out);
	/* Can a reader skip pages of the row group? */
	bool (*has_page_index)(const BfOpenFile *f, int32_t group);
	/* Sets out[g] to whether the statistics of row group g allow a row that the filter matches. */
	BfStatus (*may_match)(BfArena *a, const BfOpenFile *f, const BfFileRead *read, bool *out,
						  BfError *err);
	/*
	 * Starts to fetch the bytes that a reader of the remote file needs first, and sets *bytes to
	 * their number.
	 */
	BfStatus (*prefetch)(BfArena *a, const BfOpenFile *f, const BfFileRead *read, int64_t *bytes,
						 BfError *err);
	/* Reports where JSON members are stored; see bf_file_member_places(). */
	BfStatus (*member_places)(BfArena *a, const BfOpenFile *f, const BfField *field,
							  bool *in_columns, bool *in_text, BfError *err);
	/* Finds the file's footer in the cache; see bf_file_peek(). */
	bool (*peek)(const BfFooterCache *footers, BfFileRef ref, BfOpenFile *out);
	/* Returns a number that grows when readers have added to the statistics of a cached footer. */
	int64_t (*statistics_version)(const BfOpenFile *f);
} BfRowGroupCalls;

struct BfFileFormat
{
	const char *name;		   /* the format's name in messages, such as "Parquet" */
	const char *extensions[6]; /* file extensions, the usual one first; NULL-terminated */
	/* The format's code in manifests; BF_ICE_FORMAT_OTHER if Iceberg lacks it. */
	BfIceFormat in_manifests;
	/* The format's files have no magic number and no types, and may be compressed as a whole. */
	bool is_text;
	bool is_sparse;			   /* any record may lack any column, so a file that does is no error */
	bool needs_common_columns; /* files belong together only if they share column names */
	/* True if scans cut the files into splits. If a plain file cannot be cut, its first split has
	 * all rows. */
	bool splits;

	/* ---- plain files; NULL in a format that only Iceberg tables have ---- */

	/* Sets *out if the file's content is of this format. The callback is NULL in a text format. */
	BfStatus (*recognize)(BfArena *a, BfFileRef ref, bool *out, BfError *err);
	/* Reads or infers the columns of a file. `n_earlier` is the number of files of the set that
	 * were examined before. */
	BfStatus (*schema)(BfArena *a, BfFileRef ref, const BfFlatOptions *text, int32_t n_earlier,
					   BfFileSchema *out, BfError *err);
	/* Finds a table's column in the file. *out is the field that the reader is asked for, also if
	 * the file lacks the column. */
	BfStatus (*column)(BfArena *a, const BfOpenFile *f, const BfFileColumn *c, BfField *out,
					   bool *found, BfError *err);
	/* True if the file's writer means NULL by a directory key=null. The callback is NULL if no
	 * writer does. */
	bool (*means_null_key)(const BfOpenFile *f);
	/* True if a file of a text format has the column of BfFileSet.declared. */
	bool (*has_declared)(const BfOpenFile *f, int32_t column);
	/* True if it has that column by position, not by name. NULL in a format that always has names.
	 */
	bool (*is_by_position)(const BfOpenFile *f, int32_t column);
	/* True if two column names match. Without this callback, names match ignoring ASCII case. */
	bool (*same_name)(const BfFlatOptions *text, const char *a, const char *b);
	/* Returns a type that holds the values of two inferred types. NULL in a format whose types are
	 * not inferred. */
	BfType (*wider_guess)(BfType a, BfType b);
	/* Merges the reasons why a column was inferred as text in several files. NULL in a format whose
	 * types are not inferred. */
	void (*add_obstacles)(BfFlatObstacles *to, const BfFlatObstacles *from);

	/* ---- reading ---- */

	/*
	 * Returns the byte range that opening a remote file will read, for prefetching; its length may
	 * be 0.
	 */
	BfStoreRange (*first_read)(const BfFooterCache *footers, BfFileRef ref);
	/* Opens the file and fills in *f, whose `format` and `access` are already set. */
	BfStatus (*open)(BfArena *a, BfOpenFile *f, BfError *err);
	/*
	 * Creates a reader of the file. Without row groups, the reader returns unfiltered batches, and
	 * ignores `filter` and `kept`.
	 */
	BfStatus (*read)(BfArena *a, const BfOpenFile *f, const BfFileRead *read, BfReader **out,
					 BfError *err);
	const BfRowGroupCalls *row_groups; /* callbacks for row groups; NULL if the format has none */
};

extern BfStatus bf_file_open(BfArena *a, const BfFileFormat *format, BfFileAccess access,
							 BfOpenFile **out, BfError *err) BF_MUST_CHECK;
/* Requires the file to have n rows. A mismatch is BF_ERR_CORRUPT, at once if the count is known,
 * and otherwise when the reader ends. A negative n disables the check. */
extern BfStatus bf_file_expect_rows(BfOpenFile *f, int64_t n, BfError *err) BF_MUST_CHECK;
/* Creates a reader of the rows of a split that pass the filter, with the guarantees of
 * read/filter/filter.h. Call it only once for an open file. */
extern BfStatus bf_file_read(BfArena *a, const BfOpenFile *f, const BfFileRead *read,
							 BfReader **out, BfError *err) BF_MUST_CHECK;

/* Reports which JSON members a file stores as columns. For each node of field->members: sets
 * in_columns[node] if some row group can give it without the documents' texts, and in_text[node] if
 * some cannot. Nothing is cleared, so calls for several files add up. `field` is as in a
 * projection. A remote file may be read. */
extern BfStatus bf_file_member_places(BfArena *a, const BfOpenFile *f, const BfField *field,
									  bool *in_columns, bool *in_text, BfError *err) BF_MUST_CHECK;

/* Returns the range of a file's last `bytes`, for formats that first read a footer. */
static inline BfStoreRange
bf_file_end(BfFileRef ref, int64_t bytes)
{
	return (BfStoreRange){ref.size > bytes ? ref.size - bytes : 0, bytes};
}

#endif
