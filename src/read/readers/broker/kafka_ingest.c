/*
 * read/readers/broker/kafka_ingest.c: see kafka_ingest.h.
 */
#include "read/readers/broker/kafka_ingest.h"

#include <math.h>
#include <string.h>

#include "base/ascii.h"
#include "base/minmax.h"
#include "base/text.h"

#define OFFSET_CHARACTERS_MAX 18
#define HASH_DIGITS_MAX 16

/* What a mark knows a partition by. */
typedef struct Known
{
	BfKafkaWitness last; /* of what was ingested */
	uint64_t origin;
} Known;

static const BfKafkaWitness no_witness = {.partition = -1, .offset = -1};

static int64_t
marked_offset(const BfIngestOffsets *mark, int32_t partition)
{
	return partition < mark->n ? mark->offsets[partition] : 0;
}

/* Reads a colon and a hexadecimal number. */
static bool
read_hash(const char **text, uint64_t *out)
{
	int n = 0;

	if (*(*text)++ != ':')
		return false;
	for (*out = 0; n < HASH_DIGITS_MAX && bf_ascii_hex(**text) >= 0; n++)
		*out = *out << 4 | (uint64_t) bf_ascii_hex(*(*text)++);
	return n > 0;
}

static Known
known_of(const BfIngestOffsets *mark, int32_t partition)
{
	Known k = {.last = {.partition = partition, .end = marked_offset(mark, partition)}};
	const char *text = partition < mark->n ? mark->witnesses[partition] : "";
	const size_t n = bf_ascii_integer(text, strnlen(text, OFFSET_CHARACTERS_MAX), &k.last.offset);

	text += n;
	if (n == 0 || !read_hash(&text, &k.last.hash) || !read_hash(&text, &k.origin) ||
		k.last.offset < 0 || k.last.offset >= k.last.end)
		k.last = no_witness;
	return k;
}

BfKafkaWitness
bf_ingest_probe_record(const BfIngestOffsets *mark, int32_t partition)
{
	return known_of(mark, partition).last;
}

static BfStatus
is_gone(BfIngestTopic *t, const BfKafkaWitness *w, bool *out, BfError *err)
{
	const BfStatus status = bf_kafka_check_witness(t->client, t->name, w, err);

	*out = status != BF_OK;
	if (status != BF_ERR_CONFLICT)
		return status;
	bf_error_clear(err);
	BF_TRY(t->reconnect(t, err));
	bf_kafka_use_window(t->client, t->window);
	return BF_OK;
}

static BfStatus
origin_of(BfIngestTopic *t, int32_t partition, uint64_t *hash, BfError *err)
{
	*hash = 0;
	if (t->m.starts[partition] != 0 || t->m.ends[partition] <= 0)
		return BF_OK;
	return bf_kafka_origin(t->client, t->name, partition, hash, err);
}

/* Did the partition have offsets before the mark, but no record? */
static bool
was_emptied(const BfIngestOffsets *mark, int32_t p)
{
	return marked_offset(mark, p) > 0 && mark->witnesses[p][0] == '-';
}

/* Moves a partition's start to where ingesting goes on, and appends what is lost, in words. Where a
 * log was truncated nobody knows from which offset on, so nothing is read again. */
static BfStatus
start_at_mark(BfIngestTopic *t, const BfIngestOffsets *mark, int32_t p, bool ask, BfBuffer *lost,
			  BfError *err)
{
	const char *comma = lost->len > 0 ? ", " : "";
	const int64_t first = marked_offset(mark, p);
	const Known k = known_of(mark, p);
	uint64_t origin = k.origin;
	BfKafkaWitness early = no_witness;
	int64_t start;
	bool changed;

	if (p >= t->m.n_partitions)
		return bf_buffer_printf(lost, err, "%spartition %d is gone", comma, p);
	start = t->m.starts[p];
	changed = t->m.ends[p] < first;
	if (!changed && ask && start <= k.last.offset)
		BF_TRY(is_gone(t, &k.last, &changed, err));
	if (!changed && ask && start < first && was_emptied(mark, p))
		BF_TRY(bf_kafka_witness(t->client, t->name, p, (BfRange){start, first - 1}, &early, err));
	if (changed && start == 0)
		BF_TRY(origin_of(t, p, &origin, err));
	if (origin != k.origin || early.partition >= 0)
		return bf_buffer_printf(lost, err, "%spartition %d was made again", comma, p);
	t->m.starts[p] = BF_MAX(start, BF_MIN(first, t->m.ends[p]));
	if (changed)
		return bf_buffer_printf(lost, err, "%spartition %d was truncated before offset %lld", comma,
								p, (long long) first);
	if (start > first)
		return bf_buffer_printf(lost, err, "%soffsets %lld to %lld of partition %d are gone", comma,
								(long long) first, (long long) start - 1, p);
	return BF_OK;
}

