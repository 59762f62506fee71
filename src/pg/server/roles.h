/*
 * pg/server/roles.h: who may do what beyond the rights on an object.
 */
#ifndef BIFANG_PG_SERVER_ROLES_H
#define BIFANG_PG_SERVER_ROLES_H

#include "postgres.h"

#include "access/attnum.h"

#include "catalog/pg_authid.h"
#include "nodes/nodes.h"

/* What only superusers may do; others have its privileges by being one. */
#define BIFANG_SUPERUSER BOOTSTRAP_SUPERUSERID

extern Oid bifang_relation_owner(Oid relid);

/*
 * Acts as a relation's owner or as another role, in a restricted operation, until
 * bifang_become_again() or an error. The settings that were changed meanwhile are then undone.
 *
 * If the caller could not take the role by SET ROLE, the role is borrowed, and none of the caller's
 * objects may run with its rights. So the search path is the role's own, with temporary objects
 * last, and bifang_check_utility_role() refuses the statements that would fire event triggers.
 */
typedef struct BifangIdentitySwitch
{
	Oid user;
	int context;
	int settings_level;
} BifangIdentitySwitch;
extern BifangIdentitySwitch bifang_become_owner(Oid relid);
extern BifangIdentitySwitch bifang_become_role(Oid owner);
extern void bifang_become_again(BifangIdentitySwitch before);
/* Raises 42501 for a utility statement that changes something, such as DDL, GRANT or TRUNCATE, if a
 * client's session has borrowed the current role. */
extern void bifang_check_utility_role(Node *statement);

/* Is the object of that class a member of the extension? What only has a name in schema bifang may
 * be anybody's: who owns a schema can rename it and make another one. */
extern bool bifang_is_member(Oid class, Oid object);

/* Raises 42501, naming the option, unless the user has the role's privileges. */
extern void bifang_check_option_role(Oid user, Oid role, const char *option);
/* For SQL functions that take a path: the current user needs pg_read_server_files. */
extern void bifang_check_path_role(const char *function);

/* ---- settings stored by ALTER ROLE and ALTER DATABASE ---- */

/* The stored value with which that role's sessions begin in this database, or NULL. InvalidOid
 * stands for a role without settings of its own. */
extern const char *bifang_role_setting(Oid role, const char *name);

/* May errors show the column's values to the current user? A role that reads through a view or a
 * parent may be kept from some rows by a barrier or policy. */
extern bool bifang_may_read_all_rows(Oid relid, AttrNumber attnum);

#endif
