/*
 * pg/rest/locations.c: see locations.h.
 */
#include "pg/rest/locations.h"

#include "common/string.h"
#include "miscadmin.h"
#include "utils/acl.h"

#include "iceberg/commit/choices.h"
#include "iceberg/outside/outside.h"
#include "iceberg/serve/confine.h"
#include "pg/catalog/dropped.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/store/access.h"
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

/* One spelling for s3a:// and s3://. NULL stays NULL, and so does a path that has none. */
static const char *
canonical(BifangRest *r, const char *path)
{
	BfError ignored = {0};
	const char *out;

	return path != NULL && bf_location_canonical(r->arena, path, &out, &ignored) == BF_OK ? out
																						  : path;
}

static const char *
after_scheme(const char *path)
{
	return bf_is_uri(path) ? strstr(path, "://") : path;
}

/* The rest of the path after the directory and its slash; "" for the directory itself. NULL: the
 * path lies elsewhere. */
static const char *
path_below(const char *dir, const char *path)
{
	const size_t n = dir != NULL ? strlen(dir) : 0;

	if (dir == NULL || strncmp(dir, path, n) != 0 || (path[n] != '/' && path[n] != '\0'))
		return NULL;
	return path[n] == '/' ? path + n + 1 : "";
}

static bool
overlap(const char *a, const char *b)
{
	return a != NULL && b != NULL && (path_below(a, b) != NULL || path_below(b, a) != NULL);
}

/* <warehouse>/<namespace>/<table>, where no other table can come to lie within it. The embedded
 * warehouse has its tables one level higher. */
