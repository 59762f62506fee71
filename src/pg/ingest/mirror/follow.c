/*
 * pg/ingest/mirror/follow.c: takes one mirror from its stored shape and rows to the set's new
 * position.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/held.h"
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/ingest/mirror/dropped_partitions.h"
#include "pg/ingest/mirror/equal_rows.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/ingest/mirror/partitions.h"
#include "pg/maintain/lag.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/server/sql.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

/* Above this size of held changes, a mirror that is waiting gets a new copy instead. */
#define HELD_BYTES_MAX ((int64) 256 << 20)

/* At the end of a pass, its work is at stake. */
#define LAST_PATIENCE_MS 2000

typedef struct Following
{
	BifangRun *run;
	BifangMirror *mirror;
	Jsonb *json;
	MemoryContext cxt; /* of the changes */

	/* Results. */
	BifangPlan *plan;
	BifangLeafChanges leaves;
	Oid shadow; /* that is still to be ended */
	bool is_altering;
	bool is_filled;	  /* its rows were written again, with the default of a new column */
	bool is_outdated; /* it needs a whole copy, although its changes are applied */
	BifangReplay replay;
} Following;

/* Release 0.3 stored less, which is enough if nothing has changed. */
static void
complete_old_shape(BifangMirror *m, Jsonb *json)
{
	BfSourceShape *now = bifang_shape_parse(json);

	if (bf_shape_take_targets(bifang_mirror_shape(m), now))
		bifang_mirror_set_shape(m, now);
}

/* ---- changes ---- */

static void
apply_changes(Following *f, Oid relid)
{
	BifangReplay *replay = &f->replay;
	MemoryContext caller = MemoryContextSwitchTo(f->cxt);
	Relation target = table_open(relid, RowExclusiveLock);
	ErrorContextCallback context = {error_context_stack, bifang_hint_at_bad_values,
									(void *) &replay->cast};

	replay->cast = bifang_row_cast_new(f->run->set, replay->now, target);
	if (replay->now->via_root)
		bifang_partitions_route(&f->leaves, replay, target);
	error_context_stack = &context;
	if (bifang_row_cast_key_positions(replay->cast) == NIL)
		bifang_replay_by_values(replay, target);
	else
	{
		BifangDelta *delta =
			bifang_delta_new(&(BifangDeltaSpec){.table = target,
												.rules = &bifang_mirror_writes,
												.desc = RelationGetDescr(target),
												.userid = GetUserId(),
												.row_is_missing = bifang_replay_lacks_row});

		bifang_replay_into(replay, delta);
		bifang_delta_write(delta);
	}
	error_context_stack = context.previous;
	table_close(target, NoLock);
	MemoryContextSwitchTo(caller);
}

/* Returns the table to write. A mirror that gets other columns is written through a shadow table,
 * so its queries go on. That work is not begun while a long query would keep the mirror from its
 * end. */
static Oid
alter(Following *f)
{
	const Oid target = f->mirror->target;

	f->is_altering = true;
	if (f->plan->alters && bifang_shadow_is_possible(target, true))
	{
		if (f->run->runner != BIFANG_RUNNER_CALLER)
			bifang_target_await_users(f->run, target);
		f->shadow = bifang_shadow_begin(f->plan, target);
	}
	else
		bifang_target_alter(f->run, f->plan, target);
	f->is_filled =
		bifang_initial_values_write(f->run, f->plan, OidIsValid(f->shadow) ? f->shadow : target);
	f->is_altering = false;
	return OidIsValid(f->shadow) ? f->shadow : target;
}

static void
finish_table(void *arg)
{
	Following *f = arg;
	const BifangIdentitySwitch before = bifang_become_owner(f->mirror->target);

	if (OidIsValid(f->shadow))
		bifang_shadow_end(f->run, f->plan, f->mirror->target, f->shadow);
	f->shadow = InvalidOid;
	if (f->plan->alters || list_length(f->plan->fields) != f->plan->shape->n_columns)
		bifang_target_find_fields(f->plan, f->mirror->target);
	/* A new leaf may have the rows of a dropped one. Without a key, a whole copy matches them. */
	if (f->plan->key == NIL && f->plan->kept != NULL && f->leaves.added != NIL &&
		bifang_note_shared_bounds(f->mirror->target, f->plan, f->leaves.added))
		f->is_outdated =
			bifang_bounds_of_some(f->plan->shape, f->leaves.added, f->mirror->target) != NULL;
	bifang_become_again(before);
}

