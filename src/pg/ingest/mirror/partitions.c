/*
 * pg/ingest/mirror/partitions.c: a mirror follows the partitions that its source gets and loses.
 *
 * With publish_via_partition_root a change does not name its partition. That matters only while
 * partitions come, go or wait for their copy. Then the changes are routed: a row counts if it lies
 * outside the bounds of those partitions.
 *
 * A row within the bounds of a dropped partition may be of a vague one (bounds.c) that has taken
 * them over. If a change has such a row, or if those bounds are not known, the routing is wary: the
 * vague partitions are copied again, and a row counts if it lies within the bounds of another one.
 */
#include "pg/ingest/mirror/partitions.h"

#include "utils/lsyscache.h"

#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/dropped_partitions.h"
#include "pg/ingest/mirror/faults.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

#define NO_BOUNDS "The rows of a partition cannot be told from the others."

/* Returns whether the last changes of the leaves count. */
static bool
drop_leaves(BifangMirror *m, BifangPlan *p, const List *dropped)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	const char *all = bifang_bounds_of_some(old, dropped, m->target);
	const bool keeps = bifang_mirror_keeps_rows(m->target);

	if (!keeps && all == NULL)
		bifang_replay_refuse(NO_BOUNDS);
	if (!keeps)
		bifang_bounds_delete(all, old, m->target);
	bifang_foreach_oid (relid, keeps ? dropped : NIL)
	{
		const BfSourceLeaf *leaf = bf_shape_leaf(old, relid);
		const char *condition = bifang_bounds_of(old, leaf, m->target);

		/* Without bounds, the mark alone tells that the mirror has rows of the leaf. */
		p->kept = BIFANG_TEXT(bf_kept_add, p->kept, relid, condition != NULL ? condition : "false");
		if (condition == NULL)
			bifang_fault_note(
				m->target,
				psprintf("keeps the rows of partition %s only until its next copy", leaf->name));
	}
	return keeps;
}

/* Another server sends a detached table's changes like those that it had as a partition. Once the
 * table is dropped, nothing tells whether it was detached first. */
static void
note_detached(const BifangRun *r, const BifangMirror *m, const List *kept)
{
	bifang_foreach_oid (leaf, bifang_set_is_local(r->set) ? NIL : kept)
		if (leaf != m->source && (m->held_bytes > 0 || bifang_inbox_has(r->upstream->inbox, leaf)))
			bifang_fault_note(m->target,
							  "may have changes that a partition got after it was detached");
}

/* Changes are applied leaf by leaf. A vague leaf may have taken over the keys of another one before
 * it went too, and then their order counts. */
static bool
may_share_keys(const BifangRun *r, BifangMirror *m, const List *dropped)
{
	bifang_foreach_oid (
		leaf, list_length(dropped) > 1
				  ? bifang_leaves_without_bounds(bifang_mirror_shape(m), dropped, m->target)
				  : NIL)
		if (m->held_bytes > 0 || bifang_inbox_has(r->upstream->inbox, leaf))
			return true;
	return false;
}

/* A stream names a partition only before its first change. A short-lived one may have more changes
 * than this round has read, so the next round needs a new stream, which names it again. */
static bool
has_passing_leaf(const BifangRun *r, BifangMirror *m, const BfSourceShape *now)
{
	const bool keeps =
		bf_shape_leaf(now, now->relid) == NULL && (m->ends || bifang_mirror_keeps_rows(m->target));
	const bool found = (keeps || now->via_root) &&
					   bifang_replay_has_transient_leaf(&(BifangReplay){
						   .run = r, .mirror = m, .old = bifang_mirror_shape(m), .now = now});

	if (found && keeps)
		bifang_fault_note(
			m->target, "lacks the rows of a partition that came and went before the mirror saw it");
	if (found && now->via_root)
		r->upstream->calls->end_reading(r->upstream);
	return found;
}

/* A vague leaf may have had rows within the bounds of a new one, and has lost them in changes that
 * do not count. Such rows stay if they lie among the kept ones. */
static void
clear_new_bounds(BifangMirror *m, const BifangPlan *p, const List *leaves, const char *condition)
{
	if (p->kept != NULL)
		(void) bifang_note_shared_bounds(m->target, p, leaves);
	bifang_bounds_delete(p->kept != NULL ? psprintf("(%s) AND (%s) IS NOT TRUE", condition, p->kept)
										 : condition,
						 p->shape, m->target);
}

