/*
 * pg/server/storage/page_file.c: see page_file.h.
 *
 * The callbacks run on scan threads too, so they use nothing of the server's. The file is written
 * by system calls and only read through the mapping, so a full disk is an error and not a signal.
 */
#include "pg/server/storage/page_file.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/uio.h>
#include <unistd.h>

#include "common/file_perm.h"
#include "miscadmin.h"
#include "storage/fd.h"
#include "storage/ipc.h"

#include "pg/server/settings.h"
#include "pg/server/storage/cache_file.h"

#define FILE_NAME "pgsql_tmp.bifang_page_cache"
#define EXTENT_BYTES (INT64_C(2) << 20) /* a huge page */
#define DISK_PART 4
#define MEMORY_PART 2
#define LOCK_WAIT_NS 500000000
#define SECOND_NS 1000000000
#define PARTS_MAX 8
/* The lock stands before the index. */
#define LOCK_BYTES 128

StaticAssertDecl(sizeof(pthread_mutex_t) <= LOCK_BYTES, "the lock has its room");

static struct
{
	BfPageCache cache; /* it has an index if all is set up */
	int descriptor;
	void *shared;
	size_t shared_bytes;
	int64 default_bytes;
	uint32 scan; /* 0: the next access begins another one */
	bool leaves_at_exit;
} file;

/* ---- callbacks ---- */

/* A writer that has stalled once is not waited for again. */
static bool
take_lock(BfPageCache *c)
{
	static atomic_bool is_stalled;
	struct timespec until;
	bool is_taken;

	clock_gettime(CLOCK_REALTIME, &until);
	until.tv_nsec += atomic_load(&is_stalled) ? 0 : LOCK_WAIT_NS;
	until.tv_sec += until.tv_nsec / SECOND_NS;
	until.tv_nsec %= SECOND_NS;
	is_taken = pthread_mutex_timedlock(file.shared, &until) == 0;
	atomic_store(&is_stalled, !is_taken);
	return is_taken;
}

static void
release_lock(BfPageCache *c)
{
	pthread_mutex_unlock(file.shared);
}

static bool
write_parts(BfPageCache *c, int64_t at, const BfView *parts, int32_t n_parts)
{
	static uint8_t zeros[EXTENT_BYTES + BF_PAGE_SLACK];
	struct iovec vector[PARTS_MAX];
	ssize_t bytes = 0;

	Assert(n_parts <= PARTS_MAX);
	for (int32_t i = 0; i < n_parts; bytes += parts[i++].len)
		vector[i] = (struct iovec){
			parts[i].ptr != NULL ? unconstify(uint8_t *, parts[i].ptr) : zeros, parts[i].len};
	if (parts[n_parts - 1].len > 0 && !bifang_disk_has_room(file.descriptor))
		return false;
	return pwritev(file.descriptor, vector, n_parts, at) == bytes;
}

static bool
discard(BfPageCache *c, int64_t at, int64_t bytes)
{
	return fallocate(file.descriptor, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, bytes) == 0;
}

/* ---- the server's start and end ---- */

/* The machine's memory, or the container's. */
static int64
memory_bytes(void)
{
	const int64 of_machine = (int64) sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE);
	FILE *limit = fopen("/sys/fs/cgroup/memory.max", "re");
	char text[32] = "";
	int64 of_container;

	if (limit == NULL)
		return of_machine;
	of_container = fgets(text, sizeof text, limit) != NULL ? strtoll(text, NULL, 10) : 0;
	(void) fclose(limit);
	return of_container > 0 ? Min(of_container, of_machine) : of_machine;
}

static void
remove_file(int code, Datum arg)
{
	if (file.cache.mapping != MAP_FAILED)
		munmap(unconstify(uint8_t *, file.cache.mapping), BF_PAGE_CACHE_BYTES_MAX);
	if (file.shared != MAP_FAILED)
		munmap(file.shared, file.shared_bytes);
	/* The logger has inherited the file, and outlives a crash. */
	if (file.descriptor >= 0 && ftruncate(file.descriptor, 0) != 0)
		elog(DEBUG1, "could not truncate file \"%s\": %m", FILE_NAME);
	if (file.descriptor >= 0)
		close(file.descriptor);
	(void) unlink(FILE_NAME);
	file.cache.index = NULL;
}

