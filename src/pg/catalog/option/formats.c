/*
 * pg/catalog/option/formats.c: the kinds of tables, as options know them; see formats.h.
 */
#include "pg/catalog/option/formats.h"

#include "base/ascii.h"

#define FORMATS_MAX 16

static const BifangFormat *const *known = NULL;
static const BfTableFormat *facts[FORMATS_MAX + 1];

void
bifang_formats_set(const BifangFormat *const *formats)
{
	Assert(known == NULL && formats[0] != NULL);
	known = formats;
	for (int i = 0; formats[i] != NULL; i++)
	{
		Assert(i < FORMATS_MAX);
		facts[i] = &formats[i]->facts;
	}
}

const BfTableFormat *const *
bifang_format_facts(void)
{
	return facts;
}

const BifangFormat *const *
bifang_formats(void)
{
	Assert(known != NULL);
	return known;
}

const BifangFormat *
bifang_format_find(const char *name)
{
	for (const BifangFormat *const *f = bifang_formats(); *f != NULL; f++)
		if (bf_ascii_same((*f)->name, name))
			return *f;
	return NULL;
}
