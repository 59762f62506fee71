/*
 * pg/ingest/mirror/follow.c: takes one mirror from its stored shape and rows to the set's new
 * position.
 *
 * With publish_via_partition_root a change does not name its partition. That matters only while
 * partitions come, go or wait for their copy. Then the changes are routed: a row counts if it lies
 * within the bounds of a partition that was there all along. Vague partitions (bounds.h) are copied
 * again, because their rows cannot be told from those of the others.
 */
#include "pg/ingest/mirror/internal.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/held.h"
#include "pg/maintain/lag.h"
#include "pg/server/sql.h"
#include "pg/catalog/option/options.h"
#include "pg/ingest/mirror/bounds.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/ingest/mirror/target.h"
#include "pg/server/roles.h"

/* Above this size of held changes, a mirror that is waiting gets a new copy instead. */
#define HELD_BYTES_MAX ((int64) 256 << 20)

#define NO_BOUNDS "The rows of a partition cannot be told from the others."

typedef struct Following
{
	BifangRun *run;
	BifangMirror *mirror;
	Jsonb *json;
	MemoryContext cxt; /* of the changes */

	/* Results. */
	BifangPlan *plan;
	bool is_routed;
	List *pending;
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

/* ---- partitions ---- */

/* Before the foreign table is altered, and before any change: another leaf may have got rows within
 * these bounds since. Returns whether the leaf's last changes count. */
static bool
drop_leaf(const Following *f, const BfSourceShape *old, const BfSourceLeaf *leaf)
{
	const Oid target = f->mirror->target;
	const char *condition = bifang_bounds_of(old, leaf, target);
	BifangOptions o;

	bifang_options_get(target, &o);
	if (o.dropped_partitions == BF_DROPPED_KEEP && condition != NULL)
		f->plan->kept = bifang_bounds_keep(f->plan->kept, leaf->relid, condition);
	else if (o.dropped_partitions == BF_DROPPED_KEEP)
		ereport(WARNING,
				(errmsg("mirror \"%s\" keeps the rows of partition %s only until its next copy",
						get_rel_name(target), leaf->name),
				 errhint("Copy them into another table. Only lists, and ranges of numbers "
						 "or times, can be told from other rows.")));
	else if (condition != NULL)
		bifang_bounds_delete(condition, old, target);
	else
		bifang_replay_refuse(NO_BOUNDS);
	return o.dropped_partitions == BF_DROPPED_KEEP;
}

/* A stream names a partition only before its first change. A short-lived one may have more changes
 * than this round has read, so the next round needs a new stream, which names it again. */
static bool
needs_routing(const Following *f, const BfSourceShape *old)
{
	const BfSourceShape *now = f->plan->shape;

	if (!now->via_root)
		return false;
	if (bifang_replay_has_passing_leaf(
			&(BifangReplay){.run = f->run, .mirror = f->mirror, .old = old, .now = now}))
	{
		f->run->upstream->calls->end_reading(f->run->upstream);
		return true;
	}
	return f->mirror->has.pending != NIL ||
		   !equal(bifang_shape_leaf_oids(old), bifang_shape_leaf_oids(now));
}

/* Returns the leaves whose changes count. Those that are dropped come first, because another leaf
 * may have taken over their keys. */
static List *
follow_leaves(Following *f, const BfSourceShape *old)
{
	const BfSourceShape *now = f->plan->shape;
	const List *vague = f->is_routed ? bifang_bounds_vague(old, f->mirror->target) : NIL;
	List *counted = NIL;

	for (int i = 0; i < old->n_leaves; i++)
	{
		const BfSourceLeaf *leaf = &old->leaves[i];

		/* A vague leaf keeps its old rows while it waits for its copy. */
		if (list_member_oid(f->mirror->has.pending, leaf->relid) &&
			!list_member_oid(vague, leaf->relid))
			continue;
		if (bf_shape_leaf(now, leaf->relid) != NULL)
			counted = lappend_oid(counted, leaf->relid);
		else if (drop_leaf(f, old, leaf) && !f->is_routed)
			counted = lcons_oid(leaf->relid, counted);
	}
	counted = list_difference_oid(counted, vague);
	if (f->is_routed && (counted == NIL || (vague != NIL && f->plan->kept != NULL)))
		bifang_replay_refuse(NO_BOUNDS);
	f->pending = list_difference_oid(bifang_shape_leaf_oids(now), counted);
	return counted;
}

static ExprState *
test_for(const Following *f, const List *leaves, Relation target)
{
	const char *condition = bifang_bounds_of_all(f->plan->shape, leaves, RelationGetRelid(target));

	if (condition == NULL)
		bifang_replay_refuse(NO_BOUNDS);
	return bifang_bounds_compile(condition, f->plan->shape, target);
}

static void
route_changes(Following *f, Relation target)
{
	const BifangMirror *m = f->replay.mirror;
	const List *uncopied = list_difference_oid(m->leaves, m->has.copied);

	if (f->is_routed)
		f->replay.counted = test_for(f, m->leaves, target);
	if (m->has.copied_under != NIL && uncopied != NIL)
		f->replay.uncopied = test_for(f, uncopied, target);
}

/* ---- changes ---- */

static void
apply_changes(Following *f)
{
	BifangReplay *replay = &f->replay;
	MemoryContext caller = MemoryContextSwitchTo(f->cxt);
	Relation target = table_open(f->mirror->target, NoLock);
	ErrorContextCallback context = {error_context_stack, bifang_hint_at_bad_values,
									(void *) &replay->cast};

	replay->cast = bifang_row_cast_new(f->run->set, replay->now, target);
	if (replay->now->via_root)
		route_changes(f, target);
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

static void
follow(void *arg)
{
	Following *f = arg;
	const BifangRun *r = f->run;
	const BfSourceShape *old = bifang_mirror_shape(f->mirror);
	BifangMirror counted = *f->mirror;
	BifangIdentitySwitch before;

	if (bifang_set_is_local(r->set))
		bifang_source_check_rights(f->mirror->source, r->set->owner);
	if (r->runner != BIFANG_RUNNER_CALLER && f->mirror->trouble.failures > 0)
		bifang_capture_set("lock_timeout", "100ms");
	bifang_target_lock(r, list_make1_oid(f->mirror->target), RowExclusiveLock);
	before = bifang_become_owner(f->mirror->target);
	f->plan = bifang_plan(r->set, f->mirror, f->json);
	if (f->plan->needs_copy ||
		!bf_shape_follows(old, f->plan->shape, bifang_source_ids(f->mirror->has.pending)))
	{
		f->plan->needs_copy = true;
		bifang_become_again(before);
		return;
	}
	f->is_routed = needs_routing(f, old);
	counted.leaves = follow_leaves(f, old);
	bifang_target_alter(r, f->plan, f->mirror->target);
	if (f->plan->alters || list_length(f->plan->fields) != f->plan->shape->n_columns)
		bifang_target_find_fields(f->plan, f->mirror->target);
	f->replay = (BifangReplay){.run = r,
							   .mirror = &counted,
							   .old = old,
							   .now = f->plan->shape,
							   .skipped = list_difference_oid(f->mirror->leaves, counted.leaves)};
	if (bifang_held_exist(&counted, r->upstream->inbox))
		apply_changes(f);
	bifang_become_again(before);
}

/* ---- what becomes of the mirror ---- */

static void
record(const Following *f)
{
	BifangMirror *m = f->mirror;

	m->is_changed |= !equal(m->has.left_out, f->plan->left_out) || m->has.kept != f->plan->kept ||
					 !equal(m->has.pending, f->pending) || m->has.copied_under != NIL ||
					 !equal(m->has.fields, f->plan->fields) ||
					 (m->trouble.failures > 0 && f->pending == NIL);
	if (!equal(m->has.pending, f->pending))
	{
		m->copy_bytes = -1;
		m->trouble = (BifangFailures){0};
	}
	else if (f->pending == NIL)
		m->trouble = (BifangFailures){.retry_at = m->trouble.retry_at};
	bifang_mirror_set_shape(m, f->plan->shape);
	bifang_mirror_set_state(f->run->set, m, BIFANG_MIRROR_FOLLOWING);
	bifang_held_forget(m);
	m->has.left_out = f->plan->left_out;
	m->has.kept = f->plan->kept;
	m->has.fields = f->plan->fields;
	m->has.pending = f->pending;
	m->has.copied_under = m->has.copied = NIL;
	f->run->rows += f->replay.n_changes;
}

/* A worker gives this warning once for each mirror. */
static void
warn_of_copies(void *arg)
{
	static List *told = NIL;
	const Following *f = arg;
	MemoryContext caller;

	if (f->run->runner != BIFANG_RUNNER_CALLER && list_member_oid(told, f->mirror->target))
		return;
	caller = MemoryContextSwitchTo(TopMemoryContext);
	told = list_append_unique_oid(told, f->mirror->target);
	MemoryContextSwitchTo(caller);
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
	BifangRun *r = f->run;
	BifangMirror *m = f->mirror;

	if (error->sqlerrcode == BIFANG_NEEDS_COPY || bifang_row_cast_has_failed(f->replay.cast) ||
		(error->sqlerrcode == ERRCODE_NOT_NULL_VIOLATION && m->n_copies == 0) ||
		(ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_DATA_EXCEPTION && f->plan != NULL &&
		 f->plan->key == NIL))
	{
		bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_OUTDATED);
		if (f->plan != NULL && bf_shape_lacks_identity(f->plan->shape))
			(void) bifang_mirror_attempt(r, m->target, warn_of_copies, f);
		return;
	}
	bifang_round_note_failure(r, m, error, GetCurrentTimestamp());
	bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_WAITING);
	bifang_held_add(m, r->upstream->inbox);
	if (m->held_bytes > HELD_BYTES_MAX && m->trouble.failures > 1)
		bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_OUTDATED);
}

