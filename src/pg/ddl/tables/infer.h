/*
 * pg/ddl/tables/infer.h: the columns and options that a new foreign table takes from its source.
 */
#ifndef BIFANG_PG_DDL_TABLES_INFER_H
#define BIFANG_PG_DDL_TABLES_INFER_H

#include "postgres.h"

#include "pg/catalog/option/options.h"

/*
 * Gives a new foreign table that has neither columns nor a parent the columns and options that
 * IMPORT FOREIGN SCHEMA would declare, or raises. A declared table of text files gets only the
 * options.
 */
extern void bifang_infer_columns(const BifangOptions *o);
/* Gives a new table over plain files or records the session's zone, unless it has the option
 * time_zone. A notice says so if that matters to a column. */
extern void bifang_infer_time_zone(const BifangOptions *o);
/* Gives such a table from before that option the options with which its times stay the same. */
extern void bifang_keep_old_times(const BifangOptions *o,
								  void (*set)(Oid relid, const char *name, const char *value));

#endif
