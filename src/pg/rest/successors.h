/*
 * pg/rest/successors.h: foreign tables whose lake table an engine replaces.
 *
 * An engine replaces a table in several requests: it drops the table or renames it away, and then
 * creates or renames another table to that name. The other table is the successor. Views, imported
 * tables and privileges mean the name, so they pass to the successor. This is dbt's swap, with a
 * view on the foreign table A:
 *
 *   request                  foreign table A       other foreign tables
 *   create tmp               rev, old rows         tmp
 *   rename rev to backup     backup, old rows      tmp
 *   rename tmp to rev        rev, new rows         backup
 *   drop backup              rev, new rows
 *
 * A row of bifang.former_name connects the requests. It lapses when somebody renames or rebinds the
 * foreign table in SQL, or puts a view on it under its new name.
 */
#ifndef BIFANG_PG_REST_SUCCESSORS_H
#define BIFANG_PG_REST_SUCCESSORS_H

#include "pg/rest/internal.h"

/*
 * Records that the foreign tables of `t` are losing their lake table's name. `to` is the lake
 * table's new name, or the same name for a drop. t->table.ice is NULL if the metadata is damaged.
 */
extern void bifang_rest_leave_name(BifangRest *r, const BifangRestTable *t, BifangName to);

/* Refuses the request if the role may not take this name (pg/ddl/tables/claims.h). */
extern void bifang_rest_check_unclaimed(BifangRest *r, BifangName name);

/*
 * Completes the SQL side for a lake table that has just got its name: foreign tables that wait for
 * the name show it, and its managed table is renamed or created. `renamed` is the table as it was
 * before a rename, or NULL for a new table.
 */
extern void bifang_rest_take_name(BifangRest *r, BifangName name, const BifangRestTable *renamed);

#endif
