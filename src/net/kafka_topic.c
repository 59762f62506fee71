/*
 * net/kafka_topic.c: see kafka_topic.h.
 */
#include "net/kafka_topic.h"

#include "base/map.h"
#include "net/internal.h"

/* Offsets that nobody wants are fetched all the same unless they are more. */
#define GAP_OFFSETS 20000
/* A search by time is not refined once it leaves no more offsets to read. */
#define SEARCH_OFFSETS 2000
#define SEARCH_FIRST_STEP_MS 60000
#define SEARCH_WIDENING 16
/* Of the search for a record; the last offset of a log of transactions is a marker. */
#define WITNESS_WIDENING 16

/* ---- what went wrong ---- */

static BfStatus
replaced(BfKafkaClient *c, BfError *err)
{
	c->broken = true;
	BF_FAIL(err, BF_ERR_CONFLICT,
			"the topic was truncated, or deleted and made again, while it was being read");
}

static BfStatus
ask_bounds(BfKafkaClient *c, const char *topic, int32_t partition, int64_t *start, int64_t *end,
		   BfError *err)
{
	int32_t n;

	BF_TRY(bf_kafka_partitions(c, topic, &n, err));
	if (partition >= n)
		return replaced(c, err);
	BF_TRY(bf_kafka_offsets(c, topic, partition, 1, BF_KAFKA_END, end, err));
	return bf_kafka_offsets(c, topic, partition, 1, BF_KAFKA_START, start, err);
}

/* Where the partition starts now, unless it ends before `end`. */
static BfStatus
start_now(BfKafkaClient *c, const char *topic, int32_t partition, int64_t end, int64_t *start,
		  BfError *err)
{
	int64_t end_now;
	BfStatus status;

	BF_ASSERT(partition >= 0 && end > 0);
	status = ask_bounds(c, topic, partition, start, &end_now, err);
	if (status == BF_ERR_NOTFOUND)
		BF_FAIL(err, BF_ERR_CONFLICT, "the topic was deleted while it was being read");
	BF_TRY(status);
	return end_now < end ? replaced(c, err) : BF_OK;
}

/* The same after trouble, through another client: some versions of the library never find the
 * leaders again of a topic whose id has changed. */
static BfStatus
start_afresh(BfKafkaClient *c, const char *topic, int32_t partition, int64_t end, int64_t *start,
			 BfError *err)
{
	BfKafkaClient *other;
	BfStatus status;

	bfi_kafka_fetch_stop(c);
	BF_TRY(bf_kafka_open(c->net, &c->settings, &other, err));
	status = start_now(other, topic, partition, end, start, err);
	bf_kafka_close(other);
	c->broken |= status != BF_OK;
	return status;
}

/* ---- the witness ---- */

static BfStatus
note_first(void *arg, const BfKafkaRecord *r, BfError *err)
{
	BfiKafkaFirst *f = arg;

	(void) err;
	if (f->offset >= 0)
		return BF_OK;
	f->offset = r->offset;
	f->time_ms = r->timestamp_ms;
	f->hash = bf_hash(bf_hash((uint64_t) r->timestamp_ms, r->key.ptr, r->key.len), r->value.ptr,
					  r->value.len);
	return BF_OK;
}

BfStatus
bfi_kafka_fetch_first(BfKafkaClient *c, const char *topic, int32_t partition, int64_t offset,
					  BfiKafkaFirst *f, BfError *err)
{
	*f = (BfiKafkaFirst){.offset = -1};
	BF_TRY(bf_kafka_fetch_start(c, topic, partition, offset, err));
	do
		BF_TRY(bf_kafka_fetch(c, note_first, f, &f->behind, err));
	while (f->offset < 0 && f->behind.log_end < 0 && !f->behind.lost);
	bfi_kafka_fetch_stop(c);
	return BF_OK;
}

