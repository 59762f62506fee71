/*
 * pg/admin/recovery/lost_files.c: see lost_files.h.
 */
#include "pg/admin/recovery/lost_files.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit_repair.h"
#include "iceberg/table/history.h"
#include "lake/maintain/loaded_files.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/dml/change/turn.h"
#include "pg/dml/files/delete_files.h"
#include "pg/dml/keys/keys.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/gc/places.h"
#include "pg/outside/outside.h"
#include "pg/scan/read/stored_rows.h"
#include "pg/scan/read/taken.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/files.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/storage/listing.h"
#include "pg/table/commit/commit.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/write/choices.h"

typedef struct Repair
{
	MemoryContext caller;
	BifangLostFiles result; /* in the caller's context */

	/* The members below belong to one attempt of the commit. */
	BfArena *arena;
	const BifangTable *t;
	Snapshot snap;
	BfIceTakeBack plan;
	List *published;	  /* BifangTouched *: our deletes since the oldest commit that is undone */
	bool knows_published; /* the catalog has forgotten none of them */
} Repair;

/* Are the files lost? -------------------------------------------------------------------------- */

static void
refuse_directory(const char *dir)
{
	ereport(ERROR, (errcode(ERRCODE_UNDEFINED_FILE),
					errmsg("directory \"%s\" is empty or missing", bifang_shown(dir)),
					errdetail("Its files may only be out of reach, so nothing is repaired."),
					errhint("Mount or restore the directory. If its files are lost for good, put "
							"any file into it, and call bifang.repair() again.")));
}

/* A file is lost only if its directory is there, which another file in it proves. A directory of
 * the table can also be empty because an engine has removed the only commit that wrote into it. */
static void
check_directories(const Repair *r)
{
	const BfIceFileHistory *h = &r->plan.history;
	const BfLocation *location = &r->t->ice->location;
	BifangListing *listing = bifang_listing(location->store);
	const char *proven = "";
	int32 commit = -1;

	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		const BfIceTracked *f = l->file;
		const char *dir = f->is_missing ? bifang_parent_of(f->path) : proven;

		if (strcmp(dir, proven) == 0 || bifang_names_in(listing, dir) != NIL)
			proven = dir;
		else if (f->is_undone && bf_ice_is_engines_commit(h, f->entry.snapshot_id) &&
				 (commit == -1 || commit == bf_ice_commit_age(h, f->entry.snapshot_id)) &&
				 bf_path_is_below(bf_location_root(location), dir) &&
				 (bf_is_uri(dir) || bifang_listing_stat(listing, dir).kind == BF_PATH_DIR))
			commit = bf_ice_commit_age(h, f->entry.snapshot_id);
		else
			refuse_directory(dir);
	}
}

/* Files that return ---------------------------------------------------------------------------- */

/* When a snapshot expires, Java may delete the files of its DELETED entries without a further look.
 * So such a file returns under a new name. */
static void
copy_if_deleted(const Repair *r, BfIceTracked *f)
{
	const BfIceNewFile from = {.path = f->path, .file_size = f->entry.file_size};
	const char *suffix = f->entry.deletes.content_size > 0		? BF_VECTOR_FILE_SUFFIX
						 : strcmp(f->entry.format, "AVRO") == 0 ? ".avro"
																: BF_DATA_FILE_SUFFIX;
	BfArena *a;

	if (!bf_ice_file_returns(&r->plan, f) || f->deleted_at == BF_ICE_NO_AGE)
		return;
	bifang_check_file_access(r->t->options.relid, r->t->ice, &(BfIceDataFile){.path = f->path});
	BIFANG_CALL(bf_new_data_path, r->arena, bifang_data_place(r->arena, r->t), suffix, &f->copy);
	bifang_remove_on_abort(f->copy, 0);
	a = bifang_arena(CurrentMemoryContext, "copy of a file", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bf_loaded_file_copy, a, r->t->ice, &from, f->copy);
	bifang_arena_free(a);
}

/* Position deletes ----------------------------------------------------------------------------- */

/* The deleted positions of one data file, by the kind of delete file that has them. */
typedef struct Positions
{
	BfRows staying;
	BfRows tainted;
	BfRows undone;
	bool lacks_undone;			/* a delete file of a commit that is taken back is lost */
	bool has_engines_deletes;	/* another engine has deleted rows since that commit */
	const BfIceFile *partition; /* an entry with the data file's partition */
} Positions;

