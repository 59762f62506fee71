/*
 * pg/ddl/columns/rewrite.h: rewrites all rows of a lake table for ALTER TABLE, in four steps.
 *
 *   1. begin   The rows go into a temporary file, with their new values.
 *   2. extend  They get the values of columns that the command has added since.
 *   3. empty   They are deleted. The caller may now replace fields (tables/redefine.h).
 *   4. end     They are written with the table's new columns, and flushed with their deletion.
 *
 * All of it is one transaction, so other engines see the table as before or as after. No trigger
 * or rule fires, as when PostgreSQL rewrites a heap table.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_REWRITE_H
#define BIFANG_PG_DDL_COLUMNS_REWRITE_H

#include "postgres.h"

#include "nodes/parsenodes.h"
#include "utils/relcache.h"

typedef struct BifangRewrite BifangRewrite;

/* Takes the locks for a table rewrite, and raises if the foreign table cannot be rewritten. */
extern void bifang_rewrite_check(Relation rel);

/*
 * Begins a table rewrite: reads all rows into a temporary file. `values` has a TargetEntry for each
 * column that gets a new value, which may refer to the row as it is now. The columns in `unread`
 * (AttrNumber) have no value yet. The result lives in the current memory context.
 */
extern BifangRewrite *bifang_rewrite_begin(const AlterTableStmt *command, Oid relid,
										   const List *values, const List *unread);
extern void bifang_rewrite_extend(BifangRewrite *r, const List *values);
extern void bifang_rewrite_empty(const BifangRewrite *r);
/*
 * Finishes a table rewrite: writes the saved rows back, and computes the stored generated columns
 * in `generated` (AttrNumber). As in PostgreSQL, other such columns keep their values, and only the
 * constraints of changed columns are checked.
 */
extern void bifang_rewrite_end(BifangRewrite *r, const List *generated);

#endif
