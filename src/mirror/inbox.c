/*
 * mirror/inbox.c: see inbox.h.
 */
#include "mirror/inbox.h"

#include "base/map.h"
#include "mirror/pgoutput.h"

#define CHUNK_BYTES (64 << 10)
#define BYTES_MAX (((size_t) 1 << 30) - 1) /* of a chunk: the most that the server allocates */

typedef struct Head
{
	uint32_t length;
	uint32_t xid;
} Head;

typedef struct Queue
{
	BfBuffer layout; /* the table's last one; empty if none has come */
	bool has_layout; /* the queue has that layout already */
	BfBuffer full;	 /* BfInboxChunk */
	BfBuffer last;	 /* the chunk that is being filled */
} Queue;

struct BfInbox
{
	BfArena *chunks; /* the full ones that are in memory */
	BfMap numbers;	 /* of the queues, by table */
	BfBuffer queues; /* Queue */
	BfBuffer spilled;
	int64_t memory_bytes;
	int64_t bytes;
	int64_t file_bytes;
};

static Queue *
queue_at(const BfInbox *in, size_t number)
{
	return (Queue *) (void *) in->queues.data + number;
}

/* Leaves the buffer empty and usable. */
static void
release(BfBuffer *b)
{
	const BfHost *host = b->host;

	bf_buffer_free(b);
	bf_buffer_init(b, host, BYTES_MAX);
}

static void
empty_queues(BfInbox *in)
{
	for (size_t i = 0; i < in->queues.len / sizeof(Queue); i++)
	{
		Queue *q = queue_at(in, i);

		q->has_layout = false;
		release(&q->full);
		release(&q->last);
	}
	release(&in->spilled);
}

static void
free_buffers(void *arg)
{
	BfInbox *in = arg;

	empty_queues(in);
	for (size_t i = 0; i < in->queues.len / sizeof(Queue); i++)
		bf_buffer_free(&queue_at(in, i)->layout);
	bf_buffer_free(&in->queues);
}

BfStatus
bf_inbox_new(BfArena *a, int64_t memory_bytes, BfInbox **out, BfError *err)
{
	BfInbox *in;

	BF_NEW(a, in, 1, err);
	BF_TRY(bf_arena_child(a, "inbox chunks", 2 * BYTES_MAX, &in->chunks, err));
	bf_map_init(&in->numbers, a, 0);
	bf_buffer_init(&in->queues, bf_arena_host(a), BYTES_MAX);
	bf_buffer_init(&in->spilled, bf_arena_host(a), BYTES_MAX);
	in->memory_bytes = memory_bytes;
	if (!bf_arena_on_cleanup(a, free_buffers, in))
		return bf_arena_fail(a, 0, err);
	*out = in;
	return BF_OK;
}

static BfStatus
queue_of(BfInbox *in, uint32_t relid, Queue **out, BfError *err)
{
	const int64_t n = (int64_t) (in->queues.len / sizeof(Queue));
	int64_t *number = bf_map_find_number(&in->numbers, relid);

	if (number == NULL)
	{
		Queue fresh = {.has_layout = false};

		bf_buffer_init(&fresh.layout, in->queues.host, BYTES_MAX);
		fresh.full = fresh.last = fresh.layout;
		BF_TRY(bf_buffer_append(&in->queues, &fresh, sizeof fresh, err));
		BF_TRY(bf_map_put_number(&in->numbers, relid, n, &number, err));
	}
	*out = queue_at(in, (size_t) *number);
	return BF_OK;
}

static BfStatus
append(BfInbox *in, Queue *q, uint32_t xid, BfView message, BfError *err)
{
	const Head head = {message.len, xid};

	BF_TRY(bf_buffer_reserve(&q->last, sizeof head + message.len, err));
	memcpy(q->last.data + q->last.len, &head, sizeof head);
	memcpy(q->last.data + q->last.len + sizeof head, message.ptr, message.len);
	q->last.len += sizeof head + message.len;
	in->bytes += message.len;
	return BF_OK;
}

static BfStatus
end_chunk(BfInbox *in, Queue *q, BfInboxChunk *spill, BfError *err)
{
	BfInboxChunk c = {{NULL, (uint32_t) q->last.len}, in->file_bytes};

	if (in->bytes <= in->memory_bytes)
		BF_TRY_PTR(in->chunks, c.bytes.ptr, bf_arena_memdup(in->chunks, q->last.data, q->last.len),
				   err);
	BF_TRY(bf_buffer_append(&q->full, &c, sizeof c, err));
	if (c.bytes.ptr != NULL)
	{
		release(&q->last);
		return BF_OK;
	}
	in->spilled = q->last;
	in->file_bytes += c.bytes.len;
	bf_buffer_init(&q->last, in->spilled.host, BYTES_MAX);
	*spill = (BfInboxChunk){{in->spilled.data, c.bytes.len}, c.position};
	return BF_OK;
}

BfStatus
bf_inbox_put(BfInbox *in, uint32_t xid, BfView message, BfInboxChunk *spill, BfError *err)
{
	uint32_t relid;
	Queue *q;

	spill->bytes.len = 0;
	if (in->spilled.len > 0)
		release(&in->spilled);
	BF_TRY(bf_pgoutput_relid(message, &relid, err));
	BF_TRY(queue_of(in, relid, &q, err));
	if (message.ptr[0] == 'R')
	{
		q->layout.len = 0;
		q->has_layout = false;
		return bf_buffer_append(&q->layout, message.ptr, message.len, err);
	}
	if (!q->has_layout && q->layout.len > 0)
		BF_TRY(append(in, q, 0, (BfView){q->layout.data, (uint32_t) q->layout.len}, err));
	q->has_layout = true;
	BF_TRY(append(in, q, xid, message, err));
	return q->last.len >= CHUNK_BYTES ? end_chunk(in, q, spill, err) : BF_OK;
}

int64_t
bf_inbox_bytes(const BfInbox *in)
{
	return in->bytes;
}

bool
bf_inbox_chunk(const BfInbox *in, uint32_t relid, size_t number, BfInboxChunk *out)
{
	const int64_t *queue = bf_map_find_number(&in->numbers, relid);
	const Queue *q = queue != NULL ? queue_at(in, (size_t) *queue) : NULL;

	if (q == NULL)
		return false;
	if (number < q->full.len / sizeof *out)
	{
		memcpy(out, q->full.data + number * sizeof *out, sizeof *out);
		return true;
	}
	*out = (BfInboxChunk){{q->last.data, (uint32_t) q->last.len}, 0};
	return number == q->full.len / sizeof *out && q->last.len > 0;
}

void
bf_inbox_clear(BfInbox *in)
{
	empty_queues(in);
	bf_arena_reset(in->chunks);
	in->bytes = in->file_bytes = 0;
}

BfStatus
bf_inbox_next(BfView *chunk, uint32_t *xid, BfView *message, BfError *err)
{
	Head head;

	*message = (BfView){NULL, 0};
	if (chunk->len < sizeof head)
		return BF_OK;
	memcpy(&head, chunk->ptr, sizeof head);
	BF_DATA(err, head.length <= chunk->len - sizeof head, -1,
			"a stored change of a mirror is longer than its chunk");
	*xid = head.xid;
	*message = (BfView){chunk->ptr + sizeof head, head.length};
	*chunk =
		(BfView){message->ptr + head.length, chunk->len - (uint32_t) sizeof head - head.length};
	return BF_OK;
}
