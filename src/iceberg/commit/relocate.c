/*
 * iceberg/commit/relocate.c: see relocate.h.
 */
#include "iceberg/commit/relocate.h"

#include "iceberg/commit/commit_internal.h"
#include "iceberg/table/ledger_deletes.h"
#include "iceberg/table/private.h"
#include "io/publish.h"

typedef BfStatus (*PathOfNumber)(BfArena *a, const BfIceTable *t, int64_t number, const char **out,
								 BfError *err);

typedef struct Relocation
{
	BfArena *arena;
	const BfIceTable *from;
	BfIceTable to;
	BfMap vectors; /* the numbers of the deletion vectors that were copied */
} Relocation;

static BfStatus
read_file(const Relocation *r, const char *path, BfView *out, BfError *err)
{
	return bf_source_read_file(r->arena, bf_ice_file(r->from, path, 0), BF_ICE_READER_BYTES_MAX,
							   NULL, out, err);
}

/* Copies a private file. One that is missing is as missing afterwards, for readers to report. */
static BfStatus
copy_file(const Relocation *r, PathOfNumber path_of, int64_t number, BfError *err)
{
	const char *path;
	BfView bytes;
	BfStatus status;

	BF_TRY(path_of(r->arena, r->from, number, &path, err));
	status = read_file(r, path, &bytes, err);
	if (status == BF_ERR_NOTFOUND)
	{
		bf_error_clear(err);
		BF_TRY(bf_ice_private_former_path(r->arena, r->from, path, &path, err));
		status = read_file(r, path, &bytes, err);
	}
	if (status == BF_ERR_NOTFOUND)
	{
		bf_error_clear(err);
		return BF_OK;
	}
	BF_TRY(status);
	BF_TRY(path_of(r->arena, &r->to, number, &path, err));
	return bf_publish_put(r->arena, r->to.location.store, path, BF_STORE_REPLACE, bytes.ptr,
						  bytes.len, err);
}

/* Copies the deletion vectors of ledgers that a snapshot names, or with NULL the table itself. */
static BfStatus
copy_vectors(Relocation *r, const BfIceSnapshot *s, BfError *err)
{
	BfIceLedgerDeletes d;

	BF_TRY(bf_ice_ledger_deletes(r->arena, r->from->metadata, s, &d, err));
	for (int32_t i = 0; i < d.n; i++)
	{
		int64_t *visits;

		BF_TRY(bf_check_cancel(bf_arena_host(r->arena), err));
		BF_TRY(bf_map_put_number(&r->vectors, d.items[i].number, 0, &visits, err));
		if ((*visits)++ == 0)
			BF_TRY(copy_file(r, bf_ice_ledger_vector_path, d.items[i].number, err));
	}
	return BF_OK;
}

BfStatus
bf_ice_relocate(BfArena *a, const BfIceTable *t, const char *dir, bool needs_original,
				const char **metadata_path, BfError *err)
{
	const BfIceMetadata *m = t->metadata;
	Relocation r = {.arena = a, .from = t, .to = *t};
	const bool is_empty = m->snapshots.n == 0 && bf_ice_private_number(m) == 0 && !needs_original;
	json_t *properties;
	BfiCommit *c;

	r.to.location.original = bf_location_root(&t->location);
	r.to.location.found = dir;
	bf_map_init(&r.vectors, a, 0);
	BF_TRY(copy_vectors(&r, NULL, err));
	for (int32_t i = 0; i < m->snapshots.n; i++)
		BF_TRY(copy_vectors(&r, &m->snapshots.all[i], err));
	if (bf_ice_private_number(m) != 0)
		BF_TRY(copy_file(&r, bf_ice_private_path, bf_ice_private_number(m), err));
	BF_NEW(a, c, 1, err);
	bfi_commit_init(c, a, &r.to, NULL, 0);
	BF_TRY(bfi_commit_begin(c, err));
	BF_TRY_PTR(a, c->dir, bf_arena_printf(a, "%s/metadata", dir), err);
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	BF_TRY(bfi_json_set(properties, BF_ICE_RELOCATED,
						json_string(is_empty ? BF_ICE_RELOCATED_EMPTY : "true"), err));
	return bfi_commit_publish(c, metadata_path, err);
}
