/*
 * pg/expr/compute/class_members.c: the members of a regular expression's classes; see internal.h.
 *
 * Threads cannot ask the server, and the C library, ICU and PostgreSQL disagree about letters and
 * spaces, even in ASCII. So the server tests all characters once, and a session keeps the bitmap.
 */
#include "pg/expr/compute/internal.h"

#include "mb/pg_wchar.h"
#include "utils/builtins.h"
#include "utils/memutils.h"

#include "engine/regex/regex.h"

typedef struct Class
{
	Oid collation;
	int32 number;
	uint8 members[BF_REGEX_MEMBERS_BYTES];
} Class;

static List *classes;

static Datum
all_characters(void)
{
	text *all = palloc(VARHDRSZ + (Size) BF_REGEX_CODE_END * MAX_MULTIBYTE_CHAR_LEN);
	unsigned char *end = (unsigned char *) VARDATA(all);

	for (pg_wchar code = 1; code < BF_REGEX_CODE_END; code++)
		if (!is_utf16_surrogate_first(code) && !is_utf16_surrogate_second(code))
			end += pg_utf_mblen(unicode_to_utf8(code, end));
	SET_VARSIZE(all, end - (unsigned char *) all);
	return PointerGetDatum(all);
}

static void
find_members(Class *c)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang class members", ALLOCSET_SMALL_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	const char *others = psprintf("[^%s]+", bf_regex_class_name(c->number));
	const unsigned char *p = (const unsigned char *) TextDatumGetCString(DirectFunctionCall4Coll(
		textregexreplace, c->collation, all_characters(), CStringGetTextDatum(others),
		CStringGetTextDatum(""), CStringGetTextDatum("g")));

	for (; *p != '\0'; p += pg_utf_mblen(p))
	{
		const pg_wchar code = utf8_to_unicode(p);

		Assert(code < BF_REGEX_CODE_END);
		c->members[code / 8] |= 1 << code % 8;
	}
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
}

const uint8 *
bifang_class_members(Oid collation, int32 number)
{
	MemoryContext old;
	ListCell *lc;
	Class *c;

	foreach (lc, classes)
	{
		c = lfirst(lc);
		if (c->collation == collation && c->number == number)
			return c->members;
	}
	c = palloc0(sizeof *c);
	c->collation = collation;
	c->number = number;
	find_members(c);
	old = MemoryContextSwitchTo(TopMemoryContext);
	c = memcpy(palloc(sizeof *c), c, sizeof *c);
	classes = lappend(classes, c);
	MemoryContextSwitchTo(old);
	return c->members;
}
