/*
 * pg/ddl/columns/feed_columns.h: lets the feeds that inherit from a lake table read the records
 * from before a change of its columns.
 *
 *   RENAME   the feed's column gets the option former_names
 *   ADD      a feed of change events gets the stored rows' value as the option if_absent
 *            after either, a former name that is in use again gets the time behind it
 *   DROP     a feed of change events gets the column's names and the time in its option
 * dropped_columns
 *
 * After RENAME and DROP, the feeds' marks know the column by another id (source_columns.h).
 */
#ifndef BIFANG_PG_DDL_COLUMNS_FEED_COLUMNS_H
#define BIFANG_PG_DDL_COLUMNS_FEED_COLUMNS_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/* Before the table's column is renamed. */
extern void bifang_feed_columns_rename(Oid relid, const char *column);
/* After that call, for all columns that are renamed at once. */
extern void bifang_feed_columns_take_name(Oid relid, const char *column, const char *new_name);
/* After the command has changed the foreign table, which had `n_before` attributes. Refuses a new
 * column whose values the records cannot have. */
extern void bifang_feed_columns_follow(const AlterTableStmt *command, Oid relid, int n_before);
/* Refuses a change of type after which older change events would be read differently from the cast.
 * The types are those of the values, without domains, and those of the elements between two arrays.
 */
extern void bifang_feed_columns_check_cast(Oid relid, const char *column, Oid from, Oid to);
/* Before that column of the table is dropped. */
extern void bifang_feed_columns_drop(Oid relid, const char *column);

#endif
