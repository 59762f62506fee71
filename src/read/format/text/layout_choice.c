/*
 * read/format/text/layout_choice.c: see layout_choice.h.
 */
#include "read/format/text/layout_choice.h"

#include "base/text.h"

#define TEXT_BYTES_MAX ((size_t) 1 << 20)

static void
note_first(const char **first, bool has_doubt, const char *file)
{
	if (has_doubt && *first == NULL)
		*first = file;
}

static BfStatus
add_spellings(BfLayoutChoice *c, const BfFileSchema *own, BfError *err)
{
	if (c->commas.n == 0)
		bf_map_init(&c->commas, c->arena, 0);
	for (const BfFlatSpelling *s = own->spellings; s < own->spellings + own->n_spellings; s++)
	{
		int64_t *has_comma;

		c->n_without_comma += bf_map_find_number(&c->commas, s->column) == NULL;
		BF_TRY(bf_map_put_number(&c->commas, s->column, false, &has_comma, err));
		c->n_without_comma -= s->has_comma && !*has_comma;
		*has_comma |= s->has_comma;
	}
	return BF_OK;
}

BfStatus
bf_layout_choice_add(BfLayoutChoice *c, const char *file, const BfFileSchema *own, BfError *err)
{
	BfFileSchema *all = &c->all;

	if (own->array_name != NULL && c->single_object == NULL)
		BF_TRY_PTR(c->arena, all->array_name, bf_arena_strdup(c->arena, own->array_name), err);
	note_first(&c->single_object, own->array_name != NULL, file);
	note_first(&c->partial, own->is_partial && c->options->json, file);
	note_first(&c->without_header, own->lacks_header, file);
	note_first(&c->doubted_header, own->doubts_header, file);
	note_first(&c->blank_delimiter, own->has_blank_delimiter, file);
	note_first(&c->second_header, own->has_second_header, file);
	if (own->delimiter == 0)
		return BF_OK;
	if (all->delimiter == 0)
		*all = (BfFileSchema){.delimiter = own->delimiter,
							  .has_header = own->has_header,
							  .n_title_lines = own->n_title_lines};
	c->has_delimiters |= own->delimiter != all->delimiter;
	c->has_headers |= own->has_header != all->has_header;
	c->has_titles |= own->n_title_lines != all->n_title_lines;
	all->has_point |= own->has_point;
	all->has_comma |= own->has_comma;
	all->has_day_first |= own->has_day_first;
	all->has_month_first |= own->has_month_first;
	all->has_either_first |= own->has_either_first;
	return add_spellings(c, own, err);
}

/* ---- options ---- */

/* Only between semicolons does one column's decimal comma make thousands of another's 1.234. */
static bool
may_have_both(const BfLayoutChoice *c)
{
	return c->all.has_comma &&
		   (c->all.has_point || (c->n_without_comma > 0 && c->all.delimiter != ';'));
}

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
	if (c->has_delimiters || c->has_headers)
		return BF_OK;
	if (o->decimal_separator == 0 && (all->has_comma ? !may_have_both(c) : all->has_point))
		BF_TRY(add_option(c, "decimal_separator", all->has_point ? "." : ",", out, err));
	if (o->date_order == BF_DATES_UNORDERED && o->date_format == NULL &&
		all->has_day_first != all->has_month_first)
		BF_TRY(add_option(c, "date_order", all->has_day_first ? "dmy" : "mdy", out, err));
	return BF_OK;
}

