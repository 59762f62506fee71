/*
 * pg/admin/update/old_rows.h: catalog rows that version 0.1 wrote.
 *
 * Version 0.1 knew a table by its uuid; later ones know it by table_id. Ledgers and jobs lack that
 * number in three cases:
 *
 *   table_id 0      a dump of 0.1 is being restored
 *   table_id NULL   a transaction of 0.1 was open while release 0.2 updated the catalog
 *   of no table     the table was dropped, or its metadata could not be read during that update
 *
 * Callers are superusers.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_ROWS_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_ROWS_H

#include "postgres.h"

typedef enum BifangOldRows
{
	/* Unreadable metadata of a table that may own such ledgers is an error. */
	BIFANG_OLD_ROWS_UPDATE,
	/* A failed statement would lose the dump's rows, so such a table is matched by its name. */
	BIFANG_OLD_ROWS_RESTORE
} BifangOldRows;

/* Gives such ledgers and jobs to their tables. Those of dropped tables get a number of no table,
 * under which bifang.register_table() finds them. Doing it twice changes nothing. */
extern void bifang_old_rows_link(BifangOldRows when);
/* For a dump of 0.1: gives each catalog to the server of its name, else to the oldest server that
 * names it. */
extern void bifang_old_rows_give_owners(void);

#endif
