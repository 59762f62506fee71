/*
 * pg/scan/read/past.c: see past.h.
 */
#include "pg/scan/read/past.h"

#include "access/parallel.h"
#include "catalog/pg_class.h"
#include "catalog/pg_inherits.h"
#include "parser/parsetree.h"
#include "utils/builtins.h"
#include "utils/fmgrprotos.h"
#include "utils/lsyscache.h"
#include "utils/partcache.h"

#include "base/same_text.h"
#include "iceberg/commit/commit_thin.h"
#include "iceberg/table/history.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/neighbours.h"
#include "pg/catalog/partition_changes.h"
#include "pg/catalog/point.h"
#include "pg/catalog/position.h"
#include "pg/catalog/tables/archive.h"
#include "pg/catalog/travel.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/table/unpublished.h"

/* Returns the options of a lake table, or NULL for any other relation. */
static const BifangOptions *
lake_options(Oid relid)
{
	BifangOptions *o;

	if (!bifang_table_is_ours(relid))
		return NULL;
	o = palloc(sizeof *o);
	bifang_options_get(relid, o);
	return o->format->lake ? o : NULL;
}

/* False if no setting moves the table, or it lacks the point. Its own scan reports the latter. */
static bool
open_moved(const BifangOptions *o, Snapshot snap, BifangPoint *point)
{
	const BifangTravel travel = bifang_travel_of(o);

	if (!bifang_travel_is_past(travel) && travel.changes_since == NULL)
		return false;
	bifang_options_check_read(o);
	return bifang_point_try_open(CurrentMemoryContext, o, snap, point) &&
		   (!point->newest || bifang_position_wanted(CurrentMemoryContext, o, point) != NULL);
}

/* Parents ------------------------------------------------------------------------------------- */

BIFANG_NORETURN static void
refuse_parent(Oid parent, const char *detail)
{
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("cannot read an earlier state of table \"%s\"", get_rel_name(parent)),
					errdetail_internal("%s", detail),
					errhint("Query its lake tables directly, or through foreign tables with the "
							"option of the setting's name.")));
}

/* A feed shows no waiting records while its table travels. */
static bool
has_only_present(Oid relid, const BifangOptions *o)
{
	if (o != NULL)
		return o->ref != NULL || o->changes_since != NULL;
	return get_rel_relkind(relid) != RELKIND_PARTITIONED_TABLE && !bifang_is_feed(relid);
}

static void
check_same_partitions(Oid parent, const List *members, BfIceAt wanted)
{
	bifang_foreach_oid (member, wanted.kind == BF_ICE_AT_TIME ? members : NIL)
	{
		const TimestampTz changed = bifang_partitions_changed_at(member);
		const int64 changed_ms = changed / 1000 + BIFANG_UNIX_MSECS;

		if (changed != 0 && changed_ms > wanted.time_ms)
			refuse_parent(parent,
						  psprintf("The partitions or children of \"%s\" are known only since %s.",
								   get_rel_name(member), bifang_time_text(changed_ms)));
	}
}

/* Tables without a snapshot count as empty only beside one that had a snapshot. */
static void
check_one_was_flushed(const List *members, Snapshot snap)
{
	const BifangOptions *unborn = NULL;
	BifangPoint point;

	bifang_foreach_oid (member, members)
	{
		const BifangOptions *o = lake_options(member);

		if (o == NULL || bifang_travel_of(o).timestamp == NULL)
			continue;
		if (!open_moved(o, snap, &point) || point.at.main != NULL)
			return;
		unborn = o;
	}
	if (unborn != NULL)
		bifang_point_refuse_unborn(unborn, &point);
}

