/*
 * lake/write/delete_file.h: the delete file of one data file, in the form that the table's format
 * version asks for.
 */
#ifndef BF_LAKE_WRITE_DELETE_FILE_H
#define BF_LAKE_WRITE_DELETE_FILE_H

#include "read/filter/rows.h"
#include "iceberg/commit/commit.h"

/* The end of such a file's name. */
extern const char *bf_delete_file_suffix(const BfIceTable *t);
/* Writes the file at thinned->path, and sets the members that describe it. `rows` is not empty. */
extern BfStatus bf_delete_file_write(BfArena *a, const BfIceTable *t, const BfRows *rows,
									 BfIceThinned *thinned, BfError *err) BF_MUST_CHECK;

#endif
