/*
 * pg/ddl/events.h: the commands that rename and drop foreign tables.
 */
#ifndef BIFANG_PG_DDL_EVENTS_H
#define BIFANG_PG_DDL_EVENTS_H

#include "postgres.h"

extern void bifang_events_init(void);

#endif
