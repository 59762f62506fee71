/*
 * pg/ddl/probe.h: the queries by which DDL looks at the rows of a lake table.
 */
#ifndef BIFANG_PG_DDL_PROBE_H
#define BIFANG_PG_DDL_PROBE_H

#include "postgres.h"

/* Does the query return a row? It reads the newest rows, whatever point in time the session reads
 * at, and the planner does not rely on constraints. */
extern bool bifang_has_row(const char *query);

#endif
