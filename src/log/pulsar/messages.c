/*
 * log/pulsar/messages.c: see messages.h.
 *
 * Three walkers go over the topic: one over the entries that are asked for, one ahead of it to the
 * markers of transactions, one behind it over chunks. The last two open nothing until they are
 * needed.
 *
 * A consumer joins chunks as they come: chunk 0 begins a message anew, the next one is added, one
 * that it has already is dropped, any other spoils the message. So all that decides about a last
 * chunk lies between it and the nearest chunk 0 before it. That is looked for just as far back as
 * the message has chunks, and twice as far each time that it is not found.
 */
#include "log/pulsar/messages.h"

#include "base/map.h"
#include "log/pulsar/internal.h"

#define LEDGER_BYTES_MAX ((size_t) 256 << 20)

static BfiPulsarOpen *const openers[BF_PULSAR_FORMS] = {
	[BF_PULSAR_OBJECTS] = bfi_pulsar_objects_open,
	[BF_PULSAR_MAP_FILE] = bfi_pulsar_map_file_open,
	[BF_PULSAR_ENTRY_LOGS] = bfi_pulsar_entry_logs_open};

typedef struct Place
{
	const BfPulsarLedger *ledger; /* NULL = behind the last one */
	int64_t entry;
} Place;

typedef struct Walker
{
	BfArena *arena;		 /* of the open ledger; NULL: there never was one */
	BfiPulsarFile *file; /* NULL = none */
	BfPulsarEntry entry; /* that was read last */
} Walker;

typedef struct Marker
{
	Place place;
	bool commit;
} Marker;

struct BfPulsarMessages
{
	BfArena *arena;
	BfPulsarPart part;
	BfLogCounters *counters;
	BfPulsarUnpacker *unpacker;
	int32_t at_range;
	int64_t next; /* entries before it are done */
	Walker main;
	Walker ahead;
	Place ahead_at; /* markers from the entry at hand up to here are known */
	BfMap markers;	/* by transaction: the last Marker that was seen */
	Walker behind;
	BfBuffer *joined;
};

/* ---- walking ---- */

static bool
is_before(Place x, Place y)
{
	if (x.ledger == NULL || y.ledger == NULL)
		return x.ledger != NULL;
	return x.ledger != y.ledger ? x.ledger < y.ledger : x.entry < y.entry;
}

static bool
knows_topic(const BfPulsarLedger *l)
{
	return l->topic != 0 && l->partition != BF_PULSAR_PARTITION_UNKNOWN;
}

static bool
may_be_same_topic(const BfPulsarStore *s, const BfPulsarLedger *x, const BfPulsarLedger *y)
{
	return !knows_topic(x) || !knows_topic(y) ||
		   (x->partition == y->partition &&
			strcmp(bf_pulsar_text(s, x->topic), bf_pulsar_text(s, y->topic)) == 0);
}

/* The topic's ledger before (-1) or behind (1) this one; NULL = none. */
static const BfPulsarLedger *
neighbour(const BfPulsarMessages *m, const BfPulsarLedger *l, int direction)
{
	const BfPulsarStore *s = m->part.store;

	for (ptrdiff_t i = l - s->ledgers + direction; i >= 0 && i < s->n_ledgers; i += direction)
		if (may_be_same_topic(s, m->part.ledger, &s->ledgers[i]))
			return &s->ledgers[i];
	return NULL;
}

static BfStatus
open_ledger(BfPulsarMessages *m, Walker *w, const BfPulsarLedger *l, BfError *err)
{
	if (w->file != NULL && w->file->ledger == l)
		return BF_OK;
	if (w->arena == NULL)
		BF_TRY(bf_arena_child(m->arena, "ledger", LEDGER_BYTES_MAX, &w->arena, err));
	bf_arena_reset(w->arena);
	w->file = NULL;
	return openers[l->form](w->arena, m->part.files, m->part.store, l, m->counters, &w->file, err);
}

static BfStatus
blame(const Walker *w, BfError *err)
{
	const BfPulsarId *id = &w->entry.common.id;
	char text[sizeof err->text];

	BF_ASSERT(w->file != NULL && err->code != BF_OK);
	memcpy(text, err->text, sizeof text);
	bf_error_at(err, err->code, w->file->position, "entry %lld:%lld: %s", (long long) id->ledger,
				(long long) id->entry, text);
	return bf_error_object(err, w->file->path);
}

static BfStatus
read_entry(BfPulsarMessages *m, Walker *w, Place at, BfError *err)
{
	BfView bytes;

	BF_ASSERT(at.entry >= at.ledger->first && at.entry < at.ledger->end);
	BF_TRY(bf_check_cancel(bf_arena_host(m->arena), err));
	BF_TRY(open_ledger(m, w, at.ledger, err));
	if (w->file->entry(w->file, at.entry, &bytes, err) != BF_OK)
		return bf_error_object(err, w->file->path);
	m->counters->batches_read++;
	if (bf_pulsar_entry_parse(bytes, (BfPulsarId){at.ledger->id, at.entry}, &w->entry, err) !=
		BF_OK)
		return blame(w, err);
	return BF_OK;
}

