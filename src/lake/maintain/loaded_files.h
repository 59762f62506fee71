/*
 * lake/maintain/loaded_files.h: which files of a direct load can move to main as they are.
 *
 * A file is read and written again like other rows of the log if some of its rows are deleted, if
 * the table has another partition spec or other types by now, or if main has had it before. An
 * engine that has rolled main back deletes the files of those snapshots when they expire.
 */
#ifndef BF_LAKE_MAINTAIN_LOADED_FILES_H
#define BF_LAKE_MAINTAIN_LOADED_FILES_H

#include "read/filter/rows.h"
#include "iceberg/commit/load_file.h"
#include "lake/maintain/inputs.h"

/* Sets *out if files of the direct load with this ledger and schema can move to main without a
 * rewrite. */
extern BfStatus bf_load_can_move(BfArena *a, const BfIceTable *t, int64_t ledger_id,
								 int32_t schema_id, bool *out, BfError *err) BF_MUST_CHECK;
/*
 * Sets *out if one file of a direct load can move to main without a rewrite. The file must exist
 * with its recorded size, have the input's partition spec and no deleted row, and the input must
 * have all its entries. Check bf_load_can_move() first.
 */
extern BfStatus bf_loaded_file_can_move(BfArena *a, const BfIceTable *t, const BfInput *input,
										const BfRows *deleted, const BfIceLoadedFile *f, bool *out,
										BfError *err) BF_MUST_CHECK;
/* Copies a data file of a direct load to the path `to` in the table's store. */
extern BfStatus bf_loaded_file_copy(BfArena *a, const BfIceTable *t, const BfIceNewFile *f,
									const char *to, BfError *err) BF_MUST_CHECK;

#endif
