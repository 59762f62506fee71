/*
 * pg/catalog/work/feed_states.c: see feed_states.h.
 */
#include "pg/catalog/work/feed_states.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/changed.h"
#include "pg/server/lists.h"

#define TABLE_NAME "feed_state"
#define INDEX_NAME "feed_state_pkey"

#define AT(member) BIFANG_MEMBER(BifangFeedState, member)
static const Size columns[] = {AT(table_id),		 AT(topic),			AT(offsets),
							   AT(is_behind),		 AT(held),			AT(filled),
							   AT(unread),			 AT(rows),			AT(verified_at),
							   AT(verified_offsets), AT(verified_rows), AT(difference)};
static const BifangFields fields = BIFANG_FIELDS(TABLE_NAME, BifangFeedState, AT(row), columns);

BifangFeedState
bifang_feed_state(int64 table_id, const char *topic, Snapshot snap)
{
	BifangFeedState s = {.table_id = table_id, .topic = topic};

	(void) bifang_fields_find(
		&fields, &(BifangLookup){INDEX_NAME, {BIFANG_IS(table_id), BIFANG_IS_TEXT(topic)}, snap},
		&s);
	return s;
}

List *
bifang_feed_states(int64 table_id, Snapshot snap)
{
	return bifang_fields_list(&fields, &(BifangLookup){INDEX_NAME, {BIFANG_IS(table_id)}, snap});
}

void
bifang_feed_state_store(const BifangFeedState *s)
{
	bifang_fields_write(&fields, s);
	bifang_changed_note(s->table_id);
}

void
bifang_feed_states_copy(int64 from_table_id, int64 to_table_id)
{
	bifang_foreach (BifangFeedState, s, bifang_feed_states(from_table_id, NULL))
	{
		ItemPointerSetInvalid(&s->row);
		s->table_id = to_table_id;
		bifang_feed_state_store(s);
	}
}

void
bifang_feed_states_forget(int64 table_id)
{
	bifang_foreach (const BifangFeedState, s, bifang_feed_states(table_id, NULL))
		bifang_fields_delete(&fields, s);
}
