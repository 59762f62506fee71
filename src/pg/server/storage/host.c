/*
 * pg/server/storage/host.c: what the stores of a backend share; see storage.h.
 */
#include "pg/server/storage/storage.h"

#include <pthread.h>

#include "common/cryptohash.h"
#include "common/sha2.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "pg/server/net.h"
#include "pg/server/settings.h"
#include "pg/server/storage/cache_file.h"
#include "pg/server/version.h"
#include "store/driver.h"

static BfStoreHost host;
static pthread_t backend;
static uint32 wait_event = 0;

/* A scan thread is not what pg_stat_activity shows. */
static void
waiting(bool begins)
{
	if (!pthread_equal(pthread_self(), backend))
		return;
	if (begins)
		pgstat_report_wait_start(wait_event);
	else
		pgstat_report_wait_end();
}

/* An old value is never freed, because a thread may still read it. Returns whether it changed. */
static bool
follow(const char **kept, const char *setting)
{
	if (strcmp(*kept != NULL ? *kept : "", setting) == 0)
		return false;
	*kept = setting[0] != '\0' ? MemoryContextStrdup(TopMemoryContext, setting) : NULL;
	return true;
}

BfStoreHost *
bifang_store_host(void)
{
	if (host.net == NULL)
	{
		static uint32 known = 0;

		backend = pthread_self();
		wait_event = bifang_wait_event(&known, "BifangStore");
		host.schemes = bf_store_schemes;
		host.waiting = waiting;
		host.net = bifang_net_host();
	}
	host.prefetch_bytes_max = (int64) bifang_store_prefetch_kb * 1024;
	host.repeat_ms = bifang_store_repeat_ms;
	host.cache = bifang_cache_file(bifang_store_cache_directory);
	host.cache_bytes_max = bifang_enable_store_cache ? (int64) bifang_store_cache_kb * 1024 : 0;
	(void) follow(&host.test_dir, bifang_test_store);
	if (follow(&host.test_faults, bifang_test_store_faults))
		atomic_store(&host.test_requests, 0);
	return &host;
}

char *
bifang_store_principal(const char *text, size_t n)
{
	pg_cryptohash_ctx *context = pg_cryptohash_create(PG_SHA256);
	uint8 digest[PG_SHA256_DIGEST_LENGTH];
	char *hex = palloc0(2 * sizeof digest + 1);

	if (pg_cryptohash_init(context) < 0 ||
		pg_cryptohash_update(context, (const uint8 *) text, n) < 0 ||
		pg_cryptohash_final(context, digest, sizeof digest) < 0)
		elog(ERROR, "could not compute SHA-256: %s", pg_cryptohash_error(context));
	pg_cryptohash_free(context);
	(void) hex_encode((const char *) digest, sizeof digest, hex);
	return hex;
}

BfStore *
bifang_store_copy(MemoryContext cxt, const BfStore *store)
{
	BfStore *copy = MemoryContextAllocZero(cxt, sizeof *copy);

	copy->host = store->host;
	copy->config = store->config;
	return copy;
}
