/*
 * pg/ingest/mirror/copies.c: which copies are made, and by whom.
 *
 * A round makes small copies itself, so their mirrors never leave the set's moment. The copier gets
 * one group at a time: a large table, or the mirrors that stopped at the same moment. Those come
 * back together, so a join of them never sees two moments.
 */
#include "pg/ingest/mirror/internal.h"

#include "utils/timestamp.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/server/lists.h"

#define SMALL_TABLES_MAX 16
#define GROUP_TABLES_MAX 200 /* each needs entries of the lock table */
#define COPIES_IN_ONE_RUN 2

/* ---- groups ---- */

static bool
is_due(const BifangRun *r, const BifangMirror *m, TimestampTz now)
{
	if (!bifang_mirror_lacks_rows(m) || m->n_copies >= COPIES_IN_ONE_RUN ||
		bifang_source_json(r->tables, m->source) == NULL)
		return false;
	if (r->copies_all || (OidIsValid(r->asked) && m->target == r->asked))
		return r->copies_all || m->state != BIFANG_MIRROR_COPYING;
	return m->state != BIFANG_MIRROR_COPYING && m->trouble.retry_at <= now;
}

static bool
goes_with(const BifangMirror *a, const BifangMirror *b)
{
	return a->state == BIFANG_MIRROR_OUTDATED && b->state == BIFANG_MIRROR_OUTDATED &&
		   a->has.stored != 0 && b->has.stored != 0 && a->applied_lsn == b->applied_lsn &&
		   a->trouble.error == NULL && b->trouble.error == NULL;
}

/* Returns lists of mirrors. Mirrors that have a foreign table come first. */
static List *
due_groups(const BifangRun *r)
{
	const TimestampTz now = GetCurrentTimestamp();
	List *visible = NIL;
	List *others = NIL;
	ListCell *group;

	bifang_foreach (BifangMirror, m, r->set->mirrors)
	{
		if (!is_due(r, m, now))
			continue;
		foreach (group, visible)
			if (m != NULL && goes_with(linitial(lfirst(group)), m) &&
				list_length(lfirst(group)) < GROUP_TABLES_MAX)
			{
				lfirst(group) = lappend(lfirst(group), m);
				m = NULL;
			}
		if (m != NULL && OidIsValid(m->target))
			visible = lappend(visible, list_make1(m));
		else if (m != NULL)
			others = lappend(others, list_make1(m));
	}
	return list_concat(visible, others);
}

static int64
bytes_of(const List *group)
{
	int64 bytes = 0;

	bifang_foreach (const BifangMirror, m, group)
		bytes += Max(m->copy_bytes, 0);
	return bytes;
}

static bool
is_for_copier(const BifangRun *r, const List *group)
{
	bifang_foreach (const BifangMirror, m, group)
		if (OidIsValid(r->asked) && m->target == r->asked)
			return false;
	return !r->copies_all &&
		   (bytes_of(group) > BIFANG_SMALL_COPY_BYTES || list_length(group) > SMALL_TABLES_MAX);
}

static List *
being_copied(const BifangMirrorSet *set)
{
	List *group = NIL;

	bifang_foreach (BifangMirror, m, set->mirrors)
		if (m->state == BIFANG_MIRROR_COPYING)
			group = lappend(group, m);
	return group;
}

/* From now on the mirror's changes are read. */
static void
watch(const BifangRun *r, BifangMirror *m)
{
	if (m->state == BIFANG_MIRROR_OUTDATED)
		m->leaves =
			bifang_shape_leaf_oids(bifang_shape_parse(bifang_source_json(r->tables, m->source)));
}

static void
hand_over(const BifangRun *r, const List *group)
{
	if (r->runner != BIFANG_RUNNER_FOLLOWER || being_copied(r->set) != NIL)
		return;
	bifang_foreach (BifangMirror, m, group)
	{
		watch(r, m);
		bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_COPYING);
	}
}

