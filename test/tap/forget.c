/*
 * Preloaded into a server by Lake.pm: it keeps what a power failure would leave of the files
 * under one directory, and writes down in which order files are synced, named and removed.
 *
 *   FORGET_ROOT     the directory that is watched; links resolved
 *   FORGET_SHADOW   where durable state is kept: <inode> is a file's bytes or a directory's names
 *                   as of its last sync (a name per line: "f" or "d", inode, name)
 *   FORGET_LOG      a line per call: "<pid> sync|syncdir|rename|unlink|rmdir <path>"; syncs of WAL
 *                   are "<pid> wal <path>"; a file that a process closes for the last time with
 *                   bytes that it wrote and did not sync is "<pid> untold <path>"
 *
 *   FORGET_FAIL     a file that holds the end of a path: syncs of files and directories whose
 * path ends so fail with EIO while it is there
 *
 *   FORGET_FAULT    a file that holds "<n> <errno>": of each new process the n-th call under the
 * root fails so, and is a line "<pid> fault <call> <path>". With errno 0 the process is killed
 * there. Calls that only read count for EIO alone
 *
 * The disk is not troubled: the shadow is all that a sync is good for. What is removed is kept
 * beside it, so that no inode comes twice.
 *
 * A call that fails leaves no trace.
 */
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int
lies_under(const char *path, const char *root)
{
	size_t n = root != NULL ? strlen(root) : 0;

	return n > 0 && strncmp(path, root, n) == 0 && (path[n] == '/' || path[n] == '\0');
}

static void
note(const char *what, const char *path)
{
	const char *log = getenv("FORGET_LOG");
	char line[PATH_MAX + 64];
	int n = snprintf(line, sizeof line, "%d %s %s\n", (int) getpid(), what, path);
	int fd = log != NULL ? open(log, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600) : -1;

	if (fd >= 0)
	{
		if (write(fd, line, (size_t) n) != n)
			abort();
		close(fd);
	}
}

/* Replaces the shadow of an inode by what `fill` writes. */
static void
keep(ino_t inode, void (*fill)(FILE *out, int fd, const char *path), int fd, const char *path)
{
	char to[PATH_MAX], tmp[PATH_MAX];
	FILE *out;

	snprintf(to, sizeof to, "%s/%lu", getenv("FORGET_SHADOW"), (unsigned long) inode);
	snprintf(tmp, sizeof tmp, "%s/tmp.%d", getenv("FORGET_SHADOW"), (int) getpid());
	out = fopen(tmp, "we");
	if (out == NULL)
		abort();
	fill(out, fd, path);
	if (fclose(out) != 0 || syscall(SYS_renameat2, AT_FDCWD, tmp, AT_FDCWD, to, 0) != 0)
		abort();
}

static void
fill_bytes(FILE *out, int fd, const char *path)
{
	static char buf[1 << 16];
	off_t pos = 0;
	ssize_t n;

	(void) path;
	while ((n = syscall(SYS_pread64, fd, buf, sizeof buf, pos)) > 0)
	{
		if (fwrite(buf, 1, (size_t) n, out) != (size_t) n)
			abort();
		pos += n;
	}
}

static void
fill_names(FILE *out, int fd, const char *path)
{
	DIR *d = fdopendir((int) syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_DIRECTORY));
	struct dirent *e;
	struct stat st;

	(void) fd;
	if (d == NULL)
		abort();
	while ((e = readdir(d)) != NULL)
		if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0 &&
			fstatat(dirfd(d), e->d_name, &st, AT_SYMLINK_NOFOLLOW) == 0)
			fprintf(out, "%c %lu %s\n", S_ISDIR(st.st_mode) ? 'd' : 'f', (unsigned long) st.st_ino,
					e->d_name);
	closedir(d);
}

static void
synced(int fd)
{
	int saved = errno;
	char link[64], path[PATH_MAX];
	ssize_t n;
	struct stat st;

	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	n = readlink(link, path, sizeof path - 1);
	if (n > 0 && fstat(fd, &st) == 0)
	{
		path[n] = '\0';
		if (lies_under(path, getenv("FORGET_ROOT")))
		{
			keep(st.st_ino, S_ISDIR(st.st_mode) ? fill_names : fill_bytes, fd, path);
			note(S_ISDIR(st.st_mode) ? "syncdir" : "sync", path);
		}
		else if (strstr(path, "/pg_wal/") != NULL)
			note("wal", path);
	}
	errno = saved;
}

static void
named(const char *what, const char *path)
{
	int saved = errno;

	if (lies_under(path, getenv("FORGET_ROOT")))
		note(what, path);
	errno = saved;
}

