/*
 * store/remote/upload.c: see upload.h.
 */
#include "store/remote/upload.h"

#include "net/http/digest.h"
#include "store/disk_cache.h"
#include "store/remote/object.h"

#define PART_BYTES ((size_t) 8 << 20)
#define PARTS_MAX 10000
#define PARTS_AT_ONCE_MAX 4
#define LIST_BYTES_MAX ((size_t) 4 << 20)
/* A signature is valid for 15 minutes. */
#define UNDO_RENEW_US INT64_C(300000000)

typedef struct Part
{
	BfArena *arena; /* owned: the request and its bytes; NULL = the place is free */
	BfRemote *request;
} Part;

typedef struct Writer
{
	BfUpload upload;
	BfArena *arena; /* borrowed */
	BfRemote *sent; /* by bf_upload_send; NULL = none */
	const BfNetHost *net;
	const BfUploadSteps *steps;
	BfBuffer bytes; /* of the next part */
	bool begun;
	int32_t n_done;
	Part parts[PARTS_AT_ONCE_MAX]; /* part n is at n modulo that */
	/* An aborting transaction cannot wait or get credentials, so this request is signed ahead. */
	BfArena *undo_arena; /* owned; NULL = none */
	BfHttpRequest undo;
	int64_t undo_signed_us;
} Writer;

BfStatus
bf_upload_conflict(BfError *err)
{
	BF_FAIL(err, BF_ERR_CONFLICT, "file exists already");
}

BfStatus
bf_upload_outcome(const BfUpload *u, const BfRemote *r, BfError *err)
{
	int32_t status = r->call.response.status;
	bool taken = status == 412 || bf_remote_code_is(r, "PreconditionFailed") ||
				 bf_remote_code_is(r, "BlobAlreadyExists");
	BfHttpResponse answer;
	BfStoreInfo info;
	const char *mark;

	if (bf_remote_succeeded(r))
		return BF_OK;
	if (!taken && !bf_remote_code_is(r, "NoSuchUpload"))
		return bf_remote_failure(r, err);
	BF_TRY(bf_object_stat(r->arena, u->to, &info, &answer, err));
	mark = bf_http_header(&answer, u->to.protocol->upload->mark_header);
	if (mark != NULL && strcmp(mark, u->mark) == 0)
		return BF_OK;
	if (taken || (u->how == BF_STORE_IF_ABSENT && info.file.kind == BF_PATH_FILE))
		return bf_upload_conflict(err);
	BF_FAIL(err, BF_ERR_IO, "the store has discarded the upload");
}

/* Without the right to list, a missing object is refused like a forbidden one. */
BfStatus
bf_upload_check_absent(const BfUpload *u, BfArena *a, BfError *err)
{
	BfRemote *r;

	if (u->how != BF_STORE_IF_ABSENT)
		return BF_OK;
	BF_TRY(bf_object_range_request(a, u->to, (BfStoreRange){0, 1}, &r, err));
	BF_TRY(bf_remote_finish(r, err));
	if (bf_remote_succeeded(r) || r->call.response.status == 416)
		return bf_upload_conflict(err);
	return bf_remote_is_missing(r) || r->call.response.status == 403 ? BF_OK
																	 : bf_remote_failure(r, err);
}

BfStatus
bf_upload_create(BfArena *a, BfStore *store, const BfUri *uri, BfStoreCreate how, void **writer,
				 BfError *err)
{
	const BfTarget to = bf_target_of(store, uri);
	const BfHost *host = bf_arena_host(a);
	uint8_t random[BF_UPLOAD_MARK_BYTES];
	Writer *w;

	if (to.uri->key[0] == '\0')
		BF_FAIL(err, BF_ERR_VALUE, "the URI names no file");
	BF_NEW(a, w, 1, err);
	w->upload = (BfUpload){.to = to, .how = how};
	w->arena = a;
	w->net = to.store->host->net;
	w->steps = to.protocol->upload;
	BF_ASSERT(w->steps->parts_at_once >= 1 && w->steps->parts_at_once <= PARTS_AT_ONCE_MAX);
	BF_TRY(host->random(host, random, sizeof random, err));
	bf_digest_hex(w->upload.mark, random, sizeof random);
	BF_TRY(bf_buffer_new(a, LIST_BYTES_MAX, &w->upload.parts, err));
	BF_TRY(bf_buffer_new(a, LIST_BYTES_MAX, &w->upload.id, err));
	bf_buffer_init(&w->bytes, w->net->host, PART_BYTES);
	*writer = w;
	return BF_OK;
}

