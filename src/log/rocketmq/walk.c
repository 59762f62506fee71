/*
 * log/rocketmq/walk.c: the messages of spans.
 *
 * Messages of a topic that was deleted stay in the commit log. If it is made again its queues begin
 * anew, at offset 0: what lies before the message that a queue has there does not count.
 *
 * No checksum covers topic, queue and offset, and a message in which they are damaged would simply
 * be missing. Where a queue's offsets jump, and its ConsumeQueue has seen the missing one on the
 * way that we have come, that is an error.
 */
#include "base/map.h"
#include "log/rocketmq/internal.h"

/* So many bytes are passed sooner than a landmark is found. */
#define NEAR_BYTES (INT64_C(64) << 10)
#define SEEN_BYTES_MAX ((size_t) 256 << 20)

/* A queue of which a message came up. */
typedef struct Seen
{
	BfiRocketQueue queue; /* without files where it has none */
	int64_t birth;		  /* the record of its offset 0, if that is behind the first that came up */
	int64_t last;		  /* the record of its last message; -1 = none */
	int64_t next_offset;
} Seen;

struct BfRocketWalk
{
	BfRocketStore *store;
	BfRocketShare share;
	int32_t at_span;
	int32_t at_records;
	int64_t position; /* of the next record; -1 = none is known */
	int64_t stop;	  /* up to here all records are wanted */
	int64_t since;	  /* from here on all came up */
	const BfiRocketFile *file;
	BfiRocketRecord record;
	BfMap topics; /* numbers */
	BfMap queues; /* by topic and id: which of `seen` */
	BfBuffer *seen;
};

BfStatus
bf_rocket_walk_new(BfRocketStore *s, const BfRocketShare *share, BfRocketWalk **out, BfError *err)
{
	const BfHost *h = bf_arena_host(s->arena);
	BfRocketWalk *w;
	uint64_t seed;

	BF_ASSERT(share->spans != NULL && share->records != NULL && share->reached != NULL);
	BF_NEW(s->arena, w, 1, err);
	*w = (BfRocketWalk){.store = s, .share = *share, .position = -1, .stop = -2};
	BF_TRY(h->random(h, &seed, sizeof seed, err));
	bf_map_init(&w->topics, s->arena, seed);
	bf_map_init(&w->queues, s->arena, seed);
	BF_TRY(bf_buffer_new(s->arena, SEEN_BYTES_MAX, &w->seen, err));
	*out = w;
	return BF_OK;
}

/* ---- records ---- */

/* To the first record at or behind `position`, which is in the span that begins at `known`. */
static BfStatus
go_to(BfRocketWalk *w, int64_t known, int64_t position, BfError *err)
{
	BF_ASSERT(known <= position && w->position < position);
	if (w->position < known)
		w->position = known;
	if (*w->share.reached > w->position && *w->share.reached <= position)
		w->position = *w->share.reached;
	if (position - w->position > NEAR_BYTES)
	{
		BF_TRY(bfi_rocket_landmark(w->store, position, &known, err));
		if (known > w->position)
			w->position = known;
	}
	while (w->position < position)
	{
		BF_TRY(bfi_rocket_record(w->store, w->position, &w->record, err));
		w->position = w->record.span.last + 1;
	}
	w->since = w->position;
	return BF_OK;
}

/* Until the next record is a wanted one, if there is any. */
static BfStatus
find_wanted(BfRocketWalk *w, BfError *err)
{
	while (w->position > w->stop && w->at_span < w->share.spans->n &&
		   w->at_records < w->share.records->n)
	{
		BfRange span = w->share.spans->ranges[w->at_span];
		BfRange records = w->share.records->ranges[w->at_records];
		int64_t first = span.first > records.first ? span.first : records.first;
		int64_t last = span.last < records.last ? span.last : records.last;

		if (span.last < records.last)
			w->at_span++;
		else
			w->at_records++;
		if (first > last)
			continue;
		w->stop = last;
		if (w->position < first)
			BF_TRY(go_to(w, span.first, first, err));
	}
	return BF_OK;
}

/* ---- queues ---- */

