/*
 * pg/ingest/mirror/round.c: reads a set's changes, and moves its mirrors to their end.
 */
#include "pg/ingest/mirror/run.h"

#include "access/xact.h"
#include "storage/proc.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/held.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/shape.h"
#include "pg/server/sql.h"
#include "pg/catalog/identity.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/mirror/positions.h"
#include "pg/ingest/mirror/staging.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"

#define READ_MS 1000
#define DESCRIBE_MS 2000 /* how often an idle source's catalog is read again */

/* ---- the slot ---- */

static void
outdate_all(BifangMirrorSet *set, bool had_slot)
{
	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		if (bifang_mirror_takes_changes(m))
			bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
		m->has.by_names |= had_slot;
		m->entries = NIL;
		m->trouble = (BifangFailures){0};
		m->is_changed = true;
	}
}

static void
refuse_slot(const BifangMirrorSet *set, const char *problem)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("the mirror cannot continue from replication slot \"%s\"", set->slot),
					errdetail_internal("%s", problem),
					errhint("Ingest in a transaction of its own, which copies the source again.")));
}

/* A new slot waits for all running transactions, also for this one if it has written. */
static void
renew_slot(BifangRun *r, const char *problem)
{
	BifangMirrorSet *set = r->set;
	const XLogRecPtr before = set->applied_lsn;
	const bool had_slot = set->history != NULL;
	const int level = NewGUCNestLevel();

	if (r->runner == BIFANG_RUNNER_COPIER ||
		(problem[0] != '\0' && TransactionIdIsValid(GetTopTransactionIdIfAny())))
		refuse_slot(set, problem);
	if (problem[0] != '\0')
		ereport(WARNING, (errmsg("replication slot \"%s\" is lost, so its mirrors are copied again",
								 set->slot),
						  errdetail_internal("%s", problem)));
	if (r->runner == BIFANG_RUNNER_FOLLOWER)
	{
		bifang_capture_set("lock_timeout", "0");
		PopActiveSnapshot(); /* CREATE INDEX CONCURRENTLY would wait with the slot */
	}
	/* A job waits as long as it can, before a transaction that waits for it would find a deadlock.
	 */
	else if (r->patience_ms >= 0 && LockTimeout > 0)
		bifang_capture_set(
			"lock_timeout",
			psprintf("%d",
					 Max(LockTimeout,
						 pg_strtoint32(GetConfigOptionResetString("deadlock_timeout")) / 4 * 3)));
	(void) bifang_set_lock(bifang_set_id(set), BIFANG_SET_RENEWAL, true);
	set->slot_created_at = GetCurrentTimestamp();
	r->upstream->calls->create_slot(r->upstream, set);
	if (r->runner == BIFANG_RUNNER_FOLLOWER)
		PushActiveSnapshot(GetTransactionSnapshot());
	AtEOXact_GUC(true, level);
	bifang_inbox_clear(r->upstream->inbox);
	r->upstream->confirmed = InvalidXLogRecPtr;
	r->upstream->reached = set->slot_start = set->applied_lsn;
	set->applied_lsn = before;
	outdate_all(set, had_slot);
	set->applied_lsn = set->slot_start;
	r->leader = NULL;
	set->is_committed = false;
	set->digest = NULL;
}

/* ---- reading ---- */

static bool
is_reconciled(const BifangRun *r, const BifangSourceTables *tables)
{
	BifangMirror *m = r->set->mirrors != NIL ? linitial(r->set->mirrors) : NULL;

	if (bifang_set_rules(r->set)->follows_schema)
		return r->set->digest != NULL && strcmp(r->set->digest, tables->digest) == 0;
	return m != NULL && bifang_mirror_shape(m) != NULL &&
		   (bifang_mirror_shape(m)->json == NULL ||
			bifang_json_equal(bifang_mirror_shape(m)->json, bifang_source_json(tables, m->source)));
}

