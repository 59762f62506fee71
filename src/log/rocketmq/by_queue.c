/*
 * log/rocketmq/by_queue.c: what ConsumeQueues rule out.
 *
 * Offsets of a queue ascend with positions. So two messages that were read tell where those with
 * the offsets between them are, whatever the entries between say: a run. What a queue lacks before
 * its first entry or behind its last one may be anywhere there, and a queue without files anywhere
 * at all.
 *
 *   span       |-------------------------------------------------------|
 *   entries              5   6     7  8    9      10  11
 *   offset < 8 |.........=============|               offset > 9: =====.................|
 *
 * Where runs have few messages for their length, or few with a wanted tag, these are picked one by
 * one. Each is read here to see that it is the one that its entry stands for.
 */
#include "base/ascii.h"
#include "base/json_pick.h"
#include "base/map.h"
#include "log/rocketmq/internal.h"

/* To go to a message costs as much as to pass so many bytes. */
#define PICK_BYTES 512
#define QUEUES_MAX 4096
#define TAG_CODES_MAX 4096

/* Entries whose first and last message were read. */
typedef struct Run
{
	const BfiRocketQueue *queue;
	BfRange entries;
	BfRange offsets;
	BfRange span;
} Run;

typedef struct Pick
{
	const BfiRocketQueue *queue;
	int64_t entry;
} Pick;

typedef struct Choice
{
	BfRocketStore *store;
	const BfRocketWants *wants;
	BfRange span;
	BfBuffer *spans;
	BfBuffer *runs;
	BfBuffer *picks;
	int64_t picks_bytes; /* what they cost */
	BfMap wanted_codes;	 /* empty: tags say nothing */
	BfMap other_codes;	 /* that a message was seen to have */
} Choice;

/* ---- which queues there are ---- */

/* As config/topics.json says: a directory may be missing. */
static BfStatus
configured_queues(BfArena *a, BfRocketStore *s, int64_t *out, BfError *err)
{
	BfMembers counts[] = {{.name = {(const uint8_t *) "readQueueNums", 13}},
						  {.name = {(const uint8_t *) "writeQueueNums", 14}}};
	BfMembers topic = {s->topic, 2, counts, false};
	BfMembers table = {{(const uint8_t *) "topicConfigTable", 16}, 1, &topic, false};
	BfMembers root = {.n = 1, .list = &table};
	BfJsonNode *nodes;
	const char *path;
	BfView text;

	BF_TRY_PTR(a, path, bf_arena_printf(a, "%s/config/topics.json", s->dir), err);
	BF_TRY(bf_source_read_all(a, path, BF_JSON_BYTES_MAX, &s->counters->io, &text, err));
	BF_NEW_RAW(a, nodes, BF_JSON_NODES_MAX, err);
	BF_DATA(err, bf_json_pick(text, &root, nodes), -1, "this is no JSON");
	*out = 0;
	for (int32_t i = 0; i < nodes[0].n_nodes; i++)
	{
		int64_t n;

		if (nodes[i].kind == BF_JSON_NUMBER &&
			bf_ascii_number(nodes[i].text.ptr, nodes[i].text.len, INT32_MAX, &n) > 0 && n > *out)
			*out = n;
	}
	BF_DATA(err, *out > 0, -1, "the topic is not configured");
	return BF_OK;
}

/* Fails unless all wanted queues that can have messages have files. */
static BfStatus
check_queues(BfArena *a, BfRocketStore *s, const BfRangeSet *wanted, BfError *err)
{
	int64_t end = wanted->ranges[wanted->n - 1].last + 1;
	BfMap ids;

	if (end > QUEUES_MAX)
		BF_TRY(configured_queues(a, s, &end, err));
	BF_DATA(err, end <= QUEUES_MAX, -1, "the topic has too many queues");
	bf_map_init(&ids, a, 0);
	for (int32_t i = 0; i < s->n_queues; i++)
	{
		int64_t *unused;

		BF_TRY(bf_map_put_number(&ids, s->queues[i].id, 0, &unused, err));
	}
	for (int64_t id = 0; id < end; id++)
		BF_DATA(err, !bf_rangeset_contains(wanted, id) || bf_map_find_number(&ids, id) != NULL, -1,
				"queue %lld has no files", (long long) id);
	return BF_OK;
}