static void
check_all_travel(Oid parent, const List *members)
{
	BfIceAt wanted = {.kind = BF_ICE_AT_CURRENT};
	Oid staying = InvalidOid;

	bifang_foreach_oid (member, members)
	{
		const BifangOptions *o = lake_options(member);

		if (o != NULL && bifang_travel_is_past(bifang_travel_of(o)))
			wanted = bifang_point_wanted(o);
		else if (has_only_present(member, o))
			staying = member;
	}
	if (wanted.kind != BF_ICE_AT_CURRENT && OidIsValid(staying))
		refuse_parent(parent,
					  psprintf("The settings of time travel do not apply to the rows of \"%s\".",
							   get_rel_name(staying)));
	/* A parent that has lost its last partition has no options to ask. */
	if (list_length(members) == 1 && bifang_partitions_changed_at(parent) != 0 &&
		get_rel_relkind(parent) == RELKIND_PARTITIONED_TABLE)
		wanted = bifang_point_wanted(&(BifangOptions){.relid = parent, .time_travel = true});
	check_same_partitions(parent, members, wanted);
}

/* The bounds can call the owner's functions. The files' statistics answer for most bounds. */
static bool
exceeds_bounds(Oid partition)
{
	const BifangIdentitySwitch caller = bifang_become_owner(partition);
	const Datum bounds =
		DirectFunctionCall1(pg_get_partition_constraintdef, ObjectIdGetDatum(partition));
	BifangSpiRows outside;

	bifang_capture_set("constraint_exclusion", "off");
	bifang_capture_set("max_parallel_workers_per_gather", "0");
	outside = bifang_spi_run(&(BifangSpiQuery){
		.sql = psprintf("SELECT FROM ONLY %s WHERE NOT (%s) LIMIT 1",
						bifang_qualified_name(partition), TextDatumGetCString(bounds)),
		.read_only = true});
	bifang_become_again(caller);
	return outside.n > 0;
}

static bool
travels_beyond_bounds(Oid partition)
{
	const Oid outer = bifang_travel_checked_partition;
	volatile bool exceeds = false;

	bifang_travel_checked_partition = partition;
	PG_TRY();
	{
		exceeds = exceeds_bounds(partition);
	}
	PG_FINALLY();
	{
		bifang_travel_checked_partition = outer;
	}
	PG_END_TRY();
	return exceeds;
}

static void
check_bounds(Oid parent, Oid member, Snapshot snap)
{
	const BifangOptions *o = lake_options(member);
	BifangPoint point;

	if (o != NULL && get_partition_qual_relid(member) != NULL && open_moved(o, snap, &point) &&
		(point.newest || point.at.main != NULL) && travels_beyond_bounds(member))
		refuse_parent(parent, psprintf("Partition \"%s\" had rows outside its present bounds.",
									   get_rel_name(member)));
}

/* The target of an INSERT is not read. */
static bool
is_written(const PlannedStmt *stmt, const RangeTblEntry *rte)
{
	for (int i = 0; i < list_length(stmt->resultRelations); i++)
		if (rt_fetch(list_nth_int(stmt->resultRelations, i), stmt->rtable) == rte)
			return !rte->inh;
	return false;
}

/* The planner clears `inh` of a parent that has lost its last child, as if it were read with ONLY.
 */
static bool
is_parent(const RangeTblEntry *rte)
{
	if (has_subclass(rte->relid))
		return rte->inh;
	return (rte->relkind == RELKIND_PARTITIONED_TABLE || rte->relkind == RELKIND_FOREIGN_TABLE) &&
		   bifang_partitions_changed_at(rte->relid) != 0;
}

static void
check_parent(Oid parent, const List *members, Snapshot snap)
{
	check_all_travel(parent, members);
	check_one_was_flushed(members, snap);
	bifang_foreach_oid (member, members)
		check_bounds(parent, member, snap);
}

