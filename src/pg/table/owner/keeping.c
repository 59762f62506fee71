/*
 * pg/table/owner/keeping.c: the keeper's look at one lease; see keeping.h and README.md.
 *
 * Nothing here reads a database. A lease is reached only with the credentials that its own database
 * has handed over.
 */
#include "pg/table/owner/internal.h"

#include <time.h>

#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "options/store_config.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/shared.h"
#include "pg/server/stashes.h"
#include "pg/server/storage/storage.h"

/* One failed look of a holder is no alert. */
#define FAILURES_TO_TELL 2
/* A failing lease is read from its database again after so many looks, for new credentials. */
#define FAILURES_PER_VISIT 12
/* A busy machine delays a look by less. */
#define LATE_S_MIN 10

/* The leases that wait for the same service. */
typedef struct Service
{
	char *name;
	bool is_silent;
} Service;

struct BifangKeptLease
{
	BifangHandedLease *row; /* owned, with its texts */
	BifangLeaseFiles files;
	Service *service;
	BfLeaseOrigin origin;
	BifangLeaseVerdict verdict;
	bool has_news;
	int64 due;
	int64 succeeded_at;
	int failures; /* in a row */

	/* For a holder. */
	bool has_knocked;
	uint64 question; /* the last one that it has seen */
	int beats_due;
	bool is_contested;
};

/* Both are in TopMemoryContext. A store is never freed, since caches may still point to it. */
static List *stores = NIL;
static List *services = NIL;

/* Handing over --------------------------------------------------------------------------------- */

int64
bifang_lease_interval_us(void)
{
	return bifang_lease_timeout_s * USECS_PER_SEC / BF_LEASE_SILENT_LOOKS;
}

static BfStore *
store_of(const char *packed, size_t n)
{
	BfStore *store;
	BfStoreConfig config;

	bf_store_config_unpack(packed, &config);
	bifang_foreach (BfStore, known, stores)
		if (strcmp(known->config.principal, config.principal) == 0)
			return known;
	store = palloc0(sizeof *store);
	bf_store_config_unpack(memcpy(palloc(n), packed, n), &store->config);
	stores = lappend(stores, store);
	bifang_share_leases();
	return store;
}

static const char *
or_empty(const char *text)
{
	return text != NULL ? text : "";
}

static Service *
service_of(const BifangLeaseFiles *f)
{
	const BfStoreSettings *s =
		f->store != NULL ? &f->store->config.settings : &(BfStoreSettings){0};
	char *name = psprintf("%.*s %s %s %s %s", (int) strcspn(f->warehouse, "/"), f->warehouse,
						  or_empty(s->s3_endpoint), or_empty(s->gcs_endpoint),
						  or_empty(s->azure_endpoint), or_empty(s->hdfs_namenodes));
	Service *service;

	bifang_foreach (Service, known, services)
		if (strcmp(known->name, name) == 0)
		{
			pfree(name);
			return known;
		}
	service = palloc(sizeof *service);
	*service = (Service){name, false};
	services = lappend(services, service);
	return service;
}

/* Looks that an earlier process has counted may lie before an outage. */
static void
begin(BifangKeptLease *k, const BifangHandedLease *row, int64 now)
{
	k->origin = row->version.origin;
	k->verdict.version = row->version;
	k->verdict.known = row->known;
	k->verdict.known.silent_looks = -1;
	if (k->origin != BF_LEASE_OWN)
		k->verdict.known.state = BF_LEASE_WAITING;
	k->verdict.trouble = row->trouble;
	k->is_contested = row->trouble == BIFANG_LEASE_IS_CONTESTED;
	k->files.look.term = row->known.term;
	strlcpy(k->files.holder, row->holder, sizeof k->files.holder);
	k->due = k->succeeded_at = now;
}

BifangKeptLease *
bifang_kept_lease_new(BfView handed, const List *former, int64 now)
{
	BifangKeptLease *k = palloc0(sizeof *k);
	BifangHandedLease *row = memcpy(palloc(handed.len), handed.ptr, handed.len);
	const char *warehouse = (const char *) (row + 1);
	const char *dir = warehouse + strlen(warehouse) + 1;
	const char *packed = dir + strlen(dir) + 1;
	BfStore *store =
		row->has_store ? store_of(packed, handed.len - (size_t) (packed - (char *) row)) : NULL;

	Assert(CurrentMemoryContext == TopMemoryContext);
	begin(k, row, now);
	bifang_foreach (const BifangKeptLease, old, former)
		if (bifang_lease_same_version(&old->row->version, &row->version))
			*k = *old;
	k->has_knocked &= k->files.store == store;
	k->row = row;
	k->files.store = store;
	k->files.warehouse = warehouse;
	k->files.dir = dir;
	k->service = service_of(&k->files);
	return k;
}

void
bifang_kept_lease_free(BifangKeptLease *k)
{
	pfree(k->row);
	pfree(k);
}

/* Looking -------------------------------------------------------------------------------------- */

static bool
holds(const BifangKeptLease *k)
{
	return k->origin == BF_LEASE_OWN && k->verdict.known.state == BF_LEASE_HELD;
}

/*
 * A holder begins with a question of its own. That shows that it can write, and makes a twin read
 * the heartbeat. Returns whether the question is new.
 */
