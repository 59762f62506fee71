/*
 * pg/expr/compute/case_table.c: what lower() and upper() do to each character; see internal.h.
 *
 * Threads cannot ask the server, and rules of our own would differ from those of the C library or
 * ICU. So the server converts all characters once, and a session keeps the table. That is exact
 * where a letter's case does not depend on its neighbours. Unicode has such rules for the final
 * sigma, and for Turkish, Azeri, Lithuanian and Greek as languages. Sample words reveal them.
 */
#include "pg/expr/compute/internal.h"

#include "mb/pg_wchar.h"
#include "utils/builtins.h"
#include "utils/formatting.h"
#include "utils/memutils.h"

#include "engine/compute/text.h"

#define CAPITAL_SIGMA 0x3a3

typedef struct Table
{
	Oid collation;
	BifangCase to;
	BfView bytes;
} Table;

static List *tables;

static char *
convert(const Table *t, const char *text)
{
	return (t->to == BIFANG_CASE_UPPER ? str_toupper : str_tolower)(text, strlen(text),
																	t->collation);
}

static bool
depends_on_neighbour(const Table *t, const char *first, const char *second)
{
	return strcmp(convert(t, psprintf("%s%s", first, second)),
				  psprintf("%s%s", convert(t, first), convert(t, second))) != 0;
}

/* A dot or an accent above an i, and an iota behind an alpha with tonos. */
static bool
has_rules_of_language(const Table *t)
{
	return depends_on_neighbour(t, "I", "\xcc\x87") || depends_on_neighbour(t, "I", "\xcc\x81") ||
		   depends_on_neighbour(t, "i", "\xcc\x87") ||
		   depends_on_neighbour(t, "\xce\xac", "\xce\xb9");
}

static char *
entry_of(StringInfo table, pg_wchar code)
{
	if (table->data[1 + code / 256] == 0)
	{
		int pages = (table->len - BF_CASE_HEAD_BYTES) / BF_CASE_PAGE_BYTES;

		if (pages == PG_UINT8_MAX)
			elog(ERROR, "the collation changes the case of too many characters");
		table->data[1 + code / 256] = (char) (pages + 1);
		enlargeStringInfo(table, BF_CASE_PAGE_BYTES);
		memset(table->data + table->len, 0, BF_CASE_PAGE_BYTES);
		table->len += BF_CASE_PAGE_BYTES;
	}
	return table->data + BF_CASE_HEAD_BYTES +
		   (Size) (((uint8) table->data[1 + code / 256] - 1) * 256 + code % 256) *
			   BF_CASE_ENTRY_BYTES;
}

/* Not blanks and controls, ideographs, Hangul, surrogates or private use. */
static bool
may_have_case(pg_wchar code)
{
	return code > ' ' && !(code >= 0x3400 && code < 0xa000) && !(code >= 0xac00 && code < 0xf900);
}

/* Returns whether ASCII is mapped as in C. */
static bool
add_characters(const Table *t, StringInfo table)
{
	char *all = palloc(BF_CASE_CODE_END * (MAX_MULTIBYTE_CHAR_LEN + 1) + 1);
	const char *from = all;
	const char *to;
	char *end = all;
	bool as_in_c = true;

	for (pg_wchar code = 0; code < BF_CASE_CODE_END; code++)
		if (may_have_case(code))
		{
			end += pg_utf_mblen(unicode_to_utf8(code, (unsigned char *) end));
			*end++ = ' ';
		}
	*end = '\0';
	for (to = convert(t, all); from < end;)
	{
		size_t n = strcspn(from, " ");
		size_t len = strcspn(to, " ");
		pg_wchar code = utf8_to_unicode((const unsigned char *) from);

		if (to[len] != ' ' || len == 0)
			elog(ERROR, "the collation does not convert characters one by one");
		if (code < 0x80)
			as_in_c &=
				len == 1 && *to == (t->to == BIFANG_CASE_UPPER ? (char) pg_ascii_toupper(code)
															   : (char) pg_ascii_tolower(code));
		if (len >= BF_CASE_ENTRY_BYTES)
			*entry_of(table, code) = (char) BF_CASE_UNKNOWN;
		else if (len != n || memcmp(from, to, n) != 0)
		{
			*entry_of(table, code) = (char) len;
			memcpy(entry_of(table, code) + 1, to, len);
		}
		from += n + 1;
		to += len + 1;
	}
	return as_in_c;
}

static const Table *
make_table(Table t)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang case table", ALLOCSET_DEFAULT_SIZES);
	MemoryContext old = MemoryContextSwitchTo(cxt);
	StringInfoData table;
	Table *kept;

	initStringInfo(&table);
	appendBinaryStringInfo(&table, palloc0(BF_CASE_HEAD_BYTES), BF_CASE_HEAD_BYTES);
	if (add_characters(&t, &table))
		table.data[0] = t.to == BIFANG_CASE_UPPER ? BF_CASE_ASCII_UPPER : BF_CASE_ASCII_LOWER;
	if (t.to != BIFANG_CASE_LOWER_ANY_SIGMA && depends_on_neighbour(&t, "A", "\xce\xa3"))
		*entry_of(&table, CAPITAL_SIGMA) = (char) BF_CASE_UNKNOWN;
	MemoryContextSwitchTo(TopMemoryContext);
	t.bytes = (BfView){memcpy(palloc(table.len), table.data, table.len), (uint32) table.len};
	kept = memcpy(palloc(sizeof t), &t, sizeof t);
	tables = lappend(tables, kept);
	MemoryContextSwitchTo(old);
	MemoryContextDelete(cxt);
	return kept;
}

bool
bifang_case_table(Oid collation, BifangCase to, BfView *out)
{
	Table t = {collation, to};
	ListCell *lc;

	foreach (lc, tables)
	{
		const Table *known = lfirst(lc);

		*out = known->bytes;
		if (known->collation == collation && known->to == to)
			return true;
	}
	if (GetDatabaseEncoding() != PG_UTF8 || !OidIsValid(collation) || has_rules_of_language(&t))
		return false;
	*out = make_table(t)->bytes;
	return true;
}
