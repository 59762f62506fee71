/*
 * pg/ddl/tables/claims.h: which names a role may give to a lake table.
 *
 * Engines and foreign tables find a lake table by its name. A role that takes a name which others
 * rely on would put its rows below their readers, and get what their engines write.
 */
#ifndef BIFANG_PG_DDL_TABLES_CLAIMS_H
#define BIFANG_PG_DDL_TABLES_CLAIMS_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

/*
 * Returns a sentence that says why the user may not take the name, or NULL. The namespace may be a
 * schema on which the user lacks a privilege, or another role's foreign table may wait for the
 * name. The owners of that schema and of the catalog's server pass. So does every name of an
 * outside catalog, which decides itself. `o` has a server's options.
 */
extern const char *bifang_name_obstacle(const BifangOptions *o, BifangName name);
/* Raises 42501 if there is such a reason. */
extern void bifang_check_name_claims(const BifangOptions *o, BifangName name);
/* True if a foreign table that waits for a lake table is not a second name. */
extern bool bifang_would_write(Oid relid);

#endif