static BfStatus
check_end(BfPulsarMessages *m, Walker *w, const BfPulsarLedger *l, BfError *err)
{
	BF_TRY(open_ledger(m, w, l, err));
	if (w->file->check_end != NULL && w->file->check_end(w->file, err) != BF_OK)
		return bf_error_object(err, w->file->path);
	return BF_OK;
}

/* The walker's entry is gone then. */
static BfStatus
advance(BfPulsarMessages *m, Walker *w, Place *at, BfError *err)
{
	BF_ASSERT(at->ledger != NULL && at->entry < at->ledger->end);
	if (++at->entry < at->ledger->end)
		return BF_OK;
	BF_TRY(check_end(m, w, at->ledger, err));
	at->ledger = neighbour(m, at->ledger, 1);
	at->entry = at->ledger != NULL ? at->ledger->first : 0;
	return BF_OK;
}

/* False: the topic begins less than n entries before, and that is where it has gone. */
static bool
go_back(const BfPulsarMessages *m, Place *at, int64_t n)
{
	while (at->entry - at->ledger->first < n)
	{
		const BfPulsarLedger *before = neighbour(m, at->ledger, -1);

		n -= at->entry - at->ledger->first;
		at->entry = at->ledger->first;
		if (before == NULL)
			return false;
		*at = (Place){before, before->end};
	}
	BF_ASSERT(n > 0);
	at->entry -= n;
	return true;
}

/* ---- transactions ---- */

static const Marker *
marker_of(const BfPulsarMessages *m, const BfPulsarEntry *e)
{
	const int64_t *value =
		bf_map_find(&m->markers, e->transaction, sizeof e->transaction,
					bf_map_hash(&m->markers, e->transaction, sizeof e->transaction));

	return value != NULL ? (const Marker *) (intptr_t) *value : NULL;
}

static BfStatus
note_marker(BfPulsarMessages *m, BfError *err)
{
	const BfPulsarEntry *e = &m->ahead.entry;
	const Marker *before = marker_of(m, e);
	int64_t *value;
	Marker *marker;

	BF_ASSERT(before == NULL || is_before(before->place, m->ahead_at));
	BF_NEW(m->arena, marker, 1, err);
	*marker = (Marker){m->ahead_at, e->role == BF_PULSAR_COMMIT};
	if (before != NULL && before->commit != marker->commit)
	{
		bf_error(err, BF_ERR_CORRUPT, "its transaction is both committed and aborted");
		return blame(&m->ahead, err);
	}
	BF_TRY(bf_map_put(&m->markers, e->transaction, sizeof e->transaction,
					  bf_map_hash(&m->markers, e->transaction, sizeof e->transaction), 0, &value,
					  err));
	*value = (intptr_t) marker;
	return BF_OK;
}

static BfStatus
is_committed(BfPulsarMessages *m, Place at, bool *committed, BfError *err)
{
	const Marker *marker = marker_of(m, &m->main.entry);

	BF_ASSERT(m->main.entry.in_transaction && at.ledger == m->part.ledger);
	if (is_before(m->ahead_at, at))
		m->ahead_at = at;
	while ((marker == NULL || is_before(marker->place, at)) && m->ahead_at.ledger != NULL)
	{
		const BfPulsarEntry *e = &m->ahead.entry;

		BF_TRY(read_entry(m, &m->ahead, m->ahead_at, err));
		if (e->in_transaction && (e->role == BF_PULSAR_COMMIT || e->role == BF_PULSAR_ABORT))
		{
			BF_TRY(note_marker(m, err));
			marker = marker_of(m, &m->main.entry);
		}
		BF_TRY(advance(m, &m->ahead, &m->ahead_at, err));
	}
	*committed = marker != NULL && is_before(at, marker->place) && marker->commit;
	return BF_OK;
}

/* ---- chunks ---- */

/* The uuid is the producer's name and a number, and another topic may have the same. */
static bool
is_chunk_of(const BfPulsarMessages *m, Place at, const BfPulsarEntry *e, const BfPulsarEntry *last)
{
	bool same_topic =
		at.ledger == m->part.ledger || (knows_topic(at.ledger) && knows_topic(m->part.ledger));

	return e->role == BF_PULSAR_DATA && e->chunk.of == last->chunk.of &&
		   bf_view_equal(e->chunk.uuid, last->chunk.uuid) &&
		   (same_topic || e->common.publish_ms == last->common.publish_ms);
}