/* A parent stays in the range table even if all its partitions were pruned, and precedes them. */
static void
check_parents(const PlannedStmt *stmt, Snapshot snap)
{
	List *checked = NIL;

	bifang_foreach (const RangeTblEntry, rte, stmt->rtable)
	{
		if (rte->rtekind != RTE_RELATION || list_member_oid(checked, rte->relid) ||
			is_written(stmt, rte))
			continue;
		if (is_parent(rte))
		{
			const List *members = find_all_inheritors(rte->relid, AccessShareLock, NULL);

			checked = list_concat(checked, members);
			check_parent(rte->relid, members, snap);
		}
		else if (has_superclass(rte->relid) || has_subclass(rte->relid))
			check_one_was_flushed(list_make1_oid(rte->relid), snap);
	}
}

/* Several tables ------------------------------------------------------------------------------ */

/* One lake table at the wanted time. */
typedef struct State
{
	Oid relid;
	int64 table_id;
	int64 made_ms;	  /* when main got these rows */
	int64 lacking_ms; /* the earliest change that they are known to lack; PG_INT64_MAX for none */
} State;

/* A table that was never flushed has a state before all others. */
static const BfIceSnapshot *
head_of(const BifangPoint *p)
{
	static const BfIceSnapshot none = {.parent_id = -1};

	return p->at.main != NULL ? p->at.main : &none;
}

static bool
keeps_rows(const BfIceSnapshot *s)
{
	return bf_ice_is_barrier(s) || bf_same_text(s->operation, "replace");
}

static int64
rows_made_ms(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	for (int32 i = 0; i < m->snapshots.n && keeps_rows(s); i++)
		if (bf_ice_snapshot(m, s->parent_id) != NULL)
			s = bf_ice_snapshot(m, s->parent_id);
	return s->timestamp_ms;
}

static int64
first_change_ms(const BfIceSnapshot *s)
{
	const BfIceChanged changed = bf_ice_changed(s);

	if (bf_ice_summary(s, BF_ICE_CHANGED) == NULL)
		return PG_INT64_MAX;
	return changed.first_ms != 0 ? changed.first_ms : changed.last_ms;
}

static int64
first_archived_change_ms(const BifangPoint *p, Snapshot snap)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "archived snapshot", BIFANG_ARENA_MAX_METADATA);
	const BfIceSnapshot *s = head_of(p);
	const BfIceArchived *next;

	while ((next = bifang_archive_from(p->table_id, s->sequence_number + 1, snap)) != NULL)
	{
		BIFANG_CALL(bf_ice_archived_snapshot, a, next, &s);
		if (first_change_ms(s) != PG_INT64_MAX)
			return first_change_ms(s);
	}
	return PG_INT64_MAX;
}

/* Later flushes have recorded the time of their first change, and the log has that of the rest. */
static int64
lacking_ms(const BifangPoint *p, Snapshot snap)
{
	const BfIceSnapshots *snapshots = &p->table->metadata->snapshots;
	int64 ms = first_archived_change_ms(p, snap);
	TimestampTz first;
	TimestampTz last;
	BifangLakeTable row;

	for (int32 i = 0; i < snapshots->n; i++)
		if (snapshots->all[i].sequence_number > head_of(p)->sequence_number)
			ms = Min(ms, first_change_ms(&snapshots->all[i]));
	if (!bifang_catalog_table_by_id(p->table_id, snap, &row) || !bifang_has_unpublished(&row))
		return ms;
	(void) bifang_unpublished_times(&row, &first, &last);
	return Min(ms, Min(first, last) / 1000 + BIFANG_UNIX_MSECS);
}

/* The lake tables that bifang.as_of_timestamp moves, and the partitions that are read at main. */
static List *
timed_tables(const PlannedStmt *stmt)
{
	List *relids = NIL;
	List *tables = NIL;

	bifang_foreach (const RangeTblEntry, rte, stmt->rtable)
		if (rte->rtekind == RTE_RELATION && rte->relkind == RELKIND_FOREIGN_TABLE)
			relids = list_append_unique_oid(relids, rte->relid);
	bifang_foreach_oid (relid, relids)
	{
		const BifangOptions *o = lake_options(relid);

		if (o != NULL && (bifang_travel_of(o).timestamp != NULL ||
						  (get_rel_relispartition(relid) &&
						   bf_same_text(bifang_travel_of(o).ref, BF_ICE_BRANCH_MAIN))))
			tables = lappend(tables, unconstify(BifangOptions *, o));
	}
	return tables;
}

