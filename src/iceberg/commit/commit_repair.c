/*
 * iceberg/commit/commit_repair.c: see commit_repair.h.
 */
#include "iceberg/commit/commit_repair.h"

#include "base/ascii.h"
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/history.h"

BfStatus
bf_ice_set_ledger_deletes(BfArena *a, const BfIceTable *t, const BfIceLedgerDeletes *d,
						  const char **metadata_path, BfError *err)
{
	BfiCommit c;

	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_TRY(bfi_commit_set_ledger_deletes(&c, d, err));
	/* Without the property, readers would take the vectors that the branch's head names. */
	if (d->n == 0)
		BF_TRY(bfi_json_set(json_object_get(c.root, "properties"), BF_ICE_DELETED_ENTRIES,
							json_string(""), err));
	return bfi_commit_publish(&c, metadata_path, err);
}

BfStatus
bf_ice_drop_private_branch(BfArena *a, const BfIceTable *t, const char **metadata_path,
						   BfError *err)
{
	json_t *snapshots;
	BfiCommit c;

	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_NEVER(err, !c.private_branch);
	snapshots = json_object_get(c.root, "snapshots");
	for (size_t i = json_array_size(snapshots); i-- > 0;)
		if (json_object_get(json_object_get(json_array_get(snapshots, i), "summary"),
							BF_ICE_COVERED) != NULL)
			(void) json_array_remove(snapshots, i);
	(void) json_object_del(json_object_get(c.root, "refs"), BF_ICE_BRANCH_BIFANG);
	return bfi_commit_publish(&c, metadata_path, err);
}

/* ---- lost files of main ---- */

static BfStatus
leaves(void *arg, const BfIceFile *file, const char *path, bool *out, BfError *err)
{
	BfIceTracked *f;

	(void) path;
	BF_TRY(bf_ice_history_find(arg, file->path, file->deletes.content_offset, &f, err));
	*out = !f->is_wanted;
	return BF_OK;
}

static BfStatus
drop_lost_manifests(BfiBranch *b, BfIceFileHistory *h, BfError *err)
{
	int32_t n = b->n_logical_manifests;

	for (int32_t i = n; i < b->n_list; i++)
	{
		const BfiListEntry e = b->list[i];
		BfIceTracked *f;

		BF_TRY(bf_ice_history_find(h, e.manifest.path, 0, &f, err));
		memset(&b->list[i], 0, sizeof e);
		if (!f->is_missing)
			b->list[n++] = e;
	}
	b->n_list = n;
	return BF_OK;
}

/* Returns true if the file's entry is taken from this older manifest. */
static bool
returns_from(const BfIceTakeBack *p, const BfIceTracked *f, const BfIceTracked *manifest)
{
	return bf_ice_file_returns(p, f) && f->manifest == manifest->manifest;
}

static bool
has_returning_file(const BfIceTakeBack *p, const BfIceTracked *manifest)
{
	for (const BfIceTrackedList *l = manifest->members; l != NULL; l = l->next)
		if (manifest->is_manifest && returns_from(p, l->file, manifest))
			return true;
	return false;
}

static bool
none_goes(void *arg, const BfIceFile *file)
{
	(void) arg;
	(void) file;
	return false;
}

/* Adds the files that return from an older manifest. They keep their row ids and their data
 * sequence numbers, so the same equality deletes apply to them. */
static BfStatus
add_returning(BfiCommit *c, BfIceTakeBack *p, const BfIceTracked *manifest, BfError *err)
{
	BfiRewrite old, next;

	bfi_rewrite_begin(&old, c, c->arena, none_goes, NULL);
	BF_TRY(bfi_rewrite_read(&old, manifest->manifest, err));
	bfi_rewrite_begin(&next, c, c->arena, none_goes, NULL);
	next.snapshot_id = next.manifest.added_snapshot_id = c->main_id;
	next.manifest.sequence_number = c->sequence_number;
	for (const BfiNewEntry *e = old.entries; e < old.entries + old.n; e++)
	{
		BfIceNewFile *file;
		BfIceTracked *f;

		BF_TRY(bf_ice_history_find(&p->history, e->file->path, e->file->deletes.content_offset, &f,
								   err));
		if (!returns_from(p, f, manifest))
			continue;
		BF_NEW(c->arena, file, 1, err);
		*file = *e->file;
		if (f->copy != NULL)
			BF_TRY(bf_location_record(c->arena, &c->table->location, f->copy, &file->path, err));
		BF_TRY(bfi_rewrite_add(&next, file, e->sequence_number, err));
		next.entries[next.n - 1].has_row_ids = e->has_row_ids;
		next.entries[next.n - 1].first_row_id = e->first_row_id;
	}
	return bfi_rewrite_into(&next, &c->branch.list[c->branch.n_list++], err);
}

/* Counts of files, by BfIceContent. */
typedef struct Counts
{
	int64_t files[3];
	int64_t rows[3];
	int64_t bytes;
} Counts;

