/*
 * log/rocketmq/commitlog.c: the files of the commit log, and the record at a position.
 *
 * commitlog/<position, 20 digits> has messages one behind the other. Where the next does not fit,
 * the rest of the file is a filler: its size (4 bytes), CBD43194.
 *
 * dledger-<member>/data/<position> goes on from there, where the broker is one of a Raft group.
 * Its filler is FFFFFFFF, size. Each message stands behind
 *
 *   OFFSET  SIZE  DESCRIPTION
 *   0       4     magic, 1
 *   4       4     size, with these 48 bytes
 *   8       16    index and term
 *   24      8     position of this entry
 *   32      12    channel and two checksums, all unused
 *   44      4     size of the message; 0 in what a new leader writes
 */
#include "log/rocketmq/internal.h"

#define NAME_DIGITS 20
#define FILLER_BYTES_MIN 8
#define FILLER_MAGIC UINT32_C(0xCBD43194)
#define DLEDGER_FILLER_MAGIC UINT32_MAX
#define DLEDGER_BYTES BF_ROCKET_ENVELOPE_BYTES_MAX
#define DLEDGER_PREFIX "dledger-"
/* So that one read has most messages whole. */
#define HEAD_BYTES 512
#define OPEN_BYTES_MAX ((size_t) 1 << 20)

/* ---- the store ---- */

static BfStatus
add_dledger(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	BfRocketStore *s = arg;
	int32_t before = s->files.n;
	bool second = before > 0;
	const char *dir;

	if (kind != BF_PATH_DIR || strncmp(name, DLEDGER_PREFIX, strlen(DLEDGER_PREFIX)) != 0)
		return BF_OK;
	BF_TRY_PTR(s->arena, dir, bf_arena_printf(s->arena, "%s/%s/data", s->dir, name), err);
	BF_TRY(bfi_rocket_list(s->arena, dir, NAME_DIGITS, DLEDGER_BYTES, &s->files, err));
	if (!second || s->files.n == before)
		return BF_OK;
	bf_error(err, BF_ERR_UNSUPPORTED, "the store has logs of several members of a DLedger group");
	return bf_error_object(err, s->dir);
}

BfStatus
bf_rocket_open(BfArena *a, const char *dir, const char *topic, BfLogCounters *counters,
			   BfRocketStore **out, BfError *err)
{
	const BfHost *h = bf_arena_host(a);
	const char *commit_log;
	BfRocketStore *s;
	BfPathInfo info;

	BF_NEW(a, s, 1, err);
	s->arena = a;
	s->counters = counters != NULL ? counters : &s->own_counters;
	s->n_queues = -1;
	BF_TRY_PTR(a, s->dir, bf_arena_strdup(a, dir), err);
	if (topic != NULL)
	{
		BF_TRY_PTR(a, s->topic.ptr, (const uint8_t *) bf_arena_strdup(a, topic), err);
		s->topic.len = (uint32_t) strlen(topic);
	}
	BF_TRY(bf_arena_child(a, "commit log file", OPEN_BYTES_MAX, &s->log.arena, err));
	BF_TRY(bf_arena_child(a, "index file", OPEN_BYTES_MAX, &s->index.arena, err));
	BF_TRY(h->list(h, dir, add_dledger, s, err));
	BF_TRY_PTR(a, commit_log, bf_arena_printf(a, "%s/commitlog", dir), err);
	BF_TRY(bfi_rocket_list(a, commit_log, NAME_DIGITS, 0, &s->files, err));
	BF_TRY(h->stat(h, commit_log, &info, err));
	*out = s->files.n > 0 || info.kind == BF_PATH_DIR ? s : NULL;
	return BF_OK;
}

int32_t
bf_rocket_n_files(const BfRocketStore *s)
{
	return s->files.n;
}

const char *
bf_rocket_file_path(const BfRocketStore *s, int32_t i)
{
	BF_ASSERT(i >= 0 && i < s->files.n);
	return s->files.list[i].path;
}

int64_t
bf_rocket_start(const BfRocketStore *s)
{
	return s->files.n > 0 ? s->files.list[0].start : 0;
}

BfStatus
bf_rocket_blame(const BfRocketStore *s, int64_t position, BfError *err)
{
	const BfiRocketFile *f = bfi_rocket_file_at(&s->files, position);

	BF_ASSERT(err->code != BF_OK);
	if (f != NULL && err->object[0] == '\0')
		err->offset = position - f->start;
	return bf_error_object(err, f != NULL ? f->path : s->dir);
}

int64_t
bfi_rocket_record_of(const BfRocketStore *s, int64_t position)
{
	const BfiRocketFile *f = bfi_rocket_file_at(&s->files, position);

	return f != NULL ? position - f->envelope : position;
}

/* ---- records ---- */

