/*
 * scan/change_feed.c: see change_feed.h.
 */
#include "scan/change_feed.h"

#include "iceberg/commit/take_back.h"
#include "iceberg/table/columns.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/boundary.h"
#include "scan/data_file.h"

/* A task, before the predicate is asked. */
typedef struct BfFeedPart
{
	BfScanPart rows;
	const BfIceDataFile *file; /* or: */
	const BfScanLedger *ledger;
	BfRangeSet ranges;
	struct BfFeedPart *next;
} Part;

/* The data files of a snapshot of main. */
typedef struct BfFeedState
{
	int64_t snapshot_id;
	const BfIcePlan *plan;
	BfMap by_name; /* the path from the table's directory -> index */
	struct BfFeedState *next;
} State;

#define REFUSE(f, err, ...) \
	return ((f)->is_unknown = true, bf_error((err), BF_ERR_NOTFOUND, __VA_ARGS__))
#define REWRITTEN "All rows were written again for a change of the table's columns."
#define EXPIRED "Snapshot %lld has expired."

static BfStatus
history_of(BfChangeFeed *f, const char *branch, int64_t from, int64_t sequence_number,
		   BfIceSince *out, BfError *err)
{
	const BfIceMetadata *m = f->table->metadata;
	const BfIceSince since = bf_ice_since_thinned(m, branch, from, sequence_number);
	const BfIceSnapshot *then = bf_ice_snapshot(m, from);

	/* Commits of other engines may stand before it that the position did not have. */
	if (bf_ice_is_local_copy(m) && strcmp(branch, BF_ICE_BRANCH_MAIN) == 0 && then != NULL &&
		sequence_number > 0 && then->sequence_number != sequence_number)
		REFUSE(f, err, "Snapshot %lld was rebased when it was delivered.", (long long) from);
	if (since.expired != -1)
		REFUSE(f, err, EXPIRED, (long long) since.expired);
	if (!since.whole && bf_ice_is_local_copy(m) && since.n == 1 && since.oldest->parent_id == -1)
		REFUSE(f, err, "The catalog shows no history before snapshot %lld.",
			   (long long) since.oldest->id);
	if (!since.whole || (since.in_gap && !bf_position_fits_gap(f->since, m, since.oldest)) ||
		(strcmp(branch, BF_ICE_BRANCH_MAIN) == 0 && *bf_ice_covered_without_main(m) != '\0'))
		REFUSE(f, err, "Branch %s has not come from snapshot %lld.", branch, (long long) from);
	*out = since;
	return BF_OK;
}

static BfStatus
add(BfChangeFeed *f, Part part, BfError *err)
{
	BF_ASSERT((part.file == NULL) != (part.ledger == NULL));
	if (part.ledger != NULL && bf_rangeset_overlaps(&part.ranges, &part.ledger->lost))
		REFUSE(f, err, "Entries of ledger %lld are lost.", (long long) part.ledger->id);
	if (part.file == NULL && part.ranges.n == 0)
		return BF_OK;
	BF_TRY_PTR(f->arena, *f->parts_end, bf_arena_memdup(f->arena, &part, sizeof part), err);
	f->parts_end = &(*f->parts_end)->next;
	return BF_OK;
}

BfStatus
bf_change_feed_add_file(BfChangeFeed *f, const BfIceDataFile *file, BfScanPart rows, BfError *err)
{
	return add(f, (Part){.rows = rows, .file = file}, err);
}

/* ---- files of snapshots ---- */

static const char *
name_of(const BfChangeFeed *f, const BfIceDataFile *file)
{
	const char *dir = bf_location_root(&f->table->location);
	const size_t n = strlen(dir);

	return strncmp(file->path, dir, n) == 0 && file->path[n] == '/' ? file->path + n + 1
																	: file->path;
}

