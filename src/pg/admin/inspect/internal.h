/*
 * pg/admin/inspect/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_ADMIN_INSPECT_INTERNAL_H
#define BIFANG_PG_ADMIN_INSPECT_INTERNAL_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "lake/inspect/rows.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/show.h"
#include "store/access_check.h"
#include "vec/type.h"

/* short_timeout.c */
extern bool bifang_server_is_silent(Oid serverid);
/* Call it after a failure. The server counts as silent if more than wait_ms have passed since it
 * was asked. */
extern void bifang_note_if_silent(Oid serverid, TimestampTz began, int wait_ms);

/* As bifang_attempt(), but with a short store_timeout. Returns why the work failed
 * or was not begun, or NULL. */
extern const char *
bifang_attempt_with_short_timeout(Oid serverid, void (*work)(void *arg), void *arg);

/* visible.c */

/* Does the current user have USAGE on the server? Then it can bind a table to every column. */
extern bool bifang_sees_all_columns(const BifangOptions *o);
/* Is the field with this id a column of the foreign table, or are all columns visible? */
extern bool bifang_sees_field(const BifangOptions *o, const BfSchema *schema, int32 id);

/* What a monitoring role sees in place of a message, which may quote a table's values. */
#define BIFANG_HIDDEN "(hidden)"
/* Runs `work` on a table. If the current user may monitor the table but not read it, `work` has the
 * owner's rights, the functions above show no path and no column, and an error keeps only its
 * SQLSTATE. */
extern void bifang_inspect(Oid relid, void (*work)(void *arg), void *arg);
/* Is `work` running for such a role? */
extern bool bifang_inspects_for_monitor(void);
/* bifang_show_each() under bifang_inspect(). */
extern Datum
bifang_inspect_each(FunctionCallInfo fcinfo, void (*show)(BifangShow *r, const BifangOptions *o));

/* The next columns, with paths as far as the caller may see them. */
extern void bifang_show_values(BifangShow *r, BfShownRow row);
/* The same as a whole row, unless there are no values. */
extern void bifang_show_row(BifangShow *r, BfShownRow row);

/* check_server.c and its parts */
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
