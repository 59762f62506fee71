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

static bool
is_ready(BfConnection *c, bool to_send, int32 ms)
{
	struct pollfd p = {.fd = c->fd, .events = to_send ? POLLOUT : POLLIN};
	int n;

	pgstat_report_wait_start(PG_WAIT_EXTENSION);
	n = poll(&p, 1, ms);
	pgstat_report_wait_end();
	return n > 0;
}

static int64_t
transfer(BfConnection *c, const uint8_t *from, uint8_t *to, size_t n)
{
	const ssize_t done = from != NULL ? send(c->fd, from, n, MSG_NOSIGNAL) : recv(c->fd, to, n, 0);

	return done < 0 ? -errno : done;
}

static void
close_socket(void *arg)
{
	BfConnection *s = arg;

	if (s->fd >= 0)
	{
		close(s->fd);
		ReleaseExternalFD();
	}
	s->fd = -1;
	s->broken = false;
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
connect_to(BfConnection *s, const struct addrinfo *to, BfError *err)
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
		BF_TRY(bf_connection_await(s, true, err));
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
	BfConnection *s;
	int failure;

	BF_NEW(a, s, 1, err);
	*s = (BfConnection){bifang_net_host()->host, is_ready, transfer, timeout_s, .fd = -1};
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
	*out = bf_connection_wire(s);
	return status;
}
