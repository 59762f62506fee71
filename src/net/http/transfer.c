/*
 * net/http/transfer.c: the queue of transfers and the thread that runs them; see transfer.h.
 *
 * Callers touch the queue under the host's lock. The multi handle and the list of running transfers
 * belong to the transfer thread, of which there is at most one at a time.
 */
#include "net/http/internal.h"

#define LIBRARY "libcurl.so.4"
#define VERSION_MIN 0x073d00
#define TRANSFER_BYTES_MAX ((size_t) 1 << 30)
/* These need no reservation: the host has that many descriptors to spare. */
#define CONNECTIONS_MIN 4
#define WAIT_MS 10
#define POLL_MS 1000
/* How long a new transfer can stay in the queue if libcurl's wait cannot be interrupted. */
#define SHORT_POLL_MS 2
/* Dependent requests follow each other closely, and find the thread still there. */
#define LINGER_MS 20

static BfiCurl curl;

static struct
{
	CURLM *multi;
	bool has_thread;
	BfHttpTransfer *first; /* the queue */
	BfHttpTransfer *last;
	BfHttpTransfer *running;
	int32_t n_running;
	atomic_int n_reserved;
	_Atomic uint64_t n_ended;
} pool;

/* Under the lock. */
static BfStatus
load(const BfNetHost *net, BfError *err)
{
	static const BfNetFunction functions[] = {
		{"curl_global_init", &curl.global_init},  {"curl_easy_init", &curl.init},
		{"curl_easy_setopt", &curl.setopt},		  {"curl_easy_getinfo", &curl.getinfo},
		{"curl_easy_strerror", &curl.strerror},	  {"curl_easy_cleanup", &curl.cleanup},
		{"curl_slist_append", &curl.list_append}, {"curl_slist_free_all", &curl.list_free},
		{"curl_multi_init", &curl.multi_init},	  {"curl_multi_setopt", &curl.multi_setopt},
		{"curl_multi_add_handle", &curl.add},	  {"curl_multi_remove_handle", &curl.remove},
		{"curl_multi_perform", &curl.perform},	  {"curl_multi_info_read", &curl.info_read},
		{"curl_multi_wait", &curl.wait},		  {"curl_version_info", &curl.version_info},
		{"curl_getdate", &curl.getdate},
	};
	static const BfNetFunction optional[] = {{"curl_multi_poll", &curl.poll},
											 {"curl_multi_wakeup", &curl.wakeup}};
	const curl_version_info_data *info;
	BfError missing;

	if (pool.multi != NULL)
		return BF_OK;
	BF_TRY(bf_net_load(net, LIBRARY, functions, sizeof functions / sizeof *functions, err));
	info = curl.version_info(CURLVERSION_FIRST);
	if (info->version_num < VERSION_MIN)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "%s is too old: it has version %s, and 7.61 is needed",
				LIBRARY, info->version);
	if (bf_net_load(net, LIBRARY, optional, sizeof optional / sizeof *optional, &missing) != BF_OK)
		curl.wakeup = NULL;
	if (curl.global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK)
		pool.multi = curl.multi_init();
	if (pool.multi == NULL)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "libcurl cannot be initialized");
	return BF_OK;
}

void
bf_http_reserve_connections(const BfNetHost *net, int32_t n)
{
	int32_t missing = n - CONNECTIONS_MIN - atomic_load(&pool.n_reserved);

	if (missing > 0)
		atomic_fetch_add(&pool.n_reserved, net->reserve_files(missing));
}

static void
leave(BfHttpTransfer *t)
{
	BF_ASSERT(atomic_load(&t->users) >= 1);
	if (atomic_fetch_sub(&t->users, 1) == 1)
		bf_arena_free(t->arena);
}

void
bf_http_wake_waiters(const BfNetHost *net)
{
	net->lock();
	atomic_fetch_add(&pool.n_ended, 1);
	net->unlock();
	net->wake();
}

/* It is neither in a list nor in the multi handle. */
static void
end(BfHttpTransfer *t, CURLcode code)
{
	const BfNetHost *net = t->net;

	bfi_http_easy_finish(t, code);
	bfi_http_easy_free(t);
	atomic_store(&t->done, true);
	leave(t);
	bf_http_wake_waiters(net);
}

/* Ends the running transfer that has this handle, and those that were dropped. */
static void
end_running(const CURL *handle, CURLcode code)
{
	for (BfHttpTransfer **at = &pool.running; *at != NULL;)
	{
		BfHttpTransfer *t = *at;

		if (t->handle != handle && !atomic_load(&t->dropped))
		{
			at = &t->next;
			continue;
		}
		*at = t->next;
		pool.n_running--;
		(void) curl.remove(pool.multi, t->handle);
		end(t, t->handle == handle ? code : CURLE_ABORTED_BY_CALLBACK);
	}
}

/* Under the lock. Tells whether it was queued. */
static bool
unqueue(BfHttpTransfer *t)
{
	BfHttpTransfer *before = NULL;
	BfHttpTransfer **at = &pool.first;

	for (; *at != NULL && *at != t; at = &before->next)
		before = *at;
	if (*at == NULL)
		return false;
	*at = t->next;
	if (pool.last == t)
		pool.last = before;
	return true;
}