/* The answer must not change between reading and applying. */
static bool
is_retried(const BifangRun *r, const BifangMirror *m)
{
	return m->state == BIFANG_MIRROR_WAITING &&
		   (m->trouble.failures == 0 ||
			m->trouble.retry_at <= GetCurrentTransactionStartTimestamp() ||
			r->runner == BIFANG_RUNNER_CALLER);
}

/* Returns why the slot cannot go on, or NULL. */
static const char *
read_changes(BifangRun *r, bool is_exact)
{
	BifangUpstream *u = r->upstream;
	BifangMirrorSet *set = r->set;
	const BifangMirrorSet *leader = is_exact ? NULL : r->leader;
	const TimestampTz now = GetCurrentTimestamp();
	const bool is_follower = r->runner == BIFANG_RUNNER_FOLLOWER;
	BifangReadLimit limit = {
		leader != NULL ? leader->applied_lsn : u->calls->position(u, set, is_exact || !is_follower),
		is_exact ? PG_INT64_MAX : r->at_most,
		is_exact || !is_follower ? DT_NOEND : TimestampTzPlusMilliseconds(now, READ_MS)};
	const char *problem = NULL;
	List *leaves = NIL;

	bifang_foreach (const BifangMirror, m, set->mirrors)
		if (bifang_mirror_takes_changes(m))
			leaves = list_concat(leaves, m->leaves);
	u->n_changes = 0;
	if (limit.end > u->reached || !is_follower)
		problem = u->calls->read(u, set, leaves, &limit);
	set->caught_up = u->reached >= limit.end;
	set->report.lag_bytes = set->caught_up ? 0 : (int64) (limit.end - u->reached);
	r->read_at = !set->caught_up  ? Max(u->last_commit, set->applied_at)
				 : leader != NULL ? leader->applied_at
								  : now;
	return problem;
}

/* Reads until the catalog is the same before and after. Returns the one before, which differs from
 * r->tables if DDL has kept coming, or NULL with the slot's problem. */
static const BifangSourceTables *
settle(BifangRun *r, bool is_exact, const char **problem)
{
	BifangUpstream *u = r->upstream;
	/* A call of bifang.mirror_schema() may have seen a newer catalog than the upstream has. */
	const BifangSourceTables *before =
		u->tables != NULL && r->set->digest != NULL ? u->tables : bifang_describe(u, r->set);
	const int tries = bifang_set_rules(r->set)->settle_tries;

	is_exact |= !is_reconciled(r, before);
	bifang_foreach (const BifangMirror, m, r->set->mirrors)
		is_exact |= is_retried(r, m);
	for (int i = 1;; i++)
	{
		const XLogRecPtr reached = u->reached;

		*problem = read_changes(r, is_exact);
		if (*problem != NULL)
			return NULL;
		r->tables = before;
		if (u->reached > reached || u->has_published ||
			TimestampDifferenceExceeds(before->checked_at, GetCurrentTimestamp(), DESCRIBE_MS))
			r->tables = bifang_describe(u, r->set);
		if (r->tables == before || i == tries)
			return before;
		before = r->tables;
		is_exact = true;
	}
}

/* ---- applying ---- */

/* A caller sees the DDL of its own transaction, but cannot read yet what that has written. Returns
 * the leaves that have both. */
static List *
leaves_ahead(const BifangRun *r, const BifangMirror *m)
{
	const bool is_possible = r->runner == BIFANG_RUNNER_CALLER && bifang_set_is_local(r->set);
	List *leaves = NIL;

	bifang_foreach_oid (leaf, is_possible ? m->leaves : NIL)
		if (bifang_leaf_is_written_and_altered(leaf, m->source))
			leaves = lappend_oid(leaves, leaf);
	return leaves;
}

