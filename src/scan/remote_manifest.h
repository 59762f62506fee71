/*
 * scan/remote_manifest.h: the rows of bifang.serve_manifest(), in which another database describes
 * a table.
 *
 * The first row names the metadata file. The ledgers follow by ascending id, and then the data
 * files with pending deletes. A failure's text says what is not understood.
 */
#ifndef BF_SCAN_REMOTE_MANIFEST_H
#define BF_SCAN_REMOTE_MANIFEST_H

#include "manifest/pins.h"

typedef enum BfServedColumn
{
	BF_SERVED_KIND,
	BF_SERVED_PATH,
	BF_SERVED_LEDGER,
	BF_SERVED_ENTRIES,
	BF_SERVED_ENTRY_BYTES,
	BF_SERVED_LOST,
	BF_SERVED_DELETED,
	BF_SERVED_COLUMNS
} BfServedColumn;

/*
 * One row of bifang.serve_manifest(), in PostgreSQL's binary format. An SQL null has a NULL
 * pointer.
 */
typedef struct BfServedRow
{
	BfView values[BF_SERVED_COLUMNS];
} BfServedRow;

typedef struct BfServedManifest
{
	BfArena *arena;		/* holds all results */
	const char *server; /* name of the foreign server */
	const char *table_dir;
	bool wants_deletes;
	BfScanPins *pins; /* gets the ledgers, and has room for all */
} BfServedManifest;

/*
 * A parsed row of the manifest. It describes a data file, or if `file` is NULL, the ledger that was
 * last added to BfServedManifest.pins.
 */
typedef struct BfServedPart
{
	const char *file;
	bool has_deletes;
	bool is_truncated;
	/* The deleted rows in bf_rows_write's format, unless is_truncated; borrowed from the row. */
	BfView deleted;
} BfServedPart;

/*
 * Reads the path of the metadata file from the manifest's first row. `first` has only NULLs if
 * there are no rows.
 */
extern BfStatus bf_served_metadata(BfArena *a, const BfServedRow *first, const char **path,
								   BfError *err) BF_MUST_CHECK;
/* Parses a row after the first into *out. A ledger is also added to m->pins. */
extern BfStatus bf_served_part(const BfServedManifest *m, const BfServedRow *row, BfServedPart *out,
							   BfError *err) BF_MUST_CHECK;

#endif
