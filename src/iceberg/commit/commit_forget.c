/*
 * Partitions that have lost their last file leave the manifests of both branches.
 *
 * A DELETED line has its file's partition, and so values of rows. Its manifest may be named by all
 * later snapshots, which no expiry changes. Where no live file is of that partition, `replace`
 * snapshots name the same files by manifests without such lines.
 *
 * An erasure and the repetition of a checkpoint make such snapshots too.
 */
#include "base/map.h"
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/checkpoints.h"
#include "iceberg/table/outdated.h"
#include "vec/key.h"

typedef struct Census
{
	BfiCommit *c;
	BfArena *scratch;
	BfBuffer *key;
	BfMap left;		/* partitions that a file has left -> 1 until a live one is seen */
	int64_t n_bare; /* those with 1 */
	bool of_live;	/* the second round */
} Census;

static bool
is_partitioned(const BfiCommit *c, const BfIceManifest *m)
{
	const BfIceSpec *spec = bf_ice_spec(c->table->metadata, m->spec_id);

	return spec != NULL && spec->n_fields > 0 && bfi_spec_is_writable(c->table->metadata, spec);
}

static BfStatus
count_partition(Census *s, const BfIceFile *file, BfError *err)
{
	uint64_t hash;
	int64_t *bare;

	s->key->len = 0;
	BF_TRY(bf_buffer_append(s->key, &file->spec_id, sizeof file->spec_id, err));
	for (int32_t i = 0; i < file->n_partition; i++)
		BF_TRY(bf_key_value(s->key, &file->partition[i], BF_KEY_ZERO_SIGNED, err));
	hash = bf_map_hash(&s->left, s->key->data, s->key->len);
	bare = bf_map_find(&s->left, s->key->data, s->key->len, hash);
	if (s->of_live && bare != NULL)
	{
		s->n_bare -= *bare;
		*bare = 0;
	}
	else if (!s->of_live && bare == NULL)
	{
		s->n_bare++;
		BF_TRY(bf_map_put(&s->left, s->key->data, s->key->len, hash, 1, &bare, err));
	}
	BF_ASSERT(s->n_bare >= 0);
	return BF_OK;
}

static BfStatus
visit_line(void *arg, const BfIceFile *file, BfError *err)
{
	Census *s = arg;

	if ((file->status != BF_ICE_DELETED) == s->of_live &&
		bfi_partition_is_whole(file->partition, file->n_partition))
		BF_TRY(count_partition(s, file, err));
	bf_arena_reset(s->scratch);
	return BF_OK;
}

static BfStatus
visit_head(Census *s, const char *ref, BfError *err)
{
	const BfIceTable *t = s->c->table;
	const BfIceSnapshot *head = bf_ice_ref(t->metadata, ref);
	BfIceManifest *all;
	int32_t n = 0;

	if (head != NULL)
		BF_TRY(bfi_snapshot_manifests(s->c->arena, t, head, NULL, &all, &n, err));
	for (int32_t i = 0; i < n; i++)
	{
		const char *path;

		if (!is_partitioned(s->c, &all[i]) ||
			(s->of_live ? s->n_bare : all[i].deleted_files) == 0 ||
			bf_ice_manifest_is_outdated(t->metadata, head, &all[i]))
			continue;
		BF_TRY(bf_location_resolve(s->c->arena, &t->location, all[i].path, &path, err));
		BF_TRY(bf_ice_read_manifest(s->scratch, bf_ice_file(t, path, all[i].length), &all[i],
									t->metadata, NULL, visit_line, s, err));
	}
	return BF_OK;
}

static BfStatus
take_census(Census *s, BfError *err)
{
	const BfHost *host = bf_arena_host(s->c->arena);
	uint64_t seed;

	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&s->left, s->c->arena, seed);
	BF_TRY(bf_buffer_new(s->c->arena, BF_ICE_RECORD_BYTES_MAX, &s->key, err));
	for (int round = 0; round < 2; round++)
	{
		s->of_live = round == 1;
		BF_TRY(visit_head(s, BF_ICE_BRANCH_MAIN, err));
		BF_TRY(visit_head(s, BF_ICE_BRANCH_BIFANG, err));
	}
	return BF_OK;
}