/* ---- runs ---- */

static BfStatus
read_run(Choice *c, const BfiRocketQueue *q, BfRange entries, Run *out, BfError *err)
{
	BfiRocketRecord r;
	int32_t n;

	BF_DATA(err, entries.first <= entries.last, -1, "entries are not in order");
	*out = (Run){.queue = q, .entries = entries};
	BF_TRY(bfi_rocket_queue_message(c->store, q, entries.first, &r, err));
	out->offsets.first = r.message.queue_offset;
	out->span.first = r.span.first;
	if (entries.last > entries.first)
		BF_TRY(bfi_rocket_queue_message(c->store, q, entries.last, &r, err));
	BF_TRY(bf_rocket_n_offsets(&r.message, &n, err));
	out->offsets.last = r.message.queue_offset + n - 1;
	out->span.last = r.span.last;
	BF_DATA(err, out->span.first <= out->span.last && out->offsets.first <= out->offsets.last, -1,
			"entries are not in order");
	return BF_OK;
}

/* *found: the entry's message is there, and *out is the run of it alone. */
static BfStatus
read_neighbour(Choice *c, const BfiRocketQueue *q, int64_t i, Run *out, bool *found, BfError *err)
{
	BfStatus status = read_run(c, q, (BfRange){i, i}, out, err);

	*found = status == BF_OK;
	return bfi_rocket_do_without(status, err);
}

/* The span has none of the queue's entries. */
static BfStatus
add_none(Choice *c, const BfiRocketQueue *q, int64_t behind, BfError *err)
{
	const BfRangeSet *wanted = &c->wants->offsets;
	int64_t first = wanted->ranges[0].first;
	Run r;
	bool found;

	BF_TRY(read_neighbour(c, q, behind - 1, &r, &found, err));
	if (found && r.span.first < c->span.first && r.offsets.last >= first)
		first = r.offsets.last + 1;
	if (first > wanted->ranges[wanted->n - 1].last)
		return BF_OK;
	BF_TRY(read_neighbour(c, q, behind, &r, &found, err));
	if (found && r.span.first > c->span.last && r.offsets.first <= first)
		return BF_OK;
	return bfi_rocket_gather(c->spans, c->span, err);
}

/* What is wanted before and behind the run, unless the next message there is outside of the span.
 */
static BfStatus
add_margins(Choice *c, const Run *all, BfError *err)
{
	const BfRangeSet *wanted = &c->wants->offsets;
	Run r;
	bool found;

	if (wanted->ranges[0].first < all->offsets.first)
	{
		BF_TRY(read_neighbour(c, all->queue, all->entries.first - 1, &r, &found, err));
		if (!found || r.span.first >= c->span.first || r.offsets.last + 1 != all->offsets.first)
			BF_TRY(bfi_rocket_gather(c->spans, (BfRange){c->span.first, all->span.first - 1}, err));
	}
	if (wanted->ranges[wanted->n - 1].last > all->offsets.last)
	{
		BF_TRY(read_neighbour(c, all->queue, all->entries.last + 1, &r, &found, err));
		if (!found || r.span.first <= c->span.last || r.offsets.first != all->offsets.last + 1)
			BF_TRY(bfi_rocket_gather(c->spans, (BfRange){all->span.last + 1, c->span.last}, err));
	}
	return BF_OK;
}

