/*
 * net/aws/identity.c: the order of the sources, and the keys that are remembered; see identity.h.
 */
#include "net/aws/identity.h"

#include "base/ascii.h"
#include "net/aws/internal.h"
#include "net/http/digest.h"
#include "net/memo.h"

#define SECOND_US INT64_C(1000000)
#define EARLY_US (300 * SECOND_US)
/* After a failed renewal, and between renewals of keys that are about to expire. */
#define PAUSE_US (10 * SECOND_US)

typedef BfStatus (*Source)(const BfNetHost *net, BfArena *a, const BfAwsIdentity *identity,
						   BfiAwsLease *out, BfError *err);

static const char *
or_empty(const char *text)
{
	return text != NULL ? text : "";
}

static BfStatus
from_server(const BfNetHost *net, BfArena *a, const BfAwsIdentity *identity, BfiAwsLease *out,
			BfError *err)
{
	const char *token_file = net->variable("AWS_WEB_IDENTITY_TOKEN_FILE");
	const char *role_arn = net->variable("AWS_ROLE_ARN");

	(void) identity;
	bfi_aws_environment(net, out);
	if (out->keys.access_key_id == NULL && token_file != NULL && role_arn != NULL)
		BF_TRY(bfi_aws_web_identity(net, a, role_arn, token_file, out, err));
	if (out->keys.access_key_id == NULL)
		BF_TRY(bfi_aws_profile(net, a, out, err));
	if (out->keys.access_key_id == NULL)
		BF_TRY(bfi_aws_container(net, a, out, err));
	if (out->keys.access_key_id == NULL)
		BF_TRY(bfi_aws_instance(net, a, out, err));
	if (out->keys.access_key_id != NULL)
		return BF_OK;
	(void) bf_error(err, BF_ERR_AUTH, "the server process has no AWS identity");
	err->hint = "Give it keys in its environment, a web identity, a profile, a container role or "
				"an instance role.";
	return BF_ERR_AUTH;
}

static void
remember(const BfNetHost *net, BfArena *a, const char *key, const BfiAwsLease *lease)
{
	int64_t now_us = net->host->now_us(net->host);
	/* Keys that never expire are looked up again, because a profile's file can change. */
	int64_t renew_us = lease->expires_us == 0 ? now_us + EARLY_US : lease->expires_us - EARLY_US;
	int64_t halfway_us = now_us + (lease->expires_us - now_us) / 2;

	if (renew_us < now_us + PAUSE_US)
		renew_us = halfway_us < now_us + PAUSE_US ? halfway_us : now_us + PAUSE_US;
	bf_memo_put(net, key,
				bf_arena_printf(a, "%lld\n%lld\n%s\n%s\n%s", (long long) renew_us,
								(long long) lease->expires_us, lease->keys.access_key_id,
								lease->keys.secret_access_key,
								or_empty(lease->keys.session_token)));
}

static bool
recall(const BfNetHost *net, BfArena *a, const char *key, BfiAwsLease *lease, int64_t *renew_us)
{
	char *lines[5] = {bf_memo_get(net, a, key)};

	if (lines[0] == NULL)
		return false;
	for (int i = 1; i < 5; i++)
	{
		lines[i] = strchr(lines[i - 1], '\n');
		*lines[i]++ = '\0';
	}
	(void) bf_ascii_integer(lines[0], strlen(lines[0]), renew_us);
	(void) bf_ascii_integer(lines[1], strlen(lines[1]), &lease->expires_us);
	lease->keys = (BfAwsKeys){lines[2], lines[3], lines[4][0] != '\0' ? lines[4] : NULL};
	return true;
}

static bool
same_keys(const BfAwsKeys *x, const BfAwsKeys *y)
{
	return strcmp(x->access_key_id, y->access_key_id) == 0 &&
		   strcmp(or_empty(x->session_token), or_empty(y->session_token)) == 0;
}

static BfStatus
current_keys(const BfNetHost *net, BfArena *a, const char *key, Source source,
			 const BfAwsIdentity *identity, const BfAwsKeys *refused, BfAwsKeys *out, BfError *err)
{
	int64_t now_us = net->host->now_us(net->host);
	BfiAwsLease old = {0};
	BfiAwsLease lease = {0};
	int64_t renew_us = 0;
	bool usable =
		recall(net, a, key, &old, &renew_us) && (refused == NULL || !same_keys(refused, &old.keys));
	BfError why;

	if (usable && now_us < renew_us)
	{
		*out = old.keys;
		return BF_OK;
	}
	if (source(net, a, identity, &lease, &why) != BF_OK)
	{
		if (!usable || why.code == BF_ERR_CANCEL || now_us >= old.expires_us)
		{
			*err = why;
			return bf_failed_(why.code);
		}
		lease = old;
	}
	if (strchr(lease.keys.access_key_id, '\n') != NULL ||
		strchr(lease.keys.secret_access_key, '\n') != NULL)
		BF_FAIL(err, BF_ERR_AUTH, "the AWS keys have an invalid character");
	remember(net, a, key, &lease);
	*out = lease.keys;
	return BF_OK;
}

/* Equal only for identities that may share the keys of their role. */
static BfStatus
role_key(const BfNetHost *net, BfArena *a, const BfAwsIdentity *id, const char **out, BfError *err)
{
	const char *parts[] = {id->keys.access_key_id, id->keys.secret_access_key,
						   id->keys.session_token, id->role_arn,
						   id->external_id,		   id->sts_endpoint,
						   id->http.proxy,		   id->http.ca_file};
	uint8_t digest[BF_SHA256_BYTES] = {0};
	char *hex;

	for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
		BF_TRY(bf_digest_hmac(net, (BfView){digest, sizeof digest},
							  bf_http_text(or_empty(parts[i])), digest, err));
	BF_NEW(a, hex, 2 * sizeof digest + 1, err);
	bf_digest_hex(hex, digest, sizeof digest);
	*out = hex;
	return BF_OK;
}

BfStatus
bf_aws_keys(const BfNetHost *net, BfArena *a, const BfAwsIdentity *identity,
			const BfAwsKeys *refused, BfAwsKeys *out, BfError *err)
{
	BfAwsIdentity role = *identity;
	const char *key;

	if (role.keys.access_key_id == NULL && role.of_server)
		BF_TRY(
			current_keys(net, a, "aws identity", from_server, identity, refused, &role.keys, err));
	if (role.keys.access_key_id == NULL || role.keys.secret_access_key == NULL)
		BF_FAIL(err, BF_ERR_AUTH, "an access key and its secret are needed");
	*out = role.keys;
	if (role.role_arn == NULL)
		return BF_OK;
	BF_TRY(role_key(net, a, &role, &key, err));
	return current_keys(net, a, key, bfi_aws_assume_role, &role, refused, out, err);
}
