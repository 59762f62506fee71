/*
 * iceberg/spec/json.c: see json.h.
 */
#include "iceberg/spec/json.h"

#include "iceberg/spec/internal.h"

BfStatus
bf_ice_json_load(BfArena *a, BfView text, const char *what, json_t **out, BfError *err)
{
	return bfi_json_load(a, text.ptr, text.len, what, out, err);
}

BfStatus
bf_ice_json_take(BfArena *a, json_t *json, const char **out, BfError *err)
{
	size_t n;
	char *text;

	BF_TRY(bfi_json_own(a, json, err));
	n = json_dumpb(json, NULL, 0, JSON_COMPACT);
	BF_NEW(a, text, n + 1, err);
	if (n == 0 || json_dumpb(json, text, n, JSON_COMPACT) != n)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for JSON text");
	*out = text;
	return BF_OK;
}

BfStatus
bf_ice_json_metadata(BfArena *a, json_t *root, BfIceMetadata **out, BfError *err)
{
	return bfi_metadata_of_tree(a, root, out, err);
}