BfStatus
bf_kafka_witness(BfKafkaClient *c, const char *topic, int32_t partition, BfRange offsets,
				 BfKafkaWitness *out, BfError *err)
{
	int64_t end = offsets.last + 1;
	int64_t span = end - offsets.first;

	BF_ASSERT(span >= 0);
	for (int64_t back = 1; span > 0;)
	{
		BfiKafkaFirst f;

		BF_TRY(bfi_kafka_fetch_first(c, topic, partition, end - back, &f, err));
		if (f.offset >= 0 && f.offset < end)
		{
			*out = (BfKafkaWitness){partition, f.offset, end, f.hash};
			break;
		}
		if (back == span)
			break;
		back = back == 1 ? 2 : back < span / WITNESS_WIDENING ? back * WITNESS_WIDENING : span;
	}
	return BF_OK;
}

BfStatus
bf_kafka_origin(BfKafkaClient *c, const char *topic, int32_t partition, uint64_t *hash,
				BfError *err)
{
	BfiKafkaFirst f;

	BF_TRY(bfi_kafka_fetch_first(c, topic, partition, 0, &f, err));
	*hash = f.hash;
	return BF_OK;
}

BfStatus
bf_kafka_time_at(BfKafkaClient *c, const char *topic, int32_t partition, int64_t offset,
				 int64_t *time_ms, BfError *err)
{
	BfiKafkaFirst f;

	BF_TRY(bfi_kafka_fetch_first(c, topic, partition, offset, &f, err));
	*time_ms = f.time_ms;
	return BF_OK;
}

BfStatus
bf_kafka_window_shows(BfKafkaClient *c, const char *topic, const BfKafkaWitness *w, bool *out,
					  BfError *err)
{
	BfiKafkaFirst f = {.offset = -1};

	if (bf_kafka_window_has(c->window, (int32_t) w->partition, w->offset))
		BF_TRY(bfi_kafka_fetch_first(c, topic, (int32_t) w->partition, w->offset, &f, err));
	*out = f.offset == w->offset && f.hash == w->hash;
	return BF_OK;
}

static BfStatus
find_witness(BfKafkaClient *c, const char *topic, BfKafkaMoment *m, BfError *err)
{
	int32_t p = 0;

	for (int32_t i = 1; i < m->n_partitions; i++)
		if (m->ends[i] - m->starts[i] > m->ends[p] - m->starts[p])
			p = i;
	return bf_kafka_witness(c, topic, p, (BfRange){m->starts[p], m->ends[p] - 1}, &m->witness, err);
}

BfStatus
bf_kafka_moment_ends(BfKafkaClient *c, BfArena *a, const char *topic, BfKafkaMoment *out,
					 BfError *err)
{
	*out = (BfKafkaMoment){.witness.partition = -1};
	BF_TRY(bf_kafka_partitions(c, topic, &out->n_partitions, err));
	BF_NEW(a, out->starts, out->n_partitions, err);
	BF_NEW(a, out->ends, out->n_partitions, err);
	return bf_kafka_offsets(c, topic, 0, out->n_partitions, BF_KAFKA_END, out->ends, err);
}

BfStatus
bf_kafka_moment_starts(BfKafkaClient *c, const char *topic, BfKafkaMoment *m, BfError *err)
{
	BF_TRY(bf_kafka_offsets(c, topic, 0, m->n_partitions, BF_KAFKA_START, m->starts, err));
	for (int32_t i = 0; i < m->n_partitions; i++)
		m->starts[i] = m->starts[i] < m->ends[i] ? m->starts[i] : m->ends[i];
	return BF_OK;
}

BfStatus
bf_kafka_moment(BfKafkaClient *c, BfArena *a, const char *topic, BfKafkaMoment *out, BfError *err)
{
	BF_TRY(bf_kafka_moment_ends(c, a, topic, out, err));
	BF_TRY(bf_kafka_moment_starts(c, topic, out, err));
	return find_witness(c, topic, out, err);
}

BfStatus
bf_kafka_check_witness(BfKafkaClient *c, const char *topic, const BfKafkaWitness *w, BfError *err)
{
	int64_t deadline = bfi_kafka_deadline(c);

	bfi_kafka_fetch_stop(c);
	while (w->partition >= 0)
	{
		int64_t start;
		BfiKafkaFirst f;

		BF_ASSERT(w->offset >= 0 && w->offset < w->end);
		BF_TRY(bfi_kafka_fetch_first(c, topic, (int32_t) w->partition, w->offset, &f, err));
		if (f.offset == w->offset)
			return f.hash == w->hash ? BF_OK : replaced(c, err);
		BF_TRY(start_afresh(c, topic, (int32_t) w->partition, w->end, &start, err));
		if (start > w->offset || f.offset > w->offset || f.behind.log_end >= w->end)
			break;
		BF_TRY(bfi_kafka_go_on(c, BFI_KAFKA_WAIT_MS, deadline, RD_KAFKA_RESP_ERR__FAIL, err));
	}
	return BF_OK;
}

