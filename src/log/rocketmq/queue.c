/*
 * log/rocketmq/queue.c: ConsumeQueues, which say where the messages of a queue are.
 *
 * consumequeue/<topic>/<queue id>/<byte of the first entry, 20 digits>; entry i is of offset i.
 * Those in batchconsumequeue/ are longer, and of several offsets each.
 *
 *   OFFSET  SIZE  DESCRIPTION
 *   0       8     position of the message
 *   8       4     its size; 0 = not written, 2^31-1 = a filler before the queue's first entry
 *   12      8     hash of its tags; in some topics of the broker's own, something else
 *   20      8     batches: when it was stored
 *   28      8     batches: first offset
 *   36      10    batches: number of offsets, and more that we don't need
 */
#include "base/ascii.h"
#include "log/rocketmq/internal.h"

#define NAME_DIGITS 20
#define ENTRY_BYTES 20
#define BATCH_ENTRY_BYTES 46
#define NAME_BYTES_MAX 255
#define QUEUES_BYTES_MAX ((size_t) 16 << 20)

/* By of_batches. */
static const char *const folders[2] = {"consumequeue", "batchconsumequeue"};

typedef struct Listing
{
	BfRocketStore *store;
	BfBuffer *queues;
} Listing;

static inline int64_t
entry_bytes(const BfiRocketQueue *q)
{
	return q->of_batches ? BATCH_ENTRY_BYTES : ENTRY_BYTES;
}

/* Topics come from messages and options: none of them may lead out of the store. */
static BfStatus
topic_dir(BfRocketStore *s, BfView topic, bool of_batches, const char **out, BfError *err)
{
	BF_DATA(err,
			topic.len > 0 && topic.len <= NAME_BYTES_MAX && topic.ptr[0] != '.' &&
				memchr(topic.ptr, '/', topic.len) == NULL &&
				memchr(topic.ptr, 0, topic.len) == NULL,
			-1, "the topic can have no directory");
	BF_TRY_PTR(s->arena, *out,
			   bf_arena_printf(s->arena, "%s/%s/%.*s", s->dir, folders[of_batches], (int) topic.len,
							   (const char *) topic.ptr),
			   err);
	return BF_OK;
}

BfStatus
bfi_rocket_queue_open(BfRocketStore *s, BfView topic, int32_t id, BfiRocketQueue *out, BfError *err)
{
	BF_ASSERT(id >= 0);
	*out = (BfiRocketQueue){.topic.len = topic.len, .id = id};
	BF_TRY_PTR(s->arena, out->topic.ptr, bf_arena_memdup(s->arena, topic.ptr, topic.len), err);
	for (int i = 0; i < 2; i++)
	{
		const char *dir;

		out->of_batches = i > 0;
		BF_TRY(topic_dir(s, topic, out->of_batches, &dir, err));
		BF_TRY_PTR(s->arena, dir, bf_arena_printf(s->arena, "%s/%d", dir, id), err);
		BF_TRY(bfi_rocket_list(s->arena, dir, NAME_DIGITS, 0, &out->files, err));
		if (out->files.n > 0)
			return BF_OK;
	}
	BF_FAIL(err, BF_ERR_NOTFOUND, "queue %d has no files", id);
}

static BfStatus
add_queue(void *arg, const char *name, BfPathKind kind, BfError *err)
{
	Listing *l = arg;
	BfiRocketQueue q;
	BfStatus status;
	int64_t id;

	if (kind != BF_PATH_DIR ||
		bf_ascii_number(name, strlen(name), INT32_MAX, &id) != strlen(name) || id < 0)
		return BF_OK;
	status = bfi_rocket_queue_open(l->store, l->store->topic, (int32_t) id, &q, err);
	return status == BF_OK ? bf_buffer_append(l->queues, &q, sizeof q, err)
						   : bfi_rocket_do_without(status, err);
}

static BfStatus
list_queues(Listing *l, bool of_batches, BfError *err)
{
	const BfHost *h = bf_arena_host(l->store->arena);
	const char *dir;

	BF_TRY(topic_dir(l->store, l->store->topic, of_batches, &dir, err));
	return h->list(h, dir, add_queue, l, err);
}

BfStatus
bfi_rocket_queues(BfRocketStore *s, BfError *err)
{
	Listing l = {s, NULL};

	if (s->n_queues >= 0)
		return BF_OK;
	BF_TRY(bf_buffer_new(s->arena, QUEUES_BYTES_MAX, &l.queues, err));
	for (int i = 0; i < 2 && s->topic.ptr != NULL; i++)
		BF_TRY(bfi_rocket_do_without(list_queues(&l, i > 0, err), err));
	s->queues = (void *) l.queues->data;
	s->n_queues = (int32_t) (l.queues->len / sizeof *s->queues);
	return BF_OK;
}

