/*
 * pg/rest/views.c: see views.h. Iceberg's Compatibility Kit prescribes the messages about names.
 */
#include "pg/rest/views.h"

#include "miscadmin.h"
#include "utils/acl.h"

#include "iceberg/serve/view.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/creators.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/rest/internal.h"
#include "pg/rest/successors.h"
#include "pg/rest/view_names.h"
#include "pg/server/encoding.h"
#include "pg/server/files.h"
#include "pg/server/lists.h"

/* Privileges ----------------------------------------------------------------------------------- */

static bool
has_table(const BifangRest *r, BifangName name)
{
	BifangLakeTable row;

	return bifang_rest_find(r, name, &row);
}

static void refuse_missing(BifangRest *r, BifangName name) BIFANG_NORETURN;

static void
refuse_missing(BifangRest *r, BifangName name)
{
	bifang_rest_refuse(r, BF_SERVE_NO_VIEW, "View does not exist: %s.%s", name.ns, name.name);
}

/* Spark asks for a view before each table, and goes on only after NoSuchViewException. So that is
 * the answer for every name without a view, whatever the role and the namespace. */
static BifangEngineView
open_to_read(BifangRest *r, BifangName name)
{
	BifangEngineView view;

	if (!bifang_engine_view_find(r->catalog.name, name.ns, name.name, &view) || has_table(r, name))
		refuse_missing(r, name);
	if (!bifang_rest_may_read_view(r, &view))
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Role %s may not read view %s.%s. It needs USAGE on the schema, and "
						   "SELECT on a lake table of another role.",
						   GetUserNameFromId(GetUserId(), false), name.ns, name.name);
	return view;
}

static BifangEngineView
find_own(BifangRest *r, BifangName name, const char *action)
{
	BifangEngineView view;

	if (!bifang_engine_view_find(r->catalog.name, name.ns, name.name, &view))
		refuse_missing(r, name);
	if (!bifang_rest_owns_view(r, &view))
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Role %s may not %s view %s.%s. It must own the server, or be the "
						   "creator and have USAGE on the server.",
						   GetUserNameFromId(GetUserId(), false), action, name.ns, name.name);
	return view;
}

/* Only an owner waits for the lock, and the view can change during the wait. */
static BifangEngineView
open_to_change(BifangRest *r, BifangName name, const char *action)
{
	(void) find_own(r, name, action);
	(void) bifang_rest_lock_name(r, name);
	return find_own(r, name, action);
}

/* Names ---------------------------------------------------------------------------------------- */

/* Locks a free name for a view. `from` is the view's present name, or NULL for a new view. */
static void
claim_name(BifangRest *r, const BifangName *from, BifangName name)
{
	bifang_rest_require_usage(r, "name a view");
	bifang_rest_enter_namespace(r, name.ns);
	/* The schema's users would run the view's SQL in their engines. */
	if (!bifang_rest_may_use_views_in(r, name.ns))
		bifang_rest_refuse(
			r, BF_SERVE_FORBIDDEN,
			"Role %s may not put a view into namespace %s. It needs USAGE on the schema.",
			GetUserNameFromId(GetUserId(), false), name.ns);
	if (bifang_rest_lock_name(r, name))
		bifang_rest_refuse_taken(r, "Table", from, name);
	if (from != NULL)
		bifang_rest_refuse_view_name(r, from, name);
	else if (bifang_engine_view_find(r->catalog.name, name.ns, name.name, NULL))
		bifang_rest_refuse(r, BF_SERVE_EXISTS, "View already exists: %s.%s", name.ns, name.name);
	bifang_rest_check_unclaimed(r, name);
}

/* Metadata ------------------------------------------------------------------------------------- */

static json_t *
metadata_of(const BifangRest *r, const BifangEngineView *view)
{
	const BfView text = {(const uint8_t *) view->metadata, strlen(view->metadata)};

	return BIFANG_RESULT(json_t *, bf_ice_view_parse, r->arena, text);
}

static void
check_metadata(BifangRest *r, BfStatus status, const BfError *err)
{
	if (status == BF_ERR_VALUE)
		bifang_rest_refuse(r, BF_SERVE_ILLEGAL_ARGUMENT, "%s", bifang_shown(err->text));
	bifang_rest_check(r, status, err);
}