/* The run of these offsets, as far as `all` has them. */
static BfStatus
add_run(Choice *c, const Run *all, BfRange offsets, BfError *err)
{
	BfRange entries;
	Run run;

	offsets.first = offsets.first > all->offsets.first ? offsets.first : all->offsets.first;
	offsets.last = offsets.last < all->offsets.last ? offsets.last : all->offsets.last;
	if (offsets.first > offsets.last)
		return BF_OK;
	BF_TRY(bfi_rocket_queue_seek(c->store, all->queue, BFI_ROCKET_BY_OFFSET, offsets.first + 1,
								 &entries.first, err));
	BF_TRY(bfi_rocket_queue_seek(c->store, all->queue, BFI_ROCKET_BY_OFFSET, offsets.last + 1,
								 &entries.last, err));
	BF_TRY(read_run(c, all->queue, (BfRange){entries.first - 1, entries.last - 1}, &run, err));
	BF_DATA(err, run.offsets.first <= offsets.first && run.offsets.last >= offsets.last, -1,
			"entries are not in order");
	return bf_buffer_append(c->runs, &run, sizeof run, err);
}

static BfStatus
add_queue(Choice *c, const BfiRocketQueue *q, BfError *err)
{
	int64_t first, end;
	Run all;

	BF_TRY(bfi_rocket_queue_seek(c->store, q, BFI_ROCKET_BY_RECORD, c->span.first, &first, err));
	BF_TRY(bfi_rocket_queue_seek(c->store, q, BFI_ROCKET_BY_RECORD, c->span.last + 1, &end, err));
	if (first == end)
		return add_none(c, q, end, err);
	BF_TRY(read_run(c, q, (BfRange){first, end - 1}, &all, err));
	BF_TRY(add_margins(c, &all, err));
	for (int32_t i = 0; i < c->wants->offsets.n; i++)
		BF_TRY(add_run(c, &all, c->wants->offsets.ranges[i], err));
	return BF_OK;
}

/* ---- picks ---- */

static bool
tag_code(BfView tags, int64_t *out)
{
	uint32_t hash = 0;
	bool valid = bf_rocket_hash(&hash, tags);

	*out = (int32_t) hash;
	return valid;
}

/* Nothing checks a code but its message. So one is not believed that has a bit more or less than a
 * wanted one, */
static BfStatus
want_codes(Choice *c, BfError *err)
{
	const BfRocketTexts *tags = &c->wants->tags;

	for (int32_t i = 0; tags->list != NULL && i < tags->n && tags->n <= TAG_CODES_MAX; i++)
	{
		int64_t code;
		int64_t *unused;

		BF_DATA(err, tag_code(tags->list[i], &code), -1, "a tag is no UTF-8");
		BF_TRY(bf_map_put_number(&c->wanted_codes, code, 0, &unused, err));
		for (int bit = 0; bit < 32; bit++)
			BF_TRY(bf_map_put_number(&c->wanted_codes, code ^ INT64_C(1) << bit, 0, &unused, err));
	}
	return BF_OK;
}

/* nor zeroes, nor any other until a message was seen to have it. */
static BfStatus
has_other_tag(Choice *c, const BfiRocketQueue *q, int64_t i, int64_t code, bool *out, BfError *err)
{
	BfiRocketRecord r;
	int64_t true_code;
	int64_t *unused;

	*out = c->wanted_codes.n > 0 && code != 0 && bf_map_find_number(&c->wanted_codes, code) == NULL;
	if (!*out || bf_map_find_number(&c->other_codes, code) != NULL)
		return BF_OK;
	BF_TRY(bfi_rocket_queue_message(c->store, q, i, &r, err));
	(void) tag_code(bf_rocket_property(r.message.properties, "TAGS"), &true_code);
	BF_DATA(err, code == true_code && c->other_codes.n < TAG_CODES_MAX, -1,
			"entry %lld has not the code of its tags", (long long) i);
	return bf_map_put_number(&c->other_codes, code, 0, &unused, err);
}

