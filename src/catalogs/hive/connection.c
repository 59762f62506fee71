/*
 * catalogs/hive/connection.c: see connection.h.
 */
#include "catalogs/hive/connection.h"

#include <errno.h>

#include "net/outside.h"

#define LOOK_MS 50

BfStatus
bf_connection_await(BfConnection *c, bool to_send, BfError *err)
{
	const int64_t end_us = c->host->now_us(c->host) + (int64_t) c->timeout_s * 1000000;

	if (c->broken)
		return bf_net_unreachable(err, "the connection to the metastore is lost");
	c->broken = true;
	while (c->host->now_us(c->host) < end_us)
	{
		BF_TRY(bf_check_cancel(c->host, err));
		c->broken = !c->is_ready(c, to_send, LOOK_MS);
		if (!c->broken)
			return BF_OK;
	}
	return bf_net_unreachable(err, "the metastore has not answered within %d seconds",
							  c->timeout_s);
}

static BfStatus
send_bytes(void *arg, BfView bytes, BfError *err)
{
	BfConnection *c = arg;

	for (size_t at = 0; at < bytes.len;)
	{
		int64_t n;

		BF_TRY(bf_connection_await(c, true, err));
		n = c->transfer(c, bytes.ptr + at, NULL, bytes.len - at);
		if (n < 0 && n != -EINTR && n != -EAGAIN)
		{
			BfError cause = {0};

			(void) bf_error_errno(&cause, (int) -n, NULL, "send to the metastore");
			return bf_net_unreachable(err, "%s", cause.text);
		}
		at += n > 0 ? (size_t) n : 0;
	}
	return BF_OK;
}

static BfStatus
receive_bytes(void *arg, uint8_t *to, size_t room, size_t *got, BfError *err)
{
	BfConnection *c = arg;
	int64_t n;

	do
	{
		BF_TRY(bf_connection_await(c, false, err));
		n = c->transfer(c, NULL, to, room);
	} while (n == -EINTR || n == -EAGAIN);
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

BfWire
bf_connection_wire(BfConnection *c)
{
	return (BfWire){send_bytes, receive_bytes, c};
}
