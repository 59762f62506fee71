/*
 * read/flat/column.c: a cell or a member as a row of its column's vector; see internal.h.
 *
 * Plain numbers, booleans and ISO times are read here in one pass. Everything else goes to the
 * decoder of record values (read/value/put.c), after numbers have been respelled. Money, and the
 * dates inside other values, are respelled for the server's input functions.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"
#include "read/flat/plain.h"
#include "vec/fill.h"

#define SEPARATOR_HINT \
	"Set option \"decimal_separator\" of the column or of the table to '.' or ','."

static const BfValueSource json_source = {.encoding.format = BF_VALUES_JSON, .is_literal = true};

/* ---- making one ---- */

BfStatus
bfi_flat_values_init(BfArena *a, const BfFlatOptions *options, BfiFlatValues *v, BfError *err)
{
	*v = (BfiFlatValues){.zones = {.arena = a, .dir = options->zone_dir}};
	BF_TRY(bfi_source_init(a, &json_source, &v->source, err));
	return bf_arena_child(a, "values of a batch", BFI_RECORD_BYTES_MAX, &v->source.of_batch, err);
}

static BfiShortcut
shortcut_of(const BfFlatColumn *c)
{
	const BfField *f = &c->field;

	if (c->literal.content != BF_FLAT_AS_TYPED)
		return c->literal.content == BF_FLAT_TEXT ? BFI_AS_TEXT : BFI_AS_OTHER;
	if (bf_value_wants_number(f))
		return BFI_AS_NUMBER;
	if (f->type.kind >= BF_KIND_DATE && f->type.kind <= BF_KIND_TIMESTAMPTZ)
		return BFI_AS_TIME;
	if (f->type.kind == BF_KIND_BINARY)
		return BFI_AS_BYTES;
	return f->type.kind == BF_KIND_STRING && f->doc == NULL ? BFI_AS_TEXT : BFI_AS_OTHER;
}

static BfFlatSpelling
first_known(BfFlatSpelling a, BfFlatSpelling b)
{
	return (BfFlatSpelling){a.decimal_separator != 0 ? a.decimal_separator : b.decimal_separator,
							a.date_order != BF_DATES_UNORDERED ? a.date_order : b.date_order};
}

BfStatus
bfi_flat_column_init(BfArena *a, const BfFlatOptions *options, const BfFlatColumn *of_table,
					 BfiFlatValues *v, BfiFlatColumn *c, BfError *err)
{
	const bool is_inferred_number =
		of_table->is_inferred && bf_value_wants_number(&of_table->field);

	*c = (BfiFlatColumn){
		.put = {.field = &of_table->field,
				.member = &c->member,
				.source = &v->source,
				.arena = a,
				.zones = &v->zones,
				.quotes = of_table->member.may_quote},
		.member = of_table->member,
		.cell = -1,
		.literal = &of_table->literal,
		.is_inferred = of_table->is_inferred,
		.is_inferred_number = is_inferred_number,
		.may_have_total =
			(!options->lines.has_last || options->lines.last > 0) &&
			(is_inferred_number || (of_table->was_inferred && options->usual.is_known)),
		.options = options,
		.shortcut = shortcut_of(of_table),
		.given = first_known(of_table->given,
							 (BfFlatSpelling){options->decimal_separator, options->date_order})};
	c->usual = first_known(c->given, first_known(of_table->usual, options->usual.spelling));
	c->separator = c->given.decimal_separator;
	c->member.date_order = c->given.date_order;
	return c->member.path != NULL ? bfi_path_parse(a, c->member.path, &c->put.path, err) : BF_OK;
}

static bool
is_respelled(const BfiFlatColumn *c)
{
	return c->literal->content == BF_FLAT_MONEY || c->literal->content == BF_FLAT_DATES ||
		   c->literal->n_parts > 0;
}

static void
learn_from_number(BfiFlatColumn *c, BfView text)
{
	c->readings |= bfi_readings_of(text, false);
	c->separator = c->readings & BF_READS_POINT ? '.' : c->readings & BF_READS_COMMA ? ',' : 0;
}

