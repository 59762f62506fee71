/*
 * pg/dml/load/csv.h: COPY FROM in CSV, parsed and converted on threads. README.md has the design.
 */
#ifndef BIFANG_PG_DML_LOAD_CSV_H
#define BIFANG_PG_DML_LOAD_CSV_H

#include "postgres.h"

#include "nodes/execnodes.h"

typedef void (*BifangRunCopy)(const void *arg, CopyStmt *stmt);

/* Is it CSV in UTF-8, with no options but those of its grammar? */
extern bool bifang_csv_has_plain_options(const CopyStmt *stmt);
/*
 * Has `run` give PostgreSQL a COPY FROM into one of our tables, and returns the number of its rows.
 * Returns -1 without running it if the statement or the table needs PostgreSQL's own loop.
 */
extern int64 bifang_csv_load(const CopyStmt *stmt, BifangRunCopy run, const void *arg);
/* Called when an insert has begun. If it is that statement's, this writes all rows of its input. */
extern void bifang_csv_load_rows(ModifyTableState *node, ResultRelInfo *rri);

#endif
