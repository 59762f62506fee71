/*
 * pg/admin/recovery/lost_files.h: the part of bifang.repair() for the lost files of branch main.
 *
 * iceberg/commit/take_back.h decides which commits are taken back. This file makes sure that the
 * files are really lost, writes the files that the repair needs, and reports it.
 */
#ifndef BIFANG_PG_ADMIN_RECOVERY_LOST_FILES_H
#define BIFANG_PG_ADMIN_RECOVERY_LOST_FILES_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/table/table.h"

typedef struct BifangLostFiles
{
	/* A sentence for each snapshot that is taken back, and each data file that is given up. */
	List *sentences;
	/* The sequence number of the oldest commit whose deleted rows are back, or 0. */
	int64 undone;
} BifangLostFiles;

/* The caller has called bifang_table_begin_work(). */
extern BifangLostFiles bifang_repair_lost_files(Oid relid);
/* Deletes the returned rows whose primary keys have newer rows. The ledgers must be readable. */
extern void bifang_repair_key(const BifangTable *t, const BifangLostFiles *lost);

#endif
