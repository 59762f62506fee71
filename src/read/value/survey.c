/*
 * read/value/survey.c: finds the members of records that no column reads; see BfValueSurvey.
 *
 * Most records of a topic have the same members. So the names of a row are hashed, and compared
 * with the columns only if no recent row had the same hash.
 */
#include "read/value/internal.h"

#include "base/ascii.h"
#include "base/map.h"

BfStatus
bfi_survey_init(BfArena *a, const BfValueSpec *spec, const BfValueSurvey *to, BfiSurvey *s,
				BfError *err)
{
	*s = (BfiSurvey){.to = to};
	BF_NEW(a, s->paths, spec->schema.n_fields, err);
	for (int32_t f = spec->reason_field + 1; f < spec->schema.n_fields - (spec->changes != NULL);
		 f++)
	{
		if (spec->members[f].of_key)
			continue;
		BF_TRY(bfi_path_parse(a, spec->members[f].path, &s->paths[s->n_paths], err));
		s->reads_all |= s->paths[s->n_paths++].n_steps == 0;
	}
	return BF_OK;
}

static bool
is_named(const char *name, BfView member)
{
	return name != NULL && strlen(name) == member.len &&
		   bf_ascii_same_bytes(name, (const char *) member.ptr, member.len);
}

/* Any step of a path counts, because a path may lead through an envelope. Kafka Connect's own
 * members begin with two underscores. */
static bool
is_read(const BfiSurvey *s, BfView member)
{
	for (const BfiPath *p = s->paths; p < s->paths + s->n_paths; p++)
	{
		const char *step = p->steps;

		for (int32_t i = 0; i < p->n_steps; i++, step += strlen(step) + 1)
			if (is_named(step, member))
				return true;
		if (is_named(p->name, member))
			return true;
	}
	return member.len >= 2 && member.ptr[0] == '_' && member.ptr[1] == '_';
}

BfStatus
bfi_survey_row(BfiSurvey *s, const BfiSource *value, BfError *err)
{
	const BfJsonNode *row = value->changed != NULL ? value->changed : bfi_source_content(value);
	uint64_t shape = 0;

	if (s->reads_all || value->top == NULL || row->kind != BF_JSON_OBJECT ||
		(value->changed == NULL && bfi_json_member(row, "op") != NULL &&
		 bfi_json_member(row, "source") != NULL))
		return BF_OK;
	for (const BfJsonNode *m = row + 1; m < row + row->n_nodes; m += m->n_nodes)
		shape = bf_hash(shape, m->name.ptr, m->name.len);
	if (s->shapes[shape % BFI_SURVEY_SHAPES] == shape)
		return BF_OK;
	s->shapes[shape % BFI_SURVEY_SHAPES] = shape;
	for (const BfJsonNode *m = row + 1; m < row + row->n_nodes; m += m->n_nodes)
		if (!is_read(s, m->name))
			BF_TRY(s->to->unread(s->to->arg, m->name, err));
	return BF_OK;
}
