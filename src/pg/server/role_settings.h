/*
 * pg/server/role_settings.h: the settings that ALTER ROLE and ALTER DATABASE have stored.
 */
#ifndef BIFANG_PG_SERVER_ROLE_SETTINGS_H
#define BIFANG_PG_SERVER_ROLE_SETTINGS_H

#include "postgres.h"

/* The stored value with which that role's sessions begin in this database, or NULL. InvalidOid
 * stands for a role without settings of its own. */
extern const char *bifang_role_setting(Oid role, const char *name);

#endif
