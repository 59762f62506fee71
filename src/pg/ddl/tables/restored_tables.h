/*
 * pg/ddl/tables/restored_tables.h: lake tables whose foreign tables a restore has dropped
 * (restore.h).
 */
#ifndef BIFANG_PG_DDL_TABLES_RESTORED_TABLES_H
#define BIFANG_PG_DDL_TABLES_RESTORED_TABLES_H

#include "postgres.h"

#include "pg/catalog/tables/tables.h"

/* Called when a foreign table is dropped. True: a restore does it, and the lake table stays. */
extern bool bifang_kept_note(const BifangLakeTable *row, bool managed);
/* Did this session keep it? With `as_owner`, only if the foreign table was managed and the current
 * user dropped it. */
extern bool bifang_kept_has(const BifangLakeTable *row, bool as_owner);
/* Did any session keep it within a day? The jobs and sections of a restore have sessions of their
 * own. Only the first call says so. */
extern bool bifang_kept_take(const BifangLakeTable *row);

#endif