/* ---- the cursor ---- */

typedef struct Passing
{
	BfKafkaCursor *cursor;
	BfKafkaEach each;
	void *arg;
} Passing;

BfKafkaCursor
bf_kafka_cursor(BfKafkaClient *c, const BfKafkaPart *part)
{
	BF_ASSERT(part->offsets.n > 0 && part->offsets.ranges[0].first >= 0);
	return (BfKafkaCursor){.client = c, .part = *part, .next = -1, .lost_at = -1};
}

/* The first wanted offset from k->next on; -1 = none. */
static inline int64_t
next_wanted(BfKafkaCursor *k)
{
	const BfRangeSet *set = &k->part.offsets;

	while (k->at_range < set->n && set->ranges[k->at_range].last < k->next)
		k->at_range++;
	if (k->at_range == set->n)
		return -1;
	return set->ranges[k->at_range].first > k->next ? set->ranges[k->at_range].first : k->next;
}

static BfStatus
pass_wanted(void *arg, const BfKafkaRecord *r, BfError *err)
{
	Passing *p = arg;
	BfKafkaCursor *k = p->cursor;
	bool wanted;

	k->n_fetched++;
	if (r->offset < k->next)
		return BF_OK;
	BF_DATA(err, r->offset <= BF_ENTRY_MAX, -1, "a record has an offset that cannot be");
	k->next = r->offset;
	wanted = next_wanted(k) == r->offset;
	k->next++;
	return wanted ? p->each(p->arg, r, err) : BF_OK;
}

/* Is the offset still there, and all that is wanted behind it? */
static BfStatus
check_kept(BfKafkaCursor *k, int64_t offset, BfError *err)
{
	const BfKafkaPart *p = &k->part;
	int64_t end = p->offsets.ranges[p->offsets.n - 1].last + 1;
	int64_t start;

	BF_ASSERT(offset >= 0);
	BF_TRY(k->lost_at < 0 ? start_now(k->client, p->topic, p->partition, end, &start, err)
						  : start_afresh(k->client, p->topic, p->partition, end, &start, err));
	if (start > offset)
		BF_FAIL(err, BF_ERR_CONFLICT,
				"the log was deleted up to offset %lld while it was being read", (long long) start);
	return BF_OK;
}

static int64_t
last_wanted(const BfKafkaPart *p)
{
	return p->offsets.ranges[p->offsets.n - 1].last;
}

/* An offset before which all records are older than time_first_ms; -1 = none is known.
 *
 * A broker searches only the first segment whose largest time reaches the bound. If compaction or
 * DeleteRecords has taken that record, it answers -1 although later segments have newer ones. An
 * offset that it does find is right, and is a lower bound for every later time too. So after -1 we
 * step back in time until it finds one, and then bisect. */
static BfStatus
search_time(BfKafkaCursor *k, int64_t *offset, BfError *err)
{
	const BfKafkaPart *p = &k->part;
	int64_t missed = p->time_first_ms; /* the broker has said -1 for this time */
	int64_t hit = 0;				   /* and an offset for this one */
	int64_t step = SEARCH_FIRST_STEP_MS;

	BF_TRY(bf_kafka_offsets(k->client, p->topic, p->partition, 1, missed, offset, err));
	if (*offset >= 0)
		return BF_OK;
	while (missed - hit > 1 &&
		   last_wanted(p) - (*offset > k->next ? *offset : k->next) > SEARCH_OFFSETS)
	{
		int64_t time = hit > 0 ? hit + (missed - hit) / 2 : missed > step ? missed - step : 1;
		int64_t found;

		step = step < missed / SEARCH_WIDENING ? step * SEARCH_WIDENING : missed;
		BF_TRY(bf_kafka_offsets(k->client, p->topic, p->partition, 1, time, &found, err));
		*(found < 0 ? &missed : &hit) = time;
		*offset = found > *offset ? found : *offset;
	}
	return BF_OK;
}

