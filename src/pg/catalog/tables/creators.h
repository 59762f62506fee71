/*
 * pg/catalog/tables/creators.h: the owners of objects that PostgreSQL does not know, such as an
 * engine's view.
 *
 * PostgreSQL lets such an owner be dropped, and a new role can then take its name. An OID has no
 * meaning in a dump. So an owner is stored as the text
 *
 *   <system identifier>.<OID of bifang.iceberg_tables>/<role's OID>/<name>
 *
 * In that cluster the OID decides. In another one the name does, as for all owners in a dump, until
 * bifang_creators_pin() stores the OID there. A bare name counts as of another cluster, and the
 * empty text means nobody.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_CREATORS_H
#define BIFANG_PG_CATALOG_TABLES_CREATORS_H

#include "postgres.h"

#include "nodes/pg_list.h"

/* The hidden property of a namespace that names its creator. */
#define BIFANG_NAMESPACE_CREATOR "bifang.creator"

/* Returns the text to store for a role, or for InvalidOid. */
extern const char *bifang_creator_text(Oid role);
/* Returns the role that a stored text means, or InvalidOid. `text` may be NULL. */
extern Oid bifang_creator_role(const char *text);
/* Returns that role's name, or else the name that was stored. */
extern const char *bifang_creator_name(const char *text);
/* True if the text means a role whose privileges the current user has. */
extern bool bifang_is_creator(const char *text);

/* Gives the objects of these roles (OIDs) to `heir`, or with InvalidOid to nobody. */
extern void bifang_creators_reassign(const List *roles, Oid heir);
/* Stores each owner anew, with the OID and the name that it has in this cluster. */
extern void bifang_creators_pin(void);

#endif
