/* A pass over events leaves out doubtful tombstones, and changes before a truncate. */
#include "read/value/event_pass.h"

#include "unit/lib/runner.h"

TEST(event_pass_tombstones)
{
	const BfEvent stray = {.kind = BF_EVENT_ROW, .key = BF_EVENT_KEY_OTHER, .key_hash = 4};
	const BfEvent tombstone = {.kind = BF_EVENT_DELETE, .key = BF_EVENT_KEY_USED, .key_hash = 4};
	const BfEvent unread = {.kind = BF_EVENT_UNREAD_TOMBSTONE};
	BfEventPass p = {.truncate_offset = -1, .last_partition = -1};
	BfEventTrust trust = {0};

	EXPECT(!bf_event_ignores_tombstone(&p, &trust, 0, &tombstone));
	EXPECT(!bf_event_ignores_tombstone(&p, &trust, 0, &stray) && p.n_ignored == 0);
	EXPECT(bf_event_ignores_tombstone(&p, &trust, 0, &tombstone) && p.n_ignored == 1);

	/* After a delete in its own partition, an ignored tombstone is not counted. */
	p.last_partition = 0;
	p.last = (BfEvent){.kind = BF_EVENT_DELETE, .key = BF_EVENT_KEY_SAME};
	EXPECT(bf_event_ignores_tombstone(&p, &trust, 0, &unread) && p.n_ignored == 1);
	EXPECT(bf_event_ignores_tombstone(&p, &trust, 1, &unread) && p.n_ignored == 2);
}

TEST(event_pass_order)
{
	const BfIngestTruncate truncate = {true, 1, {500000, -1, -1}};
	const BfEvent early = {.entry = 11, .order = {100000, -1, -1}};
	const BfEvent late = {.entry = 10, .order = {900000, -1, -1}};
	const BfEventPass p = {10, 1, {.entry = 11, .kind = BF_EVENT_OLD_KEY}, 0};

	EXPECT(bf_event_is_truncated(&p, &truncate, 0, &early));
	EXPECT(!bf_event_is_truncated(&p, &truncate, 0, &late));
	EXPECT(!bf_event_is_truncated(&p, &truncate, 1, &early));
	EXPECT(bf_event_is_truncated(&p, &truncate, 1, &late));
	EXPECT(!bf_event_is_truncated(&p, &(BfIngestTruncate){0}, 0, &late));

	EXPECT(bf_event_follows_old_key(&p, 1, &early));
	EXPECT(!bf_event_follows_old_key(&p, 0, &early) && !bf_event_follows_old_key(&p, 1, &late));
}
