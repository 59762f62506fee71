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
#include "iceberg/table/changed.h"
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
#include "pg/server/version.h"
#include "pg/table/unpublished.h"

void
bifang_read_newest_rows(void)
{
	static const char *const points[] = {"bifang.as_of_snapshot", "bifang.as_of_timestamp",
										 "bifang.ref", "bifang.changes_since"};

	for (int i = 0; i < (int) lengthof(points); i++)
		bifang_capture_set(points[i], "");
	bifang_capture_set("constraint_exclusion", "off");
}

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

	for (int index = 1; index <= list_length(stmt->rtable); index++)
	{
		const RangeTblEntry *rte = rt_fetch(index, stmt->rtable);

		/* The target of an INSERT is not read. */
		if (rte->rtekind != RTE_RELATION || list_member_oid(checked, rte->relid) ||
			(!rte->inh && bifang_plan_has_target(stmt, index)))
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
	int64 lacking_ms; /* the earliest change that they lack; PG_INT64_MAX for none, 0 if unknown */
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
first_unpublished_ms(int64 table_id, Snapshot snap)
{
	TimestampTz first;
	TimestampTz last;
	BifangLakeTable row;

	if (!bifang_catalog_table_by_id(table_id, snap, &row) || !bifang_has_unpublished(&row))
		return PG_INT64_MAX;
	return bifang_unpublished_times(&row, &first, &last) ? first / 1000 + BIFANG_UNIX_MSECS : 0;
}

/* Returns the first change of the oldest flush after `base` of which the metadata knows. */
static int64
first_listed_ms(const BfIceMetadata *m, const BfIceSnapshot *base)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	int64 ms = PG_INT64_MAX;

	for (int32 i = 0; i < m->snapshots.n && s != NULL && s->sequence_number > base->sequence_number;
		 i++, s = bf_ice_ancestor(m, s))
	{
		if (bf_ice_first_change(s) != PG_INT64_MAX)
			ms = bf_ice_first_change(s);
		if (s->parent_id != base->id && bf_ice_first_thinned_change(s) != PG_INT64_MAX)
			ms = bf_ice_first_thinned_change(s);
	}
	return ms;
}

/* The next flush has recorded the time of its first change. Before that flush, the log has it. */
static int64
lacking_ms(const BifangPoint *p, Snapshot snap)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "archived snapshot", BIFANG_ARENA_MAX_METADATA);
	const BfIceSnapshot *s = head_of(p);
	const BfIceArchived *next;
	int64 ms;

	while ((next = bifang_archive_from(p->table_id, s->sequence_number + 1, snap)) != NULL &&
		   next->parent_id == s->id)
	{
		BIFANG_CALL(bf_ice_archived_snapshot, a, next, &s);
		if (bf_ice_first_change(s) != PG_INT64_MAX)
			return bf_ice_first_change(s);
	}
	ms = first_listed_ms(p->table->metadata, s);
	return ms != PG_INT64_MAX ? ms : first_unpublished_ms(p->table_id, snap);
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
	if (behind->lacking_ms == 0)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("tables \"%s\" and \"%s\" may have no common state at that time",
						get_rel_name(ahead->relid), get_rel_name(behind->relid)),
				 errdetail("The history of \"%s\" does not tell which changes its snapshot lacks.",
						   get_rel_name(behind->relid)),
				 errhint("Read each table or partition in a statement of its own, or through a "
						 "foreign table with the option as_of_timestamp.")));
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

/* Returns the state with the latest rows, among those of other lake tables than `table_id`. */
static const State *
newest_but(const List *states, int64 table_id)
{
	const State *newest = NULL;

	bifang_foreach (const State, s, states)
		if (s->table_id != table_id && (newest == NULL || s->made_ms > newest->made_ms))
			newest = s;
	return newest;
}

static void
check_common_state(const PlannedStmt *stmt, Snapshot snap)
{
	const List *tables = timed_tables(stmt);
	const State *newest;
	List *states = NIL;

	if (list_length(tables) < 2)
		return;
	bifang_foreach (const BifangOptions, o, tables)
	{
		BifangPoint p;

		if (open_moved(o, snap, &p) && !p.newest && p.table_id != 0)
			states = lappend(states, BIFANG_NEW(State, o->relid, p.table_id,
												rows_made_ms(p.table->metadata, head_of(&p)),
												lacking_ms(&p, snap)));
	}
	newest = newest_but(states, 0);
	bifang_foreach (const State, s, states)
	{
		const State *other =
			s->table_id != newest->table_id ? newest : newest_but(states, s->table_id);

		if (other != NULL && s->lacking_ms < other->made_ms)
			refuse_torn(other, s);
	}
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