static void
put_view(BifangRest *r, json_t *metadata)
{
	const char *text = BIFANG_RESULT(const char *, bf_ice_view_loaded, r->arena, metadata);

	appendStringInfoString(&r->answer, text);
}

static void
store_and_answer(BifangRest *r, BifangEngineView *view, json_t *metadata)
{
	BfError err = {0};

	bifang_rest_check(r, bf_ice_view_text(r->arena, metadata, &view->metadata, &err), &err);
	bifang_engine_view_write(view);
	put_view(r, metadata);
}

/* Returns the row of the view that the request creates, without its metadata. */
static BifangEngineView
new_view(BifangRest *r)
{
	const BifangName name = bifang_rest_path_table(r);

	claim_name(r, NULL, name);
	return (BifangEngineView){bifang_catalog_claim(&r->server), name.ns, name.name,
							  bifang_creator_text(GetUserId())};
}

/* Operations ----------------------------------------------------------------------------------- */

void
bifang_rest_list_views(BifangRest *r)
{
	const char *ns = bifang_rest_path_namespace(r);
	List *names = NIL;

	bifang_foreach (BifangEngineView, view, bifang_rest_visible_views(r, ns))
		if (strcmp(view->ns, ns) == 0 && !has_table(r, (BifangName){ns, view->name}))
			names = lappend(names, unconstify(char *, view->name));
	bifang_rest_put_identifiers(r, ns, names);
}

void
bifang_rest_load_view(BifangRest *r)
{
	const BifangEngineView view = open_to_read(r, bifang_rest_path_table(r));

	put_view(r, metadata_of(r, &view));
}

void
bifang_rest_view_exists(BifangRest *r)
{
	(void) open_to_read(r, bifang_rest_path_table(r));
}

void
bifang_rest_create_view(BifangRest *r)
{
	BifangEngineView view = new_view(r);
	const char *parent = bifang_rest_location(bifang_namespace_directory(&r->server, view.ns));
	const char *location = psprintf("%s/%s", parent, bifang_to_utf8(view.name));
	BfError err = {0};
	json_t *metadata;

	check_metadata(r, bf_ice_view_create(r->arena, r->body, location, &metadata, &err), &err);
	store_and_answer(r, &view, metadata);
}

/* The file is read once, and stays its owner's. */
void
bifang_rest_register_view(BifangRest *r)
{
	const char *location = bifang_rest_text(r, r->body, "metadata-location");
	BifangEngineView view = new_view(r);
	BfError err = {0};
	json_t *metadata;
	BfFileRef file;
	BfView bytes;

	if (!has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES))
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Registering a view needs the role pg_read_server_files");
	location = bifang_to_utf8(bifang_location(location, "location of a view's metadata"));
	bifang_rest_check(
		r, bf_ice_metadata_file(r->arena, bifang_store_of(&r->server), location, &file, &err),
		&err);
	bifang_rest_check(
		r, bf_source_read_file(r->arena, file, BF_ICE_VIEW_BYTES_MAX, NULL, &bytes, &err), &err);
	check_metadata(r, bf_ice_view_parse(r->arena, bytes, &metadata, &err), &err);
	store_and_answer(r, &view, metadata);
}

void
bifang_rest_replace_view(BifangRest *r)
{
	BifangEngineView view = open_to_change(r, bifang_rest_path_table(r), "change");
	const json_t *base = metadata_of(r, &view);
	BfError err = {0};
	json_t *metadata;

	check_metadata(r, bf_ice_view_update(r->arena, base, r->body, &metadata, &err), &err);
	store_and_answer(r, &view, metadata);
}

void
bifang_rest_rename_view(BifangRest *r)
{
	const BifangName from = bifang_rest_identifier(r, json_object_get(r->body, "source"));
	const BifangName to = bifang_rest_identifier(r, json_object_get(r->body, "destination"));
	BifangEngineView view = open_to_change(r, from, "rename");

	claim_name(r, &from, to);
	view.ns = to.ns;
	view.name = to.name;
	bifang_engine_view_write(&view);
}

void
bifang_rest_drop_view(BifangRest *r)
{
	const BifangEngineView view = open_to_change(r, bifang_rest_path_table(r), "drop");

	bifang_engine_view_delete(&view);
}
