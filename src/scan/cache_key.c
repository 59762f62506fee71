/*
 * scan/cache_key.c: see cache_key.h.
 */
#include "scan/cache_key.h"

#include "base/map.h"

static BfStatus
add_text(BfBuffer *key, const char *text, BfError *err)
{
	return bf_buffer_append(key, text != NULL ? text : "", text != NULL ? strlen(text) + 1 : 1,
							err);
}

static BfStatus
add_value(BfBuffer *key, const BfValue *v, BfError *err)
{
	const BfStorage storage = v->is_null ? BF_STORE_NONE : bf_type_storage(v->type);
	const uint32_t n = storage >= BF_STORE_VIEW ? v->v.view.len : 0;

	BF_TRY(bf_buffer_printf(key, err, "[%d %d %u ", (int) v->type.kind, (int) storage, n));
	if (storage == BF_STORE_NESTED)
		for (uint32_t i = 0; i < n; i++)
			BF_TRY(add_value(key, &bf_value_children(v)[i], err));
	else if (storage == BF_STORE_VIEW && n > 0)
		return bf_buffer_append(key, v->v.view.ptr, n, err);
	else if (storage != BF_STORE_VIEW)
		return bf_buffer_append(key, &v->v, bf_storage_size(storage), err);
	return BF_OK;
}

/* The number of a schema comes again after a rollback, so it cannot stand for the fields. */
static BfStatus
add_field(BfBuffer *key, const BfField *f, BfError *err)
{
	BF_TRY(bf_buffer_printf(key, err, "(%d %d %d %d %d %d %d %d %d %d ", f->id, (int) f->type.kind,
							f->type.precision, f->type.scale, f->type.length, f->required,
							f->mapped, f->n_aliases, f->n_children, f->has_default));
	BF_TRY(add_text(key, f->name, err));
	for (int32_t i = 0; i < f->n_aliases; i++)
		BF_TRY(add_text(key, f->aliases[i], err));
	for (int32_t i = 0; i < f->n_children; i++)
		BF_TRY(add_field(key, &f->children[i], err));
	return f->has_default ? add_value(key, &f->initial_default, err) : BF_OK;
}

BfStatus
bf_scan_key_of_columns(const BfIceTable *t, const BfProjection *columns, BfBuffer *key,
					   BfError *err)
{
	const BfStore *store = t->location.store;

	BF_TRY(add_text(key, t->metadata->uuid, err));
	BF_TRY(add_text(key, store != NULL ? store->config.principal : NULL, err));
	for (int32_t i = 0; i < columns->n_fields; i++)
		BF_TRY(add_field(key, &columns->schema->fields[columns->fields[i]], err));
	return BF_OK;
}

/* A section has a digest of its deleted positions, so only its equality deletes are named. */
BfStatus
bf_scan_key_of_unit(const BfScanUnit *u, BfBuffer *key, BfError *err)
{
	const BfIceDataFile *f = u->file;
	const int32_t first = u->n_groups > 0 ? f->own.n + f->position.n : 0;

	BF_TRY(add_text(key, f->path, err));
	BF_TRY(bf_buffer_printf(key, err, "%d %d %lld %lld %lld %lld %lld %d %d ", u->first_group,
							u->n_groups, (long long) f->file_size, (long long) f->record_count,
							(long long) f->snapshot_id, (long long) f->sequence_number,
							(long long) f->first_row_id, f->spec_id, bf_ice_n_deletes(f) - first));
	for (int32_t i = first; i < bf_ice_n_deletes(f); i++)
	{
		const BfIceDeleteFile *d = bf_ice_delete(f, i);

		BF_TRY(add_text(key, d->path, err));
		BF_TRY(bf_buffer_printf(key, err, "%lld %lld %lld ", (long long) d->file_size,
								(long long) d->sequence_number, (long long) d->vector_offset));
	}
	return u->n_groups > 0 ? bf_buffer_append(key, u->digest, sizeof u->digest, err) : BF_OK;
}

BfStatus
bf_scan_digest_of_unit(const BfScanUnit *u, BfBuffer *scratch, uint64_t digest[2], BfError *err)
{
	scratch->len = 0;
	BF_TRY(bf_scan_key_of_unit(u, scratch, err));
	for (uint64_t i = 0; i < 2; i++)
		digest[i] = bf_hash(~i, scratch->data, scratch->len);
	scratch->len = 0;
	return BF_OK;
}