static void
read_positions(const Repair *r, const BfIceTracked *deletes, const BfIceTracked *data, BfRows *out)
{
	const BfIceFile *e = &deletes->entry;
	const BfIceDeleteFile *source = &(BfIceDeleteFile){
		.kind = e->deletes.content_size > 0 ? BF_ICE_DELETE_VECTOR : BF_ICE_DELETE_POSITION,
		.path = deletes->path,
		.avro = strcmp(e->format, "AVRO") == 0,
		.record_count = e->record_count,
		.file_size = e->file_size,
		.vector_offset = e->deletes.content_offset,
		.vector_length = e->deletes.content_size};
	const BfIceDataFile file = {.path = data->path, .own = {1, &source}};

	bifang_check_file_access(r->t->options.relid, r->t->ice, &file);
	bifang_file_deleted_rows(r->t->ice, &file, out);
}

static void
add_delete_file(Repair *r, BfIceTracked *deletes, const BfIceTracked *data, Positions *p)
{
	BfIceFileHistory *h = &r->plan.history;
	const int64 commit = deletes->entry.snapshot_id;

	p->partition = &deletes->entry;
	p->has_engines_deletes |= !deletes->is_undone && bf_ice_is_engines_commit(h, commit) &&
							  bf_ice_history_age(h, commit) < r->plan.oldest;
	if (deletes->is_wanted)
		read_positions(r, deletes, data, deletes->is_tainted ? &p->tainted : &p->staying);
	if (!deletes->is_undone)
		return;
	BIFANG_CALL(bf_ice_history_check, h, deletes);
	p->lacks_undone |= deletes->is_missing;
	if (!deletes->is_missing)
		read_positions(r, deletes, data, &p->undone);
}

static BfStatus
keep_unless_undone(void *arg, uint64_t row, BfError *err)
{
	Positions *p = arg;

	return bf_rows_has(&p->undone, row) ? BF_OK : bf_rows_add(&p->staying, row, err);
}

/* Of the tainted positions, keeps those that later commits have deleted. If the undone deletes are
 * lost, the catalog still knows which rows PostgreSQL has deleted. */
static void
keep_later_deletes(Repair *r, const BfIceTracked *data, Positions *p)
{
	const BifangTouched *ours =
		bifang_touched_find(r->published, bifang_source_of_file(r->t->ice, data->path));

	if (!p->lacks_undone || p->has_engines_deletes || !r->knows_published || ours == NULL)
	{
		r->plan.is_in_doubt |= p->lacks_undone;
		BIFANG_CALL(bf_rows_visit, &p->tainted, keep_unless_undone, p);
	}
	else
		bifang_deleted_rows(ours->changes, 0, r->snap, &p->staying);
}

static bool
has_tainted_deletes(const BfIceTracked *data)
{
	for (const BfIceTrackedList *l = data->members; l != NULL; l = l->next)
		if (l->file->is_wanted && l->file->is_tainted)
			return true;
	return false;
}

/* Replaces a data file's own position deletes by one new file. Returns false if it needs none. */
static bool
rewrite_deletes(Repair *r, const BfIceTracked *data, BfIceThinned *out)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "positions", BIFANG_ARENA_MAX_SCAN);
	Positions p = {.lacks_undone = r->plan.has_unknown_deletes};

	bf_rows_init(&p.staying, a);
	bf_rows_init(&p.tainted, a);
	bf_rows_init(&p.undone, a);
	for (const BfIceTrackedList *l = r->plan.history.untargeted; l != NULL; l = l->next)
		if (bf_ice_tracked_may_apply(l->file, data))
			add_delete_file(r, l->file, data, &p);
	for (const BfIceTrackedList *l = data->members; l != NULL; l = l->next)
	{
		add_delete_file(r, l->file, data, &p);
		l->file->is_wanted = false;
	}
	if (p.tainted.n > 0)
		keep_later_deletes(r, data, &p);
	*out = (BfIceThinned){.recorded = data->entry.path};
	if (data->copy != NULL)
		BIFANG_CALL(bf_location_record, r->arena, &r->t->ice->location, data->copy, &out->recorded);
	if (p.partition != NULL && p.staying.n > 0)
	{
		out->data = BIFANG_NEW(BfIceDataFile, .spec_id = p.partition->spec_id,
							   .n_partition = p.partition->n_partition,
							   .partition = p.partition->partition);
		bifang_delete_file_write(&(BifangDeleteFiles){r->arena, r->t}, &p.staying, out);
	}
	bifang_arena_free(a);
	return out->path != NULL;
}

