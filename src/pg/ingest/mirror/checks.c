/*
 * pg/ingest/mirror/checks.c: the worker's job verify, which compares a mirror with its source.
 *
 * A check is due after the option verify_interval, and earlier if the source's definition has
 * changed or another engine has committed to the lake table.
 *
 *   equal --a difference--> copied again, on probation --two checks pass--> equal
 *                                  \--a difference--> differs --a check passes, or a copy--> equal
 *
 * A mirror that keeps rows differs at once, because a copy could destroy data.
 */
#include "pg/ingest/mirrors.h"

#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "iceberg/table/history.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/work/warnings.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/mirror/verify.h"
#include "pg/server/attempt.h"
#include "pg/server/roles.h"
#include "pg/server/sql.h"
#include "pg/table/table.h"

/* The check of the new copy, and the next one. */
#define PROBATION_CHECKS 2
/* A table with one migration after another is checked for a fifth of the time. */
#define RESTS 4
#define PATIENCE_MS 5000

#define REPAIR_MESSAGE "mirror \"%s\" differed from its source, and is copied again"
#define REPAIR_HINT "Find out whether another engine writes to its lake table."

typedef struct Checking
{
	BifangMirrorComparison comparison;
	int64 table_id;
	BifangMirrorCheck seen; /* the definition and the snapshot from before the comparison */
	bool is_done;
} Checking;

/* ---- when ---- */

static int64
shape_hash(const BifangMirror *m)
{
	const Jsonb *json = m->has.stored != 0 ? DatumGetJsonbP(m->has.stored) : NULL;

	if (json == NULL)
		return 1;
	return (int64) (hash_bytes_extended((const unsigned char *) json, (int) VARSIZE(json), 0) | 1);
}

static const BfIceMetadata *
metadata_of(const BifangLakeTable *row)
{
	return bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location)
		->metadata;
}

/* A history that no longer leads to the checked snapshot was set back, unless a part has expired.
 */
static bool
has_foreign_commit(const BifangMirrorCheck *last, const BifangLakeTable *row)
{
	const BfIceSince since =
		bf_ice_since_thinned(metadata_of(row), BF_ICE_BRANCH_MAIN, last->snapshot, last->sequence);

	return (since.effects & (BF_ICE_APPENDS | BF_ICE_OVERWRITES)) != 0 ||
		   (!since.whole && since.expired == -1 && last->snapshot != -1);
}

TimestampTz
bifang_mirror_check_due(const BifangOptions *o, const BifangLakeTable *row)
{
	const BifangMirror *m = o->verify_interval > 0 ? bifang_mirror_of(o->relid) : NULL;
	const TimestampTz now = GetCurrentTimestamp();
	TimestampTz due;

	if (m == NULL || bifang_mirror_has_ended(m))
		return DT_NOEND;
	if (m->check.checked_at == 0 || m->check.checked_at > now)
		return now;
	due = m->check.checked_at + (int64) o->verify_interval * USECS_PER_SEC;
	if (m->check.shape != shape_hash(m) || (row != NULL && has_foreign_commit(&m->check, row)))
		return Min(due, m->check.rests_until);
	return due;
}

/* ---- the job ---- */

/* Returns whether the check is due. The scheduler may know an earlier state of the table. */
static bool
look_at_lake(Checking *c)
{
	const BifangIdentitySwitch before = bifang_become_owner(c->comparison.target);
	const BfIceSnapshot *head = NULL;
	BifangLakeTable row;
	BifangOptions o;
	TimestampTz due = DT_NOEND;

	bifang_options_get(c->comparison.target, &o);
	if (bifang_catalog_table_now(c->table_id, &row))
		due = bifang_mirror_check_due(&o, &row);
	if (due != DT_NOEND)
		head = bf_ice_ref(metadata_of(&row), BF_ICE_BRANCH_MAIN);
	c->seen.snapshot = head != NULL ? head->id : -1;
	c->seen.sequence = head != NULL ? head->sequence_number : 0;
	bifang_become_again(before);
	return due <= GetCurrentTimestamp();
}