static BfStatus
count_file(Counts *sum, const BfIceFile *f, BfError *err)
{
	sum->files[f->content]++;
	BF_TRY(bfi_count_add(&sum->rows[f->content], f->record_count > 0 ? f->record_count : 0, err));
	return bfi_count_add(&sum->bytes,
						 f->deletes.content_size > 0 ? f->deletes.content_size : f->file_size, err);
}

static BfStatus
put_counts(const Counts *added, const Counts *total, json_t *summary, BfError *err)
{
	const struct
	{
		const char *key;
		int64_t count;
	} counts[] = {{"added-data-files", added->files[BF_ICE_DATA]},
				  {"added-records", added->rows[BF_ICE_DATA]},
				  {"added-delete-files",
				   added->files[BF_ICE_POSITION_DELETES] + added->files[BF_ICE_EQUALITY_DELETES]},
				  {"added-position-deletes", added->rows[BF_ICE_POSITION_DELETES]},
				  {"added-files-size", added->bytes},
				  {"total-position-deletes", total->rows[BF_ICE_POSITION_DELETES]},
				  {"total-equality-deletes", total->rows[BF_ICE_EQUALITY_DELETES]},
				  {"total-files-size", total->bytes}};

	for (size_t i = 0; i < sizeof counts / sizeof counts[0]; i++)
		BF_TRY(bfi_commit_set_count(summary, counts[i].key, counts[i].count, err));
	return BF_OK;
}

/* The parent's totals include the files of lost manifests, so all files are counted anew. */
static BfStatus
end_main(BfiCommit *c, const BfIceTakeBack *p, int32_t n_deletes, BfError *err)
{
	Counts added = {{0, n_deletes}, {0, c->added_positions}, c->added_delete_bytes}, total = added;
	int64_t since_ms = c->now_ms;
	json_t *summary;

	for (const BfIceTrackedList *l = p->history.all; l != NULL; l = l->next)
	{
		if (l->file->is_wanted)
			BF_TRY(count_file(&total, &l->file->entry, err));
		if (bf_ice_file_returns(p, l->file))
			BF_TRY(count_file(&added, &l->file->entry, err));
	}
	BF_TRY(bfi_main_end(c, "overwrite", &summary, err));
	/* With this key, readers of the history would believe that the snapshot only moves rows. */
	(void) json_object_del(summary, BF_ICE_WRITER);
	for (const BfIceLoss *loss = p->losses; loss != NULL; loss = loss->next)
		if (loss->commit != NULL && loss->commit->timestamp_ms < since_ms)
			since_ms = loss->commit->timestamp_ms > 0 ? loss->commit->timestamp_ms : 0;
	BF_TRY(bfi_commit_set_count(summary, BF_ICE_REPAIR, since_ms, err));
	return put_counts(&added, &total, summary, err);
}

BfStatus
bf_ice_commit_take_back(BfArena *a, BfIceTakeBack *plan, const BfIceDeleting *deletes,
						const char **metadata_path, BfError *err)
{
	BfIceFileHistory *h = &plan->history;
	int32_t room = h->table->metadata->specs.n, n_deletes;
	json_t *summary;
	BfiCommit c;

	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
		room += has_returning_file(plan, l->file);
	bfi_commit_init(&c, a, h->table, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	c.branch.main = h->past[plan->base].snapshot;
	BF_TRY(bfi_branch_collect(&c.branch, room, err));
	BF_TRY(bfi_branch_add(&c.branch, NULL, 0, NULL, err));
	BF_TRY(drop_lost_manifests(&c.branch, h, err));
	BF_TRY(bfi_main_remove(&c, leaves, h, err));
	for (const BfIceTrackedList *l = h->all; l != NULL; l = l->next)
		if (has_returning_file(plan, l->file))
			BF_TRY(add_returning(&c, plan, l->file, err));
	BF_TRY(bfi_commit_add_deletes(&c, deletes, &n_deletes, err));
	BF_TRY(end_main(&c, plan, n_deletes, err));
	if (c.branch.branch_head != NULL)
	{
		c.sequence_number++;
		c.parent_id = c.branch.branch_head->id;
		BF_TRY(bfi_commit_end_branch(&c, "overwrite", &summary, err));
		BF_TRY(bfi_main_put_removed(&c, summary, err));
	}
	return bfi_commit_finish(&c, metadata_path, err);
}

bool
bf_ice_excuse_repaired_loss(const BfIceMetadata *m, const BfIceSnapshot *s, BfError *err)
{
	for (int32_t i = 0; err->code == BF_ERR_NOTFOUND && i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *repair = &m->snapshots.all[i];
		const char *since = bf_ice_summary(repair, BF_ICE_REPAIR);
		int64_t since_ms;

		if (since != NULL && bf_ascii_number(since, strlen(since), INT64_MAX, &since_ms) > 0 &&
			s->timestamp_ms >= since_ms && s->timestamp_ms < repair->timestamp_ms &&
			s->id != m->snapshots.current_id)
		{
			bf_error_clear(err);
			return true;
		}
	}
	return false;
}
