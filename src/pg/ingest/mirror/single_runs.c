/*
 * pg/ingest/mirror/single_runs.c: see single_runs.h.
 *
 * A single mirror shows its source at each position from its changed_lsn to its applied_lsn, and a
 * join needs a position that both sides show (positions.c). So the transaction that moves one
 * mirror also moves each sibling that is behind the newest change. A sibling that cannot move
 * stays, and only its joins fail.
 */
#include "pg/ingest/mirror/single_runs.h"

#include "access/xact.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "storage/lmgr.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/ddl/options/table_options.h"
#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/capture/slot.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/ingest/mirror/internal.h"
#include "pg/ingest/warnings.h"
#include "pg/maintain/publish.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/progress.h"
#include "pg/server/roles.h"
#include "pg/server/settings.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"
#include "pg/table/table.h"

#define PATIENCE_MS 100 /* of a worker, and for a sibling */
#define TURN_MS 3000
#define SLOT_MS 1000 /* a comparison reads a sibling's slot for a moment */
#define LOOK_MS 10
#define SIBLING_CHANGES_MAX 10000000
/* A sibling whose source was altered reads on to the end of the WAL, so the others move again. */
#define PASSES_MAX 4

static BifangMirror *
mirror_of(const BifangMirrorSet *set)
{
	return linitial(set->mirrors);
}

/* A job of the pool has other tables to look after. The argument is a BifangRun with its set. */
static int64
run_single(void *run)
{
	BifangRun *r = run;
	BifangMirror *m = mirror_of(r->set);

	r->asked = m->target;
	r->copies_all = true;
	r->patience_ms = MyBackendType == B_BG_WORKER || r->leader != NULL ? PATIENCE_MS : -1;
	(void) bifang_single_follow_name(r->set);
	bifang_source_check_rights(m->source, bifang_relation_owner(m->target));
	bifang_run(r, bifang_run_round);
	/* The mirror may be new, or from the dump of an earlier release. */
	bifang_set_read_only(m->target, true);
	return r->rows;
}

/* ---- siblings ---- */

/* It does not queue, so it causes no deadlock. */
static void
try_lock_for(Oid id, BifangSetLock lock, int patience_ms)
{
	for (int ms = 0; ms < patience_ms && !bifang_set_lock(id, lock, false); ms += LOOK_MS)
		bifang_mirror_pause(LOOK_MS);
}

/* Two runs at once would each hold a mirror that the other must move. No run starves for that. */
static void
await_turn(void)
{
	try_lock_for(InvalidOid, BIFANG_SET_TURN, TURN_MS);
}

/* Returns the single mirrors that have a position in this server's WAL, which a restored one lacks.
 */
static List *
positioned_singles(void)
{
	List *sets = NIL;
	XLogRecPtr confirmed;

	CommandCounterIncrement();
	bifang_foreach (BifangMirrorSet, set, bifang_singles())
		if (!bifang_mirror_lacks_rows(mirror_of(set)) && set->applied_lsn <= GetFlushRecPtr(NULL) &&
			bifang_slot_state(set->slot, &confirmed) == BIFANG_SLOT_USABLE)
			sets = lappend(sets, set);
	return sets;
}

/* A role could otherwise keep another's mirror locked. The outer user is the caller of a function
 * that has become the owner of one mirror, or the worker's superuser. */
static bool
may_move(const BifangMirror *m)
{
	BifangOptions o;

	if (bifang_position_is_acknowledged(m) || bifang_mirror_is_stopped(m) ||
		!(bifang_owns_relation(m->target, GetUserId()) ||
		  bifang_owns_relation(m->target, GetOuterUserId())))
		return false;
	bifang_options_get(m->target, &o);
	return o.worker || MyBackendType != B_BG_WORKER;
}

typedef struct Sibling
{
	const BifangMirror *mirror;
	const BifangMirrorSet *leader;
	bool has_arrived;
} Sibling;

/* Like the round of a schema, it writes without BIFANG_TABLE_MAINTAIN, which the sibling's jobs
 * hold. */
