/*
 * pg/server/once.h: remembers the warnings that are given only once.
 */
#ifndef BIFANG_PG_SERVER_ONCE_H
#define BIFANG_PG_SERVER_ONCE_H

#include "postgres.h"

/* Is this the first call for that column in this database? When the memory for it is full or
 * missing, the answer is yes again. */
extern bool bifang_once_for_column(Oid relid, int attnum);

#endif
