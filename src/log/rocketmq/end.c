/*
 * log/rocketmq/end.c: where the commit log ends.
 *
 * Nothing says so: files are made at their full size, and one or two before they are needed. So we
 * go from the last record that anything points to, and that is sound, to the first place where
 * there is none. That is the end, unless it is damage:
 *
 *   a message follows that is not older than the last one     damage
 *   else, the file `abort` is there (in use, or crashed)      the end
 *   else, a message is there up to its last byte              damage
 *   else, checkpoint and a ConsumeQueue know of later ones    damage
 *   else                                                      the end
 *
 * Older messages behind the end are what a broker leaves when it cuts its log.
 */
#include "log/rocketmq/internal.h"

/* How far we look for what follows, unless the checkpoint says that something must. */
#define ZEROES_BYTES_MAX (INT64_C(32) << 10)
#define AHEAD_BYTES_MAX (INT64_C(16) << 20)
#define STEP_BYTES (INT64_C(16) << 10)

typedef struct End
{
	BfRocketStore *store;
	int64_t position; /* of the last record that is known; later, behind it */
	int64_t last_ms;  /* of the last message; INT64_MIN = none */
	int64_t queued;	  /* the greatest position that a ConsumeQueue has; -1 = none */
} End;

/* What is behind the end. */
typedef struct Rest
{
	int64_t written_end; /* only zeroes follow */
	bool has_message;
} Rest;

/* A message that is being written ends in zeroes, and no checksum covers its properties. */
static BfStatus
read_complete(BfRocketStore *s, int64_t position, BfiRocketRecord *r, BfError *err)
{
	const BfRocketMessage *m = &r->message;

	BF_TRY(bfi_rocket_record(s, position, r, err));
	if (!r->has_message)
		return BF_OK;
	if (m->properties.len > 0 && m->properties.ptr[m->properties.len - 1] == 0)
		bf_error(err, BF_ERR_CORRUPT, "the properties of a message end in zeroes");
	else if (bf_rocket_check_body(m, err) == BF_OK && bf_rocket_check_whole(m, err) == BF_OK)
		return BF_OK;
	return bf_rocket_blame(s, position, err);
}

/* *sound: it was no failure. Damage is none of ours yet, all else is. */
static BfStatus
unless_damaged(BfStatus status, bool *sound, BfError *err)
{
	*sound = status == BF_OK;
	if (status != BF_ERR_CORRUPT)
		return status;
	bf_error_clear(err);
	return BF_OK;
}

/* ---- where to begin ---- */

static BfStatus
consider(End *e, int64_t position, BfError *err)
{
	BfiRocketRecord r;
	bool sound;

	if (position <= e->position)
		return BF_OK;
	BF_TRY(unless_damaged(read_complete(e->store, position, &r, err), &sound, err));
	if (sound && r.has_message)
		e->position = position;
	return BF_OK;
}

static BfStatus
consider_keys(End *e, BfError *err)
{
	BfiRocketFiles files;
	BfiRocketKeyFile newest;

	BF_TRY(bfi_rocket_key_files(e->store, &files, err));
	if (files.n == 0)
		return BF_OK;
	BF_TRY(bfi_rocket_key_header(e->store, &files.list[files.n - 1], &newest, err));
	return consider(e, newest.records.last, err);
}

static BfStatus
consider_queue(End *e, const BfiRocketQueue *q, BfError *err)
{
	BfiRocketEntry entry;
	int64_t n;

	BF_TRY(bfi_rocket_queue_seek(e->store, q, BFI_ROCKET_BY_RECORD, INT64_MAX, &n, err));
	if (n == bfi_rocket_queue_first(q))
		return BF_OK;
	BF_TRY(bfi_rocket_queue_entry(e->store, q, n - 1, &entry, err));
	e->queued = entry.record > e->queued ? entry.record : e->queued;
	return consider(e, entry.record, err);
}