static void
learn_from_date(BfiFlatColumn *c, BfView text)
{
	c->readings |= bfi_readings_of(text, true);
	c->member.date_order = bfi_date_order(text);
}

static BfStatus
learn_from_part(BfiFlatColumn *c, BfFlatContent content, BfView *text, BfError *err)
{
	BfiDateParts d = {0};

	(void) err;
	if (content == BF_FLAT_MONEY && c->separator == 0)
		learn_from_number(c, bfi_money_number(*text));
	while (content == BF_FLAT_DATES && c->member.date_order == BF_DATES_UNORDERED &&
		   bfi_date_next(*text, &d))
		learn_from_date(c, d.all);
	return BF_OK;
}

BfFlatPoint
bfi_flat_column_point(const BfiFlatColumn *c, const BfiLayout *layout)
{
	if (c->shortcut != BFI_AS_NUMBER || c->separator != 0 || c->doubts_point)
		return BF_POINT_SETTLED;
	for (const BfiRecord *r = layout->sample; r < layout->sample + layout->n_sample; r++)
		if (c->cell < r->n && memchr(r->cells[c->cell].ptr, '.', r->cells[c->cell].len) != NULL)
			return BF_POINT_GUESSED;
	return layout->has_all_records ? BF_POINT_SETTLED : BF_POINT_UNSEEN;
}

/* The first value that has only one reading speaks for the column. One that contradicts it is an
 * error when it is read. */
BfStatus
bfi_flat_column_learn(BfiFlatColumn *c, const BfiLayout *layout, BfError *err)
{
	const BfKind kind = c->put.field->type.kind;

	c->doubts_point = layout->doubts_point || kind <= BF_KIND_INT64 || is_respelled(c);
	for (const BfiRecord *r = layout->sample; r < layout->sample + layout->n_sample; r++)
	{
		char room[BFI_SCALAR_BYTES];
		BfView text;

		if (c->cell >= r->n || !bfi_layout_fits(layout, c->options, r))
			continue;
		text = bfi_cell_trimmed(&r->cells[c->cell]);
		if (c->shortcut == BFI_AS_NUMBER && c->separator == 0)
			learn_from_number(c, bfi_number_unwrap(c->options->number_symbols, text, room));
		else if (c->shortcut == BFI_AS_TIME && c->member.date_order == BF_DATES_UNORDERED)
			learn_from_date(c, text);
		else if (is_respelled(c))
		{
			BF_TRY(bfi_cell_text(c->put.source->of_batch, &layout->dialect, &r->cells[c->cell],
								 &text, err));
			BF_TRY(bfi_literal_visit(c, c->literal, learn_from_part, &text, err));
		}
		else
			break;
	}
	c->point = bfi_flat_column_point(c, layout);
	return BF_OK;
}

/* ---- the general way ---- */

static BfiFlatValues *
values_of(const BfiFlatColumn *c)
{
	return (BfiFlatValues *) (void *) ((char *) c->put.source - offsetof(BfiFlatValues, source));
}

static BfStatus
refuse(const BfiFlatColumn *c, BfView text, const char *what, const char *hint, BfError *err)
{
	char value[BFI_QUOTE_BYTES] = "";

	if (c->put.quotes)
		bfi_quote(text, value);
	bf_error(err, BF_ERR_CORRUPT, "the value%s %s", value, what);
	return bfi_hinted(err, hint);
}

/* Only against an option is a date a bad record. Otherwise the column's order may be the fault. */
static BfStatus
refuse_order(const BfiFlatColumn *c, BfView text, BfError *err)
{
	values_of(c)->is_ambiguous = c->given.date_order == BF_DATES_UNORDERED;
	return refuse(c, text,
				  c->member.date_order == BF_DATES_UNORDERED
					  ? "can have the day or the month first"
					  : "has day and month in another order than its column",
				  "Set option \"date_order\" of the column or of the table to 'dmy' or 'mdy'.",
				  err);
}

static BfStatus
put(const BfiFlatColumn *c, int32_t row, BfError *err)
{
	const BfiSource *s = c->put.source;

	return s->top == NULL ? bfi_column_put(&c->put, row, err)
						  : bfi_column_put_at(&c->put, (BfiPlace){&s->document, c->node}, row, err);
}

