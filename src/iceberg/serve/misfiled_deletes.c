/*
 * iceberg/serve/misfiled_deletes.c: see misfiled_deletes.h.
 */
#include "iceberg/serve/misfiled_deletes.h"

#include "base/name_map.h"
#include "iceberg/table/internal.h"

/* DuckDB names the data file in the bounds of this field, where no reader looks for it. */
#define DUCKDB_PATH_ID 2147483646

typedef struct Check
{
	BfArena *arena;
	const BfIceTable *table;
	int64_t since;
	BfMap spec_of_path;
} Check;

static BfStatus
check_entry(void *arg, const BfIceFile *file, BfError *err)
{
	const Check *c = arg;

	if (file->status == BF_ICE_DELETED || file->content != BF_ICE_POSITION_DELETES ||
		file->sequence_number <= c->since)
		return BF_OK;
	for (int32_t i = 0; i < file->metrics.n_lower; i++)
	{
		const BfIceBound *bound = &file->metrics.lower[i];
		const char *recorded, *path;
		const int64_t *spec_id;

		if (bound->field_id != DUCKDB_PATH_ID || bound->bytes.len == 0)
			continue;
		BF_TRY_PTR(c->arena, recorded,
				   bf_arena_strndup(c->arena, (const char *) bound->bytes.ptr, bound->bytes.len),
				   err);
		BF_TRY(bf_location_resolve(c->arena, &c->table->location, recorded, &path, err));
		spec_id = bf_map_find_name(&c->spec_of_path, path);
		if (spec_id != NULL && *spec_id != file->spec_id)
			BF_FAIL(err, BF_ERR_VALUE,
					"the commit deletes rows of an earlier partitioning in a way that other "
					"readers would ignore. Run bifang.optimize() with rewrite => 'all', and repeat "
					"the statement");
	}
	return BF_OK;
}

BfStatus
bf_ice_check_delete_specs(BfArena *a, const BfIceTable *t, const BfIcePlan *plan, int64_t since,
						  BfError *err)
{
	const BfIceSnapshot *head = bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN);
	Check c = {.arena = a, .table = t, .since = since};
	BfIceManifest *manifests;
	int32_t n;

	if (t->metadata->specs.n < 2 || head == NULL || head->sequence_number <= since)
		return BF_OK;
	bf_map_init(&c.spec_of_path, a, (uint64_t) head->id);
	for (int32_t i = 0; i < plan->n_files; i++)
		BF_TRY(bf_map_add_name(&c.spec_of_path, plan->files[i].path, plan->files[i].spec_id, err));
	BF_TRY(bfi_snapshot_manifests(a, t, head, NULL, &manifests, &n, err));
	for (const BfIceManifest *m = manifests; m < manifests + n; m++)
	{
		const char *path;

		if (!m->deletes || m->sequence_number <= since)
			continue;
		BF_TRY(bf_location_resolve(a, &t->location, m->path, &path, err));
		BF_TRY(bf_ice_read_manifest(a, bf_ice_file(t, path, m->length), m, t->metadata, NULL,
									check_entry, &c, err));
	}
	return BF_OK;
}
