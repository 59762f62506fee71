/*
 * pg/dml/files/delete_files.h: writes the deleted rows of data files as delete files.
 */
#ifndef BIFANG_PG_DML_FILES_DELETE_FILES_H
#define BIFANG_PG_DML_FILES_DELETE_FILES_H

#include "postgres.h"

#include "iceberg/commit/commit.h"
#include "pg/table/table.h"
#include "read/filter/rows.h"

typedef struct BifangDeleteFiles
{
	BfArena *arena; /* holds the results */
	const BifangTable *t;
	const char *dir; /* directory for the delete files; NULL: that of the table's data files */
	/*
	 * If true, the files stay if the transaction is rolled back, because a catalog may have got
	 * them.
	 */
	bool outlast_abort;
} BifangDeleteFiles;

/* Writes the delete file of the data file `thinned->recorded`, and describes it in *thinned. */
extern void
bifang_delete_file_write(const BifangDeleteFiles *to, const BfRows *rows, BfIceThinned *thinned);
/*
 * Writes a delete file for each touched file of the plan that is not deleted whole. It includes the
 * positions of the file's earlier delete files. Fills in the members of `out` that concern data
 * files.
 */
extern void bifang_delete_files_write(const BifangDeleteFiles *to, const BfIcePlan *plan,
									  const List *touched, Snapshot snap, BfIceDeleting *out);

#endif
