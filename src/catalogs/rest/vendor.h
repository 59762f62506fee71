/*
 * catalogs/rest/vendor.h: the storage credentials that a REST catalog vends for one table.
 *
 * The credentials for a URI are the first of these that exist:
 *
 *   1. the entry of storage-credentials with the longest prefix that has keys for that store
 *   2. the user's own, below the directories that we keep our own files in, unless the table's
 *      location is nearer
 *   3. the keys in the table's config, or none if that turns on remote signing
 *   4. the same for S3 in the overrides of the catalog's configuration
 *   5. the user's own
 *   6. as 4, in the configuration's defaults
 *
 * The region, the signer and the encryption are looked up in the same places. Encryption applies
 * with the user's own keys too.
 *
 * Every load of the table brings new credentials. They are also renewed five minutes before they
 * expire, and when a store refuses them. They go only to the endpoint of the user's options, and
 * the token goes only to a signer at the catalog's own origin.
 */
#ifndef BF_CATALOGS_REST_VENDOR_H
#define BF_CATALOGS_REST_VENDOR_H

#include "catalogs/rest/rest.h"
#include "store/config.h"

#define BF_REST_OWN_DIRS 2

typedef struct BfRestVendor BfRestVendor;

/* Creates the provider of one table's vended credentials. It lives as long as the session. No
 * request is made yet. */
extern BfStatus
bf_rest_vendor_new(BfRest *r, BfCatalogName name, BfRestVendor **out, BfError *err) BF_MUST_CHECK;
/* Saves the credentials of a loadTable response in the provider. */
extern BfStatus bf_rest_vendor_update(BfRestVendor *v, BfArena *a, const BfRestTable *t,
									  BfError *err) BF_MUST_CHECK;

/* The argument of the BfStoreVendor callbacks for a table of a REST catalog. All pointers are
 * borrowed. */
typedef struct BfRestAccess
{
	BfRestVendor *vendor;
	const BfStoreConfig *own; /* the user's settings and credentials */
	/* Directories of the extension's own files; each may be NULL. */
	const char *own_dirs[BF_REST_OWN_DIRS];
	/* Use the user's credentials, and take only the encryption settings from the catalog. */
	bool keeps_own_keys;
} BfRestAccess;

/* Sets *out if the table's last load requires an encryption at the URI that is unsupported, or
 * differs from the catalog-wide configuration. Before a table is created, only that configuration
 * is known. */
extern BfStatus bf_rest_vendor_adds_encryption(BfRestVendor *v, BfArena *a, const char *uri,
											   bool *out, BfError *err) BF_MUST_CHECK;

extern BfStoreVendor bf_rest_store_vendor(BfRestAccess *access, const char *identity);

#endif
