/*
 * pg/server/host_internal.h: the callbacks of the host, which host.c makes one of; each does what
 * base/host.h says of its member and raises nothing. And what their files share.
 */
#ifndef BIFANG_PG_SERVER_HOST_INTERNAL_H
#define BIFANG_PG_SERVER_HOST_INTERNAL_H

#include "postgres.h"

#include <fcntl.h>
#include <stdatomic.h>

#include "storage/fd.h"

#include "base/arena.h"

/* ---- for threads.c; all but the first call nothing of the server's ---- */

/* The caller is a thread, and is cancelled by that flag. */
extern void bifang_host_on_thread(const atomic_bool *cancelled);
extern BfStatus bifang_host_check_regular(int fd, const char *path, BfError *err);
extern int64_t bifang_host_raw_data_end(const BfHost *h, int fd, int64_t size);
extern BfStatus bifang_host_read_with(ssize_t (*read_some)(int, void *, size_t, off_t), int file,
									  int64_t pos, void *buf, size_t len, BfError *err);
extern BfStatus
bifang_host_raw_list(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err);

/* --- host_dirty.c -------------------------------------------------------------------------------
 */

/* -1, errno says why. Valid until another file is opened. */
extern int bifang_raw_descriptor(File file);
/* Before a file is written or cut. */
extern BfStatus bifang_dirty_hold(File file, BfError *err) BF_MUST_CHECK;
/* All that was written is durable, or false with errno; once false, always so. */
extern bool bifang_dirty_sync(File file);
/* Before a file is closed. */
extern void bifang_dirty_forget(File file);

/* --- the callbacks ------------------------------------------------------------------------------
 */

/* Tells the allocator how many threads the backend has now. */
extern void bifang_host_count_threads(int n);
extern void *bifang_host_alloc(const BfHost *h, size_t size);
extern void bifang_host_free(const BfHost *h, void *ptr, size_t size);
extern BfStatus
bifang_host_open(const BfHost *h, const char *path, BfOpenMode mode, int *file, BfError *err);
extern void bifang_host_close(const BfHost *h, int file);
extern BfStatus bifang_host_file_size(const BfHost *h, int file, int64_t *size, BfError *err);
extern int64_t bifang_host_data_end(const BfHost *h, int file, int64_t size);
extern BfStatus
bifang_host_read_at(const BfHost *h, int file, int64_t pos, void *buf, size_t len, BfError *err);
extern BfStatus bifang_host_write_at(const BfHost *h, int file, int64_t pos, const void *buf,
									 size_t len, BfError *err);
extern BfStatus bifang_host_truncate(const BfHost *h, int file, int64_t size, BfError *err);
extern BfStatus bifang_host_sync(const BfHost *h, int file, BfError *err);
extern BfStatus bifang_host_copy_range(const BfHost *h, int from, int64_t from_pos, int to,
									   int64_t to_pos, int64_t len, BfError *err);
extern BfStatus bifang_host_stat(const BfHost *h, const char *path, BfPathInfo *info, BfError *err);
extern BfStatus
bifang_host_list(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err);
extern BfStatus bifang_host_sync_dir(const BfHost *h, const char *dir, BfError *err);
extern BfStatus bifang_host_mkdirs(const BfHost *h, const char *dir, BfError *err);
extern BfStatus bifang_host_rename(const BfHost *h, const char *from, const char *to, BfError *err);
extern BfStatus
bifang_host_rename_new(const BfHost *h, const char *from, const char *to, BfError *err);
extern BfStatus bifang_host_unlink(const BfHost *h, const char *path, BfError *err);
extern BfStatus bifang_host_rmdir(const BfHost *h, const char *dir, BfError *err);

/* For threads.c. */
/* Between these calls the calling thread takes its blocks from a region; the backend never does. */
extern void bifang_host_enter_region(void);
extern void bifang_host_leave_region(void);
extern bool bifang_host_is_on_thread(void);
/* While deferred, `cancelled` serves no interrupt and reports only cancels and terminations. */
extern void bifang_host_defer_interrupts(bool deferred);
extern bool bifang_host_cancelled(const BfHost *h);
/* For threads.c and embedded_host.c, which set some of its members when the library is loaded. */
extern BfHost *bifang_host_to_extend(void);

/*
 * host_modes.c: the directories below which the host creates files with another mode than the
 * server's own. For file_mode.c and the host's callbacks; nothing here raises but the first.
 */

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
