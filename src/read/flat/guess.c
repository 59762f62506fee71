/*
 * read/flat/guess.c: the columns of a file, from its first records; see flat.h.
 *
 * A column gets a type only if no value that was seen would lose something by it. Text loses
 * nothing.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"
#include "base/minmax.h"

#define READ_BYTES ((size_t) 256 << 10)
/* A column with so many more words than values is text, and nobody needs to hear why. */
#define WORDS_LEAD_MAX 100
#define FOOTNOTES_MAX 20
#define HEADER_LINES_MAX 3
#define OCTET_MAX 255
#define TABLE_COLUMNS_MAX 1600 /* of PostgreSQL */
#define PATH_BYTES_MAX 200

/* What a column's values were besides their kinds. */
typedef struct Seen
{
	/* A NaN or an Infinity, which are words unless they stand beside values. */
	char not_finite[BF_FLAT_VALUE_BYTES];
	bool has_nan;	/* or another of these words that is no date */
	bool fractions; /* values that show the groups to be thousands */
	/* The first value with digits in groups, as lists, addresses and telephone numbers have them.
	 */
	char groups[BF_FLAT_VALUE_BYTES];
	uint8_t groups_separator; /* with which they would be a number; 0: the option does not help */
	BfType unformatted;		  /* without the option date_format */
	int64_t first_word;		  /* the number of its record, from 1; 0: there is none */
	int64_t last_word;
} Seen;

typedef struct Guesser
{
	BfArena *arena;
	BfFlatFile *file;
	const BfFlatOptions *options;
	BfFlatGuess *out;
	BfSchema *schema;
	Seen *seen;
	int64_t n_records;
	int64_t first_typed; /* the number of the first CSV record that has a typed cell */
	BfMap numbers;		 /* JSON: of fields, by name */
} Guesser;

typedef BfStatus (*RecordVisitor)(Guesser *g, BfError *err);

bool
bf_flat_same_name(const BfFlatOptions *options, const char *a, const char *b)
{
	int64_t (*const hash)(BfView) = options->json ? bfi_json_name_hash : bfi_name_hash;

	return hash((BfView){(const uint8_t *) a, (uint32_t) strlen(a)}) ==
		   hash((BfView){(const uint8_t *) b, (uint32_t) strlen(b)});
}

static void
widen(BfField *f, BfKind kind)
{
	f->type =
		bf_flat_wider(f->type, (BfType){.kind = kind, .length = kind == BF_KIND_UUID ? 16 : 0});
}

static bool
is_number(BfKind kind)
{
	return kind == BF_KIND_INT64 || kind == BF_KIND_DECIMAL;
}

static bool
is_time(BfKind kind)
{
	return kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ;
}

static bool
has_infinities(BfKind kind)
{
	return is_time(kind) && kind != BF_KIND_TIME;
}

/* ---- values ---- */

static bool
is_settled_text(const Guesser *g, int32_t i)
{
	const BfFlatObstacles *o = &g->out->obstacles[i];

	return o->n_words > o->n_values + WORDS_LEAD_MAX;
}

/* STRING: the option rules the text out as a date. NULL: the option says nothing about it. */
static BfKind
formatted_kind(const BfFlatOptions *options, BfView text)
{
	char room[BFI_SCALAR_BYTES];
	const BfView iso = bfi_date_reformat(options->date_format, text, room);

	if (iso.ptr != NULL)
		return bfi_text_kind(iso);
	return options->date_format != NULL && bfi_date_needs_order(text) &&
				   is_time(bfi_text_kind(text))
			   ? BF_KIND_STRING
			   : BF_KIND_NULL;
}

/* `kind` is the value's without the option date_format. */
static void
add_value(const Guesser *g, int32_t i, BfView text, BfKind kind)
{
	BfField *f = &g->schema->fields[i];
	BfFlatObstacles *o = &g->out->obstacles[i];
	Seen *seen = &g->seen[i];
	const BfKind formatted = formatted_kind(g->options, text);
	const bool was_text = f->type.kind == BF_KIND_STRING;

	seen->unformatted = bf_flat_wider(seen->unformatted, (BfType){.kind = kind});
	kind = formatted != BF_KIND_NULL ? formatted : kind;
	widen(f, kind);
	if (kind == BF_KIND_STRING)
	{
		if (bfi_obstacles_note(o, g->options, text))
			seen->last_word = g->n_records;
		if (seen->first_word == 0)
			seen->first_word = seen->last_word;
		return;
	}
	o->n_values += is_number(kind) || is_time(kind);
	o->n_words += kind == BF_KIND_BOOL || kind == BF_KIND_UUID;
	if (!was_text && f->type.kind == BF_KIND_STRING)
		bfi_quote(text, o->first);
}

