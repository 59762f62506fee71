/*
 * pg/admin/update/old_tables.h: keeps the behaviour of the foreign tables of earlier releases, as a
 * superuser.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_TABLES_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_TABLES_H

#include "postgres.h"

/* For the update to 0.3: DROP COLUMN and RENAME COLUMN stay local for tables of 0.1. */
extern void bifang_old_tables_of_first(void);
/* For the update to 0.4: tables of 0.2 and earlier get its rules, and their lake tables get their
 * SQL names back. A WARNING names each table that behaves differently all the same. */
extern void bifang_old_tables_of_second(void);

/* Tables of 0.3 and before keep their large writes in the log. */
extern void bifang_old_tables_of_third(void);

#endif
