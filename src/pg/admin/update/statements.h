/*
 * pg/admin/update/statements.h: SQL that updates and restores run on the extension's tables.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_STATEMENTS_H
#define BIFANG_PG_ADMIN_UPDATE_STATEMENTS_H

#include "postgres.h"

#include "executor/spi.h"

/* Connects to SPI, with only pg_catalog in the search path. The result is for the end. */
extern int bifang_statements_begin(void);
extern void bifang_statements_end(int level);
/* At most three arguments, all texts. The result lives until the end. */
extern SPITupleTable *bifang_statement(const char *query, int n, const char *const *arguments);
/* A column of the result as text; NULL if it is null. */
extern const char *bifang_statement_text(const SPITupleTable *rows, uint64 row, int column);
/* The same of an oid, a transaction id or a small number; 0 if it is null. */
extern uint32 bifang_statement_number(const SPITupleTable *rows, uint64 row, int column);

#endif