/* A copy counts as failed until it has ended, so one that takes the server down gets pauses too. */
static void
call_copier(BifangRun *r)
{
	const List *group = r->runner == BIFANG_RUNNER_FOLLOWER ? being_copied(r->set) : NIL;

	if (group == NIL ||
		((BifangMirror *) linitial(group))->trouble.retry_at > GetCurrentTimestamp() ||
		r->wants_copier || bifang_set_is_locked(r->set->schema, BIFANG_SET_COPY))
		return;
	bifang_foreach (BifangMirror, m, group)
	{
		bifang_failures_add(&m->trouble, NULL, GetCurrentTimestamp());
		m->is_changed = true;
	}
	r->wants_copier = true;
}

/* ---- copies under one snapshot ---- */

/* Begins a snapshot, and returns a BifangCopy for each mirror. */
static List *
begin_copies(BifangRun *r, const List *mirrors)
{
	List *sources = NIL;
	List *copies = NIL;
	const BifangSourceTables *tables;
	List *snapshot;

	bifang_foreach (BifangMirror, m, mirrors)
		sources = lappend_oid(sources, m->source);
	snapshot = r->upstream->calls->begin_snapshot(r->upstream, r->patience_ms);
	tables = bifang_describe_in_snapshot(r->upstream, r->set, sources);
	bifang_foreach (BifangMirror, m, mirrors)
	{
		BifangCopy *c = palloc0(sizeof *c);

		c->run = r;
		c->mirror = m;
		c->json = bifang_source_json(tables, c->mirror->source);
		c->snapshot = snapshot;
		copies = lappend(copies, c);
	}
	return copies;
}

static bool
succeeds(BifangCopy *c, void (*step)(void *copy))
{
	const TimestampTz began = GetCurrentTimestamp();
	const ErrorData *error = bifang_mirror_attempt(c->run, c->mirror->target, step, c);

	if (error == NULL)
		return true;
	bifang_round_note_failure(c->run, c->mirror, error, began);
	c->mirror->n_copies++;
	return false;
}

static void
await_writers(void *copy)
{
	const BifangCopy *c = copy;
	BifangUpstream *u = c->run->upstream;

	if (u->calls->await_writers != NULL)
		u->calls->await_writers(u, c->mirror->leaves, c->run->patience_ms);
}

/* Returns the mirrors that can be copied now. A copier that was to copy one of them does not run.
 */
static List *
prepare(BifangRun *r, const List *mirrors)
{
	List *ready = NIL;

	bifang_foreach (BifangMirror, m, mirrors)
	{
		if (m->state == BIFANG_MIRROR_COPYING)
			bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_OUTDATED);
		watch(r, m);
		if (succeeds(&(BifangCopy){r, m}, await_writers))
			ready = lappend(ready, m);
	}
	return ready;
}

static void
copy_and_finish(void *copy)
{
	bifang_copy_rows(copy);
	bifang_copy_finish(copy);
}

/* Returns the copies that it has measured, and takes the other mirrors out of the group. */
static List *
measure(const List *copies, List **group)
{
	List *measured = NIL;

	bifang_foreach (BifangCopy, c, copies)
	{
		if (!list_member_ptr(*group, c->mirror))
			continue;
		if (succeeds(c, bifang_copy_measure))
			measured = lappend(measured, c);
		else
			*group = list_delete_ptr(*group, c->mirror);
		c->mirror->copy_bytes = list_member_ptr(measured, c) ? c->bytes : -1;
		c->mirror->is_changed = true;
	}
	return measured;
}

static bool
make_small_copies(BifangRun *r, const List *groups, const List *copies)
{
	int64 bytes = 0;
	bool any = false;

	bifang_foreach (List, group, groups)
	{
		const List *measured = measure(copies, &group);

		if (is_for_copier(r, group))
			hand_over(r, group);
		else if (bytes > BIFANG_SMALL_COPY_BYTES && r->runner == BIFANG_RUNNER_FOLLOWER &&
				 !r->copies_all)
			r->has_more = true;
		else
			bifang_foreach (BifangCopy, c, measured)
				if (succeeds(c, copy_and_finish))
				{
					bifang_copy_record(c, r->set, c->mirror);
					bytes += c->bytes;
					any = true;
				}
	}
	return any;
}

