/*
 * pg/server/file_mode.c: see file_mode.h.
 *
 * The umask belongs to the whole server, so modes are set after creation. Other users may be able
 * to write in these directories; a mode is therefore set only through a descriptor that was opened
 * without following a link.
 */
#include "pg/server/file_mode.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "miscadmin.h"
#include "nodes/pg_list.h"
#include "storage/fd.h"
#include "utils/memutils.h"

#include "pg/server/encoding.h"
#include "pg/server/remove.h"

#define OPEN_FLAGS (O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC)

typedef struct Tree
{
	int mode;
	char dir[FLEXIBLE_ARRAY_MEMBER];
} Tree;

static List *trees = NIL; /* Tree *, in TopMemoryContext */

/* The directory itself may not exist yet. */
static bool
will_be_in_data_directory(const char *dir)
{
	char *existing = pstrdup(dir);

	while (access(existing, F_OK) != 0 && existing[0] == '/' && existing[1] != '\0')
		get_parent_directory(existing);
	return bifang_in_data_directory(existing);
}

void
bifang_file_mode_set(const char *dir, int mode)
{
	MemoryContext old;
	ListCell *lc;
	Tree *tree;

	foreach (lc, trees)
	{
		tree = lfirst(lc);
		if (strcmp(tree->dir, dir) != 0)
			continue;
		if (tree->mode == mode)
			return;
		trees = foreach_delete_current(trees, lc);
		pfree(tree);
	}
	if (mode == 0 || will_be_in_data_directory(dir))
		return;
	old = MemoryContextSwitchTo(TopMemoryContext);
	tree = palloc(offsetof(Tree, dir) + strlen(dir) + 1);
	tree->mode = mode;
	strlcpy(tree->dir, dir, strlen(dir) + 1);
	trees = lappend(trees, tree);
	MemoryContextSwitchTo(old);
}

/* 0: the server's own. The tree that was set last counts. */
static int
mode_of(const char *path, bool also_above)
{
	for (int i = list_length(trees); i-- > 0;)
	{
		const Tree *tree = list_nth(trees, i);

		if (path_is_prefix_of_path(tree->dir, path) ||
			(also_above && path_is_prefix_of_path(path, tree->dir)))
			return tree->mode;
	}
	return 0;
}

/* A directory keeps its setgid bit, by which new files get its group. A file with several names may
 * be a link to one of the server's other files. */
static bool
set_mode(int fd, int mode)
{
	const mode_t search = (mode_t) (mode & (S_IRUSR | S_IRGRP | S_IROTH)) >> 2;
	struct stat st;

	if (fstat(fd, &st) != 0)
		return false;
	if (st.st_uid != geteuid())
		return true;
	if (S_ISDIR(st.st_mode))
		return fchmod(fd, (mode_t) mode | search | (st.st_mode & S_ISGID)) == 0;
	return !S_ISREG(st.st_mode) || st.st_nlink > 1 || fchmod(fd, (mode_t) mode) == 0;
}

bool
bifang_file_mode_of_new_file(const char *path, int fd)
{
	int mode = mode_of(path, false);

	return mode == 0 || set_mode(fd, mode);
}

bool
bifang_file_mode_of_new_directory(const char *path)
{
	int mode = mode_of(path, true);
	int fd;
	int error;

	if (mode == 0)
		return true;
	fd = BasicOpenFile(path, OPEN_FLAGS | O_DIRECTORY);
	if (fd < 0)
		return false;
	error = set_mode(fd, mode) ? 0 : errno;
	close(fd);
	errno = error;
	return error == 0;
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

	if (!set_mode(fd, mode))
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
		below = openat(dirfd(dir), entry->d_name, OPEN_FLAGS);
		if (below >= 0)
			spread_below(below, mode, depth_left - 1, error);
		else if (errno == EMFILE || errno == ENFILE)
			*error = errno;
	}
	closedir(dir);
}

void
bifang_file_mode_spread(const char *dir, const char *top)
{
	const int depth_max = 8;
	const int mode = mode_of(dir, false);
	char *above = pstrdup(dir);
	int error = 0;
	int fd;

	if (mode == 0)
		return;
	fd = BasicOpenFile(dir, OPEN_FLAGS | O_DIRECTORY);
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
		if (!bifang_file_mode_of_new_directory(above))
			warn(above);
}