static bool
fits_with(BfiFlatColumn *c, BfDateOrder order, int32_t row)
{
	const BfDateOrder own = c->member.date_order;
	BfError ignored;
	bool fits;

	c->member.date_order = order;
	fits = put(c, row, &ignored) == BF_OK;
	c->member.date_order = own;
	return fits;
}

BfView
bfi_member_text(const BfiSource *s, const BfJsonNode *n)
{
	BfError ignored;
	BfView text;

	if (n->kind != BF_JSON_STRING)
		return n->text;
	return bfi_json_string(s->of_record, n, &text, &ignored) == BF_OK
			   ? text
			   : (BfView){n->text.ptr + 1, n->text.len - 2};
}

/* Of the cell or the member that is being read, without the quotes of a string. */
static BfView
text_of(const BfiFlatColumn *c)
{
	const BfJsonNode *n = c->node;

	if (c->put.source->top == NULL)
		return c->put.source->text;
	if (n == NULL || n->kind == BF_JSON_NULL)
		return (BfView){(const uint8_t *) "", 0};
	return bfi_member_text(c->put.source, n);
}

/* For a value that is no number or date as it stands. */
static const char *
hint_for_spelling(const BfiFlatColumn *c, BfView text)
{
	const bool is_csv = !c->options->json;
	char symbols[BF_FLAT_LIST_BYTES] = "";

	if (bfi_is_null_word(text))
		return "Add the value to option \"null_words\" if it stands for NULL.";
	if (c->shortcut == BFI_AS_NUMBER && is_csv && bfi_number_find_symbols(text, symbols))
		return "List the symbols around the numbers in option \"number_symbols\", as in '$, %, "
			   "()'.";
	if (c->shortcut == BFI_AS_TIME && text.len > 0 && bfi_json_number(text) == text.len)
		return "Column option \"unit\" says whether a number counts 's', 'ms', 'us' or 'ns' since "
			   "1970. Otherwise set option \"date_format\", or declare the column as a number.";
	if (c->shortcut == BFI_AS_TIME && bfi_money_number(text).len > 0)
		return "Set option \"date_format\" to a pattern such as 'DD/MM/YY', or declare the column "
			   "as "
			   "text.";
	if (c->is_inferred)
		return "The column's type was inferred from the first rows. Change it with ALTER FOREIGN "
			   "TABLE, or add the value to option \"null_words\".";
	return is_csv
			   ? "Declare the column as text, or set option \"null_words\" or \"bad_records\". The "
				 "options \"skip_last_lines\" and \"header\" skip footnotes and a second line of "
				 "the header."
			   : "Declare the column as text or jsonb, or set option \"bad_records\".";
}

/* Is the value a number or a time, like its column's? */
static bool
is_of_same_family(const BfiFlatColumn *c)
{
	const BfKind kind = bfi_text_kind(text_of(c));

	return c->shortcut == BFI_AS_NUMBER
			   ? kind == BF_KIND_INT64 || kind == BF_KIND_DECIMAL
			   : c->shortcut == BFI_AS_TIME && kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ;
}

/* A value that only contradicts an inferred type is no bad record. Had the inference seen it, the
 * column would have another type. A word may still become a row that shows its reason. */
static BfStatus
blame_type(const BfiFlatColumn *c, BfStatus status, BfError *err)
{
	if (!c->is_inferred || c->options->bad_records == BF_BAD_ERROR ||
		(c->options->bad_records == BF_BAD_NULL && !is_of_same_family(c)))
		return status;
	values_of(c)->is_ambiguous = true;
	return bfi_hinted(err,
					  "Option \"bad_records\" does not apply to an inferred type. Change the "
					  "column's type with ALTER FOREIGN TABLE. If the type is right, confirm it "
					  "with ALTER COLUMN ... OPTIONS (DROP inferred).");
}

