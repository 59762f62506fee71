/*
 * read/flat/json.c: the objects of a JSON file as rows; see internal.h.
 *
 *   file  { object | "[" [ object { "," object } [ "," ] ] "]" }
 *
 * Blanks and line ends may stand anywhere between them, so an object can have several lines. With
 * the option array_path, the arrays stand inside documents (envelope.c).
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

#define SAMPLE_RECORDS 1000
/* An error so close to the limit of a record's length may be a token that the limit has cut. */
#define TOKEN_BYTES 64
#define ESCAPE_BYTES 6

/* ---- members ---- */

static bool
is_called(const BfJsonNode *m, BfView name)
{
	return m->name.len == name.len && (name.len == 0 || *m->name.ptr == *name.ptr) &&
		   memcmp(m->name.ptr, name.ptr, name.len) == 0;
}

static BfView
name_of(const BfiFlatColumn *c)
{
	return (BfView){(const uint8_t *) c->put.field->name, (uint32_t) strlen(c->put.field->name)};
}

/* As in a header, except that _id is not id: objects often have both. */
int64_t
bfi_json_name_hash(BfView name)
{
	return bfi_name_hash(name) ^ (name.len > 0 && name.ptr[0] == '_');
}

static void
note_names(BfFlatFile *f)
{
	for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		c->name_hash = bfi_json_name_hash(name_of(c));
		for (BfiFlatColumn *other = f->columns; other < c && c->member.path == NULL; other++)
			if (other->name_hash == c->name_hash && other->member.path == NULL &&
				strcmp(other->put.field->name, c->put.field->name) != 0)
				c->has_rival = other->has_rival = true;
	}
}

static BfStatus
hash_members(BfFlatFile *f, BfError *err)
{
	const BfJsonNode *top = f->values.source.top;
	int32_t n = 0;

	BF_NEW_RAW(f->values.source.of_record, f->member_hashes, top->n_nodes, err);
	for (const BfJsonNode *m = top + 1; m < top + top->n_nodes; m += m->n_nodes)
		f->member_hashes[n++] = bfi_json_name_hash(m->name);
	return BF_OK;
}

