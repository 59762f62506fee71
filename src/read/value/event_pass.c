/*
 * read/value/event_pass.c: see event_pass.h.
 */
#include "read/value/event_pass.h"

#include "base/minmax.h"

#define NS_PER_MS 1000000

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

/* ---- snapshots ---- */

static int64_t
time_ns(const BfEventOrder *order)
{
	if (order->event_ns >= 0)
		return order->event_ns;
	return BF_MIN(BF_MAX(order->timestamp_ms, 0), INT64_MAX / NS_PER_MS) * NS_PER_MS;
}

bool
bf_snapshot_has_ended(const BfIngestSnapshot *s, const BfEvent *row)
{
	return (row->snapshot == BF_SNAPSHOT_MIDDLE || row->snapshot == BF_SNAPSHOT_LAST) &&
		   row->order.event_ns >= 0 && row->order.event_ns <= s->end_ns && s->row_ns <= s->end_ns;
}

/* Returns the time of the last row of a snapshot before the newest, as positions show it; or 0. */
static int64_t
restart_ns(const BfIngestSnapshot *s)
{
	return s->previous.row == BF_SNAPSHOT_MANY_ROWS ? s->previous.latest_ns : 0;
}

static bool
is_lone(const BfSnapshotRun *run, BfEventSnapshot mark)
{
	return run->row > 0 && run->row % 4 == mark;
}

/* Returns true if the row makes restart_ns() known. */
static bool
note_position(BfIngestSnapshot *s, const BfEvent *change, int64_t ns)
{
	const BfSnapshotRun own = {change->position, ns,
							   (int64_t) change->key_hash * 4 + change->snapshot};
	const int64_t known = restart_ns(s) > 0 ? s->previous.position : 0;
	BfSnapshotRun *run = own.position == s->newest.position ? &s->newest : &s->previous;

	if (run->position == own.position)
	{
		run->latest_ns = BF_MAX(run->latest_ns, ns);
		run->row = run->row == own.row ? own.row : BF_SNAPSHOT_MANY_ROWS;
	}
	else if (ns >= s->newest.latest_ns)
	{
		s->previous = s->newest;
		s->newest = own;
	}
	else if (ns > s->previous.latest_ns)
		s->previous = own;
	if (change->has_version && is_lone(&s->previous, BF_SNAPSHOT_FIRST) &&
		is_lone(&s->newest, BF_SNAPSHOT_LAST))
		s->previous.row = BF_SNAPSHOT_MANY_ROWS;
	return restart_ns(s) > 0 && s->previous.position != known;
}

/* A tombstone has no time of the connector's, and only repeats a delete. */
bool
bf_snapshot_note(BfSnapshotPass *p, int32_t partition, bool are_in_order, const BfEvent *change)
{
	BfIngestSnapshot *s = &p->now;
	const int64_t newest = BF_MAX(s->row_ns, BF_MAX(s->end_ns, s->change_ns));
	int64_t ns = time_ns(&change->order);

	if (change->key_bytes > 0 && change->kind != BF_EVENT_TRUNCATE)
		return false;
	if (bf_snapshot_has_ended(s, change) &&
		(are_in_order || (change->snapshot == BF_SNAPSHOT_LAST && ns == s->end_ns)))
		return false;
	if (are_in_order && ns <= newest && newest < INT64_MAX)
		ns = newest + 1;
	s->oldest_ns = newest > 0 ? BF_MIN(s->oldest_ns, ns) : ns;
	/* The first row lies before it, even if their times are equal. */
	if (change->snapshot == BF_SNAPSHOT_MIDDLE && ns > 0)
		s->oldest_ns = BF_MIN(s->oldest_ns, ns - 1);
	if (change->snapshot == BF_SNAPSHOT_FIRST)
		s->first_ns = BF_MAX(s->first_ns, ns);
	if (change->snapshot == BF_SNAPSHOT_NONE)
	{
		s->change_ns = BF_MAX(s->change_ns, ns);
		p->first_change_ns = p->first_change_ns > 0 ? BF_MIN(p->first_change_ns, ns) : ns;
	}
	else if (change->snapshot != BF_SNAPSHOT_LAST)
		s->row_ns = BF_MAX(s->row_ns, ns);
	else if (ns <= s->end_ns)
		p->previous_end_ns = BF_MAX(p->previous_end_ns, ns);
	else
	{
		p->previous_end_ns = s->end_ns;
		s->end_ns = ns;
		p->end_partition = partition;
		p->end = *change;
	}
	return change->snapshot != BF_SNAPSHOT_NONE && change->position > 0 &&
		   note_position(s, change, ns);
}

static bool
lies_before_end(const BfIngestSnapshot *s, int64_t change_ns)
{
	return change_ns > s->row_ns && change_ns < s->end_ns;
}

/* Another event, or a new position, must lie between the row and all earlier rows of snapshots. */
bool
bf_snapshot_has_one_row(const BfSnapshotPass *p)
{
	return p->now.end_ns > p->before.end_ns &&
		   ((p->previous_end_ns > 0 && p->previous_end_ns >= p->now.row_ns) ||
			(restart_ns(&p->now) > 0 && restart_ns(&p->now) >= p->now.row_ns) ||
			lies_before_end(&p->now, p->before.change_ns) ||
			lies_before_end(&p->now, p->first_change_ns));
}

bool
bf_snapshot_lacks_first_row(const BfSnapshotPass *p)
{
	const int64_t others_ns[] = {p->before.end_ns,	  p->previous_end_ns, p->now.end_ns,
								 p->before.change_ns, p->first_change_ns, p->now.change_ns,
								 restart_ns(&p->now)};

	for (size_t i = 0; i < sizeof others_ns / sizeof *others_ns; i++)
		if (others_ns[i] > p->now.first_ns && others_ns[i] < p->now.row_ns)
			return p->now.row_ns > p->before.row_ns;
	return false;
}

bool
bf_snapshot_had_one_row(const BfIngestPast *past)
{
	return past->truncate.happened && past->snapshot.end_ns > 0 &&
		   time_ns(&past->truncate.order) == past->snapshot.end_ns;
}
