/*
 * pg/maintain/consumer_holds.c: see consumer_holds.h.
 */
#include "pg/maintain/consumer_holds.h"

#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/server/host.h"
#include "pg/server/lists.h"

static bool
has_reached(const BfPositionEnds *ends, const BfPositionEnds *now)
{
	for (int32 i = 0; i < now->n; i++)
		if (bf_position_end(ends, now->items[i].id) < now->items[i].end)
			return false;
	return true;
}

/* Our own snapshots only publish and move what the ledgers and lanes count. */
static bool
has_read_all(const BfPosition *at, const BfPosition *now, const BfIceMetadata *m)
{
	const BfIceSince main =
		bf_ice_since_thinned(m, BF_ICE_BRANCH_MAIN, at->main_id, at->main_sequence);

	return (main.effects & (BF_ICE_APPENDS | BF_ICE_OVERWRITES)) == 0 &&
		   has_reached(&at->ledgers, &now->ledgers) && has_reached(&at->lanes, &now->lanes);
}

static List *
advance(const BifangOptions *o, const List *consumers, int64 idle_ms, Snapshot snap)
{
	List *holding = NIL;
	BifangPoint point;
	const char *end;
	BfPosition now;

	bifang_point_open(CurrentMemoryContext, o, snap, &point);
	now = bifang_position_now(o, &point, snap);
	end = bifang_consumer_end(o, &point, snap);
	bifang_foreach (BifangConsumer, c, consumers)
	{
		BfArena *a = bifang_arena(CurrentMemoryContext, "changes", BIFANG_ARENA_MAX_METADATA);
		BfChangeFeed feed;

		if (c->position != NULL && bifang_consumer_why_lost(c, &point, snap, a, &feed) == NULL)
		{
			if (strcmp(c->position, end) != 0 &&
				has_read_all(feed.since, &now, point.table->metadata) &&
				TimestampDifferenceMilliseconds(c->advanced_at, GetCurrentTimestamp()) >= idle_ms)
				bifang_consumer_try_move(c, end);
			holding = lappend(holding, c);
		}
		bifang_arena_free(a);
	}
	return holding;
}

List *
bifang_consumers_advance(const BifangTable *t, int64 idle_ms)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	List *consumers = bifang_consumers(t->row.id, snap);

	if (consumers != NIL)
		consumers = advance(bifang_options_at_present(&t->options), consumers, idle_ms, snap);
	UnregisterSnapshot(snap);
	return consumers;
}
