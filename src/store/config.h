/*
 * store/config.h: how stores are reached, and with which credentials.
 *
 * A configuration is made from one server and one user mapping, and never changes afterwards. Its
 * members have the names of their SQL options (options/list.h, which describes
 * them). Text that is not given is NULL. All pointers are borrowed.
 */
#ifndef BF_STORE_CONFIG_H
#define BF_STORE_CONFIG_H

#include "net/http/message.h"

/* The storage options of a foreign server. They hold no secret. */
typedef struct BfStoreSettings
{
	const char *allowed_locations; /* URI prefixes, separated by commas; NULL = any */
	const char *store_sslrootcert; /* CA certificate file; NULL = the system's certificates */
	const char *store_proxy;
	int32_t store_timeout; /* seconds without progress after which a request fails */

	const char *s3_endpoint;
	const char *s3_region;
	/* The STS endpoint for assuming s3_role_arn; NULL = s3_endpoint, or else the region's
	 * endpoint. */
	const char *s3_sts_endpoint;
	/* "path" or "virtual"; NULL = chosen from the endpoint and the bucket name. */
	const char *s3_url_style;
	const char *s3_sse; /* server-side encryption: "AES256" or "aws:kms" */
	const char *s3_sse_kms_key_id;
	bool s3_requester_pays;

	const char *gcs_endpoint;
	const char *azure_endpoint;
	const char *hdfs_namenodes; /* URLs of WebHDFS, separated by commas */

	/* True if a superuser owns the foreign server, so that no ordinary role can choose its
	 * endpoints. This is not a SQL option. */
	bool of_superuser;
} BfStoreSettings;

/* The server-side encryption that a catalog requires for a table's files. */
typedef struct BfStoreEncryption
{
	const char *s3_type; /* value of Iceberg's property s3.sse.type */
	const char *s3_key;	 /* value of s3.sse.key: the id of a KMS key, or a customer key */
	const char *unknown; /* name of a property that requires an unsupported encryption, or NULL */
} BfStoreEncryption;

/* Storage credentials, taken from a user mapping or vended by a catalog. None may appear in an
 * error message. */
typedef struct BfStoreCredentials
{
	bool anonymous;			  /* requests are not signed */
	bool use_server_identity; /* a superuser allows the process's own credentials */

	const char *s3_access_key_id;
	const char *s3_secret_access_key;
	const char *s3_session_token;
	const char *s3_role_arn; /* an IAM role to assume, using the other credentials */
	const char *s3_external_id;
	const char *s3_sse_customer_key;
	bool s3_vend_keys; /* temporary keys may be handed to clients (store/s3/vend.h) */

	const char *gcs_access_key_id;
	const char *gcs_secret_access_key;
	const char *gcs_token;
	const char *gcs_service_account_key;

	const char *azure_account_key;
	const char *azure_sas_token;
	const char *azure_token;
	const char *azure_tenant_id;
	const char *azure_client_id;
	const char *azure_client_secret;

	const char *hdfs_user;
	const char *hdfs_delegation_token;

	/* The remaining members are set only in credentials that a catalog vends. */
	int64_t expires_us; /* expiry as Unix time; 0 = never */
	const char *s3_region;
	BfStoreEncryption encryption;
} BfStoreCredentials;

/* A provider of credentials that change over time, such as a REST catalog. `get` fills *out, in the
 * arena, with the credentials for the URI. `refused` means that the store rejected the previous
 * credentials. Any reading thread may call `get`. */
typedef struct BfStoreVendor
{
	BfStatus (*get)(void *arg, BfArena *a, const char *uri, bool refused, BfStoreCredentials *out,
					BfError *err);
	/* Remote signing: asks the catalog to sign one attempt of an S3 request, and updates the
	 * attempt's URL and headers. Used when `get` returns no keys. Any thread may call it. May be
	 * NULL. */
	BfStatus (*sign)(void *arg, BfArena *a, const char *uri, const char *region, bool refused,
					 BfHttpRequest *attempt, BfError *err);
	/* Sets *covered if the provider has credentials for a directory that contains the URI and is
	 * narrower than a bucket. That directory then counts as a location of the table. Any thread may
	 * call it. May be NULL. */
	BfStatus (*covers)(void *arg, const char *uri, bool *covered, BfError *err);
	void *arg;
	/* Identifies these credentials in BfStoreConfig.principal. Two providers whose permissions can
	 * differ must have different identities. */
	const char *identity;
} BfStoreVendor;

typedef struct BfStoreConfig
{
	BfStoreSettings settings;
	BfStoreCredentials credentials; /* fixed credentials; ignored if `vendor` is set */
	/* Provider of changing credentials; unset if vendor.get is NULL. */
	BfStoreVendor vendor;
	/* A fingerprint of the settings and credentials: a SHA-256 in hexadecimal, which is equal only
	 * if they are all equal, and reveals no secret. It is part of every cache key for this
	 * store. */
	const char *principal;
} BfStoreConfig;

#endif
