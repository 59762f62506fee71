/*
 * pg/server/embedded.h: the embedded warehouse, whose files are rows of bifang.stored_file.
 *
 * Each database has a directory for them inside its own, and the rest of the extension uses it like
 * any local warehouse. The directory is only a cache, which the host's callbacks keep:
 *
 *   open, stat, list      a file that the directory lacks is written from its rows
 *   rename                the new file is noted, and gets its rows before the transaction commits
 *   unlink                the file's rows are deleted
 *
 * So WAL has every file that a committed row names, and a database that is copied, restored or
 * upgraded needs nothing else. The directory's name begins with pgsql_tmp, which makes base backups
 * and pg_rewind leave it out. DROP DATABASE removes it.
 *
 * Invariants:
 *
 * 1. The directory has no part of a file: a file is published by a rename, also when it is filled.
 * 2. Only a transaction that has not committed leaves a file that differs from its rows. Nothing
 *    names such a file on that server, but another primary may give its name to other bytes. So a
 *    server that starts as a standby or from a backup discards the directories, and a dump's rows
 *    displace the cached files.
 * 3. No transaction waits for another one's rows. Two that store a file at once leave two copies,
 *    which a reader tells apart by `stored_at`.
 */
#ifndef BIFANG_PG_SERVER_EMBEDDED_H
#define BIFANG_PG_SERVER_EMBEDDED_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* The directory's name. A stored path begins with it, and so is valid in any database. */
#define BIFANG_EMBEDDED_DIR "pgsql_tmp.bifang"
/* Where in the data directory releases up to 0.6 kept the embedded tables of all databases. */
#define BIFANG_FORMER_EMBEDDED_DIR "bifang/lake"

/* ---- paths (embedded.c) ---- */

/* Returns this database's directory. */
extern const char *bifang_embedded_root(void);
/* True if the path is this database's directory or lies in it. Any thread may ask. */
extern bool bifang_is_embedded(const char *path);
/* Returns the end of a path in any database's directory, from BIFANG_EMBEDDED_DIR on, or NULL. */
extern const char *bifang_embedded_stored_path(const char *path);
/* Returns the path in this database that a stored path stands for, or NULL for any other text. */
extern char *bifang_embedded_full_path(const char *stored);
extern char *bifang_embedded_former_root(void);
/* Returns the paths (char *) of the regular files below any local directory. It fills no cache. */
extern List *bifang_files_below(const char *dir);
/* Returns the OIDs of the databases that have a directory. */
extern List *bifang_embedded_databases(void);
/* Discards the directories of all databases if the server starts as a standby or from a backup. */
extern void bifang_embedded_discard_stale(void);

/* ---- the host (embedded_host.c) ---- */

/* Once, when the library is loaded. */
extern void bifang_embedded_init(void);

/* ---- the table (embedded_rows.c) ---- */

/* False until the extension is updated to a version that has bifang.stored_file. */
extern bool bifang_embedded_is_available(void);
extern bool bifang_embedded_is_stored(const char *path);
/* Stores the file `from`, which may lie anywhere, as `path`. Returns false if there is no such
 * file. */
extern bool bifang_embedded_store_as(const char *from, const char *path);

/* ---- the cache (embedded_cache.c) ---- */

/* Fills the cache with all files below a directory, for a reader that is not this database. Does
 * nothing for a directory that is not embedded. */
extern void bifang_embedded_fill_all(const char *dir);
/* Returns an unused directory for a table. */
extern char *bifang_embedded_new_directory(void);
/* A restore has brought rows for this path, so a cached file of that name is outdated. */
extern void bifang_embedded_displace(const char *path);
/* Removes the cached files below a directory that have rows, so that they are written again. */
extern void bifang_embedded_discard(const char *dir);
/* Removes the cached files that have no rows. Only for a standby, where no transaction writes. */
extern void bifang_embedded_prune(void);

/* ---- the transaction's changes (embedded_changes.c) ---- */

/* Notes the files below an embedded directory that have no rows, such as an engine's. */
extern void bifang_embedded_take_in(const char *dir);
/* Stores the noted files. */
extern void bifang_embedded_store_changes(void);
/* For the transaction's callbacks. */
extern void bifang_embedded_end(void);
extern void bifang_embedded_abort_sub(SubTransactionId subid);

#endif
