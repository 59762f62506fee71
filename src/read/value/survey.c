/*
 * read/value/survey.c: compares the members of a row with the names that the columns read; see
 * internal.h.
 *
 *   - A column's former name is read where a record still has it (member_names.h).
 *   - An unread member is reported (BfValueSurvey). In a change event it is a column that the table
 *     lacks, and stops the feed.
 *   - Letter case counts where it tells two columns, or two members of the row, apart.
 *   - An absent member is doubtful if an unread one may be it under another name.
 *   - A field of the log is doubtful if an unread member has its name.
 *
 * Most records of a topic have the same members. So the names of a row are hashed, and searched for
 * unread ones only if no recent row had the same hash.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/map.h"
#include "base/minmax.h"

#define LISTED_BYTES_MAX 160
#define UNREAD_HINT                                                                              \
	"Add or rename the columns of the lake table as in its source, with the source's defaults, " \
	"or list the members in option \"ignored_members\"."
#define LATE_DROP_HINT                                                                            \
	UNREAD_HINT " If the source has dropped a column later than the lake table, put the time of " \
				"that DROP behind its name in option \"dropped_columns\" instead."

static bool
is_named(const char *name, BfView member, bool is_exact)
{
	return name != NULL && strlen(name) == member.len &&
		   bf_ascii_same_bytes(name, (const char *) member.ptr, member.len) &&
		   !(is_exact && bfi_differs_in_case(name, member));
}

/* Does the row also have the name of its member in another letter case? */
static bool
has_two_spellings(const BfJsonNode *row, BfView name)
{
	for (const BfJsonNode *m = row + 1; name.len > 0 && m < row + row->n_nodes; m += m->n_nodes)
		if (m->name.len == name.len && memcmp(m->name.ptr, name.ptr, name.len) != 0 &&
			bf_ascii_same_bytes((const char *) m->name.ptr, (const char *) name.ptr, name.len))
			return true;
	return false;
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

BfStatus
bfi_survey_init(BfArena *a, const BfValueSpec *spec, const BfValueSurvey *to, BfiSurvey *s,
				BfError *err)
{
	*s = (BfiSurvey){.spec = spec, .to = to};
	BF_TRY(bf_member_names_init(a, spec, &s->names, err));
	s->chooses_paths = s->names.n > 0;
	BF_NEW(a, s->own, s->names.n_columns, err);
	BF_NEW(a, s->paths, s->names.n_columns, err);
	BF_NEW(a, s->states, BF_MEMBER_BYTES * s->names.n_columns, err);
	for (int32_t f = spec->reason_field + 1; f < spec->schema.n_fields; f++)
	{
		const BfValueMember *m = &spec->members[f];

		if (m->path == NULL)
			continue;
		BF_TRY(bfi_path_parse(a, m->path, &s->own[f], err));
		s->own[f].is_exact = !m->of_key && bfi_name_is_exact(spec, bfi_name_read_by(spec, f));
		s->chooses_paths |= s->own[f].is_exact;
		s->paths[f] = s->own[f];
		s->reads_all |= !m->of_key && reads_whole_row(&s->own[f]);
	}
	return BF_OK;
}

/* Returns the first of the two members that is a number, or -1. */
static int64_t
number_in(const BfJsonNode *first, const BfJsonNode *second)
{
	const BfJsonNode *n = first != NULL && first->kind == BF_JSON_NUMBER ? first : second;
	int64_t value;

	return n != NULL && bf_ascii_number(n->text.ptr, n->text.len, INT64_MAX, &value) == n->text.len
			   ? value
			   : -1;
}

/* A snapshot's row has no time in its source's log, so that of the connector counts.
 * ExtractNewRecordState can add the source's time to the row. */
void
bfi_survey_place(BfiSurvey *s, const BfiSource *value, BfEventPlace of_record)
{
	const BfJsonNode *event = value->top != NULL ? bfi_source_content(value) : NULL;
	const BfJsonNode *source = bfi_json_member(event, "source");
	const bool is_of_snapshot =
		value->changed != NULL && bfi_json_is_string(bfi_json_member(event, "op"), "r");
	const int64_t ms =
		number_in(bfi_json_member(event, is_of_snapshot ? "ts_ms" : "__source_ts_ms"),
				  bfi_json_member(source, "ts_ms"));

	s->place = of_record;
	s->place.position = number_in(bfi_json_member(source, "lsn"), bfi_json_member(source, "pos"));
	s->has_source_time = ms >= 0;
	if (s->has_source_time)
		s->place.source_ms = ms;
}

static bool
is_ignored(const BfiSurvey *s, BfView member)
{
	for (char *const *name = s->spec->ignored_members; name != NULL && *name != NULL; name++)
		if (is_named(*name, member, false))
			return true;
	return false;
}

/* Any step of a path counts, because a path may lead through an envelope. Kafka Connect's own
 * members begin with two underscores. A column that has neither of two spellings could read the
 * wrong one, so they cannot be ignored. */
static bool
is_read(const BfiSurvey *s, const BfJsonNode *row, BfView member)
{
	const bool is_exact = has_two_spellings(row, member);

	for (const BfiPath *p = s->paths; p < s->paths + s->names.n_columns; p++)
	{
		const char *step = p->steps;

		for (int32_t i = 0; i < p->n_steps; i++, step += strlen(step) + 1)
			if (is_named(step, member, is_exact || p->is_exact))
				return true;
		if (is_named(p->name, member, is_exact || p->is_exact))
			return true;
		if (is_exact && !p->is_exact && p->n_steps == 1 && is_named(p->steps, member, false) &&
			bfi_json_spelled(row, p->steps, true) == NULL)
			return false;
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

void
bfi_survey_names(BfiSurvey *s, const BfiSource *value)
{
	bf_member_names_choose(&s->names, row_of(value), &s->place, s->has_source_time);
	for (int32_t f = 0; f < s->names.n_columns; f++)
	{
		const BfMemberName *name = bf_member_names_held(&s->names, f);

		s->paths[f] = name != NULL
						  ? (BfiPath){.n_steps = 1, .steps = name->text, .is_exact = name->is_exact}
						  : s->own[f];
	}
}

/* Does the row have a name that nothing but a dropped column has had, after the time of its DROP?
 */
static bool
awaits_drop(const BfiSurvey *s)
{
	for (const BfMemberName *name = s->names.names; name < s->names.names + s->names.n; name++)
		if (name->is_in_row && name->next == NULL && s->place.source_ms > name->until_ms)
			return true;
	return false;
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
		if (is_read(s, row, m->name))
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

/* Names that differ in case count as one that has passed from column to column (member_names.h). A
 * row that has both disproves that. */
static BfStatus
check_former_names(const BfiSurvey *s, BfiSource *value, const BfJsonNode *row, BfError *err)
{
	for (const BfMemberName *name = s->names.names; name < s->names.names + s->names.n; name++)
		if (name->is_in_row && name->next != NULL && strcmp(name->text, name->next->text) != 0 &&
			has_two_spellings(row, bfi_json_member(row, name->text)->name))
		{
			bf_error(err, BF_ERR_CORRUPT, "the record has two spellings of the former name %s",
					 name->text);
			return bfi_misfit(value,
							  "Drop the feed, and create it again with the former name in option "
							  "\"ignored_members\". Then take another snapshot of the source.",
							  err);
		}
	return BF_OK;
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
	if (s->chooses_paths)
		shape =
			bf_hash(shape, s->names.stages, (size_t) s->names.n_columns * sizeof *s->names.stages);
	s->shape = shape;
	BF_TRY(check_former_names(s, value, row, err));
	if (s->reads_all || s->shapes[shape % BFI_SURVEY_SHAPES] == shape)
		return BF_OK;
	if (s->spec->envelope != BF_ENVELOPE_NONE)
		BF_TRY(refuse_unread(s, value, row, "the change event has members",
							 awaits_drop(s) ? LATE_DROP_HINT : UNREAD_HINT, err));
	s->shapes[shape % BFI_SURVEY_SHAPES] = shape;
	for (const BfJsonNode *m = row + 1; s->to->arg != NULL && m < row + row->n_nodes;
		 m += m->n_nodes)
		if (!is_read(s, row, m->name))
			BF_TRY(s->to->unread(s->to->arg, m->name, err));
	return BF_OK;
}

/* Returns the step of a path that names a member of the row, or NULL. */
static const char *
member_in_row(const BfiPath *p)
{
	const char *step = p->steps;

	for (int32_t i = 1;
		 i < p->n_steps && (strcmp(step, "payload") == 0 || strcmp(step, "after") == 0); i++)
		step += strlen(step) + 1;
	return p->n_steps > 0 ? step : NULL;
}

/* A stage is only told if the row shows it: by the column's name, or because the column is gone. */
static uint8_t
state_of(const BfiSurvey *s, const BfJsonNode *row, int32_t f)
{
	const BfMemberName *held = bf_member_names_held(&s->names, f);
	const char *name = member_in_row(&s->own[f]);
	const int32_t stage = BF_MIN(BF_MAX(s->names.stages[f], 0), BF_MEMBER_STAGE_MAX)
						  << BF_MEMBER_STAGE_SHIFT;

	if (held != NULL)
		return (uint8_t) (BF_MEMBER_PRESENT | stage |
						  (held->until_ms < BF_NO_TIME ? BF_MEMBER_LOST_NAME : 0));
	if (f >= s->spec->schema.n_fields)
		return (uint8_t) (BF_MEMBER_ABSENT | stage);
	return name != NULL && !bfi_survey_is_taken(s, f) &&
				   (bfi_json_spelled(row, name, s->own[f].is_exact) != NULL ||
					(s->own[f].name != NULL &&
					 bfi_json_spelled(row, s->own[f].name, s->own[f].is_exact) != NULL))
			   ? BF_MEMBER_PRESENT
			   : BF_MEMBER_ABSENT;
}

/* A name that has passed on may be another column's, and Protobuf's fields have no fixed order. */
static uint16_t
rank_of(const BfiSurvey *s, const BfJsonNode *row, int32_t f)
{
	const BfMemberName *held = bf_member_names_held(&s->names, f);
	const char *name = member_in_row(&s->paths[f]);
	const BfJsonNode *member = NULL;
	uint16_t rank = 1;

	if ((s->states[f] & BF_MEMBER_PRESENT) != 0 && (held == NULL || held->next == NULL) &&
		name != NULL && s->spec->value.encoding.format != BF_VALUES_PROTOBUF &&
		bf_member_names_is_always_sent(&s->names, f))
		member = bfi_json_member(row, name);
	if (member == NULL)
		return 0;
	for (const BfJsonNode *m = row + 1; m < member && rank < UINT16_MAX; m += m->n_nodes)
		rank++;
	return rank;
}

/* A document of MongoDB is a string, or has the member "_id" if it is flattened. */
void
bfi_survey_states(BfiSurvey *s, const BfiSource *value, uint8_t *states)
{
	const BfJsonNode *row = row_of(value);

	if (row == NULL || (value->changed == NULL && bfi_json_member(row, "_id") != NULL))
		return;
	for (int32_t f = 0; s->shape != s->states_shape && f < s->names.n_columns; f++)
	{
		uint16_t rank;

		s->states[f] = state_of(s, row, f);
		rank = rank_of(s, row, f);
		memcpy(s->states + s->names.n_columns + (size_t) f * sizeof rank, &rank, sizeof rank);
	}
	s->states_shape = s->shape;
	memcpy(states, s->states, BF_MEMBER_BYTES * (size_t) s->names.n_columns);
}

static bool
is_name_of_column(const BfValueSpec *spec, BfView member)
{
	for (int32_t f = spec->reason_field + 1; f < spec->schema.n_fields; f++)
		if (spec->members[f].is_named && is_named(bfi_name_read_by(spec, f), member, true))
			return true;
	return false;
}

/* An option that names another spelling does not tell whether the column should read that too. */
static bool
may_be_meant(const BfiSurvey *s, const BfiMemberColumn *c, const BfJsonNode *row, BfView member)
{
	if (c->path.is_exact && bfi_differs_in_case(c->path.steps, member) &&
		!is_name_of_column(s->spec, member))
		return true;
	return bfi_names_are_alike(c->path.steps, member) && !is_read(s, row, member);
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
		if (may_be_meant(s, c, row, m->name))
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

	if (m == NULL || is_read(s, row_of(value), m->name) ||
		(strcmp(name, "key") == 0 && key.ptr != NULL && key.len == m->text.len - 2 * quote &&
		 memcmp(key.ptr, m->text.ptr + quote, key.len) == 0))
		return BF_OK;
	bf_error(err, BF_ERR_CORRUPT,
			 "the record has its own %s, and its value has a member of that name", name);
	err->hint = "Give the column's name to its option \"member\" to read the member, or to its "
				"option \"column_name\" to read the record's own field.";
	return bf_error_column(err, name);
}
