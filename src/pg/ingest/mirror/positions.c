/*
 * pg/ingest/mirror/positions.c: see positions.h.
 *
 * A mirror that follows shows its source at each position from its changed_lsn to its set's
 * applied_lsn. Mirrors have a common moment if each two of these ranges overlap. Within a schema's
 * set they do, because one transaction moves the whole set.
 *
 * Two sets move in transactions of their own, so a snapshot nearly always finds one of them behind.
 * A later round of that set which leaves the mirror's rows alone extends the range, also for the
 * earlier snapshot. A statement therefore waits for the follower's next round before it gives up.
 * Single mirrors have no follower, so it asks that of the schema which is ahead to move them.
 *
 * Positions and identifiers say nothing across a replacement of the source, which always costs the
 * slot. So a set is also behind, whatever its source, until it has had a round after the other's
 * slot was created.
 */
#include "pg/ingest/mirror/positions.h"

#include "access/parallel.h"
#include "access/xact.h"
#include "access/xlog.h"
#include "utils/builtins.h"
#include "utils/hsearch.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/capture/singles.h"
#include "pg/ingest/hooks.h"
#include "pg/ingest/mirror/alerts.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"

#define PATIENCE_MS 2000 /* four rounds of a follower */
#define LOOK_MS 20

static bool
is_single(const BifangMirror *m)
{
	return !OidIsValid(m->schema);
}

/* ---- refusals ---- */

static const char *
remedy(const BifangMirror *m)
{
	if (is_single(m))
		return "Call bifang.ingest() for it as the owner of both, or try again later.";
	if (bifang_mirror_has_ended(m))
		return "Its source was dropped, or is excluded.";
	if (m->state != BIFANG_MIRROR_FOLLOWING)
		return "Try again when the view bifang.mirrors shows the state following.";
	return psprintf("Call bifang.ingest_schema(%s), or try again.",
					quote_literal_cstr(get_namespace_name(m->schema)));
}

/* A single mirror that is acknowledged leaves its siblings too, so the hint prefers a schema's. */
static void
refuse(const BifangMirror *m, const BifangMirror *other)
{
	const Oid to_accept = is_single(m) && !is_single(other) ? other->target : m->target;

	ereport(ERROR,
			(errcode(bifang_mirror_has_ended(m) ? ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE
												: ERRCODE_T_R_SERIALIZATION_FAILURE),
			 errmsg("mirror %s is behind mirror %s", bifang_qualified_name(m->target),
					bifang_qualified_name(other->target)),
			 errdetail("Queries could see a transaction's changes in only one of them."),
			 errhint("%s To accept such joins, as of tables that are always being written, call "
					 "bifang.acknowledge(%s).",
					 remedy(m), quote_literal_cstr(bifang_qualified_name(to_accept)))));
}

/* ---- the mirrors of one schema, or single ones ---- */

/* True if `other` may have rows that are newer than the last moment which `m` is known to show. */
static bool
is_behind_sibling(const BifangMirror *m, const BifangMirror *other)
{
	if (is_single(m))
		return m->state != BIFANG_MIRROR_FOLLOWING || m->applied_at < other->slot_created_at ||
			   other->changed_lsn > m->applied_lsn;
	return m->state != BIFANG_MIRROR_FOLLOWING &&
		   (bifang_mirror_has_ended(m) || !list_member_oid(m->ahead, m->target) ||
			list_member_oid(m->ahead, other->target));
}

/* ---- the mirrors of different sets ---- */

/* Returns the mirror's source and position from a list of sets. A single mirror has no such row. */
static BifangMirrorSet
set_among(const List *sets, const BifangMirror *m)
{
	bifang_foreach (const BifangMirrorSet, set, sets)
		if (set->schema == m->schema)
			return *set;
	return (BifangMirrorSet){.slot_created_at = m->slot_created_at,
							 .applied_lsn = m->applied_lsn,
							 .applied_at = m->applied_at};
}

/* Two mirrors with their sets, as a snapshot sees them. */
typedef struct Pair
{
	const BifangMirror *m;
	const BifangMirror *other;
	BifangMirrorSet set;
	BifangMirrorSet other_set;
	bool shares_source;
} Pair;

/* Has the set of `m`, in this state, come as far as the other mirror? */
static bool
has_reached(const Pair *p, const BifangMirrorSet *set)
{
	return !bifang_set_predates_slot(set, &p->other_set) &&
		   (!p->shares_source || set->applied_lsn >= p->other->changed_lsn);
}

