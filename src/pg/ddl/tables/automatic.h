/*
 * pg/ddl/tables/automatic.h: the foreign tables that the REST catalog creates for engines.
 *
 * An automatic table is a managed table with the option "automatic". Its rows are the engine's, and
 * nobody has declared it in SQL, so it differs in two ways:
 *
 *   - Its name, columns and key follow the lake table, and it goes with the lake table.
 *   - Only DROP TABLE drops its lake table. DROP FOREIGN TABLE and cascades keep the rows.
 */
#ifndef BIFANG_PG_DDL_TABLES_AUTOMATIC_H
#define BIFANG_PG_DDL_TABLES_AUTOMATIC_H

#include "postgres.h"

#include "pg/catalog/tables/ownership.h"

extern bool bifang_is_automatic(Oid relid);
/* Returns the relation of exactly this name, or InvalidOid. */
extern Oid bifang_relation_named(BifangName name);

/*
 * Returns the OIDs of the views, functions and parent tables that use the table, as the text of an
 * array. Returns NULL if there are none.
 */
extern const char *bifang_dependents_of(Oid relid);
/* Returns a text that changes with the table's options, constraints, triggers, defaults and
 * privileges, but not with its name. */
extern const char *bifang_declarations_of(Oid relid);
/*
 * Locks an automatic table, and returns true if nothing depends on it and nobody has given it a
 * trigger, a constraint, a default, an option or column privileges. Returns false for any other
 * relation.
 */
extern bool bifang_automatic_is_unused(Oid relid);
/* Drops such a foreign table, and keeps its lake table. It checks no privilege. */
extern void bifang_automatic_discard(Oid relid);

/* Renames a foreign table by ALTER TABLE, as the current user. Its lake table keeps its name. */
extern void bifang_rename_relation(Oid relid, BifangName to);

#endif
