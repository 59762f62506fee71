/*
 * pg/ddl/events.h: watches for the DDL commands that rename and drop foreign tables.
 */
#ifndef BIFANG_PG_DDL_EVENTS_H
#define BIFANG_PG_DDL_EVENTS_H

#include "postgres.h"

#include "catalog/objectaccess.h"

/* Has an event trigger seen a DDL command begin in this transaction? */
extern bool bifang_ddl_has_begun(void);
/* The object_access_hook of DDL: handles a dropped table, and records altered tables' old names. */
extern void
bifang_ddl_follow_object(ObjectAccessType access, Oid class, Oid object, int column, void *arg);

#endif
