/*
 * pg/catalog/option/logins.h: from the options of a server and a user mapping to a login that
 * renews itself (net/token/token.h). The texts of a result are in UTF-8, and may be the options'.
 */
#ifndef BIFANG_PG_CATALOG_OPTION_LOGINS_H
#define BIFANG_PG_CATALOG_OPTION_LOGINS_H

#include "postgres.h"

#include "net/token/token.h"
#include "pg/catalog/option/options.h"

/* A REST catalog's login. Its kind is BF_LOGIN_NONE for a fixed token, and for Signature V4. */
extern BfLogin bifang_catalog_login(const BifangOptions *o, const BifangLoginOptions *mapping);
/* The brokers' login, for the mechanisms OAUTHBEARER and AWS_MSK_IAM. */
extern BfLogin bifang_broker_login(const BifangOptions *o, const BifangLoginOptions *mapping);
/* The schema registry's login, for registry_auth 'oauth2'. */
extern BfLogin bifang_registry_login(const BifangOptions *o, const BifangLoginOptions *mapping);
/* Sets up the sharing of tokens before a store's driver logs in, which may be on a thread. */
extern void bifang_store_login_prepare(const BifangLoginOptions *mapping);

/* May a token of the server's own identity go to the addresses in the server's options? */
extern bool bifang_login_trusts_server(const BifangOptions *o, const BifangLoginOptions *mapping);

#endif