static void
repair(const Checking *c, BifangMirrorSet *set, BifangMirror *m)
{
	const char *name = get_rel_name(m->target);

	ereport(WARNING, (errcode(ERRCODE_DATA_CORRUPTED), errmsg(REPAIR_MESSAGE, name),
					  errdetail_plural("%lld row differed.", "%lld rows differed.",
									   (unsigned long) c->comparison.n_differences,
									   (long long) c->comparison.n_differences),
					  errhint(REPAIR_HINT)));
	bifang_warning_store(c->table_id, psprintf(REPAIR_MESSAGE, name), REPAIR_HINT);
	bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	set->caught_up = false;
	m->check.probation = PROBATION_CHECKS;
	m->check.shape = 0;
}

static void
record(const Checking *c, BifangMirrorSet *set, BifangMirror *m, TimestampTz began)
{
	const TimestampTz now = GetCurrentTimestamp();
	const BifangMirrorCheck last = m->check;

	m->check = c->seen;
	m->check.verified_at = last.verified_at;
	m->check.checked_at = now;
	m->check.rests_until = now + RESTS * Max(now - began, 0);
	m->check.missing = c->comparison.missing;
	m->check.probation = last.probation;
	m->check.differences = c->comparison.n_differences;
	if (c->comparison.n_differences == 0)
	{
		m->check.verified_at = began;
		m->check.probation = Max(last.probation - 1, 0);
	}
	else if (last.probation == 0 && m->has.kept == NULL)
		repair(c, set, m);
	bifang_alerts_forget_ended(m);
	m->is_changed = true;
	bifang_set_store(set);
}

/* Returns NULL if the table is gone, or is no mirror any more. */
static BifangMirrorSet *
lock_set(Oid target)
{
	BifangMirrorSet *set = bifang_set_lock_of_mirror(target);

	return get_rel_name(target) != NULL ? set : NULL;
}

/* A difference of a mirror that has stopped following meanwhile says nothing of its next rows. */
static void
check(void *arg)
{
	Checking *c = arg;
	const Oid target = c->comparison.target;
	const TimestampTz began = GetCurrentTimestamp();
	BifangMirrorSet *set;
	BifangMirror *m = bifang_mirror_of(target);

	bifang_capture_set("lock_timeout", psprintf("%d", PATIENCE_MS));
	c->is_done = m == NULL || get_rel_name(target) == NULL || !look_at_lake(c);
	if (c->is_done || m->state != BIFANG_MIRROR_FOLLOWING)
		return;
	set = lock_set(target);
	if (set == NULL)
		return;
	c->seen.shape = shape_hash(bifang_set_mirror(set, target));
	bifang_mirror_compare(set, &c->comparison);
	set = lock_set(target);
	m = set != NULL ? bifang_set_mirror(set, target) : NULL;
	c->is_done =
		m != NULL && (m->state == BIFANG_MIRROR_FOLLOWING || c->comparison.n_differences == 0);
	if (c->is_done)
		record(c, set, m, began);
}

static void
end_watch(void *arg)
{
	bifang_give_way_to_waiters(NULL);
}

/* The rounds of the mirror report a source that is down, or that the mirror cannot follow. */
static bool
only_postpones(const ErrorData *error)
{
	return error->sqlerrcode == ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE ||
		   bifang_error_is_transient(error);
}

bool
bifang_mirror_check_job(Oid target, int64 table_id)
{
	Checking c = {.comparison = {target, PATIENCE_MS, .gives_way = true}, .table_id = table_id};
	MemoryContextCallback *at_end = palloc0(sizeof *at_end);
	ErrorData *error;

	at_end->func = end_watch;
	MemoryContextRegisterResetCallback(CurrentMemoryContext, at_end);
	error = bifang_attempt(check, &c);
	end_watch(NULL);
	CHECK_FOR_INTERRUPTS();
	if (error != NULL && !only_postpones(error))
		ReThrowError(error);
	return error == NULL && c.is_done;
}

int
bifang_mirror_acknowledge(Oid relid)
{
	BifangMirrorSet *set;
	int n;

	PreventCommandIfReadOnly("bifang.acknowledge()");
	bifang_ingest_check_isolation("bifang.acknowledge()");
	bifang_table_check_owner(relid);
	set = bifang_set_required(bifang_set_lock_of_mirror(relid), relid);
	n = bifang_alerts_acknowledge(bifang_set_mirror(set, relid));
	bifang_set_store(set);
	return n;
}