/* Those without a live line are left out of the lists anyway. */
static BfStatus
renew_manifests(BfiCommit *c, bool all, int32_t first, int32_t end, int64_t snapshot_id,
				BfError *err)
{
	BF_ASSERT(first <= end && end <= c->branch.n_list);
	for (int32_t i = first; i < end; i++)
	{
		BfiListEntry *e = &c->branch.list[i];

		if (e->manifest.deleted_files > 0 && !bfi_manifest_is_empty(&e->manifest) &&
			(all || is_partitioned(c, &e->manifest)))
			BF_TRY(bfi_manifest_renew(c, e, snapshot_id, err));
	}
	return BF_OK;
}

BfStatus
bfi_commit_same_files(BfiCommit *c, BfiSameFiles how, const char **metadata_path, BfError *err)
{
	BfiBranch *b = &c->branch;
	json_t *summary;

	BF_TRY(bfi_commit_begin(c, err));
	BF_ASSERT(b->main != NULL || b->branch_head != NULL);
	BF_TRY(bfi_branch_collect(b, 0, err));
	BF_TRY(bfi_branch_add(b, NULL, 0, NULL, err));
	BF_TRY(renew_manifests(c, how.renews_all, b->n_logical_manifests, b->n_list, c->main_id, err));
	BF_TRY(bfi_main_end(c, "replace", &summary, err));
	if (how.flag != NULL)
		BF_TRY(bfi_json_set(summary, how.flag, json_string("true"), err));
	for (int32_t i = 0; how.checkpoint != NULL && i < how.checkpoint->n_summary; i++)
		if (bf_ice_is_checkpoint_key(how.checkpoint->summary_keys[i]))
			BF_TRY(bfi_json_set(summary, how.checkpoint->summary_keys[i],
								json_string(how.checkpoint->summary_values[i]), err));
	if (b->branch_head != NULL)
	{
		c->sequence_number++;
		c->parent_id = b->branch_head->id;
		BF_TRY(renew_manifests(c, how.renews_all, 0, b->n_logical_manifests, c->snapshot_id, err));
		BF_TRY(bfi_commit_end_branch(c, "replace", &summary, err));
	}
	return bfi_commit_finish(c, metadata_path, err);
}

BfStatus
bf_ice_forget_partitions(BfArena *a, const BfIceTable *t, const char **metadata_path, BfError *err)
{
	BfiCommit c;
	Census s = {.c = &c};
	bool partitioned = false;
	BfStatus status;

	*metadata_path = NULL;
	for (int32_t i = 0; i < t->metadata->specs.n; i++)
		partitioned |= t->metadata->specs.all[i].n_fields > 0;
	if (!partitioned)
		return BF_OK;
	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY_PTR(a, s.scratch,
			   bf_arena_new(bf_arena_host(a), "manifest entry", BF_ICE_RECORD_BYTES_MAX), err);
	status = take_census(&s, err);
	bf_arena_free(s.scratch);
	if (status == BF_OK && s.n_bare > 0)
		status = bfi_commit_same_files(&c, (BfiSameFiles){.flag = NULL}, metadata_path, err);
	return status == BF_OK ? BF_OK : bf_error_object(err, t->metadata_path);
}

static BfStatus
commit_same_files(BfArena *a, const BfIceTable *t, BfiSameFiles how, const char **metadata_path,
				  BfError *err)
{
	BfiCommit c;

	bfi_commit_init(&c, a, t, NULL, 0);
	return bfi_commit_same_files(&c, how, metadata_path, err) == BF_OK
			   ? BF_OK
			   : bf_error_object(err, t->metadata_path);
}

BfStatus
bf_ice_forget_removed(BfArena *a, const BfIceTable *t, const char **metadata_path, BfError *err)
{
	*metadata_path = NULL;
	if (bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN) == NULL &&
		bf_ice_ref(t->metadata, BF_ICE_BRANCH_BIFANG) == NULL)
		return BF_OK;
	return commit_same_files(a, t, (BfiSameFiles){.renews_all = true}, metadata_path, err);
}

BfStatus
bf_ice_repeat_checkpoint(BfArena *a, const BfIceTable *t, const char **metadata_path, BfError *err)
{
	const BfIceCheckpoints all = bf_ice_checkpoints(t->metadata);

	*metadata_path = NULL;
	if (all.n == 0)
		return BF_OK;
	return commit_same_files(a, t, (BfiSameFiles){.checkpoint = all.last[all.n - 1]}, metadata_path,
							 err);
}

BfStatus
bf_ice_forget_metadata_files(BfArena *a, const BfIceTable *t, const char **metadata_path,
							 BfError *err)
{
	BfiCommit c;

	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_TRY(bfi_json_set(c.root, "metadata-log", json_array(), err));
	return bfi_commit_publish(&c, metadata_path, err);
}
