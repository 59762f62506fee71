/*
 * pg/server/threads.c: see threads.h.
 */
#include "pg/server/threads.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <unistd.h>

#include "access/parallel.h"
#include "miscadmin.h"
#include "optimizer/cost.h"
#include "storage/ipc.h"
#include "utils/memutils.h"

#include "codec/codec.h"
#include "engine/pipeline/work.h"
#include "pg/server/embedded_internal.h"
#include "pg/server/host.h"
#include "pg/server/host_internal.h"
#include "pg/server/settings.h"
#include "pg/server/shared.h"

#define THREADS_MAX 64
#define STACK_BYTES ((size_t) 4 << 20)
/* What a reader has open at once: a segment and two indexes. */
#define READER_FILES 3
/* Of the backend's descriptors readers get one in so many. */
#define FILES_PART 8

typedef struct Thread
{
	void (*work)(void *arg);
	void *arg;
	pthread_t id;
	atomic_bool cancelled;
} Thread;

static int n_threads;
static int n_readers;
static bool exiting; /* shared memory must not be touched any more */

int
bifang_threads_for(double rows)
{
	if (!bifang_threads || max_parallel_workers_per_gather == 0 || rows < bifang_thread_rows_min)
		return 0;
	return Min(Min(max_parallel_workers_per_gather + 1, max_parallel_workers), THREADS_MAX);
}

static void *
thread_main(void *arg)
{
	Thread *t = arg;

	bifang_host_on_thread(&t->cancelled);
	bifang_host_enter_region();
	t->work(t->arg);
	bf_codec_end_thread();
	bifang_host_leave_region();
	return NULL;
}

bool
bifang_thread_create(pthread_t *id, void *(*start)(void *arg), void *arg)
{
	pthread_attr_t attributes;
	sigset_t all;
	sigset_t before;
	bool started;

	if (pthread_attr_init(&attributes) != 0)
		return false;
	pthread_attr_setstacksize(&attributes, STACK_BYTES);
	sigfillset(&all);
	pthread_sigmask(SIG_SETMASK, &all, &before);
	started = pthread_create(id, &attributes, start, arg) == 0;
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attributes);
	return started;
}

/* Threads that are still running when the process exits end with it. */
static void
give_back_all(int code, Datum arg)
{
	pg_atomic_sub_fetch_u32(bifang_shared(BIFANG_SHARED_THREADS), n_threads);
	exiting = true;
}

/* Counts one more thread, unless all sessions together have max_parallel_workers of them. */
static bool
take_place(void)
{
	static bool registered = false;
	pg_atomic_uint32 *running = bifang_shared(BIFANG_SHARED_THREADS);
	uint32 n;

	if (running == NULL || exiting)
		return false;
	if (!registered)
		on_shmem_exit(give_back_all, 0);
	registered = true;
	n = pg_atomic_read_u32(running);
	do
	{
		if (n >= (uint32) max_parallel_workers)
			return false;
	} while (!pg_atomic_compare_exchange_u32(running, &n, n + 1));
	bifang_host_count_threads(++n_threads);
	return true;
}

static void
give_back_place(void)
{
	Assert(n_threads > 0);
	bifang_host_count_threads(--n_threads);
	if (!exiting)
		pg_atomic_sub_fetch_u32(bifang_shared(BIFANG_SHARED_THREADS), 1);
}

/* ---- for the core ---- */

/* Where threads or workers are at it already, the cores are taken. */
static int
spare(int64_t rows)
{
	if (bifang_host_is_on_thread())
		return 0;
	return n_threads > 0 || IsParallelWorker() ? 0 : Max(bifang_threads_for((double) rows) - 1, 0);
}

/* An interrupt may end the process, and free what the threads are using. */
static void
run(const BfHost *h, int32_t n, BfWorkFn fn, void *arg)
{
	Assert(n_threads == 0);
	bifang_host_defer_interrupts(true);
	bf_work_run(h, n, fn, arg);
	bifang_host_defer_interrupts(false);
}