static bool
is_table_place(BifangRest *r, const char *dir)
{
	const char *warehouse = canonical(r, r->server.warehouse);
	const char *offload = canonical(r, r->server.offload_location);
	const char *rest = path_below(warehouse, dir);
	const char *slash = rest != NULL ? strchr(rest, '/') : NULL;

	if (rest == NULL || rest[0] == '\0' || overlap(r->server.live_dir, dir) ||
		(overlap(offload, dir) && path_below(offload, warehouse) == NULL))
		return false;
	if (slash == NULL)
		return path_below(DataDir, dir) != NULL;
	return strchr(slash + 1, '/') == NULL;
}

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
	const char *metadata_dir = bifang_parent_of(canonical(p->request, row->metadata_location));
	const bool is_usual = pg_str_endswith(metadata_dir, "/metadata");

	if (row->id != p->table_id &&
		overlap(is_usual ? bifang_parent_of(metadata_dir) : metadata_dir, p->dir))
		bifang_rest_refuse(p->request, BIFANG_REST_BAD_REQUEST,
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

static bool
is_unused(BfStore *store, const char *dir, const char *uuid)
{
	BifangMark mark;

	if (uuid != NULL && strcmp(uuid, signed_uuid(uuid, dir)) == 0)
		return bifang_mark_read(store, dir, &mark) == BIFANG_MARK_NONE;
	return bifang_names_in(bifang_listing(store), dir) == NIL;
}

BifangRestDirectory
bifang_rest_check_directory(BifangRest *r, const char *location, int64 table_id, const char *uuid)
{
	char *dir = bifang_find_location(location);
	const char *same = canonical(r, dir);
	bool is_new;

	if (dir == NULL || strstr(psprintf("%s/", dir), "/../") != NULL ||
		strcmp(after_scheme(same), after_scheme(dir)) != 0)
		bifang_rest_refuse(r, BIFANG_REST_BAD_REQUEST,
						   "Location %s must be an absolute path or the URI of a store, without "
						   "empty parts, \".\" and \"..\"",
						   bifang_shown(location));
	if (!may_write_anywhere() && !is_table_place(r, same))
		bifang_rest_refuse(r, BIFANG_REST_FORBIDDEN,
						   "Location %s does not have the form %s/<namespace>/<table>. Other "
						   "locations need the roles pg_read_server_files and "
						   "pg_write_server_files.",
						   bifang_shown(location), bifang_shown(r->server.warehouse));
	/* Of two requests for one directory, the second sees the first one's table. */
	bifang_lock_uuid(same);
	bifang_catalog_visit_tables(refuse_neighbour, &(Place){r, same, table_id});
	bifang_foreach (BifangDropped, dropped, bifang_dropped_tables())
		(void) refuse_neighbour(&(Place){r, same, table_id}, &dropped->table);
	is_new = is_table_place(r, same) && is_unused(bifang_store_of(&r->server), dir, uuid);
	if (!may_write_anywhere() && !is_new)
		bifang_rest_refuse(r, BIFANG_REST_FORBIDDEN,
						   "Location %s is not empty. Choose another location, or none.",
						   bifang_shown(location));
	return (BifangRestDirectory){dir, is_new};
}

void
bifang_rest_check_unmoved(BifangRest *r, const BfIceTable *t)
{
	BfError err = {0};
	const char *found;

	BIFANG_CHECK(bf_location_canonical(r->arena, t->location.found, &found, &err), &err);
	if (strcmp(found, t->location.recorded) != 0 && !bifang_same_file(found, t->location.recorded))
		bifang_rest_refuse(r, BIFANG_REST_BAD_REQUEST,
						   "The table was moved or copied from %s, where engines look for its "
						   "files. Copy its rows into a new table.",
						   bifang_shown(t->location.recorded));
}

/* Properties and files ------------------------------------------------------------------------- */

static bool
names_a_path(const char *key)
{
	static const char *const keys[] = {BF_ICE_DATA_PATH, BF_ICE_METADATA_PATH,
									   "write.object-storage.path", "write.folder-storage.path"};

	for (size_t i = 0; i < lengthof(keys); i++)
		if (strcmp(key, keys[i]) == 0)
			return true;
	return false;
}

/* A summary says which rows of the log a snapshot has. */
static void
check_summary(BifangRest *r, const BfIceSnapshot *s, const BfIceSnapshot *before)
{
	for (int32 i = 0; i < s->n_summary; i++)
	{
		const char *key = s->summary_keys[i];
		const char *old =
			before != NULL && bf_ice_key_is_ours(key) ? bf_ice_summary(before, key) : NULL;

		if (bf_ice_key_is_ours(key) && (old == NULL || strcmp(old, s->summary_values[i]) != 0))
			bifang_rest_refuse(r, BIFANG_REST_BAD_REQUEST,
							   "Only PostgreSQL may put the key %s into a snapshot's summary",
							   bifang_shown(key));
	}
}

void
bifang_rest_check_properties(BifangRest *r, const BfIceMetadata *base, const BfIceMetadata *next)
{
	for (int32 i = 0; i < next->snapshots.n; i++)
		check_summary(r, &next->snapshots.all[i],
					  base != NULL ? bf_ice_snapshot(base, next->snapshots.all[i].id) : NULL);
	for (int32 i = 0; i < next->properties.n; i++)
	{
		const char *key = next->properties.keys[i];
		const bool is_ours = bf_ice_property_is_private(key);
		const char *before;

		if (!is_ours && !names_a_path(key))
			continue;
		before = base != NULL ? bf_ice_property(base, key) : NULL;
		if (before != NULL && strcmp(before, next->properties.values[i]) == 0)
			continue;
		if (is_ours)
			bifang_rest_refuse(r, BIFANG_REST_BAD_REQUEST,
							   "Only PostgreSQL may set the table property %s", bifang_shown(key));
		if (!may_write_anywhere())
			bifang_rest_refuse(r, BIFANG_REST_FORBIDDEN,
							   "The table property %s needs the roles pg_read_server_files and "
							   "pg_write_server_files",
							   key);
	}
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
		bifang_rest_refuse(r, BIFANG_REST_FORBIDDEN,
						   "File %s lies outside the table's directory. A commit that adds such a "
						   "file needs the role pg_read_server_files.",
						   bifang_shown(outside));
}
