/*
 * read/flat/envelope.c: the array of rows inside a JSON document (option array_path); see
 * internal.h.
 *
 * The text around the array can have any size, so it is not parsed. Only its brackets, its strings
 * and the names on the path are followed. A file may have several documents, such as the pages of
 * an API, and each must have the array.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

/* A longer string is no step of a path. */
#define NAME_BYTES_MAX 1024

static const char *
next_step(const BfiEnvelope *e)
{
	const char *step = e->path.steps;

	for (int32_t i = 1; i < e->n_on_path; i++)
		step += strlen(step) + 1;
	return step;
}

static bool
is_on_path(const BfiEnvelope *e)
{
	return e->depth == e->n_on_path;
}

/* Moves to an element of an array on the path, or with -1 to a member of an object. */
static void
begin_element(BfiEnvelope *e, int64_t index)
{
	const char *step = next_step(e);
	int64_t wanted = -1;

	e->index = index;
	e->value_matches = index >= 0 &&
					   bf_ascii_number(step, strlen(step), INT64_MAX, &wanted) == strlen(step) &&
					   wanted == index;
}

/* Is the string at the input's position the path's next step? */
static bool
is_next_step(BfFlatFile *f)
{
	BfiSource *s = &f->values.source;
	const size_t left = bfi_input_left(&f->in);
	const char *step = next_step(&f->envelope);
	BfCursor c = bf_cursor(f->in.pos, left < NAME_BYTES_MAX ? left : NAME_BYTES_MAX, 0);
	const BfJsonNode *node;
	BfError ignored;
	BfView name;

	bf_arena_reset(s->of_record);
	return bfi_json_parse_at(s->of_record, &c, s->document.nodes, &node, &ignored) == BF_OK &&
		   bfi_json_string(s->of_record, node, &name, &ignored) == BF_OK &&
		   name.len == strlen(step) && memcmp(name.ptr, step, name.len) == 0;
}

static BfStatus
refuse_document(const BfFlatFile *f, BfError *err)
{
	return bfi_input_fail(&f->in, f->in.pos, "the document has no array at the given path",
						  "Correct option \"array_path\", or drop it if the file's own objects are "
						  "the rows.",
						  err);
}

/* A character outside of strings, other than the array's own bracket. */
static BfStatus
follow(BfFlatFile *f, uint8_t c, BfError *err)
{
	BfiEnvelope *e = &f->envelope;
	const bool enters = e->depth == 0 || (e->value_matches && e->n_on_path < e->path.n_steps);

	e->value_matches = false;
	if (c == '{' || c == '[')
	{
		e->has_array &= e->depth++ > 0;
		e->n_on_path += enters;
		if (enters)
			begin_element(e, c == '[' ? 0 : -1);
	}
	else if (e->depth == 0)
		return bfi_input_fail(&f->in, f->in.pos, "a JSON object is expected", NULL, err);
	else if (c == '}' || c == ']')
	{
		e->index = is_on_path(e) ? -1 : e->index;
		e->n_on_path -= is_on_path(e);
		if (--e->depth == 0 && !e->has_array)
			return refuse_document(f, err);
	}
	else if (c == '"')
	{
		e->in_string = true;
		e->name_matches = is_on_path(e) && is_next_step(f);
	}
	else if (c == ':' && is_on_path(e))
		e->value_matches = e->name_matches;
	else if (c == ',' && is_on_path(e) && e->index >= 0)
		begin_element(e, e->index + 1);
	return BF_OK;
}

BfStatus
bfi_envelope_seek(BfFlatFile *f, bool *found, BfError *err)
{
	BfiEnvelope *e = &f->envelope;
	BfiTextInput *in = &f->in;

	for (*found = false; in->pos < in->end; in->pos++)
	{
		const uint8_t c = *in->pos;

		if (e->in_string)
		{
			e->in_string = e->is_escaped || c != '"';
			e->is_escaped = !e->is_escaped && c == '\\';
		}
		else if (c == '[' && e->value_matches && e->n_on_path == e->path.n_steps)
		{
			e->value_matches = false;
			*found = e->has_array = true;
			return BF_OK;
		}
		else if (c == '"' && bfi_input_left(in) < NAME_BYTES_MAX && !in->at_end)
			return BF_OK;
		else if (!bf_ascii_space(c))
			BF_TRY(follow(f, c, err));
	}
	return in->at_end && e->depth > 0
			   ? bfi_input_fail(in, in->pos, "the file ends inside an object", NULL, err)
			   : BF_OK;
}
