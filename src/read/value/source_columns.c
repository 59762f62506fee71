/*
 * read/value/source_columns.c: see source_columns.h.
 */
#include "read/value/source_columns.h"

#include "read/value/internal.h"

#define BAD_RECORD "bad record at offset %lld: "

uint32_t
bf_source_column_id(const char *name, int64_t dropped_ms)
{
	const uint32_t hash =
		bfi_event_key_hash((BfView){(const uint8_t *) name, (uint32_t) strlen(name)});

	return (hash ^ (uint32_t) ((uint64_t) dropped_ms << 1)) | 1;
}

/* Returns 0 if nothing is watched at that index of an event's states. */
static uint32_t
id_at(const BfValueSpec *spec, int32_t state)
{
	char *const *item;

	if (state < spec->schema.n_fields)
		return spec->members[state].column_id;
	item = &spec->ignored_members[state - spec->schema.n_fields];
	return bfi_listed_time(item[1]) != BFI_NO_TIME
			   ? bf_source_column_id(*item, bfi_listed_time(item[1]))
			   : 0;
}

BfStatus
bf_column_watch_begin(BfArena *a, const BfValueSpec *spec, const BfIngestPast *past,
					  BfColumnWatch *out, BfError *err)
{
	const int32_t n_states = spec->has_whole_rows ? bfi_event_n_states(spec) : 0;

	*out = (BfColumnWatch){spec};
	BF_NEW(a, out->columns, n_states + 1, err);
	BF_NEW(a, out->taken, n_states + 1, err);
	BF_NEW(a, out->states, n_states + 1, err);
	for (int32_t state = 0; state < n_states; state++)
	{
		BfWatchedColumn *c = &out->columns[out->n];

		c->id = id_at(spec, state);
		if (c->id == 0)
			continue;
		for (int32_t i = 0; i < past->n_columns; i++)
			if (past->columns[i].id == c->id)
				*c = past->columns[i];
		out->states[out->n++] = state;
	}
	return BF_OK;
}

/* Are both events known, and is `a` the later one? */
static bool
follows(const BfEventPlace *a, const BfEventPlace *b)
{
	if (a->next_offset == 0 || b->next_offset == 0)
		return false;
	if (a->source_ms != b->source_ms)
		return a->source_ms > b->source_ms;
	return a->partition == b->partition ? a->next_offset > b->next_offset
										: a->event_ns > b->event_ns;
}

static void
note_presence(BfWatchedColumn *c, const BfEventPlace *at)
{
	if (!follows(at, &c->first))
		c->first = *at;
	if (!follows(&c->last, at))
		c->last = *at;
}

static void
note_absence(BfWatchedColumn *c, const BfEventPlace *at)
{
	if (follows(&c->gap, &c->first) ? follows(at, &c->first) && follows(&c->gap, at)
									: !follows(&c->gap, at))
		c->gap = *at;
}

static long long
offset_of(const BfEventPlace *at)
{
	return at->next_offset - 1;
}

static BfStatus
refuse(BfColumnWatch *w, const BfEventPlace *at, const char *hint, BfError *err)
{
	w->bad_partition = (int32_t) at->partition;
	return bfi_hinted(err, hint);
}

static BfStatus
check_column(BfColumnWatch *w, const BfWatchedColumn *c, const char *name, BfError *err)
{
	if (!follows(&c->gap, &c->first))
		return BF_OK;
	bf_error(err, BF_ERR_VALUE,
			 BAD_RECORD "the change event lacks the member %s, which earlier events have",
			 offset_of(&c->gap), name);
	return refuse(w, &c->gap,
				  "Drop or rename the column of the lake table as in its source. To keep it, set "
				  "the feed's column option \"may_be_absent\".",
				  err);
}

static BfStatus
check_dropped(BfColumnWatch *w, int32_t i, const char *name, BfError *err)
{
	const BfWatchedColumn *c = &w->columns[i];

	if (follows(&c->gap, &c->first) && follows(&c->last, &c->gap))
	{
		bf_error(err, BF_ERR_VALUE,
				 BAD_RECORD "the change event has the member %s again, which its source had "
							"dropped at the time %lld",
				 offset_of(&c->last), name, (long long) c->gap.source_ms);
		return refuse(w, &c->last,
					  "Put that time behind the name in option \"ignored_members\", and add the "
					  "new column to the lake table.",
					  err);
	}
	if (!follows(&c->last, &w->taken[i]))
		return BF_OK;
	bf_error(err, BF_ERR_VALUE,
			 BAD_RECORD "the member %s is that of a dropped column, which the source still had at "
						"the time %lld",
			 offset_of(&w->taken[i]), name, (long long) c->last.source_ms);
	return refuse(w, &w->taken[i],
				  "Append the name once more to option \"ignored_members\", with that time "
				  "behind it.",
				  err);
}

BfStatus
bf_column_watch_note(BfColumnWatch *w, int32_t partition, const BfEvent *change,
					 const uint8_t *states, BfError *err)
{
	const BfEventPlace at = {change->source_ms, change->order.event_ns, partition,
							 change->entry + 1};
	const BfSchema *schema = &w->spec->schema;

	for (int32_t i = 0; i < w->n; i++)
	{
		BfWatchedColumn *c = &w->columns[i];
		const int32_t state = w->states[i];

		if ((states[state] & BF_MEMBER_PRESENT) != 0)
			note_presence(c, &at);
		if ((states[state] & BF_MEMBER_ABSENT) != 0)
			note_absence(c, &at);
		if ((states[state] & BF_MEMBER_TAKEN) != 0 && !follows(&at, &w->taken[i]))
			w->taken[i] = at;
		BF_TRY(state < schema->n_fields
				   ? check_column(w, c, schema->fields[state].name, err)
				   : check_dropped(w, i, w->spec->ignored_members[state - schema->n_fields], err));
	}
	return BF_OK;
}
