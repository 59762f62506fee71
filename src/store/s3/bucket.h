/*
 * store/s3/bucket.h: the parts of S3's XML API that Google Cloud Storage has too.
 *
 *   GET    /?list-type=2&prefix=P[&delimiter=/][&continuation-token=T]
 *   POST   /key?uploads                  gives an UploadId
 *   PUT    /key?partNumber=N&uploadId=U  gives an ETag
 *   POST   /key?uploadId=U               with the list of parts
 *   DELETE /key?uploadId=U
 */
#ifndef BF_STORE_S3_BUCKET_H
#define BF_STORE_S3_BUCKET_H

#include "store/remote/upload.h"

/* As the driver's list. */
extern BfStatus bf_bucket_list(BfArena *a, BfStore *store, const BfUri *uri, bool recursive,
							   BfStoreEntry each, void *arg, BfError *err) BF_MUST_CHECK;

/* Make the requests that describe the object, to which a driver adds its headers. */
extern BfStatus bf_bucket_ask_put(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out,
								  BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_bucket_ask_begin(BfUpload *u, BfArena *a, BfRemote **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_bucket_run_begin(BfUpload *u, BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_bucket_ask_complete(BfUpload *u, BfArena *a, BfRemote **out, BfError *err) BF_MUST_CHECK;

/* Members of BfUploadSteps. */
extern BfStatus bf_bucket_part(BfUpload *u, BfArena *a, int32_t number, BfView bytes,
							   BfRemote **out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_bucket_part_done(BfUpload *u, int32_t number, const BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_bucket_undo(BfUpload *u, BfArena *a, BfRemote **out, BfError *err) BF_MUST_CHECK;

/* The part of a protocol's judge that both have: errors that pass, and a clock that is wrong. */
extern void bf_bucket_judge(BfRemote *r, BfHttpVerdict *verdict);
/* The time by the store's clock, as far as that is known. */
extern int64_t bf_bucket_now_us(const BfRemote *r, BfArena *a);

#endif
