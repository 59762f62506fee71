/*
 * pg/admin/update/update_guard.h: ALTER EXTENSION UPDATE is refused while it cannot be safe.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_UPDATE_GUARD_H
#define BIFANG_PG_ADMIN_UPDATE_UPDATE_GUARD_H

#include "postgres.h"

#include "pg/server/error.h"

/* Raises 55006 if a session of this database may still have the previous library, or if a prepared
 * transaction may have written to the extension's tables. Version 0.1 released its locks on them
 * early, so with `from_first_version` every prepared transaction of the database counts. */
extern void bifang_update_check(bool from_first_version);

/* For the metadata file of a table that may own ledgers of version 0.1. */
extern void bifang_update_refuse_unreadable(const char *path) BIFANG_NORETURN;

#endif
