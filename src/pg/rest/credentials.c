/*
 * pg/rest/credentials.c: short-lived keys for the files of one table.
 *
 * The keys are made from the role's own user mapping, so the role gets nothing that its queries
 * could not reach.
 */
#include "pg/rest/internal.h"

#include "iceberg/serve/credentials.h"
#include "pg/catalog/store/access.h"
#include "pg/server/encoding.h"

/* The server's own SQLSTATE for a refused login would tell the program that the role's login has
 * ended. */
static void
check_vending(BifangRest *r, BfStatus status, const BfError *err)
{
	if (status == BF_ERR_AUTH || status == BF_ERR_IO || status == BF_ERR_UNSUPPORTED)
		bifang_rest_refuse(r,
						   status == BF_ERR_AUTH ? BF_SERVE_FORBIDDEN
						   : status == BF_ERR_IO ? BF_SERVE_UNAVAILABLE
												 : BF_SERVE_BAD_REQUEST,
						   "Could not get keys for the table's files: %s.%s%s",
						   bifang_shown(err->text), err->hint != NULL ? " " : "",
						   err->hint != NULL ? err->hint : "");
	BIFANG_CHECK(status, err);
}

bool
bifang_rest_asks_for_keys(const BifangRest *r)
{
	const char *delegation = bf_ice_json_text(r->parameters, "delegation");

	return delegation != NULL && strstr(delegation, "vended-credentials") != NULL;
}

const char *
bifang_rest_vend(BifangRest *r, const char *table_dir, bool may_write)
{
	const BfS3Scope scope = bf_ice_serve_scope(may_write);
	BfStore *store = bifang_store_of(&r->server);
	const char *config = NULL;
	BfS3Vended keys;
	BfError err = {0};

	check_vending(r, bf_s3_vend(r->arena, store, table_dir, &scope, &keys, &err), &err);
	if (keys.access_key_id != NULL)
		BIFANG_CALL(bf_ice_serve_credentials, r->arena, &keys, &store->config.settings,
					bf_ice_json_text(r->parameters, "renewalPath"), &config);
	return config;
}
