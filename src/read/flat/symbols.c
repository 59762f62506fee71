/*
 * read/flat/symbols.c: currencies, percent signs and brackets around numbers; see internal.h.
 *
 * With the symbols "$, (), -", each of -$5, $-5, ($5), $(5) and 5- is -5. A percent sign is dropped
 * like any other symbol, so 12% is 12.
 */
#include "read/flat/internal.h"

#include "base/ascii.h"

#define MINUS_SIGN "\xe2\x88\x92"
#define CURRENCY_BYTES_MAX 4

static BfView
view_of(const char *text)
{
	return (BfView){(const uint8_t *) text, (uint32_t) strlen(text)};
}

static BfView
part_of(BfView text, uint32_t before, uint32_t behind)
{
	return bfi_cell_trimmed(
		&(BfiCell){.ptr = text.ptr + before, .len = text.len - before - behind});
}

static bool
take_first(BfView *text, BfView symbol)
{
	if (symbol.len == 0 || symbol.len >= text->len ||
		memcmp(text->ptr, symbol.ptr, symbol.len) != 0)
		return false;
	*text = part_of(*text, symbol.len, 0);
	return true;
}

static bool
take_last(BfView *text, BfView symbol)
{
	if (symbol.len == 0 || symbol.len >= text->len ||
		memcmp(text->ptr + text->len - symbol.len, symbol.ptr, symbol.len) != 0)
		return false;
	*text = part_of(*text, 0, symbol.len);
	return true;
}

static bool
take_brackets(BfView *text)
{
	if (text->len < 3 || text->ptr[0] != '(' || text->ptr[text->len - 1] != ')')
		return false;
	*text = part_of(*text, 1, 1);
	return true;
}

static bool
is_brackets(BfView symbol)
{
	return symbol.len == 2 && memcmp(symbol.ptr, "()", 2) == 0;
}

/* Takes one sign, or the longest symbol, off either end. */
static bool
take_outermost(const char *symbols, BfView *text, int32_t *n_minus, bool *has_symbol)
{
	BfView longest = {0}, rest = *text;

	if (take_first(text, view_of("-")) || take_first(text, view_of(MINUS_SIGN)))
	{
		++*n_minus;
		return true;
	}
	while (symbols != NULL)
	{
		const BfView symbol = bfi_list_next(&symbols);
		BfView own = *text;

		if (symbol.len > longest.len &&
			(is_brackets(symbol) ? take_brackets(&own)
								 : take_first(&own, symbol) || take_last(&own, symbol)))
		{
			longest = symbol;
			rest = own;
		}
	}
	if (longest.len == 0)
		return take_first(text, view_of("+"));
	*n_minus += is_brackets(longest) || (longest.len == 1 && longest.ptr[0] == '-');
	*has_symbol = true;
	*text = rest;
	return true;
}

static bool
is_number(BfView text)
{
	char ignored[BFI_SCALAR_BYTES];

	return bfi_number_respell(text, '.', ignored) || bfi_number_respell(text, ',', ignored);
}

BfView
bfi_number_unwrap(const char *symbols, BfView text, char room[BFI_SCALAR_BYTES])
{
	BfView inner = text;
	int32_t n_minus = 0;
	bool has_symbol = false;

	if (symbols == NULL || text.len >= BFI_SCALAR_BYTES)
		return text;
	while (take_outermost(symbols, &inner, &n_minus, &has_symbol))
		continue;
	if (!has_symbol || n_minus > 1 || !is_number(inner))
		return text;
	room[0] = '-';
	memcpy(room + n_minus, inner.ptr, inner.len);
	return (BfView){(const uint8_t *) room, inner.len + (uint32_t) n_minus};
}

/* Letters alone are more often part of a code, so only a few count. */
static bool
is_usual_symbol(BfView s)
{
	return s.len == 0 || bf_flat_list_has("%, USD, EUR, GBP, CHF", s) ||
		   (s.len <= CURRENCY_BYTES_MAX && s.ptr[s.len - 1] == '$') ||
		   (s.len == 2 && s.ptr[0] == 0xc2 && s.ptr[1] >= 0xa2 && s.ptr[1] <= 0xa5) ||
		   (s.len == 3 && s.ptr[0] == 0xe2 && s.ptr[1] == 0x82 && s.ptr[2] >= 0xa0);
}

static bool
is_sign(uint8_t c)
{
	return c != 0 && strchr("()+- ", c) != NULL;
}

static BfView
without_signs(const uint8_t *p, const uint8_t *end)
{
	while (p < end && is_sign(*p))
		p++;
	while (p < end && is_sign(end[-1]))
		end--;
	return part_of((BfView){p, (uint32_t) (end - p)}, 0, 0);
}

bool
bfi_number_find_symbols(BfView text, char list[BF_FLAT_LIST_BYTES])
{
	const BfView digits = bfi_money_number(text);
	const uint8_t *end = text.ptr + text.len;
	const BfView before = without_signs(text.ptr, digits.ptr);
	const BfView behind = without_signs(digits.ptr + digits.len, end);
	char longer[BF_FLAT_LIST_BYTES];
	char room[BFI_SCALAR_BYTES];

	memcpy(longer, list, sizeof longer);
	if (digits.len == 0 || !is_usual_symbol(before) || !is_usual_symbol(behind) ||
		!bfi_list_add(longer, before) || !bfi_list_add(longer, behind) ||
		(memchr(text.ptr, '(', text.len) != NULL && !bfi_list_add(longer, view_of("()"))) ||
		(end[-1] == '-' && !bfi_list_add(longer, view_of("-"))) ||
		bfi_number_unwrap(longer, text, room).ptr == text.ptr)
		return false;
	memcpy(list, longer, sizeof longer);
	return true;
}
