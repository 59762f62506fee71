/*
 * pg/scan/source/files/internal.h: what the files of files.h share.
 */
#ifndef BIFANG_PG_SCAN_FILES_INTERNAL_H
#define BIFANG_PG_SCAN_FILES_INTERNAL_H

#include "exec/flat/flat.h"
#include "io/identity.h"
#include "pg/scan/read/import.h"
#include "pg/scan/read/kind.h"
#include "pg/scan/source/file_type.h"
#include "pg/scan/source/files/hive.h"
#include "pg/server/storage/listing.h"

typedef struct BifangFlatTable BifangFlatTable;

/* What a work list knows besides its pins. The arrays have an element for each source. */
typedef struct BifangFilesWork
{
	const char *location;
	BifangHiveLayout layout;
	const BifangFlatTable *flat; /* NULL: the files are Parquet */
	bool *pruned;				 /* by the keys of its directories, for the current predicate */
	bool *checked;				 /* it is known whether the file is of the table's type */
	bool *foreign;				 /* it is not */
	bool has_comma;				 /* one of the CSV files that were surveyed has a decimal comma */
	int32 n_surveyed;
	bool told_of_title; /* that fits the table */
} BifangFilesWork;

static inline BifangFilesWork *
bifang_files_work(const BifangWorklist *w)
{
	return w->own;
}

typedef struct BifangFileColumn
{
	const char *name; /* UTF-8 */
	int32 occurrence;
	Oid typid;
	int32 typmod;
} BifangFileColumn;

/* tree.c */
/* The sorted files of the location, of any content. Raises if there is none, or if they are not
 * plain. */
extern List *bifang_files_of(BifangListing *listing, const BifangOptions *o);
/* Reports at `elevel` and returns false if one of the sorted files belongs to a Delta Lake, Hudi or
 * Iceberg table, unless the option raw_files is set. */
extern bool
bifang_files_check_plain(BifangListing *listing, const BifangOptions *o, List *paths, int elevel);

/* columns.c */
/* Returns the field to ask the file's reader for, for each column. */
extern BfSchema *
bifang_files_columns(BfArena *a, const BifangOptions *o, const BifangHiveLayout *layout,
					 const char *path, BfParquetFile *file, const BifangFileColumn *columns,
					 int32 n);

/* The directory's key that gives the column its value; NULL: none does. */
extern const BifangHiveKey *
bifang_files_key_for(List *keys, const BifangFileColumn *c, bool in_file);
extern BfField bifang_files_key_field(BfArena *a, const char *path, const BifangFileColumn *c,
									  const BifangHiveKey *key);
/* Raises unless a file may lack the column. */
extern void
bifang_files_check_missing(const BifangOptions *o, const char *path, const BifangFileColumn *c);

/* flat.c; all is palloc'd */
extern BfFlatOptions bifang_flat_options(const BifangOptions *o);
extern BifangFlatTable *bifang_flat_table(const BifangOptions *o);
extern BfStatus bifang_flat_open(const BifangWorklist *w, BfArena *a, BfFileRef ref,
								 BfIoCounters *counters, BfFlatFile **out, BfError *err);
/* 1.234 is ambiguous if another file of the table has decimal commas. `numbers` are as below. */
extern void
bifang_flat_settle_points(const BifangWorklist *w, BfFlatFile *file, const int32 *numbers, int32 n);
extern bool bifang_flat_has(const BifangWorklist *w, const BfFlatFile *file, AttrNumber attnum);
/* Returns a field for each vector of the scan, and sets the `numbers` that bf_flat_reader wants. */
extern BfSchema *bifang_flat_columns(const BifangScan *s, BfArena *a, const char *path,
									 const BfFlatFile *file, int32 *numbers);

/* schema.c */
/* Returns the columns of all files followed by the keys of their directories, in the current
 * context. Sets *uneven if a file lacks one of them. Returns NULL if a file cannot be read. */
extern const BfSchema *
bifang_files_schema(BifangListing *listing, const BifangOptions *o, const BifangHiveLayout *layout,
					List *paths, bool *uneven, BfError *err);

/* functions.c; of BifangFormat */
extern void
bifang_files_read_path(const char *path, TupleDesc columns, BifangRowVisitor visit, void *arg);

/* prune.c; of BifangKind */
extern void bifang_files_prune(BifangScan *s);

/* seen.c */
/* Rows that a file was seen to have, for later estimates. */
extern void bifang_files_remember(const BifangWorklist *w, const BfScanSource *source, int64 rows);
/* false: nobody has. */
extern bool bifang_files_remembered(const BfFileKey *key, int64 *rows);

/* known.c; of BifangKind */
extern void bifang_files_look(BifangWorklist *w, Oid relid);
extern uint64 bifang_files_news(const BifangWorklist *w);
extern void bifang_files_known(const BifangWorklist *w, BifangKnown *k);

/* unit.c */
extern void bifang_files_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u);
extern BfStatus bifang_files_announce_unit(BifangScan *s, BfArena *a, const BfScanUnit *u,
										   int64 *bytes, BfError *err);

/* import.c */
extern void bifang_files_import(BifangImport *im);

#endif
