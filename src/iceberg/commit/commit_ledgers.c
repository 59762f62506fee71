/*
 * iceberg/commit/commit_ledgers.c: what a commit says of deleted entries; see ledger_deletes.h.
 */
#include "iceberg/commit/commit_internal.h"

/* Of the ledgers in `only`; NULL: of all. */
static BfStatus
put_vectors(BfiCommit *c, const BfIceLedgerDeletes *d, const BfCoverage *only, json_t *object,
			BfError *err)
{
	BfBuffer *text;

	BF_TRY(bf_buffer_new(c->arena, BF_ICE_JSON_BYTES_MAX, &text, err));
	for (int32_t i = 0; i < d->n; i++)
	{
		BF_NEVER(err, i > 0 && d->items[i - 1].ledger_id >= d->items[i].ledger_id);
		if (only == NULL || bf_coverage_of(only, d->items[i].ledger_id)->n > 0)
			BF_TRY(bf_ice_ledger_vector_format(&d->items[i], text, err));
	}
	if (text->len > 0)
		return bfi_json_set(object, BF_ICE_DELETED_ENTRIES,
							json_stringn((const char *) text->data, text->len), err);
	(void) json_object_del(object, BF_ICE_DELETED_ENTRIES);
	return BF_OK;
}

BfStatus
bfi_commit_put_ledger_deletes(BfiCommit *c, json_t *summary, BfError *err)
{
	BfIceLedgerDeletes d;
	BfCoverage named;

	if (c->ledger_deletes != NULL)
		d = *c->ledger_deletes;
	else
		BF_TRY(bf_ice_ledger_deletes(c->arena, c->table->metadata, NULL, &d, err));
	if (d.n == 0)
		return BF_OK;
	BF_TRY(bfi_coverage_of_files(c->arena, c->branch.logical, c->branch.n_logical, &named, err));
	return put_vectors(c, &d, &named, summary, err);
}

BfStatus
bfi_commit_set_ledger_deletes(BfiCommit *c, const BfIceLedgerDeletes *d, BfError *err)
{
	json_t *properties;

	BF_ASSERT(c->ledger_deletes == NULL);
	c->ledger_deletes = d;
	BF_TRY(bfi_json_child(c->root, "properties", false, &properties, err));
	return put_vectors(c, d, NULL, properties, err);
}
