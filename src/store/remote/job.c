/*
 * store/remote/job.c: one request for a range, and the check that its answer is of the right
 * object.
 *
 * The version is compared in the answer and not with If-Match, which some servers ignore.
 */
#include "store/remote/internal.h"

BfiRangeRequest *
bfi_job_new(BfiObject *o, BfStoreRange range)
{
	BfError ignored;
	BfArena *a;
	BfiRangeRequest *job;

	if (bf_remote_arena(o->to.store, &a, &ignored) != BF_OK)
		return NULL;
	job = bf_arena_alloc(a, sizeof *job);
	if (job == NULL)
	{
		bf_arena_free(a);
		return NULL;
	}
	*job = (BfiRangeRequest){.arena = a, .range = range};
	/* Where answers tell no size, one byte more shows whether the file ends here. */
	range.len += o->to.protocol->range_query != NULL && range.pos + range.len == o->size;
	if (bf_object_range_request(a, o->to, range, &job->request, &job->error) != BF_OK)
		job->request = NULL;
	return job;
}

static bool
has_other_version(BfiObject *o, const char version[BF_STORE_VERSION_MAX])
{
	const BfNetHost *net = o->to.store->host->net;
	bool differs;

	if (o->immutable || version[0] == '\0')
		return false;
	net->lock();
	if (o->version[0] == '\0')
		memcpy(o->version, version, sizeof o->version);
	differs = strcmp(o->version, version) != 0;
	net->unlock();
	return differs;
}

static BfStatus
take_bytes(BfiRangeRequest *job, BfiObject *o, BfError *err)
{
	BfObjectPart part;
	int64_t size;
	bool other_size;

	BF_TRY(bf_object_range_result(job->request, job->range, &part, err));
	size = part.info.file.size;
	other_size = size != BF_STORE_SIZE_UNKNOWN && size != o->size;
	if (has_other_version(o, part.info.version) || (other_size && !o->immutable))
	{
		(void) bf_error(err, BF_ERR_CONFLICT, "the file was replaced while it was read");
		err->hint = "Run the statement again.";
		return BF_ERR_CONFLICT;
	}
	if (other_size || part.bytes.len != job->range.len)
		atomic_store(&o->wrong_size, true);
	BF_DATA(err, part.bytes.len <= job->range.len, -1,
			"the file has more than the expected %lld bytes", (long long) o->size);
	BF_DATA(err, !other_size, -1, "the file has %lld bytes, but %lld were expected",
			(long long) size, (long long) o->size);
	BF_DATA(err, part.bytes.len == job->range.len, job->range.pos + part.bytes.len,
			"file ends %lld bytes too early", (long long) (job->range.len - part.bytes.len));
	job->bytes = part.bytes;
	return BF_OK;
}

bool
bfi_job_step(BfiRangeRequest *job, BfiObject *o, bool hurry)
{
	if (job->request == NULL || bf_remote_step(job->request, &job->error) != BF_OK)
		return true;
	if (job->request->call.done)
	{
		(void) take_bytes(job, o, &job->error);
		return true;
	}
	if (hurry)
		bf_http_call_prioritize(&job->request->call);
	return false;
}