/* The first offset that shows whether a partition continues, and the last that is needed of it. */
static BfRange
needed_of(const BfIngestTopic *t, const BfIngestOffsets *mark, int32_t p, BfIngestAsk ask)
{
	const int64_t first = mark->n > 0 ? marked_offset(mark, p) : t->m.starts[p];
	const BfKafkaWitness probe = known_of(mark, p).last;
	const bool waits = t->m.ends[p] > first;

	if (waits && ask.reads)
		return (BfRange){probe.partition >= 0 ? probe.offset : first, t->m.ends[p] - 1};
	if (probe.partition >= 0 && (waits || (ask.thorough && t->m.ends[p] == first)))
		return (BfRange){probe.offset, probe.offset};
	return (BfRange){0, -1};
}

static BfStatus
fill_window(BfIngestTopic *t, const BfIngestOffsets *mark, BfIngestAsk ask, BfError *err)
{
	int64_t offsets = 0;
	BfRange *wanted;

	BF_NEW(t->arena, wanted, t->m.n_partitions, err);
	for (int32_t p = 0; p < t->m.n_partitions; p++)
	{
		wanted[p] = needed_of(t, mark, p, ask);
		offsets += BF_MIN(wanted[p].last + 1 - wanted[p].first, INT32_MAX);
	}
	if (ask.reads && offsets > BF_KAFKA_WINDOW_OFFSETS)
		return fill_window(t, mark, (BfIngestAsk){.thorough = ask.thorough}, err);
	if (offsets > 0)
		BF_TRY(bf_kafka_window_fill(t->client, t->arena, t->name, wanted, t->m.n_partitions,
									&t->window, err));
	bf_kafka_use_window(t->client, t->window);
	return BF_OK;
}

/* Does the window alone show that all partitions continue from the mark? */
static BfStatus
plainly_continues(BfIngestTopic *t, const BfIngestOffsets *mark, bool thorough, bool *out,
				  BfError *err)
{
	*out = t->m.n_partitions >= mark->n;
	for (int32_t p = 0; p < t->m.n_partitions && *out; p++)
	{
		const int64_t first = marked_offset(mark, p);
		const BfKafkaWitness probe = known_of(mark, p).last;

		if (t->m.ends[p] == first && (!thorough || (probe.partition < 0 && !was_emptied(mark, p))))
			continue;
		if (was_emptied(mark, p))
			*out = false;
		else if (t->m.ends[p] >= first && probe.partition >= 0)
			BF_TRY(bf_kafka_window_shows(t->client, t->name, &probe, out, err));
		else
			*out = bf_kafka_window_has(t->window, p, first);
	}
	return BF_OK;
}

BfStatus
bf_ingest_find_loss(BfIngestTopic *t, const BfIngestOffsets *mark, bool thorough, const char **loss,
					BfError *err)
{
	BfBuffer *lost;

	*loss = NULL;
	BF_TRY(bf_buffer_new(t->arena, INT32_MAX, &lost, err));
	for (int32_t p = 0; p < BF_MAX(mark->n, t->m.n_partitions); p++)
	{
		const bool waits = p < t->m.n_partitions && t->m.ends[p] > marked_offset(mark, p);

		BF_TRY(start_at_mark(t, mark, p, thorough || waits, lost, err));
	}
	return lost->len > 0 ? bf_text_end(lost, loss, err) : BF_OK;
}

