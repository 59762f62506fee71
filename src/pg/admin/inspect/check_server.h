/*
 * pg/admin/inspect/check_server.h: what the parts of bifang.check_server() share.
 *
 *   check_server_rows.c           the rows
 *   check_server.c    the function, and the brokers, the registry and a source of mirrors
 *   check_server_catalog.c   the catalog, which also finds a table
 *   check_server_store.c     the server's directories and that table's
 *
 * Every step uses the current user's mapping and becomes one row. Only a cancel is raised.
 */
#ifndef BIFANG_PG_ADMIN_INSPECT_CHECK_SERVER_H
#define BIFANG_PG_ADMIN_INSPECT_CHECK_SERVER_H

#include "pg/catalog/show.h"
#include "store/access_check.h"

typedef struct BifangServerCheck
{
	BifangShow rows;
	BifangOptions options; /* the server's */
	const char *read_only; /* why nothing may be written; NULL = it may */
	const char *part;	   /* the first column of the next rows */
	const char *target;	   /* their second column, in the database's encoding */

	/* A table of an outside catalog that could be loaded; `table.location` NULL = none. UTF-8. */
	struct
	{
		const char *ns;
		const char *name;
		const char *location;
		const char *file; /* NULL = the catalog names none */
	} table;
} BifangServerCheck;

/* Each adds a row. Texts are in the database's encoding. */
extern void bifang_step_passed(BifangServerCheck *t, BfAccessStep step, const char *remark);
extern void bifang_step_skipped(BifangServerCheck *t, BfAccessStep step, const char *why);
/* `hint` may be NULL, and serves an error that has no hint of its own. */
extern void bifang_step_failed(BifangServerCheck *t, BfAccessStep step, const ErrorData *error,
							   const char *hint);

extern void bifang_check_server_catalog(BifangServerCheck *t);
extern void bifang_check_server_stores(BifangServerCheck *t);

#endif
