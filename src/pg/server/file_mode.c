/*
 * pg/server/file_mode.c: see files.h.
 */
#include "pg/server/files.h"

#include <dirent.h>
#include <sys/stat.h>
#include <unistd.h>

#include "miscadmin.h"

#include "pg/server/encoding.h"
#include "pg/server/host_internal.h"
#include "pg/server/remove.h"
#include "store/uri.h"

void
bifang_file_mode_set(const char *dir, int mode)
{
	if (!bf_is_uri(dir) && bifang_host_mode_of(dir, false) != mode)
		bifang_host_mode_set(dir, mode == 0 || bifang_will_be_in_data_directory(dir) ? 0 : mode);
}

static void
warn(const char *path)
{
	ereport(WARNING, (errcode_for_file_access(),
					  errmsg("could not change permissions of \"%s\": %m", bifang_shown(path))));
}

/* Closes `fd`. It raises nothing while descriptors are open: a cancel ends the walk. */
static void
spread_below(int fd, int mode, int depth_left, int *error)
{
	DIR *dir;
	const struct dirent *entry;

	if (!bifang_host_mode_apply(fd, mode))
		*error = errno;
	dir = depth_left > 0 ? fdopendir(fd) : NULL;
	if (dir == NULL)
	{
		close(fd);
		return;
	}
	while (!QueryCancelPending && !ProcDiePending && (entry = readdir(dir)) != NULL)
	{
		int below;

		if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0)
			continue;
		below = openat(dirfd(dir), entry->d_name, BIFANG_MODE_OPEN_FLAGS);
		if (below >= 0)
			spread_below(below, mode, depth_left - 1, error);
		else if (errno == EMFILE || errno == ENFILE)
			*error = errno;
	}
	closedir(dir);
}

/* The warehouse's own directory may hold other things, so it only gains the right to enter. */
static bool
let_others_enter(const char *dir, int mode)
{
	const mode_t search = (mode_t) (mode & (S_IRGRP | S_IROTH)) >> 2;
	struct stat st;

	if (stat(dir, &st) != 0)
		return false;
	return st.st_uid != geteuid() || (st.st_mode & search) == search ||
		   chmod(dir, (st.st_mode & ~S_IFMT) | search) == 0;
}

void
bifang_file_mode_spread(const char *dir, const char *top)
{
	const int depth_max = 8;
	const int mode = bifang_host_mode_of(dir, false);
	char *above = pstrdup(dir);
	int error = 0;
	int fd;

	if (mode == 0)
		return;
	fd = BasicOpenFile(dir, BIFANG_MODE_OPEN_FLAGS | O_DIRECTORY);
	if (fd < 0)
		error = errno;
	else
		spread_below(fd, mode, depth_max, &error);
	CHECK_FOR_INTERRUPTS();
	errno = error;
	if (error != 0)
		warn(dir);
	get_parent_directory(above);
	for (; strlen(above) > strlen(top) && path_is_prefix_of_path(top, above);
		 get_parent_directory(above))
		if (!bifang_host_mode_of_new_directory(above))
			warn(above);
	if (path_is_prefix_of_path(top, dir) && !let_others_enter(top, mode))
		warn(top);
}
