/*
 * mirror/collation.c: see collation.h.
 */
#include "mirror/collation.h"

#include <stdio.h>
#include <string.h>

#define PROVIDER_BUILTIN 'b'
#define PROVIDER_LIBC 'c'
#define STEM_BYTES 40
#define FNV_BASIS UINT32_C(2166136261)
#define FNV_PRIME UINT32_C(16777619)

static char
lowered(char c)
{
	return (char) (c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c);
}

static bool
is_same_locale(const char *a, const char *b)
{
	for (;; a++, b++)
	{
		a += strspn(a, "-");
		b += strspn(b, "-");
		if (*a == '\0' || lowered(*a) != lowered(*b))
			return *a == *b;
	}
}

static bool
is_c(const char *locale)
{
	return strcmp(locale, "C") == 0 || strcmp(locale, "POSIX") == 0;
}

/* The locale that says what a letter is, and its other case. */
static const char *
ctype_of(const BfSourceCollation *c)
{
	const char *ctype = c->provider == PROVIDER_LIBC ? c->ctype : c->locale;

	return is_c(ctype) ? "C" : ctype;
}

bool
bf_collation_is_bytewise(const BfSourceCollation *c)
{
	return c->provider == PROVIDER_BUILTIN ||
		   (c->provider == PROVIDER_LIBC &&
			(is_c(c->locale) || is_same_locale(c->locale, "C.utf8")));
}

bool
bf_collation_is_c(const BfSourceCollation *c)
{
	return bf_collation_is_bytewise(c) && is_c(ctype_of(c));
}

bool
bf_collations_agree(const BfSourceCollation *a, const BfSourceCollation *b)
{
	if (!is_same_locale(ctype_of(a), ctype_of(b)))
		return false;
	if (bf_collation_is_bytewise(a))
		return bf_collation_is_bytewise(b);
	return a->provider == b->provider && is_same_locale(a->locale, b->locale) &&
		   strcmp(a->rules, b->rules) == 0 && a->is_deterministic == b->is_deterministic;
}

bool
bf_column_folds_otherwise(const BfSourceColumn *c, const BfSourceCollation *here)
{
	return c->collated.provider != 0 && c->collated.name[0] == '\0' &&
		   strcmp(c->own_type.extension, "citext") == 0 &&
		   !is_same_locale(ctype_of(&c->collated), ctype_of(here));
}

/* The name is stored in the catalog, so the hash must never change. */
static uint32_t
hash_on(uint32_t hash, const char *text)
{
	do
		hash = (hash ^ (uint8_t) *text) * FNV_PRIME;
	while (*text++ != '\0');
	return hash;
}

void
bf_collation_name(const BfSourceCollation *c, char out[BF_COLLATION_NAME_BYTES])
{
	const char *stem = c->name[0] != '\0' ? c->name : c->locale;
	const char flags[] = {c->is_deterministic ? 'd' : 'n', c->provider, '\0'};
	const uint32_t hash =
		hash_on(hash_on(hash_on(hash_on(FNV_BASIS, flags), c->locale), c->ctype), c->rules);
	size_t n = 0;

	for (; n < STEM_BYTES && stem[n] != '\0'; n++)
	{
		const char letter = lowered(stem[n]);
		const bool is_plain = (letter >= 'a' && letter <= 'z') || (letter >= '0' && letter <= '9');

		out[n] = (char) (is_plain ? letter : '_');
	}
	(void) snprintf(out + n, BF_COLLATION_NAME_BYTES - n, "_%08x", (unsigned) hash);
}