static void
follow(void *arg)
{
	Following *f = arg;
	const BifangRun *r = f->run;
	const BfSourceShape *old = bifang_mirror_shape(f->mirror);
	BifangMirror counted = *f->mirror;
	BifangIdentitySwitch before;
	Oid written;

	if (bifang_set_is_local(r->set))
		bifang_source_check_rights(f->mirror->source, r->set->owner);
	if (r->runner != BIFANG_RUNNER_CALLER && f->mirror->trouble.failures > 0)
		bifang_capture_set("lock_timeout", "100ms");
	bifang_target_lock(r, list_make1_oid(f->mirror->target), RowExclusiveLock);
	/* The shape of a dropped table may have former labels. */
	if (!f->mirror->ends && (r->set->digest == NULL || !bifang_json_equal(old->json, f->json)))
		(void) bifang_types_provide(r->set, f->mirror, f->json);
	before = bifang_become_owner(f->mirror->target);
	f->plan = bifang_plan(r->set, f->mirror, f->json);
	/* The last changes of a dropped table may be older or newer than a rename. */
	f->plan->needs_copy |=
		!bf_shape_follows(old, f->plan->shape, bifang_source_ids(f->mirror->has.pending)) ||
		(f->mirror->ends && bifang_held_exist(f->mirror, r->upstream->inbox) &&
		 bifang_labels_are_reused(r, old));
	if (f->plan->needs_copy)
	{
		bifang_become_again(before);
		return;
	}
	/* Its source is gone, so no catalog tells of a TRUNCATE between its last changes. */
	if (f->mirror->ends && (r->upstream->hides_truncate || old->hides_truncate) &&
		bifang_held_exist(f->mirror, r->upstream->inbox))
		bifang_fault_note(f->mirror->target,
						  "may have rows that its source had removed before it was dropped");
	bifang_partitions_follow(r, f->mirror, f->plan, &f->leaves);
	counted.leaves = f->leaves.counted;
	written = alter(f);
	f->replay = (BifangReplay){.run = r,
							   .mirror = &counted,
							   .old = old,
							   .now = f->plan->shape,
							   .skipped = list_difference_oid(f->mirror->leaves, counted.leaves)};
	if (bifang_held_exist(&counted, r->upstream->inbox))
		apply_changes(f, written);
	/* Other engines see the new column at once. */
	if (f->is_filled)
		bifang_flush_own_rows(written);
	bifang_become_again(before);
	if (!OidIsValid(f->shadow) || !r->defers_locks || f->mirror->trouble.failures > 0 ||
		f->mirror->ends)
		finish_table(f);
}

/* ---- what becomes of the mirror ---- */

static void
note_new_rows(const Following *f)
{
	BifangMirror *m = f->mirror;
	const BifangUpstream *u = f->run->upstream;
	const bool is_reshaped = m->has.copied_under != NIL || !equal(m->has.fields, f->plan->fields) ||
							 !equal(m->leaves, bifang_shape_leaf_oids(f->plan->shape));

	if (!is_reshaped && f->replay.n_changes == 0)
		return;
	m->has_new_rows = m->is_changed = true;
	/* A mirror that has waited may have changes from an earlier connection. */
	m->changed_lsn =
		is_reshaped || m->state != BIFANG_MIRROR_FOLLOWING ? u->reached : u->changed_lsn;
}

static void
record(const Following *f)
{
	BifangMirror *m = f->mirror;

	m->is_changed |= !equal(m->has.left_out, f->plan->left_out) || m->has.kept != f->plan->kept ||
					 !equal(m->has.pending, f->leaves.pending) || m->has.copied_under != NIL ||
					 !equal(m->has.fields, f->plan->fields) ||
					 (m->trouble.failures > 0 && f->leaves.pending == NIL);
	if (!equal(m->has.pending, f->leaves.pending))
	{
		m->copy_bytes = -1;
		m->trouble = (BifangFailures){0};
	}
	else if (f->leaves.pending == NIL)
		m->trouble = (BifangFailures){.retry_at = m->trouble.retry_at};
	note_new_rows(f);
	bifang_writers_note_types(f->run, m, f->plan->shape);
	bifang_alerts_note_renames(m, f->plan->shape);
	bifang_mirror_set_shape(m, f->plan->shape);
	bifang_mirror_set_state(f->run->set, m, BIFANG_MIRROR_FOLLOWING);
	bifang_held_forget(m);
	m->has.left_out = f->plan->left_out;
	m->has.kept = f->plan->kept;
	m->has.fields = f->plan->fields;
	m->has.pending = f->leaves.pending;
	m->has.copied_under = m->has.copied = NIL;
	bifang_alerts_forget_ended(m);
	f->run->rows += f->replay.n_changes;
	if (f->is_outdated)
		bifang_mirror_set_state(f->run->set, m, BIFANG_MIRROR_OUTDATED);
}