/* Must the changes be held, because the source's catalog is not the one at their end? */
static bool
is_moving(const BifangRun *r, const BifangSourceTables *before, BifangMirror *m)
{
	const List *ahead = leaves_ahead(r, m);
	Jsonb *json =
		before != r->tables || ahead != NIL ? bifang_source_json(r->tables, m->source) : NULL;
	const bool has_changed =
		before != r->tables && !bifang_json_equal(bifang_source_json(before, m->source), json);
	const List *leaves =
		ahead != NIL && json != NULL ? bifang_shape_leaf_oids(bifang_shape_parse(json)) : NIL;

	if (bifang_set_rules(r->set)->holds_changes)
		return has_changed || (ahead != NIL && !equal(leaves, m->leaves));
	if (has_changed)
		bifang_upstream_refuse_changed(bifang_mirror_shape(m));
	if (list_difference_oid(ahead, leaves) != NIL && bifang_mirror_keeps_rows(m->target))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_IN_USE),
				 errmsg("cannot keep a partition that this transaction has written and dropped"),
				 errhint("Commit the transaction first.")));
	return false;
}

/* Changes that are still to come with the former columns could be taken for those of later ones. A
 * leaf that this transaction has altered has no other writers. */
static void
follow(BifangRun *r, BifangMirror *m)
{
	const int n_columns = list_length(m->has.targets);
	bool has_writers = false;

	bifang_foreach_oid (leaf, r->runner == BIFANG_RUNNER_CALLER && !m->ends ? m->leaves : NIL)
		has_writers |= !bifang_table_is_altered(leaf);
	if (has_writers && bifang_writers_need_commit(r, m))
	{
		bifang_copy_later(r->set, m);
		return;
	}
	bifang_follow_source(r, m);
	if (list_length(m->has.targets) != n_columns && leaves_ahead(r, m) != NIL)
		bifang_copy_later(r->set, m);
}

/* True if a change of the source's catalog may concern the mirror. Mirrors share their enums. */
static bool
is_concerned(const BifangRun *r, BifangMirror *m)
{
	const BfSourceShape *shape = bifang_mirror_shape(m);

	return !bifang_set_rules(r->set)->follows_schema || r->set->digest == NULL || shape == NULL ||
		   !bifang_json_equal(shape->json, bifang_source_json(r->tables, m->source)) ||
		   bifang_types_may_change(r->set, shape);
}

static void
apply_all(BifangRun *r, const BifangSourceTables *before, bool is_same)
{
	BifangInbox *inbox = r->upstream->inbox;

	bifang_foreach (BifangMirror, m, r->set->mirrors)
	{
		bool moves;

		if (m->ends && (m->state == BIFANG_MIRROR_OUTDATED || m->state == BIFANG_MIRROR_LEFT_OUT))
			bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_DROPPED);
		if (!bifang_mirror_takes_changes(m))
			continue;
		moves = is_moving(r, before, m);
		if (moves && m->state == BIFANG_MIRROR_FOLLOWING)
			bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_WAITING);
		if (moves || m->state == BIFANG_MIRROR_COPYING ||
			(m->state == BIFANG_MIRROR_WAITING && !is_retried(r, m)))
			bifang_held_add(m, inbox, bifang_source_json(r->tables, m->source));
		else if ((!is_same && is_concerned(r, m)) || m->ends || m->state == BIFANG_MIRROR_WAITING ||
				 bifang_held_exist(m, inbox))
			follow(r, m);
	}
	bifang_follow_finish(r);
	bifang_inbox_clear(inbox);
}

static void
advance(BifangRun *r, const BifangSourceTables *before)
{
	BifangMirrorSet *set = r->set;
	const bool follows_schema = bifang_set_rules(set)->follows_schema;
	const bool is_same = follows_schema && is_reconciled(r, r->tables);
	bool has_waiting = false;

	if (follows_schema)
	{
		bifang_members_check_targets(set);
		bifang_foreach (const BifangMirror, m, set->mirrors)
			has_waiting |= m->state == BIFANG_MIRROR_WAITING;
		if (!is_same || has_waiting)
			bifang_members_reconcile(set, r->tables, is_same);
	}
	else if (bifang_source_json(r->tables, ((BifangMirror *) linitial(set->mirrors))->source) ==
			 NULL)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_TABLE),
				 errmsg("the source of mirror \"%s\" no longer exists", get_rel_name(r->asked)),
				 errhint("Call bifang.drop_mirror().")));
	apply_all(r, before, is_same);
	bifang_mirrors_note_advance(set);
	set->digest = !follows_schema || bifang_enums_relabel_idle(r, is_same)
					  ? pstrdup(r->tables->digest)
					  : NULL;
	set->applied_lsn = r->upstream->reached;
	set->applied_at = r->read_at;
	if (r->upstream->history != NULL)
		set->history = pstrdup(r->upstream->history);
	r->must_store |= !is_same;
	r->is_published &= is_same;
	if (!is_same ||
		(r->upstream->publish_at != 0 && r->upstream->publish_at <= GetCurrentTimestamp()))
		bifang_round_publish(r);
}

