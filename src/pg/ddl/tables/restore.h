/*
 * pg/ddl/tables/restore.h: what statements do to a table that is being restored.
 *
 * A dump's CREATE FOREIGN TABLE makes no lake table, because the dump's catalog may bring one. It
 * records the state of pg/catalog/restoring.h instead. A table without that state takes all rows
 * that it is given.
 *
 * A dump's rows go into a new lake table (renew.h). pg_dump takes the rows of a whole server or
 * none, and writes nothing for an excluded table, or with --inserts for an empty one. So the first
 * rows renew all awaiting tables of their server. But those of a managed table of an outside
 * catalog, which any dump has, renew only its like.
 *
 * With --clean, a dump drops each foreign table and creates it again, usually without rows. So its
 * DROP keeps the lake table, also of a managed table, and only that table's own rows replace it.
 *
 * Two kinds of foreign tables get no lake table of their own: one whose outside catalog still has
 * the table, and a second one of the same lake table. Their rows are left out with a WARNING, or
 * with an ERROR if the catalog's table has another number of rows. A table that its outside
 * catalog has lost needs bifang.restore_lost_tables.
 */
#ifndef BIFANG_PG_DDL_TABLES_RESTORE_H
#define BIFANG_PG_DDL_TABLES_RESTORE_H

#include "postgres.h"

#include "utils/rel.h"

#include "pg/catalog/option/formats.h"

/* Records that this session is about to load a dump's rows of bifang.iceberg_tables. */
extern void bifang_restore_expect_catalog(void);
/*
 * Prepares an INSERT or COPY into a lake table that may be under restore. Returns a sink that
 * discards the rows if they must not be loaded, or else NULL. `whole_table` is true for COPY.
 */
extern BifangSink *bifang_restore_sink(Relation rel, bool whole_table);
/*
 * True if the running TRUNCATE comes from a job of pg_restore, and must not reach the table because
 * an outside catalog has it. Raises if the rows that follow would be added to the table.
 */
extern bool bifang_restore_skips_truncate(Oid relid);
/*
 * Ends a table's restore state, before a change that no dump makes. In the session that has
 * restored a schema without data, the tables get empty lake tables first. While a dump's catalog is
 * being loaded the state lasts, and a table that awaits its rows is marked as DISTURBED.
 */
extern void bifang_restore_end(Oid relid);
/*
 * True if the running ALTER of columns is part of a dump's DROP or CREATE of the foreign table, and
 * so must not change a lake table.
 */
extern bool bifang_restore_defines(Oid relid);

#endif
