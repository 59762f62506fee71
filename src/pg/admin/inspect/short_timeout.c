/*
 * pg/admin/inspect/short_timeout.c: the monitoring views answer while a store or a cluster of
 * brokers does not.
 *
 * A server that has been waited for in vain is not asked again in the same statement.
 */
#include "pg/admin/inspect/internal.h"

#include "utils/timestamp.h"

#include "pg/server/attempt.h"
#include "pg/server/cache.h"
#include "pg/server/storage/storage.h"

/* A request is tried again for as long once more, and Prometheus gives a scrape ten seconds. */
#define STORE_WAIT_S 2
#define LONG_WAIT_MS 1000
#define SILENT "silent server"

bool
bifang_server_is_unresponsive(Oid serverid)
{
	return bifang_statement_has_note((BifangNote){SILENT, serverid});
}

void
bifang_note_if_unresponsive(Oid serverid, TimestampTz began, int wait_ms)
{
	if (TimestampDifferenceExceeds(began, GetCurrentTimestamp(), wait_ms))
		bifang_statement_note((BifangNote){SILENT, serverid});
}

const char *
bifang_attempt_with_short_timeout(Oid serverid, void (*work)(void *arg), void *arg)
{
	const TimestampTz began = GetCurrentTimestamp();
	BfStoreHost *host = bifang_store_host();
	const ErrorData *volatile error = NULL;

	if (bifang_server_is_unresponsive(serverid))
		return "the store does not answer";
	PG_TRY();
	{
		atomic_store(&host->hurry_s, STORE_WAIT_S);
		error = bifang_attempt(work, arg);
	}
	PG_FINALLY();
	{
		atomic_store(&host->hurry_s, 0);
	}
	PG_END_TRY();
	if (error == NULL)
		return NULL;
	if (ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_CONNECTION_EXCEPTION)
		bifang_note_if_unresponsive(serverid, began, LONG_WAIT_MS);
	return error->message;
}
