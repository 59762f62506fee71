/*
 * store/s3/write.c: uploads to S3, and removal.
 *
 * A file that must be new is written with If-None-Match. Some compatible stores ignore that header
 * or refuse it. So a process probes each bucket that is not at Amazon's endpoint: it sends its
 * first small upload twice, and the second must be refused. Until then, and wherever it is not, the
 * file is looked for before it is written. An outbox needs none of this, since its names are
 * unique.
 */
#include "base/text.h"
#include "net/http/digest.h"
#include "net/memo.h"
#include "store/remote/object.h"
#include "store/s3/internal.h"

#define BATCH_KEYS_MAX 1000
#define BATCH_BYTES_MAX ((size_t) 16 << 20)
#define PROBE_BYTES_MAX (1 << 20)

/* What a store does with If-None-Match. It is remembered as this letter. */
typedef enum Condition
{
	UNKNOWN = 'u',
	HONOURED = 'h',
	USELESS = 'n'
} Condition;

static Condition
condition_of(const BfUpload *u, BfArena *a)
{
	const char *known =
		bf_memo_get(u->to.store->host->net, a, bf_remote_cache_key(u->to, a, "condition"));

	if (known != NULL)
		return (Condition) known[0];
	return u->to.store->config.settings.s3_endpoint == NULL ? HONOURED : UNKNOWN;
}

bool
bfi_s3_ignores_condition(BfArena *a, BfStore *store, const BfUri *uri)
{
	return condition_of(&(BfUpload){.to = bf_target_of(store, uri)}, a) == USELESS;
}

static void
learn(const BfUpload *u, BfArena *a, Condition condition)
{
	char text[2] = {(char) condition, '\0'};

	bf_memo_put(u->to.store->host->net, bf_remote_cache_key(u->to, a, "condition"), text);
}

/* Buckets with object lock demand it. In FIPS mode there is none, and the signed hash remains. */
static BfStatus
add_md5(BfRemote *r, BfError *err)
{
	uint8_t digest[BF_MD5_BYTES];
	const char *text;
	BfError ignored;

	if (bf_digest_md5(r->call.net, r->call.request.body, digest, &ignored) != BF_OK)
		return BF_OK;
	BF_TRY(bf_digest_base64(r->arena, (BfView){digest, sizeof digest}, &text, err));
	return bf_http_set_header(&r->call.request, "Content-MD5", text, err);
}

/* Puts `bytes`, or with NULL completes the upload in parts. */
static BfStatus
ask_last(BfUpload *u, BfArena *a, const BfView *bytes, bool conditional, BfRemote **r, BfError *err)
{
	if (bytes == NULL)
		BF_TRY(bf_bucket_complete_request(u, a, r, err));
	else
	{
		BF_TRY(bf_bucket_put_request(u, a, *bytes, r, err));
		BF_TRY(add_md5(*r, err));
	}
	return bf_http_set_header(&(*r)->call.request, "If-None-Match", conditional ? "*" : NULL, err);
}

static BfStatus
send_last(BfUpload *u, BfArena *a, const BfView *bytes, bool conditional, BfRemote **r,
		  BfError *err)
{
	BF_TRY(ask_last(u, a, bytes, conditional, r, err));
	return bf_remote_finish(*r, err);
}

static void
probe(BfUpload *u, BfArena *a, BfView bytes)
{
	BfError ignored;
	BfRemote *r;

	if (send_last(u, a, &bytes, true, &r, &ignored) == BF_OK &&
		(r->call.response.status == 412 || bf_remote_succeeded(r)))
		learn(u, a, bf_remote_succeeded(r) ? USELESS : HONOURED);
}

static BfStatus
publish(BfUpload *u, BfArena *a, const BfView *bytes, BfError *err)
{
	Condition condition = u->how == BF_STORE_IF_ABSENT ? condition_of(u, a) : USELESS;
	BfRemote *r;

	if (condition != HONOURED)
		BF_TRY(bf_upload_check_absent(u, a, err));
	BF_TRY(send_last(u, a, bytes, condition != USELESS, &r, err));
	if (condition != USELESS && r->call.response.status == 501)
	{
		learn(u, a, USELESS);
		condition = USELESS;
		BF_TRY(bf_upload_check_absent(u, a, err));
		BF_TRY(send_last(u, a, bytes, false, &r, err));
	}
	BF_TRY(bf_upload_outcome(u, r, err));
	if (condition == UNKNOWN && bytes != NULL && bytes->len <= PROBE_BYTES_MAX)
		probe(u, a, *bytes);
	return BF_OK;
}

