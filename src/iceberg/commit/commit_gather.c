/*
 * iceberg/commit/commit_gather.c: a table whose branch becomes private gets copies of our files in
 * its private directory (iceberg/table/private.h).
 *
 * In `metadata` they would be orphans to other engines: the lists of the branch's snapshots, their
 * logical manifests, and what release 0.4 kept there. Each snapshot keeps its id and gets a new
 * list. Garbage removal finds the originals once nothing names them.
 *
 * A file that is missing already is passed over, since the snapshot is lost either way.
 */
#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"
#include "io/publish.h"
#include "io/source.h"

typedef struct Gathering
{
	BfiCommit *c;
	BfArena *scratch; /* of one snapshot */
	const char *dir;  /* the private one, with a slash */
	BfMap copies;	  /* by a manifest's recorded path: the number of its copy, or one of these */
	BfMap vectors;	  /* the numbers that were looked at */
} Gathering;

enum
{
	UNSEEN = -1,
	OF_MAIN = -2,
	IN_PLACE = -3
};

static BfStatus
find_file(const Gathering *g, const char *recorded, const char **path, bool *is_in_place,
		  BfError *err)
{
	BF_TRY(bf_location_resolve(g->scratch, &g->c->table->location, recorded, path, err));
	*is_in_place = strncmp(*path, g->dir, strlen(g->dir)) == 0;
	return BF_OK;
}

static BfStatus
read_file(const Gathering *g, const char *path, BfView *out, BfError *err)
{
	return bf_source_read_file(g->scratch, bf_ice_file(g->c->table, path, 0),
							   BF_ICE_READER_BYTES_MAX, NULL, out, err);
}

