/*
 * lake/moved_rows/reconcile.c: see reconcile.h.
 */
#include "lake/moved_rows/reconcile.h"

#include "base/name_map.h"
#include "base/sort.h"
#include "iceberg/commit/write_properties.h"
#include "lake/moved_rows/internal.h"

/* The table's writers wait during the search, so a commit that needs a larger one is refused. */
#define DISPLACED_MAX 5000000

/* A snapshot's data files. */
typedef struct State
{
	const BfIceTable *table;
	const BfIceSnapshot *snapshot;
	BfIcePlan *plan;
	BfMap by_path;
	BfDeleteSet *deletes;
	BfRows **changed; /* for each file that needs a new delete file: all its deleted positions */
} State;

/* A row that the engine takes from a place at which main does not have it any more. */
typedef struct Displaced
{
	BfDigestedRow digest;
	BfFileRows *origin;
	bool may_have_moved; /* into one of our files */
	bool is_settled;
	bool has_new_version; /* the engine adds a row with its key and other values */
	int64_t n_passed;	  /* in the first of equal rows: how many of them a search has passed */
} Displaced;

typedef struct Reconciling
{
	BfArena *arena;
	BfIceRebaseStep *step;
	const BfDigestScheme *scheme;
	State seen;	  /* the parent for which the engine wrote its snapshot */
	State engine; /* that snapshot */
	State head;	  /* its new parent */
	Displaced *displaced;
	int64_t n_displaced;
	int64_t n_displaced_max;
	BfReconciled *out;
} Reconciling;

/* ---- states ---- */

static BfStatus
open_state(BfArena *a, BfIceCache *manifests, State *s, BfError *err)
{
	const BfIceScan scan = {.point = {.main = s->snapshot, .schema = s->table->schema},
							.cache = manifests};

	BF_TRY(bf_ice_plan_scan(a, s->table, &scan, &s->plan, err));
	bf_map_init(&s->by_path, a, (uint64_t) s->snapshot->id);
	for (int32_t i = 0; i < s->plan->n_files; i++)
		BF_TRY(bf_map_add_name(&s->by_path, s->plan->files[i].path, i, err));
	BF_NEW(a, s->changed, s->plan->n_files, err);
	return bf_delete_set_new(a, s->table, true, NULL, NULL, &s->deletes, err);
}

/* Returns the file as this state has it, or NULL. */
static const BfIceDataFile *
find_file(const State *s, const BfIceDataFile *f)
{
	const int64_t *at = bf_map_find_name(&s->by_path, f->path);

	return at != NULL ? &s->plan->files[*at] : NULL;
}

static BfStatus
new_rows(BfArena *a, BfRows **out, BfError *err)
{
	BF_NEW(a, *out, 1, err);
	bf_rows_init(*out, a);
	return BF_OK;
}

/* Returns the positions that the state lacks of a file, which are all if it lacks the file.
 * Equality deletes need no rebasing, so they are left out. */
static BfStatus
missing_rows(BfArena *a, const State *s, const BfIceDataFile *f, BfRows **out, BfError *err)
{
	const BfIceDataFile *own = find_file(s, f);
	BfIceDataFile by_position;

	BF_TRY(new_rows(a, out, err));
	if (f->record_count < 0)
		BF_FAIL(err, BF_ERR_CONFLICT, "the rows of %.300s were not counted", f->path);
	if (own == NULL)
		return bf_rows_add_range(*out, 0, (uint64_t) f->record_count, err);
	by_position = *own;
	by_position.equality.n = 0;
	return bf_delete_set_rows(s->deletes, &by_position, *out, err);
}

/* ---- rows at their own positions ---- */

/* Collects the visited rows that are in `also` and not in `except`. */
typedef struct Selection
{
	const BfRows *also;
	const BfRows *except;
	BfRows *out;
} Selection;

static BfStatus
select_row(void *arg, uint64_t row, BfError *err)
{
	const Selection *s = arg;

	return bf_rows_has(s->also, row) && !bf_rows_has(s->except, row) ? bf_rows_add(s->out, row, err)
																	 : BF_OK;
}

