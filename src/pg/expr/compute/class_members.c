/*
 * pg/expr/compute/class_members.c: the members of a regular expression's classes; see internal.h.
 *
 * Threads cannot ask the server, and the C library, ICU and PostgreSQL disagree about letters and
 * spaces, even in ASCII. So the server tests all characters once, and a session keeps the bitmap.
 */
#include "pg/expr/compute/internal.h"

#include "utils/builtins.h"
#include "utils/memutils.h"

#include "engine/build/characters.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

typedef struct Class
{
	Oid collation;
	int32 number;
	uint8 members[BF_REGEX_MEMBERS_BYTES];
} Class;

static List *classes;

static void
find_members(Class *c)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang class members");
	const char *others = psprintf("[^%s]+", bf_regex_class_name(c->number));
	const char *all;

	BIFANG_CALL(bf_class_sample, bifang_arena(scratch.cxt, "characters", SIZE_MAX), &all);
	bf_class_members(
		TextDatumGetCString(DirectFunctionCall4Coll(
			textregexreplace, c->collation, CStringGetTextDatum(all), CStringGetTextDatum(others),
			CStringGetTextDatum(""), CStringGetTextDatum("g"))),
		c->members);
	bifang_scratch_end(scratch);
}

const uint8 *
bifang_class_members(Oid collation, int32 number)
{
	MemoryContext old;
	Class *c;

	bifang_foreach (const Class, known, classes)
		if (known->collation == collation && known->number == number)
			return known->members;
	c = palloc0(sizeof *c);
	c->collation = collation;
	c->number = number;
	find_members(c);
	old = MemoryContextSwitchTo(TopMemoryContext);
	c = bifang_copy_bytes(c, sizeof *c);
	classes = lappend(classes, c);
	MemoryContextSwitchTo(old);
	return c->members;
}
