/*
 * store/s3/s3.c: the driver's table; see s3.h.
 */
#include "store/s3/s3.h"

#include "store/remote/fetch.h"
#include "store/remote/object.h"
#include "store/s3/internal.h"

static const BfProtocol protocol = {.name = "S3",
									.address = bfi_s3_address,
									.authorize = bfi_s3_authorize,
									.judge = bfi_s3_judge,
									.upload = &bfi_s3_upload};

static BfStatus
remove_files(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err)
{
	(void) a;
	return bfi_s3_remove((BfTarget){&protocol, store, uris, false}, uris, n, err);
}

const BfStoreDriver bf_store_s3 = {BF_FETCH_MEMBERS,
								   BF_UPLOAD_MEMBERS,
								   .protocol = &protocol,
								   .stat = bf_object_stat_file,
								   .list = bf_bucket_list,
								   .remove = remove_files,
								   .ignores_condition = bfi_s3_ignores_condition};
