/*
 * pg/rest/locations.c: the paths that an engine's request may name.
 *
 * The server reads and writes a table's files with more rights than the role has, and vends keys
 * for its directory. So a role that may not name paths in SQL may not name them here.
 */
#include "pg/rest/internal.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/acl.h"

#include "iceberg/outside/forbidden.h"
#include "iceberg/serve/confine.h"
#include "iceberg/serve/rules.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/store/access.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/maintain/gc/gc.h"
#include "pg/maintain/gc/places.h"
#include "pg/server/encoding.h"
#include "pg/server/files.h"
#include "pg/server/lists.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/owner.h"

#define UUID_RANDOM_BYTES 24

static bool
may_write_anywhere(void)
{
	return has_privs_of_role(GetUserId(), ROLE_PG_WRITE_SERVER_FILES) &&
		   has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES);
}

/* Directories ---------------------------------------------------------------------------------- */

typedef struct Place
{
	BifangRest *request;
	const char *dir;
	int64 table_id;
} Place;

static bool
refuse_neighbour(void *arg, const BifangLakeTable *row)
{
	const Place *p = arg;

	if (row->id != p->table_id &&
		bf_ice_serve_overlaps_table(
			p->dir, bf_ice_serve_canonical(p->request->arena, row->metadata_location)))
		bifang_rest_refuse(p->request, BF_SERVE_BAD_REQUEST,
						   "Location %s overlaps the directory of another table, and the cleanup "
						   "of one would delete files of the other. Choose another location, or "
						   "none.",
						   bifang_shown(p->dir));
	return true;
}

/* The uuid's last group is a digest of its other groups, the directory and this catalog's id. */
static char *
signed_uuid(const char *uuid, const char *dir)
{
	const char *text = psprintf("%.*s %s %s", UUID_RANDOM_BYTES, uuid, bifang_catalog_id(), dir);

	return psprintf("%.*s%.12s", UUID_RANDOM_BYTES, uuid,
					bifang_store_principal(text, strlen(text)));
}

void
bifang_rest_sign_uuid(BfIceMetadata *m, const char *dir)
{
	m->uuid = signed_uuid(m->uuid, dir);
	if (json_object_set_new(m->json, "table-uuid", json_string(m->uuid)) != 0)
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
}

/* A client that deletes a table's files leaves the empty directories. A link counts as a file. */
static bool
has_files(BifangListing *listing, const char *dir)
{
	check_stack_depth();
	bifang_foreach (const char, name, bifang_names_in(listing, dir))
	{
		const char *path = psprintf("%s/%s", dir, name);

		if (!bifang_listing_knows_directory(listing, path) ||
			!bifang_is_reached_directly(dir, path) || has_files(listing, path))
			return true;
	}
	return false;
}

/* For a commit without a signed uuid, even empty directories may be those of a staged table. */
static bool
is_unused(BfStore *store, const char *dir, const char *uuid)
{
	BifangMark mark;

	if (uuid == NULL)
		return !has_files(bifang_listing(store), dir);
	if (strcmp(uuid, signed_uuid(uuid, dir)) == 0)
		return bifang_mark_read(store, dir, &mark) == BIFANG_MARK_NONE;
	return bifang_names_in(bifang_listing(store), dir) == NIL;
}

/* Directories of dropped tables ---------------------------------------------------------------- */

static bool
is_part_of(const void *arg, const char *path)
{
	const Place *p = arg;

	return strcmp(bf_ice_serve_canonical(p->request->arena, bifang_parent_of(path)), p->dir) == 0;
}

/* Returns the catalog's dropped tables (BifangDropped *) whose directory this is. */
static List *
dropped_at(const Place *p)
{
	List *found = NIL;

	bifang_foreach (BifangDropped, dropped, bifang_dropped_tables())
		if (strcmp(dropped->table.catalog, p->request->catalog.name) == 0 &&
			is_part_of(p, bifang_parent_of(dropped->table.metadata_location)))
			found = lappend(found, dropped);
	return found;
}

/* Afterwards, neither bifang.undrop_table() nor garbage removal touches the directory. */
static void
forget_dropped(const Place *p)
{
	bifang_foreach (const BifangDropped, dropped, dropped_at(p))
	{
		const BifangLakeTable *row = &dropped->table;

		(void) bifang_lock_table(row->id, BIFANG_TABLE_DROP);
		if (bifang_dropped_take(dropped))
			bifang_purge_table(row, bifang_table_without_metadata(row), dropped->dropped_at);
	}
	CommandCounterIncrement();
	bifang_foreach (const BifangGarbage, g, bifang_catalog_some_garbage(0, is_part_of, p))
		if (!bifang_catalog_delete_garbage(g))
			bifang_rest_refuse(p->request, BF_SERVE_COMMIT_FAILED,
							   "Location %s is being cleaned up. Try again.", bifang_shown(p->dir));
	CommandCounterIncrement();
}

