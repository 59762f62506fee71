/*
 * read/value/event_pass.c: see event_pass.h.
 */
#include "read/value/event_pass.h"

bool
bf_event_has_key(BfEventKind kind)
{
	return kind == BF_EVENT_ROW || kind == BF_EVENT_DELETE || kind == BF_EVENT_OLD_KEY;
}

/* Nothing is lost with the tombstone that Debezium sends after a delete. */
bool
bf_event_ignores_tombstone(BfEventPass *p, BfEventTrust *trust, int32_t partition,
						   const BfEvent *change)
{
	bool ignores = change->kind == BF_EVENT_UNREAD_TOMBSTONE || !bf_event_is_trusted(trust, change);

	bf_event_trust_note(trust, change);
	p->n_ignored +=
		ignores && !(p->last_partition == partition && p->last.kind == BF_EVENT_DELETE &&
					 p->last.key != BF_EVENT_KEY_USED);
	return ignores;
}

bool
bf_event_is_truncated(const BfEventPass *p, const BfIngestTruncate *last, int32_t partition,
					  const BfEvent *change)
{
	if (!last->happened)
		return false;
	return partition == last->partition ? change->entry <= p->truncate_offset
										: bf_event_precedes(&change->order, &last->order);
}

bool
bf_event_follows_old_key(const BfEventPass *p, int32_t partition, const BfEvent *change)
{
	return p->last.kind == BF_EVENT_OLD_KEY && p->last_partition == partition &&
		   p->last.entry == change->entry;
}
