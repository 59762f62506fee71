/*
 * read/value/names.c: compares the names of members, and quotes text for errors; see internal.h.
 */
#include "read/value/internal.h"

#include "base/ascii.h"

#define QUOTE_BYTES_MAX (BFI_QUOTE_BYTES - 8)

static bool
is_separator(int c)
{
	return c == '_' || c == '-' || c == ' ';
}

bool
bfi_names_are_alike(const char *name, BfView member)
{
	const uint8_t *p = member.ptr;
	const uint8_t *end = p + member.len;

	for (;; name++, p++)
	{
		while (is_separator(*name))
			name++;
		while (p < end && is_separator(*p))
			p++;
		if (*name == '\0' || p == end || bf_ascii_lower((uint8_t) *name) != bf_ascii_lower(*p))
			return *name == '\0' && p == end;
	}
}

void
bfi_quote(BfView text, char out[BFI_QUOTE_BYTES])
{
	uint32_t n = text.len < QUOTE_BYTES_MAX ? text.len : QUOTE_BYTES_MAX;

	while (n > 0 && n < text.len && (text.ptr[n] & 0xc0) == 0x80)
		n--;
	*out++ = ' ';
	for (uint32_t i = 0; i < n; i++)
		*out++ = (char) (text.ptr[i] < ' ' ? ' ' : text.ptr[i]);
	memcpy(out, n < text.len ? "..." : "\0\0\0", 4);
}