static BfStatus
find_last_known(End *e, BfError *err)
{
	BfRocketStore *s = e->store;

	for (int32_t i = s->files.n - 1; i > 0; i--)
		BF_TRY(consider(e, s->files.list[i].start, err));
	BF_TRY(bfi_rocket_do_without(consider_keys(e, err), err));
	BF_TRY(bfi_rocket_queues(s, err));
	for (int32_t i = 0; i < s->n_queues; i++)
		BF_TRY(bfi_rocket_do_without(consider_queue(e, &s->queues[i], err), err));
	return BF_OK;
}

static BfStatus
pass_records(End *e, BfError *err)
{
	End before_last = *e;
	BfiRocketRecord r;
	bool sound;

	for (;;)
	{
		BF_TRY(unless_damaged(bfi_rocket_record(e->store, e->position, &r, err), &sound, err));
		if (!sound)
			break;
		before_last = *e;
		e->position = r.span.last + 1;
		if (r.has_message)
			e->last_ms = r.message.store_ms;
	}
	BF_ASSERT(before_last.position <= e->position);
	BF_TRY(unless_damaged(read_complete(e->store, before_last.position, &r, err), &sound, err));
	if (!sound)
		*e = before_last;
	return BF_OK;
}

/* ---- what follows ---- */

/* When the last message was stored that the broker has made durable. */
static BfStatus
read_checkpoint(BfRocketStore *s, int64_t *ms, BfError *err)
{
	BfiRocketFile *f;
	const uint8_t *p;

	BF_NEW(s->arena, f, 1, err);
	BF_TRY_PTR(s->arena, f->path, bf_arena_printf(s->arena, "%s/checkpoint", s->dir), err);
	BF_TRY(bfi_rocket_use(s, &s->index, f, err));
	BF_TRY(bf_source_peek(s->index.source, 0, 8, &p, err));
	*ms = (int64_t) bf_load64be(p);
	return BF_OK;
}

/* Takes the bytes from *at on, up to where a message seems to be: *found is its position or -1. */
static BfStatus
step_ahead(BfRocketStore *s, int64_t *at, int64_t n, Rest *rest, int64_t *found, BfError *err)
{
	const uint8_t *p;
	int64_t i;

	BF_ASSERT(n > 0 && *at >= s->log.file->start);
	BF_TRY(bf_source_peek(s->log.source, *at - s->log.file->start, (size_t) n, &p, err));
	*found = -1;
	if (p[0] == 0 && memcmp(p, p + 1, (size_t) n - 1) == 0)
	{
		*at += n;
		return BF_OK;
	}
	for (i = 0; i < n && *found < 0; i++)
	{
		if (p[i] != 0)
			rest->written_end = *at + i + 1;
		if (p[i] == BF_ROCKET_MAGIC_V1 >> 24 &&
			(i + 4 > n || bf_rocket_is_magic(bf_load32be(p + i))))
			*found = *at + i - 4;
	}
	*at += i;
	return BF_OK;
}

static BfStatus
look_ahead(const End *e, Rest *rest, BfError *err)
{
	BfRocketStore *s = e->store;
	const BfiRocketFile *f = s->log.file;
	int64_t file_end = f->start + bf_source_size(s->log.source);
	int64_t durable_ms = INT64_MIN;
	int64_t at = e->position;

	if (f + 1 < s->files.list + s->files.n && f[1].start < file_end)
		file_end = f[1].start;
	*rest = (Rest){.written_end = at};
	BF_TRY(bfi_rocket_do_without(read_checkpoint(s, &durable_ms, err), err));
	while (at < file_end && !rest->has_message &&
		   ((durable_ms > e->last_ms && durable_ms > 0) ||
			(at - rest->written_end < ZEROES_BYTES_MAX && at - e->position < AHEAD_BYTES_MAX)))
	{
		BfiRocketRecord r;
		int64_t found;
		bool sound;

		BF_TRY(step_ahead(s, &at, file_end - at < STEP_BYTES ? file_end - at : STEP_BYTES, rest,
						  &found, err));
		if (found - f->envelope <= e->position)
			continue;
		BF_TRY(unless_damaged(read_complete(s, found - f->envelope, &r, err), &sound, err));
		BF_ASSERT(s->log.file == f);
		rest->has_message = sound && r.has_message &&
							(bf_i128) r.message.store_ms + BFI_ROCKET_DISORDER_MS >= e->last_ms;
	}
	return BF_OK;
}