static BfStatus
begin(BfKafkaCursor *k, BfError *err)
{
	const BfKafkaPart *p = &k->part;
	int64_t found;

	k->next = p->offsets.ranges[0].first;
	if (p->time_first_ms <= 0 || bf_kafka_window_has(k->client->window, p->partition, k->next))
		return BF_OK;
	BF_TRY(search_time(k, &found, err));
	/* The search did not see what retention took before it. */
	BF_TRY(check_kept(k, k->next, err));
	k->next = found > k->next ? found : k->next;
	return BF_OK;
}

/* Fails unless it is worth fetching again. */
static BfStatus
recover(BfKafkaCursor *k, BfError *err)
{
	if (k->lost_at != k->next)
		k->lost_before = bfi_kafka_deadline(k->client);
	k->lost_at = k->next;
	BF_TRY(check_kept(k, next_wanted(k), err));
	return bfi_kafka_go_on(k->client, BFI_KAFKA_WAIT_MS, k->lost_before, RD_KAFKA_RESP_ERR__FAIL,
						   err);
}

BfStatus
bf_kafka_cursor_next(BfKafkaCursor *k, BfKafkaEach each, void *arg, BfError *err)
{
	BfKafkaClient *c = k->client;
	Passing passing = {k, each, arg};
	BfKafkaFetched behind;
	int64_t fetched_before = k->n_fetched;
	int64_t wanted;

	BF_ASSERT(!k->done);
	if (k->next < 0)
		BF_TRY(begin(k, err));
	wanted = next_wanted(k);
	if (wanted < 0)
	{
		k->done = true;
		return bf_kafka_check_witness(c, k->part.topic, &k->part.witness, err);
	}
	if (c->fetch.partition < 0 || wanted - k->next > GAP_OFFSETS)
	{
		k->next = wanted;
		BF_TRY(bf_kafka_fetch_start(c, k->part.topic, k->part.partition, wanted, err));
	}
	BF_ASSERT(c->fetch.partition == k->part.partition);
	BF_TRY(bf_kafka_fetch(c, pass_wanted, &passing, &behind, err));
	if (behind.log_end > k->next)
		k->next = behind.log_end;
	if (next_wanted(k) < 0)
		bfi_kafka_fetch_stop(c);
	else if (behind.lost || (behind.log_end >= 0 && !behind.of_window))
		return recover(k, err);
	/* With more to come, a cursor that rests lets the queue fill, which stops the library too. A
	 * fetch may return without a record, and stopping then would never get past a slow broker. */
	else if (c->fetch.partition >= 0 && k->n_fetched > fetched_before &&
			 last_wanted(&k->part) - k->next < BFI_KAFKA_QUEUE_RECORDS)
		return bf_kafka_fetch_rest(c, last_wanted(&k->part), err);
	return BF_OK;
}

typedef struct Search
{
	int64_t time_ms;
	int64_t found; /* -1: nothing yet */
} Search;

static BfStatus
note_if_late(void *arg, const BfKafkaRecord *r, BfError *err)
{
	Search *s = arg;

	(void) err;
	if (s->found < 0 && r->timestamp_ms >= s->time_ms)
		s->found = r->offset;
	return BF_OK;
}

BfStatus
bf_kafka_offset_at(BfKafkaClient *c, const char *topic, int32_t partition, BfRange offsets,
				   int64_t time_ms, int64_t *out, BfError *err)
{
	BfKafkaPart part = {.topic = topic,
						.partition = partition,
						.offsets = {.n = 1, .ranges = &offsets},
						.time_first_ms = time_ms,
						.witness.partition = -1};
	Search s = {time_ms, -1};

	if (offsets.first <= offsets.last)
		for (BfKafkaCursor k = bf_kafka_cursor(c, &part); !k.done && s.found < 0;)
			BF_TRY(bf_kafka_cursor_next(&k, note_if_late, &s, err));
	bfi_kafka_fetch_stop(c);
	*out = s.found >= 0 ? s.found : offsets.last + 1;
	return BF_OK;
}
