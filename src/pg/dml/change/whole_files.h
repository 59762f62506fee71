/*
 * pg/dml/change/whole_files.h: a DELETE takes whole data files, by what their metadata says.
 *
 * That needs a plan in which every row of the table's scan is deleted, and conditions that are all
 * pushed down. Before the scan reads, each file of which no row can miss the conditions is taken by
 * one change, as TRUNCATE does it. A file of which another transaction has taken or locked a row is
 * left to the scan, which waits for that row.
 *
 * A file that was taken is still read if its rows are to be reported, or if only their values tell
 * how many are left.
 */
#ifndef BIFANG_PG_DML_CHANGE_WHOLE_FILES_H
#define BIFANG_PG_DML_CHANGE_WHOLE_FILES_H

#include "postgres.h"

#include "nodes/execnodes.h"

#include "pg/dml/change/row_deleter.h"

/* Deletes the files that the statement covers. Does nothing for another kind of plan. */
extern void
bifang_delete_whole_files(ModifyTableState *node, ResultRelInfo *rri, BifangRowDeleter *deleter);

#endif
