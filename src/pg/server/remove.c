/*
 * pg/server/remove.c: see remove.h.
 */
#include "pg/server/remove.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

#include "miscadmin.h"
#include "storage/fd.h"

#include "pg/server/embedded_internal.h"
#include "pg/server/host.h"
#include "pg/server/syscalls.h"
#include "store/store.h"

#define DEPTH_MAX 32

/* Identity ------------------------------------------------------------------------------------ */

static BifangFileId
id_of(const struct stat *st)
{
	return (BifangFileId){(uint64) st->st_dev, (uint64) st->st_ino};
}

/* Has a missing path been looked for in the embedded warehouse's rows? Else errno says why not. */
static bool
is_filled(const char *path)
{
	if (errno != ENOENT || !bifang_is_embedded(path))
		return false;
	errno = EIO;
	return bifang_embedded_fill(path, BIFANG_MISS_PATH, &(BfError){0}) == BF_OK;
}

bool
bifang_file_id(const char *path, BifangFileId *id)
{
	struct stat st;

	if (bf_is_uri(path))
		*id = (BifangFileId){bf_store_uri_hash(path, false), bf_store_uri_hash(path, true)};
	else if (stat(path, &st) == 0 || (is_filled(path) && stat(path, &st) == 0))
		*id = id_of(&st);
	else
		return false;
	return true;
}

bool
bifang_same_file(const char *a, const char *b)
{
	BifangFileId x, y;

	if (strcmp(a, b) == 0)
		return true;
	return bifang_file_id(a, &x) && bifang_file_id(b, &y) && x.device == y.device &&
		   x.inode == y.inode;
}

static bool
same_mount(const char *a, const char *b)
{
	BifangMount x, y;

	return bifang_file_mount(a, &x) && bifang_file_mount(b, &y) && x.device == y.device &&
		   x.id == y.id;
}

char *
bifang_real_path(const char *path)
{
	char real[PATH_MAX];

	return path[0] == '/' && realpath(path, real) != NULL ? pstrdup(real) : NULL;
}

bool
bifang_in_data_directory(const char *path)
{
	const char *real = bifang_real_path(path);
	const char *data = bifang_real_path(DataDir);
	size_t n = data != NULL ? strlen(data) : 0;

	if (bifang_is_embedded(path))
		return true;
	return real != NULL && data != NULL && strncmp(real, data, n) == 0 && real[n] == '/' &&
		   same_mount(real, data);
}

bool
bifang_will_be_in_data_directory(const char *dir)
{
	char *existing = pstrdup(dir);

	while (existing[0] == '/' && existing[1] != '\0' && access(existing, F_OK) != 0)
		get_parent_directory(existing);
	return bifang_in_data_directory(existing) ||
		   bifang_in_data_directory(psprintf("%s/PG_VERSION", existing));
}

/* Removing ------------------------------------------------------------------------------------ */

typedef struct Removal
{
	BifangRemoveKind kind;
	BifangIsNamed named;
	void *arg;
	BifangRemoved *out;
	BfError first; /* error */
} Removal;

static void
keep(Removal *r, const char *dir, const char *name)
{
	if (r->out->kept++ == 0)
		snprintf(r->out->first, sizeof r->out->first, "%.500s/%.400s", dir, name);
}

static void
fail(Removal *r, const char *dir, const char *name, const char *what)
{
	char path[MAXPGPATH];
	int e = errno;

	if (r->first.code != BF_OK)
		return;
	snprintf(path, sizeof path, "%.500s/%.400s", dir, name);
	(void) bf_error_errno(&r->first, e, path, what);
}

/* A power failure may otherwise bring back any of them, in any order. */
static bool
sync_removals(Removal *r, const char *dir)
{
	return bifang_host()->sync_dir(bifang_host(), dir, &r->first) == BF_OK;
}

static void remove_entry(Removal *r, int at, const char *dir, const char *name, int depth);

/* All that is in an open directory. A directory that shrinks while it is listed may hide entries
 * from one pass. What says whose a ledger is goes last: should we not get that far, the rest is
 * still known to be ours. */
static void
remove_entries(Removal *r, DIR *d, const char *path, int depth)
{
	int64 kept = r->out->kept;
	bool marked = false;
	bool again = true;

	for (int pass = 0; again && pass < 8; pass++)
	{
		struct dirent *e;

		again = false;
		r->out->kept = kept;
		rewinddir(d);
		while ((e = readdir(d)) != NULL)
		{
			if (r->first.code == BF_OK && bf_check_cancel(bifang_host(), &r->first) != BF_OK)
				return;
			if (strcmp(e->d_name, ".") == 0 || strcmp(e->d_name, "..") == 0)
				continue;
			if (r->kind == BIFANG_REMOVE_LEDGER && bf_is_owner_marker(e->d_name, strlen(e->d_name)))
			{
				marked = true;
				continue;
			}
			remove_entry(r, dirfd(d), path, e->d_name, depth);
			again = true;
		}
		again = again && r->first.code == BF_OK && r->out->kept == kept;
	}
	if (marked && r->first.code == BF_OK && r->out->kept == kept && sync_removals(r, path))
	{
		remove_entry(r, dirfd(d), path, BF_OLD_OWNER_FILE, depth);
		remove_entry(r, dirfd(d), path, BF_OWNER_FILE, depth);
	}
}

