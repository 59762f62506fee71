/*
 * pg/maintain/retention.c: bifang.expire() ends snapshots, and then the ledgers that only those
 * needed (release.h). Files of both are garbage from then on.
 *
 * It passes no consumer (consumer_holds.h), and no last checkpoint of a streaming writer
 * (iceberg/table/checkpoints.h). Both are first moved to the present, as far as they can be.
 */
#include "pg/maintain/jobs.h"

#include "fmgr.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "iceberg/commit/write_properties.h"
#include "iceberg/commit/commit.h"
#include "iceberg/table/checkpoints.h"
#include "iceberg/table/history.h"
#include "lake/maintain/times.h"
#include "options/combinations.h"
#include "pg/dml/keys/keys.h"
#include "pg/table/commit/commit.h"
#include "pg/maintain/gc/outside_files.h"
#include "pg/maintain/internal.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/consumer_holds.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/publish.h"
#include "pg/outside/outside.h"
#include "pg/catalog/tables/archive.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"

PG_FUNCTION_INFO_V1(bifang_expire);

typedef struct Expiry
{
	int64 max_age_ms; /* -1 = as the table says */
	int32 keep;		  /* 0 = as the table says */
	bool is_routine;
	bool is_quiet; /* the caller itself looks at what has stayed */
	TimestampTz started_at;
	List *consumers;		  /* those that need the history since their positions */
	BfIceExpired gone;		  /* by this try */
	const BfIceTable *before; /* of a local copy whose main expires in this try */
	BfIceExpired sum;		  /* of all tables */
} Expiry;

static void
log_job(const Expiry *e, const BifangTable *t, const char *kind, int64 n)
{
	BifangJob job = {.kind = kind, .started_at = e->started_at, .files = n, .snapshot_id = -1};

	bifang_table_log_job(t, &job);
}

/* In an outside catalog, main is left alone until all that was committed is delivered. */
static bool
may_change_main(const BifangTable *t)
{
	const BfIceMetadata *m = t->ice->metadata;

	return !bf_ice_is_local_copy(m) ||
		   (bf_table_is_maintained(t->options.lake_maintenance, m) &&
			bf_ice_property_bool(m, BF_ICE_GC_ENABLED, true) && !bifang_intents_exist(t->row.id));
}

/* Manifests that can't be written again keep no snapshot from expiring. */
static const char *
write_forgetting(void *arg, BfArena *a, const BifangTable *t)
{
	const char *path = NULL;
	BfError err = {0};
	BfStatus status = may_change_main(t) ? bf_ice_forget_partitions(a, t->ice, &path, &err) : BF_OK;

	if (status == BF_ERR_UNSUPPORTED || status == BF_ERR_LIMIT)
		bifang_warn(WARNING, &err);
	else
		BIFANG_CHECK(status, &err);
	return path;
}

static BfIceExpiry
rule_of(const Expiry *e, const BifangTable *t)
{
	BfIceExpiry rule;

	(void) bf_ice_expiry(t->ice->metadata, &rule);
	/* The worker spares the read points that were taken while a snapshot was the head. */
	rule.from_successor = e->is_routine;
	rule.branch_only = !may_change_main(t);
	if (e->max_age_ms >= 0)
		rule.max_snapshot_age_ms = e->max_age_ms;
	if (e->keep > 0)
		rule.min_snapshots = e->keep;
	return rule;
}

static bool
is_past_age(const BfIceExpiry *rule, int64 ms)
{
	return rule->max_snapshot_age_ms == 0 ||
		   GetCurrentTimestamp() / 1000 + BIFANG_UNIX_MSECS - ms > rule->max_snapshot_age_ms;
}

static const char *
write_checkpoint(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_repeat_checkpoint, a, t->ice);
}

static bool
repeat_checkpoints(const BifangTable *t, const BfIceExpiry *rule)
{
	const BfIceCheckpoints all = bf_ice_checkpoints(t->ice->metadata);

	if (all.are_at_head || rule->branch_only ||
		!is_past_age(rule, all.last[all.n - 1]->timestamp_ms))
		return false;
	for (int32 i = 0; i < all.n; i++)
		(void) bifang_amend(t->options.relid, &(BifangAmendment){write_checkpoint, NULL, NULL});
	return true;
}

/* Returns true if the table has changed. A statement that is reading a consumer while it moves gets
 * no rows, so the worker moves only those that have not been read for long. */
static bool
advance_holders(Oid relid, Expiry *e)
{
	BfIceExpiry rule;
	BifangTable t;
	bool changed;

	bifang_commit_open(relid, &t);
	rule = rule_of(e, &t);
	changed = repeat_checkpoints(&t, &rule);
	e->consumers = bifang_consumers_advance(&t, e->is_routine ? rule.max_snapshot_age_ms : 0);
	return changed;
}

static const char *
write_expiry(void *arg, BfArena *a, const BifangTable *t)
{
	Expiry *e = arg;
	const BfIceExpiry rule = rule_of(e, t);
	BfIceTable held = *t->ice;

	e->before = bf_ice_is_local_copy(t->ice->metadata) && !rule.branch_only ? t->ice : NULL;
	held.hold = bifang_consumers_hold(e->consumers);
	return BIFANG_RESULT(const char *, bf_ice_expire, a, &held, &rule, &e->gone);
}

