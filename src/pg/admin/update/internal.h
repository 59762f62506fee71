/*
 * pg/admin/update/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_INTERNAL_H
#define BIFANG_PG_ADMIN_UPDATE_INTERNAL_H

#include "postgres.h"

#include "pg/catalog/rows/release.h"
#include "pg/server/error.h"

/* releases.c */

/* The release that made the foreign table. */
extern BifangRelease bifang_release_of_table(Oid relid);
/* The transaction that brought the database to a release after the first, or created it there. */
extern TransactionId bifang_release_began_in(BifangRelease release);

/* Gives a table of that release or an earlier one the options for the rules that ended with that
 * release. Returns false if it needs none, or has them. */
extern bool bifang_release_keep_rules(Oid relid, BifangRelease last);
/* Takes those options away again. */
extern void bifang_release_drop_rules(Oid relid, BifangRelease last);

/* update_guard.c */

/* Raises 55006 if a session of this database may still have the previous library, or if a prepared
 * transaction may have written to the extension's tables. Version 0.1 released its locks on them
 * early, so with `from_first_version` every prepared transaction of the database counts. */
extern void bifang_update_check(bool from_first_version);

/* For the metadata file of a table that may own ledgers of version 0.1. */
extern void bifang_update_refuse_unreadable(const char *path) BIFANG_NORETURN;

/* releases.c: the release that added a table or sequence to those that pg_dump takes along. */
extern int bifang_release_of_dumped(const char *name);

#endif
