/*
 * net/kafka_window.c: see kafka_window.h.
 */
#include "net/kafka_window.h"

#include "base/minmax.h"
#include "net/internal.h"
#include "vec/batch.h"

#define WINDOW_BYTES_MAX ((size_t) 64 << 20)
#define FIRST_ROOM 8
/* So many fetches without records end a window; a cursor then asks with more patience. */
#define EMPTY_FETCHES(partitions) (3 + (unsigned) BF_MIN(partitions, 16))

typedef struct Filling
{
	BfKafkaClient *client;
	BfArena *arena;
	const char *topic;
	const BfRange *wanted;
	BfKafkaWindow *window;
	rd_kafka_queue_t *queue;   /* owned; gets the records of all partitions */
	rd_kafka_queue_t **active; /* owned; by partition, its own queue while it is fetched */
	int32_t n_active;
	size_t bytes;
} Filling;

/* ---- copies ---- */

static BfStatus
copy_view(Filling *f, BfView *v, BfError *err)
{
	f->bytes += v->len;
	if (v->ptr != NULL)
		BF_TRY_PTR(f->arena, v->ptr, bf_arena_memdup(f->arena, v->ptr, v->len), err);
	return BF_OK;
}

/* Damaged headers are an error only for a reader that asks for them. */
static BfStatus
copy_headers(Filling *f, const BfKafkaRecord *from, BfiKafkaCopy *to, BfError *err)
{
	BfError damage;
	BfView key, value;
	bool found = true;

	for (; found; to->n_headers += found)
		if (bf_kafka_record_header(from, (size_t) to->n_headers, &key, &value, &found, &damage) !=
			BF_OK)
		{
			to->n_headers = -1;
			return BF_OK;
		}
	if (to->n_headers > 0)
		BF_NEW(f->arena, to->headers, 2 * (size_t) to->n_headers, err);
	for (int32_t i = 0; i < to->n_headers; i++)
	{
		BfView *pair = &to->headers[2 * (size_t) i];

		BF_TRY(bf_kafka_record_header(from, (size_t) i, pair, pair + 1, &found, err));
		BF_TRY(copy_view(f, pair, err));
		BF_TRY(copy_view(f, pair + 1, err));
	}
	return BF_OK;
}

static BfStatus
make_room(Filling *f, BfiKafkaHeld *h, BfError *err)
{
	const BfiKafkaCopy *old = h->records;

	if (h->n < h->room)
		return BF_OK;
	h->room = BF_MAX(h->room * 2, FIRST_ROOM);
	BF_NEW_RAW(f->arena, h->records, h->room, err);
	for (int32_t i = 0; i < h->n; i++)
		h->records[i] = old[i];
	return BF_OK;
}

static BfStatus
keep_record(Filling *f, const rd_kafka_message_t *m, BfError *err)
{
	const BfiRdkafka *rd = f->client->rd;
	BfiKafkaHeld *h = &f->window->partitions[m->partition];
	const BfKafkaRecord r = bfi_kafka_record(f->client, m);
	BfiKafkaCopy *copy;

	if (r.offset < h->first || (h->n > 0 && r.offset <= h->records[h->n - 1].offset))
		return BF_OK;
	BF_TRY(make_room(f, h, err));
	copy = &h->records[h->n++];
	h->end = r.offset + 1;
	*copy = (BfiKafkaCopy){r.offset, r.timestamp_ms, r.key, r.value,
						   .epoch = rd->message_leader_epoch ? rd->message_leader_epoch(m) : -1};
	BF_TRY(copy_view(f, &copy->key, err));
	BF_TRY(copy_view(f, &copy->value, err));
	return copy_headers(f, &r, copy, err);
}

/* ---- fetching ---- */

static BfStatus
start_partition(Filling *f, int32_t p, BfError *err)
{
	BfKafkaClient *c = f->client;
	rd_kafka_queue_t *own;
	bool is_tiered;

	BF_TRY(bfi_kafka_may_be_tiered(c, p, f->wanted[p].first, &is_tiered, err));
	if (is_tiered)
		return BF_OK;
	own = c->rd->queue_get_partition(c->handle, f->topic, p);
	BF_NEVER(err, own == NULL);
	c->rd->queue_forward(own, f->queue);
	if (c->rd->consume_start(c->topic, p, f->wanted[p].first) != 0)
	{
		c->rd->queue_destroy(own);
		BF_FAIL(err, BF_ERR_IO, "%s", c->rd->err2str(c->rd->last_error()));
	}
	f->window->partitions[p].first = f->window->partitions[p].end = f->wanted[p].first;
	f->active[p] = own;
	f->n_active++;
	return BF_OK;
}