/* The worker is silent, because such a consumer has the alert `behind`. */
static void
warn_of_consumers(Oid relid, const Expiry *e)
{
	BfIceExpiry rule;
	BifangTable t;

	if (e->consumers == NIL || e->is_routine || e->is_quiet)
		return;
	bifang_commit_open(relid, &t);
	rule = rule_of(e, &t);
	bifang_foreach (const BifangConsumer, c, e->consumers)
	{
		const BfPosition *at = bifang_consumer_position(c);
		const BfIceSince since = bf_ice_since_thinned(t.ice->metadata, BF_ICE_BRANCH_MAIN,
													  at->main_id, at->main_sequence);

		if (since.n >= rule.min_snapshots && is_past_age(&rule, since.oldest->timestamp_ms))
			ereport(
				WARNING,
				(errmsg("consumer \"%s\" keeps snapshots of \"%s\" from expiring", c->name,
						get_rel_name(relid)),
				 errdetail("It has not read their changes yet."),
				 errhint("Call bifang.consume() or bifang.drop_consumer(), and expire again.")));
	}
}

static void
expired(void *arg, const BifangTable *t)
{
	Expiry *e = arg;

	Assert(e->gone.snapshots > 0 || e->gone.refs > 0);
	e->sum.snapshots += e->gone.snapshots;
	e->sum.refs += e->gone.refs;
	if (e->before != NULL)
		bifang_outside_files_queue(t->row.id, e->before, t->ice);
	bifang_publish_forget(t);
	log_job(e, t, "expire", e->gone.snapshots);
}

static void
expire_archived(Oid relid, Expiry *e)
{
	BfIceExpiry rule;
	BifangTable t;

	bifang_commit_open(relid, &t);
	(void) bf_ice_expiry(t.ice->metadata, &rule);
	e->sum.snapshots += bifang_archive_expire(
		t.row.id, t.ice->metadata, e->max_age_ms >= 0 ? e->max_age_ms : rule.max_snapshot_age_ms);
}

/* Whoever keeps no history may be erasing rows. */
static void
purge_keys(Oid relid, int64 table_id)
{
	BifangTable t;

	bifang_commit_open(relid, &t);
	bifang_keys_purge(&t.options, table_id);
}

static void
expire_table(Oid relid, Expiry *e)
{
	int64 table_id = bifang_table_begin_commit(relid, "bifang.expire()");
	bool changed;

	if (table_id == 0)
		return;
	e->started_at = GetCurrentTimestamp();
	bifang_progress_begin(BIFANG_COMMAND_EXPIRE, relid);
	bifang_progress_phase(BIFANG_PHASE_METADATA);
	bifang_outside_follow_table(relid);
	changed = bifang_amend(relid, &(BifangAmendment){write_forgetting, NULL, NULL});
	changed |= advance_holders(relid, e);
	changed |= bifang_amend(relid, &(BifangAmendment){write_expiry, expired, e});
	warn_of_consumers(relid, e);
	expire_archived(relid, e);
	bifang_progress_phase(BIFANG_PHASE_LEDGERS);
	changed |= bifang_release_ledgers(relid, e->started_at);
	if (e->max_age_ms == 0)
		purge_keys(relid, table_id);
	bifang_progress_end();
	if (!changed)
		bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
}

void
bifang_expire_as_worker(Oid relid)
{
	expire_table(relid, &(Expiry){.max_age_ms = -1, .is_routine = true});
}

void
bifang_expire_all(Oid relid)
{
	expire_table(relid, &(Expiry){.max_age_ms = 0, .keep = 1, .is_quiet = true});
}

static int64
interval_ms(const Interval *i)
{
	const int64 ms = bf_age_ms(i->month, i->day, i->time);

	if (ms < 0)
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("older_than must be an interval of zero or more")));
	return ms;
}

Datum
bifang_expire(PG_FUNCTION_ARGS)
{
	Expiry e = {.max_age_ms = -1, .is_routine = MyBackendType == B_BG_WORKER};
	List *tables;
	ListCell *lc;
	Datum values[2];
	bool nulls[2] = {false};

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	if (!PG_ARGISNULL(1))
		e.max_age_ms = interval_ms(PG_GETARG_INTERVAL_P(1));
	if (!PG_ARGISNULL(2))
	{
		e.keep = PG_GETARG_INT32(2);
		if (e.keep < 1)
			ereport(ERROR,
					(errcode(ERRCODE_INVALID_PARAMETER_VALUE), errmsg("keep must be at least 1")));
	}
	tables = bifang_tables_of(PG_GETARG_OID(0));
	foreach (lc, tables)
		expire_table(lfirst_oid(lc), &e);
	values[0] = Int32GetDatum(e.sum.snapshots);
	values[1] = Int32GetDatum(e.sum.refs);
	return bifang_lake_row(fcinfo, values, nulls);
}
