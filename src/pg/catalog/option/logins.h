/*
 * pg/catalog/option/logins.h: builds a self-renewing login (net/token/token.h) from the options of
 * a server and a user mapping. A result's strings are in UTF-8, and may point into the options.
 */
#ifndef BIFANG_PG_CATALOG_OPTION_LOGINS_H
#define BIFANG_PG_CATALOG_OPTION_LOGINS_H

#include "postgres.h"

#include "net/token/token.h"
#include "pg/catalog/option/options.h"

/* Returns the login for a REST catalog. Its kind is BF_LOGIN_NONE for a fixed token or SigV4. */
extern BfLogin bifang_catalog_login(const BifangOptions *o, const BifangLoginOptions *mapping);
/* Returns the login for Kafka brokers, for the mechanisms OAUTHBEARER and AWS_MSK_IAM. */
extern BfLogin bifang_broker_login(const BifangOptions *o, const BifangLoginOptions *mapping);
/* Returns the login for the schema registry, for registry_auth 'oauth2'. */
extern BfLogin bifang_registry_login(const BifangOptions *o, const BifangLoginOptions *mapping);
/* Sets up the sharing of tokens before a store's driver logs in, which may be on a thread. */
extern void bifang_store_login_prepare(const BifangLoginOptions *mapping);

/*
 * True if tokens of this host's own cloud identity may be sent to the foreign server's addresses.
 * That needs use_server_identity, and a superuser as the foreign server's owner.
 */
extern bool bifang_login_trusts_server(const BifangOptions *o, const BifangLoginOptions *mapping);

#endif
