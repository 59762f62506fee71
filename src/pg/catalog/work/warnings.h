/*
 * pg/catalog/work/warnings.h: rows of bifang.warning: the warnings from each table's ingests.
 *
 * A caller that writes holds the table's maintenance lock and that of its feeds, or only the
 * latter if the table has feeds, or is dropping the table.
 */
#ifndef BIFANG_PG_CATALOG_WORK_WARNINGS_H
#define BIFANG_PG_CATALOG_WORK_WARNINGS_H

#include "postgres.h"

#include "datatype/timestamp.h"

/* The most warnings that one table keeps. Beyond that, the oldest one makes room. */
#define BIFANG_WARNINGS_MAX 20

/* Stores a table's warning, replacing a similar earlier one. `hint` may be NULL. */
extern void bifang_warning_store(int64 table_id, const char *message, const char *hint);
/* Was a similar warning stored after that time? */
extern bool bifang_warning_is_recent(int64 table_id, const char *message, TimestampTz since);
/* Deletes the warning with that message, whose reason is gone. */
extern void bifang_warning_withdraw(int64 table_id, const char *message);
/* Deletes the warnings that were last raised before that time, and returns their number. */
extern int64 bifang_warnings_delete(int64 table_id, TimestampTz before);

#endif
