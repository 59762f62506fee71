/*
 * pg/dml/constraints/query_checks.h: checks all rows that a foreign table shows, by a query of it.
 */
#ifndef BIFANG_PG_DML_CONSTRAINTS_QUERY_CHECKS_H
#define BIFANG_PG_DML_CONSTRAINTS_QUERY_CHECKS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/dml/constraints/file_checks.h"

/* Raises if a row violates the bounds, a validated CHECK or NOT NULL. `schema` is the lake table's
 * present one. The query runs as the foreign table's owner, who needs no privilege for it. */
extern void bifang_check_shown_rows(Oid relid, const BfSchema *schema, Snapshot snap);

#endif