/* *n: chunks that a consumer has after these entries; 0 = it has spoiled them, -1 = none began. */
static BfStatus
gather_chunks(BfPulsarMessages *m, Place at, Place end, int64_t *n, BfError *err)
{
	BfPulsarEntry *last = &m->main.entry;
	const BfPulsarEntry *e = &m->behind.entry;

	for (*n = -1; is_before(at, end);)
	{
		BF_TRY(read_entry(m, &m->behind, at, err));
		if (is_chunk_of(m, at, e, last))
		{
			if (e->chunk.number == 0)
			{
				m->joined->len = 0;
				last->common.first_chunk = e->common.id;
			}
			if (e->chunk.number == 0 || (*n > 0 && (int64_t) e->chunk.number == *n))
			{
				BF_TRY(bf_buffer_append(m->joined, e->payload.ptr, e->payload.len, err));
				*n = (int64_t) e->chunk.number + 1;
			}
			else if (*n > 0 && (int64_t) e->chunk.number > *n)
				*n = 0;
		}
		BF_TRY(advance(m, &m->behind, &at, err));
	}
	return BF_OK;
}

/* Gives the entry at hand the payload of all its chunks, if it completes a message. */
static BfStatus
join_chunks(BfPulsarMessages *m, Place at, bool *whole, BfError *err)
{
	BfPulsarEntry *last = &m->main.entry;
	int64_t before = (int64_t) last->chunk.of - 1;
	int64_t n = -1;
	bool more = true;

	BF_ASSERT(before > 0);
	*whole = false;
	if ((int64_t) last->chunk.number != before)
		return BF_OK;
	for (int64_t distance = before; n < 0 && more; distance *= 2)
	{
		Place from = at;

		more = go_back(m, &from, distance);
		BF_TRY(gather_chunks(m, from, at, &n, err));
	}
	if (n != before)
		return BF_OK;
	BF_ASSERT(last->common.first_chunk.ledger >= 0);
	BF_TRY(bf_buffer_append(m->joined, last->payload.ptr, last->payload.len, err));
	if (m->joined->len > 0)
		last->payload = (BfView){m->joined->data, (uint32_t) m->joined->len};
	if (last->chunk.bytes != 0 && last->chunk.bytes != m->joined->len && !last->encrypted)
	{
		bf_error(err, BF_ERR_CORRUPT, "its chunks have %zu bytes instead of %lld", m->joined->len,
				 (long long) last->chunk.bytes);
		return blame(&m->main, err);
	}
	*whole = true;
	return BF_OK;
}

/* ---- messages ---- */

static BfStatus
take_entry(BfPulsarMessages *m, Place at, BfError *err)
{
	const BfPulsarEntry *e = &m->main.entry;
	bool counts;

	BF_TRY(read_entry(m, &m->main, at, err));
	counts = e->role == BF_PULSAR_DATA;
	if (counts && e->in_transaction && m->part.read_committed)
		BF_TRY(is_committed(m, at, &counts, err));
	if (counts && e->chunk.of > 1)
		BF_TRY(join_chunks(m, at, &counts, err));
	if (counts && bf_pulsar_unpack(m->unpacker, e, err) != BF_OK)
		return blame(&m->main, err);
	return BF_OK;
}

BfStatus
bf_pulsar_messages_next(BfPulsarMessages *m, const BfPulsarMessage **out, BfError *err)
{
	const BfRangeSet *wanted = &m->part.entries;

	while (true)
	{
		if (bf_pulsar_unpack_next(m->unpacker, out, err) != BF_OK)
			return blame(&m->main, err);
		m->counters->entries_decoded += *out != NULL;
		while (m->at_range < wanted->n && wanted->ranges[m->at_range].last < m->next)
			m->at_range++;
		if (*out != NULL || m->at_range == wanted->n)
			return BF_OK;
		if (m->next < wanted->ranges[m->at_range].first)
			m->next = wanted->ranges[m->at_range].first;
		if (m->next >= m->part.ledger->end)
		{
			m->at_range = wanted->n;
			return check_end(m, &m->main, m->part.ledger, err);
		}
		BF_TRY(take_entry(m, (Place){m->part.ledger, m->next++}, err));
	}
}

BfStatus
bf_pulsar_messages_blame(const BfPulsarMessages *m, BfError *err)
{
	return blame(&m->main, err);
}

BfStatus
bf_pulsar_messages_new(BfArena *a, const BfPulsarPart *part, BfLogCounters *counters,
					   BfPulsarMessages **out, BfError *err)
{
	const BfHost *host = bf_arena_host(a);
	BfPulsarMessages *m;
	uint64_t seed;

	BF_ASSERT(part->ledger >= part->store->ledgers &&
			  part->ledger < part->store->ledgers + part->store->n_ledgers);
	BF_NEW(a, m, 1, err);
	m->arena = a;
	m->part = *part;
	m->counters = counters;
	m->next = part->ledger->first;
	m->ahead_at = (Place){part->ledger, m->next};
	BF_TRY(host->random(host, &seed, sizeof seed, err));
	bf_map_init(&m->markers, a, seed);
	BF_TRY(bf_pulsar_unpacker_new(a, &m->unpacker, err));
	BF_TRY(bf_buffer_new(a, BF_PULSAR_BYTES_MAX, &m->joined, err));
	*out = m;
	return BF_OK;
}
