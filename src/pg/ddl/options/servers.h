/*
 * pg/ddl/options/servers.h: servers as arguments of SQL functions.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_SERVERS_H
#define BIFANG_PG_DDL_OPTIONS_SERVERS_H

#include "postgres.h"

#include "fmgr.h"

#include "pg/catalog/option/options.h"

/* Raises 42501 unless the current user has USAGE on it. */
extern void bifang_check_server_usage(Oid serverid);
/* The options of a server of ours, on which the caller has USAGE. */
extern void bifang_server_named(const char *server, BifangOptions *o);
/* The same for a server whose catalog is here. */
extern void bifang_server_to_read(const char *server, BifangOptions *o);
/* The same where the transaction may write. `function` is for messages. */
extern void bifang_server_argument(const char *function, const char *server, BifangOptions *o);
/* The same as a foreign table would have them whose server, namespace and name are the call's first
 * three arguments. */
extern void bifang_name_arguments(const char *function, FunctionCallInfo fcinfo, BifangOptions *o);
/* Raises 42501 unless the current user has the rights of its owner. InvalidOid: superusers only. */
extern void bifang_check_server_owner(Oid serverid);

/* Raises if the server has an outside catalog. */
extern void bifang_refuse_outside(const BifangOptions *o, const char *function);

#endif
