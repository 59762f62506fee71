/*
 * pg/ddl/tables/probe.h: the queries by which DDL looks at the rows of a lake table.
 */
#ifndef BIFANG_PG_DDL_TABLES_PROBE_H
#define BIFANG_PG_DDL_TABLES_PROBE_H

#include "postgres.h"

#include "executor/tuptable.h"

#include "pg/scan/read/past.h"
#include "pg/server/roles.h"
#include "pg/table/table.h"

/*
 * True if a query of the table with this WHERE or HAVING clause returns a row. It reads the newest
 * rows, whatever point in time the session reads at, and the planner does not rely on constraints.
 */
extern bool bifang_has_row(Oid relid, const char *clause);
/*
 * Runs a query on the newest rows. Returns its first value as text ("" for an SQL NULL), or NULL if
 * there is no row.
 */
extern char *bifang_first_text(Oid relid, const char *query);
/* True if the foreign table currently has at least one row. */
extern bool bifang_has_any_row(Oid relid);
/* Opens the lake table as it is now, also under an older transaction snapshot. */
extern void bifang_open_newest(Oid relid, BifangTable *t);
/* Switches to the settings and role with which DDL reads a table, until bifang_become_again(). */
extern BifangIdentitySwitch bifang_probe_begin(Oid relid);

typedef void (*BifangRowFn)(void *arg, TupleTableSlot *row);
/* Passes the rows that meet a condition to `take`. Columns that `desc` has as dropped are NULL. */
extern void bifang_each_row(Oid relid, TupleDesc desc, Snapshot snap, const char *condition,
							BifangRowFn take, void *arg);
/* True while that function reads this table. */
extern bool bifang_is_reading_each_row(Oid relid);

/*
 * True if it is certain that no data file lacks the field with this id; 0 stands for a new field.
 * No engine reads a file that lacks a required field, even if all of its rows are deleted.
 */
extern bool bifang_field_is_in_all_files(const BifangTable *t, int32 id);

#endif
