/*
 * pg/ingest/mirror/steps.c: reads a large source into a staging table, in steps that each have a
 * snapshot and a transaction of their own.
 *
 * So VACUUM and CREATE INDEX CONCURRENTLY on the source wait for one step at most, and after a
 * failure the copy goes on with the step that has failed.
 *
 * The xmin of the first snapshot divides the source's rows into old and recent ones
 * (mirror/transactions.h). No old row is made later, and none moves to another page.
 *
 *   each step       adds the old rows of some pages. Together they have every old row that is left
 *                   at the end, and no key twice.
 *   the last step   deletes the keys that an UPDATE or DELETE has touched between the first
 * snapshot and its own, and adds the recent rows of all pages.
 *
 * The staging table then has exactly the rows of the last snapshot. Without a key, a removed row
 * cannot be told from an equal one, so such a table is then copied in one step.
 */
#include "pg/ingest/mirror/steps.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "mirror/copy_pace.h"
#include "mirror/transactions.h"
#include "pg/dml/apply/writer.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/ingest/mirror/copy.h"
#include "pg/ingest/mirror/replay.h"
#include "pg/ingest/mirror/target.h"
#include "pg/maintain/lag.h"
#include "pg/server/attempt.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"

#define LOOK_MS 20

static int64
least_step_bytes(void)
{
	return (int64) bifang_copy_step_kb * 1024;
}

bool
bifang_steps_are_needed(const BifangCopy *c)
{
	return bifang_copy_step_kb > 0 && c->bytes > least_step_bytes() &&
		   c->mirror->restarts < BIFANG_COPY_RESTARTS_MAX;
}

BifangMirror *
bifang_still_copying(const BifangMirrorSet *now, const BifangMirror *was)
{
	bifang_foreach (BifangMirror, m, now != NULL ? now->mirrors : NIL)
		if (m->state == BIFANG_MIRROR_COPYING && m->source == was->source &&
			m->copy_began == was->copy_began && equal(m->leaves, was->leaves) &&
			equal(m->has.pending, was->has.pending))
			return m;
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("changes of table \"%s\" were lost while it was copied", was->name)));
	pg_unreachable();
}

static void
queue_for_stream(void *schema)
{
	const int level = NewGUCNestLevel();

	bifang_capture_set("lock_timeout", "1s");
	(void) bifang_set_lock(*(const Oid *) schema, BIFANG_SET_STREAM, true);
	AtEOXact_GUC(true, level);
}

/* The follower may be waiting for this transaction through another database of this server, where
 * no deadlock is detected. */
void
bifang_copier_take_stream(BifangRun *r)
{
	Oid schema = r->set->schema;

	for (const ErrorData *error; (error = bifang_attempt(queue_for_stream, &schema)) != NULL;)
	{
		if (error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE)
			ReThrowError(unconstify(ErrorData *, error));
		bifang_upstream_give_way(r->upstream);
	}
	r->set = bifang_set_of_schema(schema);
}

static BifangStaging *
begin(BifangCopy *c)
{
	const BifangMirrorSet *set = c->run->set;
	BifangMirror planned = *c->mirror;
	BifangStaging *s;

	if (OidIsValid(planned.target))
	{
		bifang_target_lock(c->run, list_make1_oid(planned.target), AccessShareLock);
		bifang_kept_rows_choose(&planned);
	}
	if (bifang_staging_becomes_mirror(set, c->mirror))
		bifang_copy_create_table(c);
	else
		c->plan = bifang_plan(set, &planned, c->json);
	s = bifang_staging_new(set, c->mirror, c->plan, c->target);
	s->first_snapshot = c->snapshot;
	s->bytes = c->bytes;
	return s;
}

/* Deletes the rows that the changes between the first snapshot and the copy's have removed. */
static void
delete_removed(const BifangCopy *c, const BifangStaging *s, const BfSourceShape *now,
			   const BifangMirror *m)
{
	BifangMirror staged = bifang_staging_as_mirror(s, m);
	BifangMirror noted = *m; /* its types may have changed since their writers were awaited */
	Relation rel = table_open(s->table, RowExclusiveLock);
	BifangReplay replay = {.run = c->run,
						   .mirror = &staged,
						   .old = bifang_mirror_shape(&staged),
						   .now = now,
						   .skipped = list_difference_oid(m->leaves, c->leaves),
						   .until = c->snapshot,
						   .cast = bifang_row_cast_new(c->run->set, now, rel)};
	BifangDelta *delta = bifang_delta_new(&(BifangDeltaSpec){
		rel, &bifang_mirror_writes, RelationGetDescr(rel), .userid = GetUserId()});

	bifang_writers_note_types(c->run, &noted, now);
	staged.entries = noted.entries;
	staged.has.copied_under = s->first_snapshot;
	staged.has.copied = c->leaves;
	bifang_replay_removals(&replay, delta);
	bifang_delta_write(delta);
	table_close(rel, NoLock);
}