static BfStatus
run_step(Writer *w, BfStatus (*step)(BfUpload *u, BfArena *a, BfError *err), BfError *err)
{
	BfStatus status;
	BfArena *a;

	BF_TRY(bf_remote_arena(w->upload.to.store, &a, err));
	status = step(&w->upload, a, err);
	bf_arena_free(a);
	return status;
}

/* The settings' texts are copied, because the store may be gone before the writer. */
static BfStatus
presign_undo(Writer *w, BfArena *a, BfHttpRequest *out, BfError *err)
{
	BfHttpSettings *s = &out->settings;
	BfRemote *r;

	BF_TRY(w->steps->undo(&w->upload, a, &r, err));
	BF_TRY(bf_remote_presign(r, out, err));
	for (BfHttpHeader *h = out->headers; h < out->headers + out->n_headers; h++)
		BF_TRY_PTR(a, h->value, bf_arena_strdup(a, h->value), err);
	if (s->ca_file != NULL)
		BF_TRY_PTR(a, s->ca_file, bf_arena_strdup(a, s->ca_file), err);
	if (s->proxy != NULL)
		BF_TRY_PTR(a, s->proxy, bf_arena_strdup(a, s->proxy), err);
	return BF_OK;
}

static BfStatus
renew_undo(Writer *w, BfError *err)
{
	int64_t now_us = w->net->host->now_us(w->net->host);
	BfHttpRequest undo;
	BfArena *a;

	if (w->steps->undo == NULL ||
		(w->undo_arena != NULL && now_us - w->undo_signed_us < UNDO_RENEW_US))
		return BF_OK;
	BF_TRY(bf_remote_arena(w->upload.to.store, &a, err));
	if (presign_undo(w, a, &undo, err) != BF_OK)
	{
		bf_arena_free(a);
		return err->code;
	}
	bf_arena_free(w->undo_arena);
	w->undo_arena = a;
	w->undo = undo;
	w->undo_signed_us = now_us;
	return BF_OK;
}

static BfStatus
finish_oldest_part(Writer *w, BfError *err)
{
	int32_t number = w->n_done + 1;
	Part *p = &w->parts[number % PARTS_AT_ONCE_MAX];

	BF_TRY(bf_remote_run(p->request, err));
	if (w->steps->part_done != NULL)
		BF_TRY(w->steps->part_done(&w->upload, number, p->request, err));
	bf_arena_free(p->arena);
	p->arena = NULL;
	w->n_done++;
	return BF_OK;
}

static BfStatus
send_part(Writer *w, BfError *err)
{
	BfUpload *u = &w->upload;
	BfBuffer *body;
	Part *p;

	if (u->n_parts == PARTS_MAX)
		BF_FAIL(err, BF_ERR_LIMIT, "a file in a store can have at most %zu bytes",
				PARTS_MAX * PART_BYTES);
	if (!w->begun && w->steps->begin != NULL)
		BF_TRY(run_step(w, w->steps->begin, err));
	w->begun = true;
	BF_TRY(renew_undo(w, err));
	if (u->n_parts - w->n_done == w->steps->parts_at_once)
		BF_TRY(finish_oldest_part(w, err));
	p = &w->parts[++u->n_parts % PARTS_AT_ONCE_MAX];
	BF_TRY(bf_remote_arena(u->to.store, &p->arena, err));
	BF_TRY(bf_buffer_new(p->arena, PART_BYTES, &body, err));
	*body = w->bytes;
	bf_buffer_init(&w->bytes, w->net->host, PART_BYTES);
	u->size += (int64_t) body->len;
	BF_TRY(w->steps->part(u, p->arena, u->n_parts, (BfView){body->data, (uint32_t) body->len},
						  &p->request, err));
	return bf_remote_step(p->request, err);
}

