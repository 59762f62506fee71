/*
 * scan/served.h: the rows of bifang.serve_manifest(), in which another database describes a table.
 *
 * The first row names the metadata file. The ledgers follow by ascending id, and then the data
 * files with pending deletes. A failure's text says what is not understood.
 */
#ifndef BF_SCAN_SERVED_H
#define BF_SCAN_SERVED_H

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

/* Values in PostgreSQL's binary form. A NULL has no pointer. */
typedef struct BfServedRow
{
	BfView values[BF_SERVED_COLUMNS];
} BfServedRow;

typedef struct BfServedManifest
{
	BfArena *arena;		/* for all results */
	const char *server; /* its name */
	const char *table_dir;
	bool wants_deletes;
	BfScanPins *pins; /* gets the ledgers, and has room for all */
} BfServedManifest;

/* A data file, or else the last ledger of the pins. */
typedef struct BfServedPart
{
	const char *file;
	bool has_deletes;
	bool is_truncated;
	BfView deleted; /* as bf_rows_write has them, unless it is truncated; borrowed from the row */
} BfServedPart;

/* `first` has only NULLs if there are no rows. */
extern BfStatus bf_served_metadata(BfArena *a, const BfServedRow *first, const char **path,
								   BfError *err) BF_MUST_CHECK;
/* Takes one of the other rows. */
extern BfStatus bf_served_part(const BfServedManifest *m, const BfServedRow *row, BfServedPart *out,
							   BfError *err) BF_MUST_CHECK;

#endif