/* Reads the changes that are not held yet, up to the copy's snapshot. Returns the mirror as it is
 * then. The follower is held up only for that. */
static BifangMirror *
read_changes(const BifangCopy *c)
{
	BifangRun *r = c->run;
	BifangUpstream *u = r->upstream;
	const Oid schema = r->set->schema;
	const char *problem;
	BifangMirror *m;

	bifang_copier_take_stream(r);
	m = bifang_still_copying(r->set, c->mirror);
	problem = bifang_round_open(r);
	if (problem == NULL)
		problem = u->calls->read(
			u, r->set, m->leaves,
			&(BifangReadLimit){u->calls->position(u, r->set, true), PG_INT64_MAX, DT_NOEND});
	if (problem != NULL)
		(void) bifang_still_copying(NULL, m);
	u->calls->end_reading(u);
	bifang_set_unlock(schema, BIFANG_SET_STREAM);
	return m;
}

/* The staging table follows the migrations that its mirror would follow without a copy. */
static void
make_last_step(BifangCopy *c, BifangStaging *s, BifangMirror *staged)
{
	BifangSourceCursor at = {c->leaves, {linitial_oid(s->first_snapshot), true}};
	BifangPlan *p;

	bifang_copy_provide_types(c, staged);
	p = bifang_plan(c->run->set, staged, c->json);
	if (p->needs_copy)
		bifang_upstream_refuse_changed(p->shape);
	bifang_target_alter(c->run, p, s->table);
	(void) bifang_initial_values_write(c->run, p, s->table);
	delete_removed(c, s, p->shape, read_changes(c));
	bifang_copy_write(c, p->shape, s->table, &at, BIFANG_WRITING_COPY);
	bifang_staging_set_shape(s, p->shape);
	s->last_snapshot = c->snapshot;
}

static void
read_old_rows(BifangCopy *c, BifangStaging *s, const BfSourceShape *shape)
{
	const BfCopyStep step = bf_copy_step(s->bytes, least_step_bytes());
	BifangSourceCursor at = {c->leaves,
							 {linitial_oid(s->first_snapshot)},
							 s->leaf,
							 (BlockNumber) s->page,
							 s->bytes_read,
							 s->bytes_read + step.bytes_min,
							 TimestampTzPlusMilliseconds(GetCurrentTimestamp(), step.ms),
							 s->bytes_read + step.bytes_max};

	bifang_copy_write(c, shape, s->table, &at, BIFANG_WRITING_COPY);
	s->leaf = at.leaf;
	s->page = at.page;
	s->bytes_read = at.bytes;
}

/* Another server may lose commits that a snapshot has seen, in a crash or a failover. The set finds
 * that out for all commits before its position. A crash before that has ended the connection. */
void
bifang_steps_await_follower(const BifangRun *r, XLogRecPtr position)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang wait");
	const Oid schema = r->set->schema;

	for (const BifangMirrorSet *set;
		 (set = bifang_set_of_schema(schema)) != NULL && set->applied_lsn < position;)
	{
		if (!bifang_set_is_locked(schema, BIFANG_SET_FOLLOWER))
			ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE),
							errmsg("a copy cannot go on while no worker follows its source")));
		bifang_upstream_give_way(r->upstream);
		(void) r->upstream->calls->query(r->upstream, "SELECT", false);
		bifang_mirror_pause(LOOK_MS);
		MemoryContextReset(scratch.cxt);
	}
	(void) r->upstream->calls->query(r->upstream, "SELECT", false);
	bifang_scratch_end(scratch);
}

void
bifang_steps_make(void *copy)
{
	BifangCopy *c = copy;
	const BfSourceShape *now = bifang_copy_check(c);
	BifangStaging *s = bifang_staging_of(c->mirror);
	const BfSourceShape *first;
	BifangMirror staged;

	/* These steps may make types, for which the follower would wait in turn. */
	if ((s == NULL || s->leaf == list_length(c->leaves)) &&
		bifang_types_may_change(c->run->set, now))
		bifang_steps_await_follower(c->run, c->position);
	s = s != NULL ? s : begin(c);
	staged = bifang_staging_as_mirror(s, c->mirror);
	first = bifang_mirror_shape(&staged);
	c->bytes = s->bytes;
	if (!bf_shape_follows(first, now, (BfSourceIds){0}) ||
		!bf_xid_is_recent(Max(lsecond_oid(c->snapshot), BF_FIRST_XID),
						  linitial_oid(s->first_snapshot)))
		bifang_upstream_refuse_changed(now);
	bifang_target_lock(c->run, list_make1_oid(s->table), RowExclusiveLock);
	bifang_progress_begin(BIFANG_COMMAND_INGEST,
						  OidIsValid(c->mirror->target) ? c->mirror->target : s->table);
	if (s->leaf == list_length(c->leaves))
		make_last_step(c, s, &staged);
	else
		read_old_rows(c, s, first);
	bifang_progress_end();
	bifang_staging_store(s);
}
