/*
 * pg/server/host_modes.h: the directories below which the host creates files with another mode than
 * the server's own. For file_mode.c and the host's callbacks; nothing here raises but the first.
 */
#ifndef BIFANG_PG_SERVER_HOST_MODES_H
#define BIFANG_PG_SERVER_HOST_MODES_H

#include "postgres.h"

#include <fcntl.h>

/* Other users may be able to write in these directories, so no link is followed. */
#define BIFANG_MODE_OPEN_FLAGS (O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)

/* Gives a directory its mode. Mode 0 forgets the directory. */
extern void bifang_host_mode_set(const char *dir, int mode);
/* Returns a path's mode, or 0. With `also_above`, a directory's parents have its mode too. */
extern int bifang_host_mode_of(const char *path, bool also_above);

/* These return false with errno. */
extern bool bifang_host_mode_apply(int fd, int mode);
extern bool bifang_host_mode_of_new_file(const char *path, int fd);
extern bool bifang_host_mode_of_new_directory(const char *path);

#endif