/* Numbers of which only some look like the dates of the option stay numbers. */
static void
finish_column(const Guesser *g, int32_t i)
{
	BfField *f = &g->schema->fields[i];
	BfFlatObstacles *o = &g->out->obstacles[i];
	const Seen *seen = &g->seen[i];
	const int64_t n_last = g->n_records + 1 - seen->first_word;

	if (f->type.kind == BF_KIND_STRING && is_number(seen->unformatted.kind))
		f->type = seen->unformatted;
	if (seen->not_finite[0] != '\0' && (seen->has_nan || !has_infinities(f->type.kind)))
	{
		widen(f,
			  f->type.kind == BF_KIND_NULL || g->options->json ? BF_KIND_STRING : BF_KIND_DECIMAL);
		if (f->type.kind == BF_KIND_STRING && o->first[0] == '\0')
			memcpy(o->first, seen->not_finite, sizeof o->first);
	}
	if (seen->groups[0] != '\0' && !seen->fractions && !is_time(f->type.kind))
	{
		widen(f, BF_KIND_STRING);
		o->decimal_separator = seen->groups_separator;
		o->needs_type |= seen->groups_separator == 0;
		if (o->first[0] == '\0')
			memcpy(o->first, seen->groups, sizeof o->first);
	}
	if (g->options->json || seen->first_word == 0)
		return;
	if (g->out->has_header && seen->last_word < BF_MIN(g->first_typed, HEADER_LINES_MAX))
		o->header_lines = (int32_t) BF_MIN(g->first_typed, HEADER_LINES_MAX);
	/* Footnotes and the labels of totals stand in the first column. */
	if (i == 0 && !g->out->is_partial && n_last <= FOOTNOTES_MAX &&
		(n_last == o->n_words || 2 * n_last < g->n_records))
		o->last_lines = (int32_t) n_last;
}

/* ---- CSV ---- */

/* Four groups between points, as in an IP address. */
static bool
may_be_address(BfView text)
{
	int32_t n = 0;

	for (uint32_t at = 0; at < text.len; at++, n++)
	{
		int64_t octet;

		at += (uint32_t) bf_ascii_number(text.ptr + at, text.len - at, OCTET_MAX, &octet);
		if (octet < 0 || (at < text.len && text.ptr[at] != '.'))
			return false;
	}
	return n == 4;
}

/* The option decimal_separator makes numbers of groups, except of those that it says nothing about.
 */
static void
note_groups(const Guesser *g, BfView text, Seen *seen)
{
	const bool has_point = memchr(text.ptr, '.', text.len) != NULL;
	const bool has_comma = memchr(text.ptr, ',', text.len) != NULL;
	const bool option_helps = (has_point || has_comma) && !may_be_address(text);

	if ((g->options->decimal_separator != 0 && option_helps) || bfi_json_number(text) == text.len ||
		(has_point && has_comma) || (has_comma && g->file->layout.dialect.delimiter != ',') ||
		(has_point && bfi_number_separator(text) == '.'))
		seen->fractions = true;
	else if (seen->groups[0] == '\0')
	{
		bfi_quote(text, seen->groups);
		if (option_helps)
			seen->groups_separator = bfi_number_separator(text) == ',' ? ',' : '.';
	}
}

