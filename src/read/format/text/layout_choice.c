/*
 * read/format/text/layout_choice.c: see layout_choice.h.
 */
#include "read/format/text/layout_choice.h"

#include "base/text.h"

#define TEXT_BYTES_MAX ((size_t) 1 << 20)

BfStatus
bf_layout_choice_add(BfLayoutChoice *c, const char *file, const BfFileSchema *own, BfError *err)
{
	BfFileSchema *all = &c->all;

	if (own->array_name != NULL && c->single_object == NULL)
	{
		BF_TRY_PTR(c->arena, all->array_name, bf_arena_strdup(c->arena, own->array_name), err);
		c->single_object = file;
	}
	c->has_other_objects |= own->array_name == NULL && own->schema.n_fields > 0;
	if (own->delimiter == 0)
		return BF_OK;
	if (all->delimiter == 0)
		*all = (BfFileSchema){.delimiter = own->delimiter,
							  .has_header = own->has_header,
							  .n_title_lines = own->n_title_lines};
	c->has_delimiters |= own->delimiter != all->delimiter;
	c->has_headers |= own->has_header != all->has_header;
	c->has_titles |= own->n_title_lines != all->n_title_lines;
	all->is_by_position |= own->is_by_position;
	return BF_OK;
}

/* ---- options ---- */

static BfStatus
add_option(const BfLayoutChoice *c, const char *name, const char *value, BfChosenOptions *out,
		   BfError *err)
{
	BfChosenOption *option = &out->all[out->n++];

	BF_ASSERT(out->n <= BF_CHOSEN_OPTIONS_MAX);
	option->name = name;
	BF_TRY_PTR(c->arena, option->value, value, err);
	return BF_OK;
}

static BfStatus
add_layout(const BfLayoutChoice *c, BfChosenOptions *out, BfError *err)
{
	const BfFlatOptions *o = c->options;
	const BfFileSchema *all = &c->all;
	const BfColumnSpelling common = bf_spellings_common(c->spellings, all->delimiter);

	if (o->delimiter == 0 && !c->has_delimiters && all->delimiter != '\n')
		BF_TRY(add_option(c, "delimiter",
						  all->delimiter == '\t' ? "\\t"
												 : bf_arena_printf(c->arena, "%c", all->delimiter),
						  out, err));
	if (o->header == BF_HEADER_AUTO && !c->has_headers)
		BF_TRY(add_option(c, "header", all->has_header ? "true" : "false", out, err));
	if (!o->lines.has_first && !c->has_titles && all->n_title_lines > 0)
		BF_TRY(add_option(c, "skip_lines", bf_arena_printf(c->arena, "%d", all->n_title_lines), out,
						  err));
	if (o->header == BF_HEADER_ON && !o->needs_names && !all->is_by_position)
		BF_TRY(add_option(c, "match_by_name", "true", out, err));
	if (c->has_delimiters || c->has_headers)
		return BF_OK;
	if (common.decimal_separator != NULL)
		BF_TRY(add_option(c, "decimal_separator", common.decimal_separator, out, err));
	if (common.date_order != NULL)
		BF_TRY(add_option(c, "date_order", common.date_order, out, err));
	return BF_OK;
}

/* Each item begins with a comma and a blank: ", a 'x', b 'y'", or only the names. */
static BfStatus
list_options(BfBuffer *b, const BfChosenOptions *of, bool with_values, BfError *err)
{
	for (const BfChosenOption *o = of->all; o < of->all + of->n; o++)
	{
		BF_TRY(bf_buffer_printf(b, err, ", %s", o->name));
		if (with_values)
			BF_TRY(bf_buffer_printf(b, err, " '%s'", o->value));
	}
	return BF_OK;
}

/* ---- the notice ---- */

static BfStatus
put_differences(const BfLayoutChoice *c, BfBuffer *b, BfError *err)
{
	const struct
	{
		bool differs;
		const char *what;
	} all[] = {{c->has_delimiters, "delimiter"},
			   {c->has_headers, "header"},
			   {c->has_titles, "number of skipped titles"}};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		if (all[i].differs)
			BF_TRY(bf_buffer_printf(b, err, "\nThe %s varies, so each file shows its own.",
									all[i].what));
	return BF_OK;
}

static BfStatus
refuse_single_object(const BfLayoutChoice *c, BfError *err)
{
	const char *hint;

	BF_TRY_PTR(c->arena, hint,
			   bf_arena_printf(c->arena,
							   "Set option \"array_path\" to '%s' for a row of each element, or to "
							   "'$' for a row of the whole object.",
							   c->all.array_name),
			   err);
	bf_error(err, BF_ERR_VALUE, "the object can be one row, or have the rows in an array");
	err->hint = hint;
	return bf_error_object(err, c->single_object);
}

static BfStatus
tell(const BfLayoutChoice *c, const char *table, const BfChosenOptions *out, BfNotices *notices,
	 BfError *err)
{
	const char *options, *details, *hints;
	BfChoiceTexts t;

	BF_TRY(bf_buffer_new(c->arena, TEXT_BYTES_MAX, &t.options, err));
	BF_TRY(bf_buffer_new(c->arena, TEXT_BYTES_MAX, &t.detail, err));
	BF_TRY(bf_buffer_new(c->arena, TEXT_BYTES_MAX, &t.hint, err));
	BF_TRY(list_options(t.options, out, true, err));
	BF_TRY(put_differences(c, t.detail, err));
	/* Files from several sources say nothing about each other's spelling. */
	if (!c->has_delimiters && !c->has_headers)
		BF_TRY(bf_spellings_choose(c->spellings, c->all.delimiter, t, err));
	BF_TRY(bf_text_end(t.options, &options, err));
	BF_TRY(bf_text_end(t.detail, &details, err));
	BF_TRY(bf_text_end(t.hint, &hints, err));
	if (options[0] != '\0')
		bf_notice(notices, "table \"%s\" gets the options%s", table, options + 1);
	else if (details[0] != '\0')
		bf_notice(notices, "check how table \"%s\" reads its files", table);
	if (details[0] != '\0')
		bf_notice_detail(notices, "%s", details + 1);
	if (hints[0] != '\0')
		bf_notice_hint(notices, "%s", hints + 1);
	return BF_OK;
}

static bool
has_column_options(const BfLayoutChoice *c)
{
	for (int32_t i = 0; i < c->spellings.n; i++)
		if (bf_spelling_names(&c->spellings.columns[i]) != NULL)
			return true;
	return false;
}

BfStatus
bf_layout_choice_finish(const BfLayoutChoice *c, const char *table, BfChosenOptions *out,
						BfNotices *notices, BfError *err)
{
	const char *names;
	BfBuffer *b;

	if (c->single_object != NULL && !c->has_other_objects)
		return refuse_single_object(c, err);
	if (c->all.delimiter != 0)
		BF_TRY(add_layout(c, out, err));
	BF_TRY(tell(c, table, out, notices, err));
	if (out->n == 0 && (c->options->json || !has_column_options(c)))
		return BF_OK;
	BF_TRY(bf_buffer_new(c->arena, TEXT_BYTES_MAX, &b, err));
	BF_TRY(list_options(b, out, false, err));
	if (has_column_options(c))
		BF_TRY(bf_text_put(b, ", " BF_INFERRED_COLUMNS, err));
	BF_TRY(bf_text_end(b, &names, err));
	return add_option(c, "inferred_options", names + strlen(", "), out, err);
}
