/*
 * pg/server/embedded_cache.c: fills the embedded warehouse's directory at a miss; see embedded.h.
 *
 * Only the backend can read rows. A thread that misses a file leaves a request, and the backend
 * serves it the next time that it polls for a cancel, as it does while it waits for threads.
 */
#include "pg/server/embedded_internal.h"

#include <pthread.h>
#include <unistd.h>

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"

#include "base/names.h"
#include "lake/write/file_names.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/host_internal.h"
#include "pg/server/lists.h"

#define THREAD_POLL_US 500

typedef enum RequestState
{
	REQUEST_NONE,
	REQUEST_OPEN,
	REQUEST_TAKEN, /* the backend has copied the request */
	REQUEST_SERVED
} RequestState;

/* A thread holds `turn` for the whole of its request. Only the backend sets TAKEN and SERVED. */
static struct
{
	pthread_mutex_t turn;
	pthread_mutex_t lock; /* of the changes of the other members */
	_Atomic RequestState state;
	BifangMiss miss;
	char path[MAXPGPATH];
} request = {.turn = PTHREAD_MUTEX_INITIALIZER, .lock = PTHREAD_MUTEX_INITIALIZER};

static bool is_filling = false;

/* ---- in the backend ---- */

bool
bifang_embedded_is_filling(void)
{
	return is_filling;
}

static void
fill_file(const char *path)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang embedded file");

	if (access(path, F_OK) != 0)
		bifang_embedded_write_file(path);
	bifang_scratch_end(scratch);
}

static void
make_directory(const char *dir)
{
	BIFANG_CALL(bifang_host_mkdirs, bifang_host(), dir);
}

/* Writes the directory's own files, and makes its subdirectories. */
static void
fill_entries(const char *dir)
{
	char *path = NULL;

	while ((path = bifang_embedded_next_stored(dir, path)) != NULL)
	{
		char *slash = strchr(path + strlen(dir) + 1, '/');

		if (slash == NULL)
		{
			fill_file(path);
			continue;
		}
		*slash = '\0';
		make_directory(path);
		/* No name of a file begins with the last character of ASCII, so this skips all below. */
		path = psprintf("%s/\x7f", path);
	}
}

static void
fill(const char *path, BifangMiss miss)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang embedded miss");

	if (miss == BIFANG_MISS_ENTRIES)
		fill_entries(path);
	else if (bifang_embedded_next_stored(path, NULL) != NULL)
		make_directory(path);
	else
		fill_file(path);
	bifang_scratch_end(scratch);
}

/* The callbacks that end a transaction only remove files, and may not read a table. */
static BfStatus
fill_in_backend(const char *path, BifangMiss miss, BfError *err)
{
	volatile BfStatus status = BF_OK;
	const int saved_errno = errno;

	if (is_filling || !IsTransactionState())
		return BF_OK;
	is_filling = true;
	BIFANG_GUARDED_BY(bifang_pend_error, status, fill(path, miss), err);
	is_filling = false;
	errno = saved_errno;
	return status;
}

void
bifang_embedded_fill_all(const char *dir)
{
	char *path = NULL;

	while (bifang_is_embedded(dir) && (path = bifang_embedded_next_stored(dir, path)) != NULL)
		if (access(path, F_OK) != 0)
			BIFANG_CALL(fill_in_backend, path, BIFANG_MISS_PATH);
}

char *
bifang_embedded_new_directory(void)
{
	for (;;)
	{
		const BfHost *host = bifang_host();
		uint32 random;
		BfPathInfo info;
		char *dir;

		BIFANG_CALL(host->random, host, &random, sizeof random);
		dir = psprintf("%s/%08x", bifang_embedded_root(), random);
		BIFANG_CALL(host->stat, host, dir, &info);
		if (info.kind == BF_PATH_MISSING)
			return dir;
	}
}

static void
evict(const char *path)
{
	if (unlink(path) != 0 && errno != ENOENT)
		ereport(ERROR,
				(errcode_for_file_access(), errmsg("could not remove file \"%s\": %m", path)));
}

/* The ownership marker stands for its whole directory, whose other files may have no rows now. */
void
bifang_embedded_displace(const char *path)
{
	char *dir = pstrdup(path);

	get_parent_directory(dir);
	if (strcmp(bf_path_name(path), BF_OWNER_FILE) != 0)
		evict(path);
	else
		bifang_foreach (const char, cached, bifang_files_below(dir))
			evict(cached);
}

void
bifang_embedded_discard(const char *dir)
{
	char *path = NULL;

	while (bifang_is_embedded(dir) && (path = bifang_embedded_next_stored(dir, path)) != NULL)
		evict(path);
}

/* A file that is being filled has no rows either. Its writer begins again. */
void
bifang_embedded_prune(void)
{
	bifang_foreach (char, path, bifang_files_below(bifang_embedded_root()))
	{
		if (bifang_embedded_is_stored(path) || !RecoveryInProgress())
			continue;
		evict(path);
		do
			get_parent_directory(path);
		while (bf_path_is_below(bifang_embedded_root(), path) && rmdir(path) == 0);
	}
}

/* ---- threads ---- */

static void
move_request(RequestState from, RequestState to)
{
	pthread_mutex_lock(&request.lock);
	if (request.state == from)
		request.state = to;
	pthread_mutex_unlock(&request.lock);
}

/* After a failure the request stays unanswered, and the pending cancel ends its thread. */
void
bifang_embedded_serve_threads(void)
{
	char path[MAXPGPATH];
	BifangMiss miss;
	bool is_open;

	if (likely(request.state != REQUEST_OPEN) || bifang_host_is_on_thread() || is_filling ||
		!IsTransactionState() || !INTERRUPTS_CAN_BE_PROCESSED())
		return;
	pthread_mutex_lock(&request.lock);
	is_open = request.state == REQUEST_OPEN;
	if (is_open)
		request.state = REQUEST_TAKEN;
	miss = request.miss;
	strlcpy(path, request.path, sizeof path);
	pthread_mutex_unlock(&request.lock);
	if (is_open)
		move_request(REQUEST_TAKEN, fill_in_backend(path, miss, &(BfError){0}) == BF_OK
										? REQUEST_SERVED
										: REQUEST_OPEN);
}

static BfStatus
pause_thread(BfError *err)
{
	(void) usleep(THREAD_POLL_US);
	return bf_check_cancel(bifang_host(), err);
}

static BfStatus
ask_backend(const char *path, BifangMiss miss, BfError *err)
{
	BfStatus status = BF_OK;

	while (pthread_mutex_trylock(&request.turn) != 0)
		BF_TRY(pause_thread(err));
	pthread_mutex_lock(&request.lock);
	strlcpy(request.path, path, sizeof request.path);
	request.miss = miss;
	request.state = REQUEST_OPEN;
	pthread_mutex_unlock(&request.lock);
	while (status == BF_OK && request.state != REQUEST_SERVED)
		status = pause_thread(err);
	pthread_mutex_lock(&request.lock);
	request.state = REQUEST_NONE;
	pthread_mutex_unlock(&request.lock);
	pthread_mutex_unlock(&request.turn);
	return status;
}

BfStatus
bifang_embedded_fill(const char *path, BifangMiss miss, BfError *err)
{
	if (!bifang_is_embedded(path))
		return BF_OK;
	return (bifang_host_is_on_thread() ? ask_backend : fill_in_backend)(path, miss, err);
}