static bool
read_question(BifangKeptLease *k)
{
	uint64 question;

	if (!k->has_knocked)
		bifang_lease_ask(&k->files);
	k->has_knocked = true;
	question = bifang_lease_read_question(&k->files);
	if (question == k->question)
		return false;
	k->question = question;
	k->beats_due = BF_LEASE_LIVING_BEATS;
	return true;
}

static void
look(void *arg)
{
	BifangKeptLease *k = arg;
	BifangLeaseFiles *f = &k->files;
	BfLeaseRecord *known = &k->verdict.known;
	bool seeks_contest = k->failures > 0;
	BfLeaseAction action;

	bifang_lease_check_warehouse(f);
	/* A later term counts for more than an error of this server's own writes. */
	if (holds(k) && f->look.term == known->term && !bifang_lease_has_later_term(f))
	{
		seeks_contest |= read_question(k);
		if (k->beats_due == 0 && !k->row->beats_unasked && !seeks_contest)
			return;
	}
	bifang_lease_read_state(f);
	if (bf_lease_meets_twin(known, k->origin, &f->look))
		bifang_lease_contest(f);
	action = bf_lease_step(known, k->origin, &f->look);
	k->origin = BF_LEASE_OWN;
	k->verdict.line = f->look.line;
	k->verdict.takes = action == BF_LEASE_TAKE;
	if (action == BF_LEASE_ASK)
		bifang_lease_ask(f);
	if (action != BF_LEASE_RENEW)
		return;
	bifang_lease_renew(f);
	k->beats_due = Max(k->beats_due - 1, 0);
	if (seeks_contest)
		k->is_contested = bifang_lease_read_contest(f);
}

static void
note_trouble(BifangKeptLease *k, BifangLeaseTrouble trouble, const char *error)
{
	if (k->is_contested && holds(k))
	{
		trouble = BIFANG_LEASE_IS_CONTESTED;
		error = BIFANG_LEASE_CONTESTED;
	}
	k->verdict.trouble = trouble;
	strlcpy(k->verdict.error, error, sizeof k->verdict.error);
	k->has_news |= trouble != k->row->trouble;
}

void
bifang_kept_lease_look(BifangKeptLease *k, int64 (*clock)(void))
{
	BifangLeaseVerdict *v = &k->verdict;
	const char recorded =
		(char) (k->row->version.origin == BF_LEASE_OWN ? k->row->version.state : BF_LEASE_WAITING);
	const ErrorData *error;

	if (k->files.store != NULL)
		k->files.store->host = bifang_store_host();
	v->takes = false;
	error = bf_lease_is_given_up(&v->known) ? NULL : bifang_attempt(look, k);
	k->due = clock() + bifang_lease_interval_us();
	k->failures = error == NULL ? 0 : k->failures + 1;
	k->service->is_silent =
		error != NULL && ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_CONNECTION_EXCEPTION;
	v->lacks_warehouse = error != NULL && error->sqlerrcode == ERRCODE_UNDEFINED_FILE;
	k->has_news |= v->takes || v->known.state != recorded;
	if (error == NULL)
	{
		k->succeeded_at = clock();
		note_trouble(k, BIFANG_LEASE_FINE, "");
		return;
	}
	/* An outage silences the owner too, so the looks are counted anew after it. */
	v->known.silent_looks = -1;
	k->has_news |= k->failures % FAILURES_PER_VISIT == FAILURES_TO_TELL;
	if (k->failures >= FAILURES_TO_TELL || !holds(k))
		note_trouble(k, BIFANG_LEASE_FAILS, error->message);
}

int64
bifang_kept_lease_due(const BifangKeptLease *k)
{
	return k->due;
}

bool
bifang_kept_lease_is_slow(const BifangKeptLease *k)
{
	return k->failures > 0 || k->service->is_silent;
}

static int64
late_s(void)
{
	return Max(bifang_lease_timeout_s, LATE_S_MIN);
}

bool
bifang_kept_lease_take_news(BifangKeptLease *k, int64 now)
{
	bool has_news;

	if (holds(k) && k->verdict.trouble == BIFANG_LEASE_FINE &&
		now - k->succeeded_at > late_s() * USECS_PER_SEC)
		note_trouble(k, BIFANG_LEASE_FAILS,
					 "stores answer too slowly to check all leases within bifang.lease_timeout");
	has_news = k->has_news;
	k->has_news = false;
	return has_news;
}

const BifangLeaseVerdict *
bifang_kept_lease_verdict(const BifangKeptLease *k)
{
	return &k->verdict;
}

/* Shared memory -------------------------------------------------------------------------------- */

BifangKeeperShared *
bifang_keeper_shared(void)
{
	Assert(sizeof(BifangKeeperShared) <= bifang_shared_bytes(BIFANG_SHARED_KEEPER));
	return bifang_shared(BIFANG_SHARED_KEEPER);
}

bool
bifang_keeper_works(void)
{
	BifangKeeperShared *shared = bifang_keeper_shared();
	const int64 worked_at = shared != NULL ? pg_atomic_read_u32(&shared->worked_at) : 0;

	return time(NULL) - Max(worked_at, timestamptz_to_time_t(PgStartTime)) <= late_s();
}

bool
bifang_keeper_has_idle_visitor(void)
{
	BifangKeeperShared *shared = bifang_keeper_shared();

	return shared != NULL && pg_atomic_read_u32(&shared->visitor) != 0 &&
		   pg_atomic_read_u32(&shared->is_visiting) == 0;
}
