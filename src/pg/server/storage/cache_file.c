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

/* flock() does not keep the threads of one process apart. The mutex also guards the path. */
static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static char path[MAXPGPATH];
static atomic_int descriptor = -1;

/* Needs the mutex. The descriptor keeps its number, because other threads may be reading. */
static bool
reopen(void)
{
	int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK, S_IRUSR | S_IWUSR);
	struct stat st;
	bool usable = fd >= 0 && fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_uid == geteuid();

	if (usable && atomic_load(&descriptor) < 0)
	{
		atomic_store(&descriptor, fd);
		return true;
	}
	usable = usable && dup3(fd, atomic_load(&descriptor), O_CLOEXEC) >= 0;
	if (fd >= 0)
		close(fd);
	return usable;
}

/* Under the mutex. */
static bool
open_current(void)
{
	struct stat st;

	return (fstat(atomic_load(&descriptor), &st) == 0 && st.st_nlink > 0) || reopen();
}

static bool
read_bytes(int64_t pos, void *buf, size_t n)
{
	if (atomic_load(&descriptor) < 0)
	{
		pthread_mutex_lock(&mutex);
		(void) open_current();
		pthread_mutex_unlock(&mutex);
	}
	return pread(atomic_load(&descriptor), buf, n, pos) == (ssize_t) n;
}

static bool
write_bytes(int64_t pos, const void *buf, size_t n)
{
	return pwrite(atomic_load(&descriptor), buf, n, pos) == (ssize_t) n;
}

static bool
clear(int64_t size)
{
	int fd = atomic_load(&descriptor);

	return ftruncate(fd, 0) == 0 && ftruncate(fd, size) == 0;
}

static bool
disk_has_room(int fd)
{
	struct statvfs disk;

	return fstatvfs(fd, &disk) == 0 && ((uint64) disk.f_bavail * disk.f_frsize >= FREE_BYTES_MIN ||
										disk.f_bavail >= disk.f_blocks / FREE_PART);
}

/* Every write follows a lock, so refusing the lock also stops the file's growth. */
static bool
take_lock(void)
{
	pthread_mutex_lock(&mutex);
	if (open_current() && disk_has_room(atomic_load(&descriptor)))
		for (int i = 0; i < LOCK_ATTEMPTS; i++)
		{
			if (flock(atomic_load(&descriptor), LOCK_EX | LOCK_NB) == 0)
				return true;
			if (errno != EWOULDBLOCK)
				break;
			(void) usleep(LOCK_PAUSE_US);
		}
	pthread_mutex_unlock(&mutex);
	return false;
}

static void
release_lock(void)
{
	(void) flock(atomic_load(&descriptor), LOCK_UN);
	pthread_mutex_unlock(&mutex);
}

const BfCacheFile *
bifang_cache_file(const char *directory)
{
	static const BfCacheFile file = {read_bytes, write_bytes, clear, take_lock, release_lock};
	char wanted[MAXPGPATH];

	(void) snprintf(wanted, sizeof wanted, "%s/" FILE_NAME,
					directory[0] != '\0' ? directory : DataDir);
	if (strcmp(wanted, path) == 0)
		return &file;
	pthread_mutex_lock(&mutex);
	memcpy(path, wanted, sizeof path);
	if (atomic_load(&descriptor) >= 0)
		(void) reopen();
	pthread_mutex_unlock(&mutex);
	return &file;
}

/* Readers verify what they read, so this needs no lock. */
void
bifang_cache_file_empty(const char *directory, int elevel)
{
	int fd;

	(void) bifang_cache_file(directory);
	fd = open(path, O_WRONLY | O_TRUNC | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (fd >= 0)
		close(fd);
	else if (errno != ENOENT && errno != ENOTDIR)
		ereport(elevel,
				(errcode_for_file_access(), errmsg("could not empty file \"%s\": %m", path)));
}
