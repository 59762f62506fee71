/*
 * pg/dml/change/rollback.h: checks another engine's rollback against our changes of rows.
 */
#ifndef BIFANG_PG_DML_CHANGE_ROLLBACK_H
#define BIFANG_PG_DML_CHANGE_ROLLBACK_H

#include "postgres.h"

#include "iceberg/table/fork.h"

/*
 * Return why another engine's move of branch main is refused, or NULL: it could revive deleted
 * rows, or duplicate updated rows. They see all committed changes. `returned` is that member of a
 * BfIceFork.
 */
extern const char *bifang_rollback_revives(int64 table_id, const BfIceSnapshot *returned);
extern const char *bifang_rollback_doubles(int64 table_id, const BfIceFork *fork, int64 head_id);

#endif