/* Its source is gone, so no copy can mend the mirror. */
static void
warn_of_last_changes(void *arg)
{
	const Following *f = arg;
	const char *name = get_rel_name(f->mirror->target);

	if (f->mirror->state == BIFANG_MIRROR_OUTDATED)
		ereport(WARNING,
				(errmsg("mirror \"%s\" lacks the last changes of its dropped source", name),
				 errhint("It shows an earlier state, such as the one before a TRUNCATE.")));
	else if (f->replay.n_changes > 0 && f->run->upstream->hides_truncate)
		ereport(
			WARNING,
			(errmsg("mirror \"%s\" may have rows that its source had removed before it was dropped",
					name),
			 errhint("That is so if its last changes came after a TRUNCATE, which the "
					 "publication leaves out.")));
}

void
bifang_follow_source(BifangRun *r, BifangMirror *m)
{
	Following f = {
		r, m, m->ends ? bifang_mirror_shape(m)->json : bifang_source_json(r->tables, m->source)};
	const ErrorData *error;

	if (bifang_mirror_shape(m)->json == NULL)
		complete_old_shape(m, f.json);
	f.cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang changes", ALLOCSET_DEFAULT_SIZES);
	error = bifang_mirror_attempt(r, m->target, follow, &f);
	if (error != NULL)
		record_failure(&f, error);
	else if (f.plan->needs_copy)
	{
		bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_OUTDATED);
		m->trouble = (BifangFailures){0};
	}
	else
		record(&f);
	MemoryContextDelete(f.cxt);
	if (!m->ends || m->state == BIFANG_MIRROR_WAITING)
		return;
	(void) bifang_mirror_attempt(r, m->target, warn_of_last_changes, &f);
	bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_DROPPED);
}
