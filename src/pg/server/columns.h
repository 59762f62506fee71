/*
 * pg/server/columns.h: what PostgreSQL 18 lets columns and constraints be, asked in a way that
 * every version answers.
 */
#ifndef BIFANG_PG_SERVER_COLUMNS_H
#define BIFANG_PG_SERVER_COLUMNS_H

#include "postgres.h"

#include "nodes/nodes.h"
#include "utils/rel.h"

/* The planner computes a virtual generated column. No source has it, and a row that is written has
 * NULL there. */
static inline bool
bifang_is_virtual(char attgenerated)
{
	return attgenerated != '\0' && attgenerated != ATTRIBUTE_GENERATED_STORED;
}

/* Raises 0A000 if a table that is to be written has such a column. */
extern void bifang_refuse_virtual_columns(Relation rel);
/* Has the column a validated NOT NULL constraint? One that is NOT VALID binds only new rows. */
extern bool bifang_has_no_nulls(Relation rel, AttrNumber attnum);
extern bool bifang_check_is_enforced(const ConstrCheck *check);
/* Does a RETURNING list, or a list of them, mention the old row? */
extern bool bifang_returns_old(Node *returning);

#endif