static inline int64_t
next_start(const BfRocketStore *s, const BfiRocketFile *f)
{
	return f + 1 < s->files.list + s->files.n ? f[1].start : INT64_MAX;
}

static BfStatus
open_file_at(BfRocketStore *s, int64_t position, BfError *err)
{
	const BfiRocketFile *f = bfi_rocket_file_at(&s->files, position);
	BfStatus status = f != NULL ? bfi_rocket_use(s, &s->log, f, err) : BF_ERR_NOTFOUND;

	if (status != BF_ERR_NOTFOUND)
		return status;
	bf_error_clear(err);
	bf_error(err, BF_ERR_CONFLICT,
			 "the commit log was deleted up to position %lld while it was being read",
			 (long long) position);
	return bf_error_object(err, s->dir);
}

/* `left`: bytes from its beginning to the end of the file. */
static BfStatus
read_filler(const BfRocketStore *s, uint32_t size, int64_t left, BfiRocketRecord *r, BfError *err)
{
	r->span.last = r->span.first + size - 1;
	BF_DATA(err, size == left || r->span.last + 1 == next_start(s, s->log.file), -1,
			"the filler has %u bytes, the rest of the file %lld", size, (long long) left);
	return BF_OK;
}

/* Takes DLedger's bytes off the head. */
static BfStatus
read_envelope(BfView *head, int64_t left, BfiRocketRecord *r, BfError *err)
{
	uint32_t size = bf_load32be(head->ptr + 4);

	BF_DATA(err,
			head->len >= DLEDGER_BYTES && size >= DLEDGER_BYTES && size <= left &&
				bf_load64be(head->ptr + 24) == (uint64_t) r->span.first &&
				bf_load32be(head->ptr + 44) == size - DLEDGER_BYTES,
			-1, "there is no entry of DLedger");
	r->span.last = r->span.first + size - 1;
	*head = (BfView){head->ptr + DLEDGER_BYTES, head->len - DLEDGER_BYTES};
	return BF_OK;
}

static BfStatus
read_record(BfRocketStore *s, BfiRocketRecord *r, BfError *err)
{
	const BfiRocketFile *f = s->log.file;
	int64_t at = r->span.first - f->start;
	int64_t left = bf_source_size(s->log.source) - at;
	BfView bytes;
	uint32_t size;

	if (left > next_start(s, f) - r->span.first)
		left = next_start(s, f) - r->span.first;
	BF_DATA(err, left >= FILLER_BYTES_MIN, -1, "no file of the commit log has position %lld",
			(long long) r->span.first);
	bytes.len = left < HEAD_BYTES ? (uint32_t) left : HEAD_BYTES;
	BF_TRY(bf_source_peek(s->log.source, at, bytes.len, &bytes.ptr, err));
	if (f->envelope == 0 && bf_load32be(bytes.ptr + 4) == FILLER_MAGIC)
		return read_filler(s, bf_load32be(bytes.ptr), left, r, err);
	if (f->envelope > 0 && bf_load32be(bytes.ptr) == DLEDGER_FILLER_MAGIC)
		return read_filler(s, bf_load32be(bytes.ptr + 4), left, r, err);
	if (f->envelope > 0)
	{
		BF_TRY(read_envelope(&bytes, left, r, err));
		left = r->span.last + 1 - r->span.first;
		if (left == f->envelope)
			return BF_OK;
	}
	left -= f->envelope;
	BF_TRY(bf_rocket_message_size(bytes, r->span.first + f->envelope, &size, err));
	BF_DATA(err, f->envelope > 0 ? size == left : size <= left, -1,
			"a message has %u bytes, and room for %lld", size, (long long) left);
	if (size > bytes.len)
		BF_TRY(bf_source_peek(s->log.source, at + f->envelope, size, &bytes.ptr, err));
	bytes.len = size;
	r->span.last = r->span.first + f->envelope + size - 1;
	r->has_message = true;
	return bf_rocket_message_parse(bytes, &r->message, err);
}

BfStatus
bfi_rocket_record(BfRocketStore *s, int64_t position, BfiRocketRecord *out, BfError *err)
{
	const BfiRocketFile *f = s->log.file;

	if (f == NULL || position < f->start || position >= next_start(s, f))
		BF_TRY(open_file_at(s, position, err));
	out->span.first = position;
	out->has_message = false;
	if (read_record(s, out, err) != BF_OK)
		return bf_rocket_blame(s, position, err);
	BF_ASSERT(out->span.last >= position + FILLER_BYTES_MIN - 1);
	return BF_OK;
}

BfStatus
bfi_rocket_message(BfRocketStore *s, int64_t position, BfiRocketRecord *out, BfError *err)
{
	BF_TRY(bfi_rocket_record(s, position, out, err));
	BF_DATA(err, out->has_message, -1, "there is no message at position %lld",
			(long long) position);
	return BF_OK;
}