/* Was the message at the end written up to its last byte, whatever is wrong with it? */
static BfStatus
is_written(const End *e, const Rest *rest, bool *out, BfError *err)
{
	BfRocketStore *s = e->store;
	int64_t position = e->position + s->log.file->envelope;
	int64_t n = rest->written_end - position;
	BfiRocketRecord r;
	BfView bytes;
	uint32_t size;
	bool parsed;

	*out = false;
	if (n < BF_ROCKET_MESSAGE_BYTES_MIN - 2)
		return BF_OK;
	/* Without properties it ends in zeroes anyway. */
	BF_TRY(unless_damaged(bfi_rocket_record(s, e->position, &r, err), &parsed, err));
	*out = parsed && r.has_message && r.message.properties.len == 0;
	bytes.len = (uint32_t) (n < AHEAD_BYTES_MAX ? n : AHEAD_BYTES_MAX);
	BF_TRY(
		bf_source_peek(s->log.source, position - s->log.file->start, bytes.len, &bytes.ptr, err));
	size = bf_load32be(bytes.ptr);
	if (!bf_rocket_is_magic(bf_load32be(bytes.ptr + 4)) &&
		bf_load64be(bytes.ptr + BF_ROCKET_POSITION_AT) != (uint64_t) position)
		return BF_OK;
	BF_TRY(unless_damaged(bf_rocket_message_parse(bytes, &r.message, err), &parsed, err));
	*out |= parsed || (size >= BF_ROCKET_MESSAGE_BYTES_MIN && size <= n);
	return BF_OK;
}

/* By a broker that runs, or has crashed. */
static BfStatus
is_in_use(BfRocketStore *s, bool *out, BfError *err)
{
	const BfHost *h = bf_arena_host(s->arena);
	const char *path;
	BfPathInfo abort_file;

	BF_TRY_PTR(s->arena, path, bf_arena_printf(s->arena, "%s/abort", s->dir), err);
	BF_TRY(h->stat(h, path, &abort_file, err));
	*out = abort_file.kind != BF_PATH_MISSING;
	return BF_OK;
}

static BfStatus
is_damage(const End *e, bool *out, BfError *err)
{
	BfRocketStore *s = e->store;
	bool in_use;
	Rest rest;

	BF_TRY(bfi_rocket_use(s, &s->log, bfi_rocket_file_at(&s->files, e->position), err));
	BF_TRY(look_ahead(e, &rest, err));
	*out = rest.has_message;
	if (rest.has_message || rest.written_end == e->position)
		return BF_OK;
	BF_TRY(is_in_use(s, &in_use, err));
	return in_use ? BF_OK : is_written(e, &rest, out, err);
}

/* One witness alone may be damaged itself. */
static BfStatus
check_not_cut(const End *e, BfError *err)
{
	int64_t durable_ms = INT64_MIN;
	bool in_use;

	if (e->queued < e->position)
		return BF_OK;
	BF_TRY(bfi_rocket_do_without(read_checkpoint(e->store, &durable_ms, err), err));
	BF_TRY(is_in_use(e->store, &in_use, err));
	if (in_use || durable_ms <= e->last_ms)
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT,
			 "the commit log ends at position %lld, but the broker has stored a message at %lld",
			 (long long) e->position, (long long) e->queued);
	return bf_error_object(err, e->store->dir);
}

BfStatus
bf_rocket_end(BfRocketStore *s, int64_t *out, BfError *err)
{
	End e = {s, bf_rocket_start(s), INT64_MIN, -1};
	BfiRocketRecord r;
	bool damage;

	*out = e.position;
	if (s->files.n == 0)
		return BF_OK;
	BF_TRY(find_last_known(&e, err));
	BF_TRY(pass_records(&e, err));
	BF_TRY(is_damage(&e, &damage, err));
	BF_ASSERT(e.position >= bf_rocket_start(s));
	*out = e.position;
	/* What was read ahead may be older than the end. If the broker has merely gone on, the record
	 * is sound by now; else it says what is wrong. */
	bfi_rocket_close(&s->log);
	return damage ? read_complete(s, e.position, &r, err) : check_not_cut(&e, err);
}
