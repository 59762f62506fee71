/*
 * read/value/event_pass.c: see event_pass.h.
 */
#include "read/value/event_pass.h"

bool
bf_event_has_key(BfEventKind kind)
{
	return kind == BF_EVENT_ROW || kind == BF_EVENT_DELETE || kind == BF_EVENT_OLD_KEY;
}

static BfEventLast
last_after(BfEnvelope envelope, const BfEvent *change)
{
	if (change->kind == BF_EVENT_DELETE && change->key_bytes == 0)
		return BF_LAST_DELETE;
	if (envelope == BF_ENVELOPE_NONE)
		return BF_LAST_UNKNOWN;
	return change->snapshot == BF_SNAPSHOT_FIRST || change->snapshot == BF_SNAPSHOT_MIDDLE
			   ? BF_LAST_SNAPSHOT
			   : BF_LAST_CHANGE;
}

BfEventVerdict
bf_event_judge(BfEventTrust *trust, BfEnvelope envelope, const BfEvent *change)
{
	const BfEventLast last = trust->last;
	const bool is_doubted =
		change->kind == BF_EVENT_UNREAD_TOMBSTONE || !bf_event_is_trusted(trust, change);

	if (change->kind == BF_EVENT_NONE)
		return BF_VERDICT_SKIP;
	bf_event_trust_note(trust, change);
	trust->last = last_after(envelope, change);
	if (is_doubted)
		return last == BF_LAST_DELETE ? BF_VERDICT_SKIP : BF_VERDICT_BAD_TOMBSTONE;
	if (change->snapshot == BF_SNAPSHOT_NONE)
		return BF_VERDICT_APPLY;
	/* After a seek, only the offset tells of earlier records. */
	if (last == BF_LAST_UNKNOWN)
		return change->snapshot == BF_SNAPSHOT_FIRST && change->entry > 0 ? BF_VERDICT_NEW_SNAPSHOT
																		  : BF_VERDICT_APPLY;
	return last != BF_LAST_SNAPSHOT || change->snapshot == BF_SNAPSHOT_FIRST
			   ? BF_VERDICT_NEW_SNAPSHOT
			   : BF_VERDICT_APPLY;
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
