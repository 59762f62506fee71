/*
 * pg/table/write/choices.c: see choices.h.
 */
#include "pg/table/write/choices.h"

#include "catalog/pg_authid.h"
#include "miscadmin.h"
#include "utils/acl.h"

#include "iceberg/commit/write_properties.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/private.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/commit/catalogs.h"

BIFANG_NORETURN static void
refuse(const BifangTable *t, const char *verb, const BfError *err)
{
	if (err->code != BF_ERR_UNSUPPORTED)
		bifang_report(err);
	ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
					errmsg("cannot %s lake table %s.%s: %s", verb, t->row.ns, t->row.name,
						   bifang_shown(err->text)),
					errhint("Change the property with bifang.set_property(), or use another "
							"engine for this write.")));
}

static void
check_privileges(const BifangTable *t, const char *key, const char *dir)
{
	Oid role = OidIsValid(t->options.relid)	   ? bifang_relation_owner(t->options.relid)
			   : OidIsValid(t->options.userid) ? t->options.userid
											   : GetUserId();

	if (!has_privs_of_role(role, ROLE_PG_WRITE_SERVER_FILES) ||
		!has_privs_of_role(role, ROLE_PG_READ_SERVER_FILES))
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied to write to \"%s\"", bifang_shown(dir)),
						errdetail("Property \"%s\" of lake table %s.%s names that directory. Role "
								  "\"%s\" needs the privileges of pg_read_server_files and "
								  "pg_write_server_files.",
								  key, t->row.ns, t->row.name, GetUserNameFromId(role, false))));
}

static bool
has_location(const BifangTable *t)
{
	return !bf_ice_is_local_copy(t->ice->metadata) || t->ice->location.shared != NULL;
}

BfDataPlace
bifang_data_place(BfArena *a, const BifangTable *t)
{
	BfDataPlace place = {
		.spread = bf_ice_property_bool(t->ice->metadata, "write.object-storage.enabled", false)};
	const char *key;
	BfError err = {0};

	if (!has_location(t))
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("lake table %s.%s has no location before its catalog has created it",
							   t->row.ns, t->row.name),
						errdetail("That happens after the creating transaction has committed."),
						errhint("Flush the table later, or create it with option "
								"\"table_location\".")));
	if (bf_ice_data_dir(a, t->ice, &place.dir, &key, &err) != BF_OK)
		refuse(t, "write to", &err);
	if (key != NULL)
		check_privileges(t, key, place.dir);
	return place;
}

BfDataPlace
bifang_load_place(BfArena *a, const BifangTable *t)
{
	BfDataPlace place = bifang_data_place(a, t);

	if (bf_ice_is_local_copy(t->ice->metadata))
		place = (BfDataPlace){.dir = psprintf("%s/data", t->ice->location.found)};
	else if (strcmp(place.dir, psprintf("%s/data", t->ice->location.found)) == 0)
		place.dir = psprintf("%s/" BF_ICE_PRIVATE_DIR, t->ice->location.found);
	place.hidden = true;
	return place;
}

void
bifang_choices_check(const BifangTable *t, const char *only)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "properties", BIFANG_ARENA_MAX_METADATA);
	BfError err = {0};

	if (only == NULL)
		bifang_catalog_check_commits(&t->options, t->ice->metadata);
	if (bf_ice_check_choices(a, t->ice, only, &err) != BF_OK)
		refuse(t, "write to", &err);
	if (has_location(t) && (only == NULL || strcmp(only, BF_ICE_DATA_PATH) == 0))
		(void) bifang_data_place(a, t);
	bifang_arena_free(a);
}

void
bifang_choices_check_change(const BifangTable *t, bool update)
{
	BfError err = {0};

	bifang_catalog_check_commits(&t->options, t->ice->metadata);
	if (bf_ice_check_row_changes(t->ice->metadata, update, &err) != BF_OK)
		refuse(t, update ? "update" : "delete from", &err);
	bifang_choices_check(t, BF_ICE_DATA_PATH);
}

static List *
add_refusal(List *refused, const char *what, const BfError *err)
{
	if (err->code != BF_ERR_UNSUPPORTED)
		bifang_report(err);
	return lappend(refused, psprintf("%s: %s", what, bifang_shown(err->text)));
}

static void
find_data_place(void *arg)
{
	bifang_choices_check(arg, BF_ICE_DATA_PATH);
}

List *
bifang_choices_refused(const BifangTable *t)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "properties", BIFANG_ARENA_MAX_METADATA);
	List *refused = NIL;
	const ErrorData *error;
	BfError err = {0};

	if (bf_ice_check_choices(a, t->ice, NULL, &err) != BF_OK)
		refused = add_refusal(refused, "INSERT", &err);
	else if ((error = bifang_attempt(find_data_place, unconstify(BifangTable *, t))) != NULL)
		refused = lappend(refused, psprintf("INSERT: %s", error->message));
	bifang_arena_free(a);
	return refused;
}
