/*
 * pg/dml/change/rollback.h: another engine's moves of main against the changes that were made here.
 *
 * A rollback returns rows to the log, where they can be deleted. If main is then set forward again,
 * its Parquet files have those rows without their deletes. And a rollback past published deletes
 * brings old versions back, while the new ones stay in the log.
 */
#ifndef BIFANG_PG_DML_CHANGE_ROLLBACK_H
#define BIFANG_PG_DML_CHANGE_ROLLBACK_H

#include "postgres.h"

#include "iceberg/table/fork.h"

/* Both return what is wrong with the move, or NULL. They see all committed changes. */

/* `returned` is that of a BfIceFork. */
extern const char *bifang_rollback_revives(int64 table_id, const BfIceSnapshot *returned);
extern const char *bifang_rollback_doubles(int64 table_id, const BfIceFork *fork, int64 head_id);

#endif
