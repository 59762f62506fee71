/*
 * pg/server/host_dirs.c: names of files for the core: what is there, directories, renames.
 */
#include "pg/server/host_internal.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/file_perm.h"
#include "common/hashfn.h"
#include "miscadmin.h"

#include "base/durable_dirs.h"
#include "base/names.h"
#include "pg/server/syscalls.h"

static BfPathKind
mode_kind(mode_t mode)
{
	return S_ISREG(mode) ? BF_PATH_FILE : S_ISDIR(mode) ? BF_PATH_DIR : BF_PATH_OTHER;
}

BfStatus
bifang_host_stat(const BfHost *h, const char *path, BfPathInfo *info, BfError *err)
{
	struct stat st;

	(void) h;
	memset(info, 0, sizeof *info);
	if (stat(path, &st) != 0)
	{
		if (errno != ENOENT && errno != ENOTDIR)
			return bf_error_errno(err, errno, path, "stat");
		info->kind = BF_PATH_MISSING;
		return BF_OK;
	}
	info->kind = mode_kind(st.st_mode);
	info->size = st.st_size;
	info->ctime_us = (int64_t) st.st_ctim.tv_sec * 1000000 + st.st_ctim.tv_nsec / 1000;
	info->mtime_us = (int64_t) st.st_mtim.tv_sec * 1000000 + st.st_mtim.tv_nsec / 1000;
	info->inode = st.st_ino;
	return BF_OK;
}

static BfStatus
list_visit(const BfHost *h, const char *dir, const BfNames *l, BfListEntry each, void *arg,
		   BfError *err)
{
	char path[MAXPGPATH * 2];

	for (int32 i = 0; i < l->n; i++)
	{
		struct stat st;

		Assert(i == 0 || strcmp(l->all[i - 1], l->all[i]) < 0);
		BF_TRY(bf_check_cancel(h, err));
		if ((size_t) snprintf(path, sizeof path, "%s/%s", dir, l->all[i]) >= sizeof path)
			return bf_error(err, BF_ERR_LIMIT, "path in directory \"%s\" is too long", dir);
		if (stat(path, &st) != 0)
		{
			if (errno == ENOENT) /* removed since it was listed, or a dangling link */
				continue;
			return bf_error_errno(err, errno, path, "stat");
		}
		BF_TRY(each(arg, l->all[i], mode_kind(st.st_mode), err));
	}
	return BF_OK;
}

static BfStatus
read_names(BfArena *a, const char *dir, BfNames *names, BfError *err)
{
	BfStatus st = BF_OK;
	DIR *d = opendir(dir);
	struct dirent *de;

	if (d == NULL)
		return bf_error_errno(err, errno, dir, "open directory");
	while (st == BF_OK && (errno = 0, de = readdir(d)) != NULL)
	{
		st = bf_check_cancel(bf_arena_host(a), err);
		if (st == BF_OK && strcmp(de->d_name, ".") != 0 && strcmp(de->d_name, "..") != 0)
			st = bf_names_add(a, names, bf_arena_strdup(a, de->d_name), err);
	}
	if (st == BF_OK && errno != 0)
		st = bf_error_errno(err, errno, dir, "read directory");
	closedir(d);
	bf_names_sort(names);
	return st;
}

BfStatus
bifang_host_raw_list(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err)
{
	BfArena *a = bf_arena_new(h, "directory", SIZE_MAX / 4);
	BfNames names = {0};
	BfStatus st =
		a != NULL ? read_names(a, dir, &names, err) : bf_error(err, BF_ERR_NOMEM, "out of memory");

	if (st == BF_OK)
		st = list_visit(h, dir, &names, each, arg, err);
	bf_arena_free(a);
	return st;
}

/* The directory is closed before anything else is opened, so making room for it is enough. */
BfStatus
bifang_host_list(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err)
{
	if (!AcquireExternalFD())
		return bf_error(err, BF_ERR_LIMIT, "too many open files: max_files_per_process is %d",
						max_files_per_process);
	ReleaseExternalFD();
	return bifang_host_raw_list(h, dir, each, arg, err);
}

