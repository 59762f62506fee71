/*
 * read/value/survey.c: compares the members of a row with the names that the columns read; see
 * internal.h.
 *
 *   - A column's former name is read where a record still has it. If several columns have had a
 *     name, the row's other members tell whose it is, or else the row's time.
 *   - An unread member is reported (BfValueSurvey). In a change event it is a column that the table
 *     lacks, and stops the feed.
 *   - An absent member is doubtful if an unread one may be it under another name.
 *   - A field of the log is doubtful if an unread member has its name.
 *
 * Most records of a topic have the same members. So the names of a row are hashed, and searched for
 * unread ones only if no recent row had the same hash.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/map.h"

#define LISTED_BYTES_MAX 160
#define TIME_DIGITS 13
#define OWN_NAME (-1)
#define RENAMES_IN_CHAIN_MAX 8

static bool
is_named(const char *name, BfView member)
{
	return name != NULL && strlen(name) == member.len &&
		   bf_ascii_same_bytes(name, (const char *) member.ptr, member.len);
}

/* ---- the columns ---- */

static bool
reads_whole_row(const BfiPath *p)
{
	const char *last = p->steps;

	for (int32_t i = 1; i < p->n_steps; i++)
		last += strlen(last) + 1;
	return p->n_steps == 0 || strcmp(last, "after") == 0;
}

int32_t
bfi_event_n_states(const BfValueSpec *spec)
{
	int32_t n = spec->schema.n_fields;

	for (char *const *item = spec->ignored_members; item != NULL && *item != NULL; item++)
		n++;
	return n;
}

BfStatus
bfi_survey_init(BfArena *a, const BfValueSpec *spec, const BfValueSurvey *to, BfiSurvey *s,
				BfError *err)
{
	*s = (BfiSurvey){.spec = spec, .to = to, .n_states = bfi_event_n_states(spec)};
	BF_NEW(a, s->states, s->n_states, err);
	BF_NEW(a, s->own, spec->schema.n_fields, err);
	BF_NEW(a, s->paths, spec->schema.n_fields, err);
	BF_NEW(a, s->chosen, spec->schema.n_fields, err);
	for (int32_t f = spec->reason_field + 1; f < spec->schema.n_fields; f++)
	{
		const BfValueMember *m = &spec->members[f];

		if (m->path == NULL)
			continue;
		BF_TRY(bfi_path_parse(a, m->path, &s->own[f], err));
		s->paths[f] = s->own[f];
		s->reads_all |= !m->of_key && reads_whole_row(&s->own[f]);
		s->has_former_names |= m->former_names != NULL;
	}
	return BF_OK;
}

void
bfi_survey_time(BfiSurvey *s, const BfiSource *value, int64_t record_ms)
{
	const BfJsonNode *event = value->top != NULL ? bfi_source_content(value) : NULL;
	const BfJsonNode *time = bfi_json_member(bfi_json_member(event, "source"), "ts_ms");

	if (time == NULL ||
		bf_ascii_number(time->text.ptr, time->text.len, INT64_MAX, &s->time_ms) != time->text.len)
		s->time_ms = record_ms;
}

int64_t
bfi_listed_time(const char *item)
{
	int64_t ms;

	return item != NULL && strlen(item) == TIME_DIGITS &&
				   bf_ascii_number((const uint8_t *) item, TIME_DIGITS, INT64_MAX, &ms) ==
					   TIME_DIGITS
			   ? ms
			   : BFI_NO_TIME;
}

static bool
has_passed(const BfiSurvey *s, const char *item)
{
	return s->time_ms > bfi_listed_time(item);
}

/* Counts the columns of that name that were dropped after the row's time. */
static int32_t
later_drops(const BfiSurvey *s, const char *member)
{
	int32_t n = 0;

	for (char *const *name = s->spec->ignored_members; name != NULL && *name != NULL; name++)
		n += bf_ascii_same(*name, member) && bfi_listed_time(name[1]) != BFI_NO_TIME &&
			 s->time_ms >= 0 && !has_passed(s, name[1]);
	return n;
}

static bool
is_ignored(const BfiSurvey *s, BfView member)
{
	for (char *const *name = s->spec->ignored_members; name != NULL && *name != NULL; name++)
		if (is_named(*name, member) && !has_passed(s, name[1]))
			return true;
	return false;
}