/* The partition's queue stays forwarded, so late answers go away with the common queue. */
static void
stop_partition(Filling *f, int32_t p)
{
	BfKafkaClient *c = f->client;

	c->broken |= c->rd->consume_stop(c->topic, p) != 0;
	c->rd->queue_destroy(f->active[p]);
	f->active[p] = NULL;
	f->n_active--;
}

static BfStatus
take_message(Filling *f, const rd_kafka_message_t *m, BfError *err)
{
	const int32_t p = m->partition;
	const bool is_record = m->err == RD_KAFKA_RESP_ERR_NO_ERROR;
	const bool is_end = m->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;

	if (p < 0 || p >= f->window->n || f->active[p] == NULL)
		return BF_OK;
	if (!is_record && !is_end)
		BF_TRY(bfi_kafka_refused(f->client, m->err, err));
	if (is_record && m->offset <= f->wanted[p].last)
		BF_TRY(keep_record(f, m, err));
	if (is_record && m->offset < f->wanted[p].last)
		return BF_OK;
	if (is_record || (is_end && m->offset > f->wanted[p].last))
		f->window->partitions[p].end = f->wanted[p].last + 1;
	stop_partition(f, p);
	return BF_OK;
}

static BfStatus
fetch_all(Filling *f, BfError *err)
{
	BfKafkaClient *c = f->client;
	unsigned mark = atomic_load(&c->n_empty_fetches);
	int64_t deadline = 0;

	for (int32_t p = 0; p < f->window->n; p++)
		if (f->wanted[p].first <= f->wanted[p].last)
			BF_TRY(start_partition(f, p, err));
	for (int64_t n = 0; f->n_active > 0 && f->bytes < WINDOW_BYTES_MAX; n++)
	{
		rd_kafka_message_t *m = c->rd->consume_queue(f->queue, BFI_KAFKA_WAIT_MS);
		BfStatus status;

		if (m == NULL)
		{
			deadline = deadline != 0 ? deadline : bfi_kafka_deadline(c);
			BF_TRY(bfi_kafka_go_on(c, 0, deadline, RD_KAFKA_RESP_ERR__TIMED_OUT, err));
			if (bfi_kafka_fetches_nothing(c, &mark, EMPTY_FETCHES(f->n_active)))
				break;
			continue;
		}
		deadline = 0;
		mark = atomic_load(&c->n_empty_fetches);
		status = take_message(f, m, err);
		c->rd->message_destroy(m);
		BF_TRY(status);
		if (n % BF_BATCH_ROWS == 0)
			BF_TRY(bf_check_cancel(c->net->host, err));
	}
	return BF_OK;
}

BfStatus
bf_kafka_window_fill(BfKafkaClient *c, BfArena *a, const char *topic, const BfRange *wanted,
					 int32_t n, const BfKafkaWindow **out, BfError *err)
{
	Filling f = {.client = c, .arena = a, .topic = topic, .wanted = wanted};
	BfStatus status;

	BF_ASSERT(!c->settings.produces && n > 0);
	BF_NEW(a, f.window, 1, err);
	BF_NEW(a, f.window->partitions, n, err);
	BF_NEW(a, f.active, n, err);
	f.window->n = n;
	bfi_kafka_fetch_stop(c);
	BF_TRY(bfi_kafka_use_topic(c, topic, err));
	c->n_partitions = n;
	f.queue = c->rd->queue_new(c->handle);
	status = fetch_all(&f, err);
	for (int32_t p = 0; p < n; p++)
		if (f.active[p] != NULL)
			stop_partition(&f, p);
	c->rd->queue_destroy(f.queue);
	*out = f.window;
	return status;
}

/* ---- reading ---- */

bool
bf_kafka_window_has(const BfKafkaWindow *w, int32_t partition, int64_t offset)
{
	return bfi_kafka_window_has(w, partition, offset);
}

void
bf_kafka_use_window(BfKafkaClient *c, const BfKafkaWindow *w)
{
	bfi_kafka_fetch_stop(c);
	c->window = w;
}
