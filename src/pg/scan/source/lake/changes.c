/*
 * pg/scan/source/lake/changes.c: what has happened to a table since a position, as units of a scan.
 *
 * Each event is read where it happened, so whatever only moves rows has no part in it:
 *
 *   entries beyond a ledger's end of then       insert, or update_after where a change says so
 *   changes beyond their lane's end of then     delete, update_before; from the file or ledger of
 * then snapshots of other engines on main          insert and delete: how each differs from its
 * parent
 *
 * All snapshots of both branches since the position must be there. Then so is all else: no ledger
 * is released, no file removed and no change forgotten while a snapshot names it. Snapshots that
 * were thinned count as part of the next one (iceberg/commit/commit_thin.h).
 */
#include "pg/scan/source/lake/internal.h"

#include "access/table.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/tables/archive.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/write/modify.h"

typedef struct Search
{
	BifangWorklist *w;
	BifangLakeWork *lake;
	Oid relid;
	BfChangeFeed *feed;
	bool has_archive; /* the table has archived snapshots */
} Search;

BIFANG_NORETURN static void
refuse(const Search *s, const char *why)
{
	ereport(
		ERROR,
		(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
		 errmsg("changes of \"%s\" since the position are not known", get_rel_name(s->relid)),
		 errdetail_internal("%s", why),
		 s->lake->consumer != NULL
			 ? errhint(BIFANG_LOST_CONSUMER_HINT)
			 : errhint("Read the whole table and take a new position with it, in one statement or "
					   "REPEATABLE READ transaction.")));
}

static void
check(const Search *s, BfStatus status, const BfError *err)
{
	if (status != BF_OK && s->feed->is_unknown)
		refuse(s, err->text);
	BIFANG_CHECK(status, err);
}

/* All that the lake did not have at the position; it may have seen some of them pending. */
static List *
recent_changes(const Search *s, BfIceSince branch)
{
	const BfIceMetadata *m = s->feed->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);
	List *changes;
	uint64 published = 0;
	ListCell *lc;

	if (branch.n == 0)
		return s->lake->pending;
	if (s->lake->point.table_id == 0 || !s->lake->point.current)
		refuse(s, "The table is written through another catalog.");
	for (int32 i = 0; i < branch.n; i++, at = bf_ice_ancestor(m, at))
		published += (uint64) (bf_ice_changes(at) + bf_ice_gap(at).changes);
	changes = bifang_changes_published(s->lake->point.table_id,
									   bf_ice_gap(branch.oldest).first_sequence, s->w->snap);
	if ((uint64) list_length(changes) != published)
		refuse(s, "Rows were deleted before the table came into this catalog.");
	foreach (lc, changes)
	{
		const BifangChange *c = lfirst(lc);
		const BfFeedChange of_file = bf_feed_change_of(c, false);

		CHECK_FOR_INTERRUPTS();
		/* After a failover, a later change can have one of the position's sequence numbers. */
		if (c->sequence_number <= s->lake->since->branch_sequence &&
			bf_position_counts(s->lake->since, c))
			changes = foreach_delete_current(changes, lc);
		else if (c->source.file != NULL && bf_change_feed_publisher(s->feed, &of_file) == NULL)
			refuse(s, psprintf("Snapshot " INT64_FORMAT " was rolled back.", c->snapshot_id));
	}
	return list_concat(changes, s->lake->pending);
}

static bool
is_left_out(const Search *s, const BifangChange *c)
{
	return s->lake->consumer != NULL && !s->lake->consumer->retention_deletes &&
		   bf_change_origin(c)->first_ordinal == BIFANG_BY_RETENTION;
}

/* A change of a ledger tells of all its rows, also of those that have moved and have copies. */
static List *
unseen(const Search *s, const List *changes)
{
	List *result = NIL;

	bifang_foreach (BifangChange, c, changes)
		if (!bf_position_counts(s->lake->since, c) && !is_left_out(s, c) &&
			(c->origin == NULL || c->origin->source.file != NULL))
			result = lappend(result, c);
	return result;
}

/* Appends the ranges of the change's entries that have replaced a row. */
static void
add_successors(const Search *s, const BifangChange *c, StringInfo ranges)
{
	const BfView order = bifang_changes_detail(c, s->w->snap);
	BfRange range;

	for (int64_t at = 0; bf_change_next_successors(c, order, &at, &range);)
		appendBinaryStringInfo(ranges, (const char *) &range, sizeof range);
}

static void
add_new_entries(Search *s, const BfScanLedger *l, const List *changes)
{
	StringInfoData updated;
	BfError err = {0};

	CHECK_FOR_INTERRUPTS();
	if (bf_position_end(&s->lake->since->ledgers, l->id) == l->end)
		return;
	initStringInfo(&updated);
	bifang_foreach (const BifangChange, c, changes)
		if (c->kind == BIFANG_CHANGE_AFTER && c->source.key == l->id)
			add_successors(s, c, &updated);
	check(s,
		  bf_change_feed_add_new_entries(s->feed, l, (const BfRange *) updated.data,
										 (int32) ((size_t) updated.len / sizeof(BfRange)), &err),
		  &err);
	pfree(updated.data);
}

static BfRows *
rows_of(const Search *s, const List *changes, char kind)
{
	BfRows *rows = palloc(sizeof *rows);

	bf_rows_init(rows, s->feed->arena);
	bifang_deleted_rows(changes, kind, s->w->snap, rows);
	return rows;
}

/* Parses an archived snapshot, unless it is NULL. */
static const BfIceSnapshot *
parse_archived(BfArena *a, const BfIceArchived *archived)
{
	return archived == NULL
			   ? NULL
			   : BIFANG_RESULT(const BfIceSnapshot *, bf_ice_archived_snapshot, a, archived);
}