/* "a 'x', b 'y'", or only the names. */
static BfStatus
list_options(BfArena *a, const BfChosenOptions *of, bool with_values, const char **out,
			 BfError *err)
{
	BfBuffer *b;

	BF_TRY(bf_buffer_new(a, TEXT_BYTES_MAX, &b, err));
	for (const BfChosenOption *o = of->all; o < of->all + of->n; o++)
	{
		BF_TRY(bf_buffer_printf(b, err, "%s%s", o > of->all ? ", " : "", o->name));
		if (with_values)
			BF_TRY(bf_buffer_printf(b, err, " '%s'", o->value));
	}
	return bf_text_end(b, out, err);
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
			   {c->has_titles, "number of skipped titles"},
			   {may_have_both(c) && c->options->decimal_separator == 0, "decimal separator"},
			   {c->all.has_day_first && c->all.has_month_first &&
					c->options->date_order == BF_DATES_UNORDERED,
				"order of day and month"}};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		if (all[i].differs)
			BF_TRY(bf_buffer_printf(b, err, "\nThe %s varies, so each file shows its own.",
									all[i].what));
	if (c->options->decimal_separator == 0 && c->all.has_comma && !may_have_both(c) &&
		c->n_without_comma > 0 && !c->has_delimiters && !c->has_headers)
		BF_TRY(bf_text_put(
			b,
			"\nA column has values such as 1.234 and no decimal comma. They are read as "
			"thousands, because other columns have one. If they are fractions, declare that column "
			"as text and cast it.",
			err));
	if (c->all.has_either_first && !c->all.has_day_first && !c->all.has_month_first &&
		c->options->date_order == BF_DATES_UNORDERED && c->options->date_format == NULL)
		return bf_text_put(b,
						   "\nNo date shows whether the day or the month comes first, so queries "
						   "need option \"date_order\".",
						   err);
	return BF_OK;
}

/* Each line of the detail and of the hint begins with a line end. */
static BfStatus
put_doubts(const BfLayoutChoice *c, BfBuffer *detail, BfBuffer *hint, BfError *err)
{
	const struct
	{
		const char *file;
		const char *doubt;
		const char *hint;
	} all[] = {{c->without_header, "the first line is read as data",
				"If it is a header, create the table with option \"header\" set to true."},
			   {c->doubted_header, "the first line is read as the header",
				"If it is data, create the table with option \"header\" set to false."},
			   {c->second_header, "the first row may hold units or more names, but is read as data",
				"If it belongs to the header, create the table with option \"header\" set to 2."},
			   {c->blank_delimiter, "each line is read as one field",
				"If single blanks separate the fields, create the table with option \"delimiter\" "
				"set to ' '."},
			   {c->partial, "only the first objects were read, so a later member has no column",
				"ALTER FOREIGN TABLE can add a column for it."}};

	for (size_t i = 0; i < sizeof all / sizeof *all; i++)
		if (all[i].file != NULL)
		{
			BF_TRY(bf_buffer_printf(detail, err, "\nIn \"%s\", %s.", all[i].file, all[i].doubt));
			BF_TRY(bf_buffer_printf(hint, err, "\n%s", all[i].hint));
		}
	if (c->single_object == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_printf(detail, err,
							"\nIn \"%s\", an object with an array of objects is one row.",
							c->single_object));
	return bf_buffer_printf(hint, err,
							"\nFor a row of each element, create the table with option "
							"\"array_path\" set to '%s'.",
							c->all.array_name);
}

static BfStatus
tell(const BfLayoutChoice *c, const char *table, const BfChosenOptions *out, BfNotices *notices,
	 BfError *err)
{
	const char *options, *details, *hints;
	BfBuffer *detail, *hint;

	BF_TRY(bf_buffer_new(c->arena, TEXT_BYTES_MAX, &detail, err));
	BF_TRY(bf_buffer_new(c->arena, TEXT_BYTES_MAX, &hint, err));
	BF_TRY(put_differences(c, detail, err));
	if (c->infers_columns)
		BF_TRY(put_doubts(c, detail, hint, err));
	BF_TRY(list_options(c->arena, out, true, &options, err));
	BF_TRY(bf_text_end(detail, &details, err));
	BF_TRY(bf_text_end(hint, &hints, err));
	if (out->n > 0)
		bf_notice(notices, "table \"%s\" gets the options %s", table, options);
	else if (details[0] != '\0')
		bf_notice(notices, "check how table \"%s\" reads its files", table);
	if (details[0] != '\0')
		bf_notice_detail(notices, "%s", details + 1);
	if (hints[0] != '\0')
		bf_notice_hint(notices, "%s", hints + 1);
	return BF_OK;
}

BfStatus
bf_layout_choice_finish(const BfLayoutChoice *c, const char *table, BfChosenOptions *out,
						BfNotices *notices, BfError *err)
{
	const char *names;

	if (c->all.delimiter != 0)
		BF_TRY(add_layout(c, out, err));
	BF_TRY(tell(c, table, out, notices, err));
	if (out->n == 0)
		return BF_OK;
	BF_TRY(list_options(c->arena, out, false, &names, err));
	return add_option(c, "inferred_options", names, out, err);
}
