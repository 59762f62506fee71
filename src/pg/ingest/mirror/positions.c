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

static BifangMirrorSet
set_of_single(const BifangMirror *m)
{
	return (BifangMirrorSet){.history = m->history, .applied_lsn = m->applied_lsn};
}

static bool
is_behind_single(const BifangMirror *m, const BifangMirror *other)
{
	const BifangMirrorSet set = set_of_single(m);
	const BifangMirrorSet other_set = set_of_single(other);

	return m->state != BIFANG_MIRROR_FOLLOWING || bifang_set_has_earlier_wal(&set, &other_set) ||
		   (other->changed_lsn > m->applied_lsn && !bifang_set_has_earlier_wal(&other_set, &set));
}

/* True if `other` may have rows that are newer than the last moment which `m` is known to show. */
static bool
is_behind_sibling(const BifangMirror *m, const BifangMirror *other)
{
	if (is_single(m))
		return is_behind_single(m, other);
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
	return set_of_single(m);
}

/* Returns the latest position at which the source had the rows that `m` shows, or 0 if the mirror
 * has other rows by now. The set is read first, so no change can lie before its position unseen. */
static XLogRecPtr
unchanged_until(const BifangMirror *m)
{
	const List *sets = bifang_schema_sets();
	const BifangMirror *now = bifang_mirror_seen(m->target, NULL);

	if (now == NULL || now->state != BIFANG_MIRROR_FOLLOWING || now->schema != m->schema ||
		now->changed_lsn != m->changed_lsn)
		return InvalidXLogRecPtr;
	return set_among(sets, now).applied_lsn;
}

/* A standby cannot tell whether the primary has a follower, or ask it to move a single mirror. */
static bool
may_move_soon(const BifangMirror *m, const BifangMirror *other)
{
	if (RecoveryInProgress())
		return !is_single(m);
	return bifang_set_is_locked(is_single(m) ? other->schema : m->schema, BIFANG_SET_FOLLOWER);
}

static bool
stays_unchanged(const BifangMirror *m, const BifangMirror *other, int *waited_ms)
{
	bool has_asked = false;
	XLogRecPtr until;

	while ((until = unchanged_until(m)) != InvalidXLogRecPtr && until < other->changed_lsn &&
		   *waited_ms < PATIENCE_MS && may_move_soon(m, other))
	{
		if (is_single(m) && !has_asked)
			has_asked = bifang_set_lock(other->schema, BIFANG_SET_AWAITED, false);
		bifang_mirror_pause(LOOK_MS);
		*waited_ms += LOOK_MS;
	}
	if (has_asked)
		bifang_set_unlock(other->schema, BIFANG_SET_AWAITED);
	return until >= other->changed_lsn;
}

/* A check of the pairs of some mirrors. */
typedef struct Check
{
	Snapshot snap;
	const List *sets; /* as `snap` sees them; NIL until a pair needs them */
	int waited_ms;
} Check;

static bool
is_behind_other_set(Check *c, const BifangMirror *m, const BifangMirror *other)
{
	BifangMirrorSet set;
	BifangMirrorSet other_set;

	if (c->sets == NIL)
		c->sets = bifang_schema_sets_seen(c->snap);
	set = set_among(c->sets, m);
	other_set = set_among(c->sets, other);
	if (!bifang_sets_share_source(&set, &other_set) || bifang_other_sets_are_acknowledged(m) ||
		bifang_other_sets_are_acknowledged(other))
		return false;
	return m->state != BIFANG_MIRROR_FOLLOWING || bifang_set_has_earlier_wal(&set, &other_set) ||
		   (other->changed_lsn > set.applied_lsn && !bifang_set_has_earlier_wal(&other_set, &set) &&
			!stays_unchanged(m, other, &c->waited_ms));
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
		{
			check_pair(&c, m, other);
			check_pair(&c, other, m);
		}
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
