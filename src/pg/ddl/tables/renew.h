/*
 * pg/ddl/tables/renew.h: new lake tables for restored foreign tables.
 *
 * A new lake table has the name and the field ids that the dump gave to the foreign table, so other
 * foreign tables and mirrors still fit it. Of several foreign tables that name one lake table, the
 * widest gives it its columns and rows. If others have the same columns, they are twins, and the
 * first whose rows arrive loads it. A REST catalog chooses the field ids itself.
 */
#ifndef BIFANG_PG_DDL_TABLES_RENEW_H
#define BIFANG_PG_DDL_TABLES_RENEW_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/restoring.h"

/* As bifang_restoring_find, but also NULL if the table has got its lake table by other means than
 * the restore, such as bifang.undrop_table(). */
extern BifangRestoring *bifang_renew_state(Oid relid);
/* Does the outside catalog lack the table? Raises if the catalog gives no answer. */
extern bool bifang_renew_is_lost(const BifangOptions *o);
/* Does the table still need a new lake table, and can it get one? `r` may be NULL. */
extern bool bifang_renew_is_due(const BifangRestoring *r);
/* Is called when a table's rows arrive. If the table shows an earlier state or a branch of its lake
 * table, it becomes a read-only table that is due for a lake table of its own. Returns the
 * state that follows `before`, which may be NULL. */
extern const BifangRestoring *bifang_renew_detach_past(const BifangRestoring *before);
/* Gives the table a new lake table, unless another job has. An awaiting table takes along the
 * current user's other awaiting tables of its server and its dump. Without `for_rows` the tables
 * stay empty, and their state ends. */
extern void bifang_renew(Oid relid, bool for_rows);
/* Lets a twin load its lake table, unless another job has chosen first. Returns its new state. */
extern const BifangRestoring *bifang_renew_choose_twin(Oid relid);

#endif