static BfStatus
put(BfUpload *u, BfArena *a, BfView bytes, BfError *err)
{
	return publish(u, a, &bytes, err);
}

/* A bucket's policy may demand the condition. */
static BfStatus
ask_put(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out, BfError *err)
{
	return ask_last(u, a, &bytes, condition_of(u, a) != USELESS, out, err);
}

static BfStatus
begin(BfUpload *u, BfArena *a, BfError *err)
{
	BfRemote *r;

	BF_TRY(bf_bucket_begin_request(u, a, &r, err));
	return bf_bucket_run_begin(u, r, err);
}

static BfStatus
part(BfUpload *u, BfArena *a, int32_t number, BfView bytes, BfRemote **out, BfError *err)
{
	BF_TRY(bf_bucket_part(u, a, number, bytes, out, err));
	return add_md5(*out, err);
}

static BfStatus
complete(BfUpload *u, BfArena *a, BfError *err)
{
	return publish(u, a, NULL, err);
}

const BfUploadSteps bfi_s3_upload = {.put = put,
									 .ask_put = ask_put,
									 .begin = begin,
									 .part = part,
									 .part_done = bf_bucket_part_done,
									 .complete = complete,
									 .undo = bf_bucket_undo,
									 .mark_header = "x-amz-meta-bifang-upload",
									 .parts_at_once = 3};

/* ---- removal ---- */

/* XML has no control characters, and parsers differ about spaces at the ends of a text. */
static bool
fits_batch(const BfUri *uris, int32_t n)
{
	for (int32_t i = 0; i < n; i++)
	{
		const char *key = uris[i].key;

		if (key[0] == '\0' || key[0] == ' ' || key[strlen(key) - 1] == ' ')
			return false;
		for (const uint8_t *p = (const uint8_t *) key; *p != '\0'; p++)
			if (*p < ' ')
				return false;
	}
	return n > 1;
}

/* Errors of single keys come inside a success. Then, and if the store has no batches, the keys are
 * removed one by one, which retries them and has an error for each. */
static BfStatus
remove_batch(BfArena *a, BfTarget to, const BfUri *uris, int32_t n, bool *removed, BfError *err)
{
	const BfXml *root;
	BfBuffer *body;
	BfRemote *r;
	BfError why;

	to.whole_bucket = true;
	BF_TRY(bf_buffer_new(a, BATCH_BYTES_MAX, &body, err));
	BF_TRY(bf_text_put(body, "<Delete><Quiet>true</Quiet>", err));
	for (int32_t i = 0; i < n; i++)
	{
		BF_TRY(bf_text_put(body, "<Object>", err));
		BF_TRY(bf_xml_put(body, "Key", uris[i].key, err));
		BF_TRY(bf_text_put(body, "</Object>", err));
	}
	BF_TRY(bf_text_put(body, "</Delete>", err));
	BF_TRY(bf_remote_new(a, to, "POST", "delete=", &r, err));
	r->call.request.body = (BfView){body->data, (uint32_t) body->len};
	BF_TRY(bf_http_set_header(&r->call.request, "Content-Type", "application/xml", err));
	BF_TRY(add_md5(r, err));
	BF_TRY(bf_remote_finish(r, err));
	*removed = bf_remote_run_xml(r, "DeleteResult", &root, &why) == BF_OK &&
			   bf_xml_find(root, "Error") == NULL;
	return BF_OK;
}

BfStatus
bfi_s3_remove(BfTarget to, const BfUri *uris, int32_t n, BfError *err)
{
	for (int32_t first = 0; first < n; first += BATCH_KEYS_MAX)
	{
		int32_t count = n - first < BATCH_KEYS_MAX ? n - first : BATCH_KEYS_MAX;
		BfStatus status = BF_OK;
		bool removed = false;
		BfArena *a;

		to.uri = &uris[first];
		BF_TRY(bf_remote_arena(to.store, &a, err));
		/* A catalog's signer may not be able to tell which keys a batch names. */
		if (to.store->config.vendor.sign == NULL && fits_batch(to.uri, count))
			status = remove_batch(a, to, to.uri, count, &removed, err);
		bf_arena_free(a);
		BF_TRY(status);
		if (!removed)
			BF_TRY(bf_object_remove_each(to, NULL, to.uri, count, err));
	}
	return BF_OK;
}