static BfStatus
check_still_deleted(void *arg, uint64_t row, BfError *err)
{
	if (!bf_rows_has(arg, row))
		BF_FAIL(err, BF_ERR_CONFLICT, "it brings deleted rows back");
	return BF_OK;
}

static BfStatus
add_displaced(Reconciling *r, const BfIceDataFile *f, const BfRows *rows, BfError *err)
{
	const BfDigestRequest what = {.scheme = r->scheme, .values = true, .rows = rows};
	const BfIceDataFile *ours = find_file(&r->head, f);
	/* A file with another number is from an earlier step, which may have dropped its copies. */
	const bool may_have_moved =
		ours == NULL || ours->file_sequence_number != f->file_sequence_number;
	BfDigestedRows digests;
	BfFileRows *origin;

	BF_NEW(r->arena, origin, 1, err);
	*origin = (BfFileRows){.file = f, .next = r->out->contested};
	bf_rows_init(&origin->rows, r->arena);
	r->out->contested = origin;
	if ((uint64_t) r->n_displaced + bf_rows_cardinality(rows) > DISPLACED_MAX)
		BF_FAIL(err, BF_ERR_CONFLICT, "more than %d of its rows have moved", DISPLACED_MAX);
	BF_TRY(bf_file_digests(r->arena, r->seen.table, f, what, NULL, &digests, err));
	BF_TRY(bfi_follow_grow(r->arena, &r->displaced, sizeof *r->displaced, r->n_displaced, digests.n,
						   &r->n_displaced_max, err));
	for (int64_t i = 0; i < digests.n; i++)
		r->displaced[r->n_displaced++] = (Displaced){
			.digest = digests.all[i], .origin = origin, .may_have_moved = may_have_moved};
	return BF_OK;
}

/* Settles a file that both sides have changed. If both have kept it, it gets one delete file. */
static BfStatus
merge_file(Reconciling *r, const BfIceDataFile *f, const BfIceDataFile *theirs,
		   const BfIceDataFile *ours, BfError *err)
{
	BfRows *before, *by_engine, *by_us, *by_both;

	BF_TRY(missing_rows(r->arena, &r->seen, f, &before, err));
	BF_TRY(missing_rows(r->arena, &r->engine, f, &by_engine, err));
	BF_TRY(missing_rows(r->arena, &r->head, f, &by_us, err));
	if (theirs != NULL)
		BF_TRY(bf_rows_visit(before, check_still_deleted, by_engine, err));
	if (f->equality.n > 0)
		BF_TRY(bf_delete_set_rows(r->seen.deletes, f, before, err));
	BF_TRY(new_rows(r->arena, &by_both, err));
	BF_TRY(bf_rows_visit(ours != NULL ? by_us : by_engine, select_row,
						 &(Selection){ours != NULL ? by_engine : by_us, before, by_both}, err));
	if (bf_rows_cardinality(by_both) > 0)
		BF_TRY(add_displaced(r, f, by_both, err));
	if (theirs != NULL)
		BF_TRY(bf_ice_file_changes_drop_deletes(&r->step->changes, theirs, err));
	if (ours != NULL)
		BF_TRY(bf_ice_file_changes_drop_deletes(&r->step->changes, ours, err));
	if (theirs == NULL || ours == NULL)
		return BF_OK;
	r->head.changed[ours - r->head.plan->files] = by_us;
	return bf_rows_add_all(by_us, by_engine, err);
}

static BfStatus
examine_file(Reconciling *r, const BfIceDataFile *f, BfError *err)
{
	const BfIceDataFile *theirs = find_file(&r->engine, f);
	const BfIceDataFile *ours = find_file(&r->head, f);

	BF_TRY(bf_check_cancel(bf_arena_host(r->arena), err));
	if (theirs != NULL && bf_ice_same_position_deletes(f, theirs))
		return BF_OK;
	if (ours != NULL && f->first_row_id >= 0 && ours->first_row_id != f->first_row_id &&
		r->step->changes.adds_data)
		BF_FAIL(err, BF_ERR_CONFLICT, "it copies row ids that other rows have got meanwhile");
	if (ours != NULL && bf_ice_same_position_deletes(f, ours))
		return BF_OK;
	if (ours == NULL && theirs == NULL && strcmp(r->engine.snapshot->operation, "replace") == 0)
		BF_FAIL(err, BF_ERR_CONFLICT, "it compacts %.300s, which has left the table", f->path);
	return merge_file(r, f, theirs, ours, err);
}

