/*
 * store/webhdfs/internal.h: declarations that the files of the WebHDFS driver share.
 */
#ifndef BF_STORE_WEBHDFS_INTERNAL_H
#define BF_STORE_WEBHDFS_INTERNAL_H

#include <jansson.h>

#include "store/remote/upload.h"

/* The BfProtocol callbacks of WebHDFS; store/remote/request.h describes them. See protocol.c. */
extern BfStatus bfi_hdfs_address(BfRemote *r, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_hdfs_authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *c,
								   BfHttpRequest *attempt, BfError *err) BF_MUST_CHECK;
extern void bfi_hdfs_explain(BfRemote *r);
extern BfStatus bfi_hdfs_judge(BfRemote *r, BfHttpVerdict *verdict, BfError *err) BF_MUST_CHECK;

/* Returns the member `name` of a finished request's JSON response. It lives as long as the
 * request. */
extern BfStatus bfi_hdfs_answer(const BfRemote *r, const char *name, const json_t **out,
								BfError *err) BF_MUST_CHECK;
/* Converts a WebHDFS FileStatus object to *info. A directory becomes BF_PATH_DIR. */
extern BfStatus
bfi_hdfs_describe(const json_t *status, BfStoreInfo *info, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_hdfs_status(BfArena *a, BfTarget to, BfStoreInfo *info, BfError *err) BF_MUST_CHECK;

/* The steps that upload a file to HDFS. See write.c. */
extern const BfUploadSteps bfi_hdfs_upload;

#endif