/* Any step of a path counts, because a path may lead through an envelope. Kafka Connect's own
 * members begin with two underscores. */
static bool
is_read(const BfiSurvey *s, BfView member)
{
	for (const BfiPath *p = s->paths; p < s->paths + s->spec->schema.n_fields; p++)
	{
		const char *step = p->steps;

		for (int32_t i = 0; i < p->n_steps; i++, step += strlen(step) + 1)
			if (is_named(step, member))
				return true;
		if (is_named(p->name, member))
			return true;
	}
	return is_ignored(s, member) ||
		   (member.len >= 2 && member.ptr[0] == '_' && member.ptr[1] == '_');
}

/* ---- a row ---- */

/* NULL: it has no members, or is an event without a row. */
static const BfJsonNode *
row_of(const BfiSource *value)
{
	const BfJsonNode *row;

	if (value->top == NULL)
		return NULL;
	row = value->changed != NULL ? value->changed : bfi_source_content(value);
	if (row->kind != BF_JSON_OBJECT ||
		(value->changed == NULL && bfi_json_member(row, "op") != NULL &&
		 (bfi_json_member(row, "source") != NULL || bfi_json_member(row, "after") != NULL)))
		return NULL;
	return row;
}

bool
bfi_member_of_row(const BfiSource *value, BfiPlace p)
{
	const BfJsonNode *row = row_of(value);

	return row != NULL && p.node > row && p.node < row + row->n_nodes;
}

/* A column's names are numbered from the newest, OWN_NAME, to the oldest. */
static char *
name_at(const BfiSurvey *s, int32_t f, int32_t i)
{
	return i == OWN_NAME ? s->own[f].steps : s->spec->members[f].former_names[i];
}

static int32_t
oldest_name(const BfiSurvey *s, int32_t f)
{
	char *const *names = s->spec->members[f].former_names;
	int32_t i = OWN_NAME;

	while (names != NULL && names[i + 1] != NULL)
		i++;
	return i;
}

/* When another column took the name. Of two columns, the one with the lesser time had it first. */
static int64_t
taken_at(const BfiSurvey *s, int32_t f, int32_t i)
{
	return i == OWN_NAME ? INT64_MAX : bfi_listed_time(name_at(s, f, i + 1));
}

static bool
is_taken(const BfiSurvey *s, int32_t f, int32_t i)
{
	for (int32_t other = 0; other < s->spec->schema.n_fields; other++)
		if (other != f && s->chosen[other] != OWN_NAME &&
			taken_at(s, other, s->chosen[other]) < taken_at(s, f, i) &&
			bf_ascii_same(name_at(s, other, s->chosen[other]), name_at(s, f, i)))
			return true;
	return false;
}

/* Does the row have that name, and can it mean this column? After another column has taken the
 * name, it can only if the row has that other column under an older name. */
static bool
may_read(const BfiSurvey *s, const BfJsonNode *row, int32_t f, int32_t i, int32_t depth)
{
	const char *name = name_at(s, f, i);

	if (bfi_listed_time(name) != BFI_NO_TIME || bfi_json_member(row, name) == NULL)
		return false;
	if (taken_at(s, f, i) >= BFI_NO_TIME)
		return later_drops(s, name) == 0;
	if (s->time_ms <= taken_at(s, f, i))
		return true;
	for (int32_t other = 0; depth > 0 && other < s->spec->schema.n_fields; other++)
	{
		const int32_t oldest = other != f ? oldest_name(s, other) : OWN_NAME;
		bool is_older = false;

		for (int32_t j = OWN_NAME; oldest != OWN_NAME && j <= oldest; j++)
		{
			if (is_older && may_read(s, row, other, j, depth - 1))
				return true;
			is_older |= taken_at(s, other, j) > taken_at(s, f, i) &&
						bf_ascii_same(name_at(s, other, j), name);
		}
	}
	return false;
}

static bool
choose_newer_name(BfiSurvey *s, const BfJsonNode *row, int32_t f)
{
	for (int32_t i = OWN_NAME; i < s->chosen[f]; i++)
		if (may_read(s, row, f, i, RENAMES_IN_CHAIN_MAX) && !is_taken(s, f, i))
		{
			s->chosen[f] = i;
			return true;
		}
	return false;
}