bool
bifang_copies_make(BifangRun *r)
{
	List *groups = NIL;
	List *mirrors = NIL;
	bool any = false;

	bifang_foreach (List, group, r->runner != BIFANG_RUNNER_COPIER ? due_groups(r) : NIL)
		if (is_for_copier(r, group))
		{
			if (being_copied(r->set) == NIL)
				bifang_round_publish(r);
			hand_over(r, group);
		}
		else if (list_length(mirrors) >= SMALL_TABLES_MAX && r->runner == BIFANG_RUNNER_FOLLOWER &&
				 !r->copies_all)
			r->has_more = true;
		else
		{
			groups = lappend(groups, group);
			mirrors = list_concat(mirrors, group);
		}
	if (mirrors != NIL)
		bifang_round_publish(r);
	mirrors = prepare(r, mirrors);
	if (mirrors != NIL)
	{
		/* The source would end a stream that is left unanswered for long. */
		if (r->runner != BIFANG_RUNNER_FOLLOWER || r->copies_all)
			r->upstream->calls->end_reading(r->upstream);
		any = make_small_copies(r, groups, begin_copies(r, mirrors));
		r->upstream->calls->end_snapshot(r->upstream);
	}
	call_copier(r);
	return any;
}

/* ---- the copier ---- */

static BifangMirror *
still_copying(const BifangMirrorSet *now, const BifangMirrorSet *before, const BifangMirror *was)
{
	bifang_foreach (BifangMirror, m,
					now != NULL && now->slot_start == before->slot_start ? being_copied(now) : NIL)
		if (m->source == was->source && equal(m->leaves, was->leaves) &&
			equal(m->has.pending, was->has.pending))
			return m;
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("changes of table \"%s\" were lost while it was copied", was->name)));
	pg_unreachable();
}

static void
run_step(BifangRun *r, const List *copies, void (*step)(void *copy))
{
	bifang_foreach (BifangCopy, c, copies)
	{
		r->culprit = c->mirror->source;
		bifang_mirror_work(r, c->mirror->target, step, c);
	}
	r->culprit = InvalidOid;
}

bool
bifang_copies_make_large(BifangRun *r)
{
	const BifangMirrorSet *before = r->set;
	const List *group = being_copied(before);
	const List *copies;

	if (group == NIL)
		return false;
	bifang_foreach (BifangMirror, m, group)
		await_writers(&(BifangCopy){r, m});
	copies = begin_copies(r, group);
	run_step(r, copies, bifang_copy_measure);
	run_step(r, copies, bifang_copy_rows);
	r->upstream->calls->end_snapshot(r->upstream);
	run_step(r, copies, bifang_copy_finish);
	(void) bifang_set_lock(before->schema, BIFANG_SET_STREAM, true);
	r->set = bifang_set_of_schema(before->schema);
	bifang_foreach (BifangCopy, copy, copies)
		bifang_copy_record(copy, r->set, still_copying(r->set, before, copy->mirror));
	r->set->digest = NULL;
	return true;
}

/* The mirrors that were not at fault are tried again at once. */
void
bifang_copies_failed(BifangMirrorSet *set, Oid culprit, const ErrorData *error, TimestampTz began)
{
	bifang_foreach (BifangMirror, m, being_copied(set))
	{
		m->trouble.failures = Max(m->trouble.failures - 1, 0);
		m->trouble.retry_at = 0;
		if (m->source == culprit || !OidIsValid(culprit))
			bifang_failures_add(&m->trouble, error, began);
		bifang_mirror_set_state(
			set, m, m->has.pending != NIL ? BIFANG_MIRROR_WAITING : BIFANG_MIRROR_OUTDATED);
	}
	set->digest = NULL;
	bifang_set_store(set);
}
