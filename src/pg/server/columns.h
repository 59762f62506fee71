/*
 * pg/server/columns.h: tests for PostgreSQL 18's features of columns and constraints, which work on
 * every version.
 */
#ifndef BIFANG_PG_SERVER_COLUMNS_H
#define BIFANG_PG_SERVER_COLUMNS_H

#include "postgres.h"

#include "nodes/nodes.h"
#include "utils/rel.h"

/*
 * True for a virtual generated column. The planner computes such a column: no data source stores
 * it, and a written row has NULL there.
 */
static inline bool
bifang_is_virtual(char attgenerated)
{
	return attgenerated != '\0' && attgenerated != ATTRIBUTE_GENERATED_STORED;
}

/* Raises 0A000 if a table that is to be written has a virtual generated column. */
extern void bifang_refuse_virtual_columns(Relation rel);
/*
 * True if the column has a validated NOT NULL constraint. A NOT VALID constraint binds only new
 * rows.
 */
extern bool bifang_has_no_nulls(Relation rel, AttrNumber attnum);
extern bool bifang_check_is_enforced(const ConstrCheck *check);
/* Does a RETURNING list, or a list of them, mention the old row? */
extern bool bifang_returns_old(Node *returning);

#endif
