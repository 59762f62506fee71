/*
 * catalogs/rest/known.h: what a session keeps of each table between requests: its vendor, its token
 * for commits, and its stores.
 *
 * Unlike the session itself, this is for one thread.
 */
#ifndef BF_CATALOGS_REST_KNOWN_H
#define BF_CATALOGS_REST_KNOWN_H

#include "catalogs/rest/vendor.h"
#include "iceberg/outside/outside.h"
#include "store/store.h"

/* It begins with `tables` NULL. Nothing is freed before the arena, since stores stay in use. */
typedef struct BfRestKnown
{
	BfArena *arena; /* not the session's own */
	BfRest *rest;
	struct BfRestKnownTable *tables;
} BfRestKnown;

/* A store with what the catalog vends for one table. */
typedef struct BfRestStoreSpec
{
	BfCatalogName name;
	const BfStore *own; /* borrowed for good: the user's settings and credentials */
	const char *own_dirs[BF_REST_OWN_DIRS]; /* the first is not NULL */
	bool keeps_own_keys;
} BfRestStoreSpec;

extern BfStatus bf_rest_known_vendor(BfRestKnown *k, BfCatalogName name, BfRestVendor **out,
									 BfError *err) BF_MUST_CHECK;
/* The store that was added with the same name, own store and first directory; NULL if there is
 * none. */
extern BfStore *bf_rest_known_store(const BfRestKnown *k, const BfRestStoreSpec *spec);
extern BfStatus
bf_rest_known_add_store(BfRestKnown *k, const BfRestStoreSpec *spec, const char *principal,
						BfStore **out, BfError *err) BF_MUST_CHECK;

/* Takes the credentials and the token out of the answer to a load. *out has no metadata if its
 * version is `known`, which may be NULL. */
extern BfStatus
bf_rest_known_take_load(BfRestKnown *k, BfArena *a, BfCatalogName name, const BfRestTable *t,
						const char *known, BfIceOutside *out, BfError *err) BF_MUST_CHECK;
/* As bf_rest_create and bf_rest_commit. *result gets the new state if the catalog tells it. */
extern BfStatus
bf_rest_known_create(BfRestKnown *k, BfArena *a, BfCatalogName name, const char *request,
					 BfCatalogAnswer *answer, BfIceOutside *result, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_rest_known_commit(BfRestKnown *k, BfArena *a, BfCatalogName name, const char *request,
					 BfCatalogAnswer *answer, BfIceOutside *result, BfError *err) BF_MUST_CHECK;

#endif
