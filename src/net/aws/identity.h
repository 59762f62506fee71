/*
 * net/aws/identity.h: the keys with which requests to AWS are signed, and their renewal.
 *
 * The server's own identity is looked for where the AWS SDKs look, in this order:
 *
 *   environment   AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_SESSION_TOKEN
 *   web identity  AWS_WEB_IDENTITY_TOKEN_FILE, AWS_ROLE_ARN; AWS_ENDPOINT_URL_STS
 *   profile       AWS_PROFILE, AWS_SHARED_CREDENTIALS_FILE, AWS_CONFIG_FILE
 *   container     AWS_CONTAINER_CREDENTIALS_RELATIVE_URI or _FULL_URI, with its token
 *   instance      IMDSv2; AWS_EC2_METADATA_DISABLED, AWS_EC2_METADATA_SERVICE_ENDPOINT
 *
 * Only the process's environment says where those requests go, never an option. A profile's
 * credential_process is never run. Temporary keys are leases (net/lease.h).
 */
#ifndef BF_NET_AWS_IDENTITY_H
#define BF_NET_AWS_IDENTITY_H

#include "net/aws/region.h"
#include "net/http/sigv4.h"

typedef struct BfAwsIdentity
{
	BfAwsKeys keys;		  /* explicitly configured keys; access_key_id is NULL if there are none */
	bool of_server;		  /* if `keys` is unset, the server's own identity may be used */
	const char *role_arn; /* an IAM role to assume with the base keys, or NULL */
	const char *external_id;
	const char *policy; /* session policy; only bf_aws_limited_keys sets it */
	/* STS endpoint for AssumeRole; NULL = AWS_ENDPOINT_URL_STS, or else the region's endpoint. */
	const char *sts_endpoint;
	const char *region;
	BfHttpSettings http; /* certificates and proxy for the AssumeRole request */
} BfAwsIdentity;

/* Returns the identity's current signing keys, fetching or renewing them if needed. Any thread may
 * call it. `refused` is NULL, or the keys that a service has just rejected, which are then renewed
 * unless that has happened meanwhile. Having no keys is BF_ERR_AUTH. */
extern BfStatus bf_aws_keys(const BfNetHost *net, BfArena *a, const BfAwsIdentity *identity,
							const BfAwsKeys *refused, BfAwsKeys *out, BfError *err) BF_MUST_CHECK;
/* Returns temporary keys that are restricted by a JSON session policy. Stores other than Amazon's
 * may need no role for it. The keys have at least half of their life left. */
extern BfStatus bf_aws_limited_keys(const BfNetHost *net, BfArena *a, const BfAwsIdentity *identity,
									const char *policy, BfAwsKeys *out, int64_t *expires_us,
									BfError *err) BF_MUST_CHECK;

#endif
