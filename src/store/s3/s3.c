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
open_file(BfArena *a, const BfUri *uri, const BfFileRef *ref, void **file, int64_t *size,
		  BfError *err)
{
	return bf_fetch_open(a, (BfTarget){&protocol, ref->store, uri, false}, ref, file, size, err);
}

static BfStatus
create_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how, void **writer,
			BfError *err)
{
	return bf_upload_create(a, (BfTarget){&protocol, store, uri, false}, how, writer, err);
}

static BfStatus
stat_file(BfArena *a, BfStore *store, const BfUri *uri, BfStoreInfo *info, BfError *err)
{
	BfHttpResponse answer;

	return bf_object_stat(a, (BfTarget){&protocol, store, uri, false}, info, &answer, err);
}

static BfStatus
list_files(BfArena *a, BfStore *store, const BfUri *uri, bool recursive, BfStoreEntry each,
		   void *arg, BfError *err)
{
	return bf_bucket_list(a, (BfTarget){&protocol, store, uri, true}, recursive, each, arg, err);
}

static BfStatus
remove_files(BfArena *a, BfStore *store, const BfUri *uris, int32_t n, BfError *err)
{
	(void) a;
	return bfi_s3_remove((BfTarget){&protocol, store, uris, false}, uris, n, err);
}

const BfStoreDriver bf_store_s3 = {BF_FETCH_MEMBERS,	  BF_UPLOAD_MEMBERS, .open = open_file,
								   .create = create_file, .stat = stat_file, .list = list_files,
								   .remove = remove_files};
