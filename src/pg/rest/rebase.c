/*
 * pg/rest/rebase.c: see rebase.h.
 *
 * The core moves the files (iceberg/serve/rebase.h) and the rows (lake/moved_rows/reconcile.h).
 * Only the records of changes know whether PostgreSQL has deleted a row or updated it.
 */
#include "pg/rest/rebase.h"

#include "utils/snapmgr.h"

#include "lake/moved_rows/reconcile.h"
#include "pg/catalog/cache.h"
#include "pg/dml/files/delete_files.h"
#include "pg/scan/follow/row_digests.h"
#include "pg/scan/read/taken.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Rebasing
{
	BifangRest *request;
	const BifangTable *table;
	const BfError *conflict;
	Snapshot snap;
	int64 first_sequence; /* the lowest number that a flush which the engine lacks can have */
	bool engine_appends;  /* so its deletes may be half of an update, as in PyIceberg's upsert */
} Rebasing;

/* The engine can still make its commit again where we cannot read or write one of its files. */
static void
check(const Rebasing *b, BfStatus status, const BfError *err)
{
	if (status == BF_ERR_CONFLICT || status == BF_ERR_UNSUPPORTED || status == BF_ERR_CORRUPT ||
		status == BF_ERR_VALUE || status == BF_ERR_LIMIT || status == BF_ERR_NOTFOUND)
		bifang_rest_refuse(b->request, BF_SERVE_COMMIT_FAILED,
						   "%s. The commit cannot be put on top of PostgreSQL's: %s",
						   bifang_shown(b->conflict->text), bifang_shown(err->text));
	BIFANG_CHECK(status, err);
}

/* The flushed changes, as lists of BifangTouched. */
typedef struct Published
{
	List *deletes;
	List *updates;
} Published;

static Published
published_changes(const Rebasing *b)
{
	List *deletes = NIL, *updates = NIL;

	bifang_foreach (BifangChange, c,
					bifang_changes_published(b->table->row.id, b->first_sequence, b->snap))
		if (c->kind == BIFANG_CHANGE_BEFORE)
			updates = lappend(updates, c);
		else
			deletes = lappend(deletes, c);
	return (Published){bifang_touched(deletes), bifang_touched(updates)};
}

/* Counts those of the rows that the changes have taken. */
static uint64
count_taken(const Rebasing *b, const List *touched, const BfFileRows *of)
{
	const BifangTouched *found =
		bifang_touched_find(touched, bifang_source_of_file(b->table->ice, of->file->path));
	const uint64 n = bf_rows_cardinality(&of->rows);
	uint64 n_taken;
	BfRows *taken;

	if (found == NULL || found->truncated != NULL)
		return found == NULL ? 0 : n;
	taken = bifang_touched_rows(b->request->arena, found, b->snap);
	n_taken = bf_rows_cardinality(taken);
	BIFANG_CALL(bf_rows_add_all, taken, &of->rows);
	return n + n_taken - bf_rows_cardinality(taken);
}

/* Both sides may have deleted a row, but neither may have updated it. */
static void
check_contested(const Rebasing *b, const BfReconciled *rows)
{
	const Published ours = published_changes(b);

	for (const BfFileRows *of = rows->contested; of != NULL; of = of->next)
		if (rows->engine_updates || (b->engine_appends && bf_rows_cardinality(&of->rows) > 0) ||
			count_taken(b, ours.updates, of) > 0 ||
			count_taken(b, ours.deletes, of) < bf_rows_cardinality(&of->rows))
			bifang_rest_refuse(
				b->request,
				b->request->row_conflict_is_final ? BF_SERVE_BAD_REQUEST : BF_SERVE_COMMIT_FAILED,
				"The commit changes rows of table %s.%s that PostgreSQL has updated or deleted "
				"meanwhile. Repeat the statement.",
				b->table->row.ns, b->table->row.name);
}

static void
write_step(Rebasing *b, BfIceRebase *rebase, BfIceRebaseStep *step)
{
	const BfDigestScheme scheme =
		bifang_digest_scheme(b->table->row.id, step->changes.table->schema, b->snap);
	const BifangDeleteFiles to = {step->changes.arena, b->table};
	BfReconciled rows;
	BfError err = {0};

	if (step->old_parent != NULL)
		b->first_sequence = Min(b->first_sequence, step->old_parent->sequence_number);
	check(b, bf_reconcile(step, &scheme, bifang_manifest_cache(), &rows, &err), &err);
	if (rows.contested != NULL)
		check_contested(b, &rows);
	for (int32 i = 0; i < rows.deleting.n_files; i++)
		bifang_delete_file_write(&to, rows.positions[i], &rows.deleting.files[i]);
	check(b, bf_ice_rebase_write(rebase, step, &rows.deleting, &err), &err);
}

const json_t *
bifang_rest_rebase(BifangRest *r, const BifangTable *t, BfStore *store, BfIceRebase *rebase,
				   const BfError *conflict)
{
	BifangTable table = *t;
	BfIceTable ice = *t->ice;
	Rebasing b = {r, &table, conflict, RegisterSnapshot(GetLatestSnapshot()), PG_INT64_MAX};

	b.engine_appends = (bf_ice_rebase_on_main(rebase).effects & BF_ICE_APPENDS) != 0;
	ice.location.store = store;
	table.ice = &ice;
	bf_ice_rebase_write_to(rebase, store);
	for (bool has_more = true; has_more;)
	{
		BfArena *a = bifang_arena(CurrentMemoryContext, "rebase", BIFANG_ARENA_MAX_SCAN);
		BfIceRebaseStep *step;
		BfError err = {0};

		check(&b, bf_ice_rebase_next(rebase, a, &step, &err), &err);
		has_more = step != NULL;
		if (has_more)
			write_step(&b, rebase, step);
		bifang_arena_free(a);
	}
	UnregisterSnapshot(b.snap);
	return bf_ice_rebase_request(rebase);
}