static void
add_cell(const Guesser *g, int32_t i, BfView cell)
{
	char room[BFI_SCALAR_BYTES];
	char number[BFI_SCALAR_BYTES];
	const BfView text = bfi_number_unwrap(g->options->number_symbols, cell, room);
	const BfKind kind = bfi_text_kind(text);
	Seen *seen = &g->seen[i];

	seen->fractions |= text.ptr != cell.ptr;
	if (kind == BF_KIND_DECIMAL)
		note_groups(g, text, seen);
	if (is_number(kind) || is_time(kind))
		g->out->readings[i] |= bfi_readings_of(text, is_time(kind));
	if (kind == BF_KIND_STRING && bf_ascii_letter(text.ptr[text.len - 1]) &&
		bfi_number_text(text, number) && bf_ascii_letter(number[number[0] == '-']))
	{
		bfi_quote(text, seen->not_finite);
		seen->has_nan |= bfi_time_infinity(text) == 0;
	}
	else
		add_value(g, i, text, kind);
}

static BfStatus
add_record(Guesser *g, BfError *err)
{
	const BfiRecord *r = &g->file->record;

	(void) err;
	for (int32_t i = 0; g->first_typed == 0 && i < r->n; i++)
		if (bfi_cell_is_typed(&r->cells[i]))
			g->first_typed = g->n_records;
	for (int32_t i = 0; i < r->n; i++)
		if (!is_settled_text(g, i) && !bfi_cell_is_null(g->options, &r->cells[i], false))
			add_cell(g, i, bfi_cell_trimmed(&r->cells[i]));
	return BF_OK;
}

static BfStatus
survey_record(Guesser *g, BfError *err)
{
	const BfFlatFile *f = g->file;

	(void) err;
	for (const BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		char room[BFI_SCALAR_BYTES];

		if (c->in_file && c->cell < f->record.n &&
			(c->shortcut == BFI_AS_NUMBER || c->shortcut == BFI_AS_TIME))
			g->out->readings[c - f->columns] |= bfi_readings_of(
				bfi_number_unwrap(g->options->number_symbols,
								  bfi_cell_trimmed(&f->record.cells[c->cell]), room),
				c->shortcut == BFI_AS_TIME);
	}
	return BF_OK;
}

/* A delimiter at the end of each line makes no column. */
static BfStatus
finish_csv(const Guesser *g, BfError *err)
{
	const BfiLayout *l = &g->file->layout;
	BfSchema *s = g->schema;

	s->n_fields = 0;
	for (int32_t i = 0; i < l->n_cells; i++)
	{
		BfField f;

		finish_column(g, i);
		f = s->fields[i];
		f.name = l->names[i];
		if (f.name[0] == '\0' && f.type.kind == BF_KIND_NULL && l->header.ptr != NULL)
			continue;
		if (f.name[0] == '\0')
			BF_TRY_PTR(g->arena, f.name, bf_arena_printf(g->arena, "column_%d", i + 1), err);
		g->out->readings[s->n_fields] = g->out->readings[i];
		g->out->obstacles[s->n_fields] = g->out->obstacles[i];
		s->fields[s->n_fields++] = f;
	}
	if (s->n_fields <= TABLE_COLUMNS_MAX)
		return BF_OK;
	bf_error(err, BF_ERR_LIMIT, "the file has %d columns, and a table at most %d", s->n_fields,
			 TABLE_COLUMNS_MAX);
	err->hint = "Declare the columns that you need.";
	return bf_error_object(err, bf_source_name(g->file->in.source));
}

/* ---- JSON ---- */

/* A string stays one, unless it is a UUID or a time that begins with its year. */
static BfKind
kind_of_node(const BfJsonNode *n)
{
	int64_t ignored;
	BfView text;
	BfKind kind;

	switch (n->kind)
	{
		case BF_JSON_NULL: return BF_KIND_NULL;
		case BF_JSON_FALSE:
		case BF_JSON_TRUE: return BF_KIND_BOOL;
		case BF_JSON_NUMBER:
			return bf_ascii_integer(n->text.ptr, n->text.len, &ignored) == n->text.len
					   ? BF_KIND_INT64
					   : BF_KIND_DECIMAL;
		case BF_JSON_STRING: break;
		default: return BF_KIND_JSON;
	}
	text = (BfView){n->text.ptr + 1, n->text.len - 2};
	kind = bfi_text_kind(text);
	return kind == BF_KIND_UUID ||
				   (kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ &&
					bf_ascii_number(text.ptr, text.len, INT64_MAX, &ignored) == strlen("2024"))
			   ? kind
			   : BF_KIND_STRING;
}

