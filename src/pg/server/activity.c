/*
 * pg/server/activity.c: see activity.h.
 *
 * No lock is taken, because totals are added when a transaction aborts, too. Two processes that
 * make the same server's totals at once try the same free place first, and so agree.
 */
#include "pg/server/activity.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/hsearch.h"
#include "utils/syscache.h"

#include "pg/server/shared.h"

StaticAssertDecl(sizeof(BifangActivity) <= BIFANG_SHARED_ACTIVITY_BYTES, "totals fit their place");

#define STORE_FIGURES (BIFANG_FIGURE_COUNT - BIFANG_FIGURE_REQUESTS)

/* A store of this process, and what has been counted of it. */
typedef struct Followed
{
	BfStore *store;
	Oid serverid;
	int64 counted[STORE_FIGURES];
	bool is_used; /* in this transaction */
	struct Followed *next_used;
} Followed;

static HTAB *followed = NULL;
static Followed *used = NULL;

static uint64
key_of(Oid database, Oid serverid)
{
	return (uint64) database << 32 | serverid;
}

Oid
bifang_activity_database(const BifangActivity *a)
{
	return (Oid) (a->key >> 32);
}

BifangActivity *
bifang_activities(int *n)
{
	BifangActivity *all = bifang_shared(BIFANG_SHARED_ACTIVITY);

	*n = all == NULL ? 0 : (int) (bifang_shared_bytes(BIFANG_SHARED_ACTIVITY) / sizeof *all);
	return all;
}

BifangActivity *
bifang_activity_find(Oid database, Oid serverid)
{
	const uint64 key = key_of(database, serverid);
	int n;
	BifangActivity *all = bifang_activities(&n);

	for (int i = 0; i < n; i++)
		if (all[i].key == key)
			return &all[i];
	return NULL;
}

BifangActivity *
bifang_activity_of(Oid database, Oid serverid, const char *name)
{
	static BifangActivity uncounted;
	const uint64 key = key_of(database, serverid);
	BifangActivity *a = bifang_activity_find(database, serverid);
	int n;
	BifangActivity *all = bifang_activities(&n);

	for (int i = 0; i < n && a == NULL; i++)
	{
		uint64 found = 0;

		if (atomic_compare_exchange_strong(&all[i].key, &found, key) || found == key)
			a = &all[i];
	}
	if (a == NULL)
		return &uncounted;
	if (strncmp(NameStr(a->name), name, NAMEDATALEN) != 0)
		namestrcpy(&a->name, name);
	return a;
}

BifangActivity *
bifang_activity_of_server(Oid serverid)
{
	return bifang_activity_of(MyDatabaseId, serverid, GetForeignServer(serverid)->servername);
}

static void
forget(BifangActivity *a)
{
	for (int i = 0; i < BIFANG_FIGURE_COUNT; i++)
		a->figures[i] = 0;
	a->key = 0;
}

void
bifang_activity_forget_database(Oid database)
{
	int n;
	BifangActivity *all = bifang_activities(&n);

	for (int i = 0; i < n; i++)
		if (bifang_activity_database(&all[i]) == database)
			forget(&all[i]);
}

void
bifang_activity_forget_servers(void)
{
	int n;
	BifangActivity *all = bifang_activities(&n);

	for (int i = 0; i < n; i++)
	{
		const Oid serverid = (Oid) all[i].key;

		if (bifang_activity_database(&all[i]) == MyDatabaseId && OidIsValid(serverid) &&
			!SearchSysCacheExists1(FOREIGNSERVEROID, ObjectIdGetDatum(serverid)))
			forget(&all[i]);
	}
}

/* ---- stores ---- */

static void
count(Followed *f)
{
	const BfStoreCounters *c = &f->store->counters;
	const int64 now[STORE_FIGURES] = {c->requests,	 c->retries,	   c->errors,
									  c->bytes_sent, c->bytes_fetched, c->cache_bytes};
	BifangActivity *a;

	if (memcmp(now, f->counted, sizeof now) == 0)
		return;
	a = bifang_activity_find(MyDatabaseId, f->serverid);
	for (int i = 0; i < STORE_FIGURES && a != NULL; i++)
		a->figures[BIFANG_FIGURE_REQUESTS + i] += now[i] - f->counted[i];
	memcpy(f->counted, now, sizeof now);
}

/* Servers with the same options share a store. */
void
bifang_activity_follow(BfStore *store, Oid serverid)
{
	HASHCTL how = {.keysize = sizeof(BfStore *), .entrysize = sizeof(Followed)};
	Followed *f;
	bool found;

	if (followed == NULL)
		followed = hash_create("bifang stores", 16, &how, HASH_ELEM | HASH_BLOBS);
	f = hash_search(followed, &store, HASH_ENTER, &found);
	if (!found)
		*f = (Followed){.store = store};
	if (f->serverid != serverid)
	{
		count(f);
		(void) bifang_activity_of_server(serverid);
		f->serverid = serverid;
	}
	if (f->is_used)
		return;
	f->is_used = true;
	f->next_used = used;
	used = f;
}

void
bifang_activity_count(void)
{
	for (; used != NULL; used = used->next_used)
	{
		count(used);
		used->is_used = false;
	}
}
