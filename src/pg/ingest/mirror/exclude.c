/*
 * pg/ingest/mirror/exclude.c: the patterns of bifang.mirror_schema()'s argument exclude.
 *
 * A pattern is a table's name, or that and a column's, written as in SQL. A * is any text.
 */
#include "pg/ingest/mirror/internal.h"

#include "utils/varlena.h"

#include "base/wildcard.h"
#include "pg/server/lists.h"

static List *
names_of(const char *pattern)
{
	List *names;

	if (!SplitIdentifierString(pstrdup(pattern), '.', &names) || names == NIL ||
		list_length(names) > 2)
		ereport(ERROR,
				(errcode(ERRCODE_INVALID_PARAMETER_VALUE),
				 errmsg("invalid pattern \"%s\"", pattern),
				 errhint("Write 'table' or 'table.column', without the schema. A * stands for "
						 "any text.")));
	return names;
}

static bool
excludes(const List *names, const char *table, const char *column)
{
	return (list_length(names) == 2) == (column != NULL) &&
		   bf_wildcard_match(linitial(names), table) &&
		   (column == NULL || bf_wildcard_match(lsecond(names), column));
}

bool
bifang_patterns_match(const List *patterns, const char *table, const char *column)
{
	bifang_foreach (String, pattern, patterns)
		if (excludes(names_of(strVal(pattern)), table, column))
			return true;
	return false;
}

bool
bifang_is_excluded(const BifangMirrorSet *set, const char *table, const char *column)
{
	return bifang_patterns_match(set->asked.exclude, table, column);
}

static bool
excludes_any(const List *names, const BifangSourceTables *tables)
{
	bifang_foreach (const BifangSourceTable, t, tables->all)
	{
		const BfSourceShape *shape;

		if (excludes(names, t->name, NULL))
			return true;
		shape = bf_wildcard_match(linitial(names), t->name) ? bifang_shape_parse(t->json) : NULL;
		for (int i = 0; shape != NULL && i < shape->n_columns; i++)
			if (excludes(names, t->name, shape->columns[i].name))
				return true;
	}
	return false;
}

void
bifang_exclude_check(const BifangMirrorSet *set, const BifangSourceTables *tables)
{
	bifang_foreach (String, pattern, set->asked.exclude)
		if (!excludes_any(names_of(strVal(pattern)), tables))
			ereport(WARNING, (errmsg("pattern \"%s\" matches no table or column of schema \"%s\"",
									 strVal(pattern), set->asked.source_schema),
							  errhint("Write 'table' or 'table.column', without the schema. Put a "
									  "name with capitals in double quotes.")));
}