/* Fails as soon as picking costs more than to read `bytes`. */
static BfStatus
add_picks(Choice *c, const Run *run, int64_t bytes, BfError *err)
{
	BF_DATA(err, !run->queue->of_batches, -1, "batches are not picked");
	for (int64_t i = run->entries.first; i <= run->entries.last; i++)
	{
		Pick pick = {run->queue, i};
		BfiRocketEntry e;
		bool other;

		BF_TRY(bfi_rocket_queue_entry(c->store, run->queue, i, &e, err));
		BF_TRY(has_other_tag(c, run->queue, i, e.tag_code, &other, err));
		if (other)
			continue;
		c->picks_bytes += PICK_BYTES + (int64_t) e.size;
		BF_DATA(err, c->picks_bytes < bytes, -1, "too many messages are wanted");
		BF_TRY(bf_buffer_append(c->picks, &pick, sizeof pick, err));
	}
	return BF_OK;
}

/* Adds the wanted messages of the runs, if that is better than the runs. */
static BfStatus
pick(Choice *c, int64_t runs_bytes, BfError *err)
{
	const Run *runs = (const void *) c->runs->data;
	const Pick *picks;
	int64_t n = 0;

	BF_TRY(want_codes(c, err));
	for (size_t i = 0; i < c->runs->len / sizeof *runs && c->wanted_codes.n == 0; i++)
	{
		n += runs[i].entries.last - runs[i].entries.first + 1;
		BF_DATA(err, n <= BFI_ROCKET_PICKS_MAX && n * PICK_BYTES < runs_bytes, -1,
				"too many messages are wanted");
	}
	for (size_t i = 0; i < c->runs->len / sizeof *runs; i++)
		BF_TRY(add_picks(c, &runs[i], runs_bytes, err));
	picks = (const void *) c->picks->data;
	for (size_t i = 0; i < c->picks->len / sizeof *picks; i++)
	{
		BfiRocketRecord r;

		BF_TRY(bfi_rocket_queue_message(c->store, picks[i].queue, picks[i].entry, &r, err));
		BF_TRY(bfi_rocket_gather(c->spans, r.span, err));
	}
	return BF_OK;
}

BfStatus
bfi_rocket_by_queue(BfArena *a, BfRocketStore *s, const BfRocketWants *wants, BfRange span,
					BfRangeSet *out, BfError *err)
{
	const BfHost *h = bf_arena_host(a);
	Choice c = {.store = s, .wants = wants, .span = span};
	BfRangeSet margins;
	size_t margins_len;
	uint64_t seed;
	BfStatus status;

	BF_ASSERT(wants->queues.n > 0 && wants->offsets.n > 0 && s->n_queues > 0);
	BF_TRY(check_queues(a, s, &wants->queues, err));
	BF_TRY(h->random(h, &seed, sizeof seed, err));
	bf_map_init(&c.wanted_codes, a, seed);
	bf_map_init(&c.other_codes, a, seed);
	BF_TRY(bf_buffer_new(a, BFI_ROCKET_SPANS_BYTES_MAX, &c.spans, err));
	BF_TRY(bf_buffer_new(a, BFI_ROCKET_PICKS_MAX * sizeof(Run), &c.runs, err));
	BF_TRY(bf_buffer_new(a, BFI_ROCKET_PICKS_MAX * sizeof(Pick), &c.picks, err));
	for (int32_t i = 0; i < s->n_queues; i++)
		if (bf_rangeset_contains(&wants->queues, s->queues[i].id))
			BF_TRY(add_queue(&c, &s->queues[i], err));
	BF_TRY(bfi_rocket_gathered(a, c.spans, &margins, err));
	margins_len = c.spans->len;
	for (size_t i = 0; i < c.runs->len / sizeof(Run); i++)
		BF_TRY(
			bfi_rocket_gather(c.spans, ((const Run *) (const void *) c.runs->data)[i].span, err));
	BF_TRY(bfi_rocket_gathered(a, c.spans, out, err));
	c.spans->len = margins_len;
	status = pick(&c, bf_rangeset_count(out) - bf_rangeset_count(&margins), err);
	return status == BF_OK ? bfi_rocket_gathered(a, c.spans, out, err)
						   : bfi_rocket_do_without(status, err);
}
