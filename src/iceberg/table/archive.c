/*
 * iceberg/table/archive.c: see archive.h.
 */
#include "iceberg/table/archive.h"

#include "iceberg/table/history.h"
#include "iceberg/table/internal.h"

BfStatus
bf_ice_archived_snapshot(BfArena *a, const BfIceArchived *archived, const BfIceSnapshot **out,
						 BfError *err)
{
	BfIceSnapshot *s;
	json_t *json;

	BF_NEW(a, s, 1, err);
	BF_TRY(
		bfi_json_load(a, archived->json, strlen(archived->json), "archived snapshot", &json, err));
	BF_TRY(bfi_snapshot_parse(a, json, "archived snapshot", 2, s, err));
	*out = s;
	return BF_OK;
}

BfStatus
bf_ice_archived_point(BfArena *a, const BfIceTable *t, const BfIceArchived *archived,
					  BfIcePoint *out, BfError *err)
{
	*out = (BfIcePoint){.past = true};
	BF_TRY(bf_ice_archived_snapshot(a, archived, &out->main, err));
	out->schema = bf_ice_schema(t->metadata, out->main->schema_id);
	if (out->schema == NULL)
		BF_FAIL(err, BF_ERR_NOTFOUND, "the schema of snapshot %lld has expired",
				(long long) archived->id);
	return bf_ice_schema_check(t->metadata, out->schema, err);
}

bool
bf_ice_archived_is_on_main(const BfIceMetadata *m, const BfIceArchived *archived)
{
	return bf_ice_since_thinned(m, BF_ICE_BRANCH_MAIN, archived->id, archived->sequence_number)
		.whole;
}
