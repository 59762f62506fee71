/*
 * pg/admin/update/old_rows.h: gives the catalog rows of version 0.1 their tables, as a superuser.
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

/* Gives the ledgers and jobs that lack a table_id to their tables. Those of dropped tables get a
 * number of no table, under which bifang.register_table() finds them. Doing it twice changes
 * nothing. */
extern void bifang_old_rows_link(BifangOldRows when);
/* For a dump of 0.1: gives each catalog to the server of its name, else to the oldest server that
 * names it. */
extern void bifang_old_rows_give_owners(void);

#endif
