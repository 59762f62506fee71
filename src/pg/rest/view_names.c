/*
 * pg/rest/view_names.c: see view_names.h.
 */
#include "pg/rest/view_names.h"

#include "pg/catalog/tables/creators.h"
#include "pg/rest/sql_objects.h"
#include "pg/server/lists.h"

typedef struct TableSearch
{
	const BifangRest *request;
	bool found;
} TableSearch;

static bool
seek_granted_table(void *arg, const BifangLakeTable *row)
{
	TableSearch *s = arg;

	s->found = strcmp(row->catalog, s->request->catalog.name) == 0 &&
			   bifang_rest_is_granted(s->request, row);
	return !s->found;
}

/* A role's own tables do not count, because every role with USAGE on the server can make one. */
static bool
is_reader(const BifangRest *r)
{
	TableSearch s = {r};

	bifang_catalog_visit_tables(seek_granted_table, &s);
	return s.found;
}

bool
bifang_rest_may_use_views_in(const BifangRest *r, const char *ns)
{
	return r->owns_catalog || !OidIsValid(bifang_rest_schema_of(ns)) ||
		   bifang_rest_has_schema_privilege(ns, "USAGE, CREATE");
}

bool
bifang_rest_owns_view(const BifangRest *r, const BifangEngineView *view)
{
	return r->owns_catalog || (r->has_usage && bifang_is_creator(view->owner));
}

bool
bifang_rest_may_read_view(const BifangRest *r, const BifangEngineView *view)
{
	return bifang_rest_owns_view(r, view) ||
		   (bifang_rest_may_use_views_in(r, view->ns) && is_reader(r));
}

static bool
is_within(const char *name, const char *ns)
{
	const size_t n = ns != NULL ? strlen(ns) : 0;

	return ns == NULL || (strncmp(name, ns, n) == 0 && (name[n] == '\0' || name[n] == '.'));
}

List *
bifang_rest_visible_views(const BifangRest *r, const char *ns)
{
	const List *views = bifang_engine_views(r->catalog.name);
	const bool reads = views != NIL && !r->owns_catalog && is_reader(r);
	List *visible = NIL;

	bifang_foreach (BifangEngineView, view, views)
		if (is_within(view->ns, ns) && (bifang_rest_owns_view(r, view) ||
										(reads && bifang_rest_may_use_views_in(r, view->ns))))
			visible = lappend(visible, view);
	return visible;
}

bool
bifang_rest_has_views(const BifangRest *r, const char *ns)
{
	bifang_foreach (const BifangEngineView, view, bifang_engine_views(r->catalog.name))
		if (is_within(view->ns, ns))
			return true;
	return false;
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