/* A worker gives this warning once for each mirror. */
static void
warn_of_copies(void *arg)
{
	static List *told = NIL;
	const Following *f = arg;

	if (f->run->runner != BIFANG_RUNNER_CALLER && !bifang_is_first_time(&told, f->mirror->target))
		return;
	ereport(WARNING,
			(errmsg("mirror \"%s\" needs a new copy for each UPDATE or DELETE of its source",
					get_rel_name(f->mirror->target)),
			 errhint("Give the source a primary key, or REPLICA IDENTITY FULL. Its partitions need "
					 "the same identity.")));
}

/* A copy cures a value that cannot be cast, once the source has another. One that the lake refuses
 * needs no copy, because only the last change of a key is written. */
static void
record_failure(Following *f, const ErrorData *error)
{
	BifangMirror *m = f->mirror;

	if (error->sqlerrcode == BIFANG_NEEDS_COPY || bifang_row_cast_has_failed(f->replay.cast) ||
		(error->sqlerrcode == ERRCODE_NOT_NULL_VIOLATION && m->n_copies == 0) ||
		(ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_DATA_EXCEPTION && f->plan != NULL &&
		 (f->plan->key == NIL || f->is_altering)))
	{
		bifang_mirror_set_state(f->run->set, m, BIFANG_MIRROR_OUTDATED);
		if (f->plan != NULL && bf_shape_lacks_identity(f->plan->shape))
			(void) bifang_mirror_attempt(f->run, m->target, warn_of_copies, f);
		return;
	}
	bifang_round_note_failure(f->run, m, error, GetCurrentTimestamp());
	bifang_mirror_set_state(f->run->set, m, BIFANG_MIRROR_WAITING);
	bifang_held_add(m, f->run->upstream->inbox, f->json);
	if (m->held_bytes > HELD_BYTES_MAX && m->trouble.failures > 1)
		bifang_mirror_set_state(f->run->set, m, BIFANG_MIRROR_OUTDATED);
}

static const ErrorData *
attempt(Following *f, bool is_wary)
{
	*f = (Following){f->run, f->mirror, f->json, f->cxt, .leaves.is_wary = is_wary};
	return bifang_mirror_attempt(f->run, f->mirror->target, follow, f);
}

void
bifang_follow_source(BifangRun *r, BifangMirror *m)
{
	Following *f = palloc(sizeof *f);
	const ErrorData *error;

	*f = (Following){
		r, m, m->ends ? bifang_mirror_shape(m)->json : bifang_source_json(r->tables, m->source),
		AllocSetContextCreate(CurrentMemoryContext, "bifang changes", ALLOCSET_DEFAULT_SIZES)};
	if (bifang_mirror_shape(m)->json == NULL)
		complete_old_shape(m, f->json);
	error = attempt(f, false);
	if (error != NULL && f->replay.has_doubts)
		error = attempt(f, true);
	if (error != NULL)
		record_failure(f, error);
	else if (f->plan->needs_copy)
	{
		bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_OUTDATED);
		m->trouble = (BifangFailures){0};
	}
	else if (OidIsValid(f->shadow))
		r->deferred = lappend(r->deferred, f);
	else
		record(f);
	MemoryContextDelete(f->cxt);
	if (m->ends && m->state != BIFANG_MIRROR_WAITING)
		bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_DROPPED);
}

/* An error fails the round. The next one defers nothing, so there it stops only its own mirror. */
void
bifang_follow_finish(BifangRun *r)
{
	const int patience_ms = r->patience_ms;

	r->patience_ms = LAST_PATIENCE_MS;
	bifang_foreach (Following, f, r->deferred)
	{
		bifang_mirror_work(r, f->mirror->target, finish_table, f);
		record(f);
	}
	r->patience_ms = patience_ms;
	r->deferred = NIL;
}
