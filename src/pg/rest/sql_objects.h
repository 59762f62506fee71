/*
 * pg/rest/sql_objects.h: the SQL statements that requests on namespaces and tables stand for.
 *
 * Each statement runs as the caller. If PostgreSQL refuses it, the request still succeeds, and
 * changes only the Iceberg catalog.
 */
#ifndef BIFANG_PG_REST_SQL_OBJECTS_H
#define BIFANG_PG_REST_SQL_OBJECTS_H

#include "pg/rest/internal.h"

/*
 * Runs `work` in a subtransaction. Returns false, and logs the reason, if it was refused. An error
 * that a later try may not meet, such as a lock timeout, is raised.
 */
extern bool bifang_rest_try(BifangRest *r, void (*work)(void *arg), void *arg);

/* Returns the schema that is the namespace, or InvalidOid. System schemas are no namespaces. */
extern Oid bifang_rest_schema_of(const char *ns);
/* True if the namespace is a schema on which the role has one of the privileges. */
extern bool bifang_rest_has_schema_privilege(const char *ns, const char *privileges);
extern bool bifang_rest_owns_schema(const char *ns);
/* True if the namespace is a schema in which the role may create tables. */
extern bool bifang_rest_may_create_in(const char *ns);
/* Creates the namespace's schema, unless it exists. */
extern void bifang_rest_create_schema(BifangRest *r, const char *ns);
/* Drops the namespace's schema, if the role may create schemas. Returns false if none is dropped.
 */
extern bool bifang_rest_drop_schema(BifangRest *r, const char *ns);

/*
 * Gives a lake table without a writer an automatic one (ddl/tables/automatic.h) of the same owner,
 * and returns it or InvalidOid.
 */
extern Oid bifang_rest_create_relation(BifangRest *r, const BifangLakeTable *row);
/* Renames a foreign table, but not its lake table. Returns true if it has the name afterwards. */
extern bool bifang_rest_rename_relation(BifangRest *r, Oid relid, BifangName to);
/*
 * True if a managed table may show its readers less than an automatic table of the lake table `t`
 * would. `t` is NULL if its metadata is damaged.
 */
extern bool bifang_rest_shows_less(Oid relid, const BfIceTable *t);
/*
 * Drops a managed table, unless a view or another object uses it. A table that shows less or has
 * CHECK constraints stays too, because a drop and create would otherwise pass these by.
 */
extern void bifang_rest_drop_relation(BifangRest *r, Oid relid, const BfIceTable *t);

/* Makes a key that was declared in SQL the key of a foreign table's new lake table, or refuses the
 * request. The caller checks the rows. */
extern void
bifang_rest_keep_key(BifangRest *r, Oid relid, const BfSchema *schema, const char *columns);
/* The same for an engine's identifier fields, or the key of a table that was dropped. If `columns`
 * is NULL or cannot be a key, the table has none afterwards. */
extern void
bifang_rest_take_key(BifangRest *r, Oid relid, const BfSchema *schema, const char *columns);
/* Lets the key of an automatic table follow a commit that has changed the identifier fields. */
extern void bifang_rest_follow_identifier(BifangRest *r, Oid relid, const BfIceMetadata *before,
										  const BfIceMetadata *after);

#endif