/* Returns why the slot cannot go on, or NULL. */
static const char *
try_pass(BifangRun *r, bool is_exact)
{
	const char *problem;
	const BifangSourceTables *before = settle(r, is_exact, &problem);

	if (before != NULL)
		advance(r, before);
	return problem;
}

/* The first pass of the next round meets the same problem, and replaces the slot. */
static void
run_further_pass(BifangRun *r, bool is_exact)
{
	const char *problem = try_pass(r, is_exact);

	if (problem != NULL)
		refuse_slot(r->set, problem);
}

/* The steps of a copy wait for the position, and so does a join with another set's mirror. */
static bool
is_worth_storing(const BifangRun *r, const BifangMirrorSet *stored)
{
	const XLogRecPtr stored_lsn = stored->applied_lsn;
	bool worth = r->must_store || r->runner != BIFANG_RUNNER_FOLLOWER || r->rows > 0 ||
				 r->set->error != NULL || bifang_set_has_earlier_wal(stored, r->set) ||
				 TimestampDifferenceExceeds(stored->applied_at, r->set->applied_at,
											bifang_worker_naptime_s * 1000);

	bifang_foreach (const BifangMirror, m, r->set->mirrors)
		worth |= m->is_changed || m->is_removed ||
				 (m->state == BIFANG_MIRROR_COPYING && !bifang_set_is_local(r->set) &&
				  r->set->applied_lsn > stored_lsn);
	return worth || bifang_set_is_locked(bifang_set_id(r->set), BIFANG_SET_AWAITED) ||
		   (r->set->applied_lsn > stored_lsn && bifang_other_set_is_ahead(r->set, stored_lsn));
}

/* A follower commits a new slot before it reads it. */
void
bifang_run_round(BifangRun *r)
{
	BifangMirrorSet *set = r->set;
	const BifangMirrorSet stored = *set;
	const char *problem = r->renews_slot ? "" : bifang_round_open(r);

	bifang_catalog_check_adopted();
	if (problem == NULL && set->is_committed)
		bifang_upstream_confirm(r->upstream, bifang_set_position(set));
	if (problem == NULL)
		problem = try_pass(r, r->runner == BIFANG_RUNNER_COPIER);
	if (problem != NULL)
	{
		renew_slot(r, problem);
		r->has_more = r->must_store = true;
	}
	if (problem != NULL && r->runner != BIFANG_RUNNER_FOLLOWER)
		run_further_pass(r, false);
	if (problem == NULL || r->runner != BIFANG_RUNNER_FOLLOWER)
	{
		while (bifang_copies_make(r))
			run_further_pass(r, true);
		r->has_more |= !set->caught_up;
	}
	/* A single mirror that waits for its copy has no age of its own. */
	if (!bifang_set_rules(set)->follows_schema &&
		bifang_mirror_lacks_rows(linitial(set->mirrors)) && r->rows == 0)
		set->applied_at = stored.applied_at;
	bifang_staging_sweep(set);
	bifang_faults_record(set);
	r->is_stored = is_worth_storing(r, &stored);
	set->error = NULL;
	if (r->is_stored)
		bifang_set_store(set);
}

void
bifang_run_copies(BifangRun *r)
{
	if (!bifang_copies_make_large(r))
		return;
	r->patience_ms = 0;
	bifang_run_round(r);
}
