/*
 * pg/dml/constraints/unchecked.h: rows that no writer has compared with a table's constraints.
 *
 * They come from an outside catalog, with an imported table's identifier fields, with a lake table
 * that takes the name for which a foreign table waits, or from before
 * release 0.7, and are recorded in pg/catalog/tables/suspects.h. A query checks them before it
 * reads the table, and fails if one violates a constraint. The first check that passes deletes the
 * record. UPDATE and DELETE of the table make no check, because they are the repair.
 *
 * Nobody writes through a second name or a table of a past state, so each query checks its rows.
 */
#ifndef BIFANG_PG_DML_CONSTRAINTS_UNCHECKED_H
#define BIFANG_PG_DML_CONSTRAINTS_UNCHECKED_H

#include "postgres.h"

#include "executor/execdesc.h"

#include "iceberg/table/table.h"
#include "pg/catalog/tables/tables.h"

/* Returns the lowest sequence number of the files that other engines have brought onto main between
 * two states of a local copy, or BIFANG_NO_SUSPECT. */
extern int64 bifang_first_unchecked(const BfIceMetadata *before, const BfIceMetadata *after);
/* Has the foreign table NOT NULL on a column whose field is optional? */
extern bool bifang_may_have_nulls(const BifangOptions *o, const BifangLakeTable *row);
/* Raises if a started query reads a table whose rows violate a constraint. Called for every
 * statement of the session. */
extern void bifang_check_unchecked(const QueryDesc *query);
/* Checks the table's recorded rows, which spares queries that work. A violation is left to them. */
extern void bifang_try_to_check(Oid relid);
/* Calls `work`, whose queries return the rows as they are, also of a mirror that differs. */
extern void bifang_with_unchecked_rows(void (*work)(void *arg), void *arg);
/* True during such work. */
extern bool bifang_reads_unchecked_rows(void);

#endif
