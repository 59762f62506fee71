/*
 * pg/server/activity.c: see activity.h.
 */
#include "pg/server/activity.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/hsearch.h"
#include "utils/syscache.h"

#include "pg/server/shared.h"

StaticAssertDecl(sizeof(BfActivity) <= BIFANG_SHARED_ACTIVITY_BYTES, "totals fit their place");

#define STORE_FIGURES (BF_FIGURE_COUNT - BF_FIGURE_REQUESTS)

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

BfActivities
bifang_activities(void)
{
	BfActivity *all = bifang_shared(BIFANG_SHARED_ACTIVITY);

	return (BfActivities){
		all, all == NULL ? 0 : (int) (bifang_shared_bytes(BIFANG_SHARED_ACTIVITY) / sizeof *all)};
}

BfActivity *
bifang_activity_of_server(Oid serverid)
{
	return bf_activity_of(bifang_activities(), MyDatabaseId, serverid,
						  GetForeignServer(serverid)->servername);
}

void
bifang_activity_forget_servers(void)
{
	const BfActivities t = bifang_activities();

	for (int i = 0; i < t.n; i++)
	{
		const Oid serverid = (Oid) t.all[i].key;

		if (bf_activity_database(&t.all[i]) == MyDatabaseId && OidIsValid(serverid) &&
			!SearchSysCacheExists1(FOREIGNSERVEROID, ObjectIdGetDatum(serverid)))
			bf_activity_forget(&t.all[i]);
	}
}

/* ---- stores ---- */

static void
count(Followed *f)
{
	const BfStoreCounters *c = &f->store->counters;
	const int64 now[STORE_FIGURES] = {c->requests,	 c->retries,	   c->errors,
									  c->bytes_sent, c->bytes_fetched, c->cache_bytes};
	BfActivity *a;

	if (memcmp(now, f->counted, sizeof now) == 0)
		return;
	a = bf_activity_find(bifang_activities(), MyDatabaseId, f->serverid);
	for (int i = 0; i < STORE_FIGURES && a != NULL; i++)
		a->figures[BF_FIGURE_REQUESTS + i] += now[i] - f->counted[i];
	memcpy(f->counted, now, sizeof now);
}

/* Servers with the same options share a store. */
void
bifang_activity_track_store(BfStore *store, Oid serverid)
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
