/*
 * store/s3/internal.h: declarations that the files of the S3 driver share.
 */
#ifndef BF_STORE_S3_INTERNAL_H
#define BF_STORE_S3_INTERNAL_H

#include "net/aws/identity.h"
#include "store/s3/bucket.h"

/*
 * S3's BfProtocol callbacks, which set the URL, sign a request and decide on retries. See
 * protocol.c.
 */
extern BfStatus bfi_s3_address(BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_s3_authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *credentials,
								 BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_s3_judge(BfRemote *r, BfHttpVerdict *verdict, BfError *err) BF_MUST_CHECK;
extern bool bfi_s3_has_bucket_in_host(const BfStoreSettings *s, const char *bucket);
/* Returns the AWS identity whose keys sign the request. */
extern BfAwsIdentity bfi_s3_identity(const BfRemote *r, const BfStoreCredentials *c);

/* ---- server-side encryption (encryption.c) ---- */

/* Adds the server-side encryption headers to an attempt. Fails if a new object cannot be encrypted
 * as required. */
extern BfStatus bfi_s3_encrypt(BfRemote *r, BfArena *a, const BfStoreCredentials *credentials,
							   BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;
extern void bfi_s3_judge_encryption(BfRemote *r, BfHttpVerdict *verdict);

/* ---- uploading and removing objects (write.c) ---- */

extern const BfUploadSteps bfi_s3_upload;
/* See BfStoreDriver.ignores_condition. */
extern bool bfi_s3_ignores_condition(BfArena *a, BfStore *store, const BfUri *uri);
extern BfStatus
bfi_s3_remove(BfTarget to, const BfUri *uris, int32_t n, BfError *err) BF_MUST_CHECK;

#endif
