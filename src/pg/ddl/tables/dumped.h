/*
 * pg/ddl/tables/dumped.h: restores a table that a dump has with its rows (pg/admin/dump/README.md).
 *
 * Its definition is a CREATE TABLE whose parameters are the foreign table's options, `server`, and
 * those below. That statement makes the foreign table and an empty lake table, so the rows need no
 * special treatment. Any role can type it: it needs the rights of CREATE TABLE ... USING bifang.
 *
 * For a managed table of an outside catalog, the statement only stands for the CREATE FOREIGN TABLE
 * of restore.h.
 */
#ifndef BIFANG_PG_DDL_TABLES_DUMPED_H
#define BIFANG_PG_DDL_TABLES_DUMPED_H

#include "postgres.h"

#include "nodes/parsenodes.h"

#include "pg/server/dump_script.h"

/* An array of texts, with three for each option: its column, or '' for the table; name; value. */
#define BIFANG_DUMPED_OPTIONS "bifang.options"
/* The lake table's definition (iceberg/commit/empty_copy.h). Without it, the columns give one. */
#define BIFANG_DUMPED_ICEBERG "bifang.iceberg"
/* The catalog and the server that owns it, if they do not follow from the table's server. */
#define BIFANG_DUMPED_CATALOG "bifang.catalog"
#define BIFANG_DUMPED_CATALOG_SERVER "bifang.catalog_server"

typedef struct BifangDumped BifangDumped;

/* Takes the parameters of a dump out of the statement, and returns them. */
extern BifangDumped *bifang_dumped_take(CreateStmt *stmt);
/* Sets the definition for the table that is about to be created; NULL afterwards. */
extern void bifang_dumped_expect(const BifangDumped *d);
/* Completes a new foreign table if it is the expected one. False: it has yet to be bound. */
extern bool bifang_dumped_create(Oid relid);

/* True from a table's creation by a dump until its first change that no dump makes. */
extern bool bifang_dumped_awaits_rows(Oid relid);
/* Pauses a new foreign table of a dump if it feeds such a table. */
extern void bifang_dumped_pause_feed(Oid relid);

#endif