BfStatus
bf_upload_write(void *writer, const void *bytes, size_t n, BfError *err)
{
	Writer *w = writer;

	for (size_t done = 0, piece; done < n; done += piece)
	{
		if (w->bytes.len == PART_BYTES)
		{
			BF_TRY(send_part(w, err));
			BF_TRY(bf_buffer_reserve(&w->bytes, PART_BYTES, err));
		}
		piece = n - done < PART_BYTES - w->bytes.len ? n - done : PART_BYTES - w->bytes.len;
		BF_TRY(bf_buffer_append(&w->bytes, (const uint8_t *) bytes + done, piece, err));
	}
	return BF_OK;
}

static void
free_parts(Writer *w)
{
	for (int i = 0; i < PARTS_AT_ONCE_MAX; i++)
		bf_arena_free(w->parts[i].arena);
	bf_buffer_free(&w->bytes);
}

static bool
ends_with(const char *text, const char *end)
{
	return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* A table's new metadata is read next, and INSERT needs it even while the store is down. */
static BfStatus
put_whole(BfUpload *u, BfArena *a, BfError *err)
{
	const Writer *w = (const Writer *) u;
	BfView bytes = {w->bytes.data, (uint32_t) w->bytes.len};
	BfFileRef ref = bf_file_ref_immutable(u->to.store, u->to.uri->text, bytes.len);
	BfCached cached = {0};

	u->size = bytes.len;
	if (ends_with(ref.uri, ".metadata.json") || ends_with(ref.uri, ".avro"))
		BF_TRY(bf_cache_of(a, &ref, &cached, err));
	BF_TRY(w->steps->put(u, a, bytes, err));
	bf_cache_put(&cached, 0, bytes);
	return BF_OK;
}

BfStatus
bf_upload_finish(void *writer, BfError *err)
{
	Writer *w = writer;

	if (w->begun)
		BF_TRY(send_part(w, err));
	else if (w->steps->put_needs_undo)
		BF_TRY(renew_undo(w, err));
	while (w->n_done < w->upload.n_parts)
		BF_TRY(finish_oldest_part(w, err));
	BF_TRY(run_step(w, w->begun ? w->steps->complete : put_whole, err));
	free_parts(w);
	bf_arena_free(w->undo_arena);
	return BF_OK;
}

BfStatus
bf_upload_send(void *writer, BfView bytes, BfError *err)
{
	Writer *w = writer;

	if (w->steps->ask_put == NULL)
	{
		BF_TRY(bf_upload_write(w, bytes.ptr, bytes.len, err));
		return bf_upload_finish(w, err);
	}
	w->upload.size = bytes.len;
	BF_TRY(w->steps->ask_put(&w->upload, w->arena, bytes, &w->sent, err));
	return bf_remote_step(w->sent, err);
}

/* The file goes into the cache, because the next job, or the next writer of a key, reads it. */
BfStatus
bf_upload_step(void *writer, bool *done, BfError *err)
{
	Writer *w = writer;
	BfUpload *u = &w->upload;
	BfFileRef ref = bf_file_ref_immutable(u->to.store, u->to.uri->text, u->size);
	BfCached cached;

	*done = w->sent == NULL;
	if (*done)
		return BF_OK;
	BF_TRY(bf_remote_step(w->sent, err));
	if (!w->sent->call.done)
		return BF_OK;
	/* The store refuses the condition, and `put` knows what to do about that. */
	if (w->sent->call.response.status == 501)
		BF_TRY(w->steps->put(u, w->arena, w->sent->call.request.body, err));
	else
		BF_TRY(bf_upload_outcome(u, w->sent, err));
	BF_TRY(bf_cache_of(w->arena, &ref, &cached, err));
	bf_cache_put(&cached, 0, w->sent->call.request.body);
	*done = true;
	return BF_OK;
}

static BfStatus
undo_now(BfUpload *u, BfArena *a, BfError *err)
{
	BfRemote *r;

	BF_TRY(u->to.protocol->upload->undo(u, a, &r, err));
	r->call.attempts_max = 2;
	return bf_remote_run(r, err);
}

void
bf_upload_abort(void *writer, bool may_wait)
{
	Writer *w = writer;
	BfHttpTransfer *transfer;
	BfError ignored;

	free_parts(w);
	if (w->undo_arena == NULL)
		return;
	if (may_wait)
		(void) run_step(w, undo_now, &ignored);
	else if (bf_http_transfer_start(w->net, &w->undo, &transfer, &ignored) == BF_OK)
		bf_http_transfer_detach(transfer);
	bf_arena_free(w->undo_arena);
}
