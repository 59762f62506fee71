/* A pass over events finds doubtful tombstones, second snapshots, and changes before a truncate. */
#include "read/value/event_pass.h"

#include "unit/lib/runner.h"

TEST(event_pass_tombstones)
{
	const BfEvent stray = {.kind = BF_EVENT_ROW, .key = BF_EVENT_KEY_OTHER, .key_hash = 4};
	const BfEvent tombstone = {
		.kind = BF_EVENT_DELETE, .key = BF_EVENT_KEY_USED, .key_hash = 4, .key_bytes = 1};
	const BfEvent delete = {.kind = BF_EVENT_DELETE};
	const BfEvent unread = {.kind = BF_EVENT_UNREAD_TOMBSTONE};
	BfEventTrust trust = {0};

	EXPECT_EQ(bf_event_judge(&trust, BF_ENVELOPE_NONE, &tombstone), BF_VERDICT_APPLY);
	EXPECT_EQ(bf_event_judge(&trust, BF_ENVELOPE_NONE, &stray), BF_VERDICT_APPLY);
	EXPECT_EQ(bf_event_judge(&trust, BF_ENVELOPE_NONE, &tombstone), BF_VERDICT_BAD_TOMBSTONE);
	EXPECT_EQ(bf_event_judge(&trust, BF_ENVELOPE_NONE, &delete), BF_VERDICT_APPLY);
	EXPECT_EQ(bf_event_judge(&trust, BF_ENVELOPE_NONE, &unread), BF_VERDICT_SKIP);
	EXPECT_EQ(bf_event_judge(&trust, BF_ENVELOPE_NONE, &unread), BF_VERDICT_BAD_TOMBSTONE);
}

TEST(event_pass_snapshots)
{
	static const struct
	{
		BfEventSnapshot mark;
		BfEventVerdict verdict;
	} events[] = {
		{BF_SNAPSHOT_MIDDLE, BF_VERDICT_APPLY}, {BF_SNAPSHOT_FIRST, BF_VERDICT_NEW_SNAPSHOT},
		{BF_SNAPSHOT_LAST, BF_VERDICT_APPLY},	{BF_SNAPSHOT_LAST, BF_VERDICT_NEW_SNAPSHOT},
		{BF_SNAPSHOT_NONE, BF_VERDICT_APPLY},	{BF_SNAPSHOT_MIDDLE, BF_VERDICT_NEW_SNAPSHOT}};
	BfEventTrust trust = {0};

	for (size_t i = 0; i < sizeof events / sizeof *events; i++)
		EXPECT_EQ(
			bf_event_judge(&trust, BF_ENVELOPE_DEBEZIUM, &(BfEvent){.snapshot = events[i].mark}),
			events[i].verdict);
	EXPECT_EQ(bf_event_judge(&(BfEventTrust){0}, BF_ENVELOPE_DEBEZIUM,
							 &(BfEvent){.entry = 9, .snapshot = BF_SNAPSHOT_FIRST}),
			  BF_VERDICT_NEW_SNAPSHOT);
}

TEST(event_pass_order)
{
	const BfIngestTruncate truncate = {true, 1, {500000, -1, -1}};
	const BfEvent early = {.entry = 11, .order = {100000, -1, -1}};
	const BfEvent late = {.entry = 10, .order = {900000, -1, -1}};
	const BfEventPass p = {10, 1, {.entry = 11, .kind = BF_EVENT_OLD_KEY}};

	EXPECT(bf_event_is_truncated(&p, &truncate, 0, &early));
	EXPECT(!bf_event_is_truncated(&p, &truncate, 0, &late));
	EXPECT(!bf_event_is_truncated(&p, &truncate, 1, &early));
	EXPECT(bf_event_is_truncated(&p, &truncate, 1, &late));
	EXPECT(!bf_event_is_truncated(&p, &(BfIngestTruncate){0}, 0, &late));

	EXPECT(bf_event_follows_old_key(&p, 1, &early));
	EXPECT(!bf_event_follows_old_key(&p, 0, &early) && !bf_event_follows_old_key(&p, 1, &late));
}
