/*
 * store/remote/upload.h: writing an object with one request, or in parts if it is large.
 *
 * Parts have equal sizes, as R2 demands, and several are sent while the next is filled.
 *
 * A resent request can conflict with its own first attempt, whose answer was lost. So each upload
 * has a random id (`mark`), which is stored with the object, and after a conflict the id shows
 * which upload wrote the object.
 */
#ifndef BF_STORE_REMOTE_UPLOAD_H
#define BF_STORE_REMOTE_UPLOAD_H

#include "store/remote/request.h"

#define BF_UPLOAD_MARK_BYTES 16

typedef struct BfUpload
{
	BfTarget to;
	BfStoreCreate how;
	char mark[2 * BF_UPLOAD_MARK_BYTES + 1];
	int64_t size;	 /* total bytes of the parts so far */
	int32_t n_parts; /* number of parts so far; parts are numbered from 1 */
	BfBuffer *id;	 /* "uploadId=...", with the id that `begin` got from the store */
	BfBuffer *parts; /* the list of parts that `complete` sends */
} BfUpload;

/* A store's callbacks for single-request and multipart uploads. Each call gets its own arena for
 * its requests. */
struct BfUploadSteps
{
	BfStatus (*put)(BfUpload *u, BfArena *a, BfView bytes, BfError *err);
	/* Builds, without sending it, one request that uploads a whole object with a unique name. May
	 * be NULL. */
	BfStatus (*ask_put)(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out, BfError *err);
	/* Starts a multipart upload; may be NULL. */
	BfStatus (*begin)(BfUpload *u, BfArena *a, BfError *err);
	/* Builds the request that uploads one part, without sending it. */
	BfStatus (*part)(BfUpload *u, BfArena *a, int32_t number, BfView bytes, BfRemote **out,
					 BfError *err);
	/* Records the response to an uploaded part. Called in the order of the parts. May be NULL. */
	BfStatus (*part_done)(BfUpload *u, int32_t number, const BfRemote *r, BfError *err);
	BfStatus (*complete)(BfUpload *u, BfArena *a, BfError *err);
	/* Builds the request that discards the uploaded parts. May be NULL. */
	BfStatus (*undo)(BfUpload *u, BfArena *a, BfRemote **out, BfError *err);
	bool put_needs_undo; /* a failed `put` leaves data behind, which `undo` must remove */
	/* The metadata header that stores the upload's random id with the object. */
	const char *mark_header;
	int32_t parts_at_once;
};

/* The write callbacks of BfStoreDriver for HTTP stores; store/driver.h describes them. */
extern BfStatus bf_upload_create(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how,
								 void **writer, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_upload_write(void *writer, const void *bytes, size_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_upload_finish(void *writer, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_upload_send(void *writer, BfView bytes, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_upload_step(void *writer, bool *done, BfError *err) BF_MUST_CHECK;
extern void bf_upload_abort(void *writer, bool may_wait);

#define BF_UPLOAD_MEMBERS                                                             \
	.create = bf_upload_create, .write = bf_upload_write, .finish = bf_upload_finish, \
	.send = bf_upload_send, .step = bf_upload_step, .abort = bf_upload_abort

/* Checks the response to the request that creates the object. A conflict with an earlier attempt of
 * the same upload counts as success. */
extern BfStatus bf_upload_outcome(const BfUpload *u, const BfRemote *r, BfError *err) BF_MUST_CHECK;
/* Returns BF_ERR_CONFLICT if the object must be new but exists. For stores without conditional
 * writes. */
extern BfStatus bf_upload_check_absent(const BfUpload *u, BfArena *a, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_upload_conflict(BfError *err);

#endif