static void
admit(const BfNetHost *net)
{
	int32_t n_max = CONNECTIONS_MIN + atomic_load(&pool.n_reserved);

	(void) curl.multi_setopt(pool.multi, CURLMOPT_MAXCONNECTS, (long) n_max);
	(void) curl.multi_setopt(pool.multi, CURLMOPT_MAX_TOTAL_CONNECTIONS, (long) n_max);
	while (pool.n_running < n_max)
	{
		BfHttpTransfer *t;

		net->lock();
		t = pool.first;
		if (t != NULL)
			(void) unqueue(t);
		net->unlock();
		if (t == NULL)
			return;
		atomic_store(&t->active_us, net->host->now_us(net->host));
		if (curl.add(pool.multi, t->handle) != CURLM_OK)
		{
			end(t, CURLE_OUT_OF_MEMORY);
			continue;
		}
		t->next = pool.running;
		pool.running = t;
		pool.n_running++;
	}
}

/* Tells whether any transfer has ended. */
static bool
advance(void)
{
	int32_t n_before = pool.n_running;
	const CURLMsg *message;
	int n;

	if (curl.perform(pool.multi, &n) != CURLM_OK)
		while (pool.running != NULL)
			end_running(pool.running->handle, CURLE_OUT_OF_MEMORY);
	while ((message = curl.info_read(pool.multi, &n)) != NULL)
		if (message->msg == CURLMSG_DONE)
			end_running(message->easy_handle, message->data.result);
	end_running(NULL, CURLE_OK);
	return pool.n_running < n_before;
}

/* Waits for a socket, or for wake_transfer_thread(). */
static void
wait_for_work(const BfNetHost *net)
{
	int n_ready = 0;

	if (curl.wakeup != NULL)
	{
		(void) curl.poll(pool.multi, NULL, 0, pool.n_running > 0 ? POLL_MS : LINGER_MS, NULL);
		return;
	}
	/* This returns at once while libcurl has no socket, so the host's wait has to follow. */
	(void) curl.wait(pool.multi, NULL, 0, SHORT_POLL_MS, &n_ready);
	if (n_ready > 0)
		return;
	net->lock();
	if (pool.n_running > 0 || pool.first == NULL)
		net->wait(pool.n_running > 0 ? 1 : LINGER_MS);
	net->unlock();
}

static void
wake_transfer_thread(const BfNetHost *net)
{
	if (curl.wakeup != NULL)
		(void) curl.wakeup(pool.multi);
	else
		net->wake();
}

static void
run_transfers(void *arg)
{
	const BfNetHost *net = arg;

	for (bool goes_on = true; goes_on;)
	{
		admit(net);
		if (advance())
			continue;
		wait_for_work(net);
		if (pool.n_running > 0)
			continue;
		net->lock();
		goes_on = pool.has_thread = pool.first != NULL;
		net->unlock();
	}
}

static BfStatus
enqueue(BfHttpTransfer *t, BfError *err)
{
	const BfNetHost *net = t->net;
	bool has_thread;

	net->lock();
	has_thread = pool.has_thread = pool.has_thread || net->start(run_transfers, (void *) net);
	if (has_thread)
	{
		*(pool.last != NULL ? &pool.last->next : &pool.first) = t;
		pool.last = t;
	}
	net->unlock();
	if (!has_thread)
		BF_FAIL(err, BF_ERR_NOMEM, "could not start a thread for HTTP requests");
	wake_transfer_thread(net);
	return BF_OK;
}

BfStatus
bf_http_transfer_start(const BfNetHost *net, const BfHttpRequest *request, BfHttpTransfer **out,
					   BfError *err)
{
	BfArena *own;
	BfHttpTransfer *t;
	BfStatus status;

	net->lock();
	status = load(net, err);
	net->unlock();
	BF_TRY(status);
	own = bf_arena_new(net->host, "transfer", TRANSFER_BYTES_MAX);
	t = own == NULL ? NULL : bf_arena_alloc(own, sizeof *t);
	if (t == NULL)
	{
		bf_arena_free(own);
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	}
	*t = (BfHttpTransfer){.net = net, .curl = &curl, .arena = own, .users = 2};
	if (bfi_http_easy_prepare(t, request, err) != BF_OK || enqueue(t, err) != BF_OK)
	{
		bfi_http_easy_free(t);
		bf_arena_free(own);
		return err->code;
	}
	*out = t;
	return BF_OK;
}

void
bf_http_transfer_prioritize(BfHttpTransfer *t)
{
	if (atomic_load(&t->active_us) != 0)
		return;
	t->net->lock();
	if (unqueue(t))
	{
		t->next = pool.first;
		pool.first = t;
		if (pool.last == NULL)
			pool.last = t;
	}
	t->net->unlock();
}

bool
bf_http_transfer_is_done(const BfHttpTransfer *t)
{
	return atomic_load(&t->done);
}

int64_t
bf_http_transfer_silence_us(const BfHttpTransfer *t)
{
	int64_t since = atomic_load(&t->active_us);

	return since == 0 ? 0 : t->net->host->now_us(t->net->host) - since;
}

void
bf_http_transfer_drop(BfHttpTransfer *t)
{
	bool was_queued;

	if (t == NULL)
		return;
	if (!atomic_load(&t->done))
	{
		t->net->lock();
		was_queued = unqueue(t);
		t->net->unlock();
		if (was_queued)
		{
			bfi_http_easy_free(t);
			bf_arena_free(t->arena);
			return;
		}
		atomic_store(&t->dropped, true);
		wake_transfer_thread(t->net);
	}
	leave(t);
}

void
bf_http_transfer_detach(BfHttpTransfer *t)
{
	leave(t);
}

uint64_t
bf_http_transfers_ended(void)
{
	return atomic_load(&pool.n_ended);
}

BfStatus
bf_http_wait(const BfNetHost *net, uint64_t seen, BfError *err)
{
	net->lock();
	if (atomic_load(&pool.n_ended) == seen)
		net->wait(WAIT_MS);
	net->unlock();
	return bf_check_cancel(net->host, err);
}
