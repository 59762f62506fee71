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

bool
bfi_differs_in_case(const char *name, BfView member)
{
	return member.len > 0 && strlen(name) == member.len &&
		   memcmp(name, member.ptr, member.len) != 0 &&
		   bf_ascii_same_bytes(name, (const char *) member.ptr, member.len);
}

const char *
bfi_name_read_by(const BfValueSpec *spec, int32_t field)
{
	const BfValueMember *m = &spec->members[field];

	return m->of_key ? NULL : m->is_named ? spec->schema.fields[field].name : m->path;
}

bool
bfi_name_is_exact(const BfValueSpec *spec, const char *name)
{
	const char *first = NULL;

	for (char *const *ignored = spec->ignored_members; ignored != NULL && *ignored != NULL;
		 ignored++)
		if (bf_ascii_same(*ignored, name))
			return true;
	for (int32_t f = spec->reason_field + 1; f < spec->schema.n_fields; f++)
	{
		const char *read = bfi_name_read_by(spec, f);

		if (read == NULL || !bf_ascii_same(read, name))
			continue;
		if (first != NULL && strcmp(first, read) != 0)
			return true;
		first = read;
	}
	return false;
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