static void
move_sibling(void *arg)
{
	Sibling *s = arg;
	const Oid target = s->mirror->target;
	const TimestampTz began = GetCurrentTimestamp();
	BifangRun r = {.at_most = SIBLING_CHANGES_MAX, .leader = s->leader};
	BifangIdentitySwitch before;
	Snapshot snap;
	BifangTable t;

	if (!may_move(s->mirror))
		return;
	before = bifang_become_owner(target);
	bifang_capture_set("lock_timeout", psprintf("%d", PATIENCE_MS));
	LockRelationOid(target, RowExclusiveLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_table_open(target, snap, CurrentMemoryContext, &t);
	UnregisterSnapshot(snap);
	try_lock_for(target, BIFANG_SET_STREAM, SLOT_MS);
	(void) bifang_set_lock(target, BIFANG_SET_STREAM, true);
	r.set = bifang_single_of(target);
	if (r.set != NULL && r.set->applied_lsn < s->leader->applied_lsn &&
		bifang_keep_warnings(t.row.id, run_single, &r) > 0)
		bifang_table_log_job(
			&t,
			&(BifangJob){.kind = "ingest", .started_at = began, .rows = r.rows, .snapshot_id = -1});
	s->has_arrived = r.set != NULL && r.set->applied_lsn >= s->leader->applied_lsn;
	bifang_become_again(before);
}

/* Returns whether the mirror has reached the leader. Its own ingest will meet its error again. */
static bool
bring_along(const BifangMirror *m, const BifangMirrorSet *leader)
{
	const char *name = get_rel_name(m->target);
	Sibling s = {m, leader};
	const ErrorData *error = bifang_attempt(move_sibling, &s);

	if (error != NULL && name != NULL)
		ereport(LOG, (errmsg("mirror \"%s\" stays behind the other single mirrors: %s", name,
							 error->message)));
	return error == NULL && s.has_arrived;
}

/* A run that its limit has stopped goes no further. */
static void
move_siblings(const BifangMirrorSet *own)
{
	List *staying = own->caught_up ? NIL : list_make1_oid(bifang_set_id(own));
	bool has_moved = true;

	for (int pass = 0; pass < PASSES_MAX && has_moved; pass++)
	{
		const List *sets = positioned_singles();
		const BifangMirrorSet *leader = NULL;

		bifang_foreach (const BifangMirrorSet, set, sets)
			if (leader == NULL || mirror_of(set)->changed_lsn > mirror_of(leader)->changed_lsn)
				leader = set;
		has_moved = false;
		bifang_foreach (const BifangMirrorSet, set, sets)
		{
			const Oid target = bifang_set_id(set);

			if (set->applied_lsn >= mirror_of(leader)->changed_lsn ||
				list_member_oid(staying, target))
				continue;
			if (bring_along(mirror_of(set), leader))
				has_moved = true;
			else
				staying = lappend_oid(staying, target);
		}
	}
}

/* ---- callers ---- */

/* The jobs of one cycle would otherwise each move all busy mirrors. */
static bool
has_just_moved(const BifangMirrorSet *set)
{
	BifangOptions o;

	bifang_options_get(bifang_set_id(set), &o);
	return set->caught_up && o.ingest_age == 0 &&
		   !TimestampDifferenceExceeds(set->applied_at, GetCurrentTimestamp(),
									   Min(bifang_worker_naptime_s * 1000 / 2, TURN_MS));
}

int64
bifang_ingest_any_mirror(Oid relid, int64 at_most, bool is_job)
{
	const Oid schema = bifang_schema_of_mirror(relid);
	BifangRun r = {.at_most = at_most};

	if (OidIsValid(schema))
		return bifang_set_ingest(schema, relid, at_most, false);
	await_turn();
	(void) bifang_set_lock(relid, BIFANG_SET_STREAM, true);
	r.set = bifang_single_of(relid);
	if (r.set == NULL)
		return 0;
	if (!is_job || !has_just_moved(r.set))
		(void) run_single(&r);
	move_siblings(r.set);
	return r.rows;
}

/* A copy can take long, so it does not have the turn. */
int64
bifang_single_load(BifangMirrorSet *set, bool renews_slot, int64 table_id)
{
	BifangRun r = {.set = set, .renews_slot = renews_slot, .at_most = PG_INT64_MAX};

	bifang_progress_begin(BIFANG_COMMAND_INGEST, bifang_set_id(set));
	(void) bifang_keep_warnings(table_id, run_single, &r);
	await_turn();
	move_siblings(set);
	bifang_progress_end();
	return r.rows;
}

void
bifang_singles_catch_up(const BifangMirrorSet *leader)
{
	const BifangMirrorSet *moved = NULL;

	/* The leader's source may be a copy of this cluster, with more WAL. */
	if (leader->applied_lsn > GetFlushRecPtr(NULL) ||
		!bifang_set_lock(InvalidOid, BIFANG_SET_TURN, false))
		return;
	bifang_foreach (const BifangMirrorSet, set, positioned_singles())
		if (set->applied_lsn < leader->applied_lsn && bring_along(mirror_of(set), leader))
			moved = set;
	if (moved != NULL)
		move_siblings(moved);
}
