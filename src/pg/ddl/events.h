/*
 * pg/ddl/events.h: the commands that rename and drop foreign tables.
 */
#ifndef BIFANG_PG_DDL_EVENTS_H
#define BIFANG_PG_DDL_EVENTS_H

#include "postgres.h"

#include "catalog/objectaccess.h"

/* Has an event trigger seen a DDL command begin in this transaction? */
extern bool bifang_ddl_has_begun(void);
/* For object_access_hook: follows a dropped table, and notes the names of altered ones. */
extern void
bifang_ddl_follow_object(ObjectAccessType access, Oid class, Oid object, int column, void *arg);

#endif