static BfStatus
unless_missing(BfStatus status, BfError *err)
{
	if (status != BF_ERR_NOTFOUND)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

/* ---- deleted entries of ledgers ---- */

/* A vector is named by its number, and readers look in the private directory first. No manifest
 * list leads to the copy, so it must not be a draft. */
static BfStatus
gather_vector(const Gathering *g, int64_t number, BfError *err)
{
	const char *path, *former;
	BfView bytes;
	BfStatus status;

	BF_TRY(bf_ice_ledger_vector_path(g->scratch, g->c->table, number, &path, err));
	status = read_file(g, path, &bytes, err);
	if (status != BF_ERR_NOTFOUND)
		return status;
	bf_error_clear(err);
	BF_TRY(bf_ice_private_former_path(g->scratch, g->c->table, path, &former, err));
	BF_TRY(read_file(g, former, &bytes, err));
	return bf_publish_bytes(g->scratch, g->c->table->location.store, path, bytes.ptr, bytes.len,
							err);
}

/* `s` is NULL for those of the table itself. */
static BfStatus
gather_vectors(Gathering *g, const BfIceSnapshot *s, BfError *err)
{
	BfIceLedgerDeletes d;

	BF_TRY(bf_ice_ledger_deletes(g->scratch, g->c->table->metadata, s, &d, err));
	for (int32_t i = 0; i < d.n; i++)
	{
		const int64_t *number = &d.items[i].number;
		int64_t *visits;

		BF_TRY(bf_map_put(&g->vectors, number, sizeof *number,
						  bf_map_hash(&g->vectors, number, sizeof *number), 0, &visits, err));
		if ((*visits)++ == 0)
			BF_TRY(unless_missing(gather_vector(g, *number, err), err));
	}
	return BF_OK;
}

/* ---- manifests ---- */

static BfStatus
note_logical(void *arg, const BfIceFile *file, BfError *err)
{
	(void) err;
	*(bool *) arg |= bf_is_logical_path(file->path);
	return BF_OK;
}

static BfStatus
copy_path(const Gathering *g, int64_t number, const char **out, BfError *err)
{
	BF_TRY_PTR(g->scratch, *out,
			   bf_arena_printf(g->scratch, "%s" BF_ICE_PRIVATE_PREFIX "%s-m%lld.avro", g->dir,
							   g->c->uuid, (long long) number),
			   err);
	return BF_OK;
}

static BfStatus
copy_if_logical(const Gathering *g, const BfIceManifest *m, int64_t *copy, BfError *err)
{
	const BfIceTable *t = g->c->table;
	bool is_in_place, is_logical = false;
	const char *path;
	BfView bytes;

	BF_TRY(find_file(g, m->path, &path, &is_in_place, err));
	if (!is_in_place && !m->deletes)
	{
		BfIceManifest any_spec = *m;

		any_spec.spec_id = BF_ICE_NO_SPEC;
		BF_TRY(bf_ice_read_manifest(g->scratch, bf_ice_file(t, path, m->length), &any_spec,
									t->metadata, NULL, note_logical, &is_logical, err));
	}
	if (!is_logical)
	{
		*copy = is_in_place ? IN_PLACE : OF_MAIN;
		return BF_OK;
	}
	BF_TRY(read_file(g, path, &bytes, err));
	BF_TRY(copy_path(g, g->c->n_manifests, &path, err));
	BF_TRY(bfi_commit_put(g->c, path, bytes, err));
	*copy = g->c->n_manifests++;
	return BF_OK;
}

static BfStatus
find_copy(Gathering *g, const BfIceManifest *m, int64_t **copy, BfError *err)
{
	const size_t len = strlen(m->path);

	return bf_map_put(&g->copies, m->path, len, bf_map_hash(&g->copies, m->path, len), UNSEEN, copy,
					  err);
}

/* ---- snapshots ---- */

/* Main's head when the snapshot was made, as far as the snapshot log tells. NULL if it does not. */
static const BfIceSnapshot *
likely_base(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	for (int32_t i = m->snapshot_log.n; i-- > 0;)
		if (m->snapshot_log.ms[i] <= s->timestamp_ms)
		{
			const BfIceSnapshot *base = bf_ice_snapshot(m, m->snapshot_log.ids[i]);

			if (base == NULL || base->sequence_number <= s->sequence_number)
				return base;
		}
	return NULL;
}

/* A snapshot's next list: the logical manifests, and behind them those of main. */
typedef struct List
{
	BfiListEntry *entries;
	int32_t n_logical;
	int32_t n;
	BfIceManifest *mains;
	int32_t n_mains;
	bool has_copies;
} List;

static BfStatus
read_list(Gathering *g, const BfIceSnapshot *s, List *out, BfError *err)
{
	BfIceManifest *all;

	BF_TRY(bfi_snapshot_manifests(g->scratch, g->c->table, s, NULL, &all, &out->n, err));
	BF_NEW(g->scratch, out->entries, out->n, err);
	BF_NEW(g->scratch, out->mains, out->n, err);
	for (int32_t i = 0; i < out->n; i++)
	{
		const char *path;
		int64_t *copy;

		BF_TRY(find_copy(g, &all[i], &copy, err));
		if (*copy == UNSEEN)
			BF_TRY(copy_if_logical(g, &all[i], copy, err));
		if (*copy >= 0)
		{
			BF_TRY(copy_path(g, *copy, &path, err));
			BF_TRY(bf_location_record(g->scratch, &g->c->table->location, path, &all[i].path, err));
			out->has_copies = true;
		}
		if (*copy == OF_MAIN)
			out->mains[out->n_mains++] = all[i];
		else
			out->entries[out->n_logical++].manifest = all[i];
	}
	for (int32_t i = 0; i < out->n_mains; i++)
		out->entries[out->n_logical + i].manifest = out->mains[i];
	return BF_OK;
}

/* Reading the base's list first saves reading main's manifests. */
static BfStatus
read_base(Gathering *g, const BfIceSnapshot *base, BfIceManifest **out, int32_t *n, BfError *err)
{
	BF_TRY(bfi_snapshot_manifests(g->scratch, g->c->table, base, NULL, out, n, err));
	for (int32_t i = 0; i < *n; i++)
	{
		int64_t *copy;

		BF_TRY(find_copy(g, &(*out)[i], &copy, err));
		*copy = OF_MAIN;
	}
	return BF_OK;
}

static BfStatus
write_list(const Gathering *g, const BfIceSnapshot *s, const BfiListEntry *entries, int32_t n,
		   json_t *json, BfError *err)
{
	const BfIceTable *t = g->c->table;
	const BfiListHeader header = {t->metadata->format_version, s->id, s->parent_id,
								  s->sequence_number, t->metadata->next_row_id};
	const char *path;
	BfView bytes;

	BF_TRY(bfi_manifest_list_bytes(g->scratch, entries, n, &header, &bytes, err));
	BF_TRY_PTR(g->scratch, path,
			   bf_arena_printf(g->scratch, "%s" BF_ICE_PRIVATE_PREFIX "snap-%lld-1-%s.avro", g->dir,
							   (long long) s->id, g->c->uuid),
			   err);
	BF_TRY(bfi_commit_put(g->c, path, bytes, err));
	BF_TRY(bf_location_record(g->scratch, &t->location, path, &path, err));
	return bfi_json_set(json, "manifest-list", json_string(path), err);
}

/* The snapshot becomes a private one if its base is still there. Otherwise its list keeps the
 * manifests of main, as before. */
static BfStatus
gather_snapshot(Gathering *g, const BfIceSnapshot *s, size_t at, BfError *err)
{
	const BfIceSnapshot *base =
		bf_ice_summary(s, BFI_MAIN_SNAPSHOT) == NULL ? likely_base(g->c->table->metadata, s) : NULL;
	BfIceManifest *of_base = NULL;
	int32_t n_of_base = 0, n_others = 0, *others;
	List list = {0};
	bool is_in_place;
	const char *path;
	json_t *json, *summary;

	if (base != NULL)
		BF_TRY(read_base(g, base, &of_base, &n_of_base, err));
	BF_TRY(read_list(g, s, &list, err));
	BF_TRY(find_file(g, s->manifest_list, &path, &is_in_place, err));
	if (is_in_place && !list.has_copies)
		return BF_OK;
	BF_TRY(bfi_manifests_missing(g->scratch, list.mains, list.n_mains, of_base, n_of_base, &others,
								 &n_others, err));
	BF_TRY(bfi_metadata_unshare(json_object_get(g->c->root, "snapshots"), at, &json, err));
	if (base != NULL && n_others == 0 && list.n_mains == n_of_base)
	{
		BF_TRY(bfi_json_child(json, "summary", false, &summary, err));
		BF_TRY(bfi_commit_set_count(summary, BFI_MAIN_SNAPSHOT, base->id, err));
		list.n = list.n_logical;
	}
	return write_list(g, s, list.entries, list.n, json, err);
}

static BfStatus
gather(Gathering *g, BfError *err)
{
	const json_t *all = json_object_get(g->c->root, "snapshots");

	BF_TRY(gather_vectors(g, NULL, err));
	for (size_t i = 0; i < json_array_size(all); i++)
	{
		const BfIceSnapshot *s;
		int64_t id;

		BF_TRY(bf_check_cancel(bf_arena_host(g->scratch), err));
		BF_TRY(
			bfi_json_get_i64(json_array_get(all, i), "snapshots", "snapshot-id", true, &id, err));
		s = bf_ice_snapshot(g->c->table->metadata, id);
		if (s == NULL || !bf_ice_is_of_bifang(s) || s->manifest_list == NULL)
			continue;
		bf_arena_reset(g->scratch);
		BF_TRY(gather_vectors(g, s, err));
		BF_TRY(unless_missing(gather_snapshot(g, s, i, err), err));
	}
	return BF_OK;
}

BfStatus
bfi_commit_gather(BfiCommit *c, BfError *err)
{
	Gathering g = {.c = c};
	BfStatus status;

	BF_TRY_PTR(c->arena, g.dir,
			   bf_arena_printf(c->arena, "%s/" BF_ICE_PRIVATE_DIR "/", c->table->location.found),
			   err);
	bf_map_init(&g.copies, c->arena, (uint64_t) c->main_id);
	bf_map_init(&g.vectors, c->arena, (uint64_t) c->main_id);
	g.scratch = bf_arena_new(bf_arena_host(c->arena), "private files", BFI_WORK_BYTES_MAX);
	if (g.scratch == NULL)
		return bf_arena_fail(c->arena, 0, err);
	status = gather(&g, err);
	bf_arena_free(g.scratch);
	return status;
}
