/*
 * pg/server/backup.h: files of the data directory that WAL does not have, and base backups.
 *
 * A base backup copies the data directory file by file, and WAL then brings the catalog to the
 * backup's end. A file that came after its directory was copied would be named there, and missing.
 * So no row comes to name such a file until there was a moment without a backup since the file was
 * made: earlier backups have ended without the row, later ones find the file.
 *
 * Backups by pg_backup_start(), and those of standbys, can't be seen from here.
 */
#ifndef BIFANG_PG_SERVER_BACKUP_H
#define BIFANG_PG_SERVER_BACKUP_H

#include "postgres.h"

/* Is a base backup being taken that has what is at the path? */
extern bool bifang_backup_copies(const char *path);
/* Between making the file and naming it: waits until none is. A background worker raises instead,
 * since it has other things to do. */
extern void bifang_backup_wait(const char *path);

#endif