static bool
has_own_column(const BfFlatFile *f, const BfJsonNode *m)
{
	for (const BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
		if (c->member.path == NULL && is_called(m, name_of(c)))
			return true;
	return false;
}

/* A member that another column names exactly is not taken. */
static BfStatus
find_alike(BfFlatFile *f, BfiFlatColumn *c, BfError *err)
{
	const BfJsonNode *top = f->values.source.top;
	int32_t i = 0;

	if (f->member_hashes == NULL)
		BF_TRY(hash_members(f, err));
	for (const BfJsonNode *m = top + 1; m < top + top->n_nodes; m += m->n_nodes)
	{
		if (f->member_hashes[i++] != c->name_hash || (c->has_rival && has_own_column(f, m)))
			continue;
		if (c->has_rival || (c->node != NULL && !is_called(m, c->node->name)))
		{
			bf_error(err, BF_ERR_CORRUPT,
					 c->has_rival ? "a member's name resembles those of several columns"
								  : "the names of several members resemble the column's");
			return bfi_hinted(err, "Name the member with the column option \"member\".");
		}
		c->node = m;
	}
	return BF_OK;
}

/* Of members with one name, the last counts. */
BfStatus
bfi_json_find_member(BfFlatFile *f, BfiFlatColumn *c, BfError *err)
{
	const BfJsonNode *top = f->values.source.top;
	const BfView name = name_of(c);
	BfiPlace p;

	c->node = NULL;
	if (c->member.path != NULL)
	{
		BF_TRY(bfi_path_find(&f->values.source, &c->put.path, &p, err));
		c->node = p.node;
		return BF_OK;
	}
	for (const BfJsonNode *m = top + 1; m < top + top->n_nodes; m += m->n_nodes)
		if (is_called(m, name))
			c->node = m;
	return c->node != NULL ? BF_OK : find_alike(f, c, err);
}

static BfStatus
blame(const BfFlatFile *f, const BfiFlatColumn *c, BfError *err)
{
	(void) bf_error_column(err, c->put.field->name);
	return bfi_input_blame(&f->in, f->values.source.top->text.ptr, err);
}

/* ---- records ---- */

static bool
is_in_envelope(const BfFlatFile *f)
{
	return f->place == BFI_JSON_OUTSIDE && f->envelope.path.n_steps > 0;
}

static bool
reads_past_lines(const BfFlatFile *f)
{
	return f->has_json_lines && f->place == BFI_JSON_OUTSIDE &&
		   f->table.options->bad_records != BF_BAD_ERROR;
}

/* At a bracket. Any other line that begins with one can be a bad record. */
static bool
begins_rows(const BfiTextInput *in)
{
	const uint8_t *p = in->pos + 1;

	while (p < in->end && bf_ascii_space(*p))
		p++;
	if (*p != '{')
		return *p == ']';
	return p + 1 >= in->end || p[1] == '"' || p[1] == '}' || bf_ascii_space(p[1]);
}

/* A comma at the end of a line holds nothing, and so is no bad record. */
static bool
is_last_comma(const BfiTextInput *in)
{
	return *in->pos == ',' && (in->pos[1] == '\n' || in->pos[1] == '\r') &&
		   (in->pos + 1 < in->end || in->at_end);
}

/* For an error of syntax in the record at the input's position. The rest of its line is a bad
 * record only in JSON Lines: inside an indented object, the next line could pass for a row.
 * Succeeds if the window lacks the beginning of the next line. */
static BfStatus
refuse_syntax(BfFlatFile *f, const uint8_t *at, BfError *err)
{
	BfiTextInput *in = &f->in;
	const uint8_t *start = in->pos;
	const uint8_t *end = bfi_line_end(start);
	const uint8_t *next = end;

	if (!reads_past_lines(f))
		return bfi_input_blame(in, at, err);
	if ((size_t) (end - start) > in->options->record_bytes_max)
		return bfi_input_too_long(in, start, err);
	while (next < in->end && bf_ascii_space(*next))
		next++;
	if (next == in->end && bfi_input_can_grow(in))
		return BF_OK;
	if ((end - start == 1 && *start == '{' && next < in->end) ||
		(next > end && next[-1] != '\n' && next[-1] != '\r'))
		return bfi_input_blame(in, at, err);
	in->pos = end;
	return bfi_record_blame(f, start, at, err);
}

/* Moves to the next object, to the end of an array in an envelope, or to the end of the window.
 * Returns false at anything else. */
static bool
skip_to_object(BfFlatFile *f)
{
	for (BfiTextInput *in = &f->in; in->pos < in->end; in->pos++)
	{
		const uint8_t c = *in->pos;

		if (c == '{')
			return f->place != BFI_JSON_AFTER_ELEMENT;
		if (c == (f->place == BFI_JSON_OUTSIDE ? '[' : ',') &&
			f->place != BFI_JSON_BEFORE_ELEMENT && (!reads_past_lines(f) || begins_rows(in)))
			f->place = BFI_JSON_BEFORE_ELEMENT;
		else if (c == ']' && f->place != BFI_JSON_OUTSIDE)
		{
			f->place = BFI_JSON_OUTSIDE;
			if (is_in_envelope(f))
			{
				in->pos++;
				break;
			}
		}
		else if (!bf_ascii_space(c) && !(reads_past_lines(f) && is_last_comma(in)))
			return false;
	}
	return true;
}

/* An object that does not parse may be complete once the window has more. */
static BfStatus
parse(BfFlatFile *f, bool *found, BfError *err)
{
	BfiTextInput *in = &f->in;
	BfiSource *s = &f->values.source;
	const size_t most = in->options->record_bytes_max;
	const bool is_cut = bfi_input_left(in) > most;
	BfCursor c = bf_cursor(in->pos, is_cut ? most : bfi_input_left(in), 0);
	BfError why;

	bf_arena_reset(s->of_record);
	f->member_hashes = NULL;
	*found = bfi_json_parse_at(s->of_record, &c, s->document.nodes, &s->top, &why) == BF_OK;
	if (*found || (why.code == BF_ERR_CORRUPT && !is_cut && !in->at_end))
		return BF_OK;
	if (is_cut && bf_cursor_left(&c) < TOKEN_BYTES && !reads_past_lines(f))
		return bfi_input_too_long(in, in->pos, err);
	*err = why;
	if (why.code == BF_ERR_CORRUPT && strncmp(why.text, "invalid", strlen("invalid")) == 0)
		bf_error(err, why.code,
				 c.pos == in->end && !reads_past_lines(f) ? "the file ends inside an object"
														  : "invalid JSON");
	if (why.code == BF_ERR_CORRUPT && f->has_json_lines && in->options->bad_records == BF_BAD_ERROR)
		err->hint = "If each line is one object, option \"bad_records\" can skip the broken ones.";
	return refuse_syntax(f, c.pos == in->end ? in->pos : c.pos - (c.pos[-1] == '\n'), err);
}

/* Is it an escape that text cannot hold: U+0000, or half a surrogate pair? `p` is at a
 * backslash in a valid string. *next is behind the escape, or behind the pair. */
static bool
is_bad_escape(const uint8_t *p, const uint8_t **next)
{
	const bool is_surrogate = p[1] == 'u' && bf_ascii_lower(p[2]) == 'd' && bf_ascii_hex(p[3]) >= 8;
	const bool is_pair = is_surrogate && bf_ascii_hex(p[3]) < 12 && p[6] == '\\' && p[7] == 'u' &&
						 bf_ascii_lower(p[8]) == 'd' && bf_ascii_hex(p[9]) >= 12;

	*next = p + (is_pair ? 2 * ESCAPE_BYTES : p[1] == 'u' ? ESCAPE_BYTES : 2);
	return is_surrogate ? !is_pair : p[1] == 'u' && memcmp(p + 2, "0000", 4) == 0;
}

/* NULL: the JSON text has none from p on. */
static const uint8_t *
find_bad_escape(const uint8_t *p, const uint8_t *end)
{
	const uint8_t *next;

	for (; (p = memchr(p, '\\', (size_t) (end - p))) != NULL; p = next)
		if (is_bad_escape(p, &next))
			return p;
	return NULL;
}

/* In the window, each bad escape becomes U+FFFD, or bytes that the caller will make NULL. */
static void
mend_escapes(BfiTextInput *in, BfView text)
{
	static const uint8_t replacement[ESCAPE_BYTES] = {'\\', 'u', 'f', 'f', 'f', 'd'};

	for (const uint8_t *p = text.ptr; (p = find_bad_escape(p, text.ptr + text.len)) != NULL;)
	{
		uint8_t *to = in->window->data + (p - in->window->data);

		if (in->options->replaces_text)
			memcpy(to, replacement, ESCAPE_BYTES);
		else
			memset(to, 0xff, ESCAPE_BYTES);
	}
}

static BfStatus
refuse_token(BfFlatFile *f, BfError *err)
{
	if (f->place == BFI_JSON_AFTER_ELEMENT)
		return bfi_input_fail(&f->in, f->in.pos, "a comma or the end of the array is expected",
							  NULL, err);
	bf_error(err, BF_ERR_CORRUPT, "a JSON object is expected");
	err->hint = f->place != BFI_JSON_OUTSIDE && *f->in.pos == '['
					? "Rows must be objects, and arrays of values are not read. If this array has "
					  "the objects, option \"array_path\" names it by its number, as in '0'."
					: "The file must have objects, one after the other or in an array. Option "
					  "\"array_path\" names an array further inside. For a CSV file, set option "
					  "\"format\" to 'csv'.";
	return refuse_syntax(f, f->in.pos, err);
}

/* Valid JSON has no zero byte. The window's padding lets the last word reach beyond the text. */
static bool
is_surely_ascii(BfView json)
{
	uint64_t all = 0;

	for (uint32_t i = 0; i < json.len; i += 8)
		all |= bf_load64le(json.ptr + i);
	return (all & UINT64_C(0x8080808080808080)) == 0;
}

BfStatus
bfi_json_next(BfFlatFile *f, bool *found, BfError *err)
{
	BfiTextInput *in = &f->in;
	const uint8_t *bad;
	BfView text;

	do
	{
		if (is_in_envelope(f))
		{
			BF_TRY(bfi_envelope_seek(f, found, err));
			if (!*found)
				return BF_OK;
		}
		*found = false;
		if (!skip_to_object(f))
			return refuse_token(f, err);
	} while (is_in_envelope(f));
	if (in->pos == in->end)
		return in->at_end && f->place != BFI_JSON_OUTSIDE
				   ? bfi_input_fail(in, in->pos, "the file ends inside an array", NULL, err)
				   : BF_OK;
	BF_TRY(parse(f, found, err));
	if (!*found)
		return BF_OK;
	text = f->values.source.top->text;
	in->pos += text.len;
	f->place = f->place == BFI_JSON_OUTSIDE ? f->place : BFI_JSON_AFTER_ELEMENT;
	if (!in->options->checks_text)
		mend_escapes(in, text);
	bad = in->options->checks_text && !is_surely_ascii(text) ? bfi_input_bad_text(in, text, err)
															 : NULL;
	return bad != NULL ? bfi_record_blame(f, text.ptr, bad, err) : BF_OK;
}

static BfStatus
put_next(BfFlatFile *f, int32_t row, bool *found, BfError *err)
{
	BF_TRY(bfi_json_next(f, found, err));
	for (BfiFlatColumn **each = f->wanted; *found && each < f->wanted + f->n_wanted; each++)
	{
		BfiFlatColumn *c = *each;
		const uint8_t *start = f->values.source.top->text.ptr;

		if (bfi_json_find_member(f, c, err) != BF_OK)
			return blame(f, c, err);
		if (bfi_flat_put_member(c, row, err) == BF_OK)
			continue;
		if (c->node != NULL &&
			find_bad_escape(c->node->text.ptr, c->node->text.ptr + c->node->text.len) != NULL)
			err->hint = "Set option \"invalid_text\" to 'replace' or 'null' to read it.";
		(void) bf_error_column(err, c->put.field->name);
		return bfi_record_blame(f, start, start, err);
	}
	return *found && f->judge != NULL
			   ? bfi_record_judge(f, f->values.source.top->text.ptr, row, err)
			   : BF_OK;
}

BfStatus
bfi_json_fill(BfFlatFile *f, int32_t *n_rows, BfError *err)
{
	bool found = true;

	for (*n_rows = 0; found && *n_rows < BF_BATCH_ROWS;)
		if (put_next(f, *n_rows, &found, err) == BF_OK)
			*n_rows += found;
		else
		{
			BF_TRY(bfi_put_bad_record(f, n_rows, err));
			found = true;
		}
	return BF_OK;
}

/* Inside a value a comma would stand between the braces, and a string has no line end. */
BfiCut
bfi_json_cut(const BfiTextInput *in, const uint8_t **out)
{
	bool after_object = false;
	bool after_line = false;

	for (*out = in->pos; *out < in->end; ++*out)
		if (**out == '{' && after_object && after_line)
			return BFI_CUT_FOUND;
		else if (bf_ascii_space(**out))
			after_line |= **out == '\n' || **out == '\r';
		else
		{
			after_object = **out == '}';
			after_line = false;
		}
	return BFI_CUT_NEEDS_MORE;
}

/* ---- the head of a file ---- */

static BfStatus
note_members(BfFlatFile *f, int32_t *n_found, BfError *err)
{
	for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		if (c->in_file)
			continue;
		if (bfi_json_find_member(f, c, err) != BF_OK)
			return blame(f, c, err);
		c->in_file = c->node != NULL;
		*n_found += c->in_file;
	}
	return BF_OK;
}

