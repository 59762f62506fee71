/*
 * pg/admin/update/releases.h: a foreign table keeps the meaning that it had in the release that
 * made it.
 *
 * Where a later release changed a rule, the table gets an option that asks for the old one. The
 * update finds a table's release here, and a restore finds a dump's release in dumps.c. Both then
 * call bifang_release_keep_rules(), whose table lists all such options.
 *
 * In a database, the release follows from oids. A release has a table that its predecessor
 * lacked, and a foreign table that is older than this table was made by an earlier release.
 * pg_upgrade keeps these oids. Release 0.5 has no such table, so its foreign tables count as 0.4's.
 *
 * Callers are superusers.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_RELEASES_H
#define BIFANG_PG_ADMIN_UPDATE_RELEASES_H

#include "postgres.h"

#include "pg/catalog/rows/release.h"

/* The release that made the foreign table. */
extern BifangRelease bifang_release_of_table(Oid relid);
/* The transaction that brought the database to a release after the first, or created it there. */
extern TransactionId bifang_release_began_in(BifangRelease release);

/* Gives a table of that release or an earlier one the options for the rules that ended with that
 * release. Returns false if it needs none, or has them. */
extern bool bifang_release_keep_rules(Oid relid, BifangRelease last);
/* Takes those options away again. */
extern void bifang_release_drop_rules(Oid relid, BifangRelease last);

#endif
