/*
 * pg/table/commit/driver/socket.c: see socket.h.
 *
 * Its functions are called from the core, so they raise nothing and poll for a cancel.
 */
#include "pg/table/commit/driver/socket.h"

#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include "storage/fd.h"
#include "utils/wait_event.h"

#include "net/http/address.h"
#include "pg/server/net.h"

#define LOOK_MS 50

typedef struct Socket
{
	int fd; /* -1 = none */
	int32 timeout_s;
	bool broken; /* an exchange was cut short, so the next bytes would be misread */
} Socket;

static BfStatus
await(Socket *s, short events, BfError *err)
{
	const BfHost *host = bifang_net_host()->host;
	int64 end_us = host->now_us(host) + (int64) s->timeout_s * 1000000;
	struct pollfd p = {.fd = s->fd, .events = events};

	if (s->broken)
		return bf_net_unreachable(err, "the connection to the metastore is lost");
	s->broken = true;
	while (host->now_us(host) < end_us)
	{
		int ready;

		BF_TRY(bf_check_cancel(host, err));
		pgstat_report_wait_start(PG_WAIT_EXTENSION);
		ready = poll(&p, 1, LOOK_MS);
		pgstat_report_wait_end();
		s->broken = ready <= 0;
		if (ready > 0)
			return BF_OK;
	}
	return bf_net_unreachable(err, "the metastore has not answered within %d seconds",
							  s->timeout_s);
}

static BfStatus
send_bytes(void *arg, BfView bytes, BfError *err)
{
	Socket *s = arg;

	for (size_t at = 0; at < bytes.len;)
	{
		ssize_t n;

		BF_TRY(await(s, POLLOUT, err));
		n = send(s->fd, bytes.ptr + at, bytes.len - at, MSG_NOSIGNAL);
		if (n < 0 && errno != EINTR && errno != EAGAIN)
			return bf_net_unreachable(err, "could not send to the metastore: %s", strerror(errno));
		at += (size_t) Max(n, 0);
	}
	return BF_OK;
}

static BfStatus
receive_bytes(void *arg, uint8_t *to, size_t room, size_t *got, BfError *err)
{
	Socket *s = arg;
	ssize_t n;

	do
	{
		BF_TRY(await(s, POLLIN, err));
		n = recv(s->fd, to, room, 0);
	} while (n < 0 && (errno == EINTR || errno == EAGAIN));
	if (n > 0)
	{
		*got = (size_t) n;
		return BF_OK;
	}
	(void) bf_net_unreachable(err, "the metastore has closed the connection");
	err->hint = "A metastore that demands Kerberos, TLS or framed transport does so at once. These "
				"are not supported.";
	return BF_ERR_IO;
}

static void
close_socket(void *arg)
{
	Socket *s = arg;

	if (s->fd >= 0)
	{
		close(s->fd);
		ReleaseExternalFD();
	}
	*s = (Socket){.fd = -1, .timeout_s = s->timeout_s};
}

static bool
is_refused(const struct addrinfo *to)
{
	const struct sockaddr_in *v4 = (const void *) to->ai_addr;
	const struct sockaddr_in6 *v6 = (const void *) to->ai_addr;

	return bf_http_address_is_refused(
		to->ai_family == AF_INET
			? (BfView){(const uint8_t *) &v4->sin_addr, sizeof v4->sin_addr}
			: (BfView){(const uint8_t *) &v6->sin6_addr, sizeof v6->sin6_addr});
}

static BfStatus
connect_to(Socket *s, const struct addrinfo *to, BfError *err)
{
	socklen_t size = sizeof(int);
	int failure = 0;

	close_socket(s);
	bf_error_clear(err);
	if (is_refused(to))
		BF_FAIL(err, BF_ERR_AUTH, "the metastore's address is link-local");
	if (!AcquireExternalFD())
		BF_FAIL(err, BF_ERR_LIMIT, "too many files are open for a connection to the metastore");
	s->fd = socket(to->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (s->fd < 0 || (connect(s->fd, to->ai_addr, to->ai_addrlen) != 0 && errno != EINPROGRESS))
		failure = errno;
	if (s->fd < 0)
		ReleaseExternalFD();
	if (failure == 0)
	{
		BF_TRY(await(s, POLLOUT, err));
		if (getsockopt(s->fd, SOL_SOCKET, SO_ERROR, &failure, &size) != 0)
			failure = errno;
	}
	return failure == 0 ? BF_OK
						: bf_net_unreachable(err, "could not connect to the metastore: %s",
											 strerror(failure));
}

BfStatus
bifang_socket_connect(BfArena *a, const char *host, const char *port, int32 timeout_s, BfWire *out,
					  BfError *err)
{
	const struct addrinfo wanted = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
	struct addrinfo *all;
	BfStatus status = BF_ERR_IO;
	Socket *s;
	int failure;

	BF_NEW(a, s, 1, err);
	*s = (Socket){.fd = -1, .timeout_s = timeout_s};
	if (!bf_arena_on_cleanup(a, close_socket, s))
		return bf_arena_fail(a, 0, err);
	failure = getaddrinfo(host, port, &wanted, &all);
	if (failure != 0)
		return bf_net_unreachable(err, "could not resolve \"%.200s\": %s", host,
								  gai_strerror(failure));
	for (const struct addrinfo *to = all; to != NULL && status != BF_OK && status != BF_ERR_CANCEL;
		 to = to->ai_next)
		status = connect_to(s, to, err);
	freeaddrinfo(all);
	*out = (BfWire){send_bytes, receive_bytes, s};
	return status;
}