/* Returns the leaves that must be copied again, although they have stayed. */
static List *
plan_routing(BifangMirror *m, const BifangPlan *p, const List *gone, const List *stayed,
			 BifangLeafChanges *out)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	const List *lacking = list_difference_oid(bifang_shape_leaf_oids(p->shape), stayed);
	List *vague = list_union_oid(bifang_leaves_without_bounds(old, stayed, m->target),
								 bifang_leaves_without_bounds(p->shape, stayed, m->target));
	const char *new_bounds = bifang_bounds_of_all(p->shape, lacking, m->target);

	if (vague == NIL)
		return NIL;
	out->doubtful = bifang_bounds_of_all(old, gone, m->target);
	if (out->is_wary || out->doubtful == NULL || new_bounds == NULL)
	{
		out->doubtful = NULL;
		return vague;
	}
	if (list_difference_oid(lacking, m->has.pending) != NIL)
		clear_new_bounds(m, p, lacking, new_bounds);
	return NIL;
}

void
bifang_partitions_follow(const BifangRun *r, BifangMirror *m, BifangPlan *p, BifangLeafChanges *out)
{
	const BfSourceShape *old = bifang_mirror_shape(m);
	const List *before = bifang_shape_leaf_oids(old);
	const List *after = bifang_shape_leaf_oids(p->shape);
	const List *gone = list_difference_oid(before, after);
	List *stayed = list_difference_oid(list_difference_oid(before, gone), m->has.pending);
	List *dropped = list_difference_oid(gone, m->has.pending);
	const List *copied_again = NIL;
	const List *vague;

	out->added = list_difference_oid(after, before);
	out->is_wary |= has_passing_leaf(r, m, p->shape) && p->shape->via_root;
	out->is_routed =
		p->shape->via_root && (out->is_wary || m->has.pending != NIL || !equal(before, after));
	/* The plan's shape gets the mirror's columns as they are before it is altered. */
	bifang_foreach (const BifangPlannedColumn, column, p->columns)
		if (column->source != NULL)
			column->source->target = column->attnum;
	/* Without a key or bounds, only a whole copy replaces the kept rows of a leaf that is back. */
	bifang_foreach_oid (leaf, out->added)
		if (bf_kept_has(p->kept, leaf) &&
			(p->key == NIL ||
			 bifang_bounds_of(p->shape, bf_shape_leaf(p->shape, leaf), m->target) == NULL))
			bifang_replay_refuse("A partition has come back.");
	/* DETACH CONCURRENTLY hides a partition first, and then waits for its writers. */
	if (list_length(dropped) < list_length(gone) ||
		(p->key != NIL && may_share_keys(r, m, dropped)) ||
		(gone != NIL && (old->hides_truncate || p->shape->hides_truncate ||
						 bifang_shape_member(p->shape->json, "detaching") != NULL)))
		bifang_kept_rows_note_loss(m->target);
	/* A vague leaf keeps its old rows while it waits for its copy. */
	vague = out->is_routed ? bifang_leaves_without_bounds(old, m->has.pending, m->target) : NIL;
	dropped = list_concat(dropped, list_difference_oid(vague, after));
	/* Dropped leaves come first, because another leaf may have taken over their keys. */
	out->counted = dropped != NIL && drop_leaves(m, p, dropped) && !out->is_routed ? dropped : NIL;
	note_detached(r, m, m->ends ? stayed : out->counted);
	if (out->is_routed)
		copied_again = plan_routing(m, p, gone, stayed, out);
	out->counted = list_concat(out->counted, list_difference_oid(stayed, copied_again));
	if (out->is_routed && (out->counted == NIL || (copied_again != NIL && p->kept != NULL)))
		bifang_replay_refuse(NO_BOUNDS);
	out->pending = list_difference_oid(after, out->counted);
}

static ExprState *
test_for(const char *condition, const BifangReplay *replay, Relation target)
{
	if (condition == NULL)
		bifang_replay_refuse(NO_BOUNDS);
	return bifang_bounds_compile(condition, replay->now, target);
}

void
bifang_partitions_route(const BifangLeafChanges *leaves, BifangReplay *replay, Relation target)
{
	const BifangMirrorContents *has = &replay->mirror->has;
	const List *uncopied = list_difference_oid(leaves->counted, has->copied);
	const Oid relid = RelationGetRelid(target);
	/* Without `doubtful`, rows of partitions that are gone must fail the test. */
	char *(*const bounds_of)(const BfSourceShape *, const List *, Oid) =
		leaves->is_routed && leaves->doubtful == NULL ? bifang_bounds_of_all
													  : bifang_bounds_of_some;

	if (leaves->is_routed)
		replay->counted = test_for(bounds_of(replay->now, leaves->counted, relid), replay, target);
	if (has->copied_under != NIL && uncopied != NIL)
		replay->uncopied = test_for(bounds_of(replay->now, uncopied, relid), replay, target);
	if (leaves->doubtful != NULL)
		replay->doubtful = test_for(leaves->doubtful, replay, target);
}