/* ---- displaced rows ---- */

static int
compare_digests(const BfDigestedRow *x, const BfDigestedRow *y)
{
	if (x->identity != y->identity)
		return x->identity < y->identity ? -1 : 1;
	return (x->values > y->values) - (x->values < y->values);
}

static int
compare_displaced(const void *a, const void *b)
{
	return compare_digests(&((const Displaced *) a)->digest, &((const Displaced *) b)->digest);
}

/* While a row's own file is in the table, an equal row in one of our files is another row. */
static bool
is_wanted(const Reconciling *r, const State *s, const Displaced *d)
{
	return !d->is_settled && (d->may_have_moved || s == &r->engine);
}

/* Pairs a row of the state with a displaced row. Returns false if no equal one is left. */
static bool
claim(Reconciling *r, const State *s, const BfDigestedRow *row)
{
	int64_t first;

	BF_SEARCH(int64_t, first, r->n_displaced, i, compare_digests(&r->displaced[i].digest, row) < 0);
	while (first < r->n_displaced && first + r->displaced[first].n_passed < r->n_displaced)
	{
		Displaced *d = &r->displaced[first + r->displaced[first].n_passed];

		if (compare_digests(&d->digest, row) != 0)
			break;
		r->displaced[first].n_passed++;
		if (is_wanted(r, s, d))
			return d->is_settled = true;
	}
	return false;
}

static void
note_new_version(Reconciling *r, BfRowDigest key)
{
	int64_t at;

	BF_SEARCH(int64_t, at, r->n_displaced, i, r->displaced[i].digest.identity < key);
	for (; at < r->n_displaced && r->displaced[at].digest.identity == key &&
		   !r->displaced[at].has_new_version;
		 at++)
		r->displaced[at].has_new_version = true;
}

/* With a key, the other columns are read only for the rows that have a wanted key. */
static BfStatus
read_matches(Reconciling *r, const State *s, const BfIceDataFile *f, BfDigestRequest what,
			 BfDigestedRows *out, BfError *err)
{
	BfRows *rows;

	what.values = r->scheme->kind != BF_DIGEST_KEY;
	BF_TRY(bf_file_digests(r->arena, s->table, f, what, NULL, out, err));
	if (what.values || out->n == 0)
		return BF_OK;
	BF_TRY(new_rows(r->arena, &rows, err));
	for (int64_t i = 0; i < out->n; i++)
		BF_TRY(bf_rows_add(rows, (uint64_t) out->all[i].row, err));
	what = (BfDigestRequest){.scheme = r->scheme, .values = true, .rows = rows};
	return bf_file_digests(r->arena, s->table, f, what, NULL, out, err);
}

static BfStatus
search_file(Reconciling *r, State *s, int32_t index, BfDigestRequest what, int64_t *n_wanted,
			BfError *err)
{
	const BfIceDataFile *f = &s->plan->files[index];
	BfDigestedRows matches;
	BfRows *deleted;

	BF_TRY(read_matches(r, s, f, what, &matches, err));
	if (matches.n == 0)
		return BF_OK;
	BF_TRY(missing_rows(r->arena, s, f, &deleted, err));
	for (const BfDigestedRow *row = matches.all; row < matches.all + matches.n; row++)
	{
		if (bf_rows_has(deleted, (uint64_t) row->row))
			continue;
		if (claim(r, s, row))
		{
			--*n_wanted;
			s->changed[index] = deleted;
			BF_TRY(bf_rows_add(deleted, (uint64_t) row->row, err));
		}
		else if (s == &r->engine)
			note_new_version(r, row->identity);
	}
	return s->changed[index] != NULL ? bf_ice_file_changes_drop_deletes(&r->step->changes, f, err)
									 : BF_OK;
}