static void *
start(void (*work)(void *arg), void *arg)
{
	Thread *t;

	if (n_threads > max_parallel_workers_per_gather || !take_place())
		return NULL;
	t = MemoryContextAllocExtended(TopMemoryContext, sizeof *t, MCXT_ALLOC_NO_OOM);
	if (t != NULL)
	{
		*t = (Thread){.work = work, .arg = arg};
		if (bifang_thread_create(&t->id, thread_main, t))
			return t;
		pfree(t);
	}
	give_back_place();
	return NULL;
}

static void
join(void *thread)
{
	Thread *t = thread;

	atomic_store(&t->cancelled, true);
	pthread_join(t->id, NULL);
	give_back_place();
	pfree(t);
}

int
bifang_workers_max(void)
{
	const int allowed = Min(bifang_threads_for(bifang_thread_rows_min), THREADS_MAX / 2);
	cpu_set_t cpus;

	if (bifang_cores > 0)
		return Max(Min(allowed, bifang_cores), 1);
	if (allowed < 2 || sched_getaffinity(0, sizeof cpus, &cpus) != 0)
		return Max(allowed, 1);
	return Min(allowed, Max(CPU_COUNT(&cpus), 2));
}

void
bifang_threads_init(void)
{
	static const BfHelpers helpers = {spare, run};
	static const BfThreads threads = {start, join, &helpers};

	bifang_host_to_extend()->threads = &threads;
}

/* ---- files ---- */

static BfStatus
open_file(const BfHost *h, const char *path, BfOpenMode mode, int *file, BfError *err)
{
	const int flags = O_RDONLY | O_CLOEXEC | O_NONBLOCK;

	BF_NEVER(err, mode != BF_OPEN_READ);
	*file = open(path, flags);
	if (*file < 0 && errno == ENOENT && bifang_is_embedded(path))
	{
		BF_TRY(bifang_embedded_fill(path, BIFANG_MISS_PATH, err));
		*file = open(path, flags);
	}
	if (*file < 0)
		return bf_error_errno(err, errno, path, "open file");
	if (bifang_host_check_regular(*file, path, err) == BF_OK)
		return BF_OK;
	close(*file);
	return err->code;
}

static void
close_file(const BfHost *h, int file)
{
	close(file);
}

static BfStatus
file_size(const BfHost *h, int file, int64_t *size, BfError *err)
{
	*size = lseek(file, 0, SEEK_END);
	return *size < 0 ? bf_error_errno(err, errno, "", "stat file") : BF_OK;
}

static BfStatus
read_at(const BfHost *h, int file, int64_t pos, void *buf, size_t len, BfError *err)
{
	return bifang_host_read_with(pread, file, pos, buf, len, err);
}

static BfStatus
list(const BfHost *h, const char *dir, BfListEntry each, void *arg, BfError *err)
{
	BF_TRY(bifang_embedded_fill(dir, BIFANG_MISS_ENTRIES, err));
	return bifang_host_raw_list(h, dir, each, arg, err);
}

static void
release_files(void *arg)
{
	Assert(n_readers > 0);
	n_readers--;
	for (int i = 0; i < READER_FILES; i++)
		ReleaseExternalFD();
}

BfArena *
bifang_thread_arena(MemoryContext cxt, const char *name, size_t bytes_max)
{
	static BfHost host;
	MemoryContextCallback *release;

	if ((n_readers + 1) * READER_FILES > max_safe_fds / FILES_PART)
		return NULL;
	if (host.open == NULL)
	{
		(void) bifang_embedded_root();
		host = *bifang_host();
		host.open = open_file;
		host.close = close_file;
		host.file_size = file_size;
		host.data_end = bifang_host_raw_data_end;
		host.read_at = read_at;
		host.list = list;
	}
	release = MemoryContextAllocZero(cxt, sizeof *release);
	release->func = release_files;
	for (int i = 0; i < READER_FILES; i++)
		ReserveExternalFD();
	n_readers++;
	MemoryContextRegisterResetCallback(cxt, release);
	return bifang_arena_of_host(&host, cxt, name, bytes_max);
}
