/*
 * pg/admin/update/old_objects.h: bringing the objects of earlier releases up to date, in an update
 * or a restore.
 *
 * Callers are superusers. Each source file describes what its release left behind.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_OBJECTS_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_OBJECTS_H

#include "postgres.h"

/* ---- old_rows.c ---- */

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

/* ---- old_ownership.c ---- */

/* Marks the directories that this database made and that its catalog names or has queued for
 * removal. A directory that has a marker, or cannot be reached, is left alone. Returns how many. */
extern int32 bifang_old_markers_replace(void);

/* ---- old_tables.c ---- */

/* For the update to 0.3: DROP COLUMN and RENAME COLUMN stay local for tables of 0.1. */
extern void bifang_old_tables_of_first(void);
/* For the update to 0.4: tables of 0.2 and earlier get its rules, and their lake tables get their
 * SQL names back. A WARNING names each table that behaves differently all the same. */
extern void bifang_old_tables_of_second(void);

/* Tables of 0.3 and before keep their large writes in the log. */
extern void bifang_old_tables_of_third(void);

/* ---- dumpers.c ---- */

/* Grants SELECT on the newer dumped tables to each role that may read all those of an earlier
 * release. A role from which one of those was withheld gets nothing. An update names both kinds of
 * roles. The caller is a superuser. */
extern void bifang_dumpers_extend(bool updating);

#endif