/* Reads the present state of the set of `m`. False if that says nothing about the rows that `m`
 * shows. The set is read first, so no change can lie before its position unseen. */
static bool
read_progress(const Pair *p, BifangMirrorSet *set)
{
	const List *sets = bifang_schema_sets();
	const BifangMirror *now = bifang_mirror_seen(p->m->target, NULL);

	if (now == NULL || now->schema != p->m->schema)
		return false;
	*set = set_among(sets, now);
	return set->slot_created_at == p->set.slot_created_at &&
		   (!p->shares_source ||
			(now->state == BIFANG_MIRROR_FOLLOWING && now->changed_lsn == p->m->changed_lsn));
}

/* A standby cannot tell whether the primary has a follower, or ask anything of it. */
static bool
reaches_soon(const Pair *p, int *waited_ms)
{
	const Oid mover = is_single(p->m) ? p->other->schema : p->m->schema;
	const bool asks = !RecoveryInProgress() && (is_single(p->m) || !p->shares_source);
	bool has_asked = false;
	BifangMirrorSet set;
	bool counts;

	while ((counts = read_progress(p, &set)) && !has_reached(p, &set) && *waited_ms < PATIENCE_MS &&
		   (RecoveryInProgress() ? !is_single(p->m)
								 : bifang_set_is_locked(mover, BIFANG_SET_FOLLOWER)))
	{
		if (asks && !has_asked)
			has_asked = bifang_set_lock(mover, BIFANG_SET_AWAITED, false);
		bifang_mirror_pause(LOOK_MS);
		*waited_ms += LOOK_MS;
	}
	if (has_asked)
		bifang_set_unlock(mover, BIFANG_SET_AWAITED);
	return counts && has_reached(p, &set);
}

/* A check of the pairs of some mirrors. */
typedef struct Check
{
	Snapshot snap;
	const List *sets; /* as `snap` sees them; NIL until a pair needs them */
	int waited_ms;
} Check;

static BifangMirrorSet
set_seen(Check *c, const BifangMirror *m)
{
	if (c->sets == NIL && !is_single(m))
		c->sets = bifang_schema_sets_seen(c->snap);
	return set_among(c->sets, m);
}

static bool
is_behind_other_set(Check *c, const BifangMirror *m, const BifangMirror *other)
{
	Pair p = {m, other};

	if (bifang_other_sets_are_acknowledged(m) || bifang_other_sets_are_acknowledged(other))
		return false;
	p.set = set_seen(c, m);
	p.other_set = set_seen(c, other);
	p.shares_source = bifang_sets_share_source(&p.set, &p.other_set);
	if (p.shares_source &&
		(m->state != BIFANG_MIRROR_FOLLOWING || bifang_set_has_earlier_wal(&p.set, &p.other_set)))
		return true;
	if (p.shares_source && bifang_set_has_earlier_wal(&p.other_set, &p.set))
		return false;
	return !has_reached(&p, &p.set) && !reaches_soon(&p, &c->waited_ms);
}

static void
check_pair(Check *c, const BifangMirror *m, const BifangMirror *other)
{
	if (m->target != other->target &&
		(m->schema == other->schema ? is_behind_sibling(m, other)
									: is_behind_other_set(c, m, other)) &&
		!bifang_position_is_acknowledged(m))
		refuse(m, other);
}

/* Across a restore each may seem behind the other, and the error must name the restored one. */
static void
check_both_ways(Check *c, const BifangMirror *a, const BifangMirror *b)
{
	const bool is_b_older = (a->schema != b->schema || is_single(a)) &&
							set_seen(c, b).slot_created_at < set_seen(c, a).slot_created_at;

	check_pair(c, is_b_older ? b : a, is_b_older ? a : b);
	check_pair(c, is_b_older ? a : b, is_b_older ? b : a);
}

/* ---- queries with one snapshot ---- */

/*
 * In READ COMMITTED, each statement has a copy of a snapshot, which the queries of its stable
 * functions get too. No hook tells when a copy is freed, and an expression of PL/pgSQL or an
 * argument of CALL has one without any query. The record of a snapshot's reads is therefore found
 * by the copy's address, and stays until another snapshot has that address.
 */

/* What tells apart the snapshots that have one address in turn. */
typedef struct SnapshotId
{
	CommandId command;
	TransactionId xmax;
	int64 n_running; /* only falls while xmax stays */
} SnapshotId;

