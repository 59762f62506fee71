/*
 * pg/server/jansson.h: refuses a build of Jansson that would crash the server.
 *
 * PostgreSQL and Jansson both export json_object(). A Jansson that was linked without
 * -Bsymbolic-functions, as its CMake build is, leaves its own calls of that function to the dynamic
 * linker, which finds the server's first.
 */
#ifndef BIFANG_PG_SERVER_JANSSON_H
#define BIFANG_PG_SERVER_JANSSON_H

#include "postgres.h"

/*
 * Raises an error if the loaded Jansson would call PostgreSQL's json_object() instead of its own.
 */
extern void bifang_jansson_check(void);

#endif