/* The decoder's hints name options of topics, and its types are Iceberg's. */
static BfStatus
explain(const BfiFlatColumn *c, BfError *err)
{
	const BfKind kind = c->put.field->type.kind;
	const BfView text = text_of(c);

	if (kind >= BF_KIND_INT16 && kind <= BF_KIND_INT64 && text.len > 0 &&
		bfi_json_number(text) == text.len)
		return refuse(c, text,
					  kind == BF_KIND_INT64	  ? "does not fit type bigint"
					  : kind == BF_KIND_INT32 ? "does not fit type integer"
											  : "does not fit type smallint",
					  "Change the column's type to numeric.", err);
	if (kind == BF_KIND_INT64)
		return refuse(c, text, "does not fit type bigint", hint_for_spelling(c, text), err);
	return bfi_hinted(err, hint_for_spelling(c, text));
}

/* As year-month-day, over the date's own bytes at `to`. */
static BfStatus
put_year_first(const BfiFlatColumn *c, const BfiDateParts *d, uint8_t *to, BfError *err)
{
	const BfDateOrder told = c->member.date_order;
	const BfDateOrder own = bfi_date_order(d->all);
	const bool day_first = (told != BF_DATES_UNORDERED ? told : own) == BF_DATES_DMY;
	const BfView parts[] = {d->numbers[2], d->numbers[day_first], d->numbers[!day_first]};

	if (parts[0].len != 4)
		return refuse(c, d->all, "has no year of four digits", "Declare the column as text.", err);
	if (told == BF_DATES_UNORDERED ? bfi_date_is_ambiguous(d->all)
								   : own != told && own != BF_DATES_UNORDERED)
		return refuse_order(c, d->all, err);
	memset(to, ' ', d->all.len);
	for (int i = 0; i < 3; i++)
	{
		if (i > 0)
			*to++ = '-';
		memcpy(to, parts[i].ptr, parts[i].len);
		to += parts[i].len;
	}
	return BF_OK;
}

static BfStatus
respell_dates(const BfiFlatColumn *c, BfView *value, BfError *err)
{
	BfArena *a = c->put.source->of_batch;
	const BfView text = *value;
	BfiDateParts d = {0};
	uint8_t *copy = NULL;

	while (bfi_date_next(text, &d))
	{
		if (copy == NULL)
			BF_TRY_PTR(a, copy, bf_arena_memdup(a, text.ptr, text.len), err);
		value->ptr = copy;
		BF_TRY(put_year_first(c, &d, copy + (d.all.ptr - text.ptr), err));
	}
	return BF_OK;
}

/* Had the guess seen such a value, it would have made the column text. */
static BfStatus
check_not_code(const BfiFlatColumn *c, BfView text, BfError *err)
{
	if (!c->is_inferred_number || !bfi_number_is_code(text))
		return BF_OK;
	values_of(c)->is_ambiguous = true;
	return refuse(c, text, "looks like a code, but the column was inferred to be a number",
				  "Change the column's type to text. To read the value as a number, create the "
				  "table with a list of columns.",
				  err);
}

/* JSON has no option for a decimal comma, which the server would skip. */
static BfStatus
respell_part_of_member(BfiFlatColumn *c, BfFlatContent content, BfView *text, BfError *err)
{
	char ignored[BFI_SCALAR_BYTES];

	if (content == BF_FLAT_DATES)
		return respell_dates(c, text, err);
	if (bfi_number_respell(bfi_money_number(*text), '.', ignored))
		return BF_OK;
	return refuse(c, *text, "is no amount of money with a decimal point",
				  "Declare the column as text or jsonb.", err);
}

