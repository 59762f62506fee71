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
#include "pg/ingest/capture/shape.h"
#include "pg/ingest/mirror/copy.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/ingest/mirror/steps.h"
#include "pg/server/lists.h"

#define SMALL_TABLES_MAX 16
#define GROUP_TABLES_MAX 200 /* each needs entries of the lock table */
#define COPIES_IN_ONE_RUN 2
#define DELAYS_MAX 8
#define FAILURES_TO_RESUME 12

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

void
bifang_copy_later(const BifangMirrorSet *set, BifangMirror *m)
{
	bifang_mirror_set_state(set, m, BIFANG_MIRROR_OUTDATED);
	m->n_copies = COPIES_IN_ONE_RUN;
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
		if (!is_due(r, m, now) ||
			bifang_writers_left(
				r, m, bifang_shape_parse(bifang_source_json(r->tables, m->source))) != NIL)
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

static bool
is_for_copier(const BifangRun *r, const List *group)
{
	int64 bytes = 0;

	bifang_foreach (const BifangMirror, m, group)
	{
		if (OidIsValid(r->asked) && m->target == r->asked)
			return false;
		bytes += Max(m->copy_bytes, 0);
	}
	return !r->copies_all &&
		   (bytes > BIFANG_SMALL_COPY_BYTES || list_length(group) > SMALL_TABLES_MAX);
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

static List *
postpone_copies(const BifangRun *r, const List *mirrors)
{
	if (OidIsValid(r->asked))
		ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE),
						errmsg("cannot copy a table while a commit waits for a standby")));
	bifang_foreach (BifangMirror, m, mirrors)
	{
		bifang_failures_add(&m->trouble, NULL, GetCurrentTimestamp());
		m->n_copies = COPIES_IN_ONE_RUN;
		m->is_changed = true;
	}
	return NIL;
}

/* Begins a snapshot, and returns a BifangCopy for each mirror. NIL: the source has none in time. */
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
	if (snapshot == NIL)
		return postpone_copies(r, mirrors);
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

/* Puts the tables that are due into the publication, and awaits their writers. Returns true if that
 * needs a pass: to describe the new entries, or to read past those writers. Some minor releases go
 * on leaving the table out after such a writer, until a new stream begins. */
static bool
needs_pass(BifangRun *r)
{
	const TimestampTz now = GetCurrentTimestamp();
	List *due = NIL;

	if (r->restarts_stream)
		r->upstream->calls->end_reading(r->upstream);
	bifang_foreach (BifangMirror, m, r->set->mirrors)
		if (is_due(r, m, now))
			due = lappend(due, m);
	if (due != NIL && r->runner == BIFANG_RUNNER_CALLER)
		r->is_published &= r->unpublished == NIL;
	if (due != NIL)
		bifang_round_publish(r);
	r->restarts_stream = false;
	if (due == NIL || (r->runner != BIFANG_RUNNER_CALLER && r->n_delays >= DELAYS_MAX))
		return false;
	r->restarts_stream = !r->upstream->has_published && bifang_writers_await(r, due);
	r->n_delays += r->upstream->has_published || r->restarts_stream;
	return r->upstream->has_published || r->restarts_stream;
}

bool
bifang_copies_make(BifangRun *r)
{
	List *groups = NIL;
	List *mirrors = NIL;
	const List *copies;
	bool any = false;

	if (r->runner == BIFANG_RUNNER_COPIER)
		return false;
	if (needs_pass(r))
		return true;
	bifang_foreach (List, group, due_groups(r))
		if (is_for_copier(r, group))
			hand_over(r, group);
		else if (list_length(mirrors) >= SMALL_TABLES_MAX && r->runner == BIFANG_RUNNER_FOLLOWER &&
				 !r->copies_all)
			r->has_more = true;
		else
		{
			groups = lappend(groups, group);
			mirrors = list_concat(mirrors, group);
		}
	/* A copier that was to copy one of the mirrors does not run. */
	bifang_foreach (BifangMirror, m, mirrors)
	{
		if (m->state == BIFANG_MIRROR_COPYING)
			bifang_mirror_set_state(r->set, m, BIFANG_MIRROR_OUTDATED);
		watch(r, m);
	}
	if (mirrors != NIL)
	{
		/* The source would end a stream that is left unanswered for long. */
		if (r->runner != BIFANG_RUNNER_FOLLOWER || r->copies_all)
			r->upstream->calls->end_reading(r->upstream);
		copies = begin_copies(r, mirrors);
		any = copies != NIL && make_small_copies(r, groups, copies);
		r->upstream->calls->end_snapshot(r->upstream);
		/* A newer catalog may have renamed labels, which the rows must get before the commit. */
		bifang_foreach (const BifangCopy, c, copies)
			any |= !bifang_json_equal(c->json, bifang_source_json(r->tables, c->mirror->source));
	}
	call_copier(r);
	return any;
}