uint32_t
bfi_json_readings(const BfFlatFile *f, const BfiFlatColumn *c)
{
	return c->shortcut == BFI_AS_TIME && c->node != NULL && c->node->kind == BF_JSON_STRING
			   ? bfi_readings_of(bfi_member_text(&f->values.source, c->node), true)
			   : 0;
}

static bool
may_show_order(const BfiFlatColumn *c)
{
	return c->shortcut == BFI_AS_TIME && c->given.date_order == BF_DATES_UNORDERED &&
		   c->options->date_format == NULL && !c->has_plain_date;
}

/* Returns whether further records may show the order of a column's dates. */
static bool
note_dates(BfFlatFile *f)
{
	bool wants_more = false;
	BfError ignored;

	for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
		if (may_show_order(c) && bfi_json_find_member(f, c, &ignored) == BF_OK)
		{
			c->readings |= bfi_json_readings(f, c);
			c->has_plain_date = c->readings == 0 && c->node != NULL &&
								c->node->kind != BF_JSON_NULL && c->node->text.len > 2 &&
								!bfi_date_needs_order(bfi_member_text(&f->values.source, c->node));
			wants_more |= !c->has_plain_date;
		}
	return wants_more;
}

/* If a column's first dates have both orders, each date must show its own. */
static void
settle_dates(BfFlatFile *f)
{
	for (BfiFlatColumn *c = f->columns; c < f->columns + f->table.n_columns; c++)
	{
		const bool day_first = (c->readings & BF_READS_DAY_FIRST) != 0;

		if (day_first != ((c->readings & BF_READS_MONTH_FIRST) != 0))
			c->member.date_order = day_first ? BF_DATES_DMY : BF_DATES_MDY;
		else if (day_first)
			c->usual.date_order = BF_DATES_UNORDERED;
	}
	bfi_follow_usual(f);
}

