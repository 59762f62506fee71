/*
 * pg/ddl/utility/utility.h: ordinary SQL statements on lake tables; see README.md.
 */
#ifndef BIFANG_PG_DDL_UTILITY_UTILITY_H
#define BIFANG_PG_DDL_UTILITY_UTILITY_H

#include "postgres.h"

/* Once, when the library is loaded. */
extern void bifang_utility_init(void);

#endif
