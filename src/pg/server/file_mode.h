/*
 * pg/server/file_mode.h: the permissions of the files and directories that a backend creates.
 *
 * They are the server's own (0600, or 0640 with group access to the data directory), except below
 * the directories that have been given a mode here. That is how the server option file_mode reaches
 * the host, whose callbacks know only a path.
 */
#ifndef BIFANG_PG_SERVER_FILE_MODE_H
#define BIFANG_PG_SERVER_FILE_MODE_H

#include "postgres.h"

/* From now on, files below `dir` are created with this mode, and so are directories below and above
 * it, with the right to search added. 0 takes that back. Nothing changes in the data directory. */
extern void bifang_file_mode_set(const char *dir, int mode);
/* Gives the mode that was set for `dir` to the files and directories below it that belong to the
 * server's user, and to the directories between it and `top`. Follows no link. */
extern void bifang_file_mode_spread(const char *dir, const char *top);

#endif