/* `s` is the snapshot with that id, or NULL if it is gone. */
static BfStatus
state_at(BfChangeFeed *f, int64_t snapshot_id, const BfIceSnapshot *s, const State **out,
		 BfError *err)
{
	const BfIceScan scan = {.point = {.main = s, .schema = f->table->schema},
							.cache = f->manifests};
	State **place = &f->states;
	BfIcePlan *plan;
	State *state;

	while (*place != NULL && (*place)->snapshot_id != snapshot_id)
		place = &(*place)->next;
	*out = *place;
	if (*out != NULL)
		return BF_OK;
	if (scan.point.main == NULL && snapshot_id != -1)
		REFUSE(f, err, EXPIRED, (long long) snapshot_id);
	BF_TRY(bf_ice_plan_scan(f->arena, f->table, &scan, &plan, err));
	BF_NEW(f->arena, state, 1, err);
	*state = (State){.snapshot_id = snapshot_id, .plan = plan};
	bf_map_init(&state->by_name, f->arena, f->seed);
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const char *name = name_of(f, &plan->files[i]);
		int64_t *at;

		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		if (plan->files[i].logical)
			REFUSE(f, err, "Branch main names logical files.");
		BF_TRY(bf_map_put_borrowed(&state->by_name, name, strlen(name),
								   bf_map_hash(&state->by_name, name, strlen(name)), i, &at, err));
	}
	*out = *place = state;
	return BF_OK;
}

/* -1: before the first one. */
static BfStatus
state_of(BfChangeFeed *f, int64_t snapshot_id, const State **out, BfError *err)
{
	return state_at(f, snapshot_id, bf_ice_snapshot(f->table->metadata, snapshot_id), out, err);
}

static const BfIceDataFile *
file_in(const State *state, const char *name)
{
	const int64_t *at = bf_map_find(&state->by_name, name, strlen(name),
									bf_map_hash(&state->by_name, name, strlen(name)));

	return at == NULL ? NULL : &state->plan->files[*at];
}

/* ---- what other engines did ---- */

static bool
same_deletes(const BfIceDataFile *a, const BfIceDataFile *b)
{
	bool same = bf_ice_n_deletes(a) == bf_ice_n_deletes(b);

	for (int32_t i = 0; same && i < bf_ice_n_deletes(a); i++)
		same = strcmp(bf_ice_delete(a, i)->path, bf_ice_delete(b, i)->path) == 0 &&
			   bf_ice_delete(a, i)->vector_offset == bf_ice_delete(b, i)->vector_offset;
	return same;
}

/* The rows that one snapshot has and the other has not. */
static BfStatus
add_difference(BfChangeFeed *f, int64_t with_id, int64_t without_id, BfChange change, BfError *err)
{
	const State *with, *without;

	BF_TRY(state_of(f, without_id, &without, err));
	BF_TRY(state_of(f, with_id, &with, err));
	for (int32_t i = 0; i < with->plan->n_files; i++)
	{
		const BfIceDataFile *file = &with->plan->files[i];
		const BfIceDataFile *other = file_in(without, name_of(f, file));

		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		if (other == NULL || (bf_ice_n_deletes(other) > 0 && !same_deletes(file, other)))
			BF_TRY(bf_change_feed_add_file(
				f, file, (BfScanPart){.change = change, .before = file, .after = other}, err));
	}
	return BF_OK;
}

/* Another database that shares the catalog may have rewritten the table. */
static bool
retypes_rows(const BfChangeFeed *f, const BfIceSnapshot *at)
{
	const BfIceMetadata *m = f->table->metadata;
	const BfIceSnapshot *parent = bf_ice_snapshot(m, at->parent_id);

	return parent != NULL &&
		   bf_ice_column_was_retyped(m, bf_ice_schema(m, parent->schema_id), f->table->schema);
}

