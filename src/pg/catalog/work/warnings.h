/*
 * pg/catalog/work/warnings.h: rows of bifang.warning: the warnings from each table's ingests.
 *
 * A caller that writes holds the table's maintenance lock, or is dropping the table.
 */
#ifndef BIFANG_PG_CATALOG_WORK_WARNINGS_H
#define BIFANG_PG_CATALOG_WORK_WARNINGS_H

#include "postgres.h"

#include "datatype/timestamp.h"

/* The most warnings that one table keeps. Beyond that, the oldest one makes room. */
#define BIFANG_WARNINGS_MAX 20

/* Stores a table's warning, replacing a similar earlier one. `hint` may be NULL. */
extern void bifang_warning_store(int64 table_id, const char *message, const char *hint);
/* Deletes the warnings that were last raised before that time, and returns their number. */
extern int64 bifang_warnings_delete(int64 table_id, TimestampTz before);

#endif
