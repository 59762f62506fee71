/*
 * pg/ddl/columns/violations.h: rows of other engines that violate a key, a constraint or a
 * partition's bounds.
 *
 * A commit's check reads only the files that the commit brings onto main. If it accepts a
 * violation, it records the commit (pg/catalog/work/suspects.h). The view bifang.lag checks the
 * recorded files again, so its alert ends whichever way the rows are mended or the constraint is
 * dropped.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_VIOLATIONS_H
#define BIFANG_PG_DDL_COLUMNS_VIOLATIONS_H

#include "postgres.h"

#include "pg/table/table.h"

typedef struct BifangViolation
{
	Oid relid;			 /* the foreign table whose rule is violated */
	const char *message; /* NULL: no violation was found */
	bool is_of_bounds;
	bool is_in_doubt; /* a concurrent transaction may be adding one of the keys */
} BifangViolation;

/*
 * Checks an engine's commit against the locked foreign tables, and returns the reason to refuse it,
 * if any. `before` is the table's earlier state, or NULL if it is new, and its pointer names
 * `after`.
 */
extern BifangViolation bifang_check_commit(const BifangLakeTable *row, const BfIceTable *before,
										   const BfIceTable *after, const List *relids);
/* Returns a violation that an accepted commit has left in the table's newest state, if any. */
extern BifangViolation bifang_standing_violation(const BifangOptions *o);

#endif
