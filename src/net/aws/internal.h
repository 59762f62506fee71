/*
 * net/aws/internal.h: the sources of keys. A source that is not set up leaves access_key_id NULL.
 */
#ifndef BF_NET_AWS_INTERNAL_H
#define BF_NET_AWS_INTERNAL_H

#include "net/aws/identity.h"
#include "net/text_file.h"

#define BFI_AWS_TEXT_BYTES_MAX ((size_t) 256 << 10)

typedef struct BfiAwsLease
{
	BfAwsKeys keys;
	int64_t expires_us; /* expiry of the keys, as Unix time; 0 = never */
} BfiAwsLease;

/*
 * Gets temporary keys from STS AssumeRole. `role` supplies the ARN, the external id, the endpoint,
 * and the keys that sign the request. See sts.c.
 */
extern BfStatus bfi_aws_assume_role(const BfNetHost *net, BfArena *a, const BfAwsIdentity *role,
									BfiAwsLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_aws_web_identity(const BfNetHost *net, BfArena *a, const char *role_arn, const char *token_file,
					 BfiAwsLease *out, BfError *err) BF_MUST_CHECK;

/*
 * These read keys from environment variables, the container endpoint or EC2 instance metadata. See
 * machine.c.
 */
extern void bfi_aws_environment(const BfNetHost *net, BfiAwsLease *out);
extern BfStatus
bfi_aws_container(const BfNetHost *net, BfArena *a, BfiAwsLease *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_aws_instance(const BfNetHost *net, BfArena *a, BfiAwsLease *out, BfError *err) BF_MUST_CHECK;

/* Gets the keys of a profile in AWS's shared credentials and config files. See profile.c. */
extern BfStatus
bfi_aws_profile(const BfNetHost *net, BfArena *a, BfiAwsLease *out, BfError *err) BF_MUST_CHECK;

#endif