#define REAL(type, name, ...)         \
	static type (*real)(__VA_ARGS__); \
	if (real == NULL)                 \
	real = (type(*)(__VA_ARGS__)) dlsym(RTLD_NEXT, #name)

/* Does the path end in what the file says? */
static bool
must_fail(int fd)
{
	const char *name = getenv("FORGET_FAIL");
	char link[64], path[PATH_MAX], part[256];
	int file = name != NULL ? open(name, O_RDONLY | O_CLOEXEC) : -1;
	ssize_t n, m;

	if (file < 0)
		return false;
	m = read(file, part, sizeof part - 1);
	close(file);
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	n = readlink(link, path, sizeof path - 1);
	if (m <= 0 || n < m)
		return false;
	part[m] = path[n] = '\0';
	if (!lies_under(path, getenv("FORGET_ROOT")) || strcmp(path + n - m, part) != 0)
		return false;
	errno = EIO;
	return true;
}

/* ---- the n-th call ---- */

typedef enum Effect
{
	READS,
	WRITES,
	IS_DONE /* no call, but the moment after one */
} Effect;

/* True: the call fails, errno says how. */
static bool
fault(const char *call, const char *path, Effect effect)
{
	static pid_t pid;
	static int left, error;
	char what[64];

	if (!lies_under(path, getenv("FORGET_ROOT")))
		return false;
	if (pid != getpid())
	{
		FILE *in = getenv("FORGET_FAULT") != NULL ? fopen(getenv("FORGET_FAULT"), "re") : NULL;

		pid = getpid();
		if (in == NULL || fscanf(in, "%d %d", &left, &error) != 2)
			left = 0;
		if (in != NULL)
			fclose(in);
	}
	if (left == 0 || (effect == READS && error != EIO) || (effect == IS_DONE && error != 0) ||
		--left > 0)
		return false;
	snprintf(what, sizeof what, "fault %s", call);
	note(what, path);
	if (error == 0)
		raise(SIGKILL);
	errno = error;
	return true;
}

/* Of the descriptor, or of a name in it; empty where there is none. */
static const char *
path_of(int fd, const char *name)
{
	static char path[PATH_MAX + NAME_MAX + 2];
	char link[64];
	ssize_t n;

	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	n = readlink(link, path, PATH_MAX - 1);
	if (n <= 0)
		return "";
	snprintf(path + n, sizeof path - (size_t) n, "%s%s", name[0] != '\0' ? "/" : "", name);
	return path;
}

int
open(const char *path, int flags, ...)
{
	REAL(int, open, const char *, int, ...);
	va_list args;
	int mode;

	va_start(args, flags);
	mode = (flags & O_CREAT) != 0 ? va_arg(args, int) : 0;
	va_end(args);
	return fault("open", path, (flags & O_CREAT) != 0 ? WRITES : READS) ? -1
																		: real(path, flags, mode);
}

DIR *
opendir(const char *path)
{
	REAL(DIR *, opendir, const char *);

	return fault("opendir", path, READS) ? NULL : real(path);
}

int
stat(const char *path, struct stat *st)
{
	return fault("stat", path, READS) ? -1 : fstatat(AT_FDCWD, path, st, 0);
}

ssize_t
pread(int fd, void *buf, size_t n, off_t pos)
{
	/* Pages of tables are many, and none of ours. */
	return n != 8192 && fault("read", path_of(fd, ""), READS)
			   ? -1
			   : syscall(SYS_pread64, fd, buf, n, pos);
}

int
mkdir(const char *path, mode_t mode)
{
	return fault("mkdir", path, WRITES) ? -1 : mkdirat(AT_FDCWD, path, mode);
}

int
ftruncate(int fd, off_t size)
{
	return fault("truncate", path_of(fd, ""), WRITES) ? -1 : (int) syscall(SYS_ftruncate, fd, size);
}

ssize_t
copy_file_range(int from, off64_t *from_pos, int to, off64_t *to_pos, size_t n, unsigned int flags)
{
	return fault("copy", path_of(to, ""), WRITES)
			   ? -1
			   : syscall(SYS_copy_file_range, from, from_pos, to, to_pos, n, flags);
}

/* ---- files with bytes that this process has written and not synced ---- */

#define DIRTY_MAX 4096

static ino_t dirty[DIRTY_MAX];
static int n_dirty;

static bool
watched(int fd, char *path, struct stat *st)
{
	char link[64];
	ssize_t n;

	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	n = readlink(link, path, PATH_MAX - 1);
	if (n <= 0 || fstat(fd, st) != 0 || !S_ISREG(st->st_mode))
		return false;
	path[n] = '\0';
	return lies_under(path, getenv("FORGET_ROOT"));
}

static int
find_dirty(ino_t inode)
{
	int i = 0;

	while (i < n_dirty && dirty[i] != inode)
		i++;
	return i;
}

static void
written(int fd)
{
	char path[PATH_MAX];
	struct stat st;
	int saved = errno;

	if (watched(fd, path, &st) && find_dirty(st.st_ino) == n_dirty)
	{
		if (n_dirty == DIRTY_MAX)
			abort();
		dirty[n_dirty++] = st.st_ino;
	}
	errno = saved;
}

static void
clean(int fd)
{
	struct stat st;
	int i = fstat(fd, &st) == 0 ? find_dirty(st.st_ino) : n_dirty;

	if (i < n_dirty)
		dirty[i] = dirty[--n_dirty];
}

/* Is the file open by another descriptor of this process? */
static bool
open_elsewhere(int fd, const struct stat *st)
{
	struct stat other;

	for (int i = 0; i < 1024; i++)
		if (i != fd && fstat(i, &other) == 0 && other.st_ino == st->st_ino &&
			other.st_dev == st->st_dev)
			return true;
	return false;
}

/* One that fails has written a half. */
ssize_t
pwrite(int fd, const void *buf, size_t n, off_t pos)
{
	written(fd);
	if (!fault("write", path_of(fd, ""), WRITES))
		return syscall(SYS_pwrite64, fd, buf, n, pos);
	(void) syscall(SYS_pwrite64, fd, buf, n / 2, pos);
	return -1;
}

ssize_t
pwrite64(int fd, const void *buf, size_t n, off64_t pos)
{
	return pwrite(fd, buf, n, pos);
}

int
close(int fd)
{
	REAL(int, close, int);
	int saved = errno;
	char path[PATH_MAX];
	struct stat st;

	if (n_dirty > 0 && watched(fd, path, &st) && find_dirty(st.st_ino) < n_dirty &&
		!open_elsewhere(fd, &st))
	{
		clean(fd);
		note("untold", path);
	}
	errno = saved;
	return real(fd);
}

int
fsync(int fd)
{
	if (must_fail(fd) || fault("sync", path_of(fd, ""), WRITES))
		return -1;
	synced(fd);
	clean(fd);
	(void) fault("synced", path_of(fd, ""), IS_DONE);
	return 0;
}

int
fdatasync(int fd)
{
	return fsync(fd);
}

int
syncfs(int fd)
{
	(void) fd;
	return 0;
}

int
rename(const char *from, const char *to)
{
	return renameat2(AT_FDCWD, from, AT_FDCWD, to, 0);
}

int
renameat2(int from_dir, const char *from, int to_dir, const char *to, unsigned int flags)
{
	REAL(int, renameat2, int, const char *, int, const char *, unsigned int);
	int rc = fault("rename", to, WRITES) ? -1 : real(from_dir, from, to_dir, to, flags);

	if (rc == 0)
		named("rename", to);
	return rc;
}

static bool
is_empty(const char *path)
{
	DIR *d = fdopendir((int) syscall(SYS_openat, AT_FDCWD, path, O_RDONLY | O_DIRECTORY));
	int n = 0;

	while (d != NULL && readdir(d) != NULL)
		n++;
	if (d != NULL)
		closedir(d);
	return n == 2;
}

int
unlinkat(int dir, const char *name, int flags)
{
	bool of_dir = (flags & AT_REMOVEDIR) != 0;
	const char *call = of_dir ? "rmdir" : "unlink";
	const char *path = dir == AT_FDCWD ? name : path_of(dir, name);
	char to[PATH_MAX];
	struct stat st;

	if (fault(call, path, WRITES))
		return -1;
	if (!lies_under(path, getenv("FORGET_ROOT")) || lstat(path, &st) != 0 ||
		S_ISDIR(st.st_mode) != of_dir || (of_dir && !is_empty(path)))
		return (int) syscall(SYS_unlinkat, dir, name, flags);
	snprintf(to, sizeof to, "%s/gone.%lu", getenv("FORGET_SHADOW"), (unsigned long) st.st_ino);
	if (syscall(SYS_renameat2, dir, name, AT_FDCWD, to, 0) != 0)
		return -1;
	named(call, path);
	return 0;
}

int
unlink(const char *path)
{
	return unlinkat(AT_FDCWD, path, 0);
}

int
rmdir(const char *path)
{
	return unlinkat(AT_FDCWD, path, AT_REMOVEDIR);
}
