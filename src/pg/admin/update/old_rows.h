/*
 * pg/admin/update/old_rows.h: links the catalog rows of version 0.1 to their tables. The caller is
 * a superuser.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_ROWS_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_ROWS_H

#include "postgres.h"

typedef enum BifangOldRows
{
	/* During an update: unreadable metadata of a table that may own old ledgers is an error. */
	BIFANG_OLD_ROWS_UPDATE,
	/*
	 * During a restore: a table with unreadable metadata is matched by its name, because an error
	 * would lose the dump's rows.
	 */
	BIFANG_OLD_ROWS_RESTORE
} BifangOldRows;

/*
 * Fills in the table_id of the ledgers and jobs that lack one. Ledgers of dropped tables get an
 * unused id, under which bifang.register_table() finds them. A second call changes nothing.
 */
extern void bifang_old_rows_link(BifangOldRows when);
/*
 * Assigns an owner to each catalog in a dump of 0.1: the server of the same name, or else the
 * oldest server that names the catalog.
 */
extern void bifang_old_rows_give_owners(void);

#endif