BfStatus
bf_ingest_continue(BfIngestTopic *t, const BfIngestOffsets *mark, BfIngestAsk ask,
				   const char **loss, BfError *err)
{
	bool continues;

	*loss = NULL;
	if (mark->n == 0)
	{
		BF_TRY(bf_kafka_moment_starts(t->client, t->name, &t->m, err));
		return fill_window(t, mark, ask, err);
	}
	BF_TRY(fill_window(t, mark, ask, err));
	BF_TRY(plainly_continues(t, mark, ask.thorough, &continues, err));
	for (int32_t p = 0; p < t->m.n_partitions; p++)
		t->m.starts[p] = marked_offset(mark, p);
	if (continues)
		return BF_OK;
	BF_TRY(bf_kafka_moment_starts(t->client, t->name, &t->m, err));
	return bf_ingest_find_loss(t, mark, ask.thorough, loss, err);
}

/* A log that was truncated goes on behind records that were ingested. */
static BfStatus
find_earlier_record(BfIngestTopic *t, int32_t partition, BfKafkaWitness *out, BfError *err)
{
	BfKafkaMoment log = t->m;

	BF_NEW(t->arena, log.starts, log.n_partitions, err);
	BF_TRY(bf_kafka_moment_starts(t->client, t->name, &log, err));
	return bf_kafka_witness(t->client, t->name, partition,
							(BfRange){log.starts[partition], log.ends[partition] - 1}, out, err);
}

BfStatus
bf_ingest_next_probe_record(BfIngestTopic *t, const BfIngestOffsets *mark, int32_t partition,
							bool after_loss, const char **out, BfError *err)
{
	const BfRange offsets = {t->m.starts[partition], t->m.ends[partition] - 1};
	Known k = known_of(mark, partition);
	bool forgets = after_loss;

	if (after_loss && k.last.end == offsets.first)
		BF_TRY(is_gone(t, &k.last, &forgets, err));
	if (forgets)
		k.last = no_witness;
	if (offsets.first == 0)
		BF_TRY(origin_of(t, partition, &k.origin, err));
	BF_TRY(bf_kafka_witness(t->client, t->name, partition, offsets, &k.last, err));
	if (after_loss && k.last.partition < 0)
		BF_TRY(find_earlier_record(t, partition, &k.last, err));
	BF_TRY_PTR(t->arena, *out,
			   bf_arena_printf(t->arena, "%lld:%llx:%llx", (long long) k.last.offset,
							   (unsigned long long) k.last.hash, (unsigned long long) k.origin),
			   err);
	return BF_OK;
}

/* ---- moments ---- */

int64_t
bf_moment_offsets(const BfKafkaMoment *m)
{
	int64_t n = 0;

	for (int32_t i = 0; i < m->n_partitions; i++)
		n += BF_MIN(m->ends[i] - m->starts[i], INT64_MAX - n);
	return n;
}

void
bf_moment_limit(BfKafkaMoment *m, int64_t at_most)
{
	const int64_t all = bf_moment_offsets(m);

	for (int32_t p = 0; all > at_most && p < m->n_partitions; p++)
	{
		const double own = (double) (m->ends[p] - m->starts[p]);
		const double share = ceil(own / (double) all * (double) at_most);

		if (share < own)
			m->ends[p] = m->starts[p] + (int64_t) share;
	}
}

void
bf_moment_keep_within(BfKafkaMoment *m, const BfKafkaMoment *other)
{
	for (int32_t i = 0; i < m->n_partitions; i++)
	{
		m->ends[i] = BF_MIN(m->ends[i], i < other->n_partitions ? other->ends[i] : 0);
		m->starts[i] = BF_MIN(m->starts[i], m->ends[i]);
	}
}

/* A moment in one piece. */
typedef struct Packed
{
	BfKafkaWitness witness;
	int32_t n;
	int64_t offsets[]; /* starts, then ends */
} Packed;

size_t
bf_moment_bytes(const BfKafkaMoment *m)
{
	return offsetof(Packed, offsets) + 2 * (size_t) m->n_partitions * sizeof(int64_t);
}

void *
bf_moment_pack(const BfKafkaMoment *m, void *room)
{
	Packed *p = room;

	p->witness = m->witness;
	p->n = m->n_partitions;
	for (int32_t i = 0; i < p->n; i++)
	{
		p->offsets[i] = m->starts[i];
		p->offsets[p->n + i] = m->ends[i];
	}
	return room;
}

BfKafkaMoment
bf_moment_unpack(void *packed)
{
	Packed *p = packed;

	return (BfKafkaMoment){p->n, p->offsets, p->offsets + p->n, p->witness};
}
