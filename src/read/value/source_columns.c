/*
 * read/value/source_columns.c: see source_columns.h.
 */
#include "read/value/source_columns.h"

#include "base/minmax.h"
#include "read/value/internal.h"

uint32_t
bf_source_column_id(const char *name, int64_t dropped_ms)
{
	const uint32_t hash =
		bfi_event_key_hash((BfView){(const uint8_t *) name, (uint32_t) strlen(name)});

	return (hash ^ (uint32_t) ((uint64_t) dropped_ms << 1)) | 1;
}

/* ---- before a pass ---- */

static uint32_t
id_of(const BfMemberNames *m, int32_t column)
{
	const BfMemberName *newest;

	if (column < m->spec->schema.n_fields)
		return m->spec->members[column].column_id;
	if (m->starts[column] == m->starts[column + 1])
		return 0;
	newest = &m->names[m->starts[column + 1] - 1];
	return bf_source_column_id(newest->text, newest->until_ms);
}

static BfWatchedColumn
noted(const BfIngestPast *past, uint32_t id, int32_t stage)
{
	for (int32_t i = 0; i < past->n_columns; i++)
		if (past->columns[i].id == id && past->columns[i].stage == stage)
			return past->columns[i];
	return (BfWatchedColumn){.id = id, .stage = stage};
}

/* The event that shows a drop may have been ingested before any that has the column. */
static void
end_at_gap(const BfWatchedColumn *c, BfWatchedColumn *gone)
{
	if (bf_event_place_follows(&c->gap, &c->first) &&
		!bf_event_place_follows(&c->gap, &gone->first))
		gone->first = c->gap;
}

BfStatus
bf_column_watch_begin(BfArena *a, BfValueSpec *spec, const BfIngestPast *past, BfColumnWatch *out,
					  BfError *err)
{
	const BfMemberNames *m = &out->names;
	const BfWatchedColumn **known;
	BfWatchedColumn *copies;

	*out = (BfColumnWatch){0};
	BF_TRY(bf_member_names_init(a, spec, &out->names, err));
	BF_NEW(a, out->columns, m->n_columns, err);
	BF_NEW(a, known, m->n_columns, err);
	BF_NEW(a, out->notes, m->n_columns + m->n, err);
	BF_NEW(a, copies, m->n_columns + m->n, err);
	for (int32_t f = 0; f < m->n_columns; f++)
	{
		const uint32_t id = id_of(m, f);

		if (id == 0)
			continue;
		out->columns[f] = &out->notes[out->n_notes];
		known[f] = &copies[out->n_notes];
		for (int32_t stage = 0; stage <= bf_member_names_last_stage(m, f); stage++, out->n_notes++)
			out->notes[out->n_notes] = noted(past, id, stage);
		if (f >= spec->schema.n_fields)
			end_at_gap(out->columns[f], &out->notes[out->n_notes - 1]);
	}
	memcpy(copies, out->notes, (size_t) out->n_notes * sizeof *copies);
	spec->known = known;
	return BF_OK;
}

bool
bf_column_watch_is_unseen(const BfColumnWatch *w, int32_t column)
{
	const BfWatchedColumn *c = w->columns[column];

	return c != NULL && c->first.next_offset == 0 && c->gap.next_offset == 0 &&
		   c[bf_member_names_last_stage(&w->names, column)].first.next_offset == 0;
}

/* Returns the first event of any stage after that one; all zero if there is none. */
static BfEventPlace
end_of_stage(const BfColumnWatch *w, int32_t column, int32_t stage)
{
	BfEventPlace end = {0};

	while (w->columns[column] != NULL && ++stage <= bf_member_names_last_stage(&w->names, column))
		if (end.next_offset == 0 || bf_event_place_follows(&end, &w->columns[column][stage].first))
			end = w->columns[column][stage].first;
	return end;
}

/* A feed that has caught up beyond a name's time has no event from before it left. */
bool
bf_column_watch_may_learn(const BfColumnWatch *w, bool was_caught_up)
{
	int64_t newest_ms = 0;

	for (int32_t i = 0; was_caught_up && i < w->n_notes; i++)
		newest_ms = BF_MAX(newest_ms, w->notes[i].last.source_ms);
	for (const BfMemberName *name = w->names.names; name < w->names.names + w->names.n; name++)
		if (w->columns[name->column] != NULL && name->until_ms < BF_NO_TIME &&
			newest_ms - BF_EVENT_DISORDER_MS <= name->until_ms &&
			(name->next != NULL || end_of_stage(w, name->column, name->stage).next_offset == 0))
			return true;
	return false;
}

/* ---- an event ---- */