/* The catalog forgets the oldest changes first, so the first flush after the commit tells. */
static void
find_published(Repair *r)
{
	const BfIcePastSnapshot *past = r->plan.history.past;
	const int64 since = past[r->plan.oldest].snapshot->sequence_number;
	const List *changes = bifang_changes_published(r->t->row.id, since, r->snap);
	int64 first_flush = 0;

	for (int32 age = 0; age < r->plan.oldest; age++)
	{
		const BfIceGap gap = bf_ice_gap(past[age].snapshot);

		if (gap.changes > 0 || bf_ice_changes(past[age].snapshot) > 0)
			first_flush = past[age].snapshot->sequence_number;
	}
	bifang_foreach (const BifangChange, c, changes)
		r->knows_published |= c->sequence_number <= first_flush + 1;
	r->published = bifang_touched(changes);
}

static BfIceDeleting
write_files(Repair *r)
{
	const BfIceFileHistory *h = &r->plan.history;
	BfIceDeleting deletes = {.files = palloc(sizeof(BfIceThinned) * h->by_path.n)};

	if (r->plan.oldest >= 0)
		find_published(r);
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
	{
		BfIceTracked *f = l->file;

		CHECK_FOR_INTERRUPTS();
		if (!f->is_wanted || !bf_ice_tracked_is_data(f))
			continue;
		copy_if_deleted(r, f);
		if ((f->copy != NULL || has_tainted_deletes(f)) &&
			rewrite_deletes(r, f, &deletes.files[deletes.n_files]))
			deletes.n_files++;
	}
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
		if (l->file->entry.content != BF_ICE_DATA)
			copy_if_deleted(r, l->file);
	return deletes;
}

/* The commit ----------------------------------------------------------------------------------- */

/* The main branch of an outside catalog's table is not ours to repair. */
static const char *
write_repair(void *arg, BfArena *a, const BifangTable *t)
{
	Repair *r = arg;
	BfIceDeleting deletes;

	*r = (Repair){.caller = r->caller, .arena = a, .t = t};
	if (!bf_ice_is_local_copy(t->ice->metadata))
		BIFANG_CALL(bf_ice_plan_take_back, a, t->ice, &r->plan);
	if (r->plan.losses == NULL)
		return NULL;
	check_directories(r);
	bifang_turn_exclude_writers(t->row.id);
	r->snap = RegisterSnapshot(bifang_work_snapshot());
	deletes = write_files(r);
	UnregisterSnapshot(r->snap);
	return BIFANG_RESULT(const char *, bf_ice_commit_take_back, a, &r->plan, &deletes);
}

/* Ends the pending deletes of the files among `touched`. Returns false if there are none. */
static bool
end_deletes(const BifangTable *t, const List *touched, Snapshot snap)
{
	const BfIceMetadata *m = t->ice->metadata;
	List *ended = NIL;
	bool has_any = false;

	bifang_foreach (const BifangTouched, of, touched)
		bifang_foreach (BifangChange, c, of->source.file != NULL ? of->changes : NIL)
		{
			has_any = true;
			if (c->origin == NULL && !c->copied)
				ended = lappend(ended, c);
		}
	if (ended != NIL)
		bifang_changes_publish(ended, m->last_sequence_number, m->snapshots.current_id, snap);
	return has_any;
}

/* Pending deletes of rows whose file has left the table have nothing more to do. */
static void
end_pending_deletes(Repair *r, const BifangTable *t)
{
	Snapshot snap = RegisterSnapshot(bifang_work_snapshot());
	const List *touched = bifang_touched(bifang_changes_pending(t->row.id, snap, false));

	for (const BfIceTrackedList *l = r->plan.history.all; l != NULL; l = l->next)
	{
		BifangTouched *staying =
			bifang_touched_find(touched, bifang_source_of_file(t->ice, l->file->path));

		if (staying != NULL && l->file->is_wanted && l->file->copy == NULL)
			staying->changes = NIL;
	}
	r->plan.is_in_doubt |= end_deletes(t, touched, snap) && r->plan.oldest >= 0;
	UnregisterSnapshot(snap);
}

/* The same for files that an engine has removed behind the guard's back. They stop every flush.
 * The deletes of an outside catalog's table follow their rows first. */