/* Each column begins with the oldest name that the row has, and moves on to a newer one as soon as
 * no earlier owner reads that. */
void
bfi_survey_names(BfiSurvey *s, const BfiSource *value)
{
	const BfJsonNode *row = row_of(value);
	const int32_t n = s->spec->schema.n_fields;
	bool has_moved = true;

	for (int32_t f = 0; f < n; f++)
	{
		s->chosen[f] = oldest_name(s, f);
		while (s->chosen[f] != OWN_NAME && !may_read(s, row, f, s->chosen[f], RENAMES_IN_CHAIN_MAX))
			s->chosen[f]--;
	}
	while (has_moved)
	{
		has_moved = false;
		for (int32_t f = 0; f < n; f++)
			has_moved |= choose_newer_name(s, row, f);
	}
	for (int32_t f = 0; f < n; f++)
		s->paths[f] = s->chosen[f] == OWN_NAME
						  ? s->own[f]
						  : (BfiPath){.n_steps = 1, .steps = name_at(s, f, s->chosen[f])};
}

/* A column that was renamed to a dropped name reads it where the row has none of its former names:
 * the source renames before the lake table does. Up to an earlier DROP, it cannot have the name. */
bool
bfi_survey_is_taken(const BfiSurvey *s, int32_t field)
{
	const BfValueMember *m = &s->spec->members[field];

	if (!m->is_named)
		return false;
	if (s->has_former_names && is_taken(s, field, s->chosen[field]))
		return true;
	if (m->former_names == NULL)
		return later_drops(s, s->own[field].steps) > 0;
	return s->chosen[field] == OWN_NAME && later_drops(s, s->own[field].steps) > 1;
}

/* Fails if the row has unread members, and names the first few. */
static BfStatus
refuse_unread(const BfiSurvey *s, BfiSource *value, const BfJsonNode *row, const char *situation,
			  const char *hint, BfError *err)
{
	char names[LISTED_BYTES_MAX + BFI_QUOTE_BYTES + 1];
	size_t n = 0;

	for (const BfJsonNode *m = row + 1; m < row + row->n_nodes && n < LISTED_BYTES_MAX;
		 m += m->n_nodes)
	{
		if (is_read(s, m->name))
			continue;
		if (n > 0)
			names[n++] = ',';
		bfi_quote(m->name, names + n);
		n += strlen(names + n);
	}
	if (n == 0)
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT, "%s that no column reads:%s", situation, names);
	return bfi_misfit(value, hint, err);
}

BfStatus
bfi_survey_row(BfiSurvey *s, BfiSource *value, BfError *err)
{
	const BfJsonNode *row = row_of(value);
	uint64_t shape = 0;

	if (row == NULL)
		return BF_OK;
	for (const BfJsonNode *m = row + 1; m < row + row->n_nodes; m += m->n_nodes)
		shape = bf_hash(shape, m->name.ptr, m->name.len);
	for (char *const *item = s->spec->ignored_members; item != NULL && *item != NULL; item++)
		shape += has_passed(s, *item);
	if (s->has_former_names)
		shape = bf_hash(shape, s->chosen, (size_t) s->spec->schema.n_fields * sizeof *s->chosen);
	s->shape = shape;
	if (s->reads_all || s->shapes[shape % BFI_SURVEY_SHAPES] == shape)
		return BF_OK;
	if (s->spec->envelope != BF_ENVELOPE_NONE)
		BF_TRY(refuse_unread(s, value, row, "the change event has members",
							 "Add or rename the columns of the lake table as in its source, or "
							 "list the members in option \"ignored_members\".",
							 err));
	s->shapes[shape % BFI_SURVEY_SHAPES] = shape;
	for (const BfJsonNode *m = row + 1; s->to->arg != NULL && m < row + row->n_nodes;
		 m += m->n_nodes)
		if (!is_read(s, m->name))
			BF_TRY(s->to->unread(s->to->arg, m->name, err));
	return BF_OK;
}

static uint8_t
state_of_column(const BfiSurvey *s, const BfJsonNode *row, int32_t f)
{
	if (s->paths[f].n_steps != 1 || s->spec->members[f].of_key)
		return 0;
	return bfi_json_member(row, s->paths[f].steps) != NULL && !bfi_survey_is_taken(s, f)
			   ? BF_MEMBER_PRESENT
			   : BF_MEMBER_ABSENT;
}