/* Backwards. The last of a run of appends has the files of them all, so it alone is planned. */
static BfStatus
add_of_others(BfChangeFeed *f, int32_t n_snapshots, BfError *err)
{
	const BfIceMetadata *m = f->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const State *run = NULL;

	for (; n_snapshots-- > 0; at = bf_ice_ancestor(m, at))
	{
		BfIceEffect effect = bf_ice_effect(at);
		int64_t *unused;

		BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
		BF_TRY(bf_map_put_number(&f->on_main, at->id, 0, &unused, err));
		if (bf_ice_summary(at, BF_ICE_REPAIR) != NULL)
			REFUSE(f, err, "Snapshot %lld has repaired lost files.", (long long) at->id);
		if (effect != BF_ICE_APPENDS)
			run = NULL;
		else if (run == NULL)
			BF_TRY(state_of(f, at->id, &run, err));
		for (int32_t i = 0; run != NULL && i < run->plan->n_files; i++)
			if (run->plan->files[i].snapshot_id == at->id)
				BF_TRY(bf_change_feed_add_file(f, &run->plan->files[i],
											   (BfScanPart){.change = BF_CHANGE_INSERT}, err));
		if (effect == BF_ICE_OVERWRITES && retypes_rows(f, at))
			REFUSE(f, err, REWRITTEN);
		if (effect == BF_ICE_OVERWRITES)
			BF_TRY(add_difference(f, at->id, at->parent_id, BF_CHANGE_INSERT, err));
		if (effect == BF_ICE_OVERWRITES && f->has_deletes)
			BF_TRY(add_difference(f, at->parent_id, at->id, BF_CHANGE_DELETE, err));
	}
	return BF_OK;
}

/* Where the snapshots right after the position were thinned, only main's snapshot of that time, or
 * an earlier one, keeps the ledgers that have the new rows from being released. */
static BfStatus
check_ledgers_are_kept(BfChangeFeed *f, BfIceSince main, BfIceSince branch, BfError *err)
{
	int64_t keeper = main.in_gap ? bf_ice_gap(main.oldest).ancestor_id : f->since->main_id;
	bool thinned =
		branch.n > 0 && bf_ice_gap(branch.oldest).ancestor_id != branch.oldest->parent_id;

	if (thinned && keeper != -1 && bf_ice_snapshot(f->table->metadata, keeper) == NULL)
		REFUSE(f, err, EXPIRED, (long long) keeper);
	return BF_OK;
}

/* The old versions of the rows may not fit the table's columns. They have NULL in a field that has
 * replaced another, even if it is their key. */
static BfStatus
check_not_rewritten(BfChangeFeed *f, BfError *err)
{
	const BfIceMetadata *m = f->table->metadata;
	int64_t last = bf_ice_property_number(m, BF_ICE_REWRITTEN_AT_KEY, 0, INT64_MAX, -1);

	for (int32_t i = 0; i < f->table->schema->n_fields; i++)
		if (bf_ice_replaced_after(m, f->table->schema->fields[i].id) > last)
			last = bf_ice_replaced_after(m, f->table->schema->fields[i].id);
	if (f->since->main_sequence < last && f->since->branch_sequence < last)
		REFUSE(f, err, REWRITTEN);
	return BF_OK;
}

BfStatus
bf_change_feed_begin(BfChangeFeed *f, BfError *err)
{
	const BfPosition *since = f->since;
	BfIceSince main;

	BF_TRY(check_not_rewritten(f, err));
	f->parts_end = &f->parts;
	bf_map_init(&f->on_main, f->arena, f->seed);
	BF_TRY(history_of(f, BF_ICE_BRANCH_MAIN, since->main_id, since->main_sequence, &main, err));
	BF_TRY(add_of_others(f, main.n, err));
	/* The branch began at a snapshot of main. */
	if (since->branch_id != bf_ice_head_id(f->table->metadata, BF_ICE_BRANCH_BIFANG))
		BF_TRY(history_of(f, BF_ICE_BRANCH_BIFANG,
						  since->branch_id != -1 ? since->branch_id : since->main_id,
						  since->branch_sequence, &f->branch, err));
	return check_ledgers_are_kept(f, main, f->branch, err);
}

/* ---- what was done here ---- */

const BfIceSnapshot *
bf_change_feed_publisher(const BfChangeFeed *f, const BfFeedChange *c)
{
	const BfIceMetadata *m = f->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);

	if (bf_map_find_number(&f->on_main, c->snapshot_id) != NULL)
		return bf_ice_snapshot(m, c->snapshot_id);
	for (uint32_t i = 0; i < f->on_main.n; i++, at = bf_ice_ancestor(m, at))
	{
		BfIceGap gap = bf_ice_gap(at);

		if (gap.first_sequence < c->sequence_number)
			return gap.changes > 0 && c->sequence_number < at->sequence_number ? at : NULL;
	}
	return NULL;
}

