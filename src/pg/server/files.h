/*
 * pg/server/files.h: paths as users write them; removing files when a transaction aborts.
 */
#ifndef BIFANG_PG_SERVER_FILES_H
#define BIFANG_PG_SERVER_FILES_H

#include "postgres.h"

/* file:///x, file:/x and /x as /x without repeated or trailing slashes; anything else that is not
 * absolute raises, naming `what`. */
extern char *bifang_local_path(const char *path, const char *what);

/* As bifang_local_path, but a URI of a known store is allowed, too. It is returned with its scheme
 * in lower case and without trailing slashes. */
extern char *bifang_location(const char *path, const char *what);
/* The same; NULL where that raises: other programs' rows name files too. */
extern char *bifang_find_location(const char *path);

/* A file that only the current (sub)transaction's rows name: removed when that aborts, and with it
 * its directory and the next `parents` ones above if nothing else is in them. Best effort: after a
 * crash it stays, as a file that nothing names. So does a file in a store, because an abort must
 * not wait for the network. */
extern void bifang_remove_on_abort(const char *path, int parents);
/* For the transaction callbacks (table/ledger/ledger.c); raise nothing. */
extern void bifang_on_abort_end(bool abort);
extern void bifang_on_abort_end_sub(SubTransactionId subid, SubTransactionId parent, bool abort);

/* ---- permissions ---- */

/* The permissions of the files and directories that a backend creates.
 *
 * They are the server's own (0600, or 0640 with group access to the data directory), except below
 * the directories that have been given a mode here. That is how the server option file_mode reaches
 * the host, whose callbacks know only a path. */

/* From now on, files below `dir` are created with this mode, and so are directories below and above
 * it, with the right to search added. 0 takes that back. Nothing changes in the data directory. */
extern void bifang_file_mode_set(const char *dir, int mode);
/* Gives the mode that was set for `dir` to the files and directories below it that belong to the
 * server's user, and to the directories between it and `top`. Follows no link. */
extern void bifang_file_mode_spread(const char *dir, const char *top);

#endif
