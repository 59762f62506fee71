/*
 * pg/admin/update/old_tables.h: keeps the behaviour of the foreign tables of earlier releases, as a
 * superuser.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_TABLES_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_TABLES_H

#include "postgres.h"

#include "pg/admin/update/internal.h"

/* Gives the tables of release `last` and earlier the options that keep its rules (releases.c). */
extern void bifang_old_tables_keep_rules(BifangRelease last);
/*
 * Makes tables of 0.2 and earlier keep the rules of 0.2, and gives their lake tables their aliases
 * (SQL names) back, in the update to 0.4. A WARNING names each table that behaves differently all
 * the same.
 */
extern void bifang_old_tables_keep_0_2(void);

#endif
