/*
 * read/flat/obstacles.c: why a guessed column is text, and which option would read it; see flat.h.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

/* More different words than these are codes, and no placeholders for NULL. */
#define WORDS_MAX 3

const char *const bf_flat_date_formats[] = {
	"DD/MM/YY",	 "MM/DD/YY",   "DD.MM.YY",	"DD-MM-YY", "MM-DD-YY", "DD-Mon-YY",
	"DD Mon YY", "Mon DD, YY", "DDMonYYYY", "DDMonYY",	"Mon-YY",	"Mon YYYY",
	"Mon-YYYY",	 "YYYY-MM",	   "YYYY/MM",	"MM/YYYY",	"YYYY-Mon", NULL};

static bool
note_date(BfFlatObstacles *o, BfView text)
{
	uint32_t unfit = 0;
	bool any = false;

	for (int i = 0; bf_flat_date_formats[i] != NULL; i++)
	{
		char room[BFI_SCALAR_BYTES];
		const BfView iso = bfi_date_reformat(bf_flat_date_formats[i], text, room);
		const bool fits = iso.ptr != NULL && bfi_text_kind(iso) != BF_KIND_STRING;

		unfit |= (uint32_t) !fits << i;
		any |= fits;
	}
	o->needs_date_format |= any;
	o->unfit_date_formats |= any ? unfit : 0;
	return any;
}

/* In JSON, a string is text even if it is spelled like a number. */
static bool
note_value(BfFlatObstacles *o, const BfFlatOptions *options, BfView text)
{
	const BfKind kind = bfi_text_kind(text);

	if (options->date_format != NULL && kind >= BF_KIND_DATE && kind <= BF_KIND_TIMESTAMPTZ)
	{
		o->unfit_date_formats = UINT32_MAX;
		return o->needs_date_format = true;
	}
	if (bfi_number_is_code(text) || (kind >= BF_KIND_INT64 && kind <= BF_KIND_TIMESTAMPTZ))
		return o->needs_type = true;
	return (!options->json && bfi_number_find_symbols(text, o->number_symbols)) ||
		   note_date(o, text);
}

static void
note_word(BfFlatObstacles *o, BfView text)
{
	int32_t n_digits = 0, n_words = 1;

	if (o->has_codes)
		return;
	for (uint32_t i = 0; i < text.len; i++)
		n_digits += bf_ascii_digit(text.ptr[i]);
	o->has_codes = n_digits > 1 || !bfi_list_add(o->words, text);
	for (const char *p = o->words; *p != '\0'; p++)
		n_words += *p == ',';
	o->has_codes |= n_words > WORDS_MAX;
}

bool
bfi_obstacles_note(BfFlatObstacles *o, const BfFlatOptions *options, BfView text)
{
	if (o->first[0] == '\0')
		bfi_quote(text, o->first);
	if (text.len == 0 && o->n_values == 0)
		return false;
	if (bfi_is_null_word(text) && bfi_list_add(o->null_words, text))
		return false;
	if (bfi_money_number(text).len > 0 && note_value(o, options, text))
	{
		o->n_values++;
		return false;
	}
	if (o->n_words++ == 0)
		bfi_quote(text, o->first);
	note_word(o, text);
	return true;
}

static void
add_items(char to[BF_FLAT_LIST_BYTES], const char *from)
{
	while (from != NULL)
		(void) bfi_list_add(to, bfi_list_next(&from));
}

void
bf_flat_obstacles_add(BfFlatObstacles *to, const BfFlatObstacles *from)
{
	if (from->n_words > 0)
	{
		to->last_lines =
			to->n_words == 0 || to->last_lines == from->last_lines ? from->last_lines : 0;
		to->header_lines =
			to->n_words == 0 || to->header_lines == from->header_lines ? from->header_lines : 0;
	}
	to->n_values += from->n_values;
	to->n_words += from->n_words;
	to->has_codes |= from->has_codes;
	for (const char *rest = from->words; rest != NULL;)
		note_word(to, bfi_list_next(&rest));
	if (to->first[0] == '\0')
		memcpy(to->first, from->first, sizeof to->first);
	add_items(to->null_words, from->null_words);
	add_items(to->number_symbols, from->number_symbols);
	if (to->decimal_separator == 0)
		to->decimal_separator = from->decimal_separator;
	to->needs_date_format |= from->needs_date_format;
	to->unfit_date_formats |= from->unfit_date_formats;
	to->needs_type |= from->needs_type;
}
