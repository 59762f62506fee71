/*
 * pg/table/commit/commit.h: the one path by which a table's metadata changes.
 *
 *   prepare --nothing--> return false
 *      |  ^
 *      v  '--- conflict, unknown
 *   the catalog's commit --committed--> done, return true
 *
 * Each attempt reads the table anew, so after an unknown outcome `prepare` finds its own earlier
 * update if that has arrived.
 */
#ifndef BIFANG_PG_TABLE_COMMIT_COMMIT_H
#define BIFANG_PG_TABLE_COMMIT_COMMIT_H

#include "postgres.h"

#include "pg/table/commit/catalogs.h"
#include "pg/table/table.h"

typedef struct BifangCommitter
{
	/* Makes the update from the table's newest state, or leaves it empty. */
	void (*prepare)(void *arg, BifangUpdate *update);
	/* Called once the catalog has accepted the update; may be NULL. */
	void (*done)(void *arg, const BifangUpdate *update);
	void *arg;
	const char *purpose; /* ends the message when all attempts fail: " to commit"; may be NULL */
	/*
	 * True if all attempts allocate in the caller's memory context. Otherwise each has a memory
	 * context of its own.
	 */
	bool keeps_memory;
	/* Gets the catalog's answer to each attempt that failed; may be NULL. */
	void (*failed)(void *arg, BfCatalogAnswer answer);
} BifangCommitter;

/*
 * Prepares and commits an update, and retries after a conflict or an unknown outcome. Returns false
 * if there was nothing to commit. Raises 40001 after ten failed attempts.
 */
extern bool bifang_commit_run(const BifangCommitter *c);

/* Opens the lake table of a foreign table for one attempt, in the current memory context. */
extern void bifang_commit_open(Oid relid, BifangTable *t);
/*
 * Fills in `update` so that this database's catalog will point `t` to a new metadata file. The file
 * is removed if the transaction aborts. A NULL path leaves the update empty.
 */
extern void
bifang_commit_propose(BifangUpdate *update, const BifangTable *t, const char *metadata_path);

#endif
