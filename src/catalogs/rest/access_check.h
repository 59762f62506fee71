/*
 * catalogs/rest/access_check.h: requests that test a permission in a REST catalog, and change
 * nothing.
 *
 * A missing permission is BF_ERR_AUTH.
 */
#ifndef BF_CATALOGS_REST_ACCESS_CHECK_H
#define BF_CATALOGS_REST_ACCESS_CHECK_H

#include "catalogs/rest/rest.h"

/* Tests that the catalog accepts the login. Sends a request even if the session is already
 * configured. */
extern BfStatus bf_rest_try_login(BfRest *r, BfArena *a, BfError *err) BF_MUST_CHECK;
/* Lists the top-level namespaces; fetches only the first page, and omits names with a dot. */
extern BfStatus
bf_rest_namespaces(BfRest *r, BfArena *a, BfCatalogNames *out, BfError *err) BF_MUST_CHECK;
/* Tests the permission to commit, by sending a commit with no updates and an impossible
 * requirement. */
extern BfStatus
bf_rest_try_commit(BfRest *r, BfArena *a, BfCatalogName name, BfError *err) BF_MUST_CHECK;
/* Tests the permission to drop tables, by dropping `name`, which must not exist. */
extern BfStatus
bf_rest_try_drop(BfRest *r, BfArena *a, BfCatalogName name, BfError *err) BF_MUST_CHECK;

#endif
