/*
 * read/value/member_names.c: see member_names.h.
 */
#include "read/value/member_names.h"

#include "base/ascii.h"
#include "base/minmax.h"
#include "read/value/internal.h"

#define TIME_DIGITS 13

/* ---- the names ---- */

/* In a list of names, a time in milliseconds behind a name tells until when it had that meaning. */
static int64_t
time_in(const char *item)
{
	int64_t ms;

	return item != NULL && strlen(item) == TIME_DIGITS &&
				   bf_ascii_number((const uint8_t *) item, TIME_DIGITS, INT64_MAX, &ms) ==
					   TIME_DIGITS
			   ? ms
			   : BF_NO_TIME;
}

static bool
is_dropped(const BfMemberNames *m, int32_t column)
{
	return column >= m->spec->schema.n_fields;
}

/* Returns the number of items in the column's list, which begins with the newest name. */
static int32_t
list_of(const BfMemberNames *m, int32_t column, char *const **items)
{
	int32_t n = 0;

	*items = is_dropped(m, column) ? m->spec->dropped_columns[column - m->spec->schema.n_fields]
								   : m->spec->members[column].former_names;
	while (*items != NULL && (*items)[n] != NULL)
		n++;
	return n;
}

static bool
is_same(const char *a, const char *b, bool is_exact)
{
	return is_exact ? strcmp(a, b) == 0 : bf_ascii_same(a, b);
}

static bool
is_listed(const BfMemberNames *m, const char *name)
{
	const bool is_exact = bfi_name_is_exact(m->spec, name);
	char *const *items;

	for (int32_t column = 0; column < m->n_columns; column++)
		for (int32_t i = list_of(m, column, &items); i-- > 0;)
			if (is_same(items[i], name, is_exact))
				return true;
	return false;
}

static void
add_name(BfMemberNames *m, int32_t column, char *text, int64_t until_ms)
{
	m->names[m->n] = (BfMemberName){.text = text,
									.column = column,
									.stage = m->n - m->starts[column],
									.until_ms = until_ms,
									.is_exact = bfi_name_is_exact(m->spec, text)};
	m->n++;
}

static BfStatus
add_column(BfArena *a, BfMemberNames *m, int32_t column, BfError *err)
{
	char *const *items;
	const int32_t n_items = list_of(m, column, &items);
	const char *own;
	char *copy;

	for (int32_t i = n_items; i-- > 0;)
		if (time_in(items[i]) == BF_NO_TIME)
			add_name(m, column, items[i], time_in(items[i + 1]));
	if (is_dropped(m, column) || !m->spec->members[column].is_named)
		return BF_OK;
	own = m->spec->schema.fields[column].name;
	if (n_items == 0 && !is_listed(m, own))
		return BF_OK;
	BF_TRY_PTR(a, copy, bf_arena_strdup(a, own), err);
	add_name(m, column, copy, INT64_MAX);
	return BF_OK;
}

/* Of two owners of a name, the one with the lesser time had it first. */
static bool
is_earlier(const BfMemberName *a, const BfMemberName *b)
{
	return a->until_ms != b->until_ms ? a->until_ms < b->until_ms : a < b;
}

static void
link_owners(const BfMemberNames *m, BfMemberName *name)
{
	for (const BfMemberName *other = m->names; other < m->names + m->n; other++)
	{
		if (other == name || !is_same(other->text, name->text, name->is_exact))
			continue;
		if (is_earlier(other, name) &&
			(name->previous == NULL || is_earlier(name->previous, other)))
			name->previous = other;
		if (is_earlier(name, other) && (name->next == NULL || is_earlier(other, name->next)))
			name->next = other;
	}
}

BfStatus
bf_member_names_init(BfArena *a, const BfValueSpec *spec, BfMemberNames *out, BfError *err)
{
	int32_t n_items = 0;
	char *const *items;

	*out =
		(BfMemberNames){.spec = spec, .n_columns = spec->schema.n_fields + spec->n_dropped_columns};
	for (int32_t column = 0; column < out->n_columns; column++)
		n_items += list_of(out, column, &items);
	BF_NEW(a, out->names, n_items > 0 ? n_items + out->n_columns : 1, err);
	BF_NEW(a, out->starts, out->n_columns + 1, err);
	BF_NEW(a, out->stages, out->n_columns, err);
	for (int32_t column = 0; n_items > 0 && column < out->n_columns; column++)
	{
		BF_TRY(add_column(a, out, column, err));
		out->starts[column + 1] = out->n;
	}
	for (int32_t i = 0; i < out->n; i++)
		link_owners(out, &out->names[i]);
	return BF_OK;
}