static void
remove_dir(Removal *r, int at, const char *dir, const char *name, int depth)
{
	int64 kept = r->out->kept;
	char path[MAXPGPATH];
	DIR *d = NULL;
	int fd;

	Assert(r->kind != BIFANG_REMOVE_FILE);
	if (depth > DEPTH_MAX || !AcquireExternalFD())
	{
		errno = depth > DEPTH_MAX ? ELOOP : EMFILE;
		fail(r, dir, name, "open directory");
		return;
	}
	fd = openat(at, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (fd >= 0)
		d = fdopendir(fd);
	if (d == NULL)
	{
		fail(r, dir, name, "open directory");
		if (fd >= 0)
			close(fd);
		ReleaseExternalFD();
		return;
	}
	snprintf(path, sizeof path, "%.500s/%.400s", dir, name);
	remove_entries(r, d, path, depth + 1);
	closedir(d);
	ReleaseExternalFD();
	if (r->out->kept == kept && unlinkat(at, name, AT_REMOVEDIR) != 0 && errno != ENOENT)
		fail(r, dir, name, "remove directory");
}

static void
remove_entry(Removal *r, int at, const char *dir, const char *name, int depth)
{
	bool root = depth == 0;
	struct stat st;

	if (fstatat(at, name, &st, AT_SYMLINK_NOFOLLOW) != 0)
	{
		if (errno != ENOENT)
			fail(r, dir, name, "stat");
		return;
	}
	if (r->named != NULL && r->named(r->arg, id_of(&st)))
		keep(r, dir, name);
	else if (S_ISDIR(st.st_mode) &&
			 (root ? r->kind != BIFANG_REMOVE_FILE : r->kind == BIFANG_REMOVE_TABLE))
		remove_dir(r, at, dir, name, depth);
	else if (!S_ISREG(st.st_mode) || (root && r->kind != BIFANG_REMOVE_FILE) ||
			 !(r->kind == BIFANG_REMOVE_LEDGER ? bf_is_ledger_file(name) : bf_is_table_file(name)))
		keep(r, dir, name);
	else if (unlinkat(at, name, 0) != 0 && errno != ENOENT)
		fail(r, dir, name, "remove file");
}

BfStatus
bifang_remove(const char *path, BifangRemoveKind kind, BifangIsNamed named, void *arg,
			  BifangRemoved *out, BfError *err)
{
	Removal r = {.kind = kind, .named = named, .arg = arg, .out = out};
	const char *slash = strrchr(path, '/');
	char dir[MAXPGPATH];
	int fd;

	Assert(path[0] == '/' && slash[1] != '\0');
	memset(out, 0, sizeof *out);
	strlcpy(dir, path, Min(sizeof dir, (size_t) (slash - path) + 1));
	if (!AcquireExternalFD())
		return bf_error(err, BF_ERR_LIMIT, "too many open files: max_files_per_process is %d",
						max_files_per_process);
	/* A warehouse may be behind a link, a part of a table not, also if it has just become one. */
	fd = open(dir[0] != '\0' ? dir : "/",
			  O_RDONLY | O_DIRECTORY | O_CLOEXEC | (kind == BIFANG_REMOVE_FILE ? O_NOFOLLOW : 0));
	if (fd < 0)
	{
		int e = errno;

		ReleaseExternalFD();
		if (e == ENOENT || e == ENOTDIR)
			return bifang_embedded_note_removed(path, err);
		return bf_error_errno(err, e, dir, "open directory");
	}
	remove_entry(&r, fd, dir, slash + 1, 0);
	close(fd);
	ReleaseExternalFD();
	if (r.first.code == BF_OK && (kind != BIFANG_REMOVE_FILE || out->kept == 0) &&
		bifang_embedded_note_removed(path, err) != BF_OK)
		return err->code;
	/* A single file that comes back is found again, a directory only by the queue. */
	if (r.first.code == BF_OK &&
		(kind == BIFANG_REMOVE_FILE || sync_removals(&r, dir[0] != '\0' ? dir : "/")))
		return BF_OK;
	*err = r.first;
	return err->code;
}