const char *
bifang_rest_free_location(BifangRest *r, BifangName name, const char *location)
{
	const BifangOptions o = bifang_rest_options(r, name);
	const char *dir = bifang_find_location(location);
	const Place place = {r, bf_ice_serve_canonical(r->arena, dir)};

	if (dir == NULL ||
		(dropped_at(&place) == NIL && bifang_catalog_some_garbage(0, is_part_of, &place) == NIL))
		return location;
	if (has_files(bifang_listing(bifang_store_of(&o)), dir))
		return bifang_rest_location(bifang_new_table_directory(&o, true));
	forget_dropped(&place);
	return location;
}

/* Checking a directory ------------------------------------------------------------------------- */

BifangRestDirectory
bifang_rest_check_directory(BifangRest *r, const char *location, int64 table_id, const char *uuid)
{
	char *dir = bifang_find_location(location);
	const char *same = bf_ice_serve_canonical(r->arena, dir);
	const BfIceServerDirs server = {r->server.warehouse, r->server.offload_location,
									r->server.live_dir, DataDir};
	bool is_new;

	if (dir == NULL || !bf_ice_serve_is_plain(dir, same))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "Location %s must be an absolute path or the URI of a store, without "
						   "empty parts, \".\" and \"..\"",
						   bifang_shown(location));
	if (!may_write_anywhere() && !bf_ice_serve_is_table_place(r->arena, &server, same))
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Location %s does not have the form %s/<namespace>/<table>. Other "
						   "locations need the roles pg_read_server_files and "
						   "pg_write_server_files.",
						   bifang_shown(location), bifang_shown(r->server.warehouse));
	/* Of two requests for one directory, the second sees the first one's table. */
	bifang_lock_uuid(same);
	bifang_catalog_visit_tables(refuse_neighbour, &(Place){r, same, table_id});
	bifang_foreach (BifangDropped, dropped, bifang_dropped_tables())
		(void) refuse_neighbour(&(Place){r, same, table_id}, &dropped->table);
	is_new = bf_ice_serve_is_table_place(r->arena, &server, same) &&
			 is_unused(bifang_store_of(&r->server), dir, uuid);
	if (!may_write_anywhere() && !is_new)
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "Location %s is not empty. Choose another location, or none.",
						   bifang_shown(location));
	return (BifangRestDirectory){dir, is_new};
}

bool
bifang_rest_keys_could_reach_others(const BifangRest *r, const char *dir)
{
	return bf_is_uri(dir) && bifang_rest_asks_for_keys(r) && !may_write_anywhere();
}

void
bifang_rest_check_unmoved(BifangRest *r, const BfIceTable *t)
{
	const char *found;

	BIFANG_CALL(bf_location_canonical, r->arena, t->location.found, &found);
	if (strcmp(found, t->location.recorded) != 0 && !bifang_same_file(found, t->location.recorded))
		bifang_rest_refuse(r, BF_SERVE_BAD_REQUEST,
						   "The table was moved or copied from %s, where engines look for its "
						   "files. Copy its rows into a new table.",
						   bifang_shown(t->location.recorded));
}

/* Properties and files ------------------------------------------------------------------------- */

void
bifang_rest_check_properties(BifangRest *r, const BfIceMetadata *base, const BfIceMetadata *next)
{
	BfError err = {0};
	const BfStatus status = bf_ice_check_keys(base, next, may_write_anywhere(), &err);

	if (status == BF_ERR_AUTH)
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN, "%s", bifang_shown(err.text));
	bifang_rest_check(r, status, &err);
}

void
bifang_rest_check_files(BifangRest *r, const BfLocation *location, const BfIceMetadata *base,
						BfIceMetadata *next)
{
	const char *outside;
	BfError err = {0};

	if (has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES))
		return;
	bifang_rest_check(r, bf_ice_serve_find_outside(r->arena, location, base, next, &outside, &err),
					  &err);
	if (outside != NULL)
		bifang_rest_refuse(r, BF_SERVE_FORBIDDEN,
						   "File %s lies outside the table's directory. A commit that adds such a "
						   "file needs the role pg_read_server_files.",
						   bifang_shown(outside));
}
