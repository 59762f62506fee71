/*
 * pg/server/setters.h: whose code has set each setting of time travel.
 *
 * A function that runs as another role, such as a SECURITY DEFINER or an index's function, can
 * change a setting in an owner's session. The role is kept as the value's "extra", so that
 * PostgreSQL restores both together.
 */
#ifndef BIFANG_PG_SERVER_SETTERS_H
#define BIFANG_PG_SERVER_SETTERS_H

#include "postgres.h"

#include "utils/guc.h"

#define BIFANG_TRAVEL_SETTINGS 4

/* InvalidOid where a setting is empty, is a default, or was set by the session's own role. */
typedef struct BifangSetters
{
	Oid roles[BIFANG_TRAVEL_SETTINGS];
} BifangSetters;

extern BifangSetters bifang_setters;

/* The last step of these settings' check hooks. Returns false if it runs out of memory. */
extern bool bifang_setters_note(char **value, void **extra, GucSource source);
/* Returns the assign hook of a setting, or NULL if it is no setting of time travel. */
extern GucStringAssignHook bifang_setters_assigner(const char *name);
/* True if another role than the session's has set one of the settings. */
extern bool bifang_setters_exist(void);

#endif
