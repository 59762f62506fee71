/*
 * pg/server/embedded.h: is a warehouse in the data directory in danger?
 *
 * Its files are not in WAL. A standby lacks them, and pg_rewind or a restore over the data
 * directory deletes those that its source does not have.
 */
#ifndef BIFANG_PG_SERVER_EMBEDDED_H
#define BIFANG_PG_SERVER_EMBEDDED_H

#include "postgres.h"

#define BIFANG_EMBEDDED_HINT                                                                   \
	"Set the foreign server's option \"warehouse\" to a shared directory or an object store, " \
	"and call bifang.move_to_warehouse() for each table."

/*
 * Returns a message saying that the files in `dir`, a warehouse or a table's directory, do not
 * reach the standby or the WAL archive. Returns NULL if `dir` is outside the data directory, or the
 * cluster has neither.
 */
extern const char *bifang_embedded_danger(const char *dir);
/* Warns if `dir` is in the data directory, and its files would miss a standby or a WAL archive. */
extern void bifang_warn_of_embedded(const char *dir);

#endif