static bool
init_lock(void)
{
	pthread_mutexattr_t how;

	return pthread_mutexattr_init(&how) == 0 &&
		   pthread_mutexattr_setpshared(&how, PTHREAD_PROCESS_SHARED) == 0 &&
		   pthread_mutex_init(file.shared, &how) == 0;
}

/* A file system that cannot discard could neither erase rows nor give way. */
static bool
open_and_map(void)
{
	file.cache.mapping = file.shared = MAP_FAILED;
	(void) unlink(FILE_NAME);
	file.descriptor = open(FILE_NAME, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, pg_file_create_mode);
	if (file.descriptor < 0 || !discard(&file.cache, 0, EXTENT_BYTES))
		return false;
	file.cache.mapping =
		mmap(NULL, BF_PAGE_CACHE_BYTES_MAX, PROT_READ, MAP_SHARED, file.descriptor, 0);
	if (file.cache.mapping == MAP_FAILED)
		return false;
	file.shared =
		mmap(NULL, file.shared_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	return file.shared != MAP_FAILED && init_lock();
}

void
bifang_page_file_create(void)
{
	uint64 seed;

	if (!IsPostmasterEnvironment)
		return;
	file.default_bytes = Min(memory_bytes() / MEMORY_PART, BF_PAGE_CACHE_BYTES_MAX);
	file.shared_bytes = LOCK_BYTES + bf_page_index_bytes(file.default_bytes);
	if (!open_and_map() || !pg_strong_random(&seed, sizeof seed))
	{
		ereport(LOG, (errcode_for_file_access(),
					  errmsg("continuing without the page cache: could not set up file \"%s\": %m",
							 FILE_NAME)));
		remove_file(0, 0);
		return;
	}
	file.cache.lock = take_lock;
	file.cache.unlock = release_lock;
	file.cache.write = write_parts;
	file.cache.discard = discard;
	file.cache.index = bf_page_index_init((char *) file.shared + LOCK_BYTES,
										  file.shared_bytes - LOCK_BYTES, EXTENT_BYTES, seed);
	on_shmem_exit(remove_file, 0);
}

/* ---- use ---- */

static int64
configured_bytes(void)
{
	return bifang_shared_page_cache_kb < 0 ? file.default_bytes
										   : (int64) bifang_shared_page_cache_kb * 1024;
}

/* Shrinks the cache to `limit` and to what the disk allows. Returns the lesser of both. */
static int64
trim(int64 limit)
{
	const int64 end = bf_page_cache_end(&file.cache);
	struct statvfs disk;
	struct stat st;
	int64 taken;

	if (fstat(file.descriptor, &st) != 0 || fstatvfs(file.descriptor, &disk) != 0)
		return 0;
	taken = (int64) st.st_blocks * 512;
	limit = Min(limit, ((int64) disk.f_bavail * (int64) disk.f_frsize + taken) / DISK_PART);
	/* Reading behind the end of a file that somebody has cut would be a signal. Whoever has deleted
	 * it wants its room. */
	if (st.st_size < end || st.st_nlink == 0 || !bifang_disk_has_room(file.descriptor))
		limit = 0;
	if ((taken > limit + EXTENT_BYTES || (limit == 0 && end > 0)) &&
		bf_page_cache_forget(&file.cache, limit))
		(void) bf_page_cache_discard(&file.cache);
	return limit;
}

void
bifang_page_file_trim(void)
{
	if (file.cache.index != NULL)
		(void) trim(configured_bytes());
}

static void
leave(int code, Datum arg)
{
	bf_page_cache_leave(&file.cache);
}

BfPageAccess
bifang_page_access(void)
{
	int64 limit;

	if (file.cache.index == NULL || bifang_shared_page_cache_kb == 0)
		return (BfPageAccess){0};
	limit = trim(BF_PAGE_CACHE_BYTES_MAX);
	if (limit == 0)
		return (BfPageAccess){0};
	if (!file.leaves_at_exit)
		on_shmem_exit(leave, 0);
	file.leaves_at_exit = true;
	if (file.scan == 0)
		file.scan = bf_page_cache_next_scan(&file.cache);
	return (BfPageAccess){&file.cache, Min(limit, configured_bytes()), file.scan};
}

void
bifang_page_access_renew(void)
{
	file.scan = 0;
}

bool
bifang_page_file_forget(void)
{
	return file.cache.index == NULL || bf_page_cache_forget(&file.cache, 0);
}

bool
bifang_page_file_discard(void)
{
	return file.cache.index == NULL || bf_page_cache_discard(&file.cache);
}
