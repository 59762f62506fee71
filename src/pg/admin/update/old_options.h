/*
 * pg/admin/update/old_options.h: replaces the options that this release lacks
 * (pg/catalog/option/removed.h), and the rules of earlier releases.
 *
 * A foreign table reads the same rows afterwards, or a WARNING names it. A restored table that
 * would read other files keeps the option compatibility, for which its queries fail.
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_OPTIONS_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_OPTIONS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/rows/release.h"

/*
 * Gives each foreign table the option compatibility with this value, unless the table or its server
 * has the option. An update script calls it where a rule changes, for the last script to act on.
 */
extern void bifang_old_options_mark(const char *release);
/* Converts all foreign tables and servers. Returns the tables that had the rules of 0.2. */
extern List *bifang_old_options_convert(void);

/* Converts a server or a foreign table that a dump has just created. */
extern void bifang_old_options_of_dumped_server(Oid serverid);
/* Returns true if the dump has said which rules the table follows. */
extern bool bifang_old_options_of_dumped_table(Oid relid);
/* Converts a table of a dump that seems to be of that release. Each change gets a WARNING. */
extern void bifang_old_options_assume(Oid relid, BifangRelease release);

#endif