static BfStatus
put_checked(BfiFlatColumn *c, int32_t row, BfError *err)
{
	BfiFlatValues *v = values_of(c);

	if (c->is_inferred_number && c->node != NULL && c->node->kind == BF_JSON_STRING)
		BF_TRY(check_not_code(c, text_of(c), err));
	if (put(c, row, err) != BF_OK)
	{
		if (err->code != BF_ERR_CORRUPT)
			return err->code;
		if (fits_with(c, BF_DATES_DMY, row) || fits_with(c, BF_DATES_MDY, row))
			return refuse_order(c, text_of(c), err);
		return blame_type(c, explain(c, err), err);
	}
	if (c->node != NULL && is_respelled(c) && text_of(c).len > 0)
		return bfi_literal_visit(c, c->literal, respell_part_of_member,
								 &c->put.vector->data.view[row], err);
	if (c->put.field->type.kind == BF_KIND_DATE &&
		bfi_has_time_of_day(text_of(c),
							(BfiTimeRules){.zones = &v->zones, .order = c->member.date_order}))
		return blame_type(
			c, refuse(c, text_of(c), "has a time of day", "Declare the column as timestamp.", err),
			err);
	if (c->put.field->type.kind == BF_KIND_DATE && c->member.unit == BF_UNIT_NONE &&
		c->node != NULL && c->node->kind == BF_JSON_NUMBER &&
		bfi_cell_year(&(BfiCell){.ptr = c->node->text.ptr, .len = c->node->text.len}) != 0)
		return refuse(c, text_of(c), "can be a year, or count days since 1970",
					  "Declare the column as integer, or set its option \"unit\" to 'days'.", err);
	return BF_OK;
}

static BfStatus
decode(BfiFlatColumn *c, BfView text, int32_t row, BfError *err)
{
	c->put.source->text = text;
	return put_checked(c, row, err);
}

static bool
has_date_format(const BfiFlatColumn *c)
{
	return c->options->date_format != NULL && c->shortcut == BFI_AS_TIME &&
		   c->put.field->type.kind != BF_KIND_TIME;
}

/* Of a cell or a member. One that does not match is read as without the option, unless its order of
 * day and month would be a guess. */
static BfStatus
put_formatted_date(BfiFlatColumn *c, BfView text, int32_t row, BfError *err)
{
	BfiSource *s = c->put.source;
	const BfJsonNode *top = s->top;
	char room[BFI_SCALAR_BYTES];
	const BfView iso = bfi_date_reformat(c->options->date_format, text, room);
	BfStatus status;

	if (iso.ptr == NULL && bfi_date_needs_order(text))
		return refuse(c, text, "does not match option \"date_format\"",
					  "Correct the option, or add another pattern to it after a \"|\".", err);
	s->top = iso.ptr != NULL ? NULL : top;
	status = decode(c, iso.ptr != NULL ? iso : text, row, err);
	s->top = top;
	return status;
}

/* ---- numbers ---- */

/* Only against an option is a number a bad record. */
static BfStatus
ask_separator(const BfiFlatColumn *c, BfView text, const char *what, BfError *err)
{
	values_of(c)->is_ambiguous = c->given.decimal_separator == 0;
	return refuse(c, text, what, SEPARATOR_HINT, err);
}

/* With a point and without groups; "" if the text is no number. A column that has no separator and
 * no doubt reads 1.234 as a fraction, so none of its values can have a decimal comma. */
static BfStatus
respell_number(const BfiFlatColumn *c, BfView text, char with_point[BFI_SCALAR_BYTES], BfError *err)
{
	char with_comma[BFI_SCALAR_BYTES];
	const bool point = bfi_number_respell(text, '.', with_point);
	const bool comma = bfi_number_respell(text, ',', with_comma);

	if (!point && !comma)
	{
		with_point[0] = '\0';
		return BF_OK;
	}
	if (c->separator == 0 && !point && !c->doubts_point)
		return ask_separator(
			c, text, "needs a decimal comma, which the column's first rows do not have", err);
	if (c->separator != 0 && !(c->separator == '.' ? point : comma))
		return ask_separator(c, text, "has another decimal separator than its column", err);
	if (c->separator == 0 && point && comma && strcmp(with_point, with_comma) != 0 &&
		(c->doubts_point || memchr(text.ptr, ',', text.len) != NULL))
		return ask_separator(c, text, "can have a decimal or a thousands separator", err);
	if (c->separator == ',' || !point)
		memcpy(with_point, with_comma, strlen(with_comma) + 1);
	return BF_OK;
}

static BfStatus
put_spelled_number(BfiFlatColumn *c, BfView text, int32_t row, BfError *err)
{
	BfArena *a = c->put.source->of_batch;
	char room[BFI_SCALAR_BYTES];
	char number[BFI_SCALAR_BYTES];

	text = bfi_number_unwrap(c->options->number_symbols, text, room);
	BF_TRY(check_not_code(c, text, err));
	BF_TRY(respell_number(c, text, number, err));
	if (number[0] == '\0')
		return decode(c, text, row, err);
	text.len = (uint32_t) strlen(number);
	BF_TRY_PTR(a, text.ptr, bf_arena_memdup(a, number, text.len), err);
	return decode(c, text, row, err);
}

