/*
 * pg/ddl/tables/renew.h: new lake tables for restored foreign tables.
 *
 * A new lake table has the name and the field ids that the dump gave to the foreign table, so other
 * foreign tables and mirrors still fit it. Of several foreign tables that name one lake table, the
 * widest gives it its columns and rows. If others have the same columns, they are twins, and the
 * first whose rows arrive loads it. One that is known to have rows (BifangRestoring.has_rows) goes
 * before the widest. A REST catalog chooses the field ids itself.
 */
#ifndef BIFANG_PG_DDL_TABLES_RENEW_H
#define BIFANG_PG_DDL_TABLES_RENEW_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/restoring.h"

/*
 * Returns the table's restore state, or NULL if it is not being restored. Returns NULL also if the
 * table has got its lake table by other means, such as bifang.undrop_table().
 */
extern BifangRestoring *bifang_renew_state(Oid relid);
/* Does the outside catalog lack the table? Raises if the catalog gives no answer. */
extern bool bifang_renew_is_lost(const BifangOptions *o);
/* True if a table being restored still needs a new lake table and can get one. `r` may be NULL. */
extern bool bifang_renew_is_due(const BifangRestoring *r);
/*
 * Turns a restored table that shows an old snapshot or a branch into a read-only table that needs
 * its own lake table. Call it when the table's rows arrive. Returns the new restore state; `before`
 * may be NULL.
 */
extern const BifangRestoring *bifang_renew_detach_past(const BifangRestoring *before);
/*
 * Creates a new lake table for a restored foreign table, unless another restore job has. If the
 * table had no lake table before the restore (AWAITING), the user's other such tables of the same
 * server and dump get theirs too. Without `for_rows` the tables stay empty, and their restore ends.
 */
extern void bifang_renew(Oid relid, bool for_rows);
/*
 * Chooses this foreign table, among several with the same columns, to load their common lake table,
 * unless another restore job has chosen first. Returns its new restore state.
 */
extern const BifangRestoring *bifang_renew_choose_twin(Oid relid);
/* Pauses a restored feed, with a WARNING that the lake table keeps, unless its id is 0. */
extern void bifang_renew_pause_feed(Oid feed, int64 table_id);

#endif
