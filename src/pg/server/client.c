/*
 * pg/server/client.c: see client.h.
 */
#include "pg/server/client.h"

/* The server's packages do not bring the headers of these libraries. Only the members of a Port
 * need them, and this file uses none. */
#undef ENABLE_GSS
#undef USE_OPENSSL

#include "libpq/libpq.h"
#include "libpq/pqformat.h"
#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/server/version.h"

#define COPY_FAIL 'f'
#define FLUSH 'H'
#define SYNC 'S'

bool
bifang_client_sends_within(int ms)
{
	WaitEvent event = {0};

	if (bifang_client_has_buffered_data())
		return true;
	ModifyWaitEvent(FeBeWaitSet, FeBeWaitSetSocketPos, WL_SOCKET_READABLE, NULL);
	(void) WaitEventSetWait(FeBeWaitSet, ms, &event, 1, WAIT_EVENT_CLIENT_READ);
	if ((event.events & WL_LATCH_SET) != 0)
		ResetLatch(MyLatch);
	CHECK_FOR_INTERRUPTS();
	return (event.events & WL_SOCKET_READABLE) != 0;
}

/* As PostgreSQL does, it ignores Flush and Sync, which drivers send behind any statement. */
bool
bifang_client_copy_data(StringInfo data)
{
	bool is_taken;
	int type;

	HOLD_CANCEL_INTERRUPTS();
	pq_startmsgread();
	type = pq_peekbyte();
	is_taken = type == BIFANG_COPY_DATA || type == COPY_FAIL || type == FLUSH || type == SYNC;
	if (type != EOF && !is_taken)
		pq_endmsgread();
	else if (type == EOF || pq_getbyte() == EOF ||
			 pq_getmessage(data, type == BIFANG_COPY_DATA ? PQ_LARGE_MESSAGE_LIMIT
														  : PQ_SMALL_MESSAGE_LIMIT) != 0)
		ereport(ERROR, (errcode(ERRCODE_CONNECTION_FAILURE),
						errmsg("unexpected EOF on client connection with an open transaction")));
	RESUME_CANCEL_INTERRUPTS();
	if (type == COPY_FAIL)
		ereport(ERROR, (errcode(ERRCODE_QUERY_CANCELED),
						errmsg("COPY from stdin failed: %s", pq_getmsgstring(data))));
	if (type != BIFANG_COPY_DATA)
		resetStringInfo(data);
	return is_taken;
}
