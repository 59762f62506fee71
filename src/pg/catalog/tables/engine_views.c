/*
 * pg/catalog/tables/engine_views.c: see engine_views.h.
 */
#include "pg/catalog/tables/engine_views.h"

#include "pg/catalog/rows/mapper.h"

#define TABLE "iceberg_view"
#define BY_NAME "iceberg_view_pkey"

#define AT(member) BIFANG_MEMBER(BifangEngineView, member)
static const Size columns[] = {AT(catalog), AT(ns), AT(name), AT(owner),
							   AT(metadata) | BIFANG_AS_TEXT};
static const Size name_columns[] = {AT(catalog), AT(ns), AT(name), AT(owner), BIFANG_NO_MEMBER};
static const BifangFields fields = BIFANG_FIELDS(TABLE, BifangEngineView, AT(place), columns);
static const BifangFields names = BIFANG_FIELDS(TABLE, BifangEngineView, AT(place), name_columns);

bool
bifang_engine_view_find(const char *catalog, const char *ns, const char *name,
						BifangEngineView *out)
{
	const BifangLookup lookup = {
		BY_NAME, {BIFANG_IS_TEXT(catalog), BIFANG_IS_TEXT(ns), BIFANG_IS_TEXT(name)}};

	return bifang_fields_find(&fields, &lookup, out);
}

List *
bifang_engine_views(const char *catalog)
{
	const BifangLookup lookup = {BY_NAME, {BIFANG_IS_TEXT(catalog)}};

	return bifang_fields_list(&names, &lookup);
}

void
bifang_engine_view_write(const BifangEngineView *view)
{
	bifang_fields_write(&fields, view);
}

void
bifang_engine_view_delete(const BifangEngineView *view)
{
	bifang_fields_delete(&fields, view);
}

void
bifang_engine_views_drop(const char *catalog)
{
	const BifangLookup lookup = {BY_NAME, {BIFANG_IS_TEXT(catalog)}};

	if (bifang_fields_delete_all(&names, &lookup) > 0)
		ereport(NOTICE,
				(errmsg("the views of other engines in catalog \"%s\" are dropped", catalog)));
}

void
bifang_engine_view_refuse_name(const char *catalog, const char *ns, const char *name)
{
	if (bifang_engine_view_find(catalog, ns, name, NULL))
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("%s.%s is a view of another engine", ns, name),
						errhint("Drop the view in that engine, or choose another name.")));
}
