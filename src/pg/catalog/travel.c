/*
 * pg/catalog/travel.c: see travel.h.
 */
#include "pg/catalog/travel.h"

#include "fmgr.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/server/dump_script.h"
#include "pg/server/settings.h"

BifangRowUse bifang_row_use = BIFANG_ROWS_RETURNED;
Oid bifang_travel_checked_partition = InvalidOid;

static const BifangTravel no_travel = {0};

bool
bifang_travel_is_on(void)
{
	return (bifang_as_of_snapshot[0] != '\0' || bifang_as_of_timestamp[0] != '\0' ||
			bifang_ref[0] != '\0' || bifang_changes_since[0] != '\0') &&
		   !bifang_is_dumping();
}

static const char *
copy_or_null(const char *setting)
{
	return setting[0] == '\0' ? NULL : pstrdup(setting);
}

BifangTravel
bifang_travel_of(const BifangOptions *o)
{
	if (!OidIsValid(o->relid) || o->as_of_snapshot != NULL || o->as_of_timestamp != NULL ||
		o->ref != NULL || o->changes_since != NULL)
		return no_travel;
	if (o->travel != NULL)
		return *o->travel;
	if (!bifang_travel_is_on())
		return no_travel;
	return (BifangTravel){copy_or_null(bifang_as_of_snapshot), copy_or_null(bifang_as_of_timestamp),
						  copy_or_null(bifang_ref), copy_or_null(bifang_changes_since),
						  bifang_setters};
}

void
bifang_travel_keep(BifangOptions *o)
{
	BifangTravel *kept;

	if (o->travel == NULL && !bifang_travel_is_on())
		bifang_travel_ignore(o);
	if (o->travel == &no_travel)
		return;
	kept = palloc(sizeof *kept);
	*kept = bifang_travel_of(o);
	o->travel = kept;
}

void
bifang_travel_ignore(BifangOptions *o)
{
	o->travel = &no_travel;
}

/* The setting that an error's hint names. */
static const char *
setting_name(const BifangOptions *o)
{
	const BifangTravel travel = bifang_travel_of(o);

	if (travel.timestamp != NULL)
		return "bifang.as_of_timestamp";
	if (travel.snapshot != NULL)
		return "bifang.as_of_snapshot";
	return travel.ref != NULL ? "bifang.ref" : "bifang.changes_since";
}

bool
bifang_travel_is_owner(Oid relid)
{
	const Oid owner = bifang_relation_owner(relid);

	return has_privs_of_role(GetOuterUserId(), owner) && has_privs_of_role(GetUserId(), owner) &&
		   !InSecurityRestrictedOperation();
}

static void
check_owner(const BifangOptions *o, Oid role)
{
	if (OidIsValid(role) && !has_privs_of_role(role, bifang_relation_owner(o->relid)))
		ereport(
			ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("must be owner of table \"%s\" to use time travel", get_rel_name(o->relid)),
			 role == GetOuterUserId()
				 ? errdetail("%s is set.", setting_name(o))
				 : errdetail("%s was set by a function that ran as another role.", setting_name(o)),
			 errhint("RESET it. The owner can show an earlier state through a foreign table "
					 "with the option of that name.")));
}

static void
check_unrestricted(const BifangOptions *o)
{
	if (!InSecurityRestrictedOperation() || o->relid == bifang_travel_checked_partition)
		return;
	/* A statement that stores its rows has a more helpful error. */
	bifang_travel_check_use(o, false);
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("cannot use time travel on table \"%s\" within security-restricted operation",
					get_rel_name(o->relid)),
			 errdetail("%s is set.", setting_name(o)),
			 errhint("RESET it, or read from a foreign table with the option of that name.")));
}

void
bifang_travel_check_allowed(const BifangOptions *o)
{
	const BifangSetters setters = bifang_travel_of(o).setters;

	check_owner(o, GetOuterUserId());
	for (int i = 0; i < BIFANG_TRAVEL_SETTINGS; i++)
		check_owner(o, setters.roles[i]);
	check_unrestricted(o);
	if (!o->time_travel)
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("time travel is turned off for table \"%s\"", get_rel_name(o->relid)),
				 errdetail("%s is set, and the table's option \"time_travel\" is off.",
						   setting_name(o)),
				 errhint("RESET the setting, or turn the option on.")));
}

void
bifang_travel_check_use(const BifangOptions *o, bool is_changes)
{
	const BifangRowUse allowed = is_changes ? BIFANG_ROWS_WRITTEN : BIFANG_ROWS_RETURNED;

	if (bifang_row_use <= allowed && DatumGetInt32(OidFunctionCall0(F_PG_TRIGGER_DEPTH)) == 0)
		return;
	ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
					errmsg("cannot write while table \"%s\" is read by a time travel setting",
						   get_rel_name(o->relid)),
					errdetail("%s is set.", setting_name(o)),
					errhint("RESET it. To copy earlier rows, read them from a foreign table with "
							"the option of that name.")));
}
