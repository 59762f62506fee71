/*
 * pg/catalog/tables/suspects.h: rows of bifang.suspect_commit: the tables with rows of other
 * engines that nobody has compared with the constraints yet (pg/dml/constraints/unchecked.h).
 *
 * A row says where to look: in the data files that were added with its sequence number or later,
 * which includes every compaction of them. It is deleted when a check of those files passes.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_SUSPECTS_H
#define BIFANG_PG_CATALOG_TABLES_SUSPECTS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/snapshot.h"

/* The sequence number that stands for no file. 0 stands for all. */
#define BIFANG_NO_SUSPECT PG_INT64_MAX

/* Has any table a row? A NULL snapshot stands for the latest one, here and below. */
extern bool bifang_suspects_exist(Snapshot snap);
/* Returns the table's rows, and lowers *sequence to the least of their numbers. */
extern List *bifang_suspects(int64 table_id, Snapshot snap, int64 *sequence);
/* Adds a row, which takes the place of the earlier ones. */
extern void bifang_suspect_store(int64 table_id, int64 sequence);
/* Deletes those of the rows that no other transaction is deleting. It does not wait. */
extern void bifang_suspects_delete(const List *suspects);
extern void bifang_suspects_forget(int64 table_id);

#endif
