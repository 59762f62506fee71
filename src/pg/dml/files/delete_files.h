/*
 * pg/dml/files/delete_files.h: the rows that changes take of data files become delete files.
 */
#ifndef BIFANG_PG_DML_FILES_DELETE_FILES_H
#define BIFANG_PG_DML_FILES_DELETE_FILES_H

#include "postgres.h"

#include "iceberg/commit/commit.h"
#include "pg/scan/read/taken.h"
#include "pg/table/table.h"

typedef struct BifangDeleteFiles
{
	BfArena *arena; /* of the results */
	const BifangTable *t;
	const char *dir; /* NULL: where the table has its data files */
	/* They stay if the transaction is rolled back, because a catalog may have got them by then. */
	bool outlast_abort;
} BifangDeleteFiles;

/* Writes the delete file of the data file `thinned->recorded`, and describes it there. */
extern void
bifang_delete_file_write(const BifangDeleteFiles *to, const BfRows *rows, BfIceThinned *thinned);
/* Writes one for each touched file of the table's plan, with the positions that the file's delete
 * files have already. Fills in what `out` says of data files. */
extern void bifang_delete_files_write(const BifangDeleteFiles *to, const BfIcePlan *plan,
									  const List *touched, Snapshot snap, BfIceDeleting *out);

#endif