/* Of a file that another engine has rewritten since the position. */
static BfStatus
find_rewritten(BfChangeFeed *f, const char *name, const BfIceDataFile **out, BfError *err)
{
	const BfIceMetadata *m = f->table->metadata;
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const State *state;

	for (uint32_t i = 0; *out == NULL && i < f->on_main.n; i++, at = bf_ice_ancestor(m, at))
		if (bf_ice_removes_files(at) && bf_ice_ancestor(m, at) != NULL)
		{
			BF_TRY(state_of(f, bf_ice_ancestor(m, at)->id, &state, err));
			*out = file_in(state, name);
		}
	return BF_OK;
}

BfStatus
bf_change_feed_file(BfChangeFeed *f, const BfFeedChange *c, const BfIceDataFile **out, BfError *err)
{
	const State *state;

	*out = NULL;
	for (state = f->states; state != NULL && *out == NULL && !c->is_whole; state = state->next)
		*out = file_in(state, c->file);
	if (*out == NULL && c->archived != NULL)
	{
		BF_TRY(state_at(f, c->archived->id, c->archived, &state, err));
		*out = file_in(state, c->file);
	}
	if (*out != NULL)
		return BF_OK;
	BF_TRY(state_of(f,
					c->sequence_number == 0 ? bf_ice_head_id(f->table->metadata, BF_ICE_BRANCH_MAIN)
					: c->is_whole			? bf_change_feed_publisher(f, c)->parent_id
											: bf_change_feed_publisher(f, c)->id,
					&state, err));
	*out = file_in(state, c->file);
	BF_TRY(find_rewritten(f, c->file, out, err));
	if (*out == NULL)
		REFUSE(f, err, "No snapshot has the file any more of which rows were deleted.");
	return BF_OK;
}

BfStatus
bf_change_feed_add_new_entries(BfChangeFeed *f, const BfScanLedger *l, const BfRange *updated,
							   int32_t n, BfError *err)
{
	BfRange fresh = {bf_position_end(&f->since->ledgers, l->id), l->end - 1};
	Part inserts = {.rows.change = BF_CHANGE_INSERT, .ledger = l};
	Part updates = {.rows.change = BF_CHANGE_AFTER, .ledger = l};

	if (fresh.first > l->end)
		REFUSE(f, err, "It is beyond the end of ledger %lld.", (long long) l->id);
	if (fresh.first == l->end)
		return BF_OK;
	BF_TRY(bf_rangeset_make(f->arena, updated, n, &updates.ranges, err));
	BF_TRY(bf_rangeset_subtract(f->arena, &(BfRangeSet){1, &fresh}, &updates.ranges,
								&inserts.ranges, err));
	BF_TRY(add(f, inserts, err));
	return add(f, updates, err);
}

BfStatus
bf_change_feed_add_old_entries(BfChangeFeed *f, int64_t ledger_id, BfRows *rows, BfChange change,
							   BfError *err)
{
	Part part = {.rows = {.change = change, .only = rows},
				 .ledger = bf_scan_pins_ledger(f->pins, ledger_id)};

	if (part.ledger == NULL || part.ledger->place == BF_SCAN_GONE)
		REFUSE(f, err, "Ledger %lld was released.", (long long) ledger_id);
	BF_TRY(bf_scan_ranges_around(f->arena, rows, &part.ranges, err));
	return add(f, part, err);
}

BfStatus
bf_change_feed_plan(const BfChangeFeed *f, BfScanList *l, BfError *err)
{
	for (const Part *p = f->parts; p != NULL; p = p->next)
		BF_TRY(p->file != NULL ? bf_scan_add_file(l, p->file, &p->rows, err)
							   : bf_scan_add_ledger(l, p->ledger, &p->ranges, &p->rows, err));
	return BF_OK;
}

BfFeedChange
bf_feed_change_of(const BfChangeRow *c, bool is_whole)
{
	return (BfFeedChange){c->source.file, c->sequence_number, c->snapshot_id, is_whole, NULL};
}
