/*
 * iceberg/commit/commit_unseen.c: see commit_unseen.h.
 */
#include "iceberg/commit/commit_unseen.h"

#include "iceberg/table/private.h"
#include "store/outbox.h"

/* Walks the log of metadata files back to the one that others can see. *seen = its entry; NULL if
 * the log is too short to have it. */
static BfStatus
find_unseen(const BfiCommit *c, const char *seen_path, BfiUnseen *out, const json_t **seen,
			BfError *err)
{
	const json_t *log = json_object_get(c->table->metadata->json, "metadata-log");
	const size_t n = json_array_size(log);

	*seen = NULL;
	BF_NEW(c->arena, out->paths, n + 1, err);
	out->paths[0] = c->table->metadata_path;
	for (size_t back = 1; back <= n && *seen == NULL; back++)
	{
		const json_t *entry = json_array_get(log, n - back);
		const char *recorded;

		BF_TRY(bfi_json_get_text(entry, "metadata-log", "metadata-file", true, &recorded, err));
		BF_TRY(
			bf_location_resolve(c->arena, &c->table->location, recorded, &out->paths[back], err));
		if (strcmp(out->paths[back], seen_path) != 0)
			continue;
		*seen = entry;
		out->n = (int32_t) back;
	}
	return BF_OK;
}

/* Makes the commit follow that file, so that the new log names none of the unseen ones. */
static BfStatus
follow_seen(BfiCommit *c, const char *seen_path, BfiUnseen *out, BfError *err)
{
	json_t *log = json_object_get(c->root, "metadata-log");
	const json_t *seen;
	BfIceMetadata *metadata;
	BfIceTable *table;

	BF_TRY(find_unseen(c, seen_path, out, &seen, err));
	if (seen == NULL)
		return BF_OK;
	BF_TRY_PTR(c->arena, table, bf_arena_memdup(c->arena, c->table, sizeof *table), err);
	BF_TRY_PTR(c->arena, metadata, bf_arena_memdup(c->arena, c->table->metadata, sizeof *metadata),
			   err);
	BF_TRY(bfi_json_get_i64(seen, "metadata-log", "timestamp-ms", true, &metadata->last_updated_ms,
							err));
	table->metadata_path = seen_path;
	table->metadata = metadata;
	c->table = table;
	for (int32_t i = 0; i < out->n; i++)
		json_array_remove(log, json_array_size(log) - 1);
	return BF_OK;
}

static BfStatus
keep_draft(const BfiCommit *c, const char *recorded, BfError *err)
{
	const char *path;

	BF_TRY(bf_location_resolve(c->arena, &c->table->location, recorded, &path, err));
	bf_outbox_keep(c->table->location.store, path);
	return BF_OK;
}

/* Of the job's drafts in that directory, only the files of kept snapshots are still needed. */
static BfStatus
sweep_drafts(const BfiCommit *c, const char *dir, const char *below, BfError *err)
{
	const json_t *kept = json_object_get(c->root, "snapshots");
	const char *prefix;

	for (size_t k = 0; k < json_array_size(kept); k++)
	{
		const json_t *id = json_object_get(json_array_get(kept, k), "snapshot-id");
		const BfIceSnapshot *s = bf_ice_snapshot(c->table->metadata, json_integer_value(id));
		BfIceManifest *manifests;
		int32_t n;

		if (s == NULL || s->manifest_list == NULL || !bfi_commit_is_draft(c, s->manifest_list))
			continue;
		BF_TRY(keep_draft(c, s->manifest_list, err));
		BF_TRY(bfi_snapshot_manifests(c->arena, c->table, s, NULL, &manifests, &n, err));
		for (int32_t i = 0; i < n; i++)
			BF_TRY(keep_draft(c, manifests[i].path, err));
	}
	BF_TRY_PTR(c->arena, prefix, bf_arena_printf(c->arena, "%s/%s", dir, below), err);
	bf_outbox_sweep(c->table->location.store, prefix);
	return BF_OK;
}

static BfStatus
drop_drafts(const BfiCommit *c, BfiUnseen *out, BfError *err)
{
	int32_t n_written = 0;

	for (int32_t i = 0; i < out->n; i++)
		if (!bf_outbox_is_held(c->table->location.store, out->paths[i]))
			out->paths[n_written++] = out->paths[i];
	out->n = n_written;
	BF_TRY(sweep_drafts(c, c->dir, "", err));
	return sweep_drafts(c, c->table->location.found, BF_ICE_PRIVATE_DIR "/", err);
}

BfStatus
bfi_commit_replace_unseen(BfiCommit *c, const char *seen_path, BfiUnseen *out, BfError *err)
{
	BF_TRY(follow_seen(c, seen_path, out, err));
	out->follows_seen = out->n > 0;
	return out->follows_seen && bf_outbox_holds(c->table->location.store) ? drop_drafts(c, out, err)
																		  : BF_OK;
}