/* The mirrors that were read under one snapshot. */
typedef struct Reads
{
	Snapshot address; /* the key; NULL in a transaction that has only one snapshot */
	SnapshotId id;
	TimestampTz statement; /* the only client statement in which the record counts; 0: any */
	List *targets;
} Reads;

static HTAB *transaction_reads = NULL; /* lives in TopTransactionContext */

void
bifang_mirrors_forget_reads(void)
{
	transaction_reads = NULL;
}

static Reads *
reads_at(Snapshot address)
{
	HASHCTL layout = {
		.keysize = sizeof(Snapshot), .entrysize = sizeof(Reads), .hcxt = TopTransactionContext};
	Reads *reads;
	bool found;

	if (transaction_reads == NULL)
		transaction_reads =
			hash_create("bifang mirror reads", 8, &layout, HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	reads = hash_search(transaction_reads, &address, HASH_ENTER, &found);
	if (!found)
		*reads = (Reads){.address = address, .id.command = InvalidCommandId};
	return reads;
}

/* A new record ends the command, as a volatile function does, so no later snapshot has its id.
 * Parallel mode forbids that, so a record from there ends with the client's statement. */
static Reads *
reads_of(Snapshot snap)
{
	const SnapshotId id = {snap->curcid, snap->xmax, (int64) snap->xcnt + snap->subxcnt};
	const TimestampTz statement = GetCurrentStatementStartTimestamp();
	Reads *reads;

	if (IsolationUsesXactSnapshot())
		return reads_at(NULL);
	reads = reads_at(snap);
	if (memcmp(&reads->id, &id, sizeof id) == 0 &&
		(reads->statement == 0 || reads->statement == statement))
		return reads;
	list_free(reads->targets);
	*reads = (Reads){snap, id, IsInParallelMode() ? statement : 0};
	if (!IsInParallelMode() && GetCurrentCommandId(false) == snap->curcid)
	{
		(void) GetCurrentCommandId(true);
		CommandCounterIncrement();
	}
	return reads;
}

/* A parallel worker does not know which mirrors its leader reads, so it counts all that follow. */
static List *
read_elsewhere(const Reads *reads)
{
	List *targets = list_copy(reads->targets);

	if (!IsParallelWorker())
		return targets;
	bifang_foreach (const BifangMirrorSet, set, list_concat(bifang_schema_sets(), bifang_singles()))
		bifang_foreach (const BifangMirror, m,
						OidIsValid(set->schema) ? bifang_mirrors_of_schema(set->schema)
												: set->mirrors)
			if (m->state == BIFANG_MIRROR_FOLLOWING)
				targets = lappend_oid(targets, m->target);
	return targets;
}

/* Mirrors that were all read before have passed the check together. */
void
bifang_positions_check(Snapshot snap, List *mirrors)
{
	Reads *reads = reads_of(snap);
	Check c = {snap};
	List *all = list_copy(mirrors);
	bool has_new = false;
	MemoryContext caller;

	bifang_foreach (const BifangMirror, m, mirrors)
		has_new |= !list_member_oid(reads->targets, m->target);
	if (!has_new)
		return;
	bifang_foreach_oid (target, read_elsewhere(reads))
	{
		BifangMirror *m = bifang_mirror_seen(target, snap);

		if (m != NULL)
			all = lappend(all, m);
	}
	bifang_foreach (const BifangMirror, m, mirrors)
		bifang_foreach (const BifangMirror, other, list_copy_tail(all, foreach_current_index(m)))
			check_both_ways(&c, m, other);
	caller = MemoryContextSwitchTo(TopTransactionContext);
	bifang_foreach (const BifangMirror, m, mirrors)
		reads->targets = list_append_unique_oid(reads->targets, m->target);
	MemoryContextSwitchTo(caller);
}

/* ---- followers ---- */

bool
bifang_other_set_is_ahead(const BifangMirrorSet *set, XLogRecPtr lsn)
{
	const List *changed = bifang_schemas_changed(lsn, set->applied_lsn);

	bifang_foreach (const BifangMirrorSet, other, changed != NIL ? bifang_schema_sets() : NIL)
		if (other->schema != set->schema && list_member_oid(changed, other->schema) &&
			bifang_sets_share_source(set, other))
			return true;
	bifang_foreach (const BifangMirrorSet, single,
					bifang_set_shares_local_source(set) ? bifang_singles() : NIL)
		bifang_foreach (const BifangMirror, m, single->mirrors)
			if (m->changed_lsn > lsn && m->changed_lsn <= set->applied_lsn)
				return true;
	return false;
}
