/*
 * pg/catalog/log/segment_cache.c: see segment_cache.h.
 */
#include "pg/catalog/log/segment_cache.h"

#include <fcntl.h>
#include <sys/file.h>

#include "miscadmin.h"
#include "storage/fd.h"
#include "utils/syscache.h"

#include "base/owner.h"
#include "pg/catalog/log/tail.h"
#include "pg/catalog/rows/rows.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/shared.h"
#include "pg/server/storage/page_file.h"

typedef struct CachedTail
{
	BfSegmentCache cache; /* first: it stands for the whole */
	BfLogTail tail;
	int64 ledger_id;
	int64 created_at;
	Snapshot snap; /* borrowed */
} CachedTail;

/* Ids come again after the extension is dropped, and a restored dump keeps the times too. */
BifangCacheKey
bifang_ledger_identity(int64 ledger_id, int64 created_at)
{
	const int64 name[] = {bifang_rows_relid("ledger"), ledger_id, created_at};

	return bifang_local_cache_key(name, sizeof name);
}

static char *
name_of(int64 ledger_id, int64 created_at)
{
	return psprintf("%u-" INT64_FORMAT "-%016llx", MyDatabaseId, ledger_id,
					(unsigned long long) bifang_ledger_identity(ledger_id, created_at).words[0]);
}

/* ---- removing ---- */

void
bifang_ledger_delete_tail(const BifangLedger *l, Snapshot snap)
{
	(void) bifang_catalog_delete_tail(l->id, snap);
	if (l->in_wal && bifang_shared(BIFANG_SHARED_EPOCH) != NULL)
		(void) bifang_local_cache_remove(name_of(l->id, l->created_at));
}

/* Only a session of the same database can look at a ledger. */
static bool
may_be_needed(const char *name)
{
	char *rest;
	const Oid database = (Oid) strtoul(name, &rest, 10);

	if (*rest != '-')
		return false;
	if (database != MyDatabaseId)
		return SearchSysCacheExists1(DATABASEOID, ObjectIdGetDatum(database));
	bifang_foreach (const BifangLedger, l,
					bifang_catalog_ledger_versions(strtoll(rest + 1, NULL, 10)))
		if (l->in_wal && strcmp(name, name_of(l->id, l->created_at)) == 0)
			return true;
	return false;
}

void
bifang_segment_cache_sweep(void)
{
	BifangScratch scratch;

	if (!bifang_local_cache_sweep_is_due())
		return;
	scratch = bifang_scratch_begin_small("bifang cache sweep");
	bifang_foreach (const char, name, bifang_local_cache_list())
	{
		CHECK_FOR_INTERRUPTS();
		if (!may_be_needed(name))
			(void) bifang_local_cache_remove(name);
	}
	bifang_scratch_end(scratch);
}

/* ---- filling ---- */

static BfStatus
skip_sync(const BfHost *h, int file, BfError *err)
{
	return BF_OK;
}

static BfStatus
skip_directory(const BfHost *h, const char *dir, BfError *err)
{
	return BF_OK;
}

static const BfHost *
host_without_syncs(void)
{
	static BfHost host;

	if (host.open == NULL)
	{
		host = *bifang_host();
		host.sync = skip_sync;
		host.sync_dir = host.mkdirs = skip_directory;
	}
	return &host;
}

/* Makes the directory, and returns a descriptor that holds its lock; -1: somebody else has that. */
static int
lock_directory(const char *dir)
{
	int fd;

	if (MakePGDirectory(dir) == 0)
		bifang_segment_cache_sweep();
	fd = OpenTransientFile(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) == 0)
		return fd;
	(void) CloseTransientFile(fd);
	return -1;
}

/* A damaged tail is reported by those who read it. */
static void
fill(const char *name, const BfLogTail *tail, int64 end)
{
	const char *dir = psprintf("%s/%s", bifang_local_cache_root(), name);
	const int lock = lock_directory(dir);
	bool is_damaged;
	BfError err = {0};
	BfStatus status;
	BfArena *a;

	if (lock < 0)
		return;
	a = bifang_arena_of_host(host_without_syncs(), CurrentMemoryContext, "segment cache",
							 BIFANG_ARENA_MAX_SCAN);
	status = bf_segment_cache_fill(a, dir, tail, end, &is_damaged, &err);
	if (status == BF_ERR_HOST || status == BF_ERR_CANCEL)
		bifang_report(&err);
	if (status != BF_OK)
		bifang_warn(DEBUG1, &err);
	bifang_arena_free(a);
	if (is_damaged)
		(void) bifang_local_cache_remove(name);
	(void) CloseTransientFile(lock);
}

/* An offload removes the cache before it commits. Older snapshots must not copy it all again. */
static bool
stays_in_table(int64 ledger_id)
{
	const List *versions = bifang_catalog_ledger_versions(ledger_id);

	bifang_foreach (const BifangLedger, l, versions)
		if (!l->in_wal)
			return false;
	return versions != NIL;
}

void
bifang_segment_cache_fill(int64 ledger_id, int64 created_at, int64 end, Snapshot snap)
{
	BifangScratch scratch;

	if (!bifang_local_cache_is_on())
		return;
	scratch = bifang_scratch_begin_small("bifang segment cache");
	if (stays_in_table(ledger_id) && bifang_local_cache_prepare())
		fill(name_of(ledger_id, created_at), bifang_tail_new(ledger_id, 0, NULL, snap), end);
	bifang_scratch_end(scratch);
}

/* ---- scans ---- */

typedef struct Request
{
	const CachedTail *of;
	bool anew;
} Request;

static void
serve(const Request *r)
{
	if (r->anew)
		(void) bifang_local_cache_remove(last_dir_separator(r->of->cache.dir) + 1);
	bifang_segment_cache_fill(r->of->ledger_id, r->of->created_at, r->of->cache.committed,
							  r->of->snap);
}

static BfStatus
serve_in_backend(void *request, BfError *err)
{
	return BIFANG_GUARD(serve(request), err);
}

static BfStatus
fill_for_scan(const BfSegmentCache *cache, bool anew, BfError *err)
{
	return bf_owner_call(serve_in_backend, &(Request){(const CachedTail *) cache, anew}, err);
}

/* Only a ledger that is all in the table has its schema there. */
const BfLogTail *
bifang_cached_tail(const BfScanLedger *l, Snapshot snap)
{
	const BfLogTail *tail = bifang_tail_of(l->id, l->end - l->tail, snap);
	CachedTail *c;

	if (tail->schema_json == NULL || !bifang_local_cache_is_on())
		return tail;
	c = BIFANG_NEW(CachedTail,
				   {psprintf("%s/%s", bifang_local_cache_root(), name_of(l->id, l->created_at)),
					l->committed, l->entry_bytes, fill_for_scan},
				   *tail, l->id, l->created_at, snap);
	c->tail.cache = &c->cache;
	return &c->tail;
}

BfColumnCache
bifang_ledger_columns(const BfScanLedger *l)
{
	BfColumnCache columns = {.committed = l->committed};
	BifangCacheKey identity;

	if (l->committed < BF_LEDGER_BLOCK_ENTRIES || !bifang_local_cache_is_on())
		return columns;
	identity = bifang_ledger_identity(l->id, l->created_at);
	memcpy(columns.identity, identity.words, sizeof columns.identity);
	columns.pages = bifang_page_access();
	return columns;
}