int32_t
bf_member_names_last_stage(const BfMemberNames *m, int32_t column)
{
	return BF_MAX(m->starts[column + 1] - m->starts[column] - !is_dropped(m, column), 0);
}

/* ---- a row ---- */

/* Returns true if the column was at an earlier stage. */
static bool
advance(BfMemberNames *m, int32_t column, int32_t stage)
{
	stage = BF_MIN(stage, bf_member_names_last_stage(m, column));
	if (m->stages[column] >= stage)
		return false;
	m->stages[column] = stage;
	return true;
}

/* Returns the first owner that has not lost the name, or NULL. */
static const BfMemberName *
owner_of(const BfMemberNames *m, const BfMemberName *first)
{
	while (first != NULL && m->stages[first->column] > first->stage)
		first = first->next;
	return first;
}

bool
bf_member_names_is_always_sent(const BfMemberNames *m, int32_t column)
{
	return m->spec->has_whole_rows &&
		   (is_dropped(m, column) || !m->spec->members[column].may_be_absent);
}

/* The rules 1 to 3. Returns true if a column has advanced. */
static bool
apply_rules(BfMemberNames *m, const BfMemberName *name)
{
	const BfMemberName *owner =
		name->is_in_row && name->previous == NULL ? owner_of(m, name) : NULL;
	const BfMemberName *held = owner != NULL ? bf_member_names_held(m, owner->column) : NULL;
	const bool stays = held != NULL && held->next == NULL && m->spec->envelope == BF_ENVELOPE_NONE;
	bool has_moved = owner != NULL && !stays && advance(m, owner->column, owner->stage);

	if (name->previous != NULL && m->stages[name->column] >= name->stage)
		has_moved |= advance(m, name->previous->column, name->previous->stage + 1);
	if (!name->is_in_row && m->stages[name->column] == name->stage &&
		bf_member_names_is_always_sent(m, name->column))
		has_moved |= advance(m, name->column, name->stage + 1);
	return has_moved;
}

typedef enum Attempt
{
	WITH_ALL_RULES,
	WITHOUT_TIMES,
	WITHOUT_TIES, /* of rule 4, only a later time in the source counts */
	WITHOUT_ORDER
} Attempt;

/* The rules 4 and 5. */
static void
begin_stages(BfMemberNames *m, const BfEventPlace *at, Attempt attempt)
{
	for (int32_t column = 0; column < m->n_columns; column++)
	{
		const BfWatchedColumn *known = m->spec->known != NULL ? m->spec->known[column] : NULL;
		const int32_t last = bf_member_names_last_stage(m, column);

		m->stages[column] = BF_STAGE_UNBORN;
		for (int32_t stage = 0; known != NULL && stage <= last; stage++)
			if (bf_event_place_follows(at, &known[stage].first) &&
				(attempt < WITHOUT_TIES || (is_dropped(m, column) && stage == last) ||
				 (attempt == WITHOUT_TIES && at->source_ms > known[stage].first.source_ms)))
				m->stages[column] = stage;
	}
	for (const BfMemberName *name = m->names; name < m->names + m->n; name++)
		if (name->until_ms < BF_NO_TIME && at->source_ms > name->until_ms &&
			(attempt == WITH_ALL_RULES || name->next == NULL))
			(void) advance(m, name->column, name->stage + 1);
}

/* Applies the rules 1 to 3. Returns true if each of the row's known names then has its column. */
static bool
place_names(BfMemberNames *m)
{
	bool has_moved = true;

	while (has_moved)
	{
		has_moved = false;
		for (const BfMemberName *name = m->names; name < m->names + m->n; name++)
			has_moved |= apply_rules(m, name);
	}
	for (const BfMemberName *name = m->names; name < m->names + m->n; name++)
	{
		const BfMemberName *owner = owner_of(m, name);

		if (name->is_in_row && name->previous == NULL &&
			(owner == NULL || bf_member_names_held(m, owner->column) != owner))
			return false;
	}
	return true;
}

static bool
try_to_choose(BfMemberNames *m, const BfEventPlace *at, Attempt attempt)
{
	begin_stages(m, at, attempt);
	return place_names(m);
}

