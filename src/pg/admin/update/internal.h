/*
 * pg/admin/update/internal.h: private declarations for ALTER EXTENSION UPDATE and older dumps.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_INTERNAL_H
#define BIFANG_PG_ADMIN_UPDATE_INTERNAL_H

#include "postgres.h"

#include "pg/catalog/rows/release.h"
#include "pg/server/error.h"

/* The checks that an update is safe. See update_guard.c. */

/* Raises 55006 if a session of this database may still have the previous library, or if a prepared
 * transaction may have written to the extension's tables. Version 0.1 released its locks on them
 * early, so with `from_first_version` every prepared transaction of the database counts. */
extern void bifang_update_check(bool from_first_version);

/*
 * Fails the update because the metadata file of a table that may own ledgers of 0.1 is unreadable.
 */
extern void bifang_update_refuse_unreadable(const char *path) BIFANG_NORETURN;

/* Returns the release in which pg_dump began to dump this table or sequence (in dumpers.c). */
extern int bifang_release_of_dumped(const char *name);

#endif
