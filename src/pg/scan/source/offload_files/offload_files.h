/*
 * pg/scan/source/offload_files/offload_files.h: offload files by themselves, without a catalog or a
 * lake.
 *
 * Each says what columns it has and how many entries. Those of one directory are ledgers of one
 * table: the columns are the newest one's, and the others' are matched by field id. All entries are
 * rows, since what was deleted only the table knows.
 */
#ifndef BIFANG_PG_SCAN_OFFLOAD_FILES_OFFLOAD_FILES_H
#define BIFANG_PG_SCAN_OFFLOAD_FILES_OFFLOAD_FILES_H

#include "pg/scan/read/kind.h"

extern const BifangKind bifang_kind_offload_files;

#endif