static void
add_member(const Guesser *g, int32_t i, const BfJsonNode *m)
{
	const BfView text = bfi_member_text(&g->file->values.source, m);
	const BfKind kind = kind_of_node(m);

	if (m->kind == BF_JSON_STRING && bf_flat_list_has(g->options->null_words, text))
		return;
	if (kind == BF_KIND_NULL || kind == BF_KIND_JSON || is_settled_text(g, i))
		widen(&g->schema->fields[i], kind);
	else if (kind == BF_KIND_STRING && bfi_time_infinity(text) != 0 &&
			 bf_ascii_letter(text.ptr[text.len - 1]))
		bfi_quote(text, g->seen[i].not_finite);
	else
		add_value(g, i, text, kind);
}

/* The longest array of objects that only objects lead to; NULL: there is none. */
static const BfJsonNode *
longest_array(const BfJsonNode *top)
{
	const BfJsonNode *best = NULL;

	for (const BfJsonNode *m = top + 1; m < top + top->n_nodes;
		 m += m->kind == BF_JSON_OBJECT ? 1 : m->n_nodes)
		if (m->kind == BF_JSON_ARRAY && m->n_nodes > 1 && m[1].kind == BF_JSON_OBJECT &&
			(best == NULL || m->n_nodes > best->n_nodes))
			best = m;
	return best;
}

/* As a.b or as the pointer /a/b, inside a literal of SQL. false: it cannot be written so. */
static bool
write_path(const BfJsonNode *m, const BfJsonNode *to, bool as_pointer, char out[PATH_BYTES_MAX])
{
	size_t n = 0;

	while (m != to)
	{
		for (m++; m + m->n_nodes <= to;)
			m += m->n_nodes;
		if (n + 2 * (size_t) m->name.len + 2 > PATH_BYTES_MAX || (!as_pointer && m->name.len == 0))
			return false;
		if (as_pointer || n > 0)
			out[n++] = as_pointer ? '/' : '.';
		for (const uint8_t *p = m->name.ptr; p < m->name.ptr + m->name.len; p++)
		{
			const bool is_escaped = as_pointer && (*p == '~' || *p == '/');

			if (!as_pointer && strchr("./[*$\"'", *p) != NULL)
				return false;
			if (is_escaped || *p == '\'')
				out[n++] = is_escaped ? '~' : '\'';
			out[n++] = (char) (!is_escaped ? *p : *p == '~' ? '0' : '1');
		}
	}
	out[n] = '\0';
	return true;
}

/* Several objects are rows with an array each, unless they have nothing else. */
static BfStatus
note_array(const Guesser *g, BfError *err)
{
	const BfJsonNode *top = g->file->values.source.top;
	const BfJsonNode *array = g->n_records == 1 ? longest_array(top) : NULL;
	char path[PATH_BYTES_MAX];

	if (g->n_records > 1 && g->schema->n_fields > 1)
		g->out->array_name = NULL;
	if (array != NULL && g->file->has_json_lines && g->options->array_path == NULL &&
		(write_path(top, array, false, path) || write_path(top, array, true, path)))
		BF_TRY_PTR(g->arena, g->out->array_name, bf_arena_strdup(g->arena, path), err);
	return BF_OK;
}

static BfStatus
add_object(Guesser *g, BfError *err)
{
	const BfJsonNode *top = g->file->values.source.top;
	BfSchema *s = g->schema;

	for (const BfJsonNode *m = top + 1; m < top + top->n_nodes; m += m->n_nodes)
	{
		int64_t *number;

		BF_TRY(bf_map_put(&g->numbers, m->name.ptr, m->name.len,
						  bf_map_hash(&g->numbers, m->name.ptr, m->name.len), s->n_fields, &number,
						  err));
		if (*number == BFI_COLUMNS_MAX)
			return bfi_input_fail(&g->file->in, m->text.ptr,
								  "the objects have more members than a table can have columns",
								  "Declare the columns that you need.", err);
		if (*number == s->n_fields)
			BF_TRY_PTR(g->arena, s->fields[*number].name,
					   bf_arena_strndup(g->arena, (const char *) m->name.ptr, m->name.len), err);
		s->n_fields += *number == s->n_fields;
		add_member(g, (int32_t) *number, m);
	}
	return note_array(g, err);
}