/* ---- the copier ---- */

static void
run_phase(BifangRun *r, const List *copies, void (*phase)(void *copy))
{
	bifang_foreach (BifangCopy, c, copies)
	{
		r->culprit = c->mirror->source;
		bifang_mirror_work(r, c->mirror->target, phase, c);
	}
	r->culprit = InvalidOid;
}

static BifangCopy *
staged_copy(BifangRun *r, BifangMirror *m, const BifangStaging *s)
{
	BifangCopy *c = palloc(sizeof *c);

	*c = (BifangCopy){r, m, DatumGetJsonbP(s->shape), s->last_snapshot, s, .bytes = s->bytes};
	(void) bifang_copy_check(c);
	return c;
}

/* Makes a step, and returns NIL. Or else makes the copies that need no steps, and returns those. */
static List *
read_sources(BifangRun *r, const List *mirrors, bool has_staging)
{
	List *copies = begin_copies(r, mirrors);
	const XLogRecPtr position = bifang_set_is_local(r->set)
									? InvalidXLogRecPtr
									: r->upstream->calls->position(r->upstream, r->set, true);

	if (!has_staging)
		run_phase(r, copies, bifang_copy_measure);
	bifang_foreach (BifangCopy, c, copies)
		if (!r->has_steps_left && (has_staging || bifang_steps_are_needed(c)))
		{
			c->position = position;
			run_phase(r, list_make1(c), bifang_steps_make);
			r->has_steps_left = true;
		}
	if (!r->has_steps_left)
		run_phase(r, copies, bifang_copy_rows);
	r->upstream->calls->end_snapshot(r->upstream);
	if (r->has_steps_left && position != InvalidXLogRecPtr)
		bifang_steps_await_follower(r, position);
	return r->has_steps_left ? NIL : copies;
}

bool
bifang_copies_make_large(BifangRun *r)
{
	const XLogRecPtr slot_start = r->set->slot_start;
	List *unstaged = NIL;
	List *staged = NIL;
	List *copies;

	bifang_foreach (BifangMirror, m, being_copied(r->set))
	{
		const BifangStaging *s = bifang_staging_of(m);

		if (s != NULL && s->last_snapshot == NIL)
			return read_sources(r, list_make1(m), true) != NIL;
		if (s != NULL)
			staged = lappend(staged, staged_copy(r, m, s));
		else
			unstaged = lappend(unstaged, m);
	}
	copies = unstaged != NIL ? read_sources(r, unstaged, false) : NIL;
	if (r->has_steps_left || (copies == NIL && staged == NIL))
		return false;
	run_phase(r, staged, bifang_copy_rows);
	copies = list_concat(copies, staged);
	run_phase(r, copies, bifang_copy_finish);
	bifang_copier_take_stream(r);
	bifang_foreach (BifangCopy, copy, copies)
		bifang_copy_record(
			copy, r->set,
			bifang_still_copying(r->set != NULL && r->set->slot_start == slot_start ? r->set : NULL,
								 copy->mirror));
	r->set->digest = NULL;
	return true;
}

void
bifang_copies_cancel(const BifangMirrorSet *set)
{
	bifang_foreach (BifangMirror, m, set->mirrors)
		bifang_mirror_cancel_copy(set, m);
}

/* The mirrors that were not at fault are tried again at once. */
void
bifang_copies_failed(BifangMirrorSet *set, Oid culprit, const ErrorData *error, TimestampTz began)
{
	bool resumes = bifang_error_is_outage(error);

	bifang_foreach (BifangMirror, m, being_copied(set))
	{
		m->trouble.failures = Max(m->trouble.failures - 1, 0);
		m->trouble.retry_at = 0;
		m->is_changed = true;
		if (m->source == culprit || !OidIsValid(culprit) || bifang_error_is_outage(error))
			bifang_failures_add(&m->trouble, error, began);
		if (m->source == culprit && error->sqlerrcode == BIFANG_NEEDS_COPY)
		{
			m->restarts = BIFANG_COPY_RESTARTS_MAX;
			m->trouble = (BifangFailures){0};
		}
		else if (m->source == culprit && !bifang_error_is_outage(error) &&
				 ERRCODE_TO_CATEGORY(error->sqlerrcode) != ERRCODE_DATA_EXCEPTION)
			m->restarts++;
		resumes &= m->trouble.failures < FAILURES_TO_RESUME ||
				   ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_CONNECTION_EXCEPTION;
	}
	if (!resumes)
		bifang_copies_cancel(set);
	set->digest = NULL;
	bifang_set_store(set);
}
