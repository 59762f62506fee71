/*
 * pg/mirror/type_owners.h: with whose rights a mirror converts a value.
 *
 * The owner of a type chooses its checks and casts, and they can call any function. A mirror's
 * owner is often a superuser, so that code runs as a role whose rights the types' owners have
 * anyway.
 */
#ifndef BIFANG_PG_MIRROR_TYPE_OWNERS_H
#define BIFANG_PG_MIRROR_TYPE_OWNERS_H

#include "postgres.h"

#include "nodes/nodes.h"

/* For the type's input function. InvalidOid: the current user serves. Raises if no role does. */
extern Oid bifang_role_for_input(Oid typid, const char *column);
/* The same for a cast that is not planned yet. */
extern Oid bifang_role_for_cast(Node *cast, const char *column);

#endif