/* A row tells of a dropped column only until its DROP, and after that of an earlier namesake. */
static uint8_t
state_of_dropped(const BfiSurvey *s, const BfJsonNode *row, char *const *item)
{
	const int64_t dropped_ms = bfi_listed_time(item[1]);

	if (dropped_ms == BFI_NO_TIME || has_passed(s, item[1]))
		return 0;
	for (char *const *other = s->spec->ignored_members; *other != NULL; other++)
		if (bf_ascii_same(*other, *item) && bfi_listed_time(other[1]) < dropped_ms &&
			!has_passed(s, other[1]))
			return 0;
	for (int32_t f = 0; f < s->spec->schema.n_fields; f++)
		if ((s->states[f] & BF_MEMBER_PRESENT) != 0 && bf_ascii_same(s->paths[f].steps, *item))
			return BF_MEMBER_ABSENT | BF_MEMBER_TAKEN;
	return bfi_json_member(row, *item) != NULL ? BF_MEMBER_PRESENT : BF_MEMBER_ABSENT;
}

/* A document of MongoDB is a string, or has the member "_id" if it is flattened. */
void
bfi_survey_states(BfiSurvey *s, const BfiSource *value, uint8_t *states)
{
	const BfJsonNode *row = row_of(value);
	const int32_t n_fields = s->spec->schema.n_fields;

	if (row == NULL || (value->changed == NULL && bfi_json_member(row, "_id") != NULL))
		return;
	for (int32_t i = 0; s->shape != s->states_shape && i < s->n_states; i++)
		s->states[i] = i < n_fields
						   ? state_of_column(s, row, i)
						   : state_of_dropped(s, row, &s->spec->ignored_members[i - n_fields]);
	s->states_shape = s->shape;
	memcpy(states, s->states, (size_t) s->n_states);
}

/* Records of one schema all have the same members, so there a new one can replace another. */
BfStatus
bfi_survey_absent(const BfiSurvey *s, const BfiMemberColumn *c, BfError *err)
{
	BfiSource *value = c->source;
	const BfJsonNode *row = c->member->is_named ? row_of(value) : NULL;
	char name[BFI_QUOTE_BYTES];

	if (row == NULL)
		return BF_OK;
	for (const BfJsonNode *m = row + 1; m < row + row->n_nodes; m += m->n_nodes)
		if (bfi_names_are_alike(c->path.steps, m->name) && !is_read(s, m->name))
		{
			bfi_quote(m->name, name);
			bf_error(err, BF_ERR_CORRUPT, "the record has no member of this name, but one called%s",
					 name);
			return bfi_hinted(err, "Name the member in the column option \"member\".");
		}
	if (!s->spec->is_feed || s->reads_all || s->spec->envelope != BF_ENVELOPE_NONE ||
		bfi_type_of((BfiPlace){&value->document, row}) == NULL)
		return BF_OK;
	return refuse_unread(s, value, row, "the record's schema lacks this member, and has others",
						 "If the member was renamed, rename the column. Otherwise list the others "
						 "in option \"ignored_members\".",
						 err);
}

/* Producers often repeat the record's key in its value. */
BfStatus
bfi_survey_hidden(const BfiSurvey *s, const BfiSource *value, int32_t field, BfView key,
				  BfError *err)
{
	const char *name = s->spec->schema.fields[field].name;
	const bool is_kept = s->reads_all && s->spec->members[field].path == NULL;
	const BfJsonNode *m = is_kept ? NULL : bfi_json_member(row_of(value), name);
	const uint32_t quote = m != NULL && m->kind == BF_JSON_STRING;

	if (m == NULL || is_read(s, m->name) ||
		(strcmp(name, "key") == 0 && key.ptr != NULL && key.len == m->text.len - 2 * quote &&
		 memcmp(key.ptr, m->text.ptr + quote, key.len) == 0))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT,
			 "the record has its own %s, and its value has a member of that name", name);
	err->hint = "Give the column's name to its option \"member\" to read the member, or to its "
				"option \"column_name\" to read the record's own field.";
	return bf_error_column(err, name);
}