static BfStatus
find_birth(BfRocketWalk *w, Seen *q, BfError *err)
{
	const BfRocketMessage *m = &w->record.message;
	BfiRocketEntry e;
	BfiRocketRecord first;

	BF_TRY(bfi_rocket_queue_open(w->store, m->topic, m->queue_id, &q->queue, err));
	BF_TRY(bfi_rocket_queue_entry(w->store, &q->queue, 0, &e, err));
	if (e.offset != 0 || e.record <= w->record.span.first || e.record >= w->share.end)
		return BF_OK;
	BF_TRY(bfi_rocket_queue_message(w->store, &q->queue, 0, &first, err));
	q->birth = e.record;
	return BF_OK;
}

static BfStatus
find_seen(BfRocketWalk *w, Seen **out, BfError *err)
{
	const BfRocketMessage *m = &w->record.message;
	int64_t n_seen = (int64_t) (w->seen->len / sizeof **out);
	int64_t key = m->queue_id;
	int64_t *number;

	if (w->store->topic.ptr == NULL)
	{
		BF_TRY(bf_map_put(&w->topics, m->topic.ptr, m->topic.len,
						  bf_map_hash(&w->topics, m->topic.ptr, m->topic.len), w->topics.n, &number,
						  err));
		key |= *number << 32;
	}
	BF_TRY(bf_map_put_number(&w->queues, key, n_seen, &number, err));
	BF_ASSERT(*number <= n_seen);
	if (*number == n_seen)
	{
		Seen fresh = {.last = -1};

		BF_TRY(bfi_rocket_do_without(find_birth(w, &fresh, err), err));
		BF_TRY(bf_buffer_append(w->seen, &fresh, sizeof fresh, err));
		/* Another one may have been read since. */
		BF_TRY(bfi_rocket_message(w->store, w->record.span.first, &w->record, err));
	}
	*out = (Seen *) (void *) w->seen->data + *number;
	return BF_OK;
}

static BfStatus
check_jump(BfRocketWalk *w, const Seen *q, BfError *err)
{
	BfiRocketEntry e;
	BfStatus status;

	if (q->last < w->since || q->queue.files.n == 0 || q->queue.of_batches)
		return BF_OK;
	status = bfi_rocket_queue_entry(w->store, &q->queue, q->next_offset, &e, err);
	if (status != BF_OK || e.record <= q->last || e.record > w->record.span.first)
		return bfi_rocket_do_without(status, err);
	bf_error(err, BF_ERR_CORRUPT,
			 "the message should be offset %lld of queue %d, as its ConsumeQueue says, and is not",
			 (long long) q->next_offset, q->queue.id);
	return bf_rocket_blame(w->store, e.record, err);
}

/* Does the record at hand have a message that counts? */
static BfStatus
counts(BfRocketWalk *w, bool *out, BfError *err)
{
	const BfRocketMessage *m = &w->record.message;
	BfView topic = w->store->topic;
	Seen *q;

	*out = false;
	if (!w->record.has_message)
		return BF_OK;
	BF_TRY(bf_rocket_check_whole(m, err));
	if (!bf_rocket_is_queued(m) || (topic.ptr != NULL && !bf_view_equal(m->topic, topic)))
		return BF_OK;
	BF_TRY(find_seen(w, &q, err));
	if (w->record.span.first < q->birth)
		return BF_OK;
	if (m->queue_offset != q->next_offset)
		BF_TRY(check_jump(w, q, err));
	q->last = w->record.span.first;
	q->next_offset = m->queue_offset + 1;
	*out = true;
	return BF_OK;
}

BfStatus
bf_rocket_walk_next(BfRocketWalk *w, const BfRocketMessage **out, BfError *err)
{
	BfLogCounters *counters = w->store->counters;

	for (*out = NULL;;)
	{
		bool wanted;

		BF_TRY(find_wanted(w, err));
		if (w->position > w->stop)
			break;
		BF_TRY(bfi_rocket_record(w->store, w->position, &w->record, err));
		counters->segments_read += w->file != w->store->log.file;
		w->file = w->store->log.file;
		if (counts(w, &wanted, err) != BF_OK)
			return bf_rocket_blame(w->store, w->position, err);
		w->position = w->record.span.last + 1;
		if (wanted)
		{
			counters->batches_read++;
			*out = &w->record.message;
			return BF_OK;
		}
		counters->batches_skipped += w->record.has_message;
	}
	if (w->position >= 0)
		*w->share.reached = w->position;
	return BF_OK;
}