static void
note_beginning(BfColumnWatch *w, BfWatchedColumn *c, const BfEventPlace *at)
{
	if (c->first.next_offset > 0 && !bf_event_place_follows(&c->first, at))
		return;
	c->first = *at;
	w->has_learned = true;
}

/* An event that was sent again does not prolong its stage. */
static void
note_presence(BfColumnWatch *w, int32_t column, int32_t stage, const BfEventPlace *at,
			  bool is_lost_name)
{
	BfWatchedColumn *c = &w->columns[column][stage];
	const BfEventPlace end = end_of_stage(w, column, stage);

	note_beginning(w, w->columns[column], at);
	if (bf_event_place_follows(&c->last, at) || bf_event_place_follows(at, &end))
		return;
	w->has_guessed |= is_lost_name;
	if (!w->names.spec->only_surveys &&
		(c->last.next_offset == 0 || bf_event_place_follows(at, &c->last)))
		c->last = *at;
}

static BfStatus
refuse_drop(BfColumnWatch *w, int32_t column, BfError *err)
{
	const BfEventPlace *gap = &w->columns[column]->gap;
	const BfValueSpec *spec = w->names.spec;

	w->bad_partition = (int32_t) gap->partition;
	bf_error(err, BF_ERR_VALUE,
			 "bad record at offset %lld: the change event lacks the member %s, which earlier "
			 "events have",
			 (long long) gap->next_offset - 1,
			 spec->members[column].is_named ? spec->schema.fields[column].name
											: spec->members[column].path);
	return bfi_hinted(err, "Drop or rename the column of the lake table as in its source. If the "
						   "source still has the column, or to keep it, set the feed's column "
						   "option \"may_be_absent\".");
}

BfStatus
bf_column_watch_note(BfColumnWatch *w, int32_t partition, const BfEvent *change,
					 const uint8_t *states, BfError *err)
{
	const BfEventPlace at = bf_event_place(partition, change);
	const BfValueSpec *spec = w->names.spec;

	for (int32_t f = 0; f < w->names.n_columns; f++)
	{
		BfWatchedColumn *c = w->columns[f];
		const int32_t stage = states[f] >> BF_MEMBER_STAGE_SHIFT;

		if (c == NULL)
			continue;
		if (stage > 0)
			note_beginning(w, &c[stage], &at);
		if ((states[f] & BF_MEMBER_PRESENT) != 0)
			note_presence(w, f, stage, &at, (states[f] & BF_MEMBER_LOST_NAME) != 0);
		if (!bf_member_names_is_always_sent(&w->names, f) || spec->only_surveys)
			continue;
		if ((states[f] & BF_MEMBER_ABSENT) != 0 && !bf_event_place_follows(&c->gap, &at))
			c->gap = at;
		if (f < spec->schema.n_fields && bf_event_place_follows(&c->gap, &c->first))
			return refuse_drop(w, f, err);
	}
	return BF_OK;
}

/* ---- after a pass ---- */

/* Returns the last event in which the column had a name that it has passed on, or NULL. */
static BfEventPlace *
last_with(const BfColumnWatch *w, const BfMemberName *name)
{
	BfWatchedColumn *stages = w->columns[name->column];

	return name->next != NULL && stages != NULL && stages[name->stage].last.next_offset > 0
			   ? &stages[name->stage].last
			   : NULL;
}

void
bf_column_watch_truncate(BfColumnWatch *w, const BfEventPlace *at)
{
	for (const BfMemberName *name = w->names.names; name < w->names.names + w->names.n; name++)
	{
		BfEventPlace *last = last_with(w, name);

		if (last != NULL && bf_event_place_follows(at, last))
			*last = (BfEventPlace){0};
	}
}

/* If the last event with a name is the earlier column's, so are those before it. */
BfNameDoubt
bf_column_watch_judge(BfColumnWatch *w, const BfMemberName *name)
{
	const BfEventPlace end = end_of_stage(w, name->column, name->stage);
	const BfEventPlace *last = last_with(w, name);

	if (name->next == NULL || name->until_ms >= BF_NO_TIME)
		return BF_NAME_CLEAR;
	if (last == NULL)
		return end.next_offset > 0 && bf_member_names_could_keep(&w->names, w->columns, name, &end)
				   ? BF_NAME_UNSEEN
				   : BF_NAME_CLEAR;
	if (name->next->column != name->column && bf_event_place_follows(last, &end))
		return BF_NAME_MISPLACED;
	return bf_member_names_is_ambiguous(&w->names, w->columns, name, &end) ? BF_NAME_AMBIGUOUS
																		   : BF_NAME_CLEAR;
}
