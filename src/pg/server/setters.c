/*
 * pg/server/setters.c: see setters.h.
 */
#include "pg/server/setters.h"

#include "access/parallel.h"
#include "miscadmin.h"
#include "utils/plancache.h"

BifangSetters bifang_setters;

bool
bifang_setters_note(char **value, void **extra, GucSource source)
{
	int context;
	Oid role;

	GetUserIdAndSecContext(&role, &context);
	if ((*value)[0] == '\0' || source != PGC_S_SESSION || InitializingParallelWorker ||
		!OidIsValid(role) || role == GetOuterUserId())
		return true;
#if PG_VERSION_NUM >= 160000
	*extra = guc_malloc(LOG, sizeof role);
#else
	*extra = malloc(sizeof role);
#endif
	if (*extra != NULL)
		*(Oid *) *extra = role;
	return *extra != NULL;
}

/* A plan for current rows may have left a table out because of its constraints. */
static void
assign(int setting, const char *value, const Oid *role)
{
	bifang_setters.roles[setting] = role != NULL ? *role : InvalidOid;
	if (value[0] != '\0')
		ResetPlanCache();
}

/* PostgreSQL does not tell a hook which setting it serves. */
#define ASSIGN_HOOK(name, setting)                   \
	static void name(const char *value, void *extra) \
	{                                                \
		assign(setting, value, extra);               \
	}

ASSIGN_HOOK(assign_snapshot, 0)
ASSIGN_HOOK(assign_timestamp, 1)
ASSIGN_HOOK(assign_ref, 2)
ASSIGN_HOOK(assign_position, 3)

GucStringAssignHook
bifang_setters_assigner(const char *name)
{
	if (strcmp(name, "bifang.as_of_snapshot") == 0)
		return assign_snapshot;
	if (strcmp(name, "bifang.as_of_timestamp") == 0)
		return assign_timestamp;
	if (strcmp(name, "bifang.ref") == 0)
		return assign_ref;
	return strcmp(name, "bifang.changes_since") == 0 ? assign_position : NULL;
}

bool
bifang_setters_exist(void)
{
	for (int i = 0; i < BIFANG_TRAVEL_SETTINGS; i++)
		if (OidIsValid(bifang_setters.roles[i]))
			return true;
	return false;
}