static void
give_up_deletes(Repair *r, Oid relid)
{
	const BfIcePlan *plan;
	const List *touched;
	Snapshot snap;
	BifangTable t;

	bifang_commit_open(relid, &t);
	if (bifang_changes_pending(t.row.id, NULL, false) == NIL)
		return;
	bifang_turn_exclude_writers(t.row.id);
	bifang_outside_follow_table(relid);
	snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	plan = bifang_lake_open(CurrentMemoryContext, t.ice->location.store, t.row.metadata_location)
			   ->plan;
	touched = bifang_touched(bifang_changes_pending(t.row.id, snap, false));
	for (int32 i = 0; i < plan->n_files; i++)
	{
		BifangTouched *staying =
			bifang_touched_find(touched, bifang_source_of_file(t.ice, plan->files[i].path));

		if (staying != NULL)
			staying->changes = NIL;
	}
	if (end_deletes(&t, touched, snap))
		r->result.sentences = lappend(r->result.sentences,
									  "the deletes of files that have left the table are given up");
	UnregisterSnapshot(snap);
}

/* The report ----------------------------------------------------------------------------------- */

static void
report_loss(Repair *r, const BifangLakeTable *row, const BfIceLoss *loss)
{
	const BfIceSnapshot *s = loss->commit;
	const char *path = bifang_shown(loss->file->path);
	MemoryContext old = MemoryContextSwitchTo(r->caller);
	char *sentence =
		s != NULL
			? psprintf("snapshot " INT64_FORMAT " (%s) is taken back, because \"%s\" is missing",
					   (int64) s->id, bifang_shown(s->operation != NULL ? s->operation : "?"), path)
			: psprintf("the missing file \"%s\" is given up, with a row count of " INT64_FORMAT,
					   path, (int64) loss->file->entry.record_count);

	r->result.sentences = lappend(r->result.sentences, sentence);
	MemoryContextSwitchTo(old);
	ereport(WARNING, (errcode(ERRCODE_DATA_CORRUPTED),
					  errmsg("lake table %s.%s: %s", row->ns, row->name, sentence),
					  s != NULL ? errhint("Repeat the statement that made this snapshot.")
								: errhint("Write those rows again. Copy a mirror again.")));
}

static void
report_losses(Repair *r, const BifangLakeTable *row)
{
	const char *first = NULL;
	int64 files = 0, deletes = 0;

	for (const BfIceLoss *loss = r->plan.losses; loss != NULL; loss = loss->next)
		if (loss->commit != NULL || bf_ice_tracked_is_data(loss->file))
			report_loss(r, row, loss);
		else
		{
			first = files++ == 0 ? loss->file->path : first;
			deletes += Min(Max(loss->file->entry.record_count, 0), PG_INT64_MAX - deletes);
		}
	if (files > 0)
		ereport(WARNING,
				(errcode(ERRCODE_DATA_CORRUPTED),
				 errmsg("lost delete files that are removed from lake table %s.%s: " INT64_FORMAT,
						row->ns, row->name, files),
				 errdetail("The rows of their " INT64_FORMAT " deletes are in the table again. The "
						   "first file is \"%s\".",
						   deletes, bifang_shown(first)),
				 errhint("Delete those rows again. Some may be old versions of updated rows.")));
}

static void
finish_repair(void *arg, const BifangTable *t)
{
	Repair *r = arg;

	if (r->plan.oldest >= 0)
		r->result.undone = r->plan.history.past[r->plan.oldest].snapshot->sequence_number;
	end_pending_deletes(r, t);
	report_losses(r, &t->row);
	if (r->plan.is_in_doubt)
		ereport(
			WARNING,
			(errcode(ERRCODE_DATA_CORRUPTED),
			 errmsg("later changes of lake table %s.%s may depend on a snapshot that is taken back",
					t->row.ns, t->row.name),
			 errdetail("A row that both have changed can be back, in the table twice, or still "
					   "deleted."),
			 errhint("Compare the table with that snapshot's parent, which "
					 "bifang.as_of_snapshot reads.")));
}

BifangLostFiles
bifang_repair_lost_files(Oid relid)
{
	Repair r = {.caller = CurrentMemoryContext};

	if (!bifang_amend(relid, &(BifangAmendment){write_repair, finish_repair, &r}))
		give_up_deletes(&r, relid);
	CommandCounterIncrement();
	return r.result;
}

void
bifang_repair_key(const BifangTable *t, const BifangLostFiles *lost)
{
	const int64 n =
		lost->undone > 0 ? bifang_keys_delete_superseded(&t->options, t->row.id, lost->undone) : 0;

	if (n > 0)
		ereport(WARNING,
				(errmsg("old rows of lake table %s.%s that are deleted because their keys have "
						"newer rows: " INT64_FORMAT,
						t->row.ns, t->row.name, n)));
}