/* Leaves the input where it is. *first is NULL if the window has no complete record. */
static BfStatus
look_at_window(BfFlatFile *f, const uint8_t **first, int32_t *n_found, BfError *err)
{
	const uint8_t *start = f->in.pos;
	const BfiEnvelope envelope = f->envelope;
	bool found = true, wants_dates = false;

	*first = NULL;
	for (int32_t i = 0;
		 found && i < SAMPLE_RECORDS && (*n_found < f->table.n_columns || wants_dates); i++)
	{
		if (bfi_json_next(f, &found, err) != BF_OK)
		{
			found = bfi_record_was_bad(f);
			if (!found && *n_found < f->table.n_columns)
				return err->code;
			BF_TRY(bf_check_cancel(bf_arena_host(f->arena), err));
			continue;
		}
		if (found && *first == NULL)
			*first = f->values.source.top->text.ptr;
		if (found)
			BF_TRY(note_members(f, n_found, err));
		wants_dates = found && note_dates(f);
	}
	f->in.pos = start;
	f->place = BFI_JSON_OUTSIDE;
	f->envelope = envelope;
	return BF_OK;
}

/* Moves to the first object or array of rows, however far that is. */
static BfStatus
find_rows(BfFlatFile *f, BfError *err)
{
	const char *path = f->table.options->array_path;
	BfiTextInput *in = &f->in;
	const uint8_t *p = in->pos;
	bool found = false;

	if (path != NULL && bfi_path_parse(f->arena, path, &f->envelope.path, err) != BF_OK)
		return bf_error_object(err, bf_source_name(in->source));
	while (p < in->end && bf_ascii_space(*p))
		p++;
	f->has_json_lines = *p != '[' && !is_in_envelope(f);
	while (is_in_envelope(f))
	{
		BF_TRY(bfi_envelope_seek(f, &found, err));
		if (found || in->at_end)
			break;
		BF_TRY(bfi_input_more(in, BF_STREAM_HEAD_BYTES, err));
	}
	/* The reader finds the same bracket again. */
	f->envelope.value_matches = found;
	return BF_OK;
}

