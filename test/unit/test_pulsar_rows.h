/*
 * The messages of a store as text, a line each; for the unit tests and the fuzz target.
 */
#ifndef TEST_UNIT_TEST_PULSAR_ROWS_H
#define TEST_UNIT_TEST_PULSAR_ROWS_H

#include "base/text.h"
#include "log/pulsar/messages.h"

typedef enum RowsDetail
{
	ROWS_BRIEF,		  /* as test/data/pulsar/made/rows.txt */
	ROWS_CHECKSUMMED, /* all but what the broker adds */
	ROWS_ALL
} RowsDetail;

static inline BfStatus
rows_put_view(BfBuffer *out, BfView v, BfError *err)
{
	BF_TRY(v.ptr == NULL ? bf_text_put(out, "NULL", err)
						 : bf_buffer_append(out, v.ptr, v.len, err));
	return bf_text_put(out, " ", err);
}

static inline BfStatus
rows_put(BfBuffer *out, const BfPulsarMessage *m, RowsDetail detail, BfError *err)
{
	const int64_t numbers[] = {m->first_chunk.ledger,
							   m->first_chunk.entry,
							   m->batch_size,
							   (int64_t) m->publish_ms,
							   (int64_t) m->event_ms,
							   (int64_t) m->deliver_ms,
							   m->sequence_id,
							   m->key_base64,
							   detail == ROWS_ALL ? (int64_t) m->broker_ms : 0};
	const BfView views[] = {m->producer, m->replicated_from, m->schema_version, m->ordering_key};

	BF_TRY(bf_buffer_printf(out, err, "%lld:%lld:%d ", (long long) m->id.ledger,
							(long long) m->id.entry, m->batch_index));
	BF_TRY(rows_put_view(out, m->key, err));
	BF_TRY(rows_put_view(out, m->value, err));
	BF_TRY(bf_pulsar_properties_json(m, out, err));
	if (detail != ROWS_BRIEF)
		BF_TRY(bf_buffer_append(out, numbers, sizeof numbers, err));
	for (size_t i = 0; detail != ROWS_BRIEF && i < sizeof views / sizeof *views; i++)
		BF_TRY(rows_put_view(out, views[i], err));
	return bf_buffer_printf(out, err, " %lld\n",
							detail == ROWS_CHECKSUMMED ? 0 : (long long) m->broker_index);
}

/* Appends those of the part's entries that are in `only`; NULL = all. */
static inline BfStatus
rows_of_part(BfArena *a, const BfPulsarPart *part, const BfRangeSet *only, RowsDetail detail,
			 BfLogCounters *counters, BfBuffer *out, BfError *err)
{
	BfArenaMark mark = bf_arena_mark(a);
	const BfPulsarMessage *m = NULL;
	BfPulsarMessages *messages = NULL;
	BfLogCounters ignored = {0};
	BfStatus status =
		bf_pulsar_messages_new(a, part, counters != NULL ? counters : &ignored, &messages, err);

	while (status == BF_OK && (status = bf_pulsar_messages_next(messages, &m, err)) == BF_OK &&
		   m != NULL)
		if (only == NULL || bf_rangeset_contains(only, m->id.entry))
			status = rows_put(out, m, detail, err);
	bf_arena_rewind(a, mark);
	return status;
}

/* The committed ones of all ledgers, from that entry on. */
static inline BfStatus
rows_of_store(BfArena *a, const BfPulsarWanted *w, int64_t first, RowsDetail detail, BfBuffer *out,
			  BfError *err)
{
	BfRange range = {first, BF_ENTRY_MAX};
	BfPulsarPart part = {.entries = {1, &range}, .read_committed = true};

	BF_TRY(bf_pulsar_store_open(a, w, &part.store, err));
	for (int32_t i = 0; i < part.store->n_ledgers; i++)
	{
		part.ledger = &part.store->ledgers[i];
		BF_TRY(rows_of_part(a, &part, NULL, detail, NULL, out, err));
	}
	return BF_OK;
}

static inline bool
rows_equal(const BfBuffer *x, const BfBuffer *y)
{
	return x->len == y->len && (x->len == 0 || memcmp(x->data, y->data, x->len) == 0);
}

#endif
