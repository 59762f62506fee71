/*
 * store/remote/bearer.h: authorizes store requests with an automatically renewed bearer token.
 */
#ifndef BF_STORE_REMOTE_BEARER_H
#define BF_STORE_REMOTE_BEARER_H

#include "net/token/token.h"
#include "store/remote/request.h"

/* Gets a bearer token for the login and adds it to the attempt; called by a protocol's `authorize`.
 * `endpoint` is the option value that overrides the cloud provider's own hosts, or NULL. It decides
 * the login's `peer_is_trusted`. */
extern BfStatus bf_remote_add_token(BfRemote *r, BfArena *a, BfLogin login, const char *endpoint,
									BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;

#endif