/* A snapshot of the metadata or the archive; NULL if it is gone. */
static const BfIceSnapshot *
find_snapshot(const Search *s, BfArena *a, int64 id)
{
	const BfIceSnapshot *found = bf_ice_snapshot(s->feed->table->metadata, id);

	return found != NULL
			   ? found
			   : parse_archived(a, bifang_archive_by_id(s->lake->point.table_id, id, s->w->snap));
}

/* The snapshot that thinning has archived for a change's file (rule 4 of
 * iceberg/commit/commit_thin.h). */
static const BfIceSnapshot *
archived_for(const Search *s, BfArena *a, const BfFeedChange *c)
{
	const BfIceSnapshot *publisher;

	if (c->sequence_number == 0 || !s->has_archive)
		return NULL;
	publisher = find_snapshot(s, a, c->snapshot_id);
	if (publisher != NULL)
		return bf_ice_removes_files(publisher) ? find_snapshot(s, a, publisher->parent_id)
											   : publisher;
	return c->is_whole ? NULL
					   : parse_archived(a, bifang_archive_from(s->lake->point.table_id,
															   c->sequence_number, s->w->snap));
}

static void
add_file_rows(Search *s, const BifangTouched *t, BfScanPart rows, bool is_whole)
{
	BfFeedChange c = bf_feed_change_of(t->truncated != NULL ? t->truncated : llast(t->changes),
									   t->truncated != NULL);
	const BfIceDataFile *file;
	BfError err = {0};

	c.archived = archived_for(s, s->feed->arena, &c);
	check(s, bf_change_feed_file(s->feed, &c, &file, &err), &err);
	rows.before = is_whole ? file : NULL;
	check(s, bf_change_feed_add_file(s->feed, file, rows, &err), &err);
}

static void
add_old_rows(Search *s, const BifangTouched *t, BfRows *rows, BfChange change)
{
	BfError err = {0};

	if (rows->n > 0 && t->source.file != NULL)
		add_file_rows(s, t, (BfScanPart){.change = change, .only = rows}, false);
	else if (rows->n > 0)
		check(s, bf_change_feed_add_old_entries(s->feed, t->source.key, rows, change, &err), &err);
}

static void
add_truncated(Search *s, const BifangTouched *t, const BifangChange *c)
{
	if (t->source.file != NULL)
		add_file_rows(s, t,
					  (BfScanPart){.change = BF_CHANGE_DELETE, .except = rows_of(s, t->changes, 0)},
					  true);
	else
		add_old_rows(s, t, bifang_truncated_entries(s->feed->arena, c, s->w->snap),
					 BF_CHANGE_DELETE);
}

static void
add_taken(Search *s, const BifangTouched *t)
{
	List *changes = unseen(s, t->changes);

	add_old_rows(s, t, rows_of(s, changes, BIFANG_CHANGE_DELETE), BF_CHANGE_DELETE);
	add_old_rows(s, t, rows_of(s, changes, BIFANG_CHANGE_BEFORE), BF_CHANGE_BEFORE);
	bifang_foreach (const BifangChange, c, changes)
		if (c->kind == BIFANG_CHANGE_TRUNCATE)
			add_truncated(s, t, c);
}

static bool
has_change_column(Oid relid)
{
	Relation rel = table_open(relid, AccessShareLock);
	BifangColumnOptions options = {.meta = BF_FACT_NONE};

	for (int i = 0; i < RelationGetDescr(rel)->natts && options.meta != BF_FACT_CHANGE; i++)
		if (!TupleDescAttr(RelationGetDescr(rel), i)->attisdropped)
			bifang_column_options_get(relid, (AttrNumber) (i + 1), &options);
	table_close(rel, AccessShareLock);
	return options.meta == BF_FACT_CHANGE;
}

void
bifang_lake_find_changes(BifangWorklist *w, Oid relid)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BfPosition *since = lake->since;
	Search s = {w, lake, relid, palloc(sizeof(BfChangeFeed))};
	BfError err = {0};
	List *changes;
	List *fresh;

	Assert(lake->changes == NULL && lake->point.newest);
	bifang_modify_check_settled(lake->point.table_id, "changes_since");
	*s.feed = (BfChangeFeed){.arena = bifang_arena(w->cxt, "changes", BIFANG_ARENA_MAX_METADATA),
							 .table = lake->point.table,
							 .pins = w->pins,
							 .since = since,
							 .manifests = bifang_manifest_cache(),
							 .seed = (uint64) MyStartTimestamp,
							 .has_deletes = lake->consumer != NULL || has_change_column(relid)};
	lake->changes = s.feed;
	s.has_archive = bifang_archive_from(lake->point.table_id, 0, w->snap) != NULL;
	if (!bifang_position_is_of(since, &lake->point))
		refuse(&s, BIFANG_REPLACED_TABLE);
	check(&s, bf_change_feed_begin(s.feed, &err), &err);
	if (bifang_position_is_undone(since, &lake->point, w->snap))
		refuse(&s, BIFANG_UNDONE_POSITION);
	changes = recent_changes(&s, s.feed->branch);
	fresh = unseen(&s, changes);
	for (int32 i = 0; i < w->pins->n_ledgers; i++)
		if (w->pins->ledgers[i].place != BF_SCAN_GONE)
			add_new_entries(&s, &w->pins->ledgers[i], fresh);
	if (s.feed->has_deletes)
		bifang_foreach (const BifangTouched, t, bifang_touched(changes))
			add_taken(&s, t);
}

void
bifang_lake_plan_changes(BifangWorklist *w)
{
	Assert(w->list.n_units == 0 && !w->list.totals.exact);
	BIFANG_CALL(bf_change_feed_plan, bifang_lake_work(w)->changes, &w->list);
}
