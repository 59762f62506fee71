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

/* Lists a bucket's keys below the URI; implements BfStoreDriver.list. */
extern BfStatus bf_bucket_list(BfArena *a, BfStore *store, const BfUri *uri, bool recursive,
							   BfStoreEntry each, void *arg, BfError *err) BF_MUST_CHECK;

/*
 * The bf_bucket_*_request functions build an upload's requests without sending them, so that a
 * driver can add its own headers.
 */
extern BfStatus bf_bucket_put_request(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out,
									  BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_bucket_begin_request(BfUpload *u, BfArena *a, BfRemote **out, BfError *err) BF_MUST_CHECK;
/*
 * Runs the request that begins a multipart upload, and stores the query parameter "uploadId=..." in
 * u->id.
 */
extern BfStatus bf_bucket_run_begin(BfUpload *u, BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_bucket_complete_request(BfUpload *u, BfArena *a, BfRemote **out, BfError *err) BF_MUST_CHECK;

/* The multipart upload callbacks `part`, `part_done` and `undo` of BfUploadSteps. */
extern BfStatus bf_bucket_part(BfUpload *u, BfArena *a, int32_t number, BfView bytes,
							   BfRemote **out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_bucket_part_done(BfUpload *u, int32_t number, const BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_bucket_undo(BfUpload *u, BfArena *a, BfRemote **out, BfError *err) BF_MUST_CHECK;

/* Applies the retry rules that S3 and GCS share: retries transient errors, and corrects clock
 * skew. */
extern void bf_bucket_judge(BfRemote *r, BfHttpVerdict *verdict);
/* Returns the current Unix time, corrected by the known skew of the store's clock. */
extern int64_t bf_bucket_now_us(const BfRemote *r, BfArena *a);

#endif
