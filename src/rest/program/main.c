/*
 * rest/program/main.c: the start of bifang_rest, its event loop and its stop.
 */
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "rest/program/clock.h"
#include "rest/program/conninfo.h"
#include "rest/program/flush.h"
#include "rest/program/http.h"
#include "rest/program/listener.h"
#include "rest/program/log.h"
#include "rest/program/memory.h"
#include "rest/program/pool.h"
#include "rest/program/seal.h"

#define LASTING_BYTES_MAX ((size_t) 16 << 20)
#define EVENTS_MAX 64
#define LAST_TURNS 16
/* Deadlines are looked at so often. */
#define BUSY_TICK_MS 50
#define IDLE_TICK_MS 1000
/* Descriptors besides those of clients and of the pool. */
#define OTHER_FILES 64

typedef struct Loop
{
	int epoll_fd;
	int signal_fd;
	int32_t n_signals;
} Loop;

static BfStatus
reserve_files(const BfiOptions *options, BfError *err)
{
	const rlim_t needed = (rlim_t) options->max_clients + (rlim_t) options->pool_size + OTHER_FILES;
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= needed)
		return BF_OK;
	limit.rlim_cur = needed;
	if (setrlimit(RLIMIT_NOFILE, &limit) != 0)
		BF_FAIL(err, BF_ERR_LIMIT, "%llu open files are needed; raise ulimit -n or lower %s",
				(unsigned long long) needed, "--max-clients");
	return BF_OK;
}

static BfStatus
watch(const Loop *loop, int fd, void *data, BfError *err)
{
	struct epoll_event event = {.events = EPOLLIN, .data.ptr = data};

	if (epoll_ctl(loop->epoll_fd, EPOLL_CTL_ADD, fd, &event) != 0)
		BF_FAIL(err, BF_ERR_IO, "could not set up the event loop: %s", strerror(errno));
	return BF_OK;
}

static BfStatus
open_loop(Loop *loop, BfError *err)
{
	sigset_t signals;

	signal(SIGPIPE, SIG_IGN);
	sigemptyset(&signals);
	sigaddset(&signals, SIGTERM);
	sigaddset(&signals, SIGINT);
	sigprocmask(SIG_BLOCK, &signals, NULL);
	*loop = (Loop){.epoll_fd = epoll_create1(EPOLL_CLOEXEC),
				   .signal_fd = signalfd(-1, &signals, SFD_NONBLOCK | SFD_CLOEXEC)};
	return watch(loop, loop->signal_fd, loop, err);
}

static BfStatus
start(BfArena *a, const BfiOptions *options, Loop *loop, BfError *err)
{
	BfiListener listener;
	int clients_fd;

	BF_TRY(bfi_listener_check(options, err));
	BF_TRY(bfi_conninfo_start(a, options->conninfo, err));
	BF_TRY(reserve_files(options, err));
	BF_TRY(open_loop(loop, err));
	BF_TRY(bfi_seal_start(a, options->token_key_file, err));
	BF_TRY(bfi_db_pool_start(a, options, loop->epoll_fd, err));
	BF_TRY(bfi_listener_open(options, &listener, err));
	BF_TRY(bfi_clients_start(a, options, listener.fd, &clients_fd, err));
	BF_TRY(watch(loop, clients_fd, NULL, err));
	printf("listening on %s\n", listener.url);
	fflush(stdout);
	return BF_OK;
}

static void
turn(Loop *loop)
{
	const int tick_ms = bfi_clients_are_busy() ? BUSY_TICK_MS : IDLE_TICK_MS;
	struct epoll_event events[EVENTS_MAX];
	const int n =
		epoll_wait(loop->epoll_fd, events, EVENTS_MAX, bfi_clients_are_ready() ? 0 : tick_ms);
	struct signalfd_siginfo signal_info;

	for (int i = 0; i < n; i++)
	{
		if (events[i].data.ptr == loop)
			loop->n_signals += read(loop->signal_fd, &signal_info, sizeof signal_info) > 0;
		else if (events[i].data.ptr != NULL)
			bfi_db_pool_event(events[i].data.ptr);
	}
	bfi_clients_work();
	bfi_flush_work();
	bfi_db_pool_work();
}

/* A second signal ends the wait for running requests. */
static void
stop(Loop *loop, int32_t timeout_s)
{
	const int64_t deadline_ms = bfi_clock_after(timeout_s);

	bfi_log("stopping");
	bfi_clients_refuse_new();
	while (bfi_clients_are_busy() && loop->n_signals == 1 && bfi_clock_ms() < deadline_ms)
		turn(loop);
	bfi_db_pool_stop();
	/* The requests that have just failed get their answers, as far as the sockets take them. */
	for (int i = 0; i < LAST_TURNS && bfi_clients_are_ready(); i++)
		turn(loop);
	bfi_clients_stop();
	bfi_log("stopped");
}

static BfStatus
serve(const BfiOptions *options, BfError *err)
{
	BfArena *a = bf_arena_new(bfi_memory(BFI_MEMORY_OTHER), "program", LASTING_BYTES_MAX);
	BfStatus status;
	Loop loop;

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	bfi_memory_start();
	status = start(a, options, &loop, err);
	if (status == BF_OK)
	{
		while (loop.n_signals == 0)
			turn(&loop);
		stop(&loop, options->stop_timeout_s);
	}
	bf_arena_free(a);
	return status;
}

int
main(int argc, char **argv)
{
	BfiOptions options;
	BfError err = {0};
	BfStatus status = bfi_options_read(argc, argv, &options, &err);

	if (status == BF_OK && options.wants_help)
		bfi_options_print_help();
	else if (status == BF_OK && options.wants_version)
		printf("bifang_rest %s\n", BFI_REST_VERSION);
	else if (status == BF_OK)
		status = serve(&options, &err);
	if (status != BF_OK)
		fprintf(stderr, "bifang_rest: %s\n", err.text);
	return status != BF_OK;
}