BIFANG_NORETURN static void
refuse_torn(const State *ahead, const State *behind)
{
	ereport(ERROR,
			(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
			 errmsg("tables \"%s\" and \"%s\" have no common state at that time",
					get_rel_name(ahead->relid), get_rel_name(behind->relid)),
			 errdetail("\"%s\" has a snapshot of %s, but that of \"%s\" lacks a change of %s.",
					   get_rel_name(ahead->relid), bifang_time_text(ahead->made_ms),
					   get_rel_name(behind->relid), bifang_time_text(behind->lacking_ms)),
			 errhint("Read each table or partition in a statement of its own. To save a common "
					 "state, lock the tables IN SHARE MODE and flush them in that transaction.")));
}

static void
check_common_state(const PlannedStmt *stmt, Snapshot snap)
{
	const List *tables = timed_tables(stmt);
	const State *newest = NULL;
	List *states = NIL;

	if (list_length(tables) < 2)
		return;
	bifang_foreach (const BifangOptions, o, tables)
	{
		const State *s;
		BifangPoint p;

		if (!open_moved(o, snap, &p) || p.newest || p.table_id == 0)
			continue;
		s = BIFANG_NEW(State, o->relid, p.table_id, rows_made_ms(p.table->metadata, head_of(&p)),
					   lacking_ms(&p, snap));
		states = lappend(states, unconstify(State *, s));
		if (newest == NULL || s->made_ms > newest->made_ms)
			newest = s;
	}
	bifang_foreach (const State, s, states)
		if (s->table_id != newest->table_id && s->lacking_ms < newest->made_ms)
			refuse_torn(newest, s);
}

void
bifang_check_past(const QueryDesc *query)
{
	BifangScratch scratch;

	if (!bifang_travel_is_on() || IsParallelWorker())
		return;
	scratch = bifang_scratch_begin("bifang past");
	check_parents(query->plannedstmt, query->snapshot);
	if (bifang_row_use == BIFANG_ROWS_RETURNED)
		check_common_state(query->plannedstmt, query->snapshot);
	bifang_scratch_end(scratch);
}

/* Statements that write ----------------------------------------------------------------------- */

BifangRowUse
bifang_row_use_of(const QueryDesc *query)
{
	const CommandDest dest = query->dest != NULL ? query->dest->mydest : DestNone;

	if (dest == DestTransientRel)
		return BIFANG_ROWS_MATERIALIZED;
	return dest == DestIntoRel || query->operation != CMD_SELECT ||
				   query->plannedstmt->hasModifyingCTE
			   ? BIFANG_ROWS_WRITTEN
			   : BIFANG_ROWS_RETURNED;
}

/* A materialized view opens its tables when it plans. The other statements evaluate defaults,
 * checks and expressions without a plan of their own. */
BifangRowUse
bifang_row_use_of_utility(const Node *stmt)
{
	if (IsA(stmt, RefreshMatViewStmt) ||
		(IsA(stmt, CreateTableAsStmt) &&
		 ((const CreateTableAsStmt *) stmt)->objtype == OBJECT_MATVIEW))
		return BIFANG_ROWS_MATERIALIZED;
	return (IsA(stmt, CopyStmt) && ((const CopyStmt *) stmt)->is_from) ||
				   IsA(stmt, AlterTableStmt) || IsA(stmt, AlterDomainStmt) || IsA(stmt, IndexStmt)
			   ? BIFANG_ROWS_WRITTEN
			   : BIFANG_ROWS_RETURNED;
}