BfStatus
bf_rocket_queued_topics(BfRocketStore *s, BfListEntry each, void *arg, BfError *err)
{
	const BfHost *h = bf_arena_host(s->arena);

	for (int i = 0; i < 2; i++)
	{
		const char *dir;

		BF_TRY_PTR(s->arena, dir, bf_arena_printf(s->arena, "%s/%s", s->dir, folders[i]), err);
		BF_TRY(bfi_rocket_do_without(h->list(h, dir, each, arg, err), err));
	}
	return BF_OK;
}

/* ---- entries ---- */

int64_t
bfi_rocket_queue_first(const BfiRocketQueue *q)
{
	BF_ASSERT(q->files.n > 0);
	return (q->files.list[0].start + entry_bytes(q) - 1) / entry_bytes(q);
}

/* One past the last entry that the files have room for. */
static BfStatus
queue_room(BfRocketStore *s, const BfiRocketQueue *q, int64_t *out, BfError *err)
{
	const BfiRocketFile *last = &q->files.list[q->files.n - 1];

	BF_TRY(bfi_rocket_use(s, &s->index, last, err));
	*out = (last->start + bf_source_size(s->index.source)) / entry_bytes(q);
	return BF_OK;
}

BfStatus
bfi_rocket_queue_entry(BfRocketStore *s, const BfiRocketQueue *q, int64_t i, BfiRocketEntry *out,
					   BfError *err)
{
	const BfiRocketFile *f;
	const uint8_t *p;

	BF_DATA(err, i >= bfi_rocket_queue_first(q) && i <= INT64_MAX / entry_bytes(q) - 1, -1,
			"the queue has no entry %lld", (long long) i);
	f = bfi_rocket_file_at(&q->files, i * entry_bytes(q));
	BF_ASSERT(f != NULL);
	BF_TRY(bfi_rocket_index_bytes(s, f, i * entry_bytes(q) - f->start, (size_t) entry_bytes(q), &p,
								  err));
	s->counters->index.probes++;
	out->size = (int32_t) bf_load32be(p + 8);
	out->tag_code = (int64_t) bf_load64be(p + 12);
	out->record = bfi_rocket_record_of(s, (int64_t) bf_load64be(p));
	out->offset = q->of_batches ? (int64_t) bf_load64be(p + 28) : i;
	if (out->size <= 0 || out->size == INT32_MAX)
		out->record = out->offset = out->size <= 0 ? INT64_MAX : -1;
	return BF_OK;
}

BfStatus
bfi_rocket_queue_seek(BfRocketStore *s, const BfiRocketQueue *q, BfiRocketOrder by, int64_t value,
					  int64_t *out, BfError *err)
{
	int64_t low = bfi_rocket_queue_first(q);
	int64_t high;

	if (by == BFI_ROCKET_BY_OFFSET && !q->of_batches)
	{
		*out = value > low ? value : low;
		return BF_OK;
	}
	BF_TRY(queue_room(s, q, &high, err));
	while (low < high)
	{
		int64_t middle = low + (high - low) / 2;
		BfiRocketEntry e;

		BF_TRY(bfi_rocket_queue_entry(s, q, middle, &e, err));
		if ((by == BFI_ROCKET_BY_RECORD ? e.record : e.offset) < value)
			low = middle + 1;
		else
			high = middle;
	}
	*out = low;
	return BF_OK;
}

BfStatus
bfi_rocket_queue_message(BfRocketStore *s, const BfiRocketQueue *q, int64_t i, BfiRocketRecord *out,
						 BfError *err)
{
	const BfRocketMessage *m = &out->message;
	BfiRocketEntry e;

	BF_TRY(bfi_rocket_queue_entry(s, q, i, &e, err));
	BF_DATA(err, e.record >= 0 && e.record != INT64_MAX, -1, "entry %lld names no message",
			(long long) i);
	BF_TRY(bfi_rocket_message(s, e.record, out, err));
	BF_DATA(err,
			m->queue_offset == e.offset && m->queue_id == q->id && bf_rocket_is_queued(m) &&
				bf_view_equal(m->topic, q->topic),
			-1, "entry %lld names another message", (long long) i);
	return BF_OK;
}

/* ---- estimates ---- */

static BfStatus
add_estimate(BfRocketStore *s, const BfiRocketQueue *q, int64_t *sum, BfError *err)
{
	int64_t first, end;

	BF_TRY(bfi_rocket_queue_seek(s, q, BFI_ROCKET_BY_RECORD, bf_rocket_start(s), &first, err));
	BF_TRY(bfi_rocket_queue_seek(s, q, BFI_ROCKET_BY_RECORD, INT64_MAX, &end, err));
	if (end > first && *sum < INT64_MAX / 2)
		*sum += end - first;
	return BF_OK;
}

BfStatus
bf_rocket_estimate(BfRocketStore *s, int64_t *out, BfError *err)
{
	BF_TRY(bfi_rocket_queues(s, err));
	*out = s->n_queues > 0 ? 0 : -1;
	for (int32_t i = 0; i < s->n_queues; i++)
		BF_TRY(bfi_rocket_do_without(add_estimate(s, &s->queues[i], out, err), err));
	return BF_OK;
}
