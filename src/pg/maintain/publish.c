/*
 * pg/maintain/publish.c: see publish.h.
 */
#include "pg/maintain/publish.h"

#include "utils/snapmgr.h"

#include "pg/dml/files/delete_files.h"
#include "read/delete/write.h"
#include "iceberg/table/history.h"
#include "lake/maintain/own_commits.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/maintain/internal.h"
#include "pg/table/commit/commit.h"
#include "pg/scan/read/taken.h"
#include "pg/server/attempt.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/write/modify.h"

typedef struct Writing
{
	BfArena *arena;
	const BifangTable *t;
	Snapshot snap;
	List *touched;
	BifangTaken *taken;
	BfIceDeleting *out;
} Writing;

/* ---- data files ---- */

/* The guard (change/guard.c) was passed by. */
static void
refuse_missing(const Writing *w)
{
	int n = -w->out->n_files;

	bifang_foreach (BifangTouched, touched, w->touched)
		n += touched->source.file != NULL;
	if (n > 0)
		ereport(ERROR,
				(errcode(ERRCODE_DATA_CORRUPTED),
				 errmsg("%d data files with deleted rows are not in lake table %s.%s any more", n,
						w->t->row.ns, w->t->row.name),
				 errdetail("If another engine has rewritten them, those rows are back."),
				 errhint("Undo that engine's commit, or give the deletes up with bifang.repair(). "
						 "Keep the triggers of bifang.iceberg_tables enabled.")));
}

static void
write_of_files(const Writing *w)
{
	const BifangLake *lake = bifang_lake_open(CurrentMemoryContext, w->t->ice->location.store,
											  w->t->row.metadata_location);

	bifang_delete_files_write(&(BifangDeleteFiles){w->arena, w->t}, lake->plan, w->touched, w->snap,
							  w->out);
	refuse_missing(w);
}

/* ---- ledgers ---- */

BfIceLedgerVector
bifang_write_ledger_vector(BfArena *a, const BfIceTable *t, int64 ledger_id, const BfRows *rows)
{
	int64 number;
	const char *path;
	BfDeleteWritten is;

	BIFANG_CALL(bifang_host()->random, bifang_host(), &number, sizeof number);
	number &= PG_INT64_MAX;
	BIFANG_CALL(bf_ice_ledger_vector_path, a, t, number, &path);
	bifang_remove_on_abort(path, 0);
	BIFANG_CALL(bf_delete_write_vector, a, t->location.store, path,
				psprintf("ledger " INT64_FORMAT, ledger_id), rows, &is);
	return (BfIceLedgerVector){ledger_id, number, is.vector_length, is.rows};
}

static BfIceLedgerVector
write_vector(const Writing *w, int64 ledger_id)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "deleted entries", BIFANG_ARENA_MAX_SCAN);
	const BfRows rows = bifang_rows_of_deletes(a, bifang_taken_of_ledger(w->taken, ledger_id));
	const BfIceLedgerVector vector = bifang_write_ledger_vector(a, w->t->ice, ledger_id, &rows);

	bifang_arena_free(a);
	return vector;
}

/* Vectors of ledgers that were released are left behind. */
static void
write_of_ledgers(const Writing *w)
{
	List *ledgers = bifang_catalog_ledgers(w->t->row.id, w->snap);
	BfIceLedgerDeletes *out = &w->out->ledgers;
	BfIceLedgerDeletes old;

	BIFANG_CALL(bf_ice_ledger_deletes, w->arena, w->t->ice->metadata, NULL, &old);
	out->items = palloc(sizeof *out->items * (Size) list_length(ledgers));
	bifang_foreach (const BifangLedger, l, ledgers)
	{
		const BfIceLedgerVector *kept = bf_ice_ledger_vector(&old, l->id);

		if (bifang_touched_find(w->touched, (BifangSource){l->id, NULL}) != NULL)
			out->items[out->n++] = write_vector(w, l->id);
		else if (kept != NULL && l->state != BIFANG_LEDGER_TRIMMED)
			out->items[out->n++] = *kept;
	}
}

/* ---- the commit ---- */

BifangPublish *
bifang_publish_begin(BfArena *a, const BifangTable *t, Snapshot snap)
{
	BifangPublish *p = palloc0(sizeof *p);
	Writing w = {.arena = a, .t = t, .snap = snap, .out = &p->deleting};

	bifang_modify_check_settled(t->row.id, "bifang.commit()");
	p->snap = snap;
	p->store = t->ice->location.store;
	p->changes = bifang_changes_pending(t->row.id, snap, false);
	if (p->changes == NIL)
		return NULL;
	p->deleting.n_changes = list_length(p->changes);
	w.touched = bifang_touched(p->changes);
	w.taken = bifang_taken_new(CurrentMemoryContext, t->ice, NULL, w.touched, snap);
	write_of_files(&w);
	write_of_ledgers(&w);
	return p;
}

void
bifang_publish_end(const BifangPublish *p, const char *metadata_path)
{
	const BfIceMetadata *m =
		bifang_lake_table(CurrentMemoryContext, p->store, metadata_path)->metadata;
	const BfIceSnapshot *head = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);

	Assert(head != NULL && bf_ice_effect(head) == BF_ICE_PUBLISHES);
	bifang_changes_publish(p->changes, head->sequence_number, bf_ice_head_id(m, BF_ICE_BRANCH_MAIN),
						   p->snap);
}

