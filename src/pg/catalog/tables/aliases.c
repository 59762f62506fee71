/*
 * pg/catalog/tables/aliases.c: see aliases.h.
 */
#include "pg/catalog/tables/aliases.h"

#include "pg/catalog/rows/mapper.h"

typedef struct Row
{
	int64 table_id; /* 0: none was found */
	const char *catalog;
	BifangName alias;
	ItemPointerData place;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(table_id), AT(catalog), AT(alias.ns), AT(alias.name)};
static const BifangFields fields = BIFANG_FIELDS("table_alias", Row, AT(place), columns);

static Row
find_row(const BifangLookup *lookup)
{
	Row row = {0};

	(void) bifang_fields_find(&fields, lookup, &row);
	return row;
}

static Row
row_of(int64 table_id)
{
	return find_row(&(BifangLookup){"table_alias_pkey", {BIFANG_IS(table_id)}});
}

BifangName
bifang_alias_of(const BifangLakeTable *t)
{
	Row row = row_of(t->id);

	return row.table_id != 0 ? row.alias : (BifangName){t->ns, t->name};
}

int64
bifang_alias_holder(const char *catalog, BifangName alias)
{
	const BifangLookup by_name = {
		"table_alias_name_idx",
		{BIFANG_IS_TEXT(catalog), BIFANG_IS_TEXT(alias.ns), BIFANG_IS_TEXT(alias.name)}};

	return find_row(&by_name).table_id;
}

void
bifang_alias_delete(int64 table_id)
{
	const Row row = row_of(table_id);

	if (row.table_id != 0)
		bifang_fields_delete(&fields, &row);
}

void
bifang_alias_set(int64 table_id, const char *catalog, BifangName alias)
{
	bifang_alias_delete(table_id);
	bifang_fields_write(&fields,
						&(Row){table_id, catalog, alias.name != NULL ? alias : (BifangName){0}});
}
