/*
 * pg/server/storage/cache_file.c: see cache_file.h.
 */
#include "pg/server/storage/cache_file.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "miscadmin.h"

#define FILE_NAME "pgsql_tmp.bifang_store_cache"
/* The disk may be that of WAL. The cache leaves this much of it free, or a twentieth if less. */
#define FREE_BYTES_MIN ((uint64) 1 << 30)
#define FREE_PART 20
#define LOCK_ATTEMPTS 200
#define LOCK_PAUSE_US 500

typedef struct CacheFile
{
	BfCacheFile base; /* first: it stands for the whole */
	/* flock() does not keep the threads of one process apart. The mutex also guards the path. */
	pthread_mutex_t mutex;
	atomic_int descriptor;
	char path[MAXPGPATH];
} CacheFile;

static CacheFile *
whole(const BfCacheFile *base)
{
	return (CacheFile *) unconstify(BfCacheFile *, base);
}

/* Needs the mutex. The descriptor keeps its number, because other threads may be reading. */
static bool
reopen(CacheFile *f)
{
	int fd =
		open(f->path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, S_IRUSR | S_IWUSR);
	struct stat st;
	bool usable = fd >= 0 && fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_uid == geteuid();

	if (usable && atomic_load(&f->descriptor) < 0)
	{
		atomic_store(&f->descriptor, fd);
		return true;
	}
	usable = usable && dup3(fd, atomic_load(&f->descriptor), O_CLOEXEC) >= 0;
	if (fd >= 0)
		close(fd);
	return usable;
}

/* Under the mutex. */
static bool
open_current(CacheFile *f)
{
	struct stat st;

	return (fstat(atomic_load(&f->descriptor), &st) == 0 && st.st_nlink > 0) || reopen(f);
}

static bool
read_bytes(const BfCacheFile *base, int64_t pos, void *buf, size_t n)
{
	CacheFile *f = whole(base);

	if (atomic_load(&f->descriptor) < 0)
	{
		pthread_mutex_lock(&f->mutex);
		(void) open_current(f);
		pthread_mutex_unlock(&f->mutex);
	}
	return pread(atomic_load(&f->descriptor), buf, n, pos) == (ssize_t) n;
}

static bool
write_bytes(const BfCacheFile *base, int64_t pos, const void *buf, size_t n)
{
	CacheFile *f = whole(base);

	return pwrite(atomic_load(&f->descriptor), buf, n, pos) == (ssize_t) n;
}

static bool
clear(const BfCacheFile *base, int64_t size)
{
	CacheFile *f = whole(base);
	int fd = atomic_load(&f->descriptor);

	return ftruncate(fd, 0) == 0 && ftruncate(fd, size) == 0;
}

bool
bifang_disk_has_room(int fd)
{
	struct statvfs disk;

	return fstatvfs(fd, &disk) == 0 && ((uint64) disk.f_bavail * disk.f_frsize >= FREE_BYTES_MIN ||
										disk.f_bavail >= disk.f_blocks / FREE_PART);
}

/* Every write follows a lock, so refusing the lock also stops the file's growth. */
static bool
take_lock(const BfCacheFile *base)
{
	CacheFile *f = whole(base);

	pthread_mutex_lock(&f->mutex);
	if (open_current(f) && bifang_disk_has_room(atomic_load(&f->descriptor)))
		for (int i = 0; i < LOCK_ATTEMPTS; i++)
		{
			if (flock(atomic_load(&f->descriptor), LOCK_EX | LOCK_NB) == 0)
				return true;
			if (errno != EWOULDBLOCK)
				break;
			(void) usleep(LOCK_PAUSE_US);
		}
	pthread_mutex_unlock(&f->mutex);
	return false;
}

static void
release_lock(const BfCacheFile *base)
{
	CacheFile *f = whole(base);

	(void) flock(atomic_load(&f->descriptor), LOCK_UN);
	pthread_mutex_unlock(&f->mutex);
}

static const BfCacheFile *
use_path(CacheFile *f, const char *path)
{
	if (strcmp(path, f->path) == 0)
		return &f->base;
	pthread_mutex_lock(&f->mutex);
	strlcpy(f->path, path, sizeof f->path);
	if (atomic_load(&f->descriptor) >= 0)
		(void) reopen(f);
	pthread_mutex_unlock(&f->mutex);
	return &f->base;
}

const BfCacheFile *
bifang_cache_file(const char *directory)
{
	static CacheFile file = {
		{read_bytes, write_bytes, clear, take_lock, release_lock}, PTHREAD_MUTEX_INITIALIZER, -1};
	char path[MAXPGPATH];

	(void) snprintf(path, sizeof path, "%s/" FILE_NAME, directory[0] != '\0' ? directory : DataDir);
	return use_path(&file, path);
}

/* Readers verify what they read, so this needs no lock. */
void
bifang_cache_file_empty(const BfCacheFile *file, int elevel)
{
	const char *path = whole(file)->path;
	const int fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);

	if (fd >= 0)
		close(fd);
	else if (errno != ENOENT && errno != ENOTDIR)
		ereport(elevel,
				(errcode_for_file_access(), errmsg("could not empty file \"%s\": %m", path)));
}
