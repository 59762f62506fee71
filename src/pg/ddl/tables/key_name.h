/*
 * pg/ddl/tables/key_name.h: the name of a primary key.
 *
 * PostgreSQL looks for the name in ON CONFLICT ON CONSTRAINT before any hook runs, and a foreign
 * table can have no constraint with an index. So a key that a statement declares gets a CHECK
 * constraint that is always true and only carries the name:
 *
 *   CONSTRAINT orders_pkey CHECK ('primary key' IS NOT NULL) NO INHERIT
 *
 * PostgreSQL then renames, comments on and dumps it, and dropping it drops the key. It is also the
 * name of the key's index. A key without
 * such a constraint is dropped by the table's present name with "_pkey".
 */
#ifndef BIFANG_PG_DDL_TABLES_KEY_NAME_H
#define BIFANG_PG_DDL_TABLES_KEY_NAME_H

#include "postgres.h"

#include "nodes/parsenodes.h"

/* The strings in a key's placeholder CHECK constraint, which say how the key was declared. */
#define BIFANG_WORD_PRIMARY "primary key"
#define BIFANG_WORD_UNIQUE "unique"
#define BIFANG_KEY_CHECK(word) "CHECK ('" word "'::pg_catalog.text IS NOT NULL) NO INHERIT"

/*
 * Returns the names (char *) of the CHECK constraints that stand for the table's key. No lock is
 * taken.
 */
extern List *bifang_key_names(Oid relid);
/* Returns the OIDs of the schema's foreign tables whose key has this constraint name. */
extern List *bifang_key_tables(Oid schema, const char *name);
/* Builds the parse tree of the always-true CHECK constraint that carries a key's name. */
extern Constraint *bifang_key_name_constraint(const char *name, bool is_primary);
/* Did PRIMARY KEY declare the table's key? False for UNIQUE, and for a key without a name. */
extern bool bifang_key_is_primary(Oid relid);
extern void bifang_key_names_drop(Oid relid);

#endif