BfStatus
bifang_host_sync_dir(const BfHost *h, const char *dir, BfError *err)
{
	int fd;
	int rc;
	int e;

	(void) h;
	if (!enableFsync)
		return BF_OK;
	if (!AcquireExternalFD())
		return bf_error(err, BF_ERR_LIMIT, "too many open files: max_files_per_process is %d",
						max_files_per_process);
	fd = BasicOpenFile(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	e = errno;
	if (fd < 0)
	{
		ReleaseExternalFD();
		return bf_error_errno(err, e, dir, "open directory");
	}
	rc = fsync(fd);
	e = errno;
	close(fd);
	ReleaseExternalFD();
	if (rc != 0 && e != EINVAL && e != EBADF) /* some filesystems cannot sync directories */
		return bf_error_errno(err, e, dir, "fsync directory");
	return BF_OK;
}

static BfDurableDirs durable;

static BfDurableDir
durable_key(const char *path, const struct stat *st)
{
	return (BfDurableDir){st->st_dev, st->st_ino, string_hash(path, MAXPGPATH)};
}

static BfStatus make_dirs(const BfHost *h, char *path, BfError *err);

/* Its name lasts, and those of the directories above. `path` is modified while it works and is
 * whole again on return. */
static BfStatus
name_dir(const BfHost *h, char *path, BfError *err)
{
	char *slash = strrchr(path, '/');
	struct stat st;
	BfStatus status;

	Assert(slash != NULL);
	if (slash != path)
	{
		*slash = '\0';
		status = bifang_host_sync_dir(h, path, err);
		*slash = '/';
		BF_TRY(status);
	}
	if (stat(path, &st) == 0)
		bf_durable_dirs_add(&durable, durable_key(path, &st));
	return BF_OK;
}

static BfStatus
make_parents(const BfHost *h, char *path, BfError *err)
{
	char *slash = strrchr(path, '/');
	BfStatus status;

	if (slash == NULL || slash == path)
		return BF_OK;
	*slash = '\0';
	status = make_dirs(h, path, err);
	*slash = '/';
	return status;
}

/* An existing directory: unless another user made it, it may have been one of us just now. */
static BfStatus
rely_on_dir(const BfHost *h, char *path, const struct stat *st, BfError *err)
{
	if (!enableFsync || st->st_uid != geteuid() || strcmp(path, DataDir) == 0 ||
		bf_durable_dirs_have(&durable, durable_key(path, st)))
		return BF_OK;
	BF_TRY(make_parents(h, path, err));
	return name_dir(h, path, err);
}

/* `path` is modified while it works and is whole again on return. */
static BfStatus
make_dirs(const BfHost *h, char *path, BfError *err)
{
	struct stat st;

	if (stat(path, &st) == 0)
	{
		if (S_ISDIR(st.st_mode))
			return rely_on_dir(h, path, &st, err);
		bf_error(err, BF_ERR_IO, "exists and is not a directory");
		return bf_error_object(err, path);
	}
	BF_TRY(make_parents(h, path, err));
	if (mkdir(path, pg_dir_create_mode) != 0 && errno != EEXIST)
		return bf_error_errno(err, errno, path, "create directory");
	if (!bifang_host_mode_of_new_directory(path))
		return bf_error_errno(err, errno, path, "change permissions of directory");
	return name_dir(h, path, err);
}

BfStatus
bifang_host_mkdirs(const BfHost *h, const char *dir, BfError *err)
{
	char path[MAXPGPATH];

	if (strlcpy(path, dir, sizeof path) >= sizeof path)
		return bf_error(err, BF_ERR_LIMIT, "path is too long: \"%.100s...\"", dir);
	return make_dirs(h, path, err);
}

BfStatus
bifang_host_rename(const BfHost *h, const char *from, const char *to, BfError *err)
{
	(void) h;
	if (rename(from, to) != 0)
		return bf_error_errno(err, errno, from, "rename");
	return BF_OK;
}

BfStatus
bifang_host_rename_new(const BfHost *h, const char *from, const char *to, BfError *err)
{
	(void) h;
	if (bifang_rename_no_replace(from, to))
		return BF_OK;
	if (errno == EEXIST)
	{
		bf_error(err, BF_ERR_CONFLICT, "file exists already");
		return bf_error_object(err, to);
	}
	return bf_error_errno(err, errno, from, "rename");
}

BfStatus
bifang_host_unlink(const BfHost *h, const char *path, BfError *err)
{
	(void) h;
	if (unlink(path) != 0 && errno != ENOENT)
		return bf_error_errno(err, errno, path, "remove file");
	return BF_OK;
}

BfStatus
bifang_host_rmdir(const BfHost *h, const char *dir, BfError *err)
{
	(void) h;
	if (rmdir(dir) != 0 && errno != ENOENT)
		return bf_error_errno(err, errno, dir, "remove directory");
	return BF_OK;
}