bool
bifang_publish_is_due(int64 table_id)
{
	return bifang_changes_pending(table_id, NULL, false) != NIL;
}

typedef struct Leaving
{
	BifangTable t;
	Snapshot snap;
	const BifangPublish *deletes;
} Leaving;

/* There is no foreign table through which the table could be opened again. */
static void
prepare_last(void *arg, BifangUpdate *update)
{
	Leaving *l = arg;
	BfArena *a = bifang_arena(CurrentMemoryContext, "commit", BIFANG_ARENA_MAX_METADATA);
	const char *metadata_path;
	int64_t snapshot_id;

	if (l->deletes != NULL)
		bifang_rows_refuse();
	l->deletes = bifang_publish_begin(a, &l->t, l->snap);
	Assert(l->deletes != NULL);
	BIFANG_CALL(bf_ice_commit_changes, a, bifang_commit_base(&l->t), NULL, 0, NULL,
				&l->deletes->deleting, &metadata_path, &snapshot_id);
	bifang_commit_propose(update, &l->t, metadata_path);
}

static void
published_last(void *arg, const BifangUpdate *update)
{
	Leaving *l = arg;

	bifang_publish_end(l->deletes, update->metadata_path);
	l->t.row.metadata_location = update->metadata_path;
}

/* False: the table's directory belongs to another database. */
static bool
open_leaving(Leaving *l)
{
	const BifangLakeTable *row = &l->t.row;

	bifang_catalog_check_adopted();
	l->t.ice =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	bifang_catalog_check_uuid(row, l->t.ice->metadata->uuid);
	l->t.uuid = l->t.ice->metadata->uuid;
	return bifang_table_claim_or_move(&l->t);
}

void
bifang_publish_before_leaving(BifangLakeTable *row)
{
	Leaving l = {.t = {.row = *row}};

	if (!bifang_publish_is_due(row->id))
		return;
	if (!open_leaving(&l))
	{
		ereport(WARNING,
				(errmsg("pending deletes of lake table %s.%s are discarded", row->ns, row->name),
				 errdetail("Its directory belongs to another database. If the table is brought "
						   "back, it has the deleted rows again.")));
		return;
	}
	l.snap = RegisterSnapshot(GetLatestSnapshot());
	(void) bifang_commit_run(&(BifangCommitter){
		.prepare = prepare_last, .done = published_last, .arg = &l, .keeps_memory = true});
	UnregisterSnapshot(l.snap);
	row->metadata_location = l.t.row.metadata_location;
}

void
bifang_publish_forget(const BifangTable *t)
{
	BfIceSince kept = bf_ice_since(t->ice->metadata, BF_ICE_BRANCH_BIFANG, -1);

	Assert(bifang_table_is_locked(t->row.id, BIFANG_TABLE_MAINTAIN));
	bifang_deleted_forget_void(t->row.id);
	if (!kept.whole && kept.oldest != NULL && !bf_has_undelivered_deletes(t->ice->metadata))
		bifang_deleted_forget(t->row.id, bf_ice_gap(kept.oldest).first_sequence);
}

/* ---- the offsets of feeds ---- */

typedef struct Offsets
{
	Oid relid; /* InvalidOid: the table is leaving, and `leaving` has it open */
	const BifangFeedState *feed;
	Leaving leaving;
} Offsets;

static void
prepare_offsets(void *arg, BifangUpdate *update)
{
	Offsets *o = arg;
	BifangTable *t = &o->leaving.t;
	BfArena *a = bifang_arena(CurrentMemoryContext, "commit", BIFANG_ARENA_MAX_METADATA);

	if (OidIsValid(o->relid))
		bifang_commit_open(o->relid, t);
	bifang_commit_propose(update, t,
						  BIFANG_RESULT(const char *, bf_ice_set_property, a, t->ice,
										bifang_feed_property(o->feed->topic), o->feed->offsets));
}

void
bifang_publish_offsets(Oid relid, const BifangFeedState *state)
{
	if (state->offsets != NULL)
		(void) bifang_commit_run(
			&(BifangCommitter){.prepare = prepare_offsets, .arg = &(Offsets){relid, state}});
}

static void
published_offsets(void *arg, const BifangUpdate *update)
{
	((Offsets *) arg)->leaving.t.row.metadata_location = update->metadata_path;
}

static void
publish_offsets(void *arg)
{
	Offsets *o = arg;

	if (open_leaving(&o->leaving))
		(void) bifang_commit_run(&(BifangCommitter){
			.prepare = prepare_offsets, .done = published_offsets, .arg = o, .keeps_memory = true});
}

/* A full disk or a lost file must not keep the table from being dropped. */
void
bifang_publish_last_offsets(BifangLakeTable *row)
{
	bifang_foreach (const BifangFeedState, s, bifang_feed_states(row->id, NULL))
	{
		Offsets o = {InvalidOid, s, {.t = {.row = *row}}};
		ErrorData *error = s->offsets != NULL ? bifang_attempt(publish_offsets, &o) : NULL;

		if (error == NULL)
			row->metadata_location = o.leaving.t.row.metadata_location;
		else if (ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_TRANSACTION_ROLLBACK)
			ReThrowError(error);
		else
			ereport(WARNING,
					(errmsg("the offsets of lake table %s.%s could not be written: %s", row->ns,
							row->name, error->message),
					 errdetail("If the table is brought back, a feed of topic \"%s\" goes on at "
							   "the offsets of its last flush.",
							   s->topic)));
	}
}