void
bf_member_names_choose(BfMemberNames *m, const BfJsonNode *row, const BfEventPlace *at,
					   bool has_source_time)
{
	for (BfMemberName *name = m->names; name < m->names + m->n; name++)
		name->is_in_row = bfi_json_spelled(row, name->text, name->is_exact) != NULL;
	if (!try_to_choose(m, at, WITH_ALL_RULES) && !try_to_choose(m, at, WITHOUT_TIMES) &&
		!try_to_choose(m, at, has_source_time ? WITHOUT_TIES : WITHOUT_ORDER))
		(void) try_to_choose(m, at, WITH_ALL_RULES);
}

const BfMemberName *
bf_member_names_held(const BfMemberNames *m, int32_t column)
{
	const int32_t i = m->starts[column] + m->stages[column];

	return i >= m->starts[column] && i < m->starts[column + 1] && m->names[i].is_in_row
			   ? &m->names[i]
			   : NULL;
}

bool
bf_member_names_is_taken(const BfMemberNames *m, int32_t column)
{
	return m->starts[column + 1] > m->starts[column] &&
		   m->names[m->starts[column + 1] - 1].is_in_row && bf_member_names_held(m, column) == NULL;
}

/* ---- other readings ---- */

static int32_t
stage_at(const BfMemberNames *m, BfWatchedColumn *const *notes, int32_t column,
		 const BfEventPlace *at)
{
	int32_t stage = notes[column] != NULL ? bf_member_names_last_stage(m, column) : BF_STAGE_UNBORN;

	while (stage > BF_STAGE_UNBORN && (notes[column][stage].first.next_offset == 0 ||
									   bf_event_place_follows(&notes[column][stage].first, at)))
		stage--;
	return stage;
}

/* A column that may be absent was still sent before the first event that has its present name. */
static bool
fits_rows(const BfMemberNames *m, BfWatchedColumn *const *notes, int32_t column,
		  const BfEventPlace *next)
{
	const int32_t stage = m->stages[column];

	if (!m->spec->has_whole_rows || notes[column] == NULL || stage == BF_STAGE_UNBORN ||
		m->starts[column] == m->starts[column + 1])
		return true;
	if (next->next_offset > 0 && stage > stage_at(m, notes, column, next))
		return false;
	return is_dropped(m, column) || bf_member_names_held(m, column) != NULL ||
		   (m->spec->members[column].may_be_absent && notes[column][stage].first.next_offset == 0);
}

static bool
has_owner(const BfMemberNames *m, const BfMemberName *name)
{
	while (name->previous != NULL)
		name = name->previous;
	while (name != NULL && m->stages[name->column] != name->stage)
		name = name->next;
	return name != NULL;
}

/* Sets the stages and the row's names as the notes have them for the event at that place. */
static void
recall_row(BfMemberNames *m, BfWatchedColumn *const *notes, const BfEventPlace *at)
{
	for (int32_t column = 0; column < m->n_columns; column++)
		m->stages[column] = stage_at(m, notes, column, at);
	for (BfMemberName *name = m->names; name < m->names + m->n; name++)
		name->is_in_row = has_owner(m, name);
}

static bool
could_belong_to(BfMemberNames *m, BfWatchedColumn *const *notes, const BfMemberName *owner,
				const BfEventPlace *at, const BfEventPlace *next)
{
	bool fits;

	recall_row(m, notes, at);
	(void) advance(m, owner->column, owner->stage);
	fits = place_names(m) && bf_member_names_held(m, owner->column) == owner;
	for (int32_t column = 0; fits && column < m->n_columns; column++)
		fits = fits_rows(m, notes, column, next);
	return fits;
}

/* No row shows which of two dropped columns had a member. */
bool
bf_member_names_is_ambiguous(BfMemberNames *m, BfWatchedColumn *const *notes,
							 const BfMemberName *name, const BfEventPlace *next)
{
	for (const BfMemberName *owner = name->next; owner != NULL; owner = owner->next)
		if (owner->column != name->column &&
			!(is_dropped(m, name->column) && is_dropped(m, owner->column)) &&
			could_belong_to(m, notes, owner, &notes[name->column][name->stage].last, next))
			return true;
	return false;
}

bool
bf_member_names_could_keep(BfMemberNames *m, BfWatchedColumn *const *notes,
						   const BfMemberName *name, const BfEventPlace *at)
{
	recall_row(m, notes, at);
	for (int32_t column = 0; column < m->n_columns; column++)
		m->stages[column] = BF_STAGE_UNBORN;
	return place_names(m) && bf_member_names_held(m, name->column) == name;
}