static BfStatus
survey_object(Guesser *g, BfError *err)
{
	BfFlatFile *f = g->file;

	for (int32_t i = 0; i < f->table.n_columns; i++)
	{
		BfiFlatColumn *c = &f->columns[i];

		BF_TRY(bfi_json_find_member(f, c, err));
		g->out->has_column[i] |= c->node != NULL;
		g->out->readings[i] |= bfi_json_readings(f, c);
	}
	return BF_OK;
}

/* ---- a file ---- */

static BfStatus
visit_records(Guesser *g, int64_t bytes, RecordVisitor visit, BfError *err)
{
	BfFlatFile *f = g->file;
	const int64_t start = bfi_input_offset(&f->in, f->in.pos);

	while (g->n_records == 0 || bfi_input_offset(&f->in, f->in.pos) - start < bytes)
	{
		bool found;

		if ((g->options->json ? bfi_json_next(f, &found, err) : bfi_csv_next(f, &found, err)) !=
			BF_OK)
		{
			if (!bfi_record_was_bad(f))
				return err->code;
			BF_TRY(bf_check_cancel(bf_arena_host(g->arena), err));
		}
		else if (found)
		{
			g->n_records++;
			BF_TRY(visit(g, err));
		}
		else if (f->in.at_end)
			return BF_OK;
		else
			BF_TRY(bfi_input_more(&f->in, READ_BYTES, err));
	}
	g->out->is_partial = true;
	return BF_OK;
}

/* A query can miss a header that has few names. */
static bool
has_names(const BfiLayout *l)
{
	int32_t n = 0;

	for (int32_t i = 0; i < l->n_cells; i++)
		n += l->names[i][0] != '\0';
	return 2 * n > l->n_cells;
}

/* While the layout's sample is valid. */
static Guesser
begin(BfFlatFile *f, BfFlatGuess *out)
{
	const BfFlatOptions *o = f->table.options;
	const BfiLayout *l = &f->layout;

	*out = (BfFlatGuess){.delimiter = l->n_cells > 0 ? l->dialect.delimiter : 0,
						 .has_header = l->header.ptr != NULL,
						 .n_title_lines = l->n_title_lines,
						 .is_by_position = f->table.n_columns > 0 ? l->by_position : !has_names(l)};
	return (Guesser){
		.arena = f->arena, .file = f, .options = o, .out = out, .schema = &out->schema};
}

BfStatus
bf_flat_guess(BfArena *a, BfSource *source, const BfFlatOptions *options, int64_t bytes,
			  BfFlatGuess *out, BfError *err)
{
	static const BfFlatColumn none[1];
	BfFlatFile *f;
	Guesser g;
	int32_t n;

	BF_TRY(bf_flat_open(a, source, (BfFlatTable){options, none, 0}, &f, err));
	g = begin(f, out);
	n = options->json ? BFI_COLUMNS_MAX : f->layout.n_cells;
	BF_NEW(a, out->schema.fields, n, err);
	BF_NEW(a, out->obstacles, n, err);
	BF_NEW(a, out->readings, n, err);
	BF_NEW(a, g.seen, n, err);
	bf_map_init(&g.numbers, a, 0);
	BF_TRY(visit_records(&g, bytes, options->json ? add_object : add_record, err));
	for (int32_t i = 0; options->json && i < out->schema.n_fields; i++)
		finish_column(&g, i);
	return options->json ? BF_OK : finish_csv(&g, err);
}

BfStatus
bf_flat_survey(BfFlatFile *f, int64_t bytes, BfFlatGuess *out, BfError *err)
{
	Guesser g = begin(f, out);

	BF_NEW(f->arena, out->readings, f->table.n_columns, err);
	BF_NEW(f->arena, out->has_column, f->table.n_columns, err);
	BF_TRY(visit_records(&g, bytes, g.options->json ? survey_object : survey_record, err));
	for (int32_t i = 0; i < f->table.n_columns; i++)
		out->readings[i] |= f->columns[i].readings;
	return BF_OK;
}