/* Takes displaced rows from the files that the state has gained. */
static BfStatus
search(Reconciling *r, State *s, BfError *err)
{
	BfDigestRequest what = {.scheme = r->scheme};
	BfRowDigest *identities;
	int64_t n_wanted = 0;

	BF_NEW_RAW(r->arena, identities, r->n_displaced, err);
	what.identities = identities;
	for (Displaced *d = r->displaced; d < r->displaced + r->n_displaced; d++)
	{
		d->n_passed = 0;
		if (is_wanted(r, s, d) &&
			(n_wanted++ == 0 || identities[what.n_identities - 1] != d->digest.identity))
			identities[what.n_identities++] = d->digest.identity;
	}
	for (int32_t i = 0; i < s->plan->n_files && n_wanted > 0; i++)
		if (find_file(&r->seen, &s->plan->files[i]) == NULL)
			BF_TRY(search_file(r, s, i, what, &n_wanted, err));
	return BF_OK;
}

/* An update can change the key too, so only the snapshot's summary tells it from a delete. */
static BfStatus
settle_displaced(Reconciling *r, BfError *err)
{
	const bool may_update_any = bf_ice_updates_rows(r->engine.snapshot);

	BF_TRY(bfi_follow_sort(bf_arena_host(r->arena), r->displaced, r->n_displaced,
						   sizeof *r->displaced, compare_displaced, err));
	BF_TRY(search(r, &r->engine, err));
	BF_TRY(search(r, &r->head, err));
	for (const Displaced *d = r->displaced; d < r->displaced + r->n_displaced; d++)
	{
		if (d->is_settled)
			continue;
		if (strcmp(r->engine.snapshot->operation, "replace") == 0)
			BF_FAIL(err, BF_ERR_CONFLICT, "its new files lack rows of %.300s",
					d->origin->file->path);
		r->out->engine_updates |= may_update_any || d->has_new_version;
		BF_TRY(bf_rows_add(&d->origin->rows, (uint64_t) d->digest.row, err));
	}
	return BF_OK;
}

/* ---- the result ---- */

static BfStatus
list_changed(Reconciling *r, const State *s, BfError *err)
{
	BfIceDeleting *all = &r->out->deleting;
	BfIceDeleting own = {.files = all->files + all->n_files};

	for (int32_t i = 0; i < s->plan->n_files; i++)
	{
		if (s->changed[i] == NULL || bf_rows_cardinality(s->changed[i]) == 0)
			continue;
		BF_TRY(bf_ice_check_row_changes(s->table->metadata, false, err));
		BF_TRY(bf_ice_can_delete(s->table->metadata, &s->plan->files[i], err));
		own.files[own.n_files++].data = &s->plan->files[i];
		r->out->positions[all->n_files++] = s->changed[i];
	}
	return bf_ice_find_recorded(r->arena, s->table, s->snapshot, &own, err);
}

BfStatus
bf_reconcile(BfIceRebaseStep *step, const BfDigestScheme *scheme, BfIceCache *manifests,
			 BfReconciled *out, BfError *err)
{
	const BfIceFileChanges *changes = &step->changes;
	Reconciling r = {.arena = changes->arena,
					 .step = step,
					 .scheme = scheme,
					 .seen = {.table = changes->table, .snapshot = step->old_parent},
					 .engine = {.table = changes->table, .snapshot = changes->snapshot},
					 .head = {.table = step->rebased, .snapshot = step->new_parent},
					 .out = out};
	int64_t n_files;

	*out = (BfReconciled){.contested = NULL};
	if (!step->may_meet)
		return BF_OK;
	BF_TRY(open_state(r.arena, manifests, &r.seen, err));
	BF_TRY(open_state(r.arena, manifests, &r.engine, err));
	BF_TRY(open_state(r.arena, manifests, &r.head, err));
	for (int32_t i = 0; i < r.seen.plan->n_files; i++)
		BF_TRY(examine_file(&r, &r.seen.plan->files[i], err));
	if (r.n_displaced > 0)
		BF_TRY(settle_displaced(&r, err));
	n_files = (int64_t) r.head.plan->n_files + r.engine.plan->n_files;
	BF_NEW(r.arena, out->deleting.files, n_files, err);
	BF_NEW(r.arena, out->positions, n_files, err);
	BF_TRY(list_changed(&r, &r.head, err));
	return list_changed(&r, &r.engine, err);
}
