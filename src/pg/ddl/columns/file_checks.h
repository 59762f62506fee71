/*
 * pg/ddl/columns/file_checks.h: checks the rows of some data files against a foreign table's
 * constraints, as INSERT would have.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_FILE_CHECKS_H
#define BIFANG_PG_DDL_COLUMNS_FILE_CHECKS_H

#include "postgres.h"

#include "pg/scan/read/file_rows.h"

typedef enum BifangCheckedRules
{
	BIFANG_RULES_BOUNDS, /* a partition's bounds */
	/* CHECK, NOT NULL, and types that hold fewer values than their fields, such as domains */
	BIFANG_RULES_CONSTRAINTS
} BifangCheckedRules;

/* Has the foreign table such rules for a lake table with this schema? It runs no role's code. */
extern bool bifang_has_rules(Oid relid, const BfSchema *schema, BifangCheckedRules rules);
/* Raises at the first row that violates a rule. The rules run as the foreign table's owner. */
extern void bifang_check_file_rows(Oid relid, const BifangFileRows *rows, BifangCheckedRules rules);

#endif
