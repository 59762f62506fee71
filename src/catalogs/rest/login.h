/*
 * catalogs/rest/login.h: the credentials of a request to the catalog: a token, or Signature V4.
 */
#ifndef BF_CATALOGS_REST_LOGIN_H
#define BF_CATALOGS_REST_LOGIN_H

#include "catalogs/rest/internal.h"

/* Adds credentials to `http` for one attempt of the call; may overwrite http->authorize and
 * http->arg. On a second attempt, the first attempt's credentials are treated as rejected. */
extern BfStatus
bfi_rest_log_in(BfiRestCall *call, BfArena *a, BfHttpCall *http, BfError *err) BF_MUST_CHECK;
/* Has the catalog refused credentials that can be renewed? */
extern bool bfi_rest_login_has_expired(const BfiRestCall *call);
/* True if the text contains a token, key or other secret of the call's login. */
extern bool bfi_rest_shows_secret(const BfiRestCall *call, const char *text);

#endif
