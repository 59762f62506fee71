/*
 * catalogs/rest/access_check.c: see access_check.h.
 */
#include "catalogs/rest/access_check.h"

#include "catalogs/rest/internal.h"

#define IMPOSSIBLE_COMMIT                                    \
	"{\"requirements\": [{\"type\": \"assert-table-uuid\", " \
	"\"uuid\": \"00000000-0000-0000-0000-000000000000\"}], \"updates\": []}"

static BfStatus
namespaces_call(BfRest *r, BfArena *a, BfiRestCall *out, BfError *err)
{
	*out = (BfiRestCall){.rest = r};
	BF_TRY(bfi_rest_configure(r, a, err));
	BF_TRY_PTR(a, out->url, bf_arena_printf(a, "%s/namespaces", r->base), err);
	return BF_OK;
}

BfStatus
bf_rest_try_login(BfRest *r, BfArena *a, BfError *err)
{
	BfiRestCall call;

	BF_TRY(namespaces_call(r, a, &call, err));
	BF_TRY(bfi_rest_call(&call, a, err));
	if (call.response.status == 401 || call.response.status == 419)
		return bfi_rest_refusal(&call, a, "log in", err);
	return BF_OK;
}

BfStatus
bf_rest_namespaces(BfRest *r, BfArena *a, BfCatalogNames *out, BfError *err)
{
	const json_t *list;
	BfiRestCall call;
	json_t *answer;

	*out = (BfCatalogNames){.n = 0};
	BF_TRY(namespaces_call(r, a, &call, err));
	BF_TRY(bfi_rest_ask(&call, a, "list the namespaces", &answer, err));
	list = json_object_get(answer, "namespaces");
	for (size_t i = 0; i < json_array_size(list); i++)
	{
		const json_t *levels = json_array_get(list, i);
		const char *name = json_string_value(json_array_get(levels, 0));

		/* A dot would be taken for the end of a level. */
		if (json_array_size(levels) == 1 && name != NULL && name[0] != '\0' &&
			strchr(name, '.') == NULL)
			BF_TRY(bf_catalog_names_add(a, out, name, strlen(name), err));
	}
	return BF_OK;
}

/* A catalog checks the right before the requirement. Some answer a conflict with 400. */
BfStatus
bf_rest_try_commit(BfRest *r, BfArena *a, BfCatalogName name, BfError *err)
{
	BfiRestCall call = {.rest = r, .method = "POST", .body = IMPOSSIBLE_COMMIT};
	BfRestTable t;
	int32_t status;

	BF_TRY(bf_rest_load(r, a, name, NULL, &t, err));
	call.table_token = t.token;
	BF_TRY(bfi_rest_table_url(r, a, name, &call.url, err));
	BF_TRY(bfi_rest_call(&call, a, err));
	status = call.response.status;
	if (status == 409 || status == 400 || status / 100 == 2)
		return BF_OK;
	return bfi_rest_refusal(&call, a, "commit", err);
}

/* S3 Tables answers with 400, because it drops a table only together with its files. */
BfStatus
bf_rest_try_drop(BfRest *r, BfArena *a, BfCatalogName name, BfError *err)
{
	BfiRestCall call = {.rest = r, .method = "DELETE"};
	int32_t status;

	BF_TRY(bfi_rest_table_url(r, a, name, &call.url, err));
	BF_TRY(bfi_rest_call(&call, a, err));
	status = call.response.status;
	if (status == 404 || status == 400 || status / 100 == 2)
		return BF_OK;
	return bfi_rest_refusal(&call, a, "drop a table", err);
}
