/*
 * pg/server/embedded_internal.h: what the files of the embedded warehouse share, and what the host
 * asks of them. All paths are absolute.
 */
#ifndef BIFANG_PG_SERVER_EMBEDDED_INTERNAL_H
#define BIFANG_PG_SERVER_EMBEDDED_INTERNAL_H

#include "postgres.h"

#include "io/publish.h"
#include "pg/server/embedded.h"

/* ---- the table (embedded_rows.c) ---- */

/* False outside of the embedded warehouse too. */
extern bool bifang_embedded_needs_rows(const char *path);
/* Returns the first stored path below `dir` that sorts after `after`, or NULL. `after` is NULL or
 * lies below `dir`. */
extern char *bifang_embedded_next_stored(const char *dir, const char *after);
/* Writes a file from its rows, unless it has none or the cache has it by then. */
extern void bifang_embedded_write_file(const char *path);
extern void bifang_embedded_delete_rows(const char *path);

/* ---- for the host: these raise nothing, and pass over a path that is not embedded ---- */

typedef enum BifangMiss
{
	BIFANG_MISS_PATH,	/* the path is not in the cache; it may be a file or a directory */
	BIFANG_MISS_ENTRIES /* the directory is about to be listed */
} BifangMiss;

/* Fills the cache. A thread waits until the backend has done that for it. An error of the server
 * becomes a pending cancel, as in bifang_serve_interrupts. */
extern BfStatus bifang_embedded_fill(const char *path, BifangMiss miss, BfError *err) BF_MUST_CHECK;
/* Fills the cache for a thread that waits. The backend calls it whenever it polls for a cancel. */
extern void bifang_embedded_serve_threads(void);
/* True while the backend writes a file from its rows. */
extern bool bifang_embedded_is_filling(void);
/* The host has given a file that name. */
extern BfStatus bifang_embedded_note_written(const char *path, BfError *err) BF_MUST_CHECK;
/* The host has removed the file, or all that is now missing below the directory. */
extern BfStatus bifang_embedded_note_removed(const char *path, BfError *err) BF_MUST_CHECK;

#endif