/* The server would skip a comma wherever it stands, and read a lone sign as 0. */
static BfStatus
respell_money(const BfiFlatColumn *c, BfView *value, BfError *err)
{
	BfArena *a = c->put.source->of_batch;
	char room[BFI_SCALAR_BYTES];
	const BfView text = bfi_number_unwrap(c->options->number_symbols, *value, room);
	const BfView digits = bfi_money_number(text);
	const int before = (int) (digits.ptr - text.ptr);
	char number[BFI_SCALAR_BYTES];
	const char *amount;

	BF_TRY(respell_number(c, digits, number, err));
	if (number[0] == '\0' || memchr(text.ptr, 0, text.len) != NULL)
		return refuse(
			c, text, "is no amount of money",
			"Declare the column as text, or set option \"null\" if the value stands for NULL.",
			err);
	BF_TRY_PTR(a, amount,
			   bf_arena_printf(a, "%.*s%s%.*s", before, (const char *) text.ptr, number,
							   (int) (text.len - digits.len) - before,
							   (const char *) digits.ptr + digits.len),
			   err);
	*value = (BfView){(const uint8_t *) amount, (uint32_t) strlen(amount)};
	return BF_OK;
}

static BfStatus
respell_part(BfiFlatColumn *c, BfFlatContent content, BfView *text, BfError *err)
{
	return content == BF_FLAT_MONEY ? respell_money(c, text, err) : respell_dates(c, text, err);
}

static inline bool
put_plain_number(const BfiFlatColumn *c, BfView text, int32_t row)
{
	const uint8_t separator = c->separator == ',' ? ',' : '.';
	const uint8_t *first = text.ptr + (*text.ptr == '-');
	BfiPlainNumber n;

	if (!bfi_plain_number(text, separator, &n) ||
		(*first == '0' && c->is_inferred_number && first + 1 < text.ptr + text.len &&
		 bf_ascii_digit(first[1])) ||
		(n.decimals == 3 && c->separator == 0 && c->doubts_point))
		return false;
	if (c->put.field->type.kind != BF_KIND_STRING)
		return bfi_plain_store_number(n, c->put.vector, row);
	c->put.vector->data.view[row] = text;
	return (separator == '.' || n.decimals == 0) &&
		   c->put.field->doc[sizeof BF_VALUE_NUMERIC - 1] == 0;
}

/* ---- times ---- */

static inline bool
put_plain_time(const BfiFlatColumn *c, BfView text, int32_t row)
{
	const BfField *f = c->put.field;
	BfiPlainTime t;

	if (f->type.kind == BF_KIND_TIME || f->doc != NULL || !bfi_plain_time(text, &t) ||
		t.offset_s != 0 || (t.has_time && f->type.kind == BF_KIND_DATE))
		return false;
	if (f->type.kind == BF_KIND_DATE)
		c->put.vector->data.i32[row] = t.days;
	else if (f->type.kind == BF_KIND_TIMESTAMPTZ && !t.has_zone)
		c->put.vector->data.i64[row] = bf_clock_to_utc(c->member.clock, t.local_us);
	else if (f->type.kind == BF_KIND_TIMESTAMP && t.has_zone && c->member.converts_offsets)
		c->put.vector->data.i64[row] = bf_clock_to_local(c->member.clock, t.local_us);
	else
		c->put.vector->data.i64[row] = t.local_us;
	return true;
}

/* ---- bytes ---- */

