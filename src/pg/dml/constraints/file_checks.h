/*
 * pg/dml/constraints/file_checks.h: checks the rows of some data files against a foreign table's
 * constraints, as INSERT would have.
 */
#ifndef BIFANG_PG_DML_CONSTRAINTS_FILE_CHECKS_H
#define BIFANG_PG_DML_CONSTRAINTS_FILE_CHECKS_H

#include "postgres.h"

#include "nodes/primnodes.h"

#include "pg/catalog/key/key.h"
#include "pg/scan/read/file_rows.h"
#include "pg/server/roles.h"

/* A table's rules are its bounds, CHECK, NOT NULL and the expressions of generated columns. */
typedef enum BifangCheckedRules
{
	/* All of them, and the types that hold fewer values than their fields, such as domains. */
	BIFANG_RULES_OF_NEW_ROWS,
	/* Only those that a query relies on: no NOT VALID constraint, and nothing that a scan or the
	 * Iceberg schema checks by itself. */
	BIFANG_RULES_OF_STORED_ROWS
} BifangCheckedRules;

/* Has the foreign table such rules for a lake table with this schema? It runs no role's code. */
extern bool bifang_has_rules(Oid relid, const BfSchema *schema, BifangCheckedRules rules);
/*
 * Raises at the first row that violates a rule, or whose key is not spelled as a writer would store
 * it. `key` is resolved, or NULL. The rules run as the foreign table's owner.
 */
extern void bifang_check_file_rows(Oid relid, const BifangFileRows *rows, const BifangKey *key,
								   BifangCheckedRules rules);

/* A way in which a stored row can violate a rule. */
typedef struct BifangBreach
{
	Expr *condition;  /* true for such a row */
	const char *rule; /* for the message; NULL: NOT NULL of `column` */
	const char *column;
} BifangBreach;

/* Returns those of the bounds, CHECK and NOT NULL, as a list of BifangBreach. */
extern List *bifang_breaches_of(Oid relid, const BfSchema *schema);
extern void bifang_refuse_breach(Oid relid, const BifangBreach *breach);
/* Takes the role and the settings with which a table's rules run, until bifang_become_again(). */
extern BifangIdentitySwitch bifang_become_checker(Oid relid);

#endif
