/*
 * read/value/source_columns.h: notes which change events have which columns of their source.
 *
 * Debezium sends no event for DROP COLUMN. Its rows have all columns, also the NULL ones, so a row
 * that lacks a member of an earlier row shows the drop, and stops the feed. Rows from before an ADD
 * lack it too, and may be read later, from another partition or because the connector has sent them
 * again. So the order is that of the source's own times.
 *
 * The notes also tell from which event on a column has a later name, or is gone (member_names.h).
 * A decoder needs them before it begins, because a later partition can have the earlier event. So
 * passes that only learn precede the real one, for as long as old events can be in the topic.
 *
 * If a name passes to another column with no event between the steps, as in DROP v, ADD v, the rows
 * look the same before and after. The feed then stops until a truncate has removed the rows in
 * doubt, or the owner has accepted the lake table's time.
 */
#ifndef BF_READ_VALUE_SOURCE_COLUMNS_H
#define BF_READ_VALUE_SOURCE_COLUMNS_H

#include "read/value/member_names.h"

/* The id of a lake table's column in BfIngestPast. `dropped_ms` is the time of its DROP, or else 0.
 * An id is never 0, and is the same in every release. */
extern uint32_t bf_source_column_id(const char *name, int64_t dropped_ms);

/* The notes of one pass over a topic. */
typedef struct BfColumnWatch
{
	BfMemberNames names;
	BfWatchedColumn **columns; /* by column and stage; NULL: the column is not watched */
	BfWatchedColumn *notes;	   /* has them all */
	int32_t n_notes;
	bool has_learned; /* a stage has begun earlier than was known */
	bool has_guessed; /* a column has got a name that it lost at some time, after its last known
						 event */
	int32_t bad_partition; /* of the record that an error names */
} BfColumnWatch;

/* Takes from `past` what earlier events have shown, and gives it to the spec. */
extern BfStatus bf_column_watch_begin(BfArena *a, BfValueSpec *spec, const BfIngestPast *past,
									  BfColumnWatch *out, BfError *err) BF_MUST_CHECK;
/* Has no event told anything of the column? */
extern bool bf_column_watch_is_unseen(const BfColumnWatch *w, int32_t column);
/* Can a pass that only learns change what the decoder reads? */
extern bool bf_column_watch_may_learn(const BfColumnWatch *w, bool was_caught_up);
/* `states` are the bytes behind the change. Fails with BF_ERR_VALUE at a dropped column. */
extern BfStatus bf_column_watch_note(BfColumnWatch *w, int32_t partition, const BfEvent *change,
									 const uint8_t *states, BfError *err) BF_MUST_CHECK;
/* The table was emptied at that place, so no earlier event is in doubt. Call it after the pass. */
extern void bf_column_watch_truncate(BfColumnWatch *w, const BfEventPlace *at);

/* What the notes tell of a name that has passed to another column. */
typedef enum BfNameDoubt
{
	BF_NAME_CLEAR,
	BF_NAME_UNSEEN,	   /* no event has it for the earlier column, but the first one might */
	BF_NAME_AMBIGUOUS, /* the last event that has it for that column might be the later one's */
	BF_NAME_MISPLACED  /* an ingested event had it after that column had lost it */
} BfNameDoubt;

extern BfNameDoubt bf_column_watch_judge(BfColumnWatch *w, const BfMemberName *name);

static inline BfEventPlace
bf_event_place(int32_t partition, const BfEvent *change)
{
	return (BfEventPlace){change->source_ms, change->position, change->order.event_ns, partition,
						  change->entry + 1};
}

#endif
