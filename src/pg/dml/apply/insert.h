/*
 * pg/dml/apply/insert.h: writes rows into a lake table by an INSERT ... SELECT.
 *
 * The plan gets vectors, direct loads and the bulk upsert, as a user's statement does. But the rows
 * were the table's before, so no rule, trigger or default applies, and the table needs no
 * privilege.
 */
#ifndef BIFANG_PG_DML_APPLY_INSERT_H
#define BIFANG_PG_DML_APPLY_INSERT_H

#include "postgres.h"

#include "utils/rel.h"
#include "utils/tuplestore.h"

/* Inserts the rows of ONLY a table with all of rel's columns, but for those that meet a condition
 * in SQL, and returns their number. */
extern int64 bifang_insert_rows_of(Relation rel, Oid source, const char *left_out);
/* Inserts rows with rel's descriptor, which replace those with their keys. Ends the store. */
extern void bifang_insert_stored_rows(Relation rel, Tuplestorestate *rows);

#endif
