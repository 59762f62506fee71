/*
 * pg/server/once.h: remembers the warnings that are given only once.
 */
#ifndef BIFANG_PG_SERVER_ONCE_H
#define BIFANG_PG_SERVER_ONCE_H

#include "postgres.h"

/*
 * True on the first call for a column of this database, in any backend. If the shared memory for
 * this is full or missing, later calls return true too.
 */
extern bool bifang_once_for_column(Oid relid, int attnum);

#endif