/* Rows that lie one level further down would all be NULL. */
BfStatus
bfi_json_open(BfFlatFile *f, BfError *err)
{
	const uint8_t *first = NULL;
	int32_t n_found = 0;
	bool needs_members = false;

	note_names(f);
	BF_TRY(find_rows(f, err));
	for (int32_t i = 0; i < f->table.n_columns; i++)
		needs_members |= !f->table.columns[i].in_path && !f->table.columns[i].is_reason &&
						 !f->table.options->allows_missing && !f->table.options->allows_narrow;
	while (f->table.n_columns > 0)
	{
		BF_TRY(look_at_window(f, &first, &n_found, err));
		if (first != NULL || !bfi_input_can_grow(&f->in))
			break;
		BF_TRY(bfi_input_more(&f->in, BF_STREAM_HEAD_BYTES, err));
	}
	settle_dates(f);
	f->has_objects = first != NULL;
	if (first == NULL || n_found > 0 || !needs_members)
		return BF_OK;
	return bfi_input_fail(&f->in, first, "the first objects have none of the table's columns",
						  "Name an array of rows with option \"array_path\", or a nested member "
						  "with the column option \"member\". With member '$', a jsonb column has "
						  "the whole object. Set option "
						  "\"missing_columns\" to 'null' to read NULLs.",
						  err);
}
