/*
 * pg/rest/view_names.c: see view_names.h.
 */
#include "pg/rest/view_names.h"

#include "pg/catalog/tables/engine_views.h"
#include "pg/rest/internal.h"
#include "pg/server/lists.h"

typedef struct TableSearch
{
	const BifangRest *request;
	bool found;
} TableSearch;

static bool
seek_visible_table(void *arg, const BifangLakeTable *row)
{
	TableSearch *s = arg;

	s->found = strcmp(row->catalog, s->request->catalog.name) == 0 &&
			   bifang_rest_is_visible(s->request, row);
	return !s->found;
}

bool
bifang_rest_may_read_views(const BifangRest *r)
{
	TableSearch s = {r, r->has_usage || r->owns_catalog};

	if (!s.found)
		bifang_catalog_visit_tables(seek_visible_table, &s);
	return s.found;
}

List *
bifang_rest_visible_views(const BifangRest *r)
{
	List *views = bifang_engine_views(r->catalog.name);

	return views != NIL && bifang_rest_may_read_views(r) ? views : NIL;
}

List *
bifang_rest_view_namespaces(const BifangRest *r, const char *ns)
{
	const size_t n = ns != NULL ? strlen(ns) : 0;
	List *names = NIL;

	bifang_foreach (BifangEngineView, view, bifang_rest_visible_views(r))
		if (ns == NULL ||
			(strncmp(view->ns, ns, n) == 0 && (view->ns[n] == '\0' || view->ns[n] == '.')))
			names = lappend(names, unconstify(char *, view->ns));
	return names;
}

void
bifang_rest_refuse_taken(BifangRest *r, const char *kind, const BifangName *from, BifangName name)
{
	if (from != NULL)
		bifang_rest_refuse(r, BF_SERVE_EXISTS, "Cannot rename %s.%s to %s.%s. %s already exists",
						   from->ns, from->name, name.ns, name.name, kind);
	bifang_rest_refuse(r, BF_SERVE_EXISTS, "%s with same name already exists: %s.%s", kind, name.ns,
					   name.name);
}

void
bifang_rest_refuse_view_name(BifangRest *r, const BifangName *from, BifangName name)
{
	if (bifang_engine_view_find(r->catalog.name, name.ns, name.name, NULL))
		bifang_rest_refuse_taken(r, "View", from, name);
}
