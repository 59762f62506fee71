/*
 * pg/scan/source/files/internal.h: what the files of files.h share.
 */
#ifndef BIFANG_PG_SCAN_FILES_INTERNAL_H
#define BIFANG_PG_SCAN_FILES_INTERNAL_H

#include "read/format/inference.h"
#include "io/identity.h"
#include "pg/scan/read/import.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/path.h"
#include "pg/server/storage/listing.h"

/* What a work list knows besides its pins. The arrays of flags have an element for each source. */
typedef struct BifangFilesWork
{
	BfFileSet set;
	int32 *declared;			 /* of a text format: BfFileColumn.declared, by attribute number */
	bool *pruned;				 /* by the keys of its directories, for the current predicate */
	bool *checked;				 /* it is known whether the file is of the table's type */
	bool *foreign;				 /* it is not */
	const BfScanSource *planned; /* the sources of the current plan */
	int32 *numbers;				 /* for each of those, its position among all sources */
	List *missing;				 /* the declared columns that a NOTICE has named */
} BifangFilesWork;

static inline BifangFilesWork *
bifang_files_work(const BifangWorklist *w)
{
	return w->own;
}

typedef struct BifangFileColumn
{
	BfFileColumn is;
	Oid typid;
	int32 typmod;
	BfDateOrder date_order; /* that a user has set */
} BifangFileColumn;

/* hive.c */
/* `path` is one of the files or directories that the location names. */
extern BfHiveLayout bifang_hive_layout(const BifangOptions *o, const char *path);
/* The lake type in which a key is delivered to a column of the declared type. */
extern BfType bifang_hive_type(Oid typid, int32 typmod);
/* Returns false if the key's value is not valid input for the type. */
extern bool bifang_hive_value(BfArena *a, const BfHiveKey *key, const BifangFileColumn *c,
							  const BifangOptions *o, BfValue *out);

/* columns.c */
/* Returns the field to ask the file's reader for, for each column, and sets BfFileRead.declared. */
extern BfSchema *bifang_files_columns(BfArena *a, const BifangOptions *o, const BfOpenFile *file,
									  const BifangFileColumn *columns, int32 n, BfFileRead *read);
extern BifangFileColumn bifang_files_column_of(const BifangScan *s, const BifangColumn *c);

/* units.c; raises unless the field's numbers have the same unit in all files */
extern void
bifang_files_check_unit(const BfOpenFile *file, const BifangFileColumn *c, const BfField *f);

/* flat.c, for text formats; all is palloc'd */
extern const BfFlatOptions *bifang_flat_options(const BifangOptions *o);
/* Sets the type and the literal of a column that has its name. */
extern void bifang_flat_describe(BfFlatColumn *c, const BifangOptions *o, Form_pg_attribute att);
/* Sets the declared columns of the work and of its set. */
extern void bifang_flat_declare(BifangFilesWork *work, const BifangOptions *o);

/* effects.c; of BifangKind */
extern void bifang_files_check_columns(const BifangOptions *o, List *columns);

/* schema.c */
extern void bifang_files_send(const BfNotices *notices);
/* In the current context, and with notices about `table`. Returns NULL if a file cannot be read. */
extern const BfInference *bifang_files_schema(BifangListing *listing, const BifangOptions *o,
											  const char *table, List *paths, BfError *err);

/* path.c */

/* The Parquet files of a path, which no foreign table describes. */
struct BifangPath
{
	BifangOptions options;
	BfFileSet set; /* has its files once the columns are chosen */
	BifangListing *listing;
	TupleDesc desc; /* the columns that are read, as is the next */
	BifangFileColumn *columns;
};

extern const BifangPathCalls bifang_parquet_paths;

/* Checks the user's role. An error names the function. */
extern void bifang_path_begin(const char *path, const char *function, BifangPath *out);
/* Sets the columns that are read, and returns the names of the files. */
extern List *bifang_path_choose(BifangPath *p, TupleDesc desc);
extern BfReader *
bifang_path_read(BifangPath *p, BfArena *a, const char *path, const BfField **fields);

/* prune.c; of BifangKind */
extern void bifang_files_prune(BifangScan *s);

/* seen.c */
/* Of BifangKind. */
extern void bifang_files_look(BifangWorklist *w, Oid relid);
/* Rows that a file was seen to have, for later estimates. */
extern void bifang_files_remember(const BifangWorklist *w, const BfScanSource *source, int64 rows);
/* false: nobody has. */
extern bool bifang_files_remembered(const BfFileKey *key, int64 *rows);

/* unit.c */
extern void bifang_files_tell_left_out(const BifangScan *s);
extern void bifang_files_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u);
extern BfStatus bifang_files_announce_unit(BifangScan *s, BfArena *a, const BfScanUnit *u,
										   int64 *bytes, BfError *err);

/* import.c */
extern void bifang_files_import(BifangImport *im);

#endif