/* As COPY writes them, or any text without a backslash. */
static BfStatus
put_bytes(const BfiFlatColumn *c, BfView text, int32_t row, BfError *err)
{
	bool is_hex = text.len >= 2 && text.len % 2 == 0 && memcmp(text.ptr, "\\x", 2) == 0;
	uint8_t *to;

	c->put.vector->data.view[row] = text;
	if (memchr(text.ptr, '\\', text.len) == NULL)
		return BF_OK;
	BF_NEW_RAW(c->put.source->of_batch, to, text.len / 2, err);
	c->put.vector->data.view[row] = (BfView){to, text.len / 2 - 1};
	for (uint32_t i = 2; is_hex && i < text.len; i += 2)
	{
		is_hex = bf_ascii_hex(text.ptr[i]) >= 0 && bf_ascii_hex(text.ptr[i + 1]) >= 0;
		*to++ = (uint8_t) (bf_ascii_hex(text.ptr[i]) * 16 + bf_ascii_hex(text.ptr[i + 1]));
	}
	return is_hex ? BF_OK
				  : refuse(c, text, "is not \\x followed by pairs of hexadecimal digits",
						   "Declare the column as text.", err);
}

BfStatus
bfi_flat_put_text(BfiFlatColumn *c, BfView text, int32_t row, BfError *err)
{
	if (has_date_format(c))
		return put_formatted_date(c, bfi_cell_trimmed(&(BfiCell){.ptr = text.ptr, .len = text.len}),
								  row, err);
	if (c->shortcut == BFI_AS_NUMBER ? put_plain_number(c, text, row)
									 : c->shortcut == BFI_AS_TIME && put_plain_time(c, text, row))
		return BF_OK;
	if (c->put.field->type.kind == BF_KIND_BOOL &&
		bfi_plain_boolean(text, &c->put.vector->data.u8[row]))
		return BF_OK;
	if (c->shortcut == BFI_AS_BYTES)
		return put_bytes(c, text, row, err);
	text = bfi_cell_trimmed(&(BfiCell){.ptr = text.ptr, .len = text.len});
	if (text.len == 0 && c->literal->content == BF_FLAT_OR_EMPTY)
	{
		c->put.vector->data.view[row] = text;
		return BF_OK;
	}
	if (is_respelled(c))
		BF_TRY(bfi_literal_visit(c, c->literal, respell_part, &text, err));
	return c->shortcut == BFI_AS_NUMBER ? put_spelled_number(c, text, row, err)
										: decode(c, text, row, err);
}

/* ---- members ---- */

/* A column without options of its own takes a plain scalar of its kind as it stands. */
static inline bool
put_plain_member(const BfiFlatColumn *c, int32_t row)
{
	const BfJsonNode *n = c->node;
	const BfField *f = c->put.field;
	BfiPlainNumber number;
	BfView text;

	if (n == NULL || f->n_children > 0 || c->member.path != NULL ||
		c->member.unit != BF_UNIT_NONE || c->literal->content != BF_FLAT_AS_TYPED ||
		c->put.source->has_bad_text)
		return false;
	bf_fill_begin(c->put.vector, row, true);
	if (n->kind == BF_JSON_NUMBER)
		return c->shortcut == BFI_AS_NUMBER && bfi_plain_number(n->text, '.', &number) &&
			   bfi_plain_store_number(number, c->put.vector, row);
	if (n->kind != BF_JSON_STRING)
		return f->type.kind == BF_KIND_BOOL &&
			   bfi_plain_boolean(n->text, &c->put.vector->data.u8[row]);
	text = (BfView){n->text.ptr + 1, n->text.len - 2};
	if (c->shortcut == BFI_AS_TIME)
		return !has_date_format(c) && put_plain_time(c, text, row);
	if (c->shortcut != BFI_AS_TEXT || memchr(text.ptr, '\\', text.len) != NULL)
		return false;
	c->put.vector->data.view[row] = text;
	return true;
}

BfStatus
bfi_flat_put_member(BfiFlatColumn *c, int32_t row, BfError *err)
{
	if (c->node != NULL && c->node->kind == BF_JSON_STRING && c->shortcut != BFI_AS_TEXT &&
		c->put.field->type.kind != BF_KIND_JSON && c->options->null_words != NULL &&
		bf_flat_list_has(c->options->null_words, text_of(c)))
		c->node = NULL;
	if (put_plain_member(c, row))
		return BF_OK;
	return has_date_format(c) && text_of(c).len > 0 ? put_formatted_date(c, text_of(c), row, err)
													: put_checked(c, row, err);
}
